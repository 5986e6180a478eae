/** The cases of the controllers of volumes. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  createPod,
  type Fields,
  labelled,
  named,
  patch,
  podSpecWith,
  released,
  remove
} from "#properties/harness/engine/generators/sessions/steps.ts"
import { caseId, type EndState, type Suite } from "#properties/harness/engine/suite/case.ts"
import {
  change,
  claimSpec,
  controllerManager,
  counted,
  manual,
  own,
  removeNow
} from "#properties/harness/engine/suite/objects.ts"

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
const mounting = (source: Fields, spec: Fields = podSpecWith()): SessionStep =>
  createPod("pod", { ...spec, volumes: [{ name: "data", ...source }] })
const ofClaim = { persistentVolumeClaim: { claimName: "data" } }
const user = mounting(ofClaim)
const inPhase = (resource: string, phase: string): ReadonlyArray<EndState> =>
  counted(resource, 1, { status: { phase } })
const bound = [volume(), claim(caseId)]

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
        name: "A bound volume is removed by force",
        given: bound,
        when: [remove(volumes, own("volume")), patch(volumes, own("volume"), released)],
        ends: inPhase(claims, "Lost")
      }
    ]
  }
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
        given: [mounting(ofClaim, podSpecWith({ nodeName: "worker-1" }))],
        when: [claim()]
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
        given: [claim(), mounting(ofClaim, podSpecWith({ nodeName: "worker-1" }))],
        when: [removeNow("pods", "pod"), mounting(ofClaim, podSpecWith({ nodeName: "worker-2" }))]
      }
    ]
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
        name: "A pod with an ephemeral volume is replaced by a namesake",
        given: [scratch],
        when: [remove("pods", "pod"), scratch]
      }
    ]
  }
}
