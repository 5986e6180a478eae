/** Synthetic events of a node "n", shared by the tests of kubelet properties. */
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { staticPod } from "#model/objects/pod/static.ts"
import type { Given } from "#properties/testing/history.ts"

export const ofKubelet = (type: string, entity: string, fields: object = {}, at_ms = 0, state = ""): Given =>
  [at_ms, "kubelet/n", { type, ...fields }, entity, state]
export const ofRuntime = (type: string, entity: string, fields: object = {}, at_ms = 0): Given =>
  [at_ms, "container-runtime/n", { type, ...fields }, entity]
export const ofMachine = (type: string, fields: object = {}, at_ms = 0): Given =>
  [at_ms, "machine/n", { type, ...fields }, "n"]
export const kubeletStarts = (at_ms = 0): Given => ofMachine("process.started", { process: "kubelet/n" }, at_ms)
export const listed = (resource: "nodes" | "pods", resourceVersion: number): Given =>
  ofKubelet("reflector.listed", `${resource}?n`, { resource, resourceVersion })

const done = (operation: object): ReadonlyArray<Given> => [
  [0, "user", { type: "operation.invoked", operation }],
  [0, "user", { type: "operation.completed", operation, outcome: "ok" }]
]
/** Events for the static pod "NAME-n" with one container: manifest written and removed, pod admitted and rejected. */
export const manifestOf = (container: object = {}, name = "agent") => {
  const spec = { containers: [{ name: "main", image: "agent:1", ...container }] } as GivenPodSpec
  const { uid } = staticPod({ name, spec }, "n").metadata
  const fields = { namespace: "kube-system", pod: `${name}-n`, isStatic: true }
  return {
    uid,
    written: done({ type: "manifest.write", name, node: "n", spec }),
    removed: done({ type: "manifest.remove", name, node: "n" }),
    started: ofKubelet("podWorker.started", uid, fields),
    refused: (reason: string): Given => ofKubelet("podWorker.rejected", uid, { ...fields, reason })
  }
}
