/** Near misses of the controllers and the CSI driver. */
import { manage } from "#impl/controllers/daemon-set/changes.ts"
import { scaleProportionally } from "#impl/controllers/deployment/scaling.ts"
import { ownParts as ofStatefulSets } from "#impl/controllers/stateful-set.ts"
import { isActive } from "#model/pod/phase.ts"
import { type NearMiss, shortInput } from "#harness/dev/strength/near-misses/near-miss.ts"
import { withGenericDelay } from "#harness/bugs/generic-delays.ts"
import { create, list, patch, workload } from "#harness/generate/sessions/steps.ts"

const templateOf = (image: string): object => ({ containers: [{ name: "main", image }] })

/** The rollout cannot finish, so the Deployment has two active ReplicaSets when it is scaled. */
const scaledDuringRollout = shortInput({
  operations: [
    { at_ms: 3_000, type: "deployment.create", name: "shop", replicas: 2, template: templateOf("web:1") },
    { at_ms: 10_000, type: "deployment.update", name: "shop", template: templateOf("missing/web:2") },
    { at_ms: 15_000, type: "deployment.scale", name: "shop", replicas: 4 }
  ],
  safety_ms: 20_000
})

const statefulSet = create("statefulsets", workload("db", { replicas: 1, serviceName: "db" }))

/** The copy has a lower number than the original. The controller starts again after the pod has become Ready. */
const revisionCopied = shortInput({
  operations: [
    { at_ms: 5_000, type: "api.session", topic: "statefulSet.created", steps: [statefulSet] },
    {
      at_ms: 40_000,
      type: "api.session",
      topic: "revision.copied",
      steps: [
        { ...list("controllerrevisions"), as: "found" },
        create("controllerrevisions", {
          metadata: { name: "copy", labels: "{{found.items.0.metadata.labels}}" },
          data: "{{found.items.0.data}}",
          revision: 0
        }),
        // A revision wakes no StatefulSet.
        patch("statefulsets", "db", { metadata: { annotations: { synced: "again" } } })
      ]
    }
  ],
  faults: [{ at_ms: 25_000, type: "process.crash", process: "controller-manager/0", restart_ms: 100 }],
  topology: { resources: ["statefulsets", "controllerrevisions"] },
  safety_ms: 45_000
})

const claim = { at_ms: 5_000, type: "claim.create", name: "data", storageClass: "immediate", mode: "ReadWriteOnce" }
const writer = { at_ms: 6_000, type: "writer.create", name: "writer", claim: "data" }
const expansion = {
  at_ms: 40_000,
  type: "api.session",
  topic: "claim.expanded",
  steps: [
    {
      request: {
        verb: "patch",
        resource: "persistentvolumeclaims",
        namespace: "default",
        name: "data",
        patch: { spec: { resources: { requests: { storage: "20Gi" } } } }
      }
    }
  ]
}

const waiting = (process: string, queue: string, from_ms: number, wait_ms: number): NearMiss["parts"] =>
  withGenericDelay(
    "sleeping sync",
    { process, controller: undefined, queues: [queue] },
    { from_ms, to_ms: from_ms + wait_ms }
  )

const withCronJob = (spec: object): NearMiss["input"] => {
  const template = { spec: { ...templateOf("job:1"), restartPolicy: "Never" } }
  const cronJob = {
    at_ms: 5_000,
    type: "cronJob.create",
    name: "backup",
    spec: { ...spec, jobTemplate: { spec: { template } } }
  }
  return shortInput({ operations: [cronJob], topology: { resources: ["cronjobs"] }, safety_ms: 200_000 })
}

export const nearMisses: ReadonlyArray<NearMiss> = [
  {
    allowance: "owner-reference-edited",
    behaviour: "the garbage collector keeps a dependent that was created with its owner's uid and another kind",
    violates: "garbage-collector.ownerless-object-collected",
    input: shortInput({
      operations: [
        { at_ms: 10_000, type: "replicaSet.create", name: "web", replicas: 1, template: templateOf("web:1") },
        {
          at_ms: 20_000,
          type: "dependent.create",
          name: "bot",
          owners: [{ set: "web", as: "node" }],
          blocks: false,
          elsewhere: false
        }
      ],
      safety_ms: 30_000
    }),
    parts: { garbageCollector: { checksMismatch: () => false } }
  },
  {
    allowance: "revision-deleted",
    behaviour: "a StatefulSet's pod gets another image than its revision has",
    violates: "stateful-set.pod-matches-revision",
    input: shortInput({
      operations: [{ at_ms: 5_000, type: "api.session", topic: "statefulSet.created", steps: [statefulSet] }],
      topology: { resources: ["statefulsets", "controllerrevisions"] },
      safety_ms: 10_000
    }),
    parts: {
      statefulSet: {
        podFor: (...inputs) => {
          const pod = ofStatefulSets.podFor(...inputs)
          return { ...pod, spec: { ...pod.spec, containers: [{ name: "main", image: "web:2" }] } }
        }
      }
    }
  },
  {
    allowance: "rival-revision",
    behaviour: "a StatefulSet replaces its pod for an older revision with the same template",
    violates: "stateful-set.current-pod-not-deleted",
    input: revisionCopied,
    parts: {
      statefulSet: {
        act: (sync, input, services) => {
          const hasCopy = [...input.view.of("controllerrevisions").values()].length > 1
          const condemned: typeof ofStatefulSets.condemned = (_, owned) => (hasCopy ? owned : [])
          return ofStatefulSets.act(sync, { ...input, parts: { ...input.parts, condemned } }, services)
        }
      }
    }
  },
  {
    allowance: "creation-unconfirmed",
    behaviour: "a DaemonSet whose creations are all confirmed ignores its failed pods",
    violates: "cluster.rejected-pods-bounded",
    input: shortInput({
      operations: [{ at_ms: 10_000, type: "daemonSet.overcommit", name: "pinned", node: "worker-1" }],
      topology: { resources: ["daemonsets"] },
      safety_ms: 20_000
    }),
    parts: {
      daemonSet: {
        manage: (census, mayDeleteFailed) => {
          const slots = census.slots.map((slot) => ({ ...slot, pods: slot.pods.filter(isActive) }))
          return manage({ ...census, slots }, mayDeleteFailed)
        }
      }
    }
  },
  {
    allowance: "guessed-share",
    behaviour: "proportional scaling adds two pods beyond maxSurge",
    violates: "deployment.max-surge-respected",
    input: scaledDuringRollout,
    parts: {
      deployment: {
        scaleProportionally: (deployment, sets) =>
          scaleProportionally(deployment, sets).map(([set, size], index) => [set, index === 0 ? size + 2 : size])
      }
    }
  },
  {
    allowance: "stuck-in-scaling",
    behaviour: "scaling during a rolling update changes no ReplicaSet",
    violates: "deployment.rollout-advances",
    input: scaledDuringRollout,
    parts: { deployment: { scaleProportionally: () => [] } }
  },
  {
    allowance: "retry-backoff",
    behaviour: "the provisioner waits for a minute although no call has failed",
    violates: "persistent-volume.immediate-claim-bound",
    input: shortInput({ operations: [claim], topology: { hasStorage: true }, safety_ms: 70_000 }),
    parts: waiting("csi-driver", "csi-provisioner", claim.at_ms, 60_000)
  },
  {
    allowance: "retry-backoff",
    behaviour: "the resizer waits for 90 s although no call has failed",
    violates: "storage.claim-expanded",
    input: shortInput({
      operations: [{ ...claim, storageClass: "standard" }, writer, expansion],
      topology: { hasStorage: true },
      safety_ms: 135_000
    }),
    parts: waiting("csi-driver", "csi-resizer", expansion.at_ms, 90_000)
  },
  {
    allowance: "starting-deadline",
    behaviour: "a CronJob whose deadline is a minute starts no Job",
    violates: "cron-job.due-job-started",
    input: withCronJob({ schedule: "*/2 * * * *", startingDeadlineSeconds: 60 }),
    parts: { cronJob: { reconciles: () => false } }
  },
  {
    allowance: "missed-time-overlooked",
    behaviour: "a CronJob with an irregular schedule starts no Job for its first time",
    violates: "cron-job.due-job-started",
    input: withCronJob({ schedule: "1,2,30 * * * *" }),
    parts: { cronJob: { reconciles: () => false } }
  },
  {
    allowance: "retry-backoff",
    behaviour: "the garbage collector waits for 90 s although no request has failed",
    violates: "garbage-collector.ownerless-object-collected",
    input: shortInput({
      operations: [
        { at_ms: 3_000, type: "replicaSet.create", name: "web", replicas: 1, template: templateOf("web:1") },
        { at_ms: 20_000, type: "replicaSet.delete", name: "web" }
      ],
      safety_ms: 115_000
    }),
    parts: waiting("controller-manager", "garbage_collector_attempt_to_delete", 20_000, 90_000)
  }
]
