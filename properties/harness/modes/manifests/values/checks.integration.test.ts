/** Each check of --vary-values, with a template that has the mistake and one that does not. */
import { expect, it } from "vitest"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { itUnlessSampled } from "#properties/testing/sample.ts"

const findingsFor = async (values: string, template: string, runs = 12) => {
  enterFileTree({
    "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
    "chart/values.yaml": values,
    "chart/templates/all.yaml": template
  })
  const { stderr, stdout } = await inProcess(
    ..."check -f chart --vary-values --jobs 1 --json --runs".split(" "),
    `${runs}`
  )
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout).findings
}

const object = (apiVersion: string, kind: string, name: string, body = ""): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${body}\n`
const map = (name: string, body = ""): string => object("v1", "ConfigMap", name, body)
const deployment = ({ spec = "", container = "", pod = "" }): string =>
  object(
    "apps/v1",
    "Deployment",
    "web",
    `spec:
  ${spec}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      ${pod}
      containers: [{name: main, image: shop, ${container}}]`
  )
const service = object("v1", "Service", "web", "  labels: {app: web}\nspec: {ports: [{name: http, port: 80}]}")
const labelled = "  labels: {{ toJson .Values.labels }}"
const restricted = "securityContext: {allowPrivilegeEscalation: false}"
const rbac = "rbac.authorization.k8s.io"

const cases = [
  {
    name: "a label that is not quoted",
    id: "values.accepted",
    isViolation: true,
    values: "podLabels: {}",
    template: (value: string) =>
      deployment({}).replace(
        "{labels: {app: web}}",
        `{labels: {app: web{{ range $k, $v := .Values.podLabels }}, {{ $k }}: {{ ${value} }}{{ end }} }}`
      ),
    wrong: "$v",
    right: "quote $v"
  },
  {
    name: ".Values inside a loop over a list without an example",
    id: "values.renders",
    values: "users: []\nrealm: a",
    template: (root: string) =>
      `{{ range .Values.users }}\n${map("{{ .name }}", `data: {a: {{ ${root}.Values.realm }} }`)}{{ end }}`,
    wrong: "",
    right: "$"
  },
  {
    name: "an address that is split at its first colon",
    id: "values.accepted",
    values: 'listeners: [{address: "0.0.0.0:80"}]',
    template: (port: string) =>
      object(
        "v1",
        "Service",
        "web",
        `spec:\n  ports:{{ range .Values.listeners }}\n  - port: {{ splitList ":" .address | ${port} }}{{ end }}`
      ),
    wrong: "rest | first",
    right: "last"
  },
  {
    name: "a key that no template reads",
    id: "values.unused",
    values: "log: {level: info}",
    template: (level: string) => `{{ with .Values.log }}\n${map("a", `data: {level: ${level} }`)}{{ end }}`,
    wrong: "info",
    right: "{{ .level }}"
  },
  {
    name: "a condition that tests the mapping of a switch",
    id: "values.ignored-switch",
    values: "cache: {enabled: false}",
    template: (test: string) =>
      `${map("a", 'data: {a: "{{ .Values.cache.enabled }}"}')}{{ if .Values.${test} }}\n${map("b")}{{ end }}`,
    wrong: "cache",
    right: "cache.enabled"
  },
  {
    name: "labels that one object lacks",
    id: "values.partly-applied",
    values: "labels: {}",
    template: (last: string) => ["a", "b", "c"].map((name) => map(name, labelled)).join("") + map("d", last),
    wrong: "",
    right: labelled
  },
  {
    name: "a container without the securityContext of its neighbour",
    id: "values.security-context",
    template: (context: string) =>
      deployment({ container: restricted, pod: `initContainers: [{name: a, image: a, ${context}}]` }),
    wrong: "",
    right: restricted
  },
  {
    name: "replicas beside an autoscaler",
    id: "values.autoscaled-replicas",
    template: (spec: string) =>
      deployment({ spec }) +
      object(
        "autoscaling/v2",
        "HorizontalPodAutoscaler",
        "web",
        "spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}"
      ),
    wrong: "replicas: 1",
    right: ""
  },
  {
    name: "a key that the ConfigMap lacks",
    id: "values.reference",
    template: (key: string) =>
      map("a", "data: {url: a}") +
      object(
        "batch/v1",
        "CronJob",
        "a",
        `spec: {schedule: "@yearly", jobTemplate: {spec: {template: {spec: {restartPolicy: Never,
        containers: [{name: a, image: a, env: [{name: A, valueFrom: {configMapKeyRef: {name: a, key: ${key}}}}]}]}}}}}`
      ),
    wrong: "uri",
    right: "url"
  },
  {
    name: "a binding of another ServiceAccount",
    id: "values.reference",
    template: (name: string) =>
      object("v1", "ServiceAccount", "web") +
      object(
        `${rbac}/v1`,
        "RoleBinding",
        "a",
        `roleRef: {apiGroup: ${rbac}, kind: ClusterRole, name: view}\nsubjects: [{kind: ServiceAccount, name: ${name}}]`
      ),
    wrong: "shop",
    right: "web"
  },
  {
    name: "a monitor of a port that the Service lacks",
    id: "values.reference",
    template: (port: string) =>
      service +
      object(
        "monitoring.coreos.com/v1",
        "ServiceMonitor",
        "a",
        `spec: {selector: {matchLabels: {app: web}}, endpoints: [{port: ${port}}]}`
      ),
    wrong: "metrics",
    right: "http"
  },
  {
    name: "a route to a port that the Service lacks",
    id: "values.reference",
    template: (port: string) =>
      service +
      object(
        "gateway.networking.k8s.io/v1",
        "GRPCRoute",
        "a",
        `spec: {rules: [{backendRefs: [{name: web, port: ${port}}]}]}`
      ),
    wrong: "81",
    right: "80"
  },
  {
    name: "a repeated key",
    id: "values.repeated-key",
    template: (key: string) => map("a", `data:\n  a: b\n  ${key}: c`),
    wrong: "a",
    right: "b"
  },
  {
    name: "a field in the wrong mapping, whatever the type of its value",
    id: "values.accepted",
    isViolation: true,
    values: "minReadySeconds:",
    template: (place: string) =>
      deployment({ [place]: "{{ with .Values.minReadySeconds }}minReadySeconds: {{ . }}{{ end }}" }),
    wrong: "pod",
    right: "spec"
  },
  {
    name: "a template that cannot be parsed",
    id: "values.renders",
    isViolation: true,
    template: (ending: string) => map("a", ending),
    wrong: "{{ end }}",
    right: ""
  },
  {
    name: "a removed kind behind a switch",
    id: "values.accepted",
    values: "policy: false",
    template: (kind: string) => `{{ if .Values.policy }}\n${kind}{{ end }}`,
    wrong: object("policy/v1beta1", "PodSecurityPolicy", "a"),
    right: map("a")
  },
  {
    name: "a removed API version behind a switch",
    id: "values.accepted",
    isViolation: true,
    values: "budget: false",
    template: (version: string) =>
      `{{ if .Values.budget }}\n${object(`policy/${version}`, "PodDisruptionBudget", "web", "spec: {selector: {}}")}{{
        end }}\n${deployment({})}`,
    wrong: "v1beta1",
    right: "v1"
  },
  {
    name: "a crash for lack of an object that only a cluster has",
    id: "values.renders",
    values: "reuse: false",
    template: (fallback: string) =>
      map("a", `{{ if .Values.reuse }}data: {a: "{{ (lookup "v1" "Secret" "a" "a"${fallback}).data.a }}"}{{ end }}`),
    wrong: "",
    right: ' | default (dict "data" dict)'
  }
]

it.each(cases)("finds $name", async ({ id, isViolation = false, template, values = "{}", wrong }) => {
  expect(await findingsFor(values, template(wrong))).toMatchObject([{ id, isViolation }])
})

it.each(cases)("finds nothing without $name", async ({ right, template, values = "{}" }) => {
  expect(await findingsFor(values, template(right))).toEqual([])
})

itUnlessSampled("finds three settings among forty, past a refused one and a required value", async () => {
  const names = Array.from({ length: 40 }, (_, index) => `k${index}`)
  const entries = names.map((name) => `  ${name}: "{{ .Values.${name} }}"`).join("\n")
  const template = `{{ if .Values.k1 }}{{ fail "unsupported" }}{{ end }}
{{ if .Values.k7 }}# {{ required "it needs a token" .Values.token }}{{ end }}
${map("a", `data:\n${entries}`)}
{{ if eq (print .Values.k7 "," .Values.k19 "," .Values.k33) "true,true,true" }}immutable: always{{ end }}`
  const findings = await findingsFor(`token: ""\n${names.map((name) => `${name}: false`).join("\n")}`, template, 200)
  expect(findings).toMatchObject([{ id: "values.accepted" }])
  expect(findings[0].values.match(/\w+(?==)/g).toSorted()).toEqual(["k19", "k33", "k7", "token"])
})

it("two objects are not taken for one because a random name has a stand-in", async () => {
  expect(await findingsFor("{}", `{{ range until 2 }}\n${map("a-{{ randAlpha 9 | lower }}")}{{ end }}`)).toEqual([])
})
