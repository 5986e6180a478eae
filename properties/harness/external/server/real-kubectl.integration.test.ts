/**
 * Repeats the commands in traces/fixtures/kubectl.txt, which holds what kubectl 1.36.3 printed for a real control plane
 * with five KWOK nodes, and compares the output.
 */
import { execFile } from "node:child_process"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { listen } from "#impl/http/server.ts"
import { packageFile } from "#harness/package-files.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { recordingCluster } from "#properties/testing/recording-cluster.ts"

const recorded = readFileSync(packageFile("traces/fixtures/kubectl.txt"), "utf8").split(/^#### kubectl /m).slice(1)
  .map((section) => /^(.*)\n([^]*)$/.exec(section).slice(1))

const web = (replicas, image) => JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" },
  spec: { replicas, selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "c", image }] } } } })

/** The distinct lines, without what differs from run to run. */
const linesOf = (text) => [...new Set(text
  .replace(/\b(w\d|node-[a-z]\d)\b/g, "NODE").replace(/\b(web|d2)-[b-z\d]{8,10}\b/g, "$1-HASH")
  .replace(/(HASH|j1|NODE)-[b-z\d]{5}\b/g, "$1-POD")
  .replace(/(\b(\d+[ydhms])+|<invalid>)( \(x\d+ over \S+\))?(?=\s)/g, "AGE")
  .replace(/\b\d+(\.\d+){3}(:\d+)?/g, "ADDRESS").replace(/ +/g, " ")
  .split("\n").map((line) => line.trim()).filter((line) => line !== ""))].toSorted()

/** What the recording did before a command without keeping the output. A number is the seconds that pass. */
const before = {
  "apply -f web.yaml": ["create -f first.yaml", 15, "scale deploy/web --replicas=3", 15],
  "rollout undo deploy/web": [5],
  "rollout resume deploy/web": [40, "rollout pause deploy/web"],
  "uncordon w1": ["cordon w1"],
  "taint nodes w1 k-": ["taint nodes w1 k=v:NoSchedule"],
  "create quota q --hard=pods=2 -n foo": ["create namespace foo"],
  "run r1 --image=nginx": [15],
  "delete pod r2 -n foo": ["run r2 --image=nginx -n foo", 15],
  "get pods --chunk-size=1": ["delete deploy/d2 pod/r1 --wait=false", 15]
}
const headers = (text) => text.split("\n").filter((line) => line.startsWith("NAME")).join("\n")
const lastLine = (text) => text.trim().split("\n").at(-1)
/** What is compared, if not everything. */
const compared = {
  // KWOK's nodes have their own versions, labels and conditions.
  "get nodes -o wide": headers,
  "describe node w1": (text) => text.replace(/^(Events:[^]*)|^(?!PodCIDR|ProviderID)(\w[\w -]*:).*|.*/gm, "$1$2"),
  // Versions of kubectl have different warnings of their own.
  "rollout undo deploy/web": lastLine,
  "debug node/w1 --image=busybox": lastLine,
  // The progress lines, and the states of new pods, depend on timing.
  "rollout status deploy/web": lastLine,
  "get deploy,rs,po": headers,
  // KWOK writes no Events about containers. The steps of a rollout depend on timing.
  events: (text) => text.replace(/^.* (Pulling|Pulled|Created|Started|Killing) +Pod\/.*$/gm, "")
    .replace(/from \d to \d/g, "from N to N").replace(/(combined.*Scaled) \w+/, "$1"),
  "create token default": (text) => text.replace(/^[\w-]+\.[\w-]+\.[\w-]+$/m, "<TOKEN MASKED>")
}

it("kubectl prints what it prints for a real cluster", async () => {
  const server = await listen(0)
  onTestFinished(server.close)
  const { cluster, directory, finish } = recordingCluster({ nodes: 5 })
  server.serve(cluster)
  const files = { kubeconfig: kubeconfigOf(server), "first.yaml": web(2, "nginx:0"), "web.yaml": web(3, "nginx:1") }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
  const kubectl = (command) => new Promise((resolve, reject) => {
    const words = command.replace(/\bw1\b/, "node-a1").split(" ")
    execFile("kubectl", ["--kubeconfig", "kubeconfig", "--cache-dir", "cache", ...words],
      { cwd: directory, timeout: 60_000 }, (error, stdout, stderr) =>
        error && error.code !== 1 ? reject(error) : resolve({ hasFailed: error !== null, output: stderr + stdout }))
  })
  expect(recorded.length).toBeGreaterThan(30)
  for (const [command, real] of recorded) {
    for (const step of before[command] ?? []) {
      if (typeof step === "number") await cluster.advance(step * 1_000)
      else expect(await kubectl(step)).toMatchObject({ hasFailed: false })
    }
    if (command.startsWith("rollout status")) await cluster.advance(40_000)
    const [{ output }, part = (text) => text] = [await kubectl(command), compared[command]]
    expect.soft(linesOf(part(output)), `kubectl ${command}`).toEqual(linesOf(part(real)))
  }
  expect((await kubectl("describe job j1")).output).toMatch(/Normal +Completed +\S+ +job-controller +Job completed/)
  expect((await kubectl("describe pods")).output).toMatch(/Normal +Started +\S+ +kubelet +.*Container started/)
  server.close()
  expect(await finish()).toEqual(["held"])
})
