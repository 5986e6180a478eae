/** Revisions that a StatefulSet or a DaemonSet has not created itself. Uses synthetic traces. */
import { describe, expect, it } from "vitest"
import { externalActor } from "#properties/framework/history/clients.ts"
import { nodeOf } from "#properties/testing/history.ts"
import { manager, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const labels = { app: "web" }
const selector = { matchLabels: labels }
const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "web:1" }] } }
const external = (): Outcomes => new Outcomes({ isExternal: true })

it("a DaemonSet may lack a revision only if one that it cannot adopt has the name and the template", () => {
  const revision = (name: string, meta: object, stored: object = template, number = 1) =>
    objectOf(
      "ControllerRevision",
      name,
      { revision: number, data: { spec: { template: stored } } },
      { labels: { ...labels, "controller-revision-hash": name.split("-").at(-1) }, ...meta }
    )
  const beside = (...revisions: ReadonlyArray<ReturnType<typeof objectOf>>): string =>
    external()
      .put(0, "controllerrevisions", ...revisions)
      .put(20_000, "daemonsets", objectOf("DaemonSet", "web", { spec: { selector, template } }))
      .check("daemon-set.newest-revision-matches-template")
  const [own, foreign] = [ownedBy("DaemonSet", "web"), ownedBy("StatefulSet", "other")]
  const earlier = { ...template, spec: { containers: [{ name: "main", image: "web:0" }] } }
  expect(beside(revision("web-a", foreign))).toBe("name-taken")
  expect(beside(revision("web-a", foreign), revision("web-b", own, earlier, 2))).toBe("name-taken")
  expect(beside(revision("web-a", own), revision("web-b", own, earlier, 2))).toContain("another template")
  expect(beside(revision("web-a", foreign, earlier))).toContain("has no ControllerRevision")
  expect(beside(revision("web-2-a", foreign))).toContain("has no ControllerRevision")
  expect(beside(revision("web-a", {}))).toContain("has no ControllerRevision")
})

it("a StatefulSet may begin a rollout without a new generation only to a revision that another client made", () => {
  const set = (updateRevision: string, generation = 1) =>
    objectOf(
      "StatefulSet",
      "web",
      { spec: { selector }, status: { observedGeneration: generation, currentRevision: "web-a", updateRevision } },
      { generation }
    )
  const revision = (meta: object) => objectOf("ControllerRevision", "web-b", {}, meta)
  const owned = revision(ownedBy("StatefulSet", "web"))
  const start = (): Outcomes => external().put(0, "statefulsets", set("web-a"))
  const created = (object = owned): Outcomes =>
    start().write(10, "create", "controllerrevisions", object, externalActor)
  const rolling = (outcomes: Outcomes, generation = 1): string =>
    outcomes
      .put(30, "statefulsets", set("web-b", generation))
      .writtenBy("external/manager")
      .check("stateful-set.no-needless-revision")
  expect(rolling(created())).toContain("although its spec is unchanged")
  expect(rolling(created(), 2)).toBe("untested")
  expect(rolling(created(revision(ownedBy("DaemonSet", "other"))).put(20, "controllerrevisions", owned))).toBe("held")
  expect(rolling(start().put(10, "controllerrevisions", owned).writtenBy("kubectl"))).toBe("held")

  const beside = (name: string) =>
    objectOf("ControllerRevision", name, {}, { labels, ...ownedBy("StatefulSet", "web") })
  const afterDeleting = (name: string): string =>
    rolling(
      start()
        .put(1, "controllerrevisions", beside("web-a"), beside("web-old"))
        .drop(5, "controllerrevisions", beside(name))
        .write(10, "create", "controllerrevisions", owned, externalActor)
    )
  expect(afterDeleting("web-a")).toBe("revision-deleted")
  expect(afterDeleting("web-old")).toContain("although its spec is unchanged")
})

describe("a StatefulSet beside a second revision", () => {
  const own = { labels, ...ownedBy("StatefulSet", "web") }
  const revision = (name: string, number: number, stored: object = template) =>
    objectOf("ControllerRevision", name, { revision: number, data: { spec: { template: stored } } }, own)
  const setWith = (replicas: number, generation: number) => {
    const spec = {
      replicas,
      selector,
      template,
      updateStrategy: { type: "RollingUpdate" },
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
      persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" }
    }
    const status = { observedGeneration: 1, currentRevision: "web-a", updateRevision: "web-a" }
    return objectOf("StatefulSet", "web", { spec, status }, { generation })
  }
  const podMeta = { ...own, labels: { ...labels, "controller-revision-hash": "web-a" } }
  const pod = objectOf("Pod", "web-0", { spec: { nodeName: "n" }, status: { phase: "Running" } }, podMeta)
  const beside = (other) =>
    new Outcomes()
      .put(0, "nodes", nodeOf("n"))
      .put(0, "statefulsets", setWith(1, 1))
      .put(0, "controllerrevisions", revision("web-a", 2), other)
      .put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data-web-0"))
      .put(0, "pods", pod)

  const earlier = { ...template, spec: { containers: [{ name: "main", image: "web:0" }] } }
  const withNewerCopy = () => beside(revision("copy", 3))
  const withoutRival = {
    "has another template": () => beside(revision("copy", 3, earlier)),
    "is older": () => beside(revision("copy", 1)),
    "was deleted long ago": () => withNewerCopy().drop(1_000, "controllerrevisions", revision("copy", 3))
  }
  const started = (outcomes) => outcomes.event(50_000, "machine/cp-0", { type: "process.started", process: manager })
  const deleted = (outcomes) => started(outcomes).write(100_000, "delete", "pods", pod)
  const scaledDown = (outcomes) =>
    started(outcomes).put(99_990, "statefulsets", setWith(0, 2)).write(100_000, "delete", "pods", pod)

  it("may delete a current pod and keep its claim, if the second revision is a newer copy", () => {
    expect(deleted(withNewerCopy()).check("stateful-set.current-pod-not-deleted")).toBe("rival-revision")
    expect(deleted(withNewerCopy()).check("cluster.deletion-justified")).toBe("held")
    expect(scaledDown(withNewerCopy()).check("stateful-set.scaled-down-claim-deleted")).toBe("untested")
  })

  it.each(Object.entries(withoutRival))("may do neither if the second revision %s", (_, start) => {
    expect(deleted(start()).check("stateful-set.current-pod-not-deleted")).toContain("has been desired")
    expect(deleted(start()).check("cluster.deletion-justified")).toContain("no recent state")
    expect(scaledDown(start()).check("stateful-set.scaled-down-claim-deleted")).toContain("keeps data-web-0")
  })
})
