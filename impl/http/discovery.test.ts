import { describe, expect, it } from "vitest"
import { builtInApiResource, customApiResources } from "#impl/http/api-resources.ts"
import { discoveryAt } from "#impl/http/discovery.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { asDefinition } from "#model/objects/custom-resource-definition.ts"

const widgets = (group: string, versions: ReadonlyArray<string>, conditions = ["Established"]) =>
  customApiResources(asDefinition({
    metadata: { name: `widgets.${group}` },
    spec: { group, scope: "Cluster", names: { kind: "Widget", plural: "widgets", categories: ["all"] },
      versions: versions.map((name) => ({ name, served: true, subresources: { scale: {}, status: {} } })) },
    status: { conditions: conditions.map((type) => ({ type, status: "True" })) }
  }))
const resources = [...widgets("b.example", ["v1"]), ...widgets("a.example", ["v1"]),
  ...builtInResources.map(builtInApiResource)]
const at = (path: string, served = resources, isAggregated = false): any => discoveryAt(path, served, isAggregated)
const entry = (path: string, name: string) => at(path).resources.find((one) => one.name === name)

describe("plain discovery", () => {
  it("gives the version", () => expect(at("/version")).toMatchObject({ major: "1", minor: "36" }))

  it("lists built-in groups by priority, then custom groups by name", () => {
    const names = at("/apis").groups.map(({ name }) => name)
    expect(names.slice(0, 4))
      .toEqual(["apiregistration.k8s.io", "apps", "authentication.k8s.io", "authorization.k8s.io"])
    expect(names.slice(-3)).toEqual(["flowcontrol.apiserver.k8s.io", "a.example", "b.example"])
    expect(at("/api").versions).toEqual(["v1"])
  })

  it("orders versions by priority and prefers the first", () => {
    const order = ["v10", "v2", "v1", "v11beta2", "v10beta3", "v3beta1", "v12alpha1", "v11alpha2", "foo1", "foo10"]
    const group = at("/apis/a.example", widgets("a.example", order.toSorted().toReversed()))
    expect(group.versions.map(({ version }) => version)).toEqual(order)
    expect(group.preferredVersion).toEqual({ groupVersion: "a.example/v10", version: "v10" })
  })

  it("gives names, categories and verbs", () => {
    expect(entry("/apis/apps/v1", "deployments")).toEqual({
      name: "deployments", singularName: "deployment", namespaced: true, kind: "Deployment", shortNames: ["deploy"],
      categories: ["all"], verbs: ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"]
    })
    expect(entry("/api/v1", "namespaces").verbs).not.toContain("deletecollection")
    expect(entry("/apis/a.example/v1", "widgets").categories).toEqual(["all"])
  })

  it("names the group and version of a subresource only if they differ from the parent's", () => {
    const common = { singularName: "", namespaced: true, verbs: ["create"] }
    expect(entry("/api/v1", "pods/eviction"))
      .toEqual({ ...common, name: "pods/eviction", group: "policy", version: "v1", kind: "Eviction" })
    expect(entry("/api/v1", "pods/binding")).toEqual({ ...common, name: "pods/binding", kind: "Binding" })
  })

  it("offers no writes while a definition is terminating", () => {
    const [only] = at("/apis/a.example/v1", widgets("a.example", ["v1"], ["Established", "Terminating"])).resources
    expect(only.verbs).toEqual(["delete", "deletecollection", "get", "list", "watch"])
  })

  it.each(["/apis/batch", "/apis/batch/v1", "/apis/apps/v2", "/apis/v1", "/api/apps/v1", "/apis/constructor"])(
    "has nothing at %s", (path) => {
      expect(at(path, ["pods", "deployments"].map(builtInApiResource))).toBeUndefined()
    })
})

describe("aggregated discovery", () => {
  it("has the core group at /api and the others at /apis", () => {
    expect(at("/api", resources, true).items.map(({ metadata }) => metadata)).toEqual([{}])
    expect(at("/apis", resources, true).items.map(({ metadata }) => metadata.name))
      .toEqual(at("/apis").groups.map(({ name }) => name))
    expect(at("/api/v1", resources, true)).toEqual(at("/api/v1"))
  })

  it("gives the response kinds of a custom resource", () => {
    const widget = { group: "b.example", version: "v1", kind: "Widget" }
    expect(at("/apis", resources, true).items.at(-1).versions).toMatchObject([{
      version: "v1", freshness: "Current", resources: [{
        resource: "widgets", scope: "Cluster", singularResource: "widget", responseKind: widget, subresources: [
          { subresource: "scale", responseKind: { group: "autoscaling", version: "v1", kind: "Scale" } },
          { subresource: "status", responseKind: widget }]
      }]
    }])
  })
})
