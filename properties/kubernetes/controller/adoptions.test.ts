/** An adoption or release carries the observed uid. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controller.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const property = named(properties, "controller.adoption-targets-observed-object")
const actor = "controller-manager/0"

describe.each([
  ["pods", "Pod", "ReplicaSet", "replicaset:default/web"],
  ["pods", "Pod", "Job", "job:default/web"],
  ["replicasets", "ReplicaSet", "Deployment", "deployment:default/web"]
])("%s (%s) of a %s", (resource, kind, ownerKind, key) => {
  const object = (uid: string, isOwned: boolean) => ({ ...podOf("web-1", uid, {}, {},
    { ownerReferences: isOwned ? [{ kind: ownerKind, name: "web", uid: "o", controller: true }] : [] }), kind })
  const shows = (resourceVersion: number): Given =>
    [1, actor, { type: "reflector.reported", resource, resourceVersion }, resource]
  /** The sync observes "u". The patch finds `patched` under that name, and the informer has observed it by then. */
  const claim = (isAdoption: boolean, patched: string) => {
    const commits = new Commits()
    const seen = object("u", !isAdoption)
    return broken(property, [commits.put(0, resource, seen), shows(2),
      [1, actor, { type: "sync.began", uid: "o" }, key],
      ...patched === "u" ? []
        : [commits.drop(1, resource, seen), commits.put(1, resource, object(patched, !isAdoption)), shows(4)],
      commits.put(2, resource, object(patched, isAdoption)),
      [3, actor, { type: "sync.wrote", verb: "patch", resource, uid: patched, revision: commits.revision }, key]])
  }
  it("may be adopted and released under the observed uid", () => {
    expect([claim(true, "u"), claim(false, "u")]).toEqual([undefined, undefined])
  })
  it("must not be patched in place of an earlier object with the same name", () => {
    expect(claim(true, "v")).toContain("adopts web-1 (v)")
    expect(claim(false, "v")).toContain("releases web-1 (v)")
  })
})
