/** A scheduler may use the previous claim or Node with a name until it observes the next one. */
import { describe, expect, it } from "vitest"
import { zoneLabel } from "#model/objects/taints.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { zones } from "#properties/kubernetes/storage/zones.ts"

const property = named(zones, "scheduler.volume-topology-respected")
const inZone = (kind: string, name: string, zone: string) =>
  ({ ...nodeOf(name), kind, metadata: { name, uid: name, labels: { [zoneLabel]: zone } } })
const claimOf = (uid: string) => ({ ...podOf("data", uid), kind: "PersistentVolumeClaim", spec: { volumeName: "v" } })
const claims = "persistentvolumeclaims"
const began: Given = [1, "scheduler/0", { type: "scheduling.began", uid: "u" }]

type Past = (commits: Commits) => ReadonlyArray<Given>
const cases: ReadonlyArray<readonly [string, Past, (revision: number) => Given]> = [
  ["a claim that was recreated", (commits) => [commits.put(0, "nodes", inZone("Node", "n", "b")),
    commits.drop(0, claims, claimOf("old")), commits.put(0, claims, claimOf("new"))],
  (resourceVersion) => [1, "scheduler/0", { type: "reflector.reported", resourceVersion }, claims]],
  ["a node that was in the zone", (commits) => ["a", "b"].map((zone) =>
    commits.put(0, "nodes", inZone("Node", "n", zone))),
  (revision) => [1, "scheduler/0", { type: "schedulerNode.changed", revision, allocatable: {} }, "n"]]
]

describe.each(cases)("%s", (_, past, show) => {
  const sent = (isShownFirst: boolean): string | undefined => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "persistentvolumes", inZone("PersistentVolume", "v", "a")),
      commits.put(0, "pods", podOf("p", "u", { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] })),
      commits.put(0, claims, claimOf("old")), ...past(commits),
      ...isShownFirst ? [show(commits.revision), began] : [began, show(commits.revision)],
      [1, "scheduler/0", { type: "scheduling.placed", uid: "u", node: "n" }],
      [1, "scheduler/0", { type: "podBinding.began", node: "n" }, "u"],
      [1, "scheduler/0", { type: "request.sent", subresource: "binding", key: "default/p" }, "1.1"]])
  }
  it("exempts a cycle that began before the change was observed", () => expect(sent(false)).toBeUndefined())
  it("exempts no later cycle", () => expect(sent(true)).toContain("its volumes are in a"))
})

it.each([["a__b", true], ["a____c", true], ["a__c", false]])("the zones %s include b: %s", (label, holds) => {
  const commits = new Commits()
  const message = broken(property, [commits.put(0, "persistentvolumes", inZone("PersistentVolume", "v", label)),
    commits.put(0, "pods", podOf("p", "u", { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] })),
    commits.put(0, claims, claimOf("old")), commits.put(0, "nodes", inZone("Node", "n", "b")), began,
    [1, "scheduler/0", { type: "scheduling.placed", uid: "u", node: "n" }],
    [1, "scheduler/0", { type: "podBinding.began", node: "n" }, "u"],
    [1, "scheduler/0", { type: "request.sent", subresource: "binding", key: "default/p" }, "1.1"]])
  expect(message === undefined).toBe(holds)
})

it("a label does not count for a volume that the cycle found pre-bound to an unbound claim", () => {
  const volume = { ...inZone("PersistentVolume", "v", "a"), spec: { claimRef: { namespace: "default", name: "data" } } }
  const sent = (order: ReadonlyArray<string>) => {
    const commits = new Commits()
    const reported = (): Given =>
      [1, "scheduler/0", { type: "reflector.reported", resourceVersion: commits.revision }, claims]
    const steps = {
      provision: () => [commits.put(1, "persistentvolumes", volume), commits.put(1, claims, claimOf("old"))],
      observe: () => [reported()],
      begin: () => [began]
    }
    return broken(property, [commits.put(0, "nodes", inZone("Node", "n", "b")),
      commits.put(0, "pods", podOf("p", "u", { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] })),
      commits.put(0, claims, { ...claimOf("old"), spec: {} }), reported(), ...order.flatMap((step) => steps[step]()),
      [1, "scheduler/0", { type: "scheduling.placed", uid: "u", node: "n" }],
      [1, "scheduler/0", { type: "podBinding.began", node: "n" }, "u"],
      [1, "scheduler/0", { type: "request.sent", subresource: "binding", key: "default/p" }, "1.1"]])
  }
  expect(sent(["provision", "begin", "observe"])).toBeUndefined()
  expectNearMiss("zone-only-in-label", sent(["provision", "observe", "begin"])).toContain("its volumes are in a")
  expectNearMiss("zone-only-in-label", sent(["begin", "provision"])).toContain("its volumes are in a")
})
