/** The events and values that the generator tries on one chart: those of its sequences, and those of the schemas. */
import { isComposite, keysOf, partsOf, type Path, patternOf, valueAt } from "#harness/spec/chart-vectors/paths.ts"
import {
  isAboutObject, type Move, type Position, schemas, type Sequence
} from "#harness/spec/chart-vectors/sequence.ts"

const values_max = 10
const examples_max = 400
const day_ms = 86_400_000

/** Small values of a schema: one for each literal and for each optional field. */
const samplesOf = (ast: any): ReadonlyArray<unknown> => {
  switch (ast._tag) {
    case "Literal": return [ast.literal]
    case "String": return ["a"]
    case "Number": return [1]
    case "Boolean": return [false, true]
    case "Null": return [null]
    case "Union": return ast.types.flatMap(samplesOf)
    case "Arrays": return ast.rest.length === 0 ? [ast.elements.map((one: unknown) => samplesOf(one)[0])]
      : [[], ...samplesOf(ast.rest[0]).map((one) => [one])]
    case "Objects": {
      const fields: ReadonlyArray<any> = ast.propertySignatures
      const least = Object.fromEntries(fields.filter(({ type }) => type.context?.isOptional !== true)
        .map(({ name, type }) => [name, samplesOf(type)[0]]))
      return [least, ...fields.flatMap(({ name, type }) => samplesOf(type).map((one) => ({ ...least, [name]: one })))]
    }
    default: return [{}]
  }
}

/** The fields of an event about an object that a mutation leaves alone, because they select the chart. */
const fixed = /^event\.(resource|object(\.(apiVersion|kind|metadata))?)$/
/** The fields that every stored object has. */
export const identifying =
  /^event\.object\.metadata\.(name|namespace|uid|resourceVersion|creationTimestamp|generation)$/

const distinct = <T>(values: ReadonlyArray<T>): ReadonlyArray<T> => [...new Set(values)]

/** The strings, numbers and arrays that an instance remembers or has seen. */
const memoryOf = ({ context, moves }: Position): ReadonlyArray<unknown> => distinct([
  ...partsOf(context).map(([, part]) => part).filter((part) => !isComposite(part) || Array.isArray(part)),
  ...moves.slice(-3).flatMap(({ actor, entity, event: { type: _, ...fields } }) =>
    [actor, entity, ...Object.values(fields)])])

export class Vocabulary {
  readonly #examples = new Map<string, Array<Move>>()
  /** The values seen at a path, by their JSON. */
  readonly #values = new Map<string, Map<string, unknown>>()
  readonly #fields = new Map<string, Set<string>>()
  readonly #memories = new WeakMap<Position, ReadonlyArray<unknown>>()

  constructor(chart: string, types: ReadonlyArray<string>, sequences: ReadonlyArray<Sequence>) {
    for (const moves of sequences) for (const move of moves.slice(-4)) this.#learn(move)
    const { actor = `${chart.split(".")[0]}/a`, entity = "a" } = sequences[0]?.[0] ?? {}
    for (const type of types.filter((one) => !one.startsWith("object.") && schemas.has(one))) {
      const needsExample = !this.#examples.has(type)
      for (const event of samplesOf(schemas.get(type)!.ast)) {
        this.#learn({ clock_ms: 0, actor, entity, event }, needsExample)
      }
    }
  }

  /** The events about objects share their examples and values. */
  static #groupOf(type: string): string {
    return type.startsWith("object.") ? "object" : type
  }

  #learn(move: Move, isExample = true): void {
    const group = Vocabulary.#groupOf(move.event.type)
    const examples = this.#examples.get(group) ?? []
    if (isExample && examples.length < examples_max) this.#examples.set(group, [...examples, move])
    for (const [path, part] of partsOf({ ...move.event, previous: undefined }, ["event"])) {
      if (part === undefined) continue
      const key = `${group} ${patternOf(path)}`
      const values = this.#values.get(key) ?? new Map<string, unknown>()
      if (values.size < values_max) this.#values.set(key, values.set(JSON.stringify(part), part))
      if (!isComposite(part) || Array.isArray(part)) continue
      this.#fields.set(key, new Set([...this.#fields.get(key) ?? [], ...Object.keys(part)]))
    }
  }

  examples(type: string): ReadonlyArray<Move> {
    return this.#examples.get(Vocabulary.#groupOf(type)) ?? []
  }

  /** The paths at which a move can change: its parts, the fields that it lacks, and the end of each array. */
  sites(move: Move): ReadonlyArray<Path> {
    const group = Vocabulary.#groupOf(move.event.type)
    const below = (path: Path, part: unknown): ReadonlyArray<Path> => {
      if (!isComposite(part)) return []
      const keys = Array.isArray(part) ? [...part.keys(), part.length]
        : distinct([...keysOf(part), ...this.#fields.get(`${group} ${patternOf(path)}`) ?? []])
      return keys.filter((key) => key !== "previous")
        .flatMap((key) => [[...path, key], ...below([...path, key], valueAt(part, [key]))])
    }
    return [["clock_ms"], ...below(["event"], move.event)
      .filter((path) => path[1] !== "type" && !(isAboutObject(move) && fixed.test(patternOf(path))))]
  }

  /** Other values for a site of a move that follows `before`, the most plausible first. Undefined removes the part. */
  values(before: Position, move: Move, path: Path): ReadonlyArray<unknown> {
    const current = valueAt(move, path)
    if (path[0] === "clock_ms") return this.#clocks(before).filter((one) => one !== current)
    const pattern = patternOf(path)
    const seen = [...this.#values.get(`${Vocabulary.#groupOf(move.event.type)} ${pattern}`)?.values() ?? []]
    const like = current ?? seen[0]
    const related = isAboutObject(move) ? relatedInObject(like) : this.#related(before, like)
    const removal = identifying.test(pattern) ? [] : [undefined]
    return distinct(typeof like === "number" ? [...related, ...seen, ...removal] : [...seen, ...related, ...removal])
      .filter((one) => one !== current)
  }

  #memory(position: Position): ReadonlyArray<unknown> {
    if (!this.#memories.has(position)) this.#memories.set(position, memoryOf(position))
    return this.#memories.get(position)!
  }

  #numbers(position: Position): ReadonlyArray<number> {
    return this.#memory(position).filter((one): one is number => Number.isInteger(one) && (one as number) >= 0)
  }

  #related(before: Position, like: unknown): ReadonlyArray<unknown> {
    if (typeof like === "boolean") return [!like]
    if (typeof like === "string") return ["other", ...this.#memory(before).filter((one) => typeof one === "string"), ""]
    if (Array.isArray(like)) return [[], ...this.#memory(before).filter(Array.isArray)]
    if (typeof like !== "number") return []
    return [like + 1, like - 1, 0, like * 2, ...this.#numbers(before).flatMap((one) => [one, one + 1, one - 1]),
      like + day_ms].filter((one) => one >= 0)
  }

  /** Times from the last move on: remembered durations after it, and after each remembered instant. */
  #clocks(before: Position): ReadonlyArray<number> {
    const last = before.moves.at(-1)?.clock_ms ?? 0
    const durations = this.#numbers(before)
    const instants = distinct([last, ...Object.entries(before.context ?? {})
      .flatMap(([key, value]) => key.endsWith("_ms") && Number.isInteger(value) ? [value as number] : [])])
    return distinct([last, last + 1_000, last + day_ms,
      ...instants.flatMap((instant) => durations.map((duration) => instant + duration))]).filter((one) => one >= last)
  }
}

/** Neighbouring values that keep the format of an object's field. */
const relatedInObject = (like: unknown): ReadonlyArray<unknown> => {
  if (typeof like === "boolean") return [!like]
  if (typeof like === "number") return [like + 1, like - 1, 0].filter((one) => one >= 0)
  if (typeof like !== "string") return []
  if (like === "True" || like === "False") return ["True", "False"]
  if (/^\d+$/.test(like)) return relatedInObject(Number(like)).map(String)
  if (/^\d{4}-\d\d-\d\dT[\d:]+Z$/.test(like)) {
    return [60_000, -60_000].map((by) => new Date(Date.parse(like) + by).toISOString().replace(".000", ""))
  }
  return /^(\/registry\/|[\da-f]{8}-)/.test(like) ? [like.slice(0, -1) + (like.endsWith("0") ? "1" : "0")] : []
}
