/**
 * Semantic mutations: misbehaviour of a scheduler, a kubelet, a controller or an API server, applied consistently to
 * the rest of the recording.
 */
import { edited, editedAt, type Mutator, nameOf, type RecordedHistory, withoutAll } from
  "#harness/detection/trace-mutation/recorded-history.ts"

const isOf = (history: RecordedHistory, place: number, resource: string, type?: string): boolean =>
  history.lines[place]!.resource === resource && (type === undefined || history.lines[place]!.type === type)

/** True of the event in which a pod gets its nodeName. */
const isBinding = (history: RecordedHistory, place: number): boolean => isOf(history, place, "pods", "MODIFIED")
  && history.lines[place]!.object.spec.nodeName !== undefined
  && history.before(place) !== undefined && history.before(place)!.object.spec.nodeName === undefined

const onto = (history: RecordedHistory, place: number, node: string, why: string): ReturnType<Mutator> => {
  const line = history.lines[place]!
  const bind = (pod: any): void => {
    pod.spec.nodeName = node
    delete pod.status.hostIP
    delete pod.status.hostIPs
  }
  return { what: `${nameOf(line)} is bound to ${node}, ${why}`, place, edits: editedAt(history, history.from(place),
    bind) }
}
const firstOfNode = (history: RecordedHistory, name: string): number | undefined =>
  history.events.find((at) => isOf(history, at, "nodes") && history.lines[at]!.object.metadata.name === name)
const toUnknownNode: Mutator = (history, place) => isBinding(history, place)
  ? onto(history, place, "nowhere", "which is not there") : undefined

/** Binds the pod to a cordoned node. */
const toCordonedNode: Mutator = (history, place, pick) => {
  if (!isBinding(history, place)) return undefined
  const { tolerations = [] } = history.lines[place]!.object.spec
  // A pod that tolerates the taint, such as a DaemonSet's, may be bound there.
  const isTolerant = tolerations.some(({ key, operator }: any) => key === "node.kubernetes.io/unschedulable"
    || (key === undefined && operator === "Exists"))
  if (isTolerant) return undefined
  const cordoned = history.present("nodes", place).filter(({ spec }) => spec.unschedulable === true)
  if (cordoned.length > 0) {
    return onto(history, place, cordoned[pick(cordoned.length)]!.metadata.name, "which is cordoned")
  }
  const { nodeName } = history.lines[place]!.object.spec
  const first = firstOfNode(history, nodeName)
  if (first === undefined || first > place) return undefined
  return { what: `${nameOf(history.lines[place]!)} is bound to ${nodeName}, which has always been cordoned`, place,
    edits: editedAt(history, history.from(first), ({ spec }) => {
      spec.unschedulable = true
      spec.taints = [...(spec.taints ?? []).filter(({ key }: any) => key !== "node.kubernetes.io/unschedulable"),
        { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }]
    }) }
}
/** Makes a bare pod request more than its node has, from its creation on. */
const whereItCannotFit: Mutator = (history, place) => {
  if (!isBinding(history, place)) return undefined
  const pod = history.lines[place]!.object
  if (pod.metadata.ownerReferences !== undefined) return undefined
  return { what: `${nameOf(history.lines[place]!)} asks for 9,999 CPUs and is bound to ${pod.spec.nodeName}`, place,
    edits: editedAt(history, history.of(place), ({ spec }) => {
      spec.containers[0].resources = { requests: { cpu: "9999" } }
    }) }
}

/** Lowers the node's allocatable pods below the number that are bound to it. */
const beyondAllocatable: Mutator = (history, place) => {
  if (!isBinding(history, place)) return undefined
  const { nodeName } = history.lines[place]!.object.spec
  const boundPods = history.present("pods", place).filter(({ spec, status }) => spec.nodeName === nodeName
    && status.phase !== "Succeeded" && status.phase !== "Failed").length
  const first = firstOfNode(history, nodeName)
  if (first === undefined || first > place) return undefined
  return { what: `${nameOf(history.lines[place]!)} is bound to ${nodeName}, which has room for ${boundPods} pods`,
    place,
    edits: editedAt(history, history.from(first), ({ status }) => {
      if (status.allocatable !== undefined) status.allocatable.pods = String(boundPods)
    }) }
}

/** Removes a running pod from a healthy node before its grace period is over. */
const evictedEarly: Mutator = (history, place) => {
  if (!isOf(history, place, "pods", "MODIFIED")) return undefined
  const line = history.lines[place]!
  const { metadata, spec, status } = line.object
  const isAtWork = status.phase === "Running" && spec.nodeName !== undefined
  if (metadata.deletionTimestamp !== undefined || !isAtWork) return undefined
  const end = history.of(place).find((at) => history.lines[at]!.type === "DELETED")
  if (end === undefined) return undefined
  return { what: `${nameOf(line)} is removed while it runs, undeleted`, place, edits: new Map([
    ...withoutAll(history.from(place)), [place, { ...line, type: "DELETED" }]]) }
}
/**
 * Removes a non-terminating object that has a finalizer. For a terminating one that would be valid, because the watch
 * shows the state before the last finalizer was removed.
 */
const withFinalizers: Mutator = (history, place) => {
  const line = history.lines[place]!
  if (line.type !== "DELETED" || line.object.metadata.deletionTimestamp !== undefined) return undefined
  return { what: `${nameOf(line)} is removed with a finalizer, undeleted`, place,
    edits: editedAt(history, history.of(place), ({ metadata }) => { metadata.finalizers = ["example.com/held"] }) }
}
const neverBound: Mutator = (history, place) => isBinding(history, place)
  ? { what: `${nameOf(history.lines[place]!)} is never bound`, place,
    edits: withoutAll(history.from(place)) } : undefined
const terminatesForEver: Mutator = (history, place) => {
  const line = history.lines[place]!
  if (!isOf(history, place, "pods", "MODIFIED") || line.object.metadata.deletionTimestamp === undefined) {
    return undefined
  }
  const later = history.from(place).slice(1)
  if (later.length === 0) return undefined
  return { what: `${nameOf(line)} terminates for ever`, place, edits: withoutAll(later) }
}
const renewalLost: Mutator = (history, place) => isOf(history, place, "leases", "MODIFIED")
  ? { what: `${nameOf(history.lines[place]!)} is not renewed at ${history.lines[place]!.at}`, place,
    edits: withoutAll([place]) } : undefined
/** Drops all further renewals of a Lease, although its node or holder stays healthy. */
const renewalsLost: Mutator = (history, place) => {
  if (!isOf(history, place, "leases", "MODIFIED")) return undefined
  return { what: `${nameOf(history.lines[place]!)} is not renewed any more from ${history.lines[place]!.at}`, place,
    edits: withoutAll(history.from(place)) }
}
const setUpdateLost: Mutator = (history, place) => isOf(history, place, "replicasets", "MODIFIED")
  ? { what: `an update of ${nameOf(history.lines[place]!)} is lost`, place, edits: withoutAll([place]) } : undefined

const counting: ReadonlySet<string> = new Set(["replicasets", "deployments", "statefulsets", "daemonsets", "jobs",
  "poddisruptionbudgets"])
const isLast = (history: RecordedHistory, place: number): boolean => counting.has(history.lines[place]!.resource!)
  && history.lines[place]!.type === "MODIFIED" && history.nextOf(place) === undefined
const staysOld: Mutator = (history, place) => {
  if (!isLast(history, place)) return undefined
  const line = history.lines[place]!
  const before = history.before(place)
  const statusIn = (object: any): string => JSON.stringify(object.status)
  if (before === undefined || statusIn(before.object) === statusIn(line.object)) return undefined
  return { what: `the last status of ${nameOf(line)} stays old`, place, edits: withoutAll([place]) }
}
const miscounted: Mutator = (history, place, pick) => {
  if (!isLast(history, place)) return undefined
  const line = history.lines[place]!
  const counts = Object.entries(line.object.status ?? {}).filter(([field, value]) => typeof value === "number"
    && field !== "observedGeneration" && field !== "collisionCount")
  if (counts.length === 0) return undefined
  const [field, value] = counts[pick(counts.length)]! as [string, number]
  return { what: `the last status of ${nameOf(line)} says ${field} ${value + 1}, not ${value}`, place,
    path: ["status", field], edits: new Map([[place, edited(line, ({ status }) => { status[field] = value + 1 })]]) }
}

export const semanticMutators = {
  "bound to an unknown node": toUnknownNode,
  "bound to a cordoned node": toCordonedNode,
  "bound where it cannot fit": whereItCannotFit,
  "bound where no room is left": beyondAllocatable,
  "removed while it runs": evictedEarly,
  "removed with finalizers": withFinalizers,
  "never bound": neverBound,
  "terminates for ever": terminatesForEver,
  "a renewal lost": renewalLost,
  "all renewals lost": renewalsLost,
  "a set's update lost": setUpdateLost,
  "a status stays old": staysOld,
  "a count lies at rest": miscounted
} as const satisfies Readonly<Record<string, Mutator>>
