/** Near misses of the controllers and the CSI driver. */
import { scaleProportionally } from "#impl/controllers/deployment/scaling.ts"
import { type NearMiss, shortInput } from "#properties/harness/dev/strength/near-misses/near-miss.ts"
import { withGenericDelay } from "#properties/harness/engine/bugs/generic-delays.ts"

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

const waitingDriver = (queue: string, from_ms: number, wait_ms: number): NearMiss["parts"] =>
  withGenericDelay(
    "sleeping sync",
    { process: "csi-driver", controller: undefined, queues: [queue] },
    { from_ms, to_ms: from_ms + wait_ms }
  )

export const nearMisses: ReadonlyArray<NearMiss> = [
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
    parts: waitingDriver("csi-provisioner", claim.at_ms, 60_000)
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
    parts: waitingDriver("csi-resizer", expansion.at_ms, 90_000)
  }
]
