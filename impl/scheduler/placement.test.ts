import { expect, test } from "vitest"
import { SchedulerCache, defaultCacheParts } from "#impl/scheduler/cache.ts"
import { messageOf, reasonsOf } from "#impl/scheduler/condition.ts"
import { podInfo } from "#impl/scheduler/node-info.ts"
import { PodFilters, feasibleNodesToFind, Placer } from "#impl/scheduler/placement.ts"
import { best, defaultPlugins } from "#impl/scheduler/plugins.ts"
import type { Volumes } from "#impl/scheduler/volumes.ts"
import { exampleNode, examplePod } from "#properties/testing/example-objects.ts"
import type { Node } from "#model/objects/node.ts"
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"

const node = (name: string, spec: Node["spec"] = {}, cpu = "4"): Node =>
  exampleNode({ name, labels: { name } }, spec, { allocatable: { cpu, memory: "8Gi", pods: "110" } })
const pod = (name: string, cpu: string, spec: Partial<GivenPodSpec> = {}, labels = {}): Pod =>
  examplePod({ name, labels }, { containers: [{ name: "c", image: "i", resources: { requests: { cpu } } }], ...spec })
const silent = { pod: () => {}, node: () => {} }
const cluster = (...nodes: ReadonlyArray<Node>) => {
  const cache = new SchedulerCache(defaultCacheParts, silent)
  for (const one of nodes) cache.setNode(one)
  const placer = new Placer(defaultPlugins, (...all) => best(defaultPlugins, ...all), (_pod, among) => among[0]!)
  const place = (one: Pod) => placer.place(new PodFilters(defaultPlugins, podInfo(one), cache, () => []), cache)
  return {
    cache, place,
    why: (one: Pod): string => {
      const placement = place(one)
      return placement.node === undefined ? messageOf(placement.nodes, reasonsOf(placement.rejections.values()))
        : placement.node
    }
  }
}

test("a pod is placed on the emptier node, and never on one where it does not fit", () => {
  const { cache, place, why } = cluster(node("small", {}, "1"), node("a"), node("b"))
  cache.assume(podInfo(pod("first", "2")), "a")
  expect(place(pod("second", "2")).node).toBe("b")
  cache.assume(podInfo(pod("second", "3")), "b")
  expect(why(pod("third", "3"))).toBe("0/3 nodes are available: 3 Insufficient cpu.")
})

test("forgetting an assumed pod frees its capacity", () => {
  const { cache, place } = cluster(node("a"))
  cache.assume(podInfo(pod("p", "4")), "a")
  expect(place(pod("q", "1")).node).toBeUndefined()
  expect(cache.forget(pod("p", "4"))).toBe(true)
  expect(cache.forget(pod("p", "4"))).toBe(false)
  expect(place(pod("q", "4")).node).toBe("a")
})

test("taints, cordons and selectors reject nodes, in plugin order", () => {
  const { place, why } = cluster(
    node("cordoned", { unschedulable: true }), node("tainted", { taints: [{ key: "k", effect: "NoExecute" }] }),
    node("a"))
  expect(why(pod("p", "1", { nodeSelector: { name: "b" } }))).toBe("0/3 nodes are available: 1 node(s) didn't match "
    + "Pod's node affinity/selector, 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable.")
  expect(place(pod("p", "1", { nodeSelector: { name: "tainted" },
    tolerations: [{ key: "k", operator: "Exists" }] })).node).toBe("tainted")
})

test("without any nodes no plugin is reported as the cause, even if a claim is missing", () => {
  const { cache, place } = cluster()
  cache.volumes = { claim: () => undefined } as unknown as Volumes
  const claiming = pod("p", "1", { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "gone" } }] })
  expect(place(claiming)).toMatchObject({ node: undefined, nodes: 0, rejectedBy: [] })
  cache.setNode(node("a"))
  expect(place(claiming)).toMatchObject({ rejectedBy: [{ name: "VolumeRestrictions" }] })
})

test("pods with the same hostPort, or with anti-affinity, are placed on different nodes", () => {
  const { cache, why } = cluster(node("a"), node("b"))
  const web = (name: string) => pod(name, "1", { containers: [{ name: "c", image: "i",
    ports: [{ containerPort: 80, hostPort: 80, protocol: "TCP" }] }] })
  const term = { topologyKey: "name", labelSelector: { matchLabels: { app: "x" } } }
  const alone = (name: string) => pod(name, "1",
    { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }, { app: "x" })
  cache.assume(podInfo(web("web")), "a")
  cache.assume(podInfo(alone("alone")), "b")
  expect(why(web("second"))).toBe("b")
  expect(why(alone("second"))).toBe("a")
  cache.assume(podInfo(web("second")), "b")
  expect(why(web("third"))).toBe("0/2 nodes are available: "
    + "2 node(s) didn't have free ports for the requested pod ports.")
})

test("only part of a large cluster is evaluated, starting from a different node each time", () => {
  expect([feasibleNodesToFind(99), feasibleNodesToFind(100), feasibleNodesToFind(500),
    feasibleNodesToFind(5000)]).toEqual([100, 100, 230, 500])
  const { cache, place } = cluster(...Array.from({ length: 500 }, (_, i) => node(`n${i}`)))
  const chosen = new Set<string>()
  for (let i = 0; i < 100; i++) {
    const placement = place(pod(`p${i}`, "1"))
    expect(placement).toMatchObject({ evaluated: 230 })
    chosen.add(placement.node!)
    cache.assume(podInfo(pod(`p${i}`, "1")), placement.node!)
  }
  expect(chosen.size).toBe(100)
})
