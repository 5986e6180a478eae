/** Records a real control plane across a restart of its API server, and checks the recordings with `judge`. */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { setTimeout as sleep } from "node:timers/promises"
import { afterAll, beforeAll, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { ControlPlane, leaseFlags } from "#properties/testing/control-plane.ts"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-real-"))
const children: Array<ChildProcess> = []
let plane: ControlPlane | undefined

const plimsoll = (...args: ReadonlyArray<string>) => {
  const child = spawn(process.execPath, [packageFile("properties/plimsoll.js"), ...args],
    { env: { HOME: directory, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE } })
  children.push(child)
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
    .then(([stdout, stderr, [status]]) => ({ stdout, stderr, status }))
  return { child, ended }
}
const fileOf = (name: string) => join(directory, `${name}.ndjson`)
const textOf = (name: string) => existsSync(fileOf(name)) ? readFileSync(fileOf(name), "utf8") : ""
const linesOf = (name: string): ReadonlyArray<any> =>
  textOf(name).split("\n").slice(0, -1).map((line) => JSON.parse(line))
const objectsOf = (name: string, resource: string): ReadonlyArray<any> => linesOf(name)
  .filter((line) => line.resource === resource && /LIST|ADDED|MODIFIED|DELETED/.test(line.type))
  .flatMap(({ object }) => object.items ?? [object])
const judge = async (name: string) => {
  const { status, stdout } = await plimsoll("judge", fileOf(name), "--json").ended
  const judged = JSON.parse(stdout)
  expect(judged.verdicts.filter(({ verdict }: any) => verdict === "broken")).toEqual([])
  // The restart leaves a gap, and a change may fall into it.
  const isInGap = judged.inputs[0].skipped.some(({ reason }: any) => reason === "gap")
  const reasons = judged.report.undecided.map(({ message }: any) => message)
  expect([status, reasons]).toEqual(isInGap ? [5, [expect.stringContaining("within a gap")]] : [0, []])
  const verdictOf = (id: string) => judged.verdicts.find((one: any) => one.id === id)
  return { ...judged, verdictOf }
}

/** Creates a Secret, a ConfigMap and a Deployment that contain a canary, then scales the Deployment. */
const deploy = async (cluster: ControlPlane, namespace: string, name: string) => {
  const [metadata, labels, core] = [{ name }, { app: name }, `/api/v1/namespaces/${namespace}`]
  const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`
  await cluster.send("POST", `${core}/secrets`, { metadata: { name: `canary-${name}` }, stringData: { key: "canary" } })
  await cluster.send("POST", `${core}/configmaps`, { metadata, data: { key: "canary" } })
  await cluster.send("POST", deployments, { metadata, spec: { selector: { matchLabels: labels }, template: {
    metadata: { labels }, spec: { containers: [{ name, image: "web", env: [{ name: "KEY", value: "canary" }] }] } } } })
  for (const replicas of [3, 2]) {
    await cluster.send("PATCH", `${deployments}/${name}`, { spec: { replicas } })
    await cluster.until(`${name} has ${replicas} replicas`, async () =>
      JSON.parse(await cluster.send("GET", `${deployments}/${name}`)).status.replicas === replicas)
  }
}

const allowTenant = async (cluster: ControlPlane) => {
  const [rbac, metadata] = ["/apis/rbac.authorization.k8s.io/v1/namespaces/shop", { name: "record" }]
  await cluster.send("POST", `${rbac}/roles`,
    { metadata, rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["list", "watch"] }] })
  await cluster.send("POST", `${rbac}/rolebindings`,
    { metadata, roleRef: { kind: "Role", name: "record" }, subjects: [{ kind: "User", name: "tenant" }] })
}

const recordings = [["all", "admin"], ["shop", "admin", "-n", "shop"], ["tenant", "tenant", "-n", "shop"]] as const
const summaries = new Map<string, any>()

beforeAll(async () => {
  const cluster = plane = await ControlPlane.prepare(directory)
  await cluster.start()
  for (const name of ["shop", "other"]) await cluster.send("POST", "/api/v1/namespaces", { metadata: { name } })
  await allowTenant(cluster)
  await deploy(cluster, "shop", "listed")
  const recorders = recordings.map(([name, user, ...flags]) => ({ name, ...plimsoll("record", ...flags, "--json",
    "--kubeconfig", cluster.kubeconfig(user), "--out", fileOf(name),
    ...leaseFlags.flatMap((flag) => ["--flag", `kube-controller-manager.${flag}`])) }))
  /** Every resource that was listed has been watched since that line of each recording. */
  const watching = (from: ReadonlyArray<number>) => cluster.until("all watches are open", () =>
    recorders.every(({ name }, i) => {
      const lines = linesOf(name)
      const last = new Map(lines.slice(from[i]).map(({ resource, type }) => [resource, type]))
      const listed = lines.filter(({ type }) => type === "LIST")
      return last.size > 15 && listed.length > 10 &&
        listed.every(({ resource }) => /OPENED|ADDED|MODIFIED|DELETED|BOOKMARK/.test(last.get(resource)))
    }))
  await watching([0, 0, 0])
  await Promise.all([deploy(cluster, "shop", "before"), deploy(cluster, "other", "elsewhere")])
  // The gap that `judge` leaves for a lost watch begins up to a second before the watch was closed.
  await sleep(3_000)
  const beforeRestart = recorders.map(({ name }) => linesOf(name).length)
  await cluster.restartApiServer()
  await watching(beforeRestart)
  // A watch that has just been opened may still be answered with 410.
  await sleep(2_000)
  await watching(beforeRestart)
  await deploy(cluster, "shop", "after")
  await cluster.until("the last change is recorded", () => recorders.every(({ name }) =>
    objectsOf(name, "deployments").some(({ metadata, status }) => metadata.name === "after" && status.replicas === 2 &&
      status.observedGeneration === 3)))
  for (const { child, ended, name } of recorders) {
    child.kill("SIGINT")
    const { status, stderr, stdout } = await ended
    expect(status, stderr).toBe(0)
    summaries.set(name, JSON.parse(stdout))
  }
})
afterAll(async () => {
  for (const child of children) child.kill("SIGKILL")
  await plane?.stop()
  rmSync(directory, { recursive: true })
})

it("records changes before and after the restart, and no confidential value", () => {
  const lines = linesOf("all")
  expect(lines.filter(({ resource, type }) => resource === "deployments" && type === "ADDED")
    .map(({ object }) => object.metadata.name).sort()).toEqual(["after", "before", "elsewhere"])
  expect(lines.filter(({ type }) => type === "CLOSED").length).toBeGreaterThan(20)
  expect([lines.at(-1).type, summaries.get("all").missing]).toEqual(["END", []])
  for (const [name] of recordings) {
    expect(textOf(name)).not.toMatch(new RegExp(`canary|${btoa("canary")}`))
    expect(textOf(name)).toContain("\"name\":\"KEY\",\"value\":\"hmac-sha256:")
    expect(statSync(fileOf(name)).mode & 0o777).toBe(0o600)
  }
})

it("holds, although Events have the revisions of another etcd", async () => {
  const revisions = (resource: string) => objectsOf("all", resource).map((one) => Number(one.metadata.resourceVersion))
  expect(revisions("events").length).toBeGreaterThan(10)
  expect(Math.max(...revisions("events"))).toBeLessThan(Math.min(...revisions("pods")))
  const { gaps, verdictOf } = await judge("all")
  expect(gaps.filter(({ why }: any) => /revision \d+ of events/.test(why))).toEqual([])
  expect(gaps.length).toBeLessThanOrEqual(2)
  // Three Deployments each create three pods.
  expect(verdictOf("replica-set.pod-matches-template")).toMatchObject({ verdict: "held" })
  expect(verdictOf("replica-set.pod-matches-template").times).toBeGreaterThanOrEqual(9)
})

it("with --namespace records that namespace and the Leases, and holds", async () => {
  const namespacesOf = (resource: string) => new Set(objectsOf("shop", resource).map((one) => one.metadata.namespace))
  expect([namespacesOf("pods"), namespacesOf("leases")]).toEqual([new Set(["shop"]), new Set(["kube-system"])])
  expect(new Set(objectsOf("shop", "namespaces").map(({ metadata }) => metadata.name))).toEqual(new Set(["shop"]))
  const { verdictOf } = await judge("shop")
  expect(verdictOf("replica-set.pod-matches-template")).toMatchObject({ verdict: "held" })
  expect(verdictOf("api-server.service-allocations-unique").verdict).toBe("not judged")
})

it("with permissions in one namespace records what it may, and holds", async () => {
  expect(summaries.get("tenant").kinds.nodes).toMatchObject({ lists: 0, trouble: expect.stringContaining("(403)") })
  const { verdictOf } = await judge("tenant")
  expect(verdictOf("pod.phase-monotonic").verdict).toBe("held")
  expect(verdictOf("node-lifecycle.silent-node-marked-unknown").verdict).toBe("not judged")
  const { status, stderr } = await plimsoll("record", "--kubeconfig", plane!.kubeconfig("tenant"),
    "--out", fileOf("refused")).ended
  expect([status, stderr]).toEqual([64, expect.stringContaining("use --namespace NAME")])
})
