import { expect, it } from "vitest"
import { manager, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

it("a DaemonSet may delete a revision within its history limit only if it has an equal one", () => {
  const revision = (name, image) =>
    objectOf("ControllerRevision", name, { revision: 1, data: { image } }, ownedBy("DaemonSet", "web"))
  const deletedBeside = (image) =>
    new Outcomes()
      .put(0, "daemonsets", objectOf("DaemonSet", "web", { spec: { revisionHistoryLimit: 10 } }))
      .put(0, "controllerrevisions", revision("web-a", "web:1"), revision("web-b", image))
      .write(100_000, "delete", "controllerrevisions", revision("web-a", "web:1"), manager)
      .check("cluster.deletion-justified")
  expect(deletedBeside("web:1")).toBe("held")
  expect(deletedBeside("web:2")).toContain("no recent state")
})
