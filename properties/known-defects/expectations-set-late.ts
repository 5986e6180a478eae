/**
 * The DaemonSet and ReplicaSet controllers keep expectations by name, and drop them when they observe the owner's
 * deletion. A sync that is waiting for a response at that time sets them afterwards. Its pods belong to the deleted
 * owner, so they satisfy nothing, and a namesake waits until the expectations have expired.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { Version } from "#properties/framework/history/versioned.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const controllers = {
  daemonsets: "daemonset-controller",
  replicasets: "replicaset-controller",
  replicationcontrollers: "replicationcontroller-controller"
} as const

type Owners = keyof typeof controllers
type Commit = Version<ApiObject>

const isOwnedBy = (uid: string, commit: Commit | undefined): boolean =>
  commit?.object !== undefined && controllerOf(commit.object)?.uid === uid

const versionsOfPods = ({ now }: History, owner: string): ReadonlyArray<ReadonlyArray<Commit>> =>
  [...now.pods.changedBy("owner", owner, 0)].map((uid) => now.pods.versions(uid))

/** The creations of the owner's pods, and the beginnings of their deletions. */
const expectedWrites = (history: History, owner: string): ReadonlyArray<Commit> =>
  versionsOfPods(history, owner).flatMap((versions) => {
    const deletion = versions.findIndex(({ object }) => object === undefined || hasDeletionTimestamp(object))
    return versions.filter((_, i) => (i === 0 || i === deletion) && isOwnedBy(owner, versions[Math.max(0, i - 1)]))
  })

/**
 * The commits that show a request before a sync's expectations: an adoption, a release, or the write of a revision.
 * A new DaemonSet needs a revision too, and the request commits nothing if a namesake has left one.
 */
const preparations = (history: History, of: Owners, owner: string): ReadonlyArray<Commit> => {
  const claims = versionsOfPods(history, owner).flatMap((versions) =>
    versions.filter(
      (one, i) => i > 0 && one.object !== undefined && isOwnedBy(owner, one) !== isOwnedBy(owner, versions[i - 1])
    )
  )
  if (of !== "daemonsets") return claims
  const { controllerrevisions, daemonsets } = history.now
  const revisions = [...controllerrevisions.changedBy("owner", owner, 0)]
    .flatMap((uid) => controllerrevisions.versions(uid))
    .filter((one) => isOwnedBy(owner, one))
  return [...claims, ...revisions, daemonsets.first(owner)!]
}

/** When a sync of the deleted owner began to write pods, if it may have awaited a response during the deletion. */
const lateWrite_ms = (history: History, of: Owners, owner: string): number | undefined => {
  const { now, views } = history
  const client = views.clientOf(controllers[of])
  const deletion = now[of].versions(owner).at(-1)!
  const writes = expectedWrites(history, owner).toSorted((a, b) => a.seq - b.seq)
  return preparations(history, of, owner)
    .filter(({ at_ms }) => views.actedBy_ms(client, at_ms) >= deletion.at_ms)
    .map(({ seq }) => writes.find((write) => write.seq > seq))
    .find((write) => write !== undefined && write.seq > deletion.seq)?.at_ms
}

const awaitsNamesake = (history: History, of: Owners, owner: ApiObject): boolean => {
  const { at_ms, holders, now, requests, views } = history
  const { uid } = owner.metadata
  const namesakes = new Set([...now[of].history(keyOf(owner))].flatMap(({ object }) => object?.metadata.uid ?? []))
  namesakes.delete(uid)
  if (namesakes.size === 0 || versionsOfPods(history, uid).some(([first]) => isOwnedBy(uid, first))) return false
  const leads_ms = holders.of("kube-controller-manager", at_ms)?.since_ms ?? -Infinity
  // Only the simulated controller syncs when its expectations expire.
  const isSimulated = requests.hasFaults && !views.isExternal(controllers[of])
  const oldest_ms = Math.max(leads_ms, isSimulated ? at_ms - slow(expectationsTimeout_ms) : -Infinity)
  return [...namesakes].some((namesake) => (lateWrite_ms(history, of, namesake) ?? -Infinity) > oldest_ms)
}

/** The controller still writes the counts of the status while it waits. */
const cause = (finding: Finding, history: History): boolean =>
  finding.field?.startsWith("status") !== true &&
  (Object.keys(controllers) as ReadonlyArray<Owners>).some((of) => {
    const owner = objectOf(finding, history, of)
    return owner !== undefined && awaitsNamesake(history, of, owner)
  })

export const expectationsSetLate: KnownDefect = {
  name: "expectations-set-late",
  says: "a re-created DaemonSet or ReplicaSet waits minutes for its pods if its namesake was deleted during a sync",
  requires: "The namesake was deleted between a sync's adoption or revision and its first write of a pod",
  source: "pkg/controller/daemon/daemon_controller.go syncDaemonSet",
  scenario: "examples/known-defects/expectations-set-late.scenario.yaml",
  isSimulated: true,
  breaks: [
    "replica-set.desired-count-reached",
    "replica-set.converges",
    "replica-set.converges-promptly",
    "replication-controller.desired-count-reached",
    "replication-controller.converges",
    "replication-controller.converges-promptly",
    "daemon-set.generation-observed",
    "daemon-set.converges",
    "daemon-set.failed-pod-deleted",
    "daemon-set.pods-managed-promptly",
    "daemon-set.pod-created-for-new-node",
    "daemon-set.rolled-out",
    "cluster.workloads-converge",
    "cluster.replicas-survive-machine-loss"
  ],
  cause
}
