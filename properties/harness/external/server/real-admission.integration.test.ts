/** Sends the same requests to a served cluster and to a real kube-apiserver, and compares the responses. */
import { readFileSync, rmSync } from "node:fs"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { ControlPlane } from "#properties/testing/control-plane.ts"
import { served } from "#properties/testing/served.ts"

const directory = newDirectory()
let real: ControlPlane
let simulated: Awaited<ReturnType<typeof served>>

beforeAll(async () => {
  real = await ControlPlane.prepare(directory)
  await real.startWithoutControllers([
    "allow-privileged=true",
    "feature-gates=MutatingAdmissionPolicy=true",
    "runtime-config=admissionregistration.k8s.io/v1beta1=true",
    "disable-admission-plugins=ServiceAccount"
  ])
  simulated = await served(undefined, { workers: [], disabledAdmissionPlugins: ["ServiceAccount"] })
}, 180_000)
afterAll(async () => {
  await real.stop()
  simulated.remove()
  rmSync(directory, { recursive: true })
})

const outcomeOf = (code: number, warning: string, body) => ({
  code,
  warning,
  fields: [...new Set(body.details?.causes?.map(({ field }) => field))].sort(),
  denial: /is forbidden|denied request/.test(body.message) ? body.message : undefined,
  items: body.items?.map(({ metadata }) => metadata.name),
  labels: body.metadata?.labels,
  spec: body.spec
})

/** A GET or a dry run is repeated until the real server's caches have caught up. */
const both = async (code: number, method: string, path: string, body?: object) => {
  const realPath = path.replace("/v1/mutatingadmission", "/v1beta1/mutatingadmission")
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json"
  const answer = await simulated.send(method, path, { body, headers: { "content-type": type } })
  const ours = outcomeOf(answer.code, answer.headers.warning ?? "", answer.body)
  const theirs = async () => {
    const exchange = await real.exchange(method, realPath, body)
    return outcomeOf(exchange.code, exchange.warning, JSON.parse(exchange.content))
  }
  if (method === "GET" || path.includes("dryRun"))
    await expect.poll(theirs, { timeout: 30_000, interval: 200 }).toEqual(ours)
  else expect(await theirs()).toEqual(ours)
  expect(ours.code, answer.body.message).toBe(code)
  return ours
}
const create = (path: string, name: string, body: object) => both(201, "POST", path, { metadata: { name }, ...body })
const dryRun = (code: number, path: string, body: object) =>
  both(code, "POST", `${path}?dryRun=All`, { metadata: { name: "a" }, ...body })
const namespace = (name: string, labels = {}) => create("/api/v1/namespaces", name, { metadata: { name, labels } })
const pods = (name: string): string => `/api/v1/namespaces/${name}/pods`
const pod = (spec = {}, container = {}) => ({
  spec: { containers: [{ name: "c", image: "web:1", ...container }], ...spec }
})

describe("admission plugins", () => {
  const enforce = "pod-security.kubernetes.io/enforce"
  const unconfined = { type: "Unconfined" }
  const shared = {
    runAsUser: 0,
    runAsNonRoot: false,
    seccompProfile: unconfined,
    seLinuxOptions: { type: "t", user: "u" }
  }
  const privileged = pod(
    {
      hostPID: true,
      volumes: [
        { name: "v", hostPath: { path: "/" } },
        { name: "w", nfs: { server: "s", path: "/" } }
      ],
      initContainers: [{ name: "i", image: "web:1" }],
      securityContext: { ...shared, sysctls: [{ name: "net.ipv4.tcp_rmem", value: "1" }] }
    },
    {
      ports: [{ containerPort: 80, hostPort: 80 }],
      livenessProbe: { tcpSocket: { host: "h", port: 80 } },
      securityContext: {
        ...shared,
        privileged: true,
        appArmorProfile: unconfined,
        capabilities: { add: ["KILL", "NET_RAW"] }
      }
    }
  )
  const confined = pod(
    { securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } } },
    { securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } }
  )

  it.each([
    ["baseline", "latest", 201],
    ["baseline", "v1.18", 201],
    ["restricted", "latest", 403],
    ["restricted", "v1.21", 403]
  ])("enforces %s:%s", async (level, version, ofPlainPod) => {
    const name = level + version.replace(".", "-")
    await namespace(name, { [enforce]: level, [`${enforce}-version`]: version })
    await dryRun(403, pods(name), privileged)
    await dryRun(ofPlainPod, pods(name), pod())
    await dryRun(201, pods(name), confined)
    const { warning } = await dryRun(201, `/api/v1/namespaces/${name}/podtemplates`, { template: privileged })
    expect(warning).toContain("would violate")
  })

  it("checks a namespace's labels, and keeps its existing pods", async () => {
    await namespace("later")
    for (const name of ["a", "b"]) await create(pods("later"), name, pod())
    const label = (code: number, level: string) =>
      both(code, "PATCH", "/api/v1/namespaces/later", { metadata: { labels: { [enforce]: level } } })
    await label(422, "strict")
    expect((await label(200, "restricted")).warning).toContain("a (and 1 other pod)")
    await both(403, "PATCH", `${pods("later")}/a?dryRun=All`, pod({}, { image: "web:2" }))
    await both(200, "PATCH", `${pods("later")}/a`, { metadata: { labels: { a: "b" } } })
  })

  it("applies a RuntimeClass", async () => {
    const runtimeClassName = "sandbox"
    await dryRun(403, pods("default"), pod({ runtimeClassName }))
    await create("/apis/node.k8s.io/v1/runtimeclasses", runtimeClassName, {
      handler: "h",
      overhead: { podFixed: { cpu: "1" } },
      scheduling: { nodeSelector: { a: "b" }, tolerations: [{ key: "k", operator: "Exists" }] }
    })
    await dryRun(201, pods("default"), pod({ runtimeClassName }))
    await dryRun(403, pods("default"), pod({ runtimeClassName, nodeSelector: { a: "c" } }))
    await dryRun(403, pods("default"), pod({ overhead: { cpu: "1" } }))
  })

  it("sets the default IngressClass", async () => {
    const metadata = { name: "main", annotations: { "ingressclass.kubernetes.io/is-default-class": "true" } }
    await create("/apis/networking.k8s.io/v1/ingressclasses", "main", { metadata, spec: { controller: "a.example/b" } })
    const { spec } = await dryRun(201, "/apis/networking.k8s.io/v1/namespaces/default/ingresses", {
      spec: { defaultBackend: { service: { name: "web", port: { number: 80 } } } }
    })
    expect(spec.ingressClassName).toBe("main")
  })
})

describe("admission policies", () => {
  const group = "/apis/admissionregistration.k8s.io/v1"
  const resourceRules = [
    { apiGroups: [""], apiVersions: ["v1"], operations: ["*"], resources: ["pods", "serviceaccounts/token"] }
  ]
  let count = 0
  /** Returns the new namespace to which the policy is bound. */
  const bind = async (phase: string, spec: object, binding = {}): Promise<string> => {
    const name = `policy-${++count}`
    await namespace(name, { name })
    await create(`${group}/${phase}admissionpolicies`, name, { spec: { matchConstraints: { resourceRules }, ...spec } })
    await create(`${group}/${phase}admissionpolicybindings`, name, {
      spec: { policyName: name, matchResources: { namespaceSelector: { matchLabels: { name } } }, ...binding }
    })
    return name
  }
  const deny = { validationActions: ["Deny"] }

  it("validates with parameters, variables and conditions", async () => {
    const name = await bind(
      "validating",
      {
        paramKind: { apiVersion: "v1", kind: "ConfigMap" },
        matchConditions: [
          { name: "admin", expression: "authorizer.requestResource.check('get').allowed() && request.name != 'b'" }
        ],
        variables: [
          { name: "image", expression: "object.spec.containers[0].image" },
          { name: "unused", expression: "object.absent" }
        ],
        validations: [
          {
            expression: "variables.image == params.data.image",
            reason: "Forbidden",
            messageExpression: "'in ' + namespaceObject.metadata.name"
          }
        ]
      },
      { ...deny, paramRef: { name: "allowed", parameterNotFoundAction: "Deny" } }
    )
    await dryRun(422, pods(name), pod())
    await create(`/api/v1/namespaces/${name}/configmaps`, "allowed", { data: { image: "web:2" } })
    await dryRun(403, pods(name), pod())
    await create(pods(name), "a", pod({}, { image: "web:2" }))
    await create(pods(name), "b", pod())
    await both(403, "PATCH", `${pods(name)}/a`, pod())
    await both(422, "DELETE", `${pods(name)}/a`)
  })

  it("warns, and ignores errors on request", async () => {
    const validations = [{ expression: "object.absent == 1" }, { expression: "oldObject != null" }]
    const name = await bind("validating", { failurePolicy: "Ignore", validations }, { validationActions: ["Warn"] })
    expect((await dryRun(201, pods(name), pod())).warning).toContain("failed expression: oldObject != null")
  })

  it("denies a request for an error in an audit annotation, whatever the binding's actions are", async () => {
    const auditAnnotations = [{ key: "team", valueExpression: "string(object.metadata.labels.team)" }]
    const name = await bind("validating", { auditAnnotations }, { validationActions: ["Audit"] })
    await dryRun(422, pods(name), { metadata: { name: "a", labels: { app: "web" } }, ...pod() })
    await dryRun(201, pods(name), { metadata: { name: "a", labels: { team: "web" } }, ...pod() })
  })

  it("validates a TokenRequest", async () => {
    const name = await bind(
      "validating",
      { validations: [{ expression: "object.spec.expirationSeconds < 700" }] },
      deny
    )
    await create(`/api/v1/namespaces/${name}/serviceaccounts`, "a", {})
    await dryRun(422, `/api/v1/namespaces/${name}/serviceaccounts/a/token`, { spec: { expirationSeconds: 900 } })
  })

  const applied = (expression: string) => ({ patchType: "ApplyConfiguration", applyConfiguration: { expression } })
  const patched = (expression: string) => ({ patchType: "JSONPatch", jsonPatch: { expression } })

  it("mutates, and then runs the plugins again", async () => {
    const name = await bind("mutating", {
      reinvocationPolicy: "IfNeeded",
      mutations: [
        applied("Object{spec: Object.spec{containers: [Object.spec.containers{name: 'proxy', image: 'proxy:1'}]}}"),
        applied("Object{metadata: Object.metadata{labels: {'count': string(size(object.spec.containers))}}}"),
        patched("[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]"),
        patched("[JSONPatch{op: 'remove', path: '/metadata/labels'}, JSONPatch{op: 'test', path: '/kind', value: ''}]")
      ]
    })
    await create(`/api/v1/namespaces/${name}/limitranges`, "a", {
      spec: { limits: [{ type: "Container", default: { cpu: "1" } }] }
    })
    expect((await dryRun(201, pods(name), pod())).labels).toEqual({ count: "2", "a/b": "c" })
  })

  it("does not apply to an atomic list", async () => {
    const mutations = [applied("Object{spec: Object.spec{tolerations: []}}")]
    await dryRun(403, pods(await bind("mutating", { reinvocationPolicy: "Never", mutations })), pod())
  })

  it.each(["", "1", "params.a == 1", "variables.a == 1", "request.user == ''", "object.("])(
    "rejects the expression %j",
    (expression) =>
      dryRun(422, `${group}/validatingadmissionpolicies`, {
        spec: { matchConstraints: { resourceRules }, validations: [{ expression }] }
      })
  )
})

describe("devices", () => {
  const group = "/apis/resource.k8s.io/v1"
  const claims = `${group}/namespaces/default/resourceclaims`
  const claim = (devices = {}, exactly = {}) => ({
    spec: { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu", ...exactly } }], ...devices } }
  })
  const opaque = { driver: "a.b", parameters: { sharing: "time" } }
  const slice = (device) => ({
    spec: {
      driver: "a.b",
      nodeName: "a",
      pool: { name: "a", resourceSliceCount: 1 },
      devices: [{ name: "d", ...device }]
    }
  })
  const many = (count, item) => Array.from({ length: count }, (_, index) => item(index))
  const alternative = (index) => ({ name: `a${index}`, deviceClassName: "gpu" })

  it.each([
    [201, claims, claim({ config: [{ requests: ["gpu"], opaque }] })],
    [422, claims, claim({ config: [{ requests: ["nic"], opaque }] })],
    [422, claims, claim({ config: [{ requests: ["gpu", "gpu"], opaque }] })],
    [422, claims, claim({ config: [{}] })],
    [422, claims, claim({ config: [{ opaque: { driver: "a_b", parameters: [] } }] })],
    [422, claims, claim({ config: [{ opaque: { driver: "a.b", parameters: { a: "a".repeat(10_240) } } }] })],
    [422, claims, claim({ constraints: [{ matchAttribute: "a.b/pci-bus" }] })],
    [422, claims, claim({ constraints: [{ matchAttribute: "/bus" }] })],
    [422, claims, claim({ requests: [{ name: "gpu", firstAvailable: many(9, alternative) }] })],
    [422, claims, claim({}, { adminAccess: true })],
    [422, `${group}/namespaces/default/resourceclaimtemplates`, { spec: { metadata: { name: "a" }, ...claim() } }],
    [422, `${group}/namespaces/default/resourceclaimtemplates`, { spec: claim({}, { adminAccess: true }) }],
    [422, `${group}/deviceclasses`, { spec: { config: [{ opaque: { driver: "a.b" } }] } }],
    [422, `${group}/resourceslices`, slice({ attributes: { "pci-bus": { int: 1 } } })],
    [422, `${group}/resourceslices`, slice({ attributes: { model: { string: "a".repeat(65) } } })],
    [422, `${group}/resourceslices`, slice({ attributes: Object.fromEntries(many(33, (i) => [`a${i}`, { int: i }])) })]
  ])("answers object %# with %i", (code, path, body) => dryRun(code, path, body))

  it("allows administrative access in a namespace with its label", async () => {
    await namespace("monitoring", { "resource.kubernetes.io/admin-access": "true" })
    await dryRun(201, `${group}/namespaces/monitoring/resourceclaims`, claim({}, { adminAccess: true }))
  })
})

describe("custom resources", () => {
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
  const text = { type: "string" }
  const int = { type: "integer" }
  const object = (properties: object, rest = {}) => ({ type: "object", properties, ...rest })
  const list = (items: object, type?: string, keys?: Array<string>) => ({
    type: "array",
    items,
    "x-kubernetes-list-type": type,
    "x-kubernetes-list-map-keys": keys
  })
  const ruled = (schema: object, rule: string) => ({ ...schema, "x-kubernetes-validations": [{ rule }] })
  const versionOf = (spec: object, rest = {}) => ({
    name: "v1",
    served: true,
    storage: true,
    subresources: { status: {} },
    schema: { openAPIV3Schema: object({ spec, status: object({ n: int }) }) },
    ...rest
  })
  const definition = (group: string, ...versions: Array<object>) => ({
    metadata: { name: `kettles.${group}` },
    spec: { group, scope: "Cluster", names: { kind: "Kettle", plural: "kettles" }, versions }
  })
  const kettle = (group: string, spec: object) => ({ apiVersion: `${group}/v1`, kind: "Kettle", spec })
  const define = async (group: string, ...versions: Array<object>): Promise<string> => {
    await both(201, "POST", definitions, definition(group, ...versions))
    await simulated.cluster.advance(1_000)
    await both(200, "GET", `/apis/${group}/v1/kettles`)
    return `/apis/${group}/v1/kettles`
  }
  const embedded = {
    type: "object",
    "x-kubernetes-embedded-resource": true,
    "x-kubernetes-preserve-unknown-fields": true
  }

  it.each([
    { ...int, default: "a" },
    { ...int, maximum: 1, default: 2 },
    { ...text, enum: ["a"], default: "b" },
    object({ a: int }, { default: { b: 1 } }),
    object({ a: int }, { required: ["a"], default: {} }),
    object({ a: int }, { additionalProperties: false }),
    { ...list(int), uniqueItems: true },
    list({ $ref: "#/a" }),
    list(int, "map"),
    list(object({ a: int }), "map", ["a", "b"]),
    list(object({ a: int }), "set"),
    list(int, "bag", ["a"]),
    { ...int, anyOf: [int] },
    { ...int, "x-kubernetes-preserve-unknown-fields": false },
    { ...embedded, type: "string" },
    list({}),
    ruled(object({ a: int }), "self.b > 0"),
    ruled(int, "self > 0 &&\nself < 9")
  ])("rejects the schema %j", (spec) => dryRun(422, definitions, definition("a.example", versionOf(spec))))

  it.each([
    { additionalPrinterColumns: [{ name: "a", type: "text", jsonPath: "spec" }] },
    { selectableFields: [{ jsonPath: ".status" }] },
    { deprecationWarning: "old" },
    { name: "1" },
    { storage: false },
    { schema: { openAPIV3Schema: object({ metadata: object({ uid: text }) }, { anyOf: [{ properties: { b: {} } }] }) } }
  ])("rejects the version %j", (rest) => dryRun(422, definitions, definition("a.example", versionOf(int, rest))))

  it("rejects an unapproved group", () => dryRun(422, definitions, definition("a.k8s.io", versionOf(int))))

  const rows = readFileSync(packageFile("traces/fixtures/api/cel.tsv"), "utf8").trim().split("\n").slice(1)
  it.each(rows.map((row) => row.split("\t")))("gives %s for the rule %s", (result, rule) => {
    // A rule is evaluated on its field's default.
    const spec = ruled(result === "invalid" ? int : { ...int, default: 1 }, rule)
    return dryRun(result === "true" ? 201 : 422, definitions, definition("a.example", versionOf(spec)))
  })

  it("validates embedded objects, alternatives and formats", async () => {
    const path = await define(
      "b.example",
      versionOf(
        object({
          embedded,

          span: ruled({ ...text, format: "duration" }, "self == duration('48h')"),
          filled: list({ ...int, default: 1 }),
          either: object({ a: int, b: int }, { oneOf: [{ required: ["a"] }, { required: ["b"] }] })
        })
      )
    )
    const type = { apiVersion: "v1", kind: "A" }
    await dryRun(
      201,
      path,
      kettle("b.example", { embedded: { ...type, metadata: { colour: 1 } }, span: "2d", filled: [null] })
    )
    for (const spec of [
      { embedded: { a: 1 } },
      { embedded: { ...type, metadata: { labels: { a: "!" } } } },
      { span: "soon" },
      { either: {} }
    ]) {
      await dryRun(422, path, kettle("b.example", spec))
    }
  })

  it("reads and ratchets an object by its changed definition", async () => {
    const path = await define("c.example", versionOf(object({ n: int, tags: list(text), gone: int })))
    await create(path, "a", kettle("c.example", { n: 9, tags: ["a", "a"], gone: 1 }))
    const tighter = object(
      { n: { ...int, maximum: 5 }, tags: list(text, "set"), colour: { ...text, default: "red" }, size: int },
      { required: ["size"] }
    )
    await both(
      200,
      "PATCH",
      `${definitions}/kettles.c.example`,
      definition(
        "c.example",
        versionOf(tighter, { selectableFields: [{ jsonPath: ".spec.colour" }] }),
        versionOf(object({ n: int, other: { ...int, default: 1 } }), {
          name: "v1beta1",
          storage: false,
          deprecated: true
        })
      )
    )
    await simulated.cluster.advance(1_000)
    expect((await both(200, "GET", `${path}/a`)).spec).toEqual({ n: 9, tags: ["a", "a"], colour: "red" })
    expect((await both(200, "GET", "/apis/c.example/v1beta1/kettles/a")).warning).toContain("is deprecated; use")
    expect((await both(200, "GET", `${path}?fieldSelector=spec.colour=red`)).items).toEqual(["a"])
    expect((await both(200, "GET", `${path}?fieldSelector=spec.colour!=red`)).items).toEqual([])
    await both(400, "GET", `${path}?fieldSelector=spec.n=9`)
    await both(200, "PATCH", `${path}/a/status`, { status: { n: 1 } })
    await both(200, "PATCH", `${path}/a`, { metadata: { labels: { a: "b" } } })
    await both(422, "PATCH", `${path}/a`, { spec: { n: 8 } })
    await both(200, "PATCH", `${path}/a`, { spec: { size: 1 } })
  })
})

it("violates no property", async () => expect((await simulated.finish()).result.all).toEqual([]))
