import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { ControllerLog } from "#harness/modes/controller/trials/log.ts"
import { findController, withValidImages } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import {
  environmentOf,
  withoutFiles,
  withoutOverridden
} from "#harness/modes/controller/trials/shipped/pod-environment.ts"
import { PodFiles } from "#harness/modes/controller/trials/shipped/pod-files.ts"
import { filesOfOtherContainers, missingDefinitions } from "#harness/modes/controller/trials/shipped/start-problems.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const root = newDirectory()
afterAll(() => rmSync(root, { recursive: true }))

const container = {
  name: "manager",
  command: ["/manager", "run"],
  args: ["--config=/etc/app/app.yaml", "--level", "$(LEVEL)", "--elect"],
  resources: { limits: { cpu: "1500m" } },
  envFrom: [{ configMapRef: { name: "settings" } }],
  env: [
    { name: "APP", valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } } },
    { name: "CPUS", valueFrom: { resourceFieldRef: { resource: "limits.cpu" } } },
    { name: "PIN", valueFrom: { secretKeyRef: { name: "login", key: "pin" } } },
    { name: "KUBECONFIG", value: "/home/someone/.kube/config" }
  ],
  volumeMounts: [
    { name: "settings", mountPath: "/etc/app/app.yaml", subPath: "LEVEL" },
    { name: "login", mountPath: "/../../plimsoll-login" }
  ]
}
const volumes = [
  { name: "settings", configMap: { name: "settings" } },
  { name: "login", secret: { secretName: "login" } }
]
const contextWith = (pin) => ({
  container,
  pod: { metadata: { name: "pod-1", labels: { app: "web" } }, spec: { containers: [container], volumes } },
  find: (resource) =>
    resource === "secrets"
      ? { kind: "Secret", data: { pin: btoa(pin) } }
      : { kind: "ConfigMap", data: { LEVEL: "debug" } }
})

it("gives the pod's arguments and variables, but no way to another cluster", () => {
  const { args, variables } = environmentOf(contextWith("1234"))
  expect(args).toEqual(["run", "--config=/etc/app/app.yaml", "--level", "debug", "--elect"])
  expect(variables).toEqual({ HOSTNAME: "pod-1", LEVEL: "debug", APP: "web", CPUS: "2", PIN: "1234" })
  expect(withoutOverridden(args, ["./manager", "run", "--level=info", "-elect=false"])).toEqual([args[1]])
})

it("leaves out the flags for a file that an init container would have written", () => {
  const volumeMounts = [{ name: "shared", mountPath: "/shared" }]
  const args = ["--roots=/shared/roots", "--list", "/shared/list", "--socket=/shared/socket", "--key=/etc/key"]
  const spec = { initContainers: [{ volumeMounts }], containers: [{ name: "manager", args, volumeMounts }] }
  const log = ["/shared/roots", "/shared/list", "/etc/key"].map((path) => `open ${path}: no such file or directory`)
  const files = filesOfOtherContainers({ log }, { workload: { spec: { template: { spec } } }, container: "manager" })
  expect(withoutFiles({ args, variables: { ROOTS: "/shared/roots" } }, files)).toEqual({
    args: ["--socket=/shared/socket", "--key=/etc/key"],
    variables: {}
  })
})

it("writes the volumes below its own directory, and follows a change", () => {
  const files = new PodFiles(root)
  const account = { token: "t", "ca.crt": "c", namespace: "system" }
  const read = (path) => readFileSync(join(root, path), "utf8")
  files.update(contextWith("1234"), account)
  files.update(contextWith("5678"), account)
  expect([read("etc/app/app.yaml"), read("plimsoll-login/pin")]).toEqual(["debug", "5678"])
  expect(read("var/run/secrets/kubernetes.io/serviceaccount/namespace")).toBe("system")
  expect(files.relocated("--config=/etc/app/app.yaml,/etc/hosts")).toBe(`--config=${root}/etc/app/app.yaml,/etc/hosts`)
})

const deployment = (name, containers = [{ name: "main" }]) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name, namespace: "system" },
  spec: { template: { spec: { serviceAccountName: name, containers } } }
})
const binding = (name) => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name },
  roleRef: { kind: "ClusterRole", name: "view" },
  subjects: [{ kind: "ServiceAccount", name, namespace: "system" }]
})

it("takes the Deployment with a role, and asks if there are several", () => {
  const find = (objects, name) => findController(objects, { name, isAdministrator: false })
  const proxied = deployment("a", [{ name: "kube-rbac-proxy" }, { name: "main" }])
  expect(find([deployment("web")])).toBeUndefined()
  expect(find([deployment("web"), proxied, binding("a")])).toMatchObject({ account: "a", container: "main" })
  const two = [proxied, binding("a"), deployment("b"), binding("b")]
  expect(() => find(two)).toThrow("choose the controller's Deployment with --deployment: a, b")
  expect(find(two, "b").account).toBe("b")
  expect(() => find(two, "c")).toThrow("--deployment c: there is no such Deployment; expected a, b")
})

it("defines the kinds of other projects that a controller could not find", () => {
  const missing = (kind, version) => `"error":"no matches for kind \\"${kind}\\" in version \\"${version}\\""`
  const log = [missing("ServiceMonitor", "monitoring.coreos.com/v1"), missing("Ingress", "networking.k8s.io/v1beta1")]
  expect(missingDefinitions({ log }).map(({ metadata }) => metadata.name)).toEqual([
    "servicemonitors.monitoring.coreos.com"
  ])
})

it("finds a recovered panic and its place, and takes a conflict for no error", () => {
  const log = new ControllerLog({ now_ms: () => 0 })
  expect(log.add('ERROR Reconciler error {"error": "the object has been modified"}')).toBe(false)
  expect(log.hasErrorSince(0)).toBe(false)
  expect(log.add('E0101 00:00:00.0 1 panic.go:1] "Observed a panic" panic="assignment to entry in nil map"')).toBe(true)
  for (const path of ["/go/src/runtime/panic.go:792", "/mod/k8s.io/client-go@v0.36.0/a.go:3", "/app/sync.go:52"]) {
    log.add(`\t${path} +0x1`)
  }
  expect(log.takePanic()).toEqual({ message: "assignment to entry in nil map, in sync.go:52", field: "sync.go:52" })
})

it("replaces only the images that a build would fill in", () => {
  const deployment = (...images) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "operator" },
    spec: { template: { spec: { containers: images.map((image) => ({ image })) } } }
  })
  expect(withValidImages(deployment("ko://example.com/cmd", "${IMG}", "proxy:1"))).toEqual(
    deployment("controller:latest", "controller:latest", "proxy:1")
  )
})
