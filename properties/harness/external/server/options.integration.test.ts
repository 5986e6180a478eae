/** The options of `plimsoll serve` and of `cluster()`, and `plimsoll record` as a client. */
import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { cluster } from "#properties/library.ts"
import { launcher, newDirectory, plimsoll } from "#properties/testing/cli.ts"

await import(packageFile("examples/vitest/informer.test.ts"))

const manifests = `apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data: {colour: red}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "nginx:1"}]}
`

const project = (text = manifests) => {
  const directory = newDirectory()
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, "app.yaml"), text)
  return { directory, file: join(directory, "app.yaml"), out: join(directory, "out") }
}

const start = (...words) => {
  const child = spawn(process.execPath, [launcher, ...words], { env: { ...process.env, FORCE_COLOR: "0" } })
  const closed = once(child, "close")
  onTestFinished(() => Promise.all([child.kill("SIGKILL"), closed]))
  let output = ""
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => output += chunk)
  return {
    printed: (pattern) => expect.poll(() => output, { timeout: 60_000 }).toMatch(pattern),
    stop: async () => {
      child.kill("SIGINT")
      return { status: (await closed)[0], output }
    }
  }
}

const kubectlFor = (kubeconfig, directory) => (command) => {
  const { error, status, stderr, stdout } = spawnSync("kubectl", ["--kubeconfig", kubeconfig, "--namespace", "shop",
    "--cache-dir", join(directory, "cache"), ...command.split(" ")], { encoding: "utf8", timeout: 120_000 })
  expect(status, `kubectl ${command}: ${error ?? stderr}`).toBe(0)
  return stdout
}

it("creates manifests in the profile api, on another address", async () => {
  const { directory, file, out } = project()
  const server = start("serve", "-f", file, "--profile", "api", "--host", "127.0.0.2", "--out", out)
  await server.printed(/API server at https:\/\/127\.0\.0\.2:\d+\n[^]*Ctrl-C/)
  const kubectl = kubectlFor(join(out, "kubeconfig"), directory)
  kubectl("create --raw /plimsoll/advance?seconds=60 -f /dev/null")
  expect(kubectl("get configmaps,deployments,replicasets,nodes -o name"))
    .toBe("configmap/settings\ndeployment.apps/web\n")
  expect(await server.stop()).toMatchObject({ status: 0 })
})

it("names the place of a manifest that the API server refuses, and leaves no files", () => {
  const { file, out } = project(`${manifests}---\napiVersion: v1\nkind: Service\nmetadata: {name: a}\n` +
    "spec: {type: NodePort, ports: [{port: 80, nodePort: 80}]}\n")
  expect(plimsoll("serve", "-f", file, "--profile", "api", "--out", out))
    .toMatchObject({ status: 64, stdout: "", stderr: expect.stringContaining(`${file}:16: `) })
  expect(readdirSync(out)).toEqual([".gitignore"])
})

it("gives a verdict after Ctrl-C during the boot", async () => {
  const { out } = project()
  const server = start("serve", "--profile", "api", "--out", out)
  const log = join(out, "session-1.requests.ndjson")
  await expect.poll(() => existsSync(log), { interval: 5, timeout: 60_000 }).toBe(true)
  expect(await server.stop()).toMatchObject({ status: 0, output: expect.stringMatching(/^held: /m) })
  expect(readdirSync(out).filter((name) => name.startsWith("session"))).toEqual(["session-1.ndjson"])
})

it("is inconclusive if its command sent no request", async () => {
  const { file, out } = project()
  const server = start("serve", "-f", file, "--profile", "api", "--out", out, "--", "sleep", "100")
  await server.printed(/Ctrl-C/)
  expect(await server.stop()).toMatchObject({ status: 5, output: expect.stringContaining("sleep sent no request") })
})

it("rejects cluster() with the cause", async () => {
  const { directory, out } = project()
  await expect(cluster({ manifests: join(directory, "none.yaml"), out })).rejects.toThrow("none.yaml")
})

it("gives record a rollout that judge holds", async () => {
  const { directory, file, out } = project()
  const { advance, kubeconfig, stop } = await cluster({ manifests: pathToFileURL(file), out })
  onTestFinished(async () => void await stop())
  const [kubectl, recording] = [kubectlFor(kubeconfig, directory), join(directory, "recording.ndjson")]
  await advance(30)
  const recorder = start("record", "--kubeconfig", kubeconfig, "--out", recording)
  await recorder.printed(/Ctrl-C/)
  kubectl("set image deployment/web web=nginx:2")
  expect(kubectl("rollout status deployment/web")).toContain("successfully rolled out")
  expect(await recorder.stop()).toMatchObject({ status: 0 })
  expect(readFileSync(recording, "utf8")).toMatch(/"Pod".*nginx:2.*"Running"/)
  expect(plimsoll("judge", recording)).toMatchObject({ status: 0, stdout: expect.stringMatching(/^held: /m) })
  expect(await stop()).toMatchObject({ verdict: "held" })
  await expect(advance(1)).rejects.toThrow("has been stopped")
})
