/** The inputs of `runInput()` for `holds` with a user's properties: mostly scenarios that are generated for them. */
import * as fc from "fast-check"
import type { Property } from "#properties/framework/property.ts"
import { Random } from "#harness/generate/directed/random.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { smallerForms } from "#harness/counterexample/smaller.ts"
import { inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { Interests } from "#harness/search/recipes/interests.ts"
import { type ScenarioData, scenarioOf } from "#harness/search/recipes/recipe.ts"

/** ASSUMED: the other inputs have faults of etcd and of the hardware, which no scenario has. */
const scenarioShare = 0.9
const seed_max = 2 ** 31 - 1

const interestsOf = (properties: ReadonlyArray<Property>): ReadonlyArray<Interests> =>
  properties.map((property) => new Interests(property))

const scenarios = new WeakMap<RunInput, ScenarioData>()

const valueOf = (scenario: ScenarioData): ReadonlyArray<fc.Value<RunInput>> => {
  const input = inputOfScenario(scenario)
  if (input === undefined) return []
  scenarios.set(input, scenario)
  return [new fc.Value(input, undefined)]
}

function* smallerValues(scenario: ScenarioData): Generator<fc.Value<RunInput>> {
  for (const formsOf of smallerForms) {
    for (const form of formsOf(scenario)) yield* valueOf(form)
  }
}

/**
 * fast-check replays a failure by generating one value without running the earlier ones. So a value depends only on the
 * seed and on the source of the properties, and not on what they have read in earlier runs.
 */
class PropertyInputs extends fc.Arbitrary<RunInput> {
  readonly #ordinary: fc.Arbitrary<RunInput>
  protected interests: ReadonlyArray<Interests>

  constructor(ordinary: fc.Arbitrary<RunInput>, properties: ReadonlyArray<Property>) {
    super()
    this.#ordinary = ordinary
    this.interests = interestsOf(properties)
  }

  override generate(source: fc.Random, bias: number | undefined): fc.Value<RunInput> {
    if (this.interests.length === 0) return this.#ordinary.generate(source, bias)
    const random = new Random(source.nextInt(0, seed_max), "holds")
    const generator = new RecipeGenerator(random.pick(this.interests))
    const [value] = random.chance(scenarioShare) ? valueOf(scenarioOf(generator.generate(random))) : []
    return value ?? this.#ordinary.generate(source, bias)
  }

  override canShrinkWithoutContext(value: unknown): value is RunInput {
    return this.#ordinary.canShrinkWithoutContext(value)
  }

  override shrink(value: RunInput, context: unknown): IteratorObject<fc.Value<RunInput>> {
    const scenario = scenarios.get(value)
    return scenario === undefined ? this.#ordinary.shrink(value, context) : Iterator.from(smallerValues(scenario))
  }
}

/** The inputs of `runInput({ for: properties })`. */
export const inputsFor = (
  ordinary: fc.Arbitrary<RunInput>,
  properties: ReadonlyArray<Property>
): fc.Arbitrary<RunInput> => new PropertyInputs(ordinary, properties)

/** By the last value of an `InferredInputs`, until a predicate has received it. */
const unclaimed = new WeakMap<RunInput, InferredInputs>()

/**
 * The inputs of a plain `runInput()`. In `fc.property(runInput(), holds(properties))` they are for those properties,
 * which the arbitrary can only infer from the order of the calls. It stays aimed only while the predicate of the same
 * properties receives each value, because several tests may share it.
 */
class InferredInputs extends PropertyInputs {
  #aim: ReadonlyArray<Property> = []
  #last: RunInput | undefined
  /** True once it has generated a value or has been derived from, whose user expects ordinary inputs. */
  isInUse = false

  aimAt(properties: ReadonlyArray<Property>): void {
    this.#aim = properties
    this.interests = interestsOf(properties)
  }

  isAimedAt(properties: ReadonlyArray<Property>): boolean {
    return properties.length === this.#aim.length && properties.every(({ id }, index) => id === this.#aim[index]!.id)
  }

  override generate(source: fc.Random, bias: number | undefined): fc.Value<RunInput> {
    this.isInUse = true
    if (this.#last !== undefined && unclaimed.delete(this.#last)) this.aimAt([])
    const generated = super.generate(source, bias)
    this.#last = this.#aim.length === 0 ? undefined : generated.value_
    if (this.#last !== undefined) unclaimed.set(this.#last, this)
    return generated
  }

  override map<U>(mapper: (input: RunInput) => U, unmapper?: (value: unknown) => RunInput): fc.Arbitrary<U> {
    this.isInUse = true
    return super.map(mapper, unmapper)
  }

  override chain<U>(chainer: (input: RunInput) => fc.Arbitrary<U>): fc.Arbitrary<U> {
    this.isInUse = true
    return super.chain(chainer)
  }

  override filter(predicate: (input: RunInput) => boolean): fc.Arbitrary<RunInput> {
    this.isInUse = true
    return super.filter(predicate)
  }
}

/** In `fc.property(runInput(), holds(properties))`, the arbitrary is created just before its predicate. */
let newest: InferredInputs | undefined

export const inferredInputs = (ordinary: fc.Arbitrary<RunInput>): fc.Arbitrary<RunInput> => {
  // A later turn of the event loop belongs to another test.
  queueMicrotask(() => (newest = undefined))
  return (newest = new InferredInputs(ordinary, []))
}

export const aimNewestInputsAt = (properties: ReadonlyArray<Property>): void => {
  if (newest?.isInUse === false) newest.aimAt(properties)
  newest = undefined
}

/** If the input was generated for another test's properties, fast-check skips it. The next ones are for these. */
export const followPredicate = (input: RunInput, properties: ReadonlyArray<Property>): void => {
  const inputs = unclaimed.get(input)
  unclaimed.delete(input)
  if (inputs === undefined || inputs.isAimedAt(properties)) return
  inputs.aimAt(properties)
  fc.pre(false)
}
