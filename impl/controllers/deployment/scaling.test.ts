import { expect, it } from "vitest"
import { rolled } from "#impl/controllers/deployment/scaling.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

const deployment = {
  spec: { replicas: 4, strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } } }
} as Deployment
const set = (uid: string, replicas: number, availableReplicas: number) =>
  ({ metadata: { uid }, spec: { replicas }, status: { availableReplicas } }) as ReplicaSet
/** The new sizes of the old ReplicaSets, given oldest first. The step may remove 2 unavailable replicas. */
const step = (...old: ReadonlyArray<ReplicaSet>) => Object.fromEntries(
  rolled(deployment, { current: set("new", 2, 2), old }).map(([{ metadata }, size]) => [metadata.uid, size]))

it("a rolling update scales nothing down if the oldest ReplicaSet has more available pods than replicas", () => {
  expect(step(set("a", 1, 3), set("b", 3, 1))).toEqual({})
})

it("a rolling update removes unavailable replicas up to a ReplicaSet with more available pods than replicas", () => {
  expect(step(set("a", 3, 2), set("b", 1, 3))).toEqual({ a: 2 })
})

it("a rolling update scales down by the stale count if older ReplicaSets use up its allowance", () => {
  expect(step(set("a", 3, 1), set("b", 1, 3))).toEqual({ a: 0, b: 0 })
})
