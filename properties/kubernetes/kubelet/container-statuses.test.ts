/** A container status may name an image that the pod's spec no longer has. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import { committed } from "#properties/framework/history.ts"

it("accepts a status that was computed before the pod's image changed", () => {
  const pod = { resource: "pods", namespace: "default" }
  const spec = (image: string) => ({ containers: [{ name: "main", image }] })
  let outdated = 0
  const { broken } = run(decodeRunInput({
    seed: 1, swarm: [], choices: [], safety_ms: 20_000, core_ms: 0, healed_ms: 0,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, store: "abstract",
      workers: [{ name: "worker-1", zone: "a", capacity: { cpu: "2", memory: "4Gi", pods: "20" } }] },
    faults: [],
    // One of these delays lets the change commit between the kubelet's first sync and its status patch.
    operations: Array.from({ length: 16 }, (_, id) => ({ id, at_ms: 8_000 + 500 * id, type: "api.session",
      topic: "pod.mutableFields", steps: [
        { request: { verb: "create", ...pod, object: { metadata: { name: `p-${id}` }, spec: spec("web:1") } } },
        { request: { verb: "patch", ...pod, name: `p-${id}`, patch: { spec: spec("web:2") }, type: "strategic" },
          after_ms: id + 1 }] }))
  }), { properties: properties.filter(({ kind }) => kind !== "sometimes"), record: (line) => {
    const change = committed(line, "pods")
    if (change?.type !== "object.updated" || change.previous.status.containerStatuses !== undefined) return
    const { spec: { containers }, status: { containerStatuses = [] } } = change.object
    outdated += containerStatuses.filter(({ image }) => image !== containers[0]!.image).length
  } })
  expect(broken?.message).toBeUndefined()
  expect(outdated).toBeGreaterThan(0)
})
