/** An exemption for a claim or node applies to that object, not to the next one with its name. */
import { describe, expect, it } from "vitest"
import { selectedNode } from "#model/objects/volume-constants.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }
const claimOf = (uid: string, annotations: object = {}) =>
  ({ ...podOf("data", uid, {}, {}, { annotations }), kind: "PersistentVolumeClaim",
    spec: { storageClassName: "c", accessModes: [], resources: { requests: {} } } })
const claims = "persistentvolumeclaims"
const binds = (at_ms: number, uid: string): Given =>
  [at_ms, "scheduler/0", { type: "podBinding.began", node: "n" }, uid]

it("a recreated claim does not get the node of a pod that used its predecessor", () => {
  const property = named(properties,
    "scheduler.delayed-binding-follows-pod")
  const sent = (...again: ReadonlyArray<Given>): string | undefined => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "pods", podOf("p", "u", spec)), commits.put(0, claims, claimOf("old")),
      binds(1, "u"), commits.drop(2, claims, claimOf("old")), commits.put(2, claims, claimOf("new")), ...again,
      commits.put(4, claims, claimOf("new", { [selectedNode]: "n" }))])
  }
  expect(sent(binds(3, "u"))).toBeUndefined()
  expect(sent()).toContain("none of its pods")
})

describe("a scheduler may stop waiting for a pod's claim", () => {
  const property = named(properties, "scheduler.waits-for-volume-binding")
  const placed_ms = 60_000
  type Happening = (commits: Commits, at_ms: number) => ReadonlyArray<Given>
  const volume = (spec: object) =>
    ({ ...nodeOf("v"), kind: "PersistentVolume", spec: { storageClassName: "c", capacity: {}, ...spec } })
  const volumeChanged = (spec) => (commits, at_ms) =>
    [0, at_ms].map((time_ms) => commits.put(time_ms, "persistentvolumes", volume(spec)))
  const claimRef = { name: "data", namespace: "default" }
  const volumeDeleted = (spec) => (commits, at_ms) =>
    [commits.put(0, "persistentvolumes", volume(spec)), commits.drop(at_ms, "persistentvolumes", volume(spec))]
  const relabelled = (zone) => (commits, at_ms) => [
    commits.put(0, "persistentvolumes", volume({ claimRef, nodeAffinity: { required: { nodeSelectorTerms: [
      { matchExpressions: [{ key: "zone", operator: "NotIn", values: ["b"] }] }] } } })),
    commits.put(at_ms, "nodes", { ...nodeOf("n"), metadata: { ...nodeOf("n").metadata, labels: { zone } } })]
  const happenings: Readonly<Record<string, Happening>> = {
    "an available volume was changed": volumeChanged({}),
    "its pre-bound volume was changed": volumeChanged({ claimRef: { name: "data", namespace: "default" } }),
    "its reserved volume was deleted": volumeDeleted({ claimRef }),
    "its node got a label that its reserved volume excludes": relabelled("b"),
    "the claim was changed": (commits, at_ms) => [commits.put(at_ms, claims, claimOf("old", { edited: "yes" }))],
    "its node was recreated": (commits, at_ms) => [commits.drop(at_ms, "nodes", nodeOf("n")),
      commits.put(at_ms, "nodes", { ...nodeOf("n"), metadata: { name: "n", uid: "next" } })],
    "another pod had it, and it was recreated": (commits, at_ms) => [commits.put(at_ms, "pods", podOf("q", "q", spec)),
      binds(at_ms, "q"), commits.drop(at_ms + 1, claims, claimOf("old")),
      commits.put(at_ms + 1, claims, claimOf("new"))],
    "a volume was released for reuse": (commits, at_ms) => [
      [at_ms, "users", { type: "operation.invoked", operation: { type: "volumes.reuse" } }],
      ...[{ claimRef: {} }, {}, { claimRef: {} }].map((spec) => commits.put(at_ms, "persistentvolumes", volume(spec)))]
  }
  const givesUp = (happening: Happening, at_ms: number, waited_ms = 0): string | undefined => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "nodes", nodeOf("n")), commits.put(0, claims, claimOf("old")),
      commits.put(0, "pods", podOf("p", "u", spec)), ...happening(commits, at_ms), binds(placed_ms, "u"),
      [placed_ms + waited_ms, "scheduler/0", { type: "podBinding.failed", node: "n", reason: "NotBound" }, "u"]])
  }
  it.each(Object.entries(happenings))("if %s just now, and not a minute ago", (_, happening) => {
    expect(givesUp(happening, placed_ms - 100)).toBeUndefined()
    expect(givesUp(happening, 1)).toContain("stopped waiting")
  })
  it("not because a volume was changed that it cannot have chosen, or has reserved since", () => {
    expect(givesUp(volumeChanged({ storageClassName: "other" }), placed_ms - 100)).toContain("stopped waiting")
    expect(givesUp(volumeChanged({ claimRef: { name: "other" } }), placed_ms - 100)).toContain("stopped waiting")
    const namesake = { name: "data", namespace: "other" }
    expect(givesUp(volumeChanged({ claimRef: namesake }), placed_ms - 100)).toContain("stopped waiting")
    expect(givesUp(volumeChanged({}), placed_ms - 100, 5)).toContain("stopped waiting")
  })
  it("not because another claim's volume was deleted, or its node got a harmless label", () => {
    expect(givesUp(volumeDeleted({ claimRef: { name: "other" } }), placed_ms - 100)).toContain("stopped waiting")
    expect(givesUp(relabelled("c"), placed_ms - 100)).toContain("stopped waiting")
  })
  it("not because users bind other pods", () => expect(givesUp((_, at_ms) =>
    [[at_ms, "users", { type: "operation.invoked", operation: { type: "pods.bind" } }]], 1))
    .toContain("stopped waiting"))
})
