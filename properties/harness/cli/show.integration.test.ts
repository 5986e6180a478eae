/** Runs the real kubectl against moments of traces. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, launcher, newDirectory } from "#properties/testing/cli.ts"

const directory = newDirectory()
const golden = packageFile("traces/golden.ndjson")

/** Returns the output of the script, with its errors. */
const at = async (file: string, script: string, ...flags: Array<string>): Promise<string> => {
  const output = `${newDirectory()}/output`
  const { stderr } = await inProcess("show", file, ...flags, "--", "sh", "-c", `exec >${output} 2>&1; ${script}`)
  expect(stderr).toContain("after event")
  return readFileSync(output, "utf8")
}

it("serves the committed objects of a moment, or a component's caches", async () => {
  expect(await at(golden, "kubectl get pods --field-selector spec.nodeName=worker-1")).toMatch(/STATUS.*\nsolo-0/)
  expect(await at(golden, "kubectl get pods -l no=match")).toContain("No resources found")
  expect(await at(golden, "kubectl get pods", "--at", "1s")).toContain("No resources found")
  expect(await at(golden, "kubectl get pods", "--view", "kubelet/worker-1")).toMatch(/revision \d+\nNo resources found/)
  expect(await at(golden, "kubectl get nodes -o name", "--view", "kubelet/worker-1")).toContain("node/worker-1")
})

it("refuses writes and wrong tokens, and passes on the client's exit code", async () => {
  expect(await at(golden, "kubectl delete pod solo-0; kubectl get pods -o name")).toMatch(/read-only\npod\/solo-0/)
  expect(await at(golden, "kubectl --token wrong get --raw /api/v1/pods")).toContain("Unauthorized")
  expect((await inProcess("show", golden, "--", "sh", "-c", "exit 7")).status).toBe(7)
})

it.each([
  ["releases/36e60f8f/sch-03.ndjson.gz", "kubectl describe nodes", /Name: +worker-1/],
  ["releases/e592f54f/trace.ndjson.gz", "kubectl get nodes", /worker-1 +Ready/],
  ["real/unschedulable.ndjson.gz", "kubectl get events -A", /Warning +FailedScheduling +pod\//],
  ["real/job.full.audit.log.gz", "kubectl get ingresses; kubectl get events -A", /has no ingresses[^]*Created pod/]
])("reads %s", async (file, script, expected) => {
  expect(await at(packageFile(`traces/fixtures/${file}`), script)).toMatch(expected)
})

it("serves custom objects, describes a pod with its Events, and hides the values of Secrets", async () => {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }
  const additionalPrinterColumns = [{ name: "Size", type: "integer", jsonPath: ".spec.size" }]
  const versions = [{ name: "v1", served: true, storage: true, schema, additionalPrinterColumns }]
  const definition = { group: "example.com", scope: "Namespaced", names: { kind: "Pot", plural: "pots" }, versions }
  const objects = [
    {
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "pots.example.com" },
      spec: definition
    },
    { apiVersion: "example.com/v1", kind: "Pot", metadata: { name: "tea" }, spec: { size: 3 } },
    { apiVersion: "v1", kind: "Secret", metadata: { name: "key" }, stringData: { key: "canary-value" } },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "web" },
      spec: { containers: [{ name: "main", image: "web:1" }] }
    }
  ]
  writeFileSync(`${directory}/app.yaml`, objects.map((object) => JSON.stringify(object)).join("\n---\n"))
  const steps = [{ expect: { target: "pod/web", that: "object.metadata.name == ''" } }]
  writeFileSync(`${directory}/a.scenario.yaml`, JSON.stringify({ manifests: "app.yaml", steps }))
  await inProcess("run", `${directory}/a.scenario.yaml`, "--secret-values", "--out", `${directory}/out`)
  const trace = `${directory}/out/a-seed-1.ndjson`
  expect(readFileSync(trace, "utf8")).toContain(btoa("canary-value"))
  expect(await at(trace, "kubectl get pots; kubectl describe pod web")).toMatch(/SIZE\ntea +3[^]*Normal +Scheduled/)
  expect(await at(trace, "kubectl get secret key -o jsonpath={.data.key} | base64 -d")).toMatch(
    /^\(value \d, left out\)$/
  )
})

it("--serve moves its moment in both directions, and a watch follows", async () => {
  const start = (program: string, ...args: Array<string>) => {
    const child = spawn(program, args)
    onTestFinished(() => void child.kill())
    let output = ""
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => (output += data))
    return {
      child,
      output: () => output,
      prints: (text) => expect.poll(() => output, { timeout: 120_000 }).toMatch(text)
    }
  }
  const server = start(process.execPath, launcher, "show", golden, "--serve", "--json")
  await server.prints(/}\n/)
  const { kubeconfig, url } = JSON.parse(server.output())
  expect(url).toMatch(/^https:\/\/127\.0\.0\.1:/)
  const kubectl = (...args: Array<string>) =>
    start("kubectl", "--kubeconfig", kubeconfig, "--cache-dir", directory, ...args)
  const watch = kubectl("get", "pods", "--watch", "--output-watch-events")
  await watch.prints(/ADDED +solo-0/)
  server.child.stdin.write("soon\n1s\n")
  await server.prints("soon: expected an event")
  await watch.prints(/DELETED +solo-0/)
  kubectl("create", "--raw", "/plimsoll/moment?at=end", "-f", "/dev/null")
  await watch.prints(/DELETED[^]*ADDED +solo-0/)
  server.child.kill()
  expect([await once(server.child, "exit"), existsSync(kubeconfig)]).toEqual([[0, null], false])
})
