/**
 * Derives the cases in which a change is undone while the program's watch is held. A program that compares only with
 * its cache then finds no work, although its own last write is wrong.
 *
 * A situation states the outcome of its change, and not that of the way back. So the case first makes the change. Then
 * it reverts the change while the watch is held, and undoes that.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import { after, type Fields } from "#harness/generate/sessions/steps.ts"
import type { Situation, Suite } from "#properties/cases/case.ts"
import type { Counts } from "#properties/cases/outcomes.ts"
import { heldWatch, lead_ms } from "#properties/cases/watch-faults.ts"

/** ASSUMED: the component has reacted to the change by then. */
const reverted_ms = 8_000
/** ASSUMED: the component has sent its write for the way back by then, even after a batching delay of a second. */
const undoneAfter_ms = 2_000

interface Request {
  readonly verb: string
  readonly resource: string
  readonly name?: string
  readonly subresource?: string
  readonly type?: string
  readonly object?: Fields & { readonly metadata?: { readonly name?: string } }
  readonly patch?: Fields
}

/** `versions` are the object and the merge patches that followed, the newest first. */
const inverseOf = (patch: unknown, versions: ReadonlyArray<unknown>): unknown => {
  if (!isRecord(patch)) return versions[0] ?? null
  const valuesOf = (key: string): ReadonlyArray<unknown> =>
    versions.map((version) => (isRecord(version) ? version[key] : null)).filter((value) => value !== undefined)
  return Object.fromEntries(Object.entries(patch).map(([key, value]) => [key, inverseOf(value, valuesOf(key))]))
}

/** For a strategic patch that sets one condition. */
const oppositeCondition = ({ status }: Fields): Fields | undefined => {
  const [condition, ...others] = (isRecord(status) ? (status["conditions"] ?? []) : []) as ReadonlyArray<Fields>
  if (condition === undefined || others.length > 0) return undefined
  return { status: { conditions: [{ ...condition, status: condition["status"] === "True" ? "False" : "True" }] } }
}

/** The API server does not let a client restore these fields. */
const oneWayFields = ["activeDeadlineSeconds", "schedulingGates", "volumeName"]

const revertingPatch = ({ given, workers = [] }: Situation, change: Request): unknown => {
  const { spec } = change.patch!
  if (isRecord(spec) && oneWayFields.some((field) => field in spec)) return undefined
  if (change.subresource !== undefined) return oppositeCondition(change.patch!)
  if (change.type !== undefined) return undefined
  const earlier = given
    .map(({ request }) => request as Request)
    .filter(
      ({ name, object, resource }) => resource === change.resource && (name ?? object?.metadata?.name) === change.name
    )
  // A kubelet creates the Node of a worker.
  if (!earlier.some(({ verb }) => verb === "create") && change.resource !== "nodes") return undefined
  const registered = workers
    .filter(({ name }) => name === change.name)
    .map(({ labels, taints }) => ({ metadata: { labels }, spec: { taints } }))
  const versions = [...registered, ...earlier.flatMap(({ object, patch }) => object ?? patch ?? [])]
  return inverseOf(change.patch, versions.toReversed())
}

/** The way back and forth raises generations, and may create and delete further objects. */
const lastingPartOf = (ends: Counts): Counts =>
  ends
    .filter(({ created, includesDeleted }) => created === undefined && includesDeleted !== true)
    .map((count) => JSON.parse(JSON.stringify(count, (key, value) => (key === "observedGeneration" ? {} : value))))

export const undoneCase = ({ process }: Suite, situation: Situation): ReadonlyArray<Situation> => {
  const { ends = [], faults = [], isIrreversible, needsNoWork, when = [], writes = [] } = situation
  const [step, ...others] = when
  const change = step?.request as Request | undefined
  if (change?.verb !== "patch" || others.length + faults.length > 0 || isIrreversible || needsNoWork) return []
  const patch = revertingPatch(situation, change)
  const lasting = lastingPartOf(ends)
  if (patch === undefined || lasting.length === 0) return []
  const written = [...writes, ...lasting].map(({ resource }) => resource.split("/")[0]!)
  const watched = written.find((resource) => builtInKind(resource) !== undefined) ?? change.resource
  const reverting: SessionStep = { request: { ...step!.request, ...{ patch } } }
  return [
    {
      ...situation,
      name: `${situation.name}, and that is reverted and done again while the watch is held`,
      when: [step!, after(reverted_ms, reverting), after(undoneAfter_ms, step!)],
      faults: [{ ...heldWatch(process, watched), at_ms: reverted_ms - lead_ms }],
      timeline: [],
      ends: lasting
    }
  ]
}
