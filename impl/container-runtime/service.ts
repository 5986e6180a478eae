/**
 * The CRI calls. A change to a sandbox or a container is written to disk before the response. Disk and journal writes
 * are ordered so that a crash between them leaves a history that the charts allow: a creation is journalled as it is
 * appended, and a start or a removal after it is durable.
 * Deviates: When the disk does not confirm a write, the caller gets an error but the sandbox or container remains;
 * containerd rolls it back. (row runtime-failures)
 * Deviates: A container whose start fails stays created; containerd records an exit with code 128 and reason
 * StartError. Removing a running container is refused; containerd kills it first. A pull outlives its caller.
 * (row runtime-failures)
 * Deviates: Removing a sandbox is refused while a container is being created in it; containerd lets both succeed.
 * (row runtime-failures)
 * Deviates: A start is atomic, so none takes effect after its call has timed out. (row runtime-failures)
 * Source: containerd v2 internal/cri/server (sandbox_run.go, container_create.go, container_start.go).
 */
import { Effect } from "effect"
import type { Cell, Draws, ImageRegistry, Process } from "#impl/ports.ts"
import { freeAddress } from "#impl/container-runtime/addresses.ts"
import { type Containers, failsCheck, failsForNeed, type Running } from "#impl/container-runtime/containers.ts"
import type { Exits } from "#impl/container-runtime/exits.ts"
import type { Record, Records } from "#impl/container-runtime/records.ts"
import { labelsOf, type RuntimeState } from "#impl/container-runtime/state.ts"
import type { NodeVolumes } from "#impl/ports/storage.ts"
import { watchNeeds } from "#impl/container-runtime/needs.ts"
import type { NodeNetwork } from "#impl/ports/node-network.ts"
import type { Answer, Call, ContainerState, SandboxStatus } from "#impl/ports/runtime.ts"
import { endOfCommand, inRun, memoryOf, portsOf, type Program, programOf } from "#model/objects/programs.ts"
import { predict } from "#model/objects/programs/shell.ts"

export interface CallFailed {
  readonly reason: string
}
/** The call is not possible in the current state. No caller needs a more specific reason. */
const refused: Effect.Effect<never, CallFailed> = Effect.fail({ reason: "refused" })
export const done: Answer = { type: "done" }

export interface Context {
  readonly process: Process["Service"]
  /** Begins the id of each container. A real kubelet puts the name of its runtime before the ids that it reports. */
  readonly idPrefix: string
  readonly draws: Draws["Service"]
  readonly registry: ImageRegistry["Service"]
  readonly records: Records
  readonly state: RuntimeState
  readonly containers: Containers
  readonly network: NodeNetwork["Service"]
  readonly volumes: NodeVolumes["Service"]
  readonly exits: Exits
  readonly executes: (program: Program) => Program
  /** Pulls in progress, by image. A second request for the image waits for the same outcome. */
  readonly pulls: Map<string, Cell<Answer, CallFailed>>
  /** Creations that are being written to disk. Their names are reserved, but subscribers do not see them yet. */
  readonly creations: Map<string, ContainerState>
  readonly sandboxCreations: Map<string, SandboxStatus>
  /**
   * False once the caller has disconnected or its call has timed out, either of which ends the context of a gRPC call.
   * An operation that has not begun by then is abandoned.
   */
  readonly isCallerWaiting: () => boolean
}

const persist = ({ records }: Context, record: Record): Effect.Effect<void, CallFailed> =>
  Effect.andThen(records.append(record), records.sync)

/** All sandboxes, including those being created, whose names and IPs are already reserved. */
const sandboxesOf = ({ sandboxCreations, state }: Context): ReadonlyArray<SandboxStatus> =>
  [...state.content.sandboxes.values(), ...sandboxCreations.values()]

const freeIp = (context: Context, podCIDR: string): string | undefined => {
  const used = new Set<string>()
  for (const { ip, state } of sandboxesOf(context)) if (state === "ready") used.add(ip)
  return freeAddress(podCIDR, (ip) => used.has(ip))
}

const runSandbox = (context: Context, call: Extract<Call, { verb: "runSandbox" }>) => Effect.gen(function*() {
  const { records, sandboxCreations, state } = context
  const { podCIDR } = state.content
  const isTaken = sandboxesOf(context).some(({ attempt, pod }) => pod.uid === call.pod.uid && attempt === call.attempt)
  const { isHostNetwork = false } = call
  // A slow runtime may get to the call long after the pod is gone.
  if (isTaken || (podCIDR === undefined && !isHostNetwork) || !context.isCallerWaiting()) return yield* refused
  const id = context.draws.uuid("container-runtime/sandbox", `${call.pod.uid}/${call.attempt}`)
  const ip = isHostNetwork ? context.network.ip : freeIp(context, podCIDR!)
  if (ip === undefined) return yield* refused
  const sandbox: SandboxStatus = { id, pod: call.pod, attempt: call.attempt, ip, state: "ready",
      ...call.stored && { stored: call.stored } }
  yield* records.append({ kind: "sandbox", sandbox })
  context.network.addNamespace(id, ip, sandbox.pod.uid)
  state.wroteSandbox(sandbox, { type: "sandbox.created", ...labelsOf(sandbox), attempt: sandbox.attempt, ip,
    ...isHostNetwork && { isHostNetwork } }, "ready")
  // Publish only once durable: the kubelet creates containers in it and derives the next attempt number from it.
  sandboxCreations.set(id, sandbox)
  const synced = yield* Effect.exit(records.sync)
  sandboxCreations.delete(id)
  state.putSandbox(sandbox)
  yield* synced
  return { type: "sandbox", sandbox } satisfies Answer
})

const stopSandbox = (context: Context, id: string) => Effect.gen(function*() {
  const sandbox = context.state.content.sandboxes.get(id)
  // If the old kubelet evicted the pod without reporting it, the new kubelet may be running it in this sandbox.
  if (!context.isCallerWaiting()) return yield* refused
  if (sandbox?.state !== "ready") return done
  context.exits.killAll(id)
  context.network.removeNamespace(id)
  yield* persist(context, { kind: "sandbox", sandbox: context.state.stopSandbox(sandbox, false) })
  return done
})

const removeContainer = (context: Context, id: string) => Effect.gen(function*() {
  const container = context.state.content.containers.get(id)
  if (container === undefined) return done
  if (container.state === "running") return yield* refused
  yield* persist(context, { kind: "removed", id })
  context.containers.forget(id)
  context.state.removeContainer(id)
  return done
})

const removeSandbox = (context: Context, id: string) => Effect.gen(function*() {
  const { containers, sandboxes } = context.state.content
  yield* stopSandbox(context, id)
  for (const container of [...containers.values()]) {
    if (container.sandbox === id) yield* removeContainer(context, container.id)
  }
  if (!sandboxes.has(id)) return done
  // A container whose creation has waited for the disk would outlast its sandbox. The kubelet repeats the call.
  const remaining = [...containers.values(), ...context.creations.values()]
  if (remaining.some(({ sandbox }) => sandbox === id)) return yield* refused
  yield* persist(context, { kind: "removed", id })
  context.state.removeSandbox(id)
  return done
})

const createContainer = (context: Context, call: Extract<Call, { verb: "createContainer" }>) =>
  Effect.gen(function*() {
    const { creations, records, state } = context
    const { args: _args, sandbox: sandboxId, verb: _verb, ...config } = call
    const sandbox = state.content.sandboxes.get(sandboxId)
    // If the caller is gone, the new kubelet may already have used this attempt number and removed that container.
    if (sandbox?.state !== "ready" || !state.content.images.has(call.image) || !context.isCallerWaiting()) {
      return yield* refused
    }
    const { pod } = sandbox
    const isTaken = [...state.content.containers.values(), ...creations.values()].some((one) =>
      one.pod.uid === pod.uid && one.name === call.name && one.attempt === call.attempt)
    if (isTaken) return yield* refused
    const id = context.idPrefix +
      context.draws.uuid("container-runtime/container", `${pod.uid}/${call.name}/${call.attempt}`)
    const program = inRun(call.program ?? programOf(call)!, call.attempt)
    const container: ContainerState = { ...config, id, sandbox: sandboxId, pod, program, state: "created" }
    yield* records.append({ kind: "container", container })
    const { memoryLimit } = call
    state.wroteContainer(container, {
      type: "container.created", ...labelsOf(container), name: call.name, attempt: call.attempt, sandbox: sandboxId,
      image: call.image, program, ...(memoryLimit === undefined ? {} : { memoryLimit })
    }, "created")
    // Publish only once durable: the attempt becomes the restart count, which must survive a power loss.
    creations.set(id, container)
    const synced = yield* Effect.exit(records.sync)
    creations.delete(id)
    state.putContainer(container)
    if (!state.content.sandboxes.has(sandboxId)) yield* removeContainer(context, id)
    yield* synced
    return { type: "container", container } satisfies Answer
  })

/** The behaviour of a program whose port is in use (EADDRINUSE): it exits with 1, as nginx does. */
const withoutPort: Program = { kind: "job", run_ms: 0, exitCode: 1 }

/** Opens the program's ports and starts it. `portTaken`: a port that another container of the pod already uses. */
const begin = ({ containers, network }: Context, running: Running): { readonly portTaken?: number } => {
  const listener = containers.listenerOf(running)
  const portTaken = portsOf(running.program).find((port) => !network.listen(running.of.sandbox, port, listener))
  if (portTaken === undefined) {
    containers.begin(running)
    return {}
  }
  // A program that cannot listen exits before it uses any memory.
  running.program = withoutPort
  running.waited_ms = 0
  containers.begin(running)
  return { portTaken }
}

const startContainer = (context: Context, id: string) => Effect.gen(function*() {
  const { content } = context.state
  const created = content.containers.get(id)
  if (created?.state !== "created") return yield* refused
  context.containers.begun.add(id)
  yield* persist(context, { kind: "container", container: { ...created, state: "running" } })
  // The container may have been started or removed during the write.
  const isStillStartable = content.containers.get(id) === created
    && content.sandboxes.get(created.sandbox)?.state === "ready"
  if (!isStillStartable || !context.isCallerWaiting()) return yield* refused
  const running = context.containers.prepare({ ...created, program: context.executes(created.program) })
  const portConflict = begin(context, running)
  const started: ContainerState = {
    ...created, state: "running", started_ms: running.started_ms, started_wall: context.process.wall_ms()
  }
  context.state.wroteContainer(started, {
    type: "container.started", ...labelsOf(started), name: started.name, attempt: started.attempt, ...portConflict
  }, "running")
  context.state.putContainer(started)
  context.exits.arm(running)
  watchNeeds(context, running)
  context.volumes.use(context.containers.userOf(running))
  return { type: "container", container: started } satisfies Answer
})

const updateContainer = (context: Context, call: Extract<Call, { verb: "updateContainer" }>) =>
  Effect.gen(function*() {
    const { containers, process, state } = context
    const { id, verb: _verb, ...changes } = call
    const { memoryLimit } = call
    const running = containers.byId.get(id)
    const before = state.content.containers.get(id)
    if (running === undefined || before?.state !== "running" || containers.settle(running)) return yield* refused
    const used_bytes = memoryOf(running.program, process.monotonic_ms() - running.started_ms)
    if (used_bytes >= (memoryLimit ?? Infinity)) return yield* refused
    running.memoryLimit = memoryLimit ?? Infinity
    const container: ContainerState = { ...before, ...changes }
    state.wroteContainer(container,
      { type: "container.resized", ...labelsOf(container), ...(memoryLimit === undefined ? {} : { memoryLimit }) },
      running.sigterm_ms === undefined ? "running" : "stopping")
    state.putContainer(container)
    context.exits.arm(running)
    yield* persist(context, { kind: "container", container })
    return done
  })

/**
 * Runs a command in a container. Fails unless the container is running.
 * Deviates: A command that is executed in a container outlives that container. (row hook-outlives-container)
 */
const execSync = (context: Context, { command, id, isHook, timeout_ms }: Extract<Call, { verb: "execSync" }>) =>
  Effect.gen(function*() {
    const running = context.containers.byId.get(id)
    if (running === undefined || context.containers.settle(running) !== undefined) return yield* refused
    const age_ms = context.process.monotonic_ms() - running.started_ms - running.waited_ms
    const check = command.join(" ")
    const fails = failsCheck(running, check) || (!isHook && failsForNeed(running, check))
    const end = fails ? { exitCode: 1, after_ms: isHook ? 0 : predict(command).sleep_ms ?? 0 }
      : endOfCommand(running.program, command, age_ms, isHook)
    const isInTime = end !== undefined && end.after_ms < timeout_ms
    yield* Effect.sleep(isInTime ? end.after_ms : timeout_ms)
    return { type: "exec", ...(isInTime ? { exitCode: end.exitCode } : {}) } satisfies Answer
  })

/** Pulls the image. Returns the reason if the pull fails. */
const pull = (context: Context, image: string): Effect.Effect<string | undefined> => Effect.match(
  Effect.gen(function*() {
    const { images } = context.state.content
    yield* context.registry.pull(image, `${context.process.machine}/${image}`, images.has(image))
    if (images.has(image)) return
    yield* Effect.mapError(persist(context, { kind: "image", image }), ({ reason }) => ({ reason: `disk: ${reason}` }))
  }),
  { onSuccess: () => undefined, onFailure: ({ reason }) => reason }
)

const pullImage = (context: Context, image: string) => Effect.gen(function*() {
  const { pulls, state } = context
  const pendingPull = pulls.get(image)
  if (pendingPull !== undefined) return yield* pendingPull.await
  const outcome = context.process.cell<Answer, CallFailed>()
  pulls.set(image, outcome)
  state.wroteImage(image, { type: "image.pullBegan" }, "pulling")
  const reason = yield* pull(context, image)
  pulls.delete(image)
  if (reason !== undefined) {
    state.wroteImage(image, { type: "image.pullFailed", reason }, "absent")
    outcome.fail({ reason })
    return yield* refused
  }
  state.content.images.add(image)
  state.wroteImage(image, { type: "image.pulled" }, "present")
  outcome.succeed(done)
  return done
})

/** An image that is being pulled is not removed, but a new pull may begin during the removal. */
const removeImage = (context: Context, image: string) => Effect.gen(function*() {
  const { state } = context
  if (!state.content.images.has(image) || context.pulls.has(image)) return done
  yield* persist(context, { kind: "removed", id: image })
  state.content.images.delete(image)
  state.wroteImage(image, { type: "image.removed" }, context.pulls.has(image) ? "pulling" : "absent")
  return done
})

const updateRuntimeConfig = (context: Context, podCIDR: string) =>
  Effect.map(persist(context, { kind: "network", podCIDR }), () => {
    context.state.content.podCIDR = podCIDR
    return done
  })

/** Executes a call. The server handles `stopContainer`, which responds on the container's exit, and `status` itself. */
export const perform = (
  context: Context, call: Exclude<Call, { verb: "stopContainer" | "status" }>
): Effect.Effect<Answer, CallFailed> => {
  switch (call.verb) {
    case "runSandbox": return runSandbox(context, call)
    case "stopSandbox": return stopSandbox(context, call.id)
    case "removeSandbox": return removeSandbox(context, call.id)
    case "createContainer": return createContainer(context, call)
    case "startContainer": return startContainer(context, call.id)
    case "updateContainer": return updateContainer(context, call)
    case "execSync": return execSync(context, call)
    case "removeContainer": return removeContainer(context, call.id)
    case "pullImage": return pullImage(context, call.image)
    case "imageStatus":
      return Effect.sync((): Answer => ({ type: "image", present: context.state.content.images.has(call.image) }))
    case "listImages": return Effect.sync((): Answer => ({ type: "images", images: [...context.state.content.images] }))
    case "removeImage": return removeImage(context, call.image)
    case "updateRuntimeConfig": return updateRuntimeConfig(context, call.podCIDR)
  }
}
