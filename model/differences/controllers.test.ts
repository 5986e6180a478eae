/** The detectors of the controllers' differences: each fires in its situation, and not in a near one. */
import { expect, it } from "vitest"
import { controllersDifferences } from "#model/differences/controllers.ts"
import type { Line } from "#model/events.ts"

const line = (event: object, rest: object = {}) => ({ at_ms: 0, actor: "etcd", entity: "", event, ...rest }) as Line
const object = (name: string, { metadata = {}, ...rest }: Record<string, object> = {}) => ({
  metadata: { name, uid: name, ...metadata },
  spec: {},
  status: {},
  ...rest
})
const created = (resource: string, value: object) => line({ type: "object.created", resource, object: value })
const deleted = (resource: string, value: object) => line({ type: "object.deleted", resource, object: value })
const updated = (resource: string, previous: object, value: object) =>
  line({ type: "object.updated", resource, previous, object: value })

const inDefault = { namespace: "default" }
const later = (at_ms: number) => line({ type: "schedulerProcess.led" }, { at_ms })
const scaleUp = line({ type: "nodeGroup.asked", size: 2, by: 1, pods: 1 })
const withClaim = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }
const boundClaim = object("data", { metadata: inDefault, spec: { volumeName: "volume" } })

const rollingStep = (replicas: number) => {
  const metadata = { ...inDefault, ownerReferences: [{ kind: "Deployment", name: "web", controller: true }] }
  const set = (size: number) => object("old", { metadata, spec: { replicas: size }, status: { availableReplicas: 2 } })
  return [
    created("deployments", object("web", { metadata: inDefault, spec: { strategy: { type: "RollingUpdate" } } })),
    updated("replicasets", set(3), set(replicas))
  ]
}

const nodeWith = (labels: object) => [created("nodes", object("node", { metadata: { labels } }))]

const claimRemovedUnder = (phase: string) => [
  created("pods", object("db", { metadata: inDefault, spec: { ...withClaim, nodeName: "node" }, status: { phase } })),
  deleted("persistentvolumeclaims", boundClaim)
]

const leaderAfterNodeDeletion = (holderIdentity: string) => {
  const lease = (holder: string) => object("kube-controller-manager", { spec: { holderIdentity: holder } })
  return [
    created("nodes", object("node")),
    created("volumeattachments", object("attachment", { spec: { nodeName: "node" } })),
    deleted("nodes", object("node")),
    updated("leases", lease("first"), lease(holderIdentity))
  ]
}

const terminatingClaim = object("data", { metadata: { ...inDefault, deletionTimestamp: "2026-01-01T00:00:00Z" } })

const victimOn = (nodeName: string | undefined) => {
  const conditions = [{ type: "DisruptionTarget", reason: "PreemptionByScheduler" }]
  return [updated("pods", object("victim"), object("victim", { spec: { nodeName }, status: { conditions } }))]
}

const scaleUpFor = (volumeSpec: object) => [
  created("persistentvolumes", object("volume", { spec: volumeSpec })),
  created("persistentvolumeclaims", boundClaim),
  created("pods", object("db", { metadata: inDefault, spec: withClaim, status: { phase: "Pending" } })),
  scaleUp
]

const deletionAfter = (...types: ReadonlyArray<string>) => [
  ...types.map((type) => line({ type }, { entity: "db" })),
  deleted("pods", object("db", { metadata: inDefault, spec: withClaim }))
]

const cases: ReadonlyArray<readonly [row: string, inside: ReadonlyArray<Line>, near: ReadonlyArray<Line>]> = [
  ["old-replicas-in-one-update", rollingStep(1), rollingStep(2)],
  [
    "node-labels-not-reconciled",
    nodeWith({ "failure-domain.beta.kubernetes.io/zone": "a" }),
    nodeWith({ "topology.kubernetes.io/zone": "a" })
  ],
  ["detach-without-claim", claimRemovedUnder("Running"), claimRemovedUnder("Succeeded")],
  ["detach-from-earlier-node", leaderAfterNodeDeletion("second"), leaderAfterNodeDeletion("first")],
  [
    "terminating-claim-not-provisioned",
    [created("persistentvolumeclaims", terminatingClaim), later(1_000)],
    [
      created("persistentvolumeclaims", terminatingClaim),
      deleted("persistentvolumeclaims", terminatingClaim),
      later(1_000)
    ]
  ],
  ["unbound-victim-deleted", victimOn(undefined), victimOn("node")],
  ["scale-up-ignores-volumes", scaleUpFor({ nodeAffinity: {} }), scaleUpFor({})],
  [
    "deleted-pod-still-counted",
    deletionAfter("podBinding.began"),
    deletionAfter("podBinding.began", "podBinding.succeeded")
  ]
]

it.each(cases)("%s is detected in its situation, and not in a near one", (name, inside, near) => {
  const row = controllersDifferences.find((one) => one.name === name)!
  expect(inside.map(row.detector!()).indexOf(true)).toBe(inside.length - 1)
  expect(near.map(row.detector!())).not.toContain(true)
})
