/** What a `kubectl` step refuses. Every address is that of this test's own server, which must get no connection. */
import { once } from "node:events"
import { rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import { afterAll, expect, it, vi } from "vitest"
import { readArguments } from "#harness/scenario/kubectl/arguments.ts"
import { wordsOf } from "#harness/scenario/kubectl/words.ts"
import { readScenario } from "#harness/scenario.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const directory = newDirectory()
let connections = 0
const server = createServer((socket) => {
  connections++
  socket.destroy()
})
await once(server.listen(0, "127.0.0.1"), "listening")
const url = `http://127.0.0.1:${server.address().port}`
afterAll(() => {
  server.close()
  rmSync(directory, { recursive: true })
})

const run = (step) => {
  const file = join(directory, "s.yaml")
  writeFileSync(file, `cluster: { nodes: 1 }\nsteps:\n  - ${JSON.stringify(step)}\n`)
  return inProcess("run", file, "--out", directory)
}

it.each([
  ["get pods --server URL", "--server names another server"],
  ["get pods -AsURL", "-s names another server"],
  ["--server=URL get pods", "--server names another server"],
  ["get pods -l -- --server=URL", "--server names another server"],
  ["get pods --kubeconfig other", "--kubeconfig names another"],
  ["get pods --context=other", "--context names another"],
  ["get pods --client_key key", "--client-key replaces"],
  ["apply -f URL/a.yaml", "fetches no URL"],
  ["apply -RfURL/a.yaml", "fetches no URL"],
  ["create --filename=a.yaml,URL/b.yaml", "fetches no URL"],
  ["apply -k .", "may fetch"],
  ["neat get pods", "runs no plugin"],
  ["create widget a", "runs no plugin"],
  ["scal deployment/web", 'the nearest command is "scale"'],
  ["create token default", "kubectl create token needs RBAC"],
  ["cluster-info --output-directory=a dump", "cluster-info dump reads the logs"],
  ["completion bash", "does not use the cluster"],
  ["get pods --server-print=false", "host's clock"],
  ["proxy", "opens a port"],
  ["port-forward pod/a 80", "opens a port"],
  ["edit pod/a", "starts another program"],
  ["apply -n a edit-last-applied pod/a", "starts another program"],
  ["create -f a.yaml --edit", "starts another program"],
  ["exec -it a -- sh", "kubectl exec needs a real container"],
  ["run -it a --image busybox", "needs a real container"],
  ["get pods | grep web", "no shell runs this line"],
  ["get pods; get nodes", "no shell runs this line"],
  ["get pods > pods.txt", "no shell runs this line"],
  ['delete pod "$(cat name)"', "is not expanded"],
  ["cordon $NODE", "$NODE is not expanded"],
  ["get 'pods", "invalid command line"],
  ["apply -f -", 'needs "stdin"']
])("refuses kubectl %s", async (line, message) => {
  const { status, stderr } = await run({ kubectl: line.replace("URL", url) })
  expect([status, connections]).toEqual([64, 0])
  expect(stderr).toContain("s.yaml:3: ")
  expect(stderr).toContain(message)
})

it.each([
  [
    "$ kubectl -nsystem get po -o jsonpath={.items[*].spec}",
    ["-nsystem", "get", "po", "-o", "jsonpath={.items[*].spec}"]
  ],
  [
    "run a --image=b --command -- sh -s '$x; y' # why",
    ["run", "a", "--image=b", "--command", "--", "sh", "-s", "$x; y"]
  ],
  ["run a --privileged -- nc -k", ["run", "a", "--privileged", "--", "nc", "-k"]],
  ["cluster-info", ["cluster-info"]],
  ['annotate pod a \\\n  b="c \\"d\\""', ["annotate", "pod", "a", 'b=c "d"']]
])("accepts %s", (line, words) => {
  expect(wordsOf(line)).toEqual(words)
  expect(() => readArguments(words)).not.toThrow()
})

it("refuses too many steps before it decodes them", async () => {
  const file = join(directory, "long.json")
  writeFileSync(file, JSON.stringify({ steps: Array(50_001).fill("no step") }))
  expect(await inProcess("run", file)).toMatchObject({
    status: 64,
    stderr: expect.stringContaining("50,001 steps exceed the limit of 50,000")
  })
})

it("counts only the timeouts of wait steps that are written", () => {
  const read = (fields) => {
    const file = join(directory, "waits.json")
    const manifests = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } }
    const steps = Array(900).fill({ wait: { target: "configmap/a", for: "create", ...fields } })
    writeFileSync(file, JSON.stringify({ manifests, steps }))
    return readScenario(file)
  }
  expect(read({}).steps).toHaveLength(900)
  expect(() => read({ timeout: "5m" })).toThrow("72h")
})

it("says that kubectl is missing", async () => {
  vi.stubEnv("PATH", directory)
  const { status, stderr } = await run({ kubectl: "get pods" }).finally(() => vi.unstubAllEnvs())
  expect(status).toBe(64)
  expect(stderr).toContain("s.yaml:3: this step needs kubectl, which is not on the PATH")
})

it.each([
  [{ looseNode: "node-a1" }, 'the nearest step is "loseNode"'],
  [{ inject: { type: "process.restrat" } }, 'the nearest fault is "process.restart"'],
  ["kubectl get pods", "needs a colon after kubectl"]
])("corrects the step %j", async (step, message) => {
  expect((await run(step)).stderr).toContain(message)
})
