import { expect, it } from "vitest"
import { fieldReferences } from "#model/objects/fields/references.ts"
import schemas from "#model/objects/schemas.json" with { type: "json" }
import { drainFlagNotes } from "#harness/modes/manifests/drain-flags.ts"
import { idlePartWarnings } from "#harness/manifests/application/idle-parts.ts"

const object = (apiVersion, kind, name, fields) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  ...fields
})
const app = (name) => ({ matchLabels: { app: name } })
const workload = (kind, name, pod = {}, spec = {}, label = name) => {
  const template = { metadata: { labels: { app: label } }, spec: { containers: [{ name: "main" }], ...pod } }
  return object("apps/v1", kind, name, { spec: { selector: app(label), template, ...spec } })
}
const web = (pod) => workload("Deployment", "web", pod)
const policy = (spec) => object("networking.k8s.io/v1", "NetworkPolicy", "a", { spec })
const binding = (role, account) => [
  object("rbac.authorization.k8s.io/v1", "Role", "web"),
  object("v1", "ServiceAccount", "web"),
  object("rbac.authorization.k8s.io/v1", "RoleBinding", "a", {
    roleRef: { kind: "Role", name: role },
    subjects: [
      { kind: "ServiceAccount", name: account },
      { kind: "Group", name: "staff" }
    ]
  })
]
const mounting = (name) => ({ containers: [{ name: "main", volumeMounts: [{ name }] }] })
const claim = object("v1", "PersistentVolumeClaim", "web")
const preferring = (term) => ({
  affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }] } }
})
const idsOf = (objects) => idlePartWarnings(objects, () => false).map(({ id }) => id)

it.each([
  ["empty-selector", (name) => [web(preferring({ labelSelector: app(name) }))]],
  ["empty-selector", (name) => [web({ topologySpreadConstraints: [{ labelSelector: app(name) }] })]],
  ["empty-selector", (name) => [web(), policy({ podSelector: app(name) })]],
  ["empty-selector", (name) => [web(), policy({ podSelector: {}, ingress: [{ from: [{ podSelector: app(name) }] }] })]],
  ["unknown-name", (name) => binding(name, "web")],
  ["unknown-name", (name) => binding("web", name)],
  [
    "unknown-name",
    (name) => [object("v1", "Service", "web"), workload("StatefulSet", "db", {}, { serviceName: name, replicas: 2 })]
  ],
  [
    "unmounted-claim",
    (name) => [claim, web({ ...mounting("a"), volumes: [{ name: "a", persistentVolumeClaim: { claimName: name } }] })]
  ],
  [
    "unmounted-claim",
    (name) => [
      claim,
      web({ ...mounting(name), volumes: [{ name: "web", persistentVolumeClaim: { claimName: "web" } }] })
    ]
  ],
  ["unmounted-claim", (name) => [workload("StatefulSet", "db", mounting(name), { volumeClaimTemplates: [claim] })]],
  ["selector-overlap", (name) => [workload("Deployment", "wbe"), workload("Deployment", "other", {}, {}, name)]]
])("%s is a warning only with the wrong name (%#)", (id, objectsWith) => {
  expect(idsOf(objectsWith("web"))).toEqual([])
  expect(idsOf(objectsWith("wbe"))).toEqual([`manifest.${id}`])
})

it("takes a peer and a term of another namespace as pods of another application", () => {
  const peers = policy({ podSelector: {}, ingress: [{ from: [{ podSelector: app("monitoring") }] }] })
  expect(idsOf([web(preferring({ labelSelector: app("db"), namespaces: ["bank"] })), peers])).toEqual([])
})

it("has a row for each label selector of the schemas", () => {
  const selectors = Object.entries(schemas).flatMap(([name, { properties = {} }]) =>
    Object.entries(properties)
      .filter(([, schema]) => JSON.stringify(schema).includes('.LabelSelector"'))
      .map(([field]) => `${name.split(".").at(-1)}.${field}`)
  )
  expect(selectors.length).toBeGreaterThan(15)
  expect(selectors.filter((name) => !(name in fieldReferences))).toEqual([])
})

it("names the flags of kubectl drain that the pods need", () => {
  const scratch = { volumes: [{ name: "a", emptyDir: {} }] }
  const flagsOf = (...objects) => drainFlagNotes(objects).map((note) => /--[\w-]+/.exec(note)[0])
  expect(flagsOf(web())).toEqual([])
  expect(flagsOf(workload("DaemonSet", "agent", scratch))).toEqual(["--ignore-daemonsets"])
  expect(flagsOf(web(scratch), object("v1", "Pod", "a", { spec: {} }))).toEqual(["--delete-emptydir-data", "--force"])
})
