import { expect, it } from "vitest"
import { problemWith, referencesOf } from "#model/objects/pod/references.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { run } from "#harness/run.ts"

const main = { name: "main", image: "redis:7" }
const mounting = (volume) =>
  ({ containers: [{ ...main, volumeMounts: [{ name: "v", mountPath: "/v" }] }], volumes: [{ name: "v", ...volume }] })
const items = [{ key: "password", path: "p" }]
const specs = {
  key: { containers: [{ ...main, env: [{ name: "P", valueFrom: { secretKeyRef: { name: "s", key: "password" } } }] }] },
  from: { containers: [{ ...main, envFrom: [{ configMapRef: { name: "c" } }] }] },
  projected: mounting({ projected: {
    sources: [{ serviceAccountToken: { path: "t" } }, { secret: { name: "s", items } }] } }),
  optional: { containers: [{ ...main, envFrom: [{ secretRef: { name: "never", optional: true } }] }],
    priorityClassName: "system-node-critical", volumes: [{ name: "unmounted", secret: { secretName: "never" } }] },
  never: mounting({ secret: { secretName: "never" } })
}

it("a pod waits for its ConfigMaps, Secrets and keys with Kubernetes' message, and starts when they appear", () => {
  const states = Object.fromEntries(Object.keys(specs).map((name) => [name, new Set()]))
  const started_ms = {}
  const record = ({ at_ms, event }) => {
    if (event.type === "container.started") started_ms[event.pod] = at_ms
    const waiting = event.object?.status?.containerStatuses?.[0].state.waiting
    if (waiting !== undefined) states[event.object.metadata.name].add(waiting.message ?? waiting.reason)
  }
  const source = (at_ms, resource, name, keys) => ({ at_ms, type: "source.create", resource, name, keys })
  const { broken, verdict } = run({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 90_000, core_ms: 0, healed_ms: 600_000,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, programs: [],
      workers: [{ name: "node-0", zone: "a", capacity: { cpu: "4", memory: "8Gi" } }] },
    operations: [
      ...Object.entries(specs).map(([name, spec]) => ({ at_ms: 15_000, type: "pod.create", name, spec })),
      source(40_000, "secrets", "s", ["user"]), source(70_000, "secrets", "s", ["password"]),
      source(70_000, "configmaps", "c", ["user"])
    ].map((operation, id) => ({ ...operation, id }))
  }, { properties, record })
  expect({ broken, verdict }).toEqual({ broken: undefined, verdict: "held" })
  expect([...states.key])
    .toEqual(["ContainerCreating", `secret "s" not found`, "couldn't find key password in Secret default/s"])
  expect([...states.from]).toEqual(["ContainerCreating", `configmap "c" not found`])
  expect([...states.projected, ...states.never]).toEqual(["ContainerCreating", "ContainerCreating"])
  expect(Object.fromEntries(Object.entries(started_ms).map(([name, at_ms]) => [name, at_ms > 70_000])))
    .toEqual({ optional: false, key: true, from: true, projected: true })
})

it("a volume's missing key has the message of the FailedMount event, and a binary key counts", () => {
  const [reference] = referencesOf(mounting({ configMap: { name: "c", items } }))
  expect(problemWith(reference, "default", {}))
    .toBe(`MountVolume.SetUp failed for volume "v" : configmap references non-existent config key: password`)
  expect(problemWith(reference, "default", { binaryData: { password: "" } })).toBeUndefined()
})
