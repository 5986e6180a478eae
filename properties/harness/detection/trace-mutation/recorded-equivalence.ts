/**
 * Decides which mutants of a recording are equivalent, because a real cluster could have produced them too. Each rule
 * returns its reason for the report. Every other mutant should be detected.
 */
import { isEvent, type Mutant, type RecordedLine, revisionOf, type RecordedHistory, uidOf } from
  "#harness/detection/trace-mutation/recorded-history.ts"

type Rule = (mutant: Mutant, history: RecordedHistory, line: RecordedLine) => string | undefined

/** Events are best effort: a component that cannot write one continues. Source: client-go tools/events. */
const isOfEvent: Rule = (_mutant, _history, { resource }) =>
  resource === "events" ? "Events are best effort, and their content is free" : undefined

/** Whether one write can cause the change: it affects metadata and spec, or the status, but not both. */
const isOneWrite = (before: any, after: any): boolean => {
  const differs = (field: string): boolean => JSON.stringify(before[field]) !== JSON.stringify(after[field])
  return !(differs("spec") && differs("status"))
    && before.metadata.generation === (after.metadata.generation ?? undefined)
    && before.metadata.deletionTimestamp === after.metadata.deletionTimestamp
    && JSON.stringify(before.metadata.finalizers) === JSON.stringify(after.metadata.finalizers)
}
/**
 * Revisions have gaps, so two writes of one writer to one part could have been one. This excludes what the API server
 * counts or orders (generation, deletion, finalizers), and the steps of a pod's lifecycle.
 */
const isMerged: Rule = (mutant, history, { resource, type }) => {
  if (type !== "MODIFIED" || mutant.edits.size !== 1 || mutant.repeats !== undefined) return undefined
  const [before, after] = [history.before(mutant.place), history.after(mutant.place)]
  if (before === undefined || mutant.edits.get(mutant.place) !== undefined) return undefined
  if (after === undefined) return isLastHeartbeat(before, history.lines[mutant.place]!)
  if (after.type !== "MODIFIED") return undefined
  return isOneWrite(before.object, after.object)
    ? `two writes to one part of ${resource === "leases" ? "a lease" : "an object"} can have been one` : undefined
}
const times = /"(lastHeartbeatTime|lastTransitionTime|lastUpdateTime|renewTime)":"[^"]*"/g
/** The object without its timestamps and resourceVersion. */
const withoutTimes = ({ object: { metadata, ...object } }: RecordedLine): string => JSON.stringify({ ...object,
  metadata: { ...metadata, resourceVersion: "", managedFields: [] } }).replace(times, "")
const isLastHeartbeat = (before: RecordedLine, last: RecordedLine): string | undefined =>
  last.resource === "nodes" ? withoutTimes(before) === withoutTimes(last)
    ? "a recording may end before the next heartbeat" : undefined
    : last.resource === "leases" && before.object.spec.holderIdentity === last.object.spec.holderIdentity
    ? "the recording ends before the Lease expires" : undefined

/** A missing renewal has no required consequence until the Lease expires. */
const leaseExpiryUnobserved: Rule = (mutant, history, line) => {
  if (line.resource !== "leases") return undefined
  const later = history.from(mutant.place)
  if (!later.every((place) => mutant.edits.has(place) && mutant.edits.get(place) === undefined)) return undefined
  const before = history.before(mutant.place)
  if (before === undefined || later.some((place) => history.lines[place]!.type === "DELETED")) return undefined
  const end_ms = Date.parse(history.lines.findLast(({ at }) => at !== undefined)!.at!)
  const lasts_ms = 1_000 * Number(before.object.spec.leaseDurationSeconds ?? 0)
  const from_ms = Date.parse(before.object.spec.renewTime)
  const name = before.object.metadata.name
  // A silent node is detected after the node monitor grace period, not after its Lease's duration.
  const isNodes = before.object.metadata.namespace === "kube-node-lease"
  if (end_ms - from_ms < (isNodes ? nodeDetection_ms : lasts_ms)) {
    return "the recording ends before the Lease expires"
  }
  return !isNodes && !history.events.some((place) => actsFor(history, place, name)
    && Date.parse(history.lines[place]!.at!) > from_ms + lasts_ms + commitDelay_ms)
    ? "the leader does not act after its Lease has expired" : undefined
}
/** A write that began while the Lease was valid may be committed this much later. */
const commitDelay_ms = 10_000 // The same as in the property.
/** node-monitor-grace-period (50 s), plus a monitor period with a margin. */
const nodeDetection_ms = 60_000
const actsFor = (history: RecordedHistory, place: number, leader: string): boolean => {
  const { object, resource, type } = history.lines[place]!
  const isBinding = resource === "pods" && type === "MODIFIED" && object.spec.nodeName !== undefined
    && history.before(place)?.object.spec.nodeName === undefined
  if (leader === "kube-scheduler") return isBinding
  if (leader !== "kube-controller-manager") return false
  if (resource === "pods") return type === "ADDED" && ownerOf(history.lines[place]!)?.kind === "ReplicaSet"
  return resource === "replicasets" && type === "MODIFIED"
    && history.before(place)?.object.status.replicas !== object.status.replicas
}

/** A recording counts as quiescent if only Leases, Events and Nodes change for this long before its end. */
const rest_ms = 1_000 // The default of `judge --rest`.
const endsBeforeQuiescence: Rule = (mutant, history) => {
  if (mutant.path !== undefined || ![...mutant.edits.values()].every((edit) => edit === undefined)) return undefined
  const end_ms = Date.parse(history.lines.findLast(({ at }) => at !== undefined)!.at!)
  const last = history.lines.findLast((line, place) => line.type === "FAULT" || (isEvent(line)
    && !mutant.edits.has(place)
    && line.resource !== "leases" && line.resource !== "events" && line.resource !== "nodes"))
  return last !== undefined && end_ms - Date.parse(last.at!) < rest_ms + 200
    && history.nextOf([...mutant.edits.keys()].at(-1)!) === undefined
    ? "the recording ends before the cluster is quiescent" : undefined
}
/** Two versions that differ only in timestamps, because the writer's clock may be set back. */
const isOnlyTimes: Rule = ({ other }, history, line) => {
  if (other === undefined || uidOf(line) !== uidOf(history.lines[other]!)) return undefined
  return line.type === "MODIFIED" && history.lines[other]!.type === "MODIFIED"
    && withoutTimes(line) === withoutTimes(history.lines[other]!)
      ? "timestamps come from the writer's clock, which may be set back"
    : undefined
}

const isUnrelatedTo = (a: RecordedLine, b: RecordedLine): boolean => {
  // The object's own name and namespace are not references to another object of that name.
  const { managedFields: _, name: _name, namespace, ...metadata } = a.object.metadata
  if (b.resource === "namespaces" && b.object.metadata.name === namespace) return false
  const text = JSON.stringify({ ...a.object, metadata })
  return !text.includes(uidOf(b)) && !text.includes(`"${b.object.metadata.name}"`)
}
const ownerOf = ({ object }: RecordedLine): any =>
  object.metadata.ownerReferences?.find(({ controller }: any) => controller === true)
/** Owners that create pods concurrently. A StatefulSet's pods and a Deployment's ReplicaSets are created in order. */
const inParallel: ReadonlySet<string> = new Set(["ReplicaSet", "DaemonSet", "Job"])
const areApart = (a: RecordedLine, b: RecordedLine): boolean => {
  const [ownerOfA, ownerOfB] = [ownerOf(a), ownerOf(b)]
  return uidOf(a) !== uidOf(b) && isUnrelatedTo(a, b) && isUnrelatedTo(b, a)
    && a.object.metadata.name + a.object.metadata.namespace !== b.object.metadata.name + b.object.metadata.namespace
    && (ownerOfA === undefined || ownerOfA.uid !== ownerOfB?.uid || inParallel.has(ownerOfA.kind))
}
const isOfStatus = (history: RecordedHistory, place: number): boolean => {
  const [before, line] = [history.before(place), history.lines[place]!]
  return line.type === "MODIFIED" && before !== undefined
    && JSON.stringify({ ...before.object, metadata: before.object.metadata.generation, status: 0 })
      === JSON.stringify({ ...line.object, metadata: line.object.metadata.generation, status: 0 })
}
/** Status writes to two ReplicaSets, which the controller's workers make independently. */
const areStatusWrites = (history: RecordedHistory, place: number, other: number): boolean =>
  uidOf(history.lines[place]!) !== uidOf(history.lines[other]!) && history.lines[place]!.resource === "replicasets"
  && isOfStatus(history, place) && isOfStatus(history, other)
const hasNoRequiredOrder: Rule = (mutant, history, line) => {
  const { other } = mutant
  // Events that arrive out of revision order are always the watch's fault.
  if (other === undefined || revisionOf(mutant.edits.get(mutant.place)!) !== revisionOf(line)) return undefined
  return areApart(line, history.lines[other]!) || areStatusWrites(history, mutant.place, other)
    ? "writes to unrelated objects have no required order" : undefined
}
/** A changed revision that keeps its order in its watch, is unused, and passes only unrelated events. */
const isInGap: Rule = (mutant, history, line) => {
  const mutated = mutant.edits.get(mutant.place)
  if (mutant.other !== undefined || mutated === undefined || mutant.edits.size !== 1) return undefined
  const [was, is] = [revisionOf(line), revisionOf(mutated)]
  if (was === is || mutant.path !== undefined) return undefined
  const [low, high] = [Math.min(was, is), Math.max(was, is)]
  const passed = history.events.map((place) => history.lines[place]!).filter((one) => one !== line
    && revisionOf(one) >= low && revisionOf(one) <= high)
  return passed.every((one) => revisionOf(one) !== is && one.resource !== line.resource && areApart(one, line))
    ? "unwatched resources leave gaps in the revisions" : undefined
}

/** Fields that may have any value, with the reason and the kinds to which it applies. */
const free: ReadonlyArray<readonly [reason: string, path: RegExp, kinds?: RegExp]> = [
  ["a message is free text", /^status\.conditions\.\d+\.message$/],
  ["no controller reads this annotation or label",
    /^metadata\.(annotations|labels)\.(?!.*(kubernetes\.io|hash|generation)).*$/,
    /^(nodes|leases|configmaps|serviceaccounts|services|namespaces)$/],
  ["a node reports its own labels", /^metadata\.labels\..*$/, /^nodes$/],
  ["only the node knows its own properties",
    /^status\.(nodeInfo|addresses|images|capacity|allocatable|daemonEndpoints|features|runtimeHandlers|volumes)\b/,
    /^nodes$/],
  ["a kubelet's reason is free text", /^status\.conditions\.\d+\.reason$/, /^(nodes|pods)$/],
  ["a kubelet's timestamps come from its own clock",
    /^status\.(conditions\.\d+\.last(Heartbeat|Transition)Time|startTime)$/, /^(nodes|pods)$/],
  ["only the node knows what its runtime reports",
    /^status\.(containerStatuses\.\d+\.(containerID|image|imageID|state|lastState)|podIP|podIPs|hostIP|hostIPs)\b/,
    /^pods$/],
  ["a pod's topology label may be removed", /^metadata\.labels\.topology/, /^pods$/],
  ["a Lease's spec is written by its holder",
    /^spec\.(leaseDurationSeconds|renewTime|acquireTime|holderIdentity)$/, /^leases$/],
  ["no controller interprets this content", /^(data|binaryData)\./, /^configmaps$/]
]
const isFree: Rule = ({ path }, _history, { resource = "" }) => {
  const text = path?.join(".")
  return text === undefined ? undefined
    : free.find(([, fields, kinds]) => fields.test(text) && kinds?.test(resource) !== false)?.[0]
}

/** An object that appears only once, so that nothing in the recording can contradict it. */
const isAlone: Rule = ({ path }, history, line) => {
  if (path === undefined || line.type !== "ADDED" || history.nextOf(history.lines.indexOf(line)) !== undefined) {
    return undefined
  }
  const [first, second] = path
  const isName = first === "metadata" && ["uid", "creationTimestamp", "name", "namespace"].includes(second!)
  return isName && ownerOf(line) === undefined
    ? "an object that appears once may have any name, uid and time" : undefined
}
/** A user-written field that is changed from the object's creation on: the user could have written that value. */
const isAuthored: Rule = ({ edits, path }, history, line) => {
  if (path === undefined || line.type !== "ADDED" || edits.size !== history.of(history.lines.indexOf(line)).length) {
    return undefined
  }
  const isPlain = typeof path.reduce((value: any, key) => value?.[key], line.object) !== "string"
  if (line.resource === "pods" && ownerOf(line) === undefined && path[0] === "spec" && isPlain) {
    return /(priority|replicas|resources|grace|toleration|Seconds)/i.test(path.join(".")) ? undefined
      : "the object's creator could have chosen this value"
  }
  if (line.resource === "leases" && path[0] === "metadata" && path[1] !== "labels") {
    return path[1] === "ownerReferences" ? undefined : "a Lease's holder chooses its name"
  }
  return line.resource === "serviceaccounts" || line.resource === "configmaps" || line.resource === "priorityclasses"
    ? path[0] === "metadata" && path[1] !== "labels" && path[1] !== "annotations" && path[1] !== "uid" ? undefined
      : "the object's creator could have chosen this value" : undefined
}

/** Removed owner references, where no controller has to restore them. */
const isOwnerRemovable: Rule = (mutant, history, line) => {
  if (mutant.path !== undefined || mutant.edits.size === 0) return undefined
  const edit = mutant.edits.get(mutant.place)
  if (edit === undefined || edit.object.metadata.ownerReferences !== undefined) return undefined
  if (line.object.metadata.ownerReferences === undefined) return undefined
  if (line.resource === "leases") return "a kubelet that cannot read its Node creates an ownerless Lease"
  const last = history.lines[history.from(mutant.place).at(-1)!]!
  return last.type === "DELETED" && line.type !== "ADDED"
    ? "an owner may be removed, and a terminating object is not adopted" : undefined
}
/** A dropped deletion of an object that nothing refers to and that was not terminating. */
const isOptionalDeletion: Rule = (mutant, history, line) => {
  if (line.type !== "DELETED" || mutant.edits.get(mutant.place) !== undefined || mutant.edits.size !== 1) {
    return undefined
  }
  if (line.object.metadata.deletionTimestamp !== undefined || ownerOf(line) !== undefined) return undefined
  const isNamed = history.events.some((place) => history.lines[place] !== line
    && uidOf(history.lines[place]!) !== uidOf(line)
      && JSON.stringify(history.lines[place]!.object).includes(uidOf(line)))
  return isNamed ? undefined : "nothing requires the deletion of this object"
}

/** Only the API servers' own Lease garbage collector reads an API server's Lease. */
const isServersLease: Rule = ({ edits, place }, _history, { object, resource }) => resource === "leases"
  && object.metadata.name.startsWith("apiserver-") && edits.get(place) === undefined
  ? "no controller acts on an API server's Lease" : undefined
/** The owner of a finalizer may leave it in place indefinitely. */
const isHeld: Rule = ({ edits, path }, _history, { object: { metadata } }) => path === undefined && edits.size > 0
  && [...edits.values()].every((edit) => edit === undefined) && (metadata.finalizers ?? []).length > 0
  && metadata.deletionTimestamp !== undefined ? "a finalizer may stay indefinitely"
  : undefined
/** A dropped binding, after which the scheduler shows no further activity. */
const isSchedulerSilent: Rule = ({ edits, place }, history, line) => {
  if (line.resource !== "pods" || edits.get(place) !== undefined || line.object.spec.nodeName === undefined) {
    return undefined
  }
  const before = history.before(place)
  if (before === undefined || before.object.spec.nodeName !== undefined) return undefined
  const lastRenewal = history.lines.findLast(({ object, resource }) => resource === "leases"
    && object?.metadata.name === "kube-scheduler")
  return Date.parse(lastRenewal?.at ?? "") - Date.parse(before.at ?? "") >= 1_000 ? undefined
    : "the scheduler shows no later activity and may be down"
}

/** For each resource, the resources whose selectors match its labels. */
const selecting: Readonly<Record<string, ReadonlyArray<string>>> = {
  jobs: [], deployments: [], statefulsets: [], daemonsets: [], leases: [],
  pods: ["replicasets", "statefulsets", "daemonsets", "jobs", "services", "poddisruptionbudgets"],
  replicasets: ["deployments"]
}
/** A changed label that no selector uses, or on an object that is no longer adopted or released. */
const isNotSelected: Rule = ({ edits, path, place }, history, line) => {
  const selectors = selecting[line.resource ?? ""]
  if (selectors === undefined || path?.[1] !== "labels") return undefined
  const edit = edits.get(place)
  if (edit === undefined || path[2]! in edit.object.metadata.labels) return undefined
  if (line.object.metadata.deletionTimestamp !== undefined) {
    return "a terminating object is neither adopted nor released"
  }
  const isSelected = history.events.some((at) => selectors.includes(history.lines[at]!.resource!)
    && JSON.stringify(history.lines[at]!.object.spec?.selector ?? {})
      .includes(`"${path[2]}":"${line.object.metadata.labels[path[2]!]}"`))
  return isSelected ? undefined : "no selector uses this label"
}

const rules: ReadonlyArray<Rule> =
  [isServersLease, isHeld, isSchedulerSilent, isNotSelected, isOnlyTimes, endsBeforeQuiescence,
  isMerged,
  leaseExpiryUnobserved, hasNoRequiredOrder, isInGap, isFree, isAlone, isAuthored,
  isOwnerRemovable, isOptionalDeletion]

/** The reason why the mutant is equivalent; undefined if it is not. */
export const whyEquivalent = (kind: string, mutant: Mutant, history: RecordedHistory): string | undefined => {
  const line = history.lines[mutant.place]!
  // No server may send an event twice or out of order, whatever its content.
  if (kind === "told twice" || kind === "arrives out of order") return undefined
  const ofEvent = kind === "revision" ? undefined : isOfEvent(mutant, history, line)
  if (ofEvent !== undefined && kind !== "creation dropped") return ofEvent
  if (kind === "creation dropped") {
    return history.nextOf(mutant.place) === undefined && ownerOf(line) === undefined
      && line.resource !== "pods" && line.resource !== "nodes"
      ? "an object that appears once need not have existed" : undefined
  }
  for (const rule of rules) {
    const why = rule(mutant, history, line)
    if (why !== undefined) return why
  }
  return undefined
}
