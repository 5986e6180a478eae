/**
 * Reruns the scenario of a recorded cluster in the simulator: its user's requests, its faults and its waits. Each step
 * happens when the condition that the recording waited for holds in the simulator, or else after the recorded delay.
 */
import { Effect } from "effect"
import { type CallResult, Transport } from "#impl/client/transport.ts"
import { build } from "#impl/cluster.ts"
import { builtInApiResource } from "#impl/http/api-resources.ts"
import { targetOf } from "#impl/http/paths.ts"
import { requestOf } from "#impl/http/requests.ts"
import type { Request } from "#impl/ports/api.ts"
import { Network, Process } from "#impl/ports.ts"
import type { World } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { resources } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { conditionOf, type EndState, EndStateTracker, type Stored } from "#harness/run/end-state.ts"
import { kubectl } from "#properties/testing/kubectl.ts"
import type { Step } from "#properties/testing/recordings.ts"

export interface Rerun {
  readonly ending: EndState
  /** The differences on the way: another response, or a condition that never held. */
  readonly surprises: ReadonlyArray<string>
  /** The unsupported step at which the rerun stopped, if any. */
  readonly lacks: string | undefined
}

/** Resources that the recordings omit. */
const unrecorded: ReadonlySet<string> = new Set(["ipaddresses"])
const isRecorded = ({ event }: Line): boolean => !("resource" in event) || !unrecorded.has(event.resource)

interface Given {
  readonly kind?: string
  readonly spec?: { readonly template?: { readonly metadata?: Stored["metadata"]; readonly spec?: object } }
}
/** kwok ends the pods of Jobs according to their labels. Here the container's program must do that. */
const playable = (body: string): unknown => {
  const given = JSON.parse(body) as Given
  const { spec, kind } = given
  if (kind !== "Job") return given
  const exitCode = spec?.template?.metadata?.labels?.["fail"] === "yes" ? 1 : 0
  const containers = [{ name: "c", image: "job:1", args: ["--run-ms=1000", `--exit-code=${exitCode}`] }]
  return { ...given, spec: { ...spec, template: { ...spec?.template, spec: { ...spec?.template?.spec, containers } } } }
}

/** A rerun serves these if its scenario uses them. */
const optional = ["statefulsets", "daemonsets"]
const served = [...resources, ...optional].map(builtInApiResource)
const capacity = { cpu: "4", memory: "8Gi", pods: "20" }
const workers = ["w1", "w2", "w3", "w4", "w5"]
/** The Node that a step creates. Its kubelet starts at that step. */
const comes = ({ body = "", what }: Step): string | undefined =>
  what === "POST /api/v1/nodes" ? (JSON.parse(body) as Stored).metadata.name : undefined
/** The simulated processes for each recorded one. A kwok stands for the kubelets of several nodes. */
const processes: Readonly<Record<string, ReadonlyArray<string>>> = {
  "kwok-a": ["kubelet/w1", "kubelet/w2", "kubelet/w3"], "kwok-b": ["kubelet/w4", "kubelet/w5"],
  kcm1: [], sched0: ["scheduler/0"]
}
/** In the recordings the first controller manager leads. */
const leader = "kcm0"
const machineOf = (process: string): string => process.replace(/^kubelet\//, "").replace(/^[a-z-]+\//, "cp-")

const poll_ms = 50 // ASSUMED
const longest_ms = 180_000 // ASSUMED: enough for a node to be marked Unknown and its pods to be replaced.
const settled_ms = 20_000 // ASSUMED: enough for grace periods to end and statuses to be written.

type Came = (seen: EndStateTracker) => boolean
/** Whether `count` pods are running, in total or of one workload. */
const runs = (count: number): Came => (seen) => {
  const running = seen.of("pods").filter((pod) =>
    pod.metadata.deletionTimestamp === undefined && pod.status?.phase === "Running")
  const apps = Map.groupBy(running, ({ metadata }) => metadata.labels?.["app"])
  return running.length === count || [...apps.values()].some((pods) => pods.length === count)
}
const hasEnded = (object: Parameters<typeof conditionOf>[0]): boolean => /Complete|Failed/.test(conditionOf(object))
const cameAbout = (what: string): Came | undefined => {
  const count = /^(\d+) (pods )?run$/.exec(what)?.[1]
  if (count !== undefined) return runs(Number(count))
  const gone = /^(.+) is gone$/.exec(what)?.[1]
  if (gone !== undefined) return (seen) => seen.of("namespaces").every(({ metadata }) => metadata.name !== gone)
  if (what === "no pods") return (seen) => seen.of("pods").length === 0
  return what === "jobs ended" ? (seen) => seen.of("jobs").every(hasEnded) : undefined
}
const isUp: Came = (seen) => seen.of("serviceaccounts").some(({ metadata }) => metadata.namespace === "default")
  && seen.of("nodes").filter((node) => conditionOf(node).includes("Ready")).length === workers.length

class Player {
  readonly surprises: Array<string> = []
  lacks: string | undefined
  isOver = false
  readonly #process: Process["Service"]
  readonly #transport: Transport
  readonly #seen: EndStateTracker
  readonly #world: World
  /** The controller manager that leads, or led last. */
  readonly #leads: () => string
  #id = 0

  constructor(
    process: Process["Service"], network: Network["Service"], seen: EndStateTracker, world: World, leads: () => string
  ) {
    this.#leads = leads
    this.#process = process
    this.#transport = new Transport(process, network, "api-server", "kubectl")
    this.#seen = seen
    this.#world = world
  }

  readonly tell = (steps: ReadonlyArray<Step>): Effect.Effect<void> => Effect.gen({ self: this }, function*() {
    yield* this.#until("the cluster is up", isUp)
    this.#seen.begin()
    let before_ms = steps[0]!.at_ms
    for (const step of steps) {
      if (step.type === "REACHED") {
        const came = cameAbout(step.what)
        if (came === undefined) this.lacks = `a way to see whether ${step.what}`
        else yield* this.#until(step.what, came)
      } else {
        yield* Effect.sleep(Math.max(0, step.at_ms - before_ms))
        if (step.type === "FAULT") this.#strike(step.what)
        if (step.type === "USER") yield* this.#ask(step)
      }
      before_ms = step.at_ms
      if (this.lacks !== undefined) return
    }
  })

  /** Translates the name of a Deployment's ReplicaSet, whose hash differs in the simulator. */
  #named(path: string): string {
    const [, before = "", stem = "", hash = "", after = ""] =
      /^(.+\/replicasets\/)(.+)-([0-9a-z]{8,10})(\/scale)?$/.exec(path) ?? []
    const found = hash === "" ? undefined
      : this.#seen.of("replicasets").find(({ metadata: { name } }) => name.startsWith(`${stem}-`))
    return found === undefined ? path : `${before}${found.metadata.name}${after}`
  }

  #until(what: string, came: Came): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const since_ms = this.#process.monotonic_ms()
      while (!came(this.#seen)) {
        if (this.#process.monotonic_ms() - since_ms > longest_ms) {
          this.surprises.push(`it never came about that ${what}`)
          return
        }
        yield* Effect.sleep(poll_ms)
      }
    })
  }

  #ask(step: Step): Effect.Effect<void> {
    const { body, code = 0, what } = step
    const node = comes(step)
    if (node !== undefined) return Effect.sync(() => this.#later(() => this.#world.heal([node])))
    if (what.startsWith("kubectl ")) {
      const done = kubectl(what, { seen: this.#seen, until: (sight, came) => this.#until(sight, came),
        ask: (request, object) => this.#call(request, JSON.stringify(object)) })
      if (done === undefined) this.lacks = `a way to say "${what}"`
      return done === undefined ? Effect.void : Effect.asVoid(done)
    }
    return Effect.map(this.#call(what, body), (ours) => {
      if (ours < 300 !== code < 300) this.surprises.push(`${what}: ${ours}, not ${code}`)
    })
  }

  /** Returns the status code. Throws Refusal for a request that the rerun's cluster cannot serve. */
  #call(what: string, body: string | undefined): Effect.Effect<number> {
    const [method = "", url = ""] = what.split(" ")
    const [path = "", search] = this.#named(url).split("?")
    const given = requestOf(targetOf(path, served), { method, query: new URLSearchParams(search), client: "",
      mediaType: method === "PATCH" ? "application/strategic-merge-patch+json" : "application/json",
      body: Buffer.from(body === undefined ? "" : JSON.stringify(playable(body))) })
    const request = JSON.parse(JSON.stringify({ ...given, fieldManager: undefined })) as Request
    const call = this.#transport.call(this.#id++, request, request.verb, { timeout_ms: requestTimeout_ms })
    return Effect.map(call, codeOf)
  }

  /** Defers the task, so that it does not run in the middle of a process's work. */
  #later(task: () => void): void {
    this.#world.at(this.#world.now_ms + 0.001, task)
  }

  /** "kill9 kcm0", "stop kwok-b", "cont kwok-b", "start kcm0 sched0" */
  #strike(what: string): void {
    const [how, ...names] = what.split(" ")
    const struck = names.flatMap((name) => name === leader ? [this.#leads()] : processes[name] ?? [])
    if (names.some((name) => name !== leader && processes[name] === undefined)) this.lacks = `a way to ${what}`
    this.#later(() => {
      if (how === "start" || how === "cont") return this.#world.heal(struck.map(machineOf))
      for (const process of struck) {
        this.#world.inject(how === "stop" ? { type: "process.pause", process, id: this.#id++, at_ms: 0 }
          : dead(process))
      }
    })
  }
}

/** Keeps the process down until it is healed. The crash comes just after its start. */
const dead = (process: string): Fault =>
  ({ type: "process.crash", process, restart_ms: never_ms, id: 0, at_ms: 1 })
const never_ms = 1e9

const codeOf = (answer: CallResult): number => answer.type === "object" ? answer.code
  : answer.type === "status" ? answer.status.code ?? 200 : answer.type === "list" ? 200 : 500

/** `listen` receives every event of the run. */
export const rerun = (steps: ReadonlyArray<Step>, listen: (line: Line) => void): Rerun => {
  const seen = new EndStateTracker()
  let lead = ""
  const late = steps.flatMap((step) => comes(step) ?? [])
  const { world } = build({
    seed: 1, listen: (line) => {
      if (isRecorded(line)) seen.onEvent(line)
      if (line.event.type === "controllerManager.led") lead = line.actor
      listen(line)
    },
    topology: { etcds: 1, apiServers: 1, schedulers: 1,
      resources: optional.filter((one) => steps.some(({ what }) => what.includes(`/${one}`))),
      controllerManagers: steps.some(({ what }) => what.includes("kcm1")) ? 2 : 1,
      workers: [...workers, ...late].map((name) => ({ name, zone: "z1", capacity })) }
  })
  let teller: Player | undefined
  world.addMachine({ name: "user", role: "outside", capacity: {}, labels: {} })
  world.addProcess({ name: "user/0", machine: "user", program: Effect.gen(function*() {
    teller = new Player(yield* Process, yield* Network, seen, world, () => lead)
    yield* teller.tell(steps)
    teller.isOver = true
    return yield* Effect.never
  }) })
  for (const name of late) world.inject(dead(`kubelet/${name}`))
  world.start()
  let now_ms = 0
  while (teller?.isOver !== true && now_ms < steps.length * longest_ms && world.panics.length === 0) {
    world.run(now_ms += 1_000)
  }
  world.run(now_ms + settled_ms)
  const [panic] = world.panics
  if (panic !== undefined) throw panic.error
  return { ending: seen.ending, surprises: teller!.surprises, lacks: teller!.lacks }
}

/** The end state of the recorded scenario, without the objects that existed before it. */
export const endStateOf = (lines: ReadonlyArray<Line>, began_ms: number): EndState => {
  const seen = new EndStateTracker()
  let hasBegun = false
  for (const line of lines) {
    if (!hasBegun && line.at_ms > began_ms) {
      seen.begin()
      hasBegun = true
    }
    const { key, resource } = line.event as { readonly key: string; readonly resource: string }
    if ([...resources, ...optional, "controllerrevisions"].some((one) => one === resource)
      && !key.includes("/kube-")) seen.onEvent(line)
  }
  return seen.ending
}

/** The steps between BEGINS and ENDS. */
export const scenarioOf = (steps: ReadonlyArray<Step>): ReadonlyArray<Step> =>
  steps.slice(steps.findIndex(({ type }) => type === "BEGINS"), steps.findIndex(({ type }) => type === "ENDS") + 1)
