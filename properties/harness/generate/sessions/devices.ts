/** Sessions in which pods compete for the few devices of the workers. */
import * as fc from "fast-check"
import type { MachineDevice } from "#model/events/node-template.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { adminAccessLabel } from "#model/objects/devices/claims.ts"
import { namespace } from "#harness/generate/operations/objects.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import {
  attribute,
  createClaimTemplate,
  createDeviceClaim,
  createDeviceClass,
  gpuDriver,
  hasMemory,
  selecting,
  withClaims,
  withTemplates
} from "#harness/generate/sessions/device-objects.ts"
import { deviceWaitSession } from "#harness/generate/sessions/device-waits.ts"
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  kept,
  list,
  named,
  patch,
  podSpecWith,
  remove,
  removeAll,
  type Sessions,
  type Steps,
  workload
} from "#harness/generate/sessions/steps.ts"

export const gpus = (count: number): ReadonlyArray<MachineDevice> =>
  Array.from({ length: count }, (_, index) => ({
    driver: gpuDriver,
    name: `gpu-${index}`,
    attributes: { model: { string: index % 2 === 0 ? "large" : "small" }, bus: { int: Math.ceil(index / 2) } },
    capacity: { memory: { value: index % 2 === 0 ? "80Gi" : "16Gi" } }
  }))

const deviceClassName = "gpu"
const opaque = { driver: gpuDriver, parameters: { sharing: "none" } }
const deviceClass = createDeviceClass(deviceClassName)
const isSmall = `${attribute("model")} == "small"`
const sameBus = [{ matchAttribute: `${gpuDriver}/bus` }]

const requesting = (...requests: ReadonlyArray<Fields>): Fields => ({
  requests: requests.map((exactly, index) => ({ name: `r${index}`, exactly: { deviceClassName, ...exactly } }))
})

const preferring = (first: Fields, second: Fields): Fields => ({
  requests: [
    {
      name: "r0",
      firstAvailable: [first, second].map((one, index) => ({ name: `a${index}`, deviceClassName, ...one }))
    }
  ]
})

const demand: fc.Arbitrary<Fields> = fc.oneof(
  fc.constant(requesting({})),
  fc.constantFrom(
    requesting({ count: 2 }),
    requesting(selecting(isSmall)),
    requesting(selecting(hasMemory("40Gi"))),
    requesting({ allocationMode: "All" }),
    requesting({}, selecting(hasMemory("40Gi"))),
    { ...requesting({ count: 2 }), constraints: sameBus },
    { ...requesting({}, { count: 2 }), constraints: [{ ...sameBus[0], requests: ["r1"] }] },
    requesting({ adminAccess: true }),
    requesting({ adminAccess: true, allocationMode: "All" }),
    preferring({ allocationMode: "All", ...selecting(isSmall) }, {}),
    {
      ...preferring({ count: 2 }, selecting(isSmall)),
      constraints: [{ ...sameBus[0], requests: ["r0/a0"] }],
      config: [{ requests: ["r0/a1"], opaque }]
    }
  )
)

const finishing = (run_ms: number, exitCode: number, rest: Fields): Fields =>
  podSpecWith({ restartPolicy: "Never", ...rest }, container({}, { kind: "job", run_ms, exitCode }))

const podSpec = (claims: ReadonlyArray<Fields>, nodes: ReadonlyArray<string>): fc.Arbitrary<Fields> => {
  const placement = fc
    .constantFrom(...nodes)
    .chain((nodeName) =>
      fc.constantFrom<Fields>(
        {},
        {},
        {},
        {},
        { priority: 100 },
        { nodeName },
        { nodeSelector: { "kubernetes.io/hostname": nodeName } }
      )
    )
  return fc.tuple(fc.constantFrom(...claims), placement, logUniform(200, 10_000)).chain(([own, place, run_ms]) => {
    const rest = { ...own, ...place }
    const busy = container({ resources: { requests: { cpu: "1500m" } } })
    return fc.constantFrom(
      podSpecWith(rest),
      podSpecWith(rest, busy),
      finishing(run_ms, 0, rest),
      finishing(run_ms, 1, rest)
    )
  })
}

const createLabelled = (name: string, spec: Fields): SessionStep =>
  createPod(name, spec, { labels: { claims: String((spec["resourceClaims"] as ReadonlyArray<unknown>).length) } })

/**
 * Two known defects make Kubernetes write in a loop for as long as such pods exist, so that a run with the real
 * controller would take minutes. The pause is longer than the deadlines of the controller and of the scheduler.
 */
const cleanUp: Steps = [
  after(25_000, removeAll("pods", { labelSelector: "claims=2" })),
  removeAll("pods", { labelSelector: "claims", fieldSelector: "spec.restartPolicy=Never" })
]

const podChanges = (prefix: string, spec: fc.Arbitrary<Fields>): fc.Arbitrary<Steps> =>
  fc.tuple(fc.nat(3), spec).chain(([index, fields]) => {
    const name = `${prefix}-${index}`
    const created = createLabelled(name, fields)
    const forced = remove("pods", name, { gracePeriodSeconds: 0 })
    return fc.constantFrom<Steps>([created], [created], [created], [remove("pods", name)], [forced], [forced, created])
  })

const removeOne = (resource: string, index: number): Steps => [
  kept("all", list(resource)),
  remove(resource, `{{all.items.${index}.metadata.name}}`)
]

/** A slice with one device that several nodes can reach. */
const sharedSlice = (name: string, nodes: Fields): SessionStep => {
  const { driver, ...device } = gpus(1)[0]!
  const pool = { name, generation: 1, resourceSliceCount: 1 }
  return create("resourceslices", named(name, { spec: { driver, ...nodes, pool, devices: [device] } }))
}

const awayFrom = (node: string): Fields => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: [node] }] }]
})

const clusterChanges = (nodes: ReadonlyArray<string>): fc.Arbitrary<Steps> =>
  fc.tuple(fc.nat(2), fc.constantFrom(...nodes), logUniform(10, 8_000)).chain(([index, node, pause_ms]) => {
    const cordon = (unschedulable: boolean): SessionStep => patch("nodes", node, { spec: { unschedulable } })
    const select = (expression: string): SessionStep =>
      patch("deviceclasses", deviceClassName, { spec: selecting(expression) })
    return fc.constantFrom<Steps>(
      removeOne("resourceclaims", index),
      removeOne("resourceslices", index),
      [remove("deviceclasses", deviceClassName), after(pause_ms, deviceClass)],
      [select(isSmall), after(pause_ms, select("true"))],
      [cordon(true), after(pause_ms, cordon(false))],
      [patch("deviceclasses", deviceClassName, { spec: { config: [{ opaque }] } })],
      [sharedSlice("fabric", { allNodes: true })],
      [sharedSlice("rack", { nodeSelector: awayFrom(node) })]
    )
  })

const allowsAdmins = patch("namespaces", namespace, { metadata: { labels: { [adminAccessLabel]: "true" } } })

/** The first steps in any order, and then changes with pauses. Most of those are `usual`. */
const sessionOf = (
  first: ReadonlyArray<fc.Arbitrary<SessionStep>>,
  usual: fc.Arbitrary<Steps>,
  rare: ReadonlyArray<fc.Arbitrary<Steps>>
): fc.Arbitrary<Steps> => {
  const start = fc
    .tuple(...first)
    .chain((steps) => fc.shuffledSubarray([deviceClass, ...steps], { minLength: steps.length + 1 }))
  const change = fc.oneof({ weight: 2 * rare.length, arbitrary: usual }, ...rare)
  const delayed = fc
    .tuple(logUniform(1, 8_000), change)
    .map(([pause_ms, [step, ...rest]]) => [after(pause_ms, step!), ...rest])
  return fc
    .tuple(start, fc.array(delayed, { minLength: 4, maxLength: 14, size: "max" }))
    .map(([steps, changes]) => [allowsAdmins, ...steps, ...changes.flat()])
}

/** Pods refer to one or both of two claims, or of two templates. */
const ofPods =
  (name: string, make: (name: string, devices: Fields) => SessionStep, refer: typeof withClaims): Sessions[string] =>
  ({ topology }) => {
    const nodes = topology.workers.map((worker) => worker.name)
    const names = [name, `${name}-too`]
    const spec = podSpec([refer(name), refer(name), refer(names[1]!), refer(...names)], nodes)
    const replaced = fc
      .tuple(fc.constantFrom(...names), demand, logUniform(1, 8_000))
      .map(([one, devices, pause_ms]) => {
        const created = make(one, devices)
        return [remove(created.request.resource, one), after(pause_ms, created)]
      })
    const first = [
      ...names.map((one) => demand.map((devices) => make(one, devices))),
      spec.map((fields) => createLabelled(`${name}-0`, fields))
    ]
    return sessionOf(first, podChanges(name, spec), [replaced, clusterChanges(nodes)]).map((steps) => [
      ...steps,
      ...cleanUp
    ])
  }

const ofWorkloads: Sessions[string] = ({ topology }) => {
  const name = "inference"
  const claims = withTemplates(name)
  const deployment = fc
    .constantFrom("Recreate", "RollingUpdate")
    .map((type) => create("deployments", workload(name, { replicas: 2, strategy: { type } }, podSpecWith(claims))))
  const job = named("training", {
    spec: { completions: 4, parallelism: 2, template: { spec: finishing(1_000, 0, claims) } }
  })
  const changes = fc
    .nat(4)
    .chain((count) =>
      fc.constantFrom<Steps>(
        [patch("deployments", name, { spec: { replicas: count } })],
        [patch("deployments", name, { spec: { template: { metadata: { labels: { version: `v${count}` } } } } })],
        [create("jobs", job)]
      )
    )
  const metadata = { labels: { app: name }, annotations: { team: "research" } }
  const first = [demand.map((devices) => createClaimTemplate(name, devices, metadata)), deployment]
  return sessionOf(first, changes, [clusterChanges(topology.workers.map((worker) => worker.name))])
}

export const deviceSessions: Sessions = {
  "device.shared": ofPods("shared", createDeviceClaim, withClaims),
  "device.templates": ofPods("own", createClaimTemplate, withTemplates),
  "device.waits": deviceWaitSession,
  "device.workloads": ofWorkloads
}
