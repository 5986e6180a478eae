/** The cases of the kubelet. All their pods are on one node. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { Program } from "#model/objects/programs.ts"
import {
  after,
  bind,
  container,
  create,
  createPod,
  type Fields,
  named,
  patch,
  podSpecWith,
  remove,
  type Steps,
  strategic
} from "#properties/harness/engine/generators/sessions/steps.ts"
import {
  type CaseFault,
  caseId,
  type CaseOperation,
  type EndState,
  type Situation,
  type Suite
} from "#properties/harness/engine/suite/case.ts"
import { capacity } from "#properties/harness/engine/suite/input.ts"
import {
  claimSpec,
  counted,
  exiting,
  gated,
  ignoresSigterm,
  manual,
  relabel,
  removeNow,
  running,
  setReady
} from "#properties/harness/engine/suite/objects.ts"
import {
  added,
  deleted,
  firstOf,
  replaced,
  type WatchedObject
} from "#properties/harness/engine/suite/watched-objects.ts"

const node = "worker-1"
const process = `kubelet/${node}`

const pod = (spec: Fields = podSpecWith(), name = "pod"): SessionStep => createPod(name, { nodeName: node, ...spec })
const deletePod = (options: Fields = {}): SessionStep => remove("pods", "pod", options)
const inPhase = (phase: string): ReadonlyArray<EndState> => counted("pods", 1, { status: { phase } })
const server = (rest: Fields = {}, program: Partial<Program> = {}): Fields =>
  container(rest, { kind: "server", ...program })
const init = (run_ms: number, exitCode = 0): Fields => container({ name: "init" }, { kind: "job", run_ms, exitCode })
const sidecar = (name = "sidecar", port = 8081, program: Partial<Program> = {}, rest: Fields = {}): Fields =>
  server({ name, restartPolicy: "Always", ...rest }, { ports: [port], ...program })
const probe = (rest: Fields = {}): Fields => ({ httpGet: { port: 8080 }, periodSeconds: 1, ...rest })

const programs: Readonly<Record<string, Program>> = {
  runs: { kind: "server" },
  succeeds: { kind: "job", run_ms: 5_000 },
  fails: { kind: "job", run_ms: 5_000, exitCode: 1 }
}
const beginnings: Readonly<Record<string, ReadonlyArray<Fields>>> = {
  "no init container": [],
  "an init container": [init(3_000)],
  "a sidecar and an init container": [
    sidecar("sidecar", 8081, {}, { startupProbe: { tcpSocket: { port: 8081 }, periodSeconds: 1 } }),
    init(3_000)
  ],
  "a sidecar that fails once": [sidecar("sidecar", 8081, { fails: 1, run_ms: 3_000 })]
}

/** A container that restarts for ever has further work, so its pod is deleted in the end. */
const shapes = ["Always", "OnFailure", "Never"].flatMap((restartPolicy) =>
  Object.entries(beginnings).flatMap(([beginning, initContainers]) =>
    Object.entries(programs).map(([behaviour, program]) => ({
      says: `A pod with restartPolicy ${restartPolicy}, ${beginning} and a container that ${behaviour}`,
      given: [pod(running(program, { restartPolicy, initContainers }))],
      when: [after(60_000, deletePod())]
    }))
  )
)

const lifecycle: ReadonlyArray<Situation> = [
  ...shapes.map(({ says, ...steps }) => ({ name: `${says} is run`, ...steps })),
  {
    name: "An init container fails, and its pod may not restart",
    given: [pod(podSpecWith({ restartPolicy: "Never", initContainers: [sidecar(), init(500, 1)] }))],
    lasts_ms: 10_000,
    ends: inPhase("Failed")
  },
  {
    name: "A pod exceeds its active deadline",
    given: [pod(podSpecWith({ activeDeadlineSeconds: 5 }))],
    ends: inPhase("Failed")
  },
  {
    name: "A postStart hook holds the next container up",
    given: [
      pod(
        podSpecWith({
          containers: [
            server({ lifecycle: { postStart: { exec: { command: ["sleep", "5"] } } } }),
            server({ name: "second" }, { ports: [8081] })
          ]
        })
      )
    ],
    lasts_ms: 12_000,
    ends: inPhase("Running")
  },
  {
    name: "An image cannot be pulled, and is corrected during the back-off",
    given: [pod(podSpecWith({}, server({ image: "missing/web:1" })))],
    when: [patch("pods", "pod", { spec: { containers: [{ name: "main", image: "web:1" }] } }, strategic)],
    lasts_ms: 15_000,
    ends: inPhase("Running")
  }
]

/** The disruption comes when some containers have ended, and others wait for their back-off. */
const disruptedAt_ms = -35_000
const disruptions: Readonly<Record<string, CaseFault>> = {
  "the kubelet crashes": { type: "process.crash", process, restart_ms: 3_000, at_ms: disruptedAt_ms },
  "the runtime crashes while it starts": {
    type: "process.crash",
    process: `container-runtime/${node}`,
    restart_ms: 1_000,
    at_ms: -60_000,
    upon: { actor: `container-runtime/${node}`, event: "container.created", nth: 6, delay_ms: 0 }
  },
  "the kernel panics": { type: "machine.kernelPanic", machine: node, at_ms: disruptedAt_ms },
  "the node reboots": { type: "machine.reboot", machine: node, at_ms: disruptedAt_ms }
}

const restarts: ReadonlyArray<Situation> = Object.entries(disruptions).flatMap(([happens, fault]) =>
  shapes.map(({ given, says }) => ({
    name: `${says} is there when ${happens}`,
    given,
    // A machine takes minutes to boot.
    when: [after("machine" in fault ? 300_000 : 60_000, deletePod())],
    faults: [{ ...fault, at_ms: fault.at_ms - ("machine" in fault ? 240_000 : 0) }]
  }))
)

const stubborn = (terminationGracePeriodSeconds: number, main: Fields = {}, spec: Fields = {}): Fields =>
  running(ignoresSigterm, { terminationGracePeriodSeconds, ...spec }, main)
const preStop = (seconds: number): Fields => ({ lifecycle: { preStop: { sleep: { seconds } } } })
const stopped = (name: string, spec: Fields, when: Steps = [deletePod()]): Situation => ({
  name,
  given: [pod(spec)],
  when,
  ends: counted("pods", 0)
})

const termination: ReadonlyArray<Situation> = [
  ...[1, 10].map((seconds) =>
    stopped(`A container that ignores SIGTERM is killed after ${seconds} s`, stubborn(seconds))
  ),
  stopped("A preStop hook runs before SIGTERM", stubborn(10, preStop(5))),
  stopped("A preStop hook takes the whole grace period", stubborn(5, preStop(5))),
  stopped("A second deletion shortens the grace period", stubborn(60), [
    deletePod(),
    after(3_000, deletePod({ gracePeriodSeconds: 5 }))
  ]),
  stopped(
    "Sidecars stop last, in reverse order",
    running(
      { kind: "server", stop_ms: 3_000 },
      {
        terminationGracePeriodSeconds: 20,
        initContainers: [sidecar("first", 8081, { stop_ms: 2_000 }), sidecar("second", 8082, { stop_ms: 2_000 })]
      }
    )
  ),
  stopped(
    "A pod is deleted while one sidecar runs, and the other has yet to start",
    podSpecWith({
      initContainers: [sidecar("early"), init(300_000), sidecar("late", 8082)],
      terminationGracePeriodSeconds: 30
    })
  )
]

const probed = (name: string, main: Fields, program: Partial<Program>, lasts_ms = 20_000): Situation => ({
  name,
  given: [pod(podSpecWith({ restartPolicy: "Never" }, server(main, program)))],
  lasts_ms
})
const sick = { sickAfter_ms: 5_000 }

const probes: ReadonlyArray<Situation> = [
  probed("A container is ready only when its probe succeeds", { readinessProbe: probe() }, { ready_ms: 6_000 }),
  probed(
    "A readiness probe needs three successes",
    { readinessProbe: probe({ successThreshold: 3 }) },
    { ready_ms: 3_000 }
  ),
  probed("A readiness probe begins after its initial delay", { readinessProbe: probe({ initialDelaySeconds: 8 }) }, {}),
  probed("A container stops being ready, and recovers", { readinessProbe: probe() }, { ...sick, sickFor_ms: 7_000 }),
  probed(
    "A liveness probe fails fewer times than its threshold",
    { livenessProbe: probe({ failureThreshold: 5 }) },
    { ...sick, sickFor_ms: 2_500 }
  ),
  probed("A liveness probe fails as often as its threshold", { livenessProbe: probe({ failureThreshold: 1 }) }, sick),
  probed("A liveness probe times out", { livenessProbe: probe() }, { hangAfter_ms: 5_000 }),
  probed(
    "A startup probe holds the liveness probe back",
    { startupProbe: probe({ failureThreshold: 15 }), livenessProbe: probe({ failureThreshold: 1 }) },
    { ready_ms: 8_000 }
  ),
  probed("A startup probe never succeeds", { startupProbe: probe() }, { ready_ms: 600_000 }),
  probed("An exec probe fails", { livenessProbe: { exec: { command: ["get", "/"] }, periodSeconds: 1 } }, sick)
]

const claim = create("persistentvolumeclaims", named("data", { spec: { ...claimSpec, storageClassName: "immediate" } }))
const mounting = (...names: ReadonlyArray<string>): Fields =>
  podSpecWith(
    { volumes: names.map((name) => ({ name, persistentVolumeClaim: { claimName: "data" } })) },
    server({ volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })) })
  )

const volumes: ReadonlyArray<Situation> = [
  { name: "A pod mounts one PVC under two names", given: [claim, pod(mounting("first", "second"))], lasts_ms: 30_000 },
  { name: "A pod waits for its PVC", given: [pod(mounting("data"))], when: [claim], lasts_ms: 30_000 },
  {
    name: "One of two pods that share a PVC is deleted",
    given: [claim, pod(mounting("data")), pod(mounting("data"), "second")],
    when: [after(30_000, deletePod())]
  },
  {
    name: "A pod's PVC is being deleted when the kubelet restarts",
    given: [claim, pod(mounting("data")), after(30_000, remove("persistentvolumeclaims", "data"))],
    when: [after(20_000, deletePod())],
    faults: [{ type: "process.crash", process, restart_ms: 1_000, at_ms: -15_000 } as const]
  }
].map((situation) => ({ ...situation, cluster: { hasStorage: true } }))

const label = (value: string | null): SessionStep => relabel("nodes", node, { [`plimsoll.test/${caseId}`]: value })
const needsLabel = (spec: Fields = podSpecWith()): Fields => ({
  ...spec,
  nodeSelector: { [`plimsoll.test/${caseId}`]: "true" }
})

const admission: ReadonlyArray<Situation> = [
  {
    name: "A pod that needs too much CPU is rejected",
    given: [pod(podSpecWith({}, server({ resources: { requests: { cpu: "1000" } } })))],
    ends: inPhase("Failed")
  },
  { name: "A pod whose nodeSelector does not match is rejected", given: [pod(needsLabel())], ends: inPhase("Failed") },
  {
    name: "A pod needs a label that the kubelet's watch has yet to show",
    given: [],
    when: [label("true"), pod(needsLabel())],
    faults: [{ type: "watch.hold", process, resource: "nodes", at_ms: -500, duration_ms: 10_000 }]
  },
  ...Object.entries({ runs: podSpecWith(), "has succeeded": exiting(0, 500) }).map(([state, spec]) => ({
    name: `The node has lost the label of a pod that ${state} when the kubelet restarts`,
    given: [label("true"), after(2_000, pod(needsLabel(spec)))],
    when: [label(null)],
    faults: [{ type: "process.crash", process, restart_ms: 1_000, at_ms: 3_000 } as const],
    lasts_ms: 15_000
  }))
]

const using = (memory_mib: number, resources: Fields): Fields =>
  podSpecWith({ restartPolicy: "Never" }, server({ resources }, { memory_mib }))
const ranks = [
  pod(using(100, {}), "best-effort"),
  pod(using(200, { requests: { memory: "100Mi" } }), "over-its-request"),
  pod(using(100, { limits: { cpu: "100m", memory: "200Mi" } }), "guaranteed")
]

const evictions: ReadonlyArray<Situation> = [
  {
    name: "A container exceeds its memory limit",
    given: [pod(using(200, { limits: { memory: "100Mi" } }))],
    lasts_ms: 10_000,
    ends: inPhase("Failed")
  },
  ...(["memory", "disk", "pid"] as const).map((resource) => ({
    name: `A node with three pods of different classes is short of ${resource}, and a fourth pod arrives`,
    given: ranks,
    when: [after(25_000, pod())],
    faults: [{ type: "machine.pressure", machine: node, resource, at_ms: -15_000, duration_ms: 40_000 } as const],
    isAlone: true
  }))
]

const manifest = (at_ms: number, image: string): CaseOperation => ({
  type: "manifest.write",
  at_ms,
  node,
  name: caseId,
  spec: { containers: [{ name: "main", image }] }
})

const staticPods: ReadonlyArray<Situation> = Object.entries<ReadonlyArray<CaseOperation>>({
  "A static pod gets a mirror pod": [],
  "A static pod's manifest changes": [manifest(30_000, "web:2")],
  "A static pod's manifest is removed": [{ type: "manifest.remove", at_ms: 30_000, node, name: caseId }],
  "A static pod's mirror pod is deleted": [
    { type: "any.delete", at_ms: 30_000, resource: "pods", namespace: "default", name: `${caseId}-${node}` }
  ]
}).map(([name, operations]) => ({
  name,
  given: [],
  operations: [manifest(0, "web:1"), ...operations],
  lasts_ms: 30_000
}))

const given = [pod()]

const ownNode: WatchedObject = {
  says: "The kubelet's Node",
  given: [pod()],
  ...firstOf("nodes", [], ["labels"]),
  afterwards: [pod(podSpecWith(), "second")],
  isAlone: true
}

const watches: ReadonlyArray<Situation> = [
  {
    name: "A pod is added",
    given: [],
    when: given,
    writes: [{ verb: "update", resource: "pods/status", does: "reports a pod's status" }],
    ends: inPhase("Running")
  },
  {
    name: "A pod is bound",
    given: [createPod("pod", manual())],
    when: [bind("pod", { metadata: { name: "pod" }, target: { name: node } })]
  },
  {
    name: "A pod's image changes",
    given,
    when: [patch("pods", "pod", { spec: { containers: [{ name: "main", image: "web:2" }] } }, strategic)]
  },
  { name: "A pod's readiness gate opens", given: [pod(gated())], when: [setReady("pod", true)] },
  {
    name: "A pod is deleted",
    given,
    when: [deletePod()],
    writes: [{ verb: "delete", resource: "pods", does: "removes a stopped pod" }]
  },
  { name: "A pod is deleted at once", given, when: [removeNow("pods", "pod")] },
  {
    name: "A pod is replaced by a namesake",
    given: [pod(stubborn(5))],
    when: [removeNow("pods", "pod"), pod()],
    ends: inPhase("Running")
  },
  added(ownNode),
  deleted(ownNode),
  replaced(ownNode)
]

export const kubeletSuite: Suite = {
  component: "kubelet",
  prefix: "kubelet",
  process,
  subject: "pods",
  cluster: { workers: [{ name: node, zone: "zone-a", capacity }] },
  groups: {
    lifecycle,
    termination,
    probes,
    admission,
    evictions,
    volumes,
    "static-pods": staticPods,
    watches,
    restarts
  }
}
