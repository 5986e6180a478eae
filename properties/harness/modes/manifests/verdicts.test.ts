/** Inputs on which a verdict is easily wrong. Each broken one stands beside a correct one. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { parseManifests } from "#harness/manifests/render.ts"
import { OutputDirectory } from "#harness/report/output-directory.ts"
import { resilienceText } from "#harness/report/resilience-text.ts"
import { escapeControls } from "#harness/report/terminal.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import {
  annotated,
  checkObjects,
  manifest,
  service,
  workload,
  writeObjects
} from "#properties/testing/manifest-check.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { suppliedFor } from "#harness/manifests/application/supplied.ts"
import { runTrial } from "#harness/manifests/application/trial.ts"

const directory = copyOfCases("verdicts")

it.each(casesOf("verdicts"))("$name", async ({ args, codes, output }) => {
  const faults = args[0] === "check" && !args.includes("--faults") ? ["--faults", "none"] : []
  const { status, stderr, stdout } = await inDirectory(directory, ...args, ...faults)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})

const claim = manifest("v1", "PersistentVolumeClaim", "data", {
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } }
})
const mounting = (claimName) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] })
const mount = { volumeMounts: [{ name: "data", mountPath: "/data" }] }
const reading = (name) => ({ container: { envFrom: [{ secretRef: { name } }] } })

const checkOn = async (cluster, objects, ...flags) => {
  const folder = newDirectory()
  const files = [
    "-f",
    writeObjects(join(folder, "app.yaml"), objects),
    "--cluster",
    writeObjects(join(folder, "c.yaml"), [cluster])
  ]
  return inProcess(
    "check",
    ...files,
    ..."--runs 0 --jobs 1 --faults none --shrink-seconds 0 --out".split(" "),
    folder,
    ...flags
  )
}

it("names the ports that a NetworkPolicy closes, and no others", async () => {
  const ports = [80, 81].map((port) => ({ name: `p${port}`, port }))
  const front = manifest("v1", "Service", "web", { selector: { app: "web" }, ports })
  const notChecked = async (...open) => {
    const ingress = [{ ports: open.map((port) => ({ port })) }]
    const policy = manifest("networking.k8s.io/v1", "NetworkPolicy", "web", { podSelector: {}, ingress })
    return (await checkOn({ nodes: 1 }, [workload("web"), front, policy])).stdout.match(/^Not checked.*/m)?.[0]
  }
  expect(await notChecked(80)).toMatch(/close to every client: Service default\/web:81$/)
  expect(await notChecked(80, 81)).toBeUndefined()
})

describe("placement", () => {
  const job = (pod) => {
    const containers = [{ name: "main", image: "busybox", ...mount }]
    const template = { spec: { restartPolicy: "Never", containers, ...mounting("data"), ...pod } }
    return annotated(manifest("batch/v1", "Job", "backup", { template }), { "helm.sh/hook": "pre-upgrade" })
  }
  const owner = workload("web", { pod: mounting("data"), container: mount, spec: { strategy: { type: "Recreate" } } })

  it("runs a Job on another node than the pod whose claim it shares", async () => {
    const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } }
    const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }
    expect((await checkObjects(directory, [claim, owner, job({})])).failed).toEqual(["app.job-ends backup"])
    expect((await checkObjects(directory, [claim, owner, job({ affinity })])).verdict).toBe("held")
  })

  it("is inconclusive if a pod that had to move found no room", async () => {
    const web = workload("web", {
      pod: mounting("data"),
      container: { ...mount, resources: { requests: { cpu: "1" } } }
    })
    const nodes = [
      { name: "large", count: 1, cpu: 4 },
      { name: "small", count: 1, cpu: "500m" }
    ]
    const { status, stdout } = await checkOn(
      { zones: 1, nodes },
      [claim, web],
      "--skip",
      "app.drain-finishes",
      "--only",
      "app.rollout-finishes"
    )
    expect(stdout).toContain("to another node did not take place")
    expect(status).toBe(5)
  })
})

it("a node with 1Gi of memory is under no pressure", async () => {
  expect((await checkOn({ zones: 1, nodes: [{ count: 2, memory: "900Mi" }] }, [workload("web")])).status).toBe(0)
})

it("a cluster description can limit the volumes of a node", async () => {
  const file = writeObjects(join(directory, "limit.yaml"), [{ volumesPerNode: 3 }])
  const { stdout } = await inDirectory(directory, "check", "-f", "volume-limit.yaml", "--cluster", file, "--jobs", "1")
  expect(stdout).toContain("exceed max volume count")
})

it("the corrected inputs get no warning, and their pods get the declared keys", () => {
  const corrected = (name, from, to) =>
    prepare(parseManifests(readFileSync(join(directory, `${name}.yaml`), "utf8").replace(from, to)))
  expect(corrected("declared-never", "Merge", "Owner").warnings).toEqual([])
  expect(corrected("probe-port", "port: 8081", "port: 3000").warnings).toEqual([])
  expect(corrected("rollout-service", "web-active", "web").warnings).toEqual([])
  const secret = corrected("declared-key", "", "").application.objects.find(({ kind }) => kind === "Secret")
  expect(secret).toMatchObject({ data: { password: "" } })
})

it("a listener takes a route whose hostname and protocol match", async () => {
  const objects = (from, to) =>
    parseManifests(
      readFileSync(join(directory, "listener.yaml"), "utf8").replace("store", "shop").replace(from, to)
    ).map(({ object }) => object)
  expect((await checkObjects(directory, objects("", ""))).verdict).toBe("held")
  expect((await checkObjects(directory, objects("protocol: HTTP", "protocol: TCP"))).failed).toEqual([
    "app.route-resolves web"
  ])
})

it("a ScaledObject's misspelt target is a warning", () => {
  const scaled = manifest("keda.sh/v1alpha1", "ScaledObject", "web", { scaleTargetRef: { name: "wbe" } })
  const { warnings } = prepare(
    parseManifests([workload("web"), scaled].map((object) => JSON.stringify(object)).join(""))
  )
  expect(warnings).toMatchObject([{ id: "manifest.autoscaler-target", subject: "ScaledObject default/web" }])
})

describe("one cause is one finding", () => {
  it("for an absent Secret", async () => {
    const objects = [workload("a", reading("db")), workload("b", reading("db")), workload("c", reading("mail"))]
    expect((await checkObjects(directory, objects)).failed).toEqual(["app.pod-ready a", "app.pod-ready c"])
  })

  it("for a webhook that blocks its own pods", async () => {
    const rules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }]
    const clientConfig = { service: { name: "hook", namespace: "default", port: 80 } }
    const webhooks = [
      { name: "pods.example.com", rules, clientConfig, sideEffects: "None", admissionReviewVersions: ["v1"] }
    ]
    const configuration = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: "hook" },
      webhooks
    }
    const objects = [workload("hook"), service("hook"), workload("a"), workload("b"), configuration]
    expect((await checkObjects(directory, objects)).failed).toHaveLength(1)
  })
})

it("no line of output is a command for a CI runner, and JSON keeps its value", () => {
  const text = "a\n  ::stop-commands::x ##[error]y ##vso[task.complete] a::b"
  expect(escapeControls(text)).toBe(
    String.raw`a${"\n"}  \u003a:stop-commands::x \u0023#[error]y \u0023#vso[task.complete] a::b`
  )
  expect(JSON.parse(escapeControls(JSON.stringify(text)))).toBe(text)
})

it("two commands at one time get different names in one directory", () => {
  const out = newDirectory()
  const [first, second] = [new OutputDirectory(out, "manifests"), new OutputDirectory(out, "manifests")]
  expect([first, second].map((one) => one.pathsFor("a").trace)).toEqual([
    join(out, "a.ndjson"),
    join(out, "a-2.ndjson")
  ])
  first.close()
  expect(new OutputDirectory(out, "manifests").pathsFor("a").trace).toBe(join(out, "a.ndjson"))
})

it("the table of 50 workloads fits a terminal", () => {
  const columns = ["rollout", "re-apply", "drain", "lost node", "lost zone", "all restart", "upgrade", "rollback"]
  const rows = Array.from({ length: 50 }, (_, index) => ({
    label: `Deployment ${"long-".repeat(12)}${index}`,
    cells: columns.map(() => ({ text: index === 7 ? "1/1, stuck" : `0/1, ${index} min`, harm: "outage", trace: "t" }))
  }))
  const lines = resilienceText({ columns, notes: [], rows }, false).split("\n")
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(120)
  expect(lines.length).toBeLessThan(24)
  expect(lines.join("\n")).toMatch(/-0 \(\+48\)\n.*\n.*\n.*-7\n +1\/1 .*\n +stuck/)
})

it("a long list in brackets is refused", () => {
  expect(() => parseManifests(`a: [${"b,".repeat(600_000)}]`)).toThrow("more entries in brackets")
})

it("no storage call fails in a run without a fault", () => {
  const claims = Array.from({ length: 40 }, (_, index) => ({ ...claim, metadata: { name: `data-${index}` } }))
  const volumes = claims.map(({ metadata: { name } }) => ({ name, persistentVolumeClaim: { claimName: name } }))
  const text = [...claims, workload("web", { pod: { volumes } })].map((object) => JSON.stringify(object)).join("")
  const lastAttachment_ms = (hasControllers) => {
    const { application } = prepare(parseManifests(text), { cluster: { nodes: 1 }, hasControllers })
    const records = []
    runTrial(withSimpleControlPlane(runInputFor(application, [], 1), {}), { record: (record) => records.push(record) })
    return records.findLast(({ event }) => event.type === "volume.attached").at_ms
  }
  // The cluster of a user's controller keeps its failures, and the calls that are repeated take longer.
  expect(lastAttachment_ms(false)).toBeLessThan(lastAttachment_ms(true))
})

it("an object with an impossible name is not assumed to come from a release that was not rendered", () => {
  const assumed = (name) => {
    const web = workload("web", { pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }] } })
    return suppliedFor([web], [], {}, false, () => true).objects.length
  }
  expect([assumed("data"), assumed("{{ .Release.Name }}")]).toEqual([1, 0])
})
