/** The binding subresource, through a simulated API server. */
import { expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { bind, createPod, podSpecWith } from "#harness/generate/sessions/steps.ts"
import { run } from "#harness/run.ts"
import { committed } from "#properties/framework/history.ts"

// kube-apiserver rejects such a Binding for its missing name; see the deviation in impl/api-server/writes.ts.
it("treats a Binding without metadata as one without preconditions", () => {
  // For an existing Node, admission would add metadata with the Node's topology labels.
  const steps = [createPod("manual", podSpecWith({ schedulerName: "none" })),
    bind("manual", { target: { name: "absent" } })]
  let nodeName: string | undefined
  const { broken } = run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 10_000, core_ms: 0, healed_ms: 600_000,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, store: "abstract", leaderElect: false,
      workers: [{ name: "worker-1", zone: "a", capacity: { cpu: "2", memory: "4Gi", pods: "10" } }] },
    operations: [{ id: 0, at_ms: 5_000, type: "api.session", topic: "pod.bindByHand", steps }]
  }), { ...judging().options, record: (line) => {
    nodeName ??= committed(line, "pods")?.object.spec.nodeName
  } })
  expect(broken?.message).toBeUndefined()
  expect(nodeName).toBe("absent")
})
