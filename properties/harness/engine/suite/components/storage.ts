/** The cases of the controllers of volumes. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { driver, managedByController } from "#model/objects/volume-constants.ts"
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  labelled,
  named,
  patch,
  podSpecWith,
  remove
} from "#properties/harness/engine/generators/sessions/steps.ts"
import {
  type CaseFault,
  caseId,
  type EndState,
  type Situation,
  type Suite
} from "#properties/harness/engine/suite/case.ts"
import { missedDeletion } from "#properties/harness/engine/suite/components/shared/missed-deletion.ts"
import { withoutKubelets } from "#properties/harness/engine/suite/components/storage/attachments.ts"
import { workerNames } from "#properties/harness/engine/suite/input.ts"
import {
  change,
  claimSpec,
  controllerManager,
  counted,
  later,
  manual,
  own,
  removeByForce,
  removeNow,
  renamed
} from "#properties/harness/engine/suite/objects.ts"
import { lead_ms } from "#properties/harness/engine/suite/watch-faults.ts"
import {
  addedAndReplaced,
  firstOf,
  patched,
  replaced,
  type WatchedObject
} from "#properties/harness/engine/suite/watched-objects.ts"

const claims = "persistentvolumeclaims"
const volumes = "persistentvolumes"
const common = { process: controllerManager, cluster: { hasStorage: true } }

const claim = (storageClassName = "immediate"): SessionStep =>
  create(claims, named("data", { spec: { ...claimSpec, storageClassName } }))
const volume = (storage = "1Gi", name = own("volume")): SessionStep => {
  const spec = {
    capacity: { storage },
    accessModes: claimSpec.accessModes,
    storageClassName: caseId,
    hostPath: { path: "/data" }
  }
  return create(volumes, named(name, { spec }))
}
const containers = [container({ volumeMounts: [{ name: "data", mountPath: "/data" }] })]
const mounting = (source: Fields, spec: Fields = podSpecWith()): SessionStep =>
  createPod("pod", { ...spec, containers, volumes: [{ name: "data", ...source }] })
const ofClaim = { persistentVolumeClaim: { claimName: "data" } }
const user = mounting(ofClaim)
const withoutVolume = [removeNow("pods", "pod"), createPod("pod")]
const inPhase = (resource: string, phase: string): ReadonlyArray<EndState> =>
  counted(resource, 1, { status: { phase } })
const bound = [volume(), claim(caseId)]
const storageClass = (volumeBindingMode: string): SessionStep =>
  create("storageclasses", named(caseId, { provisioner: driver, volumeBindingMode }))

const futureDefault: WatchedObject = {
  says: "A StorageClass",
  given: [],
  creation: storageClass("Immediate"),
  afterwards: [create(claims, named("data", { spec: claimSpec }))],
  isAlone: true
}

export const binderSuite: Suite = {
  ...common,
  component: "persistentvolume-binder-controller",
  prefix: "binder",
  subject: claims,
  groups: {
    watches: [
      {
        name: "A PVC is added, and the smaller of two volumes fits",
        given: [volume("5Gi", own("large")), volume()],
        when: [claim(caseId)],
        writes: [
          { verb: "update", resource: claims, does: "binds a PVC" },
          { verb: "update", resource: `${claims}/status`, does: "reports a PVC's phase" }
        ],
        ends: counted(claims, 1, { spec: { volumeName: own("volume") } })
      },
      {
        name: "A volume is added for a waiting PVC",
        given: [claim(caseId)],
        when: [volume()],
        ends: inPhase(claims, "Bound")
      },
      {
        name: "A volume that is too small is added",
        given: [claim(caseId)],
        when: [volume("1023Mi")],
        ends: inPhase(claims, "Pending")
      },
      { name: "A PVC is added for a provisioner", given: [], when: [claim()], ends: inPhase(claims, "Bound") },
      {
        name: "A bound PVC is deleted",
        given: bound,
        when: [remove(claims, "data")],
        ends: inPhase(volumes, "Released")
      },
      {
        name: "A bound PVC is replaced by a namesake",
        given: bound,
        when: [remove(claims, "data"), after(12_000, claim(caseId))]
      },
      {
        name: "A bound PVC is removed by force",
        given: bound,
        when: removeByForce(claims, "data"),
        ends: inPhase(volumes, "Released")
      },
      {
        name: "A released volume loses its claimRef",
        given: [...bound, after(4_000, remove(claims, "data"))],
        when: [after(4_000, change(volumes, own("volume"), { claimRef: null }))],
        ends: inPhase(volumes, "Available")
      },
      {
        name: "A PVC that waits for a consumer gets the name of a volume",
        given: [storageClass("WaitForFirstConsumer"), ...later(2_000, bound)],
        when: [change(claims, "data", { volumeName: own("volume") })],
        ends: inPhase(claims, "Bound")
      },
      {
        name: "The StorageClass of a waiting PVC is added",
        given: [claim(caseId)],
        when: [storageClass("Immediate")],
        ends: inPhase(claims, "Bound")
      },
      {
        name: "The StorageClass that makes a PVC wait for a consumer is deleted",
        given: [storageClass("WaitForFirstConsumer"), ...later(2_000, bound)],
        when: [remove("storageclasses", caseId)],
        ends: inPhase(claims, "Bound")
      },
      {
        name: "The StorageClass that makes a PVC wait for a consumer is replaced by a namesake that does not",
        given: [storageClass("WaitForFirstConsumer"), ...later(2_000, bound)],
        when: [remove("storageclasses", caseId), storageClass("Immediate")],
        ends: inPhase(claims, "Bound")
      },
      {
        name: "A bound volume is removed by force",
        given: bound,
        when: removeByForce(volumes, own("volume")),
        ends: inPhase(claims, "Lost")
      },
      replaced({ says: "A bound volume", given: [claim(caseId)], creation: volume(), hasFinalizer: true }),
      patched(futureDefault, "becomes the default", {
        metadata: { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } }
      })
    ]
  }
}

const managed = (node: string): SessionStep =>
  patch("nodes", node, { metadata: { annotations: { [managedByController]: "true" } } })

/** The checks exempt a Node without the annotation, which a kubelet sets only beside an external controller. */
const onManagedNodes = (situation: Situation): Situation => ({
  ...situation,
  given: [...workerNames.map(managed), ...situation.given]
})

const userOn = (nodeName: string): SessionStep => mounting(ofClaim, podSpecWith({ nodeName }))

/** The families of `writes` need an object's name, which for a VolumeAttachment is the controller's choice. */
const failedAttachment: CaseFault = {
  type: "request.fail",
  at_ms: -lead_ms,
  process: controllerManager,
  verb: "create",
  resource: "volumeattachments",
  nth: 1,
  outcome: "error",
  duration_ms: 0
}

export const attachDetachSuite: Suite = {
  ...common,
  component: "persistentvolume-attach-detach-controller",
  prefix: "attach",
  subject: "pods",
  settle_ms: 15_000,
  groups: {
    watches: [
      { name: "A pod with a volume is added", given: [claim()], when: [user], ends: inPhase("pods", "Running") },
      {
        name: "A pod's PVC is added",
        given: [userOn("worker-1")],
        when: [claim()]
      },
      {
        name: "A pod with a volume is added to a node",
        given: [claim()],
        when: [userOn("worker-1")]
      },
      {
        name: "The request that attaches a volume fails once with status 500",
        given: [claim()],
        // No container mounts the volume, or the kubelet's next status would stand in for the retry.
        when: [createPod("pod", podSpecWith({ nodeName: "worker-1", volumes: [{ name: "data", ...ofClaim }] }))],
        faults: [failedAttachment],
        ends: inPhase("pods", "Running")
      },
      {
        name: "A pod with a volume ends",
        given: [claim(), user],
        when: [change("pods", "pod", { activeDeadlineSeconds: 1 })],
        lasts_ms: 10_000
      },
      { name: "A pod with a volume is deleted", given: [claim(), user], when: [removeNow("pods", "pod")] },
      {
        name: "A pod with a volume is replaced by a namesake on another node",
        given: [claim(), userOn("worker-1")],
        when: [removeNow("pods", "pod"), userOn("worker-2")]
      },
      { name: "A pod with a volume is replaced by a namesake without one", given: [claim(), user], when: withoutVolume }
    ].map(onManagedNodes),
    "idle-nodes": withoutKubelets
  }
}

const inUse = [claim(), user, after(8_000, remove(claims, "data"))]

export const protectionSuite: Suite = {
  ...common,
  component: "persistentvolumeclaim-protection",
  prefix: "protection",
  subject: claims,
  groups: {
    watches: [
      {
        name: "An unused PVC is deleted",
        given: [claim()],
        when: [remove(claims, "data")],
        writes: [{ verb: "update", resource: claims, does: "releases a PVC" }],
        ends: counted(claims, 0)
      },
      {
        name: "A PVC that a pod uses is deleted",
        given: [claim(), user],
        when: [remove(claims, "data")],
        ends: counted(claims, 1)
      },
      {
        name: "The last pod of a terminating PVC is deleted",
        given: inUse,
        when: [removeNow("pods", "pod")],
        ends: counted(claims, 0)
      },
      {
        name: "The last pod of a terminating PVC is replaced by a namesake without it",
        given: inUse,
        when: withoutVolume,
        ends: counted(claims, 0)
      },
      {
        name: "A PVC is removed by force",
        given: [claim()],
        when: removeByForce(claims, "data"),
        ends: counted(claims, 0)
      },
      {
        name: "A volume is removed by force",
        given: bound,
        when: removeByForce(volumes, own("volume")),
        ends: counted(volumes, 0)
      },
      {
        name: "An available volume is deleted",
        given: [volume()],
        when: [remove(volumes, own("volume"))],
        writes: [{ verb: "update", resource: volumes, name: own("volume"), does: "releases a volume" }],
        ends: counted(volumes, 0)
      },
      {
        name: "A bound volume is deleted",
        given: bound,
        when: [remove(volumes, own("volume"))],
        ends: counted(volumes, 1)
      },
      {
        name: "A terminating volume's PVC is deleted",
        given: [...bound, after(4_000, remove(volumes, own("volume")))],
        when: [remove(claims, "data")],
        ends: counted(volumes, 0)
      },
      ...addedAndReplaced({ says: "A PVC that a pod uses", given: [user], creation: claim(), hasFinalizer: true }),
      ...addedAndReplaced({ says: "An available volume", given: [], creation: volume(), hasFinalizer: true }),
      {
        name: "A second pod of a terminating PVC is added",
        given: inUse,
        when: [renamed("second", userOn("worker-1"))],
        ends: counted(claims, 1)
      },
      {
        name: "The last pod of a terminating PVC ends",
        given: inUse,
        when: [change("pods", "pod", { activeDeadlineSeconds: 1 })],
        lasts_ms: 10_000
      }
    ]
  }
}

const scratch = mounting(
  { ephemeral: { volumeClaimTemplate: { metadata: { labels: labelled("scratch") }, spec: claimSpec } } },
  manual()
)

export const ephemeralVolumeSuite: Suite = {
  ...common,
  component: "ephemeral-volume-controller",
  prefix: "ephemeral",
  subject: "pods",
  groups: {
    watches: [
      {
        name: "A pod with an ephemeral volume is added",
        given: [],
        when: [scratch],
        writes: [{ verb: "create", resource: claims, does: "creates a PVC" }],
        ends: counted(claims, 1)
      },
      {
        name: "The PVC of an ephemeral volume is deleted",
        given: [scratch],
        when: [remove(claims, "pod-data")],
        ends: counted(claims, 1)
      },
      {
        name: "The PVC of an ephemeral volume is removed by force",
        given: [scratch],
        when: removeByForce(claims, "pod-data"),
        ends: counted(claims, 1)
      },
      missedDeletion({ says: "A pod", resource: "pods", name: "pod", given: [scratch], dependents: [claims] }),
      {
        name: "A pod without volumes is replaced by a namesake with an ephemeral volume",
        given: [createPod("pod", manual())],
        when: [remove("pods", "pod"), scratch],
        ends: counted(claims, 1)
      },
      {
        name: "A pod with an ephemeral volume is replaced by a namesake",
        given: [scratch],
        when: [remove("pods", "pod"), scratch]
      },
      ...addedAndReplaced({
        says: "The PVC of an ephemeral volume",
        given: [scratch],
        ...firstOf(claims),
        hasFinalizer: true
      })
    ]
  }
}
