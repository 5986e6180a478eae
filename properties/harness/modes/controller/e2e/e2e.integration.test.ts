/** Runs shell scripts with kubectl as the end-to-end tests of the example operators. */
import { once } from "node:events"
import { readdirSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest"
import { wordsOf } from "#harness/modes/controller/e2e/input.ts"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))
beforeEach(() => void vi.stubEnv("GOFLAGS", GOFLAGS))
afterEach(() => void vi.unstubAllEnvs())

const example = (file) => packageFile(`examples/operator/${file}`)
const written = (name, text) => {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}
const cluster = written("cluster.yaml", "nodes: 1\n")
const website = ["-k", example("website/config/default"), "--go", example("website")]
const operator = "-n website-system deployment/website-operator"
const createSite = (name) =>
  `echo '{"apiVersion":"example.com/v1","kind":"Website","metadata":{"name":"${name}"},"spec":{"image":"web:1"}}' |
    kubectl create -f -`

let runs = 0
const e2e = async (flags, script) => {
  const out = join(directory, `out-${++runs}`)
  const own = ["--cluster", cluster, "--turn-seconds", "60", "--out", out]
  return { ...(await inProcess("e2e", ...flags, ...own, "--", "sh", "-euc", `exec >/dev/null\n${script}`)), out }
}

it("the example's test passes under faults, and cannot reach the host", async () => {
  let connections = 0
  const server = createServer((socket) => socket.destroy(void connections++)).listen(0, "127.0.0.1")
  await once(server, "listening")
  const { status, stdout, stderr } = await e2e(
    [...website, "--faults", "refuse,crash,rate=0.3"],
    `${example("website/e2e.sh")}
    if kubectl --server http://127.0.0.1:${server.address().port} get --raw / 2>&1; then exit 9; fi`
  )
  server.close()
  expect([status, connections], stdout + stderr).toEqual([0, 0])
  expect(stdout).toMatch(/Images +none ran/)
  expect(stdout).toMatch(/Faults +.*(refuse|crash) \d/)
  expect(stdout).toContain("held: the tests passed")
})

it("the process follows its Deployment, and a panic is a violation that replays", async () => {
  const addBug = `[{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--bug=nil-ingress"}]`
  const { out, status, stdout, stderr } = await e2e(
    website,
    `kubectl scale ${operator} --replicas 0
    kubectl -n website-system wait --for=delete pod -l app=website-operator
    sleep 1
    if ${createSite("unserved")} 2>&1; then exit 9; fi
    kubectl scale ${operator} --replicas 1
    until ${createSite("served")} 2>&1; do sleep 1; done
    kubectl wait --for=create deployment/served --timeout=60s
    if kubectl logs ${operator} | grep panic; then exit 8; fi
    kubectl patch ${operator} --type json -p '${addBug}'
    kubectl rollout status ${operator} --timeout=60s
    for attempt in $(seq 60); do kubectl logs ${operator} 2>&1 | grep -q panic && break; sleep 1; done
    sleep 1`
  )
  expect(status, stdout + stderr).toBe(1)
  expect(stdout).toContain("operator.no-panic")
  expect(stdout).toContain("2 restarts for a new pod")
  const replayed = await inProcess("replay", join(out, "session-1.ndjson"))
  expect([replayed.status, replayed.stdout]).toEqual([0, expect.stringContaining("byte for byte")])
})

it("a controller gets simulated servers, and a failed test leaves its exit code and a trace", async () => {
  const { out, status, stdout, stderr } = await e2e(
    ["-f", example("queue/crd.yaml"), "--go", example("queue")],
    `kubectl apply -f ${example("queue/queue.yaml")}
    kubectl wait --for=jsonpath='{.status.phase}' queue/orders --timeout=60s
    kubectl get --raw /metrics | grep -q "^kubernetes_build_info{.*minor=.36"
    sleep 2 # The controller calls the billing service only after it has written the phase.
    exit 7`
  )
  expect(status, stdout + stderr).toBe(7)
  expect(stdout).toMatch(/Plimsoll made up those to[^]*POST billing/)
  const shown = await inProcess("show", join(out, "session-1.ndjson"))
  expect(shown.status, shown.stderr).toBe(0)
})

it("a controller that does not start gives its log, and leaves no session", async () => {
  const { out, status, stderr } = await e2e(
    ["-f", example("queue/crd.yaml"), "--controller", `sh -c 'echo "ERROR: no licence"; exit 3'`],
    "exit 9"
  )
  expect(status).toBe(64)
  expect(stderr).toMatch(/did not start: it exited with code 3\s+ERROR: no licence/)
  expect(readdirSync(out).filter((name) => name.startsWith("session"))).toEqual([])
})

it.each([
  ["--go . -f a.yaml", "give the command of the tests after --"],
  ["-f a.yaml -- true", "name the controller with --go"],
  ["--go . -- true", "name the controller's manifests"],
  ["--go . -f a.yaml make", "a command goes after --"],
  [`--go . -f ${example("queue/crd.yaml")} -- absent-tests`, "cannot run absent-tests"]
])("e2e %s is bad input", async (line, message) => {
  const { status, stderr } = await inProcess("e2e", "--out", join(directory, "bad"), ...line.split(" "))
  expect([status, stderr]).toEqual([64, expect.stringContaining(message)])
})

it("splits the controller's command line at spaces outside quotes", () => {
  expect(wordsOf(`a  --b="c d" 'e "f"' '' $HOME`)).toEqual(["a", "--b=c d", 'e "f"', "", "$HOME"])
})
