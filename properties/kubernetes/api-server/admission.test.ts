/** Quotas, LimitRanges and scale requests: what is admitted, charged, written or rejected, and with which message. */
import { expect, it } from "vitest"
import { play } from "#harness/dev/fidelity/replay-requests.ts"

type Body = Readonly<Record<string, unknown>>
interface Asked {
  readonly method: string
  readonly path: string
  readonly body: Body | undefined
  readonly code: number
  /** The expected rejection, or the fields that the response must have. */
  readonly answer: string | Body
}
const inDefault = "/api/v1/namespaces/default"
const ask = (method: string, what: string, body: Body | undefined, code: number, answer: string | Body = {}): Asked =>
  ({ method, path: what.startsWith("/") ? what : `${inDefault}/${what}`, body, code, answer })

const reasons: Readonly<Record<number, string>> = { 403: "Forbidden", 404: "NotFound", 409: "Conflict" }
const at_ms = Date.UTC(2026, 0, 1)
/** Returns the requests whose response differs from the expected one. */
const parted = async (asked: ReadonlyArray<Asked>): Promise<ReadonlyArray<string>> =>
  (await play(asked.map(({ answer, body, code, method, path }, i) => ({
    at_ms: at_ms + i * 100, why: "", method, path, accept: "", body, code, warning: "", by: "",
    type: method === "PATCH" ? "application/merge-patch+json" : "",
    answer: typeof answer === "string" ? { kind: "Status", message: answer, reason: reasons[code], code } : answer
  })))).flatMap(({ differs, recorded, sameWords }) => [
    ...(sameWords === false ? [`${recorded.path}: other words`] : []),
    // Compare only the fields that the expectation lists.
    ...differs.filter((text) => !text.includes("real nothing")).map((text) => `${recorded.path} ${text}`)
  ])

const account = ask("POST", "serviceaccounts", { apiVersion: "v1", kind: "ServiceAccount",
  metadata: { name: "default" } }, 201)
const pod = (name: string, requests?: Body, limits?: Body): Body => ({ apiVersion: "v1", kind: "Pod",
  metadata: { name }, spec: { containers: [{ name: "c", image: "nginx", resources: { requests, limits } }] } })
const quota = (hard: Body, more: Body = {}): Body =>
  ({ apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "q" }, spec: { hard, ...more } })
/** Writes the status that the quota controller would write for an empty namespace. */
const counted = (hard: Body, used: Body): Asked =>
  ask("PATCH", "resourcequotas/q/status", { status: { hard, used } }, 200)
const service = (name: string, type: string): Body => ({ apiVersion: "v1", kind: "Service", metadata: { name },
  spec: { type, ports: [{ port: 80 }] } })

it("charges a quota before a pod is written, and rejects the pod that exceeds it", async () => {
  const hard = { pods: "2", "requests.memory": "100Mi" }
  const used = (pods: string, memory: string) => ask("GET", "resourcequotas/q", undefined, 200,
    { status: { hard, used: { pods, "requests.memory": memory } } })
  expect(await parted([
    account, ask("POST", "resourcequotas", quota(hard), 201),
    // Usage has not been calculated yet, so nothing is charged.
    ask("POST", "pods", pod("a", { memory: "10Mi" }), 201),
    counted(hard, { pods: "1", "requests.memory": "10Mi" }),
    ask("POST", "pods", pod("b"), 403,
      "pods \"b\" is forbidden: failed quota: q: must specify requests.memory for: c"),
    ask("POST", "pods", pod("b", { memory: "91Mi" }), 403, "pods \"b\" is forbidden: exceeded quota: q, requested: "
      + "requests.memory=91Mi, used: requests.memory=10Mi, limited: requests.memory=100Mi"),
    used("1", "10Mi"),
    ask("POST", "pods?dryRun=All", pod("b", { memory: "1Mi" }), 201), used("1", "10Mi"),
    ask("POST", "pods", pod("b", { memory: "64Mi" }), 201), used("2", "74Mi"),
    ask("POST", "pods", pod("c", { memory: "1Mi" }), 403,
      "pods \"c\" is forbidden: exceeded quota: q, requested: pods=1, used: pods=2, limited: pods=2")
  ])).toEqual([])
})

it("charges only what the quota covers, and nothing while its usage is unknown", async () => {
  const hard = { pods: "1" }
  expect(await parted([
    account, ask("POST", "resourcequotas", quota(hard, { scopes: ["BestEffort"] }), 201), counted(hard, { pods: "0" }),
    ask("POST", "pods", pod("a", { memory: "10Mi" }), 201), ask("POST", "pods", pod("b"), 201),
    ask("POST", "pods", pod("c"), 403,
      "pods \"c\" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1"),
    ask("PATCH", "resourcequotas/q/status", { status: { hard: { pods: "5" }, used: null } }, 200),
    ask("POST", "pods", pod("c"), 403, "pods \"c\" is forbidden: status unknown for quota: q, resources: pods")
  ])).toEqual([])
})

it("charges a Service by its type, also when that changes, and counts objects of any kind", async () => {
  const hard = { "services.nodeports": "1", "count/serviceaccounts": "1" }
  expect(await parted([
    ask("POST", "resourcequotas", quota(hard), 201),
    counted(hard, { "services.nodeports": "0", "count/serviceaccounts": "0" }),
    account, ask("POST", "serviceaccounts", { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "b" } }, 403,
      "serviceaccounts \"b\" is forbidden: exceeded quota: q, requested: count/serviceaccounts=1, used: "
        + "count/serviceaccounts=1, limited: count/serviceaccounts=1"),
    ask("POST", "services", service("a", "NodePort"), 201), ask("POST", "services", service("b", "ClusterIP"), 201),
    ask("PATCH", "services/b", { spec: { type: "NodePort" } }, 403, "services \"b\" is forbidden: exceeded quota: q, "
      + "requested: services.nodeports=1, used: services.nodeports=1, limited: services.nodeports=1")
  ])).toEqual([])
})

it("applies a LimitRange's defaults to containers and enforces its limits", async () => {
  const range = { apiVersion: "v1", kind: "LimitRange", metadata: { name: "r" }, spec: { limits: [
    { type: "Container", max: { cpu: "1" }, min: { cpu: "100m" }, default: { cpu: "400m" },
      defaultRequest: { cpu: "200m" } },
    { type: "Pod", maxLimitRequestRatio: { cpu: "2" } }] } }
  expect(await parted([
    account, ask("POST", "limitranges", range, 201),
    ask("POST", "pods", pod("a"), 201, {
      metadata: { annotations: { "kubernetes.io/limit-ranger":
        "LimitRanger plugin set: cpu request for container c; cpu limit for container c" } },
      spec: { containers: [{ resources: { requests: { cpu: "200m" }, limits: { cpu: "400m" } } }] } }),
    ask("POST", "pods", pod("b", { cpu: "100m" }), 403, "pods \"b\" is forbidden: cpu max limit to request "
      + "ratio per Pod is 2, but provided ratio is 4.000000"),
    ask("POST", "pods", pod("b", { cpu: "50m" }, { cpu: "2" }), 403, "pods \"b\" is forbidden: [minimum cpu usage per "
      + "Container is 100m, but request is 50m, maximum cpu usage per Container is 1, but limit is 2, cpu max limit to "
      + "request ratio per Pod is 2, but provided ratio is 40.000000]")
  ])).toEqual([])
})

it("writes a Deployment's scale to the Deployment, with the client's precondition", async () => {
  const web = "/apis/apps/v1/namespaces/default/deployments"
  const [labels, scale] = [{ app: "web" }, `${web}/web/scale`]
  const scaled = (replicas: number, metadata: Body = {}): Body =>
    ({ apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "web", ...metadata }, spec: { replicas } })
  const has = (replicas: number) => ask("GET", `${web}/web`, undefined, 200, { spec: { replicas } })
  const negative = "must be greater than or equal to 0"
  const selector = { matchLabels: labels, matchExpressions: [{ key: "a", operator: "NotIn", values: ["z", "y"] }] }
  expect(await parted([
    ask("POST", web, { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec: { selector,
      template: { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } } } }, 201),
    ask("GET", scale, undefined, 200,
      { spec: { replicas: 1 }, status: { replicas: 0, selector: "a notin (y,z),app=web" } }),
    ask("PUT", scale, scaled(3), 200, { spec: { replicas: 3 } }), has(3),
    ask("PATCH", scale, { spec: { replicas: 0 } }, 200, { spec: {} }), has(0),
    ask("PUT", scale, scaled(2, { resourceVersion: "1" }), 409, "Operation cannot be fulfilled on deployments.apps "
      + '"web": the object has been modified; please apply your changes to the latest version and try again'),
    ask("PUT", scale, scaled(-1), 422, { kind: "Status", reason: "Invalid", code: 422,
      message: `Scale.autoscaling "web" is invalid: spec.replicas: Invalid value: -1: ${negative}`,
      details: { causes: [{ reason: "FieldValueInvalid", field: "spec.replicas" }] } }),
    ask("PATCH", `${web}/other/scale`, { spec: { replicas: 1 } }, 404, 'deployments/scale.apps "other" not found'),
    has(0)
  ])).toEqual([])
})

it("rejects a second default PriorityClass, whether it is created or updated", async () => {
  const classes = "/apis/scheduling.k8s.io/v1/priorityclasses"
  const priorityClass = (name: string, globalDefault: boolean): Body =>
    ({ apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value: 1, globalDefault })
  const rejection = "priorityclasses.scheduling.k8s.io \"b\" is forbidden: PriorityClass a is already marked as "
    + "default. Only one default can exist"
  expect(await parted([
    ask("POST", classes, priorityClass("a", true), 201),
    ask("POST", classes, priorityClass("b", true), 403, rejection),
    ask("POST", classes, priorityClass("b", false), 201),
    ask("PATCH", `${classes}/b`, { globalDefault: true }, 403, rejection),
    ask("PATCH", `${classes}/a`, { description: "still the default" }, 200)
  ])).toEqual([])
})
