/** Proposes the next move of a sequence: an example event, fitted to the instance and changed at random. */
import { equal } from "#model/objects/equality.ts"
import { replaced } from "#harness/spec/chart-vectors/paths.ts"
import type { Move, Position } from "#harness/spec/chart-vectors/sequence.ts"
import type { Vocabulary } from "#harness/spec/chart-vectors/vocabulary.ts"

/** Picks one of the values. */
export type Pick = <T>(values: ReadonlyArray<T>) => T

interface Condition {
  readonly type: string
  readonly status: string
  readonly reason: string
}

const pause_ms = 1_000

/** The example as an event of the type that follows the position: same instance, later time, next revision. */
export const fitted = (before: Position, example: Move, type: string): Move => {
  const last = before.moves.at(-1)
  const { actor, entity } = last ?? example
  const clock_ms = (last?.clock_ms ?? 0) + pause_ms
  if (!type.startsWith("object.")) {
    const process = type.startsWith("process.") && "process" in example.event
      ? { process: last?.event.process ?? actor } : {}
    return { clock_ms, actor, entity, event: { ...example.event, ...process } }
  }
  const { key, object: previous, resource, revision } = (last ?? example).event
  const object = replaced(previous, ["metadata", "resourceVersion"], String(revision + 1))
  return { clock_ms, actor, entity,
    event: { type, revision: revision + 1, resource, key, object, ...type === "object.updated" ? { previous } : {} } }
}

const mutated = (vocabulary: Vocabulary, before: Position, move: Move, pick: Pick, within?: string): Move => {
  const sites = vocabulary.sites(move).filter((path) => within === undefined || path[2] === within)
  const path = sites.length === 0 ? ["clock_ms"] : pick(sites)
  const values = vocabulary.values(before, move, path)
  return values.length === 0 ? move : replaced(move, path, pick(values))
}

/** Copies into the event the fields of the same name that the instance remembers or has seen. */
const recalled = ({ context, moves }: Position, move: Move, pick: Pick): Move => {
  const known = Object.assign({}, ...moves.map(({ event }) => event), context)
  const fields = Object.keys(move.event).filter((key) => key !== "type" && typeof known[key] === typeof move.event[key]
    && pick([true, true, false])).map((key) => [key, known[key]])
  return { ...move, event: { ...move.event, ...Object.fromEntries(fields) } }
}

const withMetadata = (move: Move, fields: object): Move =>
  replaced(move, ["event", "object", "metadata"], { ...move.event.object.metadata, ...fields })

const withCondition = (condition: Condition) => (status: { readonly conditions?: ReadonlyArray<Condition> }): object =>
  ({ ...status, conditions: [...status.conditions?.filter(({ type }) => type !== condition.type) ?? [], condition] })

/** Statuses that simulated runs seldom write, by resource. Each is given the current status. */
const rareStatuses: Readonly<Record<string, (status: any) => object>> = {
  persistentvolumeclaims: (status) => ({ ...status, phase: "Lost" }),
  deployments: withCondition({ type: "Progressing", status: "False", reason: "ReplicaSetCreateError" }),
  jobs: withCondition({ type: "Suspended", status: "True", reason: "JobSuspended" })
}

/** One of the changes that clients and controllers make to an object. */
const edited = (vocabulary: Vocabulary, before: Position, move: Move, pick: Pick): Move => {
  const { object, resource, revision, type } = move.event
  const other = pick(vocabulary.examples(type)).event.object
  const copy = (part: string): Move => replaced(move, ["event", "object", part], other[part])
  return pick([
    () => copy("status"), () => copy("status"), () => copy(pick(["spec", "endpoints"])),
    () => mutated(vocabulary, before, move, pick, "status"), () => mutated(vocabulary, before, move, pick, "status"),
    () => mutated(vocabulary, before, move, pick, "spec"), () => mutated(vocabulary, before, move, pick),
    () => replaced(move, ["event", "object", "status"], rareStatuses[resource]?.(object.status ?? {}) ?? other.status),
    () => withMetadata(move, { labels: { ...object.metadata.labels, step: String(revision) } }),
    () => withMetadata(move, { finalizers: ["example.com/keep"] }),
    () => replaced(move, ["event", "object", "metadata", "finalizers"], undefined),
    () => withMetadata(move, { finalizers: object.metadata.finalizers ?? ["example.com/keep"],
      deletionTimestamp: object.metadata.deletionTimestamp ?? "2026-01-01T01:00:00Z",
      ...resource === "namespaces" ? {} : { deletionGracePeriodSeconds: 0 } })
  ])()
}

/** Sets the generations as the API server and a controller would. */
const counted = (move: Move, pick: Pick): Move => {
  const { object, previous } = move.event
  if (object.metadata.generation === undefined) return move
  const isCounted = previous !== undefined && (!equal(previous.spec, object.spec)
    || !equal(previous.endpoints, object.endpoints)
    || previous.metadata.deletionTimestamp !== object.metadata.deletionTimestamp)
  const next = isCounted ? withMetadata(move, { generation: previous.metadata.generation + 1 }) : move
  return object.status?.observedGeneration === undefined || pick([true, false, false]) ? next
    : replaced(next, ["event", "object", "status", "observedGeneration"], object.metadata.generation)
}

/** Returns undefined if the vocabulary has no example of the type. */
export const proposal = (vocabulary: Vocabulary, before: Position, type: string, pick: Pick): Move | undefined => {
  const examples = vocabulary.examples(type)
  if (examples.length === 0) return undefined
  let move = fitted(before, pick(examples), type)
  if (type === "object.deleted") return move
  if (type.startsWith("object.")) {
    for (let n = pick([0, 1, 1, 1, 2, 2, 3]); n > 0; n--) move = edited(vocabulary, before, move, pick)
    return counted(move, pick)
  }
  move = recalled(before, move, pick)
  if (pick([true, false])) move = { ...move, clock_ms: pick(vocabulary.values(before, move, ["clock_ms"])) as number }
  for (let n = pick([0, 0, 1, 1, 2, 3]); n > 0; n--) move = mutated(vocabulary, before, move, pick)
  return move
}
