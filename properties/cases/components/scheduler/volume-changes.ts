/** The cases in which the storage of a pod changes before it arrives, or while it waits. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { driver } from "#model/objects/volume-constants.ts"
import {
  after,
  create,
  get,
  kept,
  named,
  ownerReference,
  patch,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  a,
  fits,
  hostname,
  isBound,
  isRejected,
  newPod,
  prompt_ms,
  promptly,
  schedulerProcess,
  setUp,
  waits
} from "#properties/cases/components/scheduler/layout.ts"
import { b } from "#properties/cases/components/scheduler/pod-filters.ts"
import { failing } from "#properties/cases/components/scheduler/recovery.ts"
import {
  bound,
  claim,
  claims,
  csiNode,
  delayed,
  exclusive,
  inZone,
  limited,
  local,
  onNode,
  provisioning,
  provisioningIn,
  volume,
  withData,
  withEphemeral
} from "#properties/cases/components/scheduler/volumes.ts"
import { type Obstacle, wokenBy } from "#properties/cases/components/scheduler/wake-ups.ts"
import { change, claimSpec, own, relabel, removeByForce } from "#properties/cases/objects.ts"
import { withoutDeadlines } from "#properties/cases/outcomes.ts"
import { expiredWatch, relisted_ms } from "#properties/cases/watch-faults.ts"
import { added, patched, type WatchedObject } from "#properties/cases/watched-objects.ts"
import { withChecks } from "#properties/cases/requirements.ts"

const obstaclesOfVolumes: ReadonlyArray<Obstacle> = [
  { says: "its PVC", ...withData(volume("data")), remedies: { "the PVC is created": [bound("data")[1]!] } },
  {
    says: "a local volume",
    ...withData(delayed, claim("data")),
    remedies: {
      "the volume is created": [volume("data", onNode(a))],
      "the StorageClass is replaced by a namesake with a provisioner": [remove("storageclasses", local), provisioning]
    }
  },
  {
    says: "the node that its volume needs",
    ...withData(...bound("data", {}, { [zoneLabel]: "zone-far" })),
    remedies: {
      "the node moves to the volume's zone": [relabel("nodes", a, { [zoneLabel]: "zone-far" })],
      "the volume moves to the node's zone": [relabel("persistentvolumes", own("data"), { [zoneLabel]: "zone-c" })]
    }
  },
  {
    says: "the volume that its PVC names",
    ...withData(claim("data", { volumeName: own("data") })),
    remedies: { "the volume is created": [volume("data")] }
  },
  {
    says: "a local volume on its node",
    ...withData(delayed, volume("data", onNode(b)), claim("data")),
    remedies: {
      "the volume is replaced by a namesake there": [
        ...removeByForce("persistentvolumes", own("data")),
        volume("data", onNode(a))
      ]
    }
  },
  {
    says: "a PVC that fits its local volume",
    ...withData(delayed, volume("data", onNode(a)), claim("data", { resources: { requests: { storage: "2Gi" } } })),
    remedies: { "the PVC is replaced by a smaller namesake": [...removeByForce(claims, "data"), claim("data")] }
  },
  { says: "its StorageClass", ...withData(claim("data")), remedies: { "the StorageClass is created": [provisioning] } },
  {
    says: "a PVC for a local volume",
    ...withData(delayed, volume("data", onNode(a))),
    remedies: { "the PVC is created": [claim("data")] }
  },
  {
    says: "a ReadWriteOncePod volume",
    ...withData(...exclusive),
    remedies: { "the other pod is deleted": [remove("pods", "first")] }
  },
  {
    says: "a node with room for its volume",
    ...withData(...limited(1)),
    remedies: {
      "the other pod is deleted": [remove("pods", "first")],
      "the CSINode is replaced by a namesake with a higher limit": [remove("csinodes", a), csiNode(2)],
      "the CSINode's limit is raised": [
        change("csinodes", a, { drivers: [{ name: driver, nodeID: a, allocatable: { count: 2 } }] })
      ]
    }
  },
  {
    says: "a zone that its StorageClass allows",
    ...withData(...provisioningIn("zone-far"), claim("data")),
    remedies: { "the StorageClass allows the node's zone": [patch("storageclasses", local, inZone("zone-c"))] }
  },
  {
    says: "a node that its volume's affinity matches",
    ...withData(...bound("data", onNode(b))),
    remedies: { "the node gets the label": [relabel("nodes", a, { [hostname]: b })] }
  },
  {
    says: "the PVC of its ephemeral volume",
    others: [volume("data")],
    spec: withEphemeral,
    remedies: {
      "the PVC is created": [
        kept("pod", get("pods", "pod")),
        create(
          claims,
          named(
            "pod-data",
            { spec: { ...claimSpec, storageClassName: local } },
            { ownerReferences: [ownerReference("pod", { controller: true })] }
          )
        )
      ]
    }
  }
]

/** The binder may need its next resync, which comes every 15 s. */
export const withBinder_ms: number = prompt_ms + 15_000

const wakeUps = obstaclesOfVolumes.flatMap((obstacle) => wokenBy(obstacle, withBinder_ms))

/** The change of any volume, or the deletion of any pod with one, would hide that these wake-ups are missing. */
const isolated = (situation: Situation): Situation => {
  const { resource, verb } = situation.when!.at(-1)!.request
  const changesVolume = resource === "persistentvolumes" && verb === "patch"
  return { ...situation, isAlone: changesVolume || ["csinodes", "storageclasses", "nodes"].includes(resource) }
}

/** The pod comes when the scheduler's view must have the deletion. */
const afterDeletion = (deletion: Steps, situation: Situation): Situation => ({
  ...situation,
  when: [...deletion, after(relisted_ms, newPod(withData()))]
})

const deletions: ReadonlyArray<Situation> = [
  afterDeletion(
    [remove(claims, "data")],
    withChecks(["sched.filter.volumes/exists"], waits("if its PVC was deleted", withData(...bound("data"))))
  ),
  afterDeletion(
    removeByForce("persistentvolumes", own("data")),
    withChecks(
      ["sched.filter.volumes/affinity"],
      waits("if its volume was removed by force", withData(...bound("data")))
    )
  ),
  afterDeletion(
    [remove("persistentvolumes", own("data"))],
    withChecks(
      ["sched.filter.unbound/choose"],
      waits("if the only local volume was deleted", withData(delayed, volume("data", onNode(a)), claim("data")))
    )
  ),
  afterDeletion(
    [remove("storageclasses", local)],
    withChecks(
      ["sched.filter.unbound/delayed"],
      waits("if its StorageClass was deleted", withData(provisioning, claim("data")))
    )
  ),
  afterDeletion(
    [remove("csinodes", a)],
    withChecks(
      ["sched.filter.volumes/unlimited"],
      fits("if the CSINode that limited the node's volumes was deleted", withData(...limited(1)))
    )
  )
]

const beforePod = (says: string, creation: SessionStep, others: Steps): WatchedObject => ({
  says,
  creation,
  given: setUp({ others }),
  afterwards: [newPod(withData())]
})
const limit = beforePod("The CSINode of a full node", csiNode(1), limited(1).slice(1))

const changes: ReadonlyArray<Situation> = [
  { ...withChecks(["sched.filter.volumes/limit"], added(limit)), ends: isRejected() },
  {
    ...withChecks(["sched.filter.volumes/unlimited"], patched(limit, "loses its driver", { spec: { drivers: [] } })),
    ends: isBound()
  },
  {
    ...withChecks(
      ["sched.filter.unbound/topologies"],
      patched(
        beforePod("A StorageClass", provisioning, [claim("data")]),
        "is limited to another zone",
        inZone("zone-far")
      )
    ),
    ends: isRejected()
  }
]

/**
 * A new list shows an object and the binder's writes to it as one event. All four watches expire, so that the cases can
 * share a cluster.
 */
const withExpiredWatches = (situation: Situation): Situation => ({
  ...situation,
  name: `${situation.name}, and the watches of storage expire`,
  timeline: withoutDeadlines(situation.timeline ?? []),
  faults: [
    ...[claims, "storageclasses", "csinodes"].map((resource) => expiredWatch(schedulerProcess, resource)),
    // A volume comes last, or the update of its PVC would wake the pod.
    expiredWatch(schedulerProcess, "persistentvolumes", 10_000)
  ]
})

const afterFailure = (says: string, resource: string, others: Steps): Situation => ({
  ...fits(`although the request that ${says} fails once`, withData(...others, claim("data"))),
  faults: [failing({ verb: "update", resource }), failing({ verb: "patch", resource })],
  ...promptly(isBound(), withBinder_ms)
})

export const volumeChanges: ReadonlyArray<Situation> = [
  ...wakeUps.map(isolated),
  ...deletions,
  ...changes,
  withChecks(
    ["sched.volumes/reserve"],
    afterFailure("reserves its local volume", "persistentvolumes", [delayed, volume("data", onNode(a))])
  ),
  withChecks(["sched.volumes/select"], afterFailure("selects the node of its PVC", claims, [provisioning])),
  ...[...wakeUps, ...deletions].map(withExpiredWatches)
]
