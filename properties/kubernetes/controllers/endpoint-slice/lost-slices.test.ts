/** The controller's informer lists again, and has never shown the slice for its Service. */
import { expect, it } from "vitest"
import { scenario } from "#properties/library.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const target = "endpointslice/web-*"
const relabelled = (labels: object) => ({ patch: { target, patch: { metadata: { labels } } } })
const labels = {
  "kubernetes.io/service-name": "web",
  "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io"
}

it.each([
  ["moved to another Service", relabelled({ "kubernetes.io/service-name": "other" })],
  ["given to another manager", relabelled({ "endpointslice.kubernetes.io/managed-by": "other" })],
  ["deleted", { delete: { target } }]
])("a new EndpointSlice that is %s between two lists is replaced", async (_, change) => {
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web" },
    spec: { selector: { app: "web" }, ports: [{ port: 80 }] }
  }
  const failingWatch = {
    inject: {
      type: "request.fail",
      process: "controller-manager/0",
      resource: "endpointslices",
      verb: "watch",
      nth: 1,
      outcome: "error",
      for: "60s"
    }
  }
  const steps = [
    failingWatch,
    { inject: { type: "process.crash", process: "api-server/0", restart_ms: 100 } },
    { advance: "40s" },
    { apply: service },
    { advance: "2s" },
    change,
    { advance: "3m" },
    { expect: { select: { kind: "EndpointSlice", labels }, that: "size(objects) == 1" } }
  ]
  const manifests = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web", labels: { app: "web" } },
    spec: { containers: [{ name: "main", image: "web:1" }] }
  }
  const accepted = [{ property: "app.requests-succeed", object: "Service default/web" }]
  const played = scenario({ cluster: { nodes: 1 }, manifests, accepted, steps }, { out: newDirectory() })
  expect((await played).checked).toContain("app.step-succeeds")
})
