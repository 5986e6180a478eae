/**
 * The probes that cannot be derived: the bug replaces a constant, a service, or a function with an effect. Some bugs
 * change nearly every run, but do harm only in a few. Their probes name what the harm needs.
 *
 * To add a planted bug, write a row in properties/harness/bugs/ that replaces parts of a component. If its probe cannot
 * be derived, write one here. Then make traces/bugs/ID.json with `plimsoll bugs --only ID --markdown
 * traces/bugs/README.md` and `plimsoll convert-to-triggers`. `bugs --keep` updates only the descriptions.
 */
import * as Log from "#impl/etcd/log.ts"
import type { Fault } from "#model/events/faults.ts"
import type { ApiObject, Objects, Resource } from "#model/kinds.ts"
import { committed } from "#properties/framework/history.ts"
import type { EventCondition, Probe } from "#harness/dev/strength/campaign/probe.ts"

const called = (): boolean => true

const stored =
  <R extends Resource>(resource: R, holds: (object: Objects[R]) => boolean = called): EventCondition =>
  (line) => {
    const commit = committed(line, resource)
    return commit !== undefined && holds(commit.object)
  }

const terminating = (resource: Resource): EventCondition =>
  stored(resource, ({ metadata }) => metadata.deletionTimestamp !== undefined)

const injected =
  (holds: (fault: Fault) => boolean = called): EventCondition =>
  ({ event }) =>
    event.type === "fault.injected" && holds(event.fault)

const strikes = (fault: Fault, processes: RegExp): boolean =>
  "process" in fault ? processes.test(String(fault.process)) : /^(machine|network|nic|disk|vm)\./.test(fault.type)

/** The process lists again after its own restart, or when a standby takes over. */
const listsAgain =
  (component: string): EventCondition =>
  ({ actor, at_ms, event }, seen) => {
    if (event.type !== "reflector.listStarted" || event.atLeast !== 0 || !actor.startsWith(component)) return false
    const key = `${component === "kubelet" ? actor : component} ${event.resource}`
    if (event.resource !== "pods" || seen.has(`${key} ${at_ms}`)) return false
    const isAgain = seen.has(key)
    seen.add(key).add(`${key} ${at_ms}`)
    return isAgain
  }

const cacheMayLag = injected((fault) => strikes(fault, /^(api-server|etcd)/))
const staleManager = [listsAgain("controller-manager"), cacheMayLag]
const hasStandby: EventCondition = ({ actor }) => actor === "controller-manager/1"
const hasProxy: EventCondition = ({ actor }) => actor.startsWith("kube-proxy")
const hasSeveralMembers: EventCondition = ({ actor }) => actor === "etcd/1"
const hasApiServer: EventCondition = ({ actor }) => actor.startsWith("api-server")

const podNameReused: EventCondition = (line, seen) => {
  const commit = committed(line, "pods")
  if (commit?.type !== "object.created") return false
  return seen.size === seen.add(commit.key).size
}

/** Two references give one uid different names, kinds or namespaces. */
const ownerNamedTwice: EventCondition = ({ event }, seen) => {
  if (event.type !== "object.created" && event.type !== "object.updated") return false
  const { namespace, ownerReferences = [] }: ApiObject["metadata"] = event.object.metadata
  return ownerReferences.some(({ kind, name, uid }) => {
    const identity = `${uid} ${namespace} ${kind} ${name}`
    const isOther = seen.has(uid) && !seen.has(identity)
    seen.add(uid).add(identity)
    return isOther
  })
}

const deletesClaims = (when: "whenDeleted" | "whenScaled"): EventCondition =>
  stored("statefulsets", ({ spec }) => spec.persistentVolumeClaimRetentionPolicy?.[when] === "Delete")
const hasClaims = (least: number): EventCondition =>
  stored("statefulsets", ({ spec }) => (spec.volumeClaimTemplates ?? []).length >= least)
const onlyCompacted: Probe = { calls: { etcd: { watchHistory: (store, from) => from <= store.compactRevision } } }
const nominating = (holds: NonNullable<NonNullable<Probe["calls"]>["scheduler"]>["nominate"] & {}): Probe => ({
  calls: { scheduler: { nominate: holds } }
})

export const writtenProbes: Readonly<Record<string, Probe>> = {
  "API-01": { events: [listsAgain("kubelet"), cacheMayLag] },
  "API-06": { events: [hasApiServer, hasSeveralMembers, cacheMayLag] },
  "API-11": { events: [terminating("namespaces")] },
  "API-16": { events: [stored("poddisruptionbudgets", ({ status }) => status.disruptedPods !== undefined)] },
  "CCM-01": { calls: { cloud: { service: { hold: called } } } },
  "CCM-02": { calls: { cloud: { service: { release: called } } } },
  "CRON-EXISTS": { events: [stored("cronjobs"), stored("jobs")] },
  "CTL-01": { calls: { job: { writes: ({ spec }) => spec.completions === undefined } } },
  "CTL-04": { calls: { job: { writes: (_job, { active }) => active.length > 0 } } },
  "CTL-11": { calls: { daemonSet: { manage: ({ slots }) => slots.some((slot) => slot.eligibility === "none") } } },
  "CTL-13": { events: [stored("daemonsets"), stored("pods", ({ status }) => /Failed|Succeeded/.test(status.phase))] },
  "CTL-14": { events: [ownerNamedTwice] },
  "DRA-02": { events: [stored("resourceclaims")] },
  "ETCD-01": { calls: { etcd: { snapshotOf: called } } },
  "ETCD-10": onlyCompacted,
  "ETCD-11": onlyCompacted,
  "ETCD-18": { calls: { etcd: { readIndex: called } } },
  "ETCD-21": { calls: { etcd: { startElection: ({ leader }) => leader !== "" } } },
  "ETCD-23": { calls: { etcd: { startElection: ({ role }) => role === "candidate" } } },
  "ETCD-25": { events: [hasSeveralMembers] },
  "ETCD-26": { calls: { etcd: { persistedTo: (log, index, term) => Log.termAt(log, index) !== term } } },
  "GC-STALE": {
    calls: {
      garbageCollector: {
        get: ({ informers }, resource, namespace, name) =>
          informers.of(resource).get(namespace === "" ? name : `${namespace}/${name}`) === undefined
      }
    }
  },
  "KLT-14": { events: [stored("volumeattachments"), terminating("pods")] },
  "KLT-15": { calls: { kubelet: { statusFor: ({ isTerminating }) => isTerminating } } },
  "LED-02": { events: [hasStandby, injected()] },
  "LED-04": { events: [hasStandby, injected()] },
  "NET-09": { calls: { kubeProxy: { sliceChanged: (_proxier, _before, slice) => slice?.endpoints?.length === 3 } } },
  "NET-11": { events: [hasProxy, injected(({ type }) => /^(network|nic|machine)\./.test(type))] },
  "NOD-05": { calls: { nodeLifecycle: { forgets: "differs" } } },
  "RAFT-04": {
    calls: {
      etcd: {
        acceptEntries: ({ commit, log }, { entries, prevIndex }) =>
          entries.length > 0 && Math.max(prevIndex, commit) < Log.lastIndex(log)
      }
    }
  },
  "SCH-03": { calls: { scheduler: { bindingFailed: called } } },
  "SCH-04": { events: [podNameReused] },
  "SCH-06": nominating((_state, _pod, preemption) => preemption?.kind === "chosen"),
  "SCH-08": nominating(({ nominator }, { uid }) => nominator.nodeOf(uid) !== undefined),
  "SCH-09": nominating((_state, _pod, preemption) => preemption?.kind === "chosen"),
  "SCH-11": { calls: { scheduler: { cache: { enlist: (_nodes, { pods }) => pods.size > 0 } } } },
  "SCH-13": { events: [podNameReused] },
  "SCH-14": { calls: { scheduler: { cache: { uncount: called } } } },
  "SCH-19": { calls: { kubelet: { shows: called } } },
  "SCH-FREED": { events: [stored("pods", ({ spec }) => spec.affinity?.podAntiAffinity !== undefined)] },
  "SIE-02": { events: [deletesClaims("whenDeleted"), terminating("statefulsets")] },
  "SIE-03": { events: [deletesClaims("whenScaled"), hasClaims(1)] },
  "SIE-05": { events: staleManager },
  "SIE-07": { events: staleManager },
  "SIE-08": { events: [deletesClaims("whenScaled"), hasClaims(1)] },
  "SIE-10": { events: [hasClaims(1)] },
  "SIE-12": { events: [stored("endpointslices", ({ metadata }) => metadata.ownerReferences !== undefined)] },
  "SIE-13": { events: [hasClaims(2)] },
  "SIE-15": { events: [deletesClaims("whenScaled"), hasClaims(1)] },
  "SIE-18": { events: [terminating("statefulsets")] },
  "SNAP-01": { calls: { etcd: { saveSnapshots: called } } },
  "SNAP-02": { calls: { etcd: { reportSnapshot: called } } },
  "STO-02": { calls: { persistentVolume: { cachedClaim: called } } },
  "STO-03": { events: [stored("persistentvolumes", ({ status }) => status.phase === "Released")] },
  "STO-05": { events: [terminating("persistentvolumeclaims")] },
  "STO-10": { events: [({ actor }) => actor === "csi-driver/1"] }
}
