/** The format of a file of rule vectors, and the seeded generation of its cases. */
import { Chance } from "#impl/sim/draws.ts"

/** The outputs that a rule allows: a set of JSON values, or the numbers from `min` up to but excluding `below`. */
export type Allowed = { readonly oneOf: ReadonlyArray<unknown> } | { readonly min: number; readonly below: number }

export interface RuleFile {
  readonly format: 1
  readonly rule: string
  readonly description: string
  /** The file of Kubernetes that implements the rule. */
  readonly source: string
  readonly cases: ReadonlyArray<{ readonly name: string; readonly input: object; readonly allowed: Allowed }>
}

export interface Random {
  /** An integer from `min` to `max`, inclusive. */
  readonly between: (min: number, max: number) => number
  readonly pick: <const T>(options: ReadonlyArray<T>) => T
  /** True with that probability. */
  readonly chance: (probability: number) => boolean
  /** From `min` to `max` results of `make`. */
  readonly list: <T>(min: number, max: number, make: (index: number) => T) => Array<T>
}

const randomFor = (rule: string, index: number): Random => {
  const stream = new Chance(1).stream(rule, `${index}`)
  return {
    between: (min, max) => stream.between(min, max),
    pick: (options) => options[stream.below(options.length)]!,
    chance: (probability) => stream.unit() < probability,
    list: (min, max, make) => Array.from({ length: stream.between(min, max) }, (_, i) => make(i))
  }
}

/** The inputs of a rule's cases. */
export interface Inputs<Input> {
  /** Boundary cases, by name. */
  readonly chosen: Readonly<Record<string, Input>>
  /** The number of generated cases, and their generator. */
  readonly generated?: readonly [count: number, generate: (random: Random) => Input]
}
export interface Rule<Input> extends Inputs<Input> {
  readonly rule: string
  readonly description: string
  readonly source: string
  readonly allowed: (input: Input) => Allowed
}

export const exactly = (output: unknown): Allowed => ({ oneOf: [output] })

const meaning = {
  oneOf: "An output is allowed if it equals, as a JSON value, a member of `allowed.oneOf`.",
  range: "An output is allowed if `allowed.min` <= output < `allowed.below`."
}

export const ruleFile = <Input extends object>(
  { allowed, chosen, description, generated, rule, source }: Rule<Input>
): RuleFile => {
  const more = generated === undefined ? [] : Array.from({ length: generated[0] }, (_, i) =>
    [`generated ${i + 1}`, generated[1](randomFor(rule, i))] as const)
  const cases = [...Object.entries(chosen), ...more].map(([name, built]) => {
    // The rule sees what a reader of the file sees: no undefined fields, and no shared objects.
    const input = JSON.parse(JSON.stringify(built)) as Input
    return { name, input, allowed: allowed(input) }
  })
  const kind = "oneOf" in cases[0]!.allowed ? "oneOf" : "range"
  return { format: 1, rule, description: `${description} ${meaning[kind]}`, source: `${source}, v1.36`, cases }
}
