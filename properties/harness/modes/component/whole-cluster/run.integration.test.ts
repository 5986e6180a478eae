/** `check --kubeconfig` on a served cluster, and a sample on Kubernetes. The tests mostly wait. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:http"
import { text } from "node:stream/consumers"
import { expect, it, onTestFinished, vi } from "vitest"
import { partsOf } from "#harness/bugs/catalogue.ts"
import { inProcess, launcher, newDirectory } from "#properties/testing/cli.ts"
import { ControlPlane } from "#properties/testing/control-plane.ts"
import { served } from "#properties/testing/served.ts"

const lowersParallelism = "job-6a9ab8"
const bindsPod = "scheduler-b69f81"
const preempts = "scheduler-176024"
const removesTaints = "scheduler-fd870f"

const scratch = () => {
  const directory = newDirectory()
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}
const serve = async (parts) => {
  const session = await served({ properties: [], parts })
  onTestFinished(() => session.finish().finally(session.remove))
  const namesOf = (resource) => [...session.cluster.committed(resource).keys()]
  const made = () => ["namespaces", "nodes", "pods"].flatMap(namesOf).filter((name) => name.startsWith("plimsoll-"))
  return { ...session, made }
}
const check = (kubeconfig, ...words) => inProcess("check", "--kubeconfig", kubeconfig, "--out", scratch(), ...words)
const choosing = (...names) => names.flatMap((name) => ["--case", name])

it("a correct cluster is left as it was, and gets no Node without the flag", async () => {
  const { kubeconfig, made } = await serve()
  const { status, stdout } = await check(kubeconfig(), ...choosing(lowersParallelism, bindsPod))
  expect(stdout).toMatch(/^Cases +1 of 2 cases passed; 1 skipped/m)
  expect(stdout).toContain("skipped 1 case: it creates cluster-scoped objects")
  expect([status, made()]).toEqual([5, []])
})

it("a requested group of which no case is played makes the verdict inconclusive", async () => {
  const { kubeconfig } = await serve()
  for (const group of ["taints", "restarts"]) {
    const { status, stdout } = await check(kubeconfig(), ...choosing(group, "job-63119a"))
    expect([status, stdout]).toEqual([5, expect.stringContaining(`inconclusive: no case of --case ${group} was`)])
  }
  expect((await check(kubeconfig(), ...choosing("job-63119a"))).status).toBe(0)
})

it("a planted bug fails its case, and the report names the step", async () => {
  const { kubeconfig, made } = await serve(partsOf("CTL-04"))
  const { status, stdout } = await check(kubeconfig(), ...choosing(lowersParallelism))
  expect(stdout).toMatch(/Required +job\.\S+: /)
  expect(stdout).toMatch(/ job\.\S+: 1 failed, 0 passed/)
  expect([status, made()]).toEqual([2, []])
})

it("a cluster with other workloads is refused before any write, unless the flag allows it", async () => {
  const { cluster, kubeconfig, send } = await serve()
  const spec = { selector: { app: "shop" }, replicas: 0 }
  const template = { metadata: { labels: spec.selector }, spec: { containers: [{ name: "main", image: "web" }] } }
  const body = { metadata: { name: "shop" }, spec: { ...spec, template } }
  const headers = { "content-type": "application/json" }
  await send("POST", "/api/v1/namespaces/default/replicationcontrollers", { body, headers })
  const refused = await check(kubeconfig(), ...choosing("account-1ad222"))
  expect([refused.status, refused.stderr]).toEqual([64, expect.stringContaining("replicationcontrollers default/shop")])
  const allowed = await check(kubeconfig(), "--allow-other-workloads", ...choosing("account-1ad222"))
  expect([allowed.status, cluster.committed("replicationcontrollers").size]).toEqual([0, 1])
})

it("an empty --kubeconfig does not select the default one", async () => {
  const { cluster, kubeconfig } = await serve()
  vi.stubEnv("KUBECONFIG", kubeconfig())
  onTestFinished(() => vi.unstubAllEnvs())
  const { status } = await check("", ...choosing("account-1ad222"))
  expect([status, cluster.requests]).toEqual([64, 0])
})

it("Ctrl-C removes the namespaces and the Nodes, and the verdict is inconclusive", async () => {
  const { kubeconfig, made } = await serve()
  const flags = ["--kubeconfig", kubeconfig(), "--out", scratch(), "--allow-cluster-scoped", ...choosing("taints")]
  const child = spawn(process.execPath, [launcher, "check", ...flags], { stdio: ["ignore", "pipe", "ignore"] })
  onTestFinished(() => child.kill("SIGKILL"))
  const ended = Promise.all([text(child.stdout), once(child, "exit")])
  await expect.poll(() => made().some((name) => name.endsWith("-a")), { timeout: 120_000 }).toBe(true)
  child.kill("SIGINT")
  const [stdout, [status]] = await ended
  expect(stdout).toContain("the check was interrupted")
  expect([status, made()]).toEqual([5, []])
})

it("a killed check's objects are not the user's, and clean-up removes them with their finalizers", async () => {
  const { cluster, kubeconfig, made, send } = await serve()
  const post = (path, body) =>
    send("POST", `/api/v1/${path}`, { body, headers: { "content-type": "application/json" } })
  const name = "plimsoll-7e554e1-job-63119a"
  const held = { name: "held", finalizers: ["plimsoll.test/held"] }
  const spec = { schedulerName: "plimsoll-none", containers: [{ name: "main", image: "web" }] }
  for (const one of [name, "plimsoll-system"]) await post("namespaces", { metadata: { name: one } })
  await post("nodes", { metadata: { name: `${name}-a` } })
  await post(`namespaces/${name}/configmaps`, { metadata: held })
  await expect.poll(() => cluster.committed("serviceaccounts").has(`${name}/default`)).toBe(true)
  await post(`namespaces/${name}/pods`, { metadata: held, spec })
  expect(made()).toHaveLength(4)

  const checked = await check(kubeconfig(), ...choosing("account-1ad222"))
  expect([checked.status, checked.stdout]).toEqual([0, expect.stringMatching(/plimsoll\s+clean-up/)])
  const { status } = await inProcess("clean-up", "--kubeconfig", kubeconfig())
  expect([status, made()]).toEqual([0, ["plimsoll-system"]])
})

it("a request is repeated after 429 with Retry-After", async () => {
  let requests = 0
  const server = createServer((_, response) => {
    if (++requests === 1) response.writeHead(429, { "retry-after": "1" }).end("Too many requests")
    else response.end(JSON.stringify({ items: [{ metadata: { namespace: "shop", name: "web" } }] }))
  }).listen(0, "127.0.0.1")
  onTestFinished(() => void server.close())
  await once(server, "listening")
  const kubeconfig = `${scratch()}/kubeconfig`
  const clusters = [{ name: "busy", cluster: { server: `http://127.0.0.1:${server.address().port}` } }]
  const contexts = [{ name: "busy", context: { cluster: "busy" } }]
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts, "current-context": "busy" }))
  const { stderr } = await check(kubeconfig, ...choosing("account-1ad222"))
  expect([requests, stderr]).toEqual([2, expect.stringContaining("such as deployments shop/web")])
})

const startKubernetes = async () => {
  const controlPlane = await ControlPlane.prepare(scratch())
  onTestFinished(() => controlPlane.stop())
  await controlPlane.start()
  controlPlane.startScheduler()
  const read = async (path) => JSON.parse(await controlPlane.send("GET", path))
  const checkIt = async (...names) => {
    const flags = ["--allow-cluster-scoped", "--allow-other-workloads", "--json", ...choosing(...names)]
    const { status, stdout } = await check(controlPlane.kubeconfig("admin"), ...flags)
    return { status, ...JSON.parse(stdout) }
  }
  return { controlPlane, read, checkIt }
}

const daemonSet = (name, tolerations) => {
  const labels = { app: name }
  const template = { metadata: { labels }, spec: { tolerations, containers: [{ name, image: name }] } }
  return { metadata: { name }, spec: { selector: { matchLabels: labels }, template } }
}
const limits = {
  metadata: { name: "defaults" },
  spec: { limits: [{ type: "Container", defaultRequest: { cpu: "100m" } }] }
}

it("Kubernetes passes a sample, and what the user has there is neither harmed nor blamed", async () => {
  const { checkIt, controlPlane, read } = await startKubernetes()
  const usual = "/api/v1/namespaces/default"
  const daemonSets = "/apis/apps/v1/namespaces/default/daemonsets"
  const pending = { metadata: { name: "pending" }, spec: { containers: [{ name: "main", image: "web" }] } }
  await controlPlane.until("pods are admitted", () => controlPlane.send("POST", `${usual}/pods`, pending))
  await controlPlane.send("POST", `${usual}/limitranges`, limits)
  await controlPlane.send("POST", daemonSets, daemonSet("logs", [{ operator: "Exists", effect: "NoSchedule" }]))
  const ofUser = async () => {
    const lists = await Promise.all([`${usual}/pods`, `${usual}/limitranges`, daemonSets].map(read))
    return lists.flatMap(({ items }) =>
      items.map(({ metadata, spec }) => [metadata.uid, metadata.deletionTimestamp, spec])
    )
  }
  const before = await ofUser()

  const sample = await checkIt("service-account", "host-ports", lowersParallelism, preempts, removesTaints)
  expect([sample.status, sample.report.findings, sample.leftovers]).toEqual([0, [], []])
  const passed = sample.cases.filter(({ status }) => status === "passed").map(({ id }) => id)
  expect(passed).toEqual(expect.arrayContaining([preempts, removesTaints]))
  expect(passed.length).toBeGreaterThan(20)
  expect([before.length, await ofUser()]).toEqual([3, before])

  // A policy of the cluster gives each new namespace a LimitRange.
  let isChecking = true
  const policy = controlPlane.until("the check ends", async () => {
    const { items } = await read("/api/v1/namespaces?labelSelector=plimsoll.test/check")
    for (const { metadata } of items) {
      await controlPlane.exchange("POST", `/api/v1/namespaces/${metadata.name}/limitranges`, limits)
    }
    return !isChecking
  })
  const limited = await checkIt(bindsPod)
  isChecking = false
  await policy
  expect([limited.status, limited.cases[0].reason]).toEqual([5, expect.stringContaining("requests.cpu=100m")])

  await controlPlane.send("POST", daemonSets, daemonSet("agent", [{ operator: "Exists" }]))
  const crowded = await checkIt(preempts)
  expect([crowded.status, crowded.report.findings]).toEqual([5, []])
  expect(crowded.cases[0].reason).toContain("DaemonSet default/agent")
  expect(JSON.stringify(crowded.report.warnings)).toContain("DaemonSet default/agent")
})
