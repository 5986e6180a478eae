/** The properties of mounts accept what Kubernetes' volume manager does and the simulated one does not. */
import { expect, it } from "vitest"
import { claimMounts } from "#properties/kubernetes/kubelet/claim-mounts.ts"
import { references } from "#properties/kubernetes/kubelet/references.ts"
import { History } from "#properties/framework/history.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { Mounts } from "#properties/kubernetes/kubelet/waits/mounts.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"
import { broken, Commits, lined, named, nodeOf, podOf } from "#properties/testing/history.ts"

it("a terminating claim may be mounted while it has its protection finalizer", () => {
  const mount = (finalizer: string) => {
    const commits = new Commits()
    const claim = podOf("data", "c", {}, { phase: "Bound" },
      { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [finalizer] })
    return broken(named(claimMounts, "kubelet.mounts-only-bound-claims"), [
      commits.put(0, "persistentvolumeclaims", { ...claim, kind: "PersistentVolumeClaim" }),
      commits.put(0, "nodes", { kind: "Node", metadata: { name: "n", uid: "n" }, spec: {}, status: {} }),
      commits.put(1, "pods", podOf("a", "u",
        { nodeName: "n", volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] })),
      [2, "storage", { type: "volume.mounted", node: "n", podUid: "u", volume: "v" }]])
  }
  expect(mount("kubernetes.io/pvc-protection")).toBeUndefined()
  expect(mount("example.com/other")).toContain("is not abandoned")
})
it("a missing ConfigMap blocks a pod only if a container mounts it", () => {
  const start = (volumeMounts: ReadonlyArray<object>) => broken(
    named(references, "kubelet.container-waits-for-references"), [
    new Commits().put(0, "pods", podOf("a", "u",
      { containers: [{ name: "c", volumeMounts }], volumes: [{ name: "v", configMap: { name: "absent" } }] })),
    [1, "container-runtime/n", { type: "container.created", podUid: "u", name: "c", attempt: 0 }, "c1"]])
  expect(start([])).toBeUndefined()
  expect(start([{ name: "v" }])).toContain(`configmap "absent" not found`)
})
it("a real kubelet may wait for a token's mount about as long as its Node was not Ready", () => {
  const token = { name: "token", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } }
  const waitEnd_ms = (ready_ms: number, { created_ms = 1_000, replaced = "kubelet", volumes = [token] } = {}) => {
    const commits = new Commits()
    const pod = podOf("a", "u", { nodeName: "n", volumes })
    const history = new History()
    history.part(Runs)
    const mounts = history.part(Mounts)
    const notReady = commits.put(0, "nodes", nodeOf("n", "False"))
    const ready = () => commits.put(ready_ms, "nodes", nodeOf("n"))
    const created = () => commits.put(created_ms, "pods", pod)
    const later = created_ms < ready_ms ? [created(), ready()] : [ready(), created()]
    const started = [0, "world", { type: "run.started", workers: [], replaced }] as const
    for (const line of lined([started, notReady, ...later])) history.onEvent(line)
    return endOf_ms(mounts.waitsOf(pod))
  }
  expect(waitEnd_ms(9_000)).toBeGreaterThanOrEqual(17_000)
  expect(waitEnd_ms(9_000)).toBeLessThan(20_000)
  // The back-off has a maximum of 122 s.
  expect(waitEnd_ms(601_000)).toBeLessThan(760_000)
  const others = [{ created_ms: 10_000 }, { replaced: "scheduler" }, { volumes: [] }]
  expect(others.map((other) => waitEnd_ms(9_000, other))).toEqual([-Infinity, -Infinity, -Infinity])
})
