/** The pods and the claims that the cases of the kubelet share. All pods are on one node. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { Program } from "#model/objects/programs.ts"
import {
  container,
  createPod,
  type Fields,
  patch,
  podSpecWith,
  remove,
  strategic
} from "#harness/generate/sessions/steps.ts"
import { counted, ignoresSigterm, running } from "#properties/cases/objects.ts"
import { type Counts, sometime, type Timeline } from "#properties/cases/outcomes.ts"

export const node = "worker-1"
export const process = `kubelet/${node}`

export const pod = (spec: Fields = podSpecWith(), name = "pod"): SessionStep =>
  createPod(name, { nodeName: node, ...spec })
export const deletePod = (options: Fields = {}): SessionStep => remove("pods", "pod", options)
export const inPhase = (phase: string): Counts => counted("pods", 1, { status: { phase } })
export const server = (rest: Fields = {}, program: Partial<Program> = {}): Fields =>
  container(rest, { kind: "server", ...program })
export const init = (run_ms: number, exitCode = 0): Fields =>
  container({ name: "init" }, { kind: "job", run_ms, exitCode })
export const sidecar = (name = "sidecar", port = 8081, program: Partial<Program> = {}, rest: Fields = {}): Fields =>
  server({ name, restartPolicy: "Always", ...rest }, { ports: [port], ...program })
export const stubborn = (terminationGracePeriodSeconds: number, main: Fields = {}, spec: Fields = {}): Fields =>
  running(ignoresSigterm, { terminationGracePeriodSeconds, ...spec }, main)
export const newImage = (image: string): SessionStep =>
  patch("pods", "pod", { spec: { containers: [{ name: "main", image }] } }, strategic)

/** All instances of the container that the runtime has created. */
export const instances = (count: number, name = "main", having: Fields = {}): Counts =>
  counted("containers", count, { name, ...having })
export const isRunning = (name = "main"): Counts => instances(1, name, { state: "running" })
export const hasSigterm = (name = "main"): Counts => instances(1, name, { hasSigterm: true })
export const noneRuns = counted("containers", 0, { state: "running" })

export const readyPods = (count = 1): Counts =>
  counted("pods", count, { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } })
export const reported = (status: Fields): Counts =>
  counted("pods", 1, { status: { containerStatuses: [{ name: "main", ...status }] } })
export const failedFor = (reason: string): Counts => counted("pods", 1, { status: { phase: "Failed", reason } })

/** The first instance of the container still runs. */
export const serves: Counts = [...readyPods(), ...isRunning(), ...instances(1)]
export const isGone: Counts = [...counted("pods", 0), ...noneRuns]

export const justBeforeChange = (counts: Counts): Timeline => sometime(counts, { from_ms: -1_500, until_ms: -500 })
