import { describe, expect, it } from "vitest"
import { found, object, play, policy, service, workload } from "#properties/testing/applications.ts"

const text = (part) => expect.stringContaining(part)
const settle = { type: "settle" }
const app = (name, spec = {}, options = {}) => [workload(name, options), service(name, spec)]
const pausing = (seconds) => ({
  container: { lifecycle: { preStop: { sleep: { seconds } } } },
  pod: { terminationGracePeriodSeconds: 90 }
})
const restart = (name) => ({
  type: "restart",
  target: { resource: "deployments", kind: "Deployment", namespace: "default", name }
})
const ingress = (name, to, port) =>
  object("networking.k8s.io/v1", "Ingress", name, { defaultBackend: { service: { name: to, port } } })
const gatewayObject = (...rest) => object("gateway.networking.k8s.io/v1", ...rest)
const route = (name, backend, parent = { name: "platform" }, namespace = "default") =>
  gatewayObject("HTTPRoute", name, { parentRefs: [parent], rules: [{ backendRefs: [backend] }] }, namespace)

describe("requests", () => {
  it("must succeed at every port and every pod", () => {
    const ports = [
      { name: "a", port: 8080 },
      { name: "b", port: 81 }
    ]
    const settings = { ports: "8080" }
    const outcome = play([
      ...app("good", { ports }),
      ...app("second", { ports }, { settings }),
      ...app("placeholder", { ports, clusterIP: "None" }, { settings }),
      ...app("shared"),
      workload("worker", {
        labels: { app: "shared", role: "worker" },
        settings: { ports: "" },
        container: { readinessProbe: undefined }
      })
    ])
    expect(outcome.violations[0].broken.id).toBe("app.requests-succeed")
    expect(found(outcome, "app.requests-succeed")).toEqual({
      "Service second": text("did not serve port 81"),
      "Service shared": text("pod worker-")
    })
  })

  it("are lost in a rollout unless the pod outlasts what sends them", () => {
    const local = { type: "LoadBalancer", externalTrafficPolicy: "Local" }
    const { requests, violations } = play(
      [
        ...app("hasty", local, pausing(5)),
        ...app("patient", local, pausing(70)),
        ...app("cluster", { type: "LoadBalancer" }, pausing(5)),
        ...app("abrupt"),
        ingress("abrupt", "abrupt", { number: 80 }),
        route("cluster", { name: "cluster", port: 80 })
      ],
      [...["hasty", "patient", "cluster", "abrupt"].map(restart), { type: "advance", by_ms: 100_000 }],
      {},
      { measuring: ["no-failed-requests"] }
    )
    expect(violations.map(({ broken }) => broken.id)).toEqual(["app.no-failed-requests"])
    expect(
      requests.map(([subject, { failed, sent }]) => `${subject} ${sent > 0 && failed === 0 ? "ok" : "failed"}`).sort()
    ).toEqual([
      "HTTPRoute default/cluster ok",
      "Ingress default/abrupt failed",
      "Service default/abrupt failed",
      "Service default/cluster ok",
      "Service default/hasty failed",
      "Service default/patient ok"
    ])
  })

  it("that a load balancer loses are blamed on it", () => {
    const objects = app(
      "edge",
      { type: "LoadBalancer", externalTrafficPolicy: "Local" },
      { ...pausing(5), spec: { replicas: 2 } }
    )
    const { violations } = play(objects, [{ type: "drain", node: "node-a1" }, settle], {
      requires: ["no-failed-requests"]
    })
    expect(violations[0].broken.found).toContain("node-a1, which had no ready pod for externalTrafficPolicy: Local")
  })

  it("need routes that lead to a port", () => {
    const web = { name: "web", namespace: "default", port: 80 }
    const outcome = play([
      ...app("web"),
      ingress("named", "web", { name: "web" }),
      ingress("action", "redirect", { name: "use-annotation" }),
      ingress("port", "web", { number: 8080 }),
      ingress("typo", "wbe", { number: 80 }),
      gatewayObject("Gateway", "edge", { listeners: [{ name: "http", port: 80 }] }),
      gatewayObject("ReferenceGrant", "a", {
        from: [{ kind: "HTTPRoute", namespace: "a" }],
        to: [{ kind: "Service" }]
      }),
      gatewayObject("HTTPRoute", "malformed", { rules: [null, { backendRefs: 1 }] }),
      route("good", web, { name: "edge" }),
      route("section", web, { name: "edge", sectionName: "https" }),
      route("port", { ...web, port: 8080 }),
      route("foreign", { ...web, namespace: "other" }),
      route("granted", web, undefined, "a"),
      route("ungranted", web, undefined, "b")
    ])
    expect(found(outcome, "app.route-resolves")).toEqual({
      "Ingress port": text("no TCP port 8080"),
      "Ingress typo": text("does not exist"),
      "HTTPRoute port": text("no TCP port 8080"),
      "HTTPRoute section": text("no listener"),
      "HTTPRoute b/ungranted": text("ReferenceGrant")
    })
  })
})

describe("NetworkPolicies", () => {
  it("that isolate on purpose raise no alarm", () => {
    const selector = { matchExpressions: [{ key: "team", operator: "In", values: ["a"] }] }
    const { cases, requests, violations, warnings } = play(
      [
        policy("all", { podSelector: {}, ingress: [{ ports: [{ port: 9090 }] }] }),
        ...app("closed"),
        ...app("pods"),
        ...app("block", { type: "LoadBalancer" }),
        policy("pods", {
          ingress: [{ from: [{ podSelector: selector, namespaceSelector: selector }], ports: [{ port: "http" }] }]
        }),
        policy("block", { ingress: [{ from: [{ ipBlock: { cidr: "172.16.0.0/12", except: ["172.16.0.0/16"] } }] }] })
      ],
      [{ type: "apply" }, settle],
      { checksCluster: true, requires: ["no-failed-requests"] }
    )
    expect(violations).toEqual([])
    expect(requests.map(([subject]) => subject).sort()).toEqual(["Service default/block", "Service default/pods"])
    expect(warnings).toEqual([])
    expect(cases["node-network.policy-enforced"].premises).toBeGreaterThan(0)
  })

  it("that admit only neighbours to an exposed port get a warning", () => {
    const { violations, warnings } = play([
      ...app("web", { type: "LoadBalancer" }),
      ingress("web", "web", { number: 80 }),
      policy("web", { ingress: [{ from: [{ podSelector: {} }] }] })
    ])
    expect(violations).toEqual([])
    expect(warnings.map(({ subject }) => subject)).toEqual(["Ingress default/web", "Service default/web"])
  })

  it("that close a port by mistake are named", () => {
    const opens = (name, port) => [...app(name), policy(name, { ingress: [{ ports: [{ port }] }] })]
    const outcome = play([
      ...opens("number", 80),
      ...opens("name", "web"),
      ...opens("stale", 3000),
      ...app("routed"),
      policy("routed"),
      ingress("routed", "routed", { number: 80 }),
      ...app("public", { type: "LoadBalancer" }),
      policy("public")
    ])
    const subjects = ["Service number", "Service name", "Service stale", "Ingress routed", "Service public"]
    expect(found(outcome, "app.requests-succeed")).toEqual(
      Object.fromEntries(subjects.map((subject) => [subject, text(`NetworkPolicy default/${subject.split(" ")[1]}`)]))
    )
  })
})

describe("a webhook on pods", () => {
  const configuration = (fields) => ({
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name: "gate" },
    webhooks: [
      {
        name: "gate.example.com",
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        clientConfig: { service: { name: "gate", namespace: "default", port: 80 } },
        rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
        ...fields
      }
    ]
  })
  const objects = [...app("gate", {}, { spec: { replicas: 3 } }), workload("web")]
  const after = (fields, step) => play([...objects, configuration(fields)], [step, settle])

  it("survives a rollout, but blocks its own pods after a restart of all", () => {
    expect(after({}, restart("gate")).violations).toEqual([])
    expect(found(after({}, { type: "restartAll" }), "app.replicas-ready")["Deployment gate"]).toContain(
      'failed calling webhook "gate.example.com": no endpoints'
    )
  })
  it.each([
    { failurePolicy: "Ignore" },
    { objectSelector: { matchLabels: { app: "web" } } },
    { namespaceSelector: { matchLabels: { gated: "yes" } } }
  ])("comes back with %j", (fields) => expect(after(fields, { type: "restartAll" }).violations).toEqual([]))
  it("needs the port that it names", () => {
    const outcome = play([
      ...objects,
      configuration({ clientConfig: { service: { name: "gate", namespace: "default" } } })
    ])
    expect(found(outcome, "app.webhook-answers")).toEqual({
      "MutatingWebhookConfiguration gate": text("no TCP port 443")
    })
  })
})
