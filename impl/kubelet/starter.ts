/**
 * Starts a pod's containers: sandbox, image and container, with back-offs between attempts (SyncPod). Spec:
 * model/kubelet/pod-worker.ts, model/kubelet/container.ts.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { Actions } from "#impl/kubelet/actions.ts"
import { BackOff } from "#impl/keyed-backoff.ts"
import { prepareDevices } from "#impl/kubelet/device-claims.ts"
import { Environment } from "#impl/kubelet/environment.ts"
import type { Hooks } from "#impl/kubelet/hooks.ts"
import { Images, messageOf, type NoImage } from "#impl/kubelet/images.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import type { PullIntents } from "#impl/kubelet/pull-intents.ts"
import { allowanceOf } from "#impl/kubelet/qos.ts"
import { sizeOf } from "#impl/kubelet/resize.ts"
import type { RuntimeClient, RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import type { Start } from "#impl/kubelet/runs.ts"
import type { Stopper } from "#impl/kubelet/stopper.ts"
import type { VolumeManager } from "#impl/kubelet/volume-manager.ts"
import { abortIfTerminating, cancelOnTermination, type Worker, type WorkerJournal } from "#impl/kubelet/worker.ts"
import type { Machine, Process } from "#impl/ports.ts"
import type { Answer, ContainerState as Run, SandboxStatus } from "#impl/ports/runtime.ts"
import * as limits from "#model/limits/kubelet.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Container, Pod, Waiting } from "#model/objects/pod.ts"
import { environmentReferences, volumesOf } from "#model/objects/pod/references.ts"
import { amount } from "#model/objects/quantity.ts"
import { programIn } from "#model/objects/programs/generic.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"
import { imageNameProblem, userProblem } from "#impl/kubelet/refusals.ts"

/** The call determines the type of the runtime's response. */
type ResponseOf<Type extends Answer["type"]> = Extract<Answer, { readonly type: Type }>

export class Starter {
  readonly #process: Process["Service"]
  readonly #runtime: RuntimeClient
  readonly #journal: WorkerJournal
  readonly #memory_bytes: number
  readonly #stopper: Stopper
  readonly #awaits: Parts["awaits"]
  readonly #hooks: Hooks
  readonly #images: Images
  readonly #environment: Environment
  readonly #programs: ProgramRules | undefined
  readonly #volumes: VolumeManager
  readonly #prepareDevices: (pod: Pod) => Effect.Effect<string | undefined>
  readonly #crashLoop = new BackOff(limits.crashLoopBackOff_ms, limits.crashLoopBackOff_max_ms,
    limits.crashLoopReset_ms)

  constructor(
    on: { readonly process: Process["Service"]; readonly machine: Machine["Service"]; readonly runtime: RuntimeClient
      readonly journal: WorkerJournal; readonly volumes: VolumeManager; readonly programs?: ProgramRules | undefined
      readonly client: Client["Service"]; readonly pullIntents: PullIntents; readonly parts: Parts },
    stopper: Stopper, hooks: Hooks
  ) {
    this.#process = on.process
    this.#runtime = on.runtime
    this.#journal = on.journal
    this.#memory_bytes = amount("memory", on.machine.capacity["memory"] ?? "0")
    this.#stopper = stopper
    this.#volumes = on.volumes
    this.#prepareDevices = (pod) => prepareDevices(on.client, on.machine, pod)
    this.#awaits = on.parts.awaits
    this.#hooks = hooks
    this.#programs = on.programs
    this.#images = new Images(on.process, on.runtime, on.pullIntents)
    this.#environment = new Environment(on.process, on.client)
  }

  /** The time until which a failed start or the crash loop back-off blocks the start; 0 if there is none. */
  waitsUntil(worker: Worker, start: Start): number {
    const name = start.container.name
    this.#noteVariant(worker, start.container)
    const retry_ms = worker.startRetry.get(name) ?? 0
    if (start.finished_ms === undefined) return retry_ms
    const delay_ms = this.#crashLoop.delay_ms(keyOf(worker, name), start.finished_ms)
    const until_ms = start.finished_ms + delay_ms
    if (until_ms > this.#process.monotonic_ms()) this.#journal.backedOff(worker, name, start.previousId!, delay_ms)
    return Math.max(retry_ms, until_ms)
  }

  /** Each image and size of a container has its own back-off (GetBackoffKey). */
  #noteVariant(worker: Worker, { image, name, resources }: Container): void {
    if (!equal(worker.variants.get(name), { image, resources })) this.#crashLoop.forget(keyOf(worker, name))
    worker.variants.set(name, { image, resources })
  }

  /** Restarts a container that was killed for a failed probe or a new spec, unless it is in crash loop back-off. */
  replace(worker: Worker, { sandbox }: Run, start: Start): Effect.Effect<void, RuntimeFailed> {
    const { container, finished_ms = 0, previousId } = start
    this.#noteVariant(worker, container)
    const until_ms = finished_ms + this.#crashLoop.delay_ms(keyOf(worker, container.name), finished_ms)
    if (until_ms > this.#process.monotonic_ms()) return Effect.void
    worker.condemned.set(container.name, previousId!)
    return this.#startOne(worker, sandbox, start)
  }

  /**
   * Mounts volumes, creates the sandbox if needed and starts the due containers in order. A termination ends only the
   * wait for the volumes, because SyncPod gives the runtime a context without cancellation (kubernetes#113606).
   */
  start(worker: Worker, pod: Pod, actions: Actions, onSandbox: () => void): Effect.Effect<void, RuntimeFailed> {
    return Effect.gen({ self: this }, function*() {
      yield* this.#awaits("mount", this.#volumes.mount(pod, cancelOnTermination(worker)))
      yield* abortIfTerminating(worker)
      if (actions.sandbox === undefined) yield* this.#stopper.purgeInitContainers(pod)
      if (actions.sandbox === undefined && hasDeviceClaims(pod)) yield* this.#prepare(pod)
      const sandbox = actions.sandbox ?? (yield* this.#sandbox(pod, actions.attempt))
      if (actions.sandbox === undefined) onSandbox()
      for (const start of actions.start) yield* this.#startOne(worker, sandbox.id, start)
    })
  }
  #prepare(pod: Pod): Effect.Effect<void, RuntimeFailed> {
    return Effect.flatMap(this.#prepareDevices(pod), (problem) => {
      if (problem === undefined) return Effect.void
      const message = `Failed to prepare dynamic resources: ${problem}`
      this.#journal.events?.withoutDevices(pod, message)
      return Effect.fail({ message })
    })
  }

  #sandbox({ metadata, spec }: Pod, attempt: number): Effect.Effect<SandboxStatus, RuntimeFailed> {
    const { name, namespace, uid } = metadata
    const isHostNetwork = spec.hostNetwork === true
    return Effect.map(this.#runtime.call({ verb: "runSandbox", pod: { uid, namespace, name }, attempt, isHostNetwork }),
      (response) => (response as ResponseOf<"sandbox">).sandbox)
  }

  #startOne(worker: Worker, sandbox: string, start: Start): Effect.Effect<void, RuntimeFailed> {
    const runtime = this.#runtime
    const { container } = start
    const { events } = this.#journal
    return Effect.gen({ self: this }, function*() {
      this.#decide(worker, start)
      const nameProblem = imageNameProblem(container)
      if (nameProblem !== undefined) return this.#refuse(worker, container, "InvalidImageName", nameProblem)
      let pullBegan_ms: number | undefined
      const missing = yield* this.#awaits("pull", this.#images.ensure(worker.uid, container, events && (() => {
        pullBegan_ms = this.#process.monotonic_ms()
        events.pulling(worker.pod!, container)
      })))
      if (missing !== undefined) return this.#withoutImage(worker, container, missing)
      events?.pulled(worker.pod!, container,
        pullBegan_ms === undefined ? undefined : this.#process.monotonic_ms() - pullBegan_ms)
      if (environmentReferences(container).length > 0) {
        const message = yield* this.#environment.problem(worker, container)
        if (message !== undefined) return this.#refuse(worker, container, "CreateContainerConfigError", message)
      }
      // The container's configuration needs the image's user from the runtime (generateContainerConfig).
      if (!runtime.isConnected) {
        return this.#refuse(worker, container, "CreateContainerConfigError", "the runtime is not connected")
      }
      const rootProblem = userProblem(worker.pod!, container)
      if (rootProblem !== undefined) return this.#refuse(worker, container, "CreateContainerConfigError", rootProblem)
      worker.startRetry.delete(container.name)
      const program = this.#programs && programIn(this.#programs, worker.pod!, container)
      // A purged init container continues its count (calcRestartCountByLogDir).
      const seen = worker.seen.get(container.name)
      const attempt = seen === undefined ? start.attempt : Math.max(start.attempt, seen.attempt + 1)
      const created = yield* runtime.call({
        verb: "createContainer", sandbox, name: container.name, attempt, image: container.image,
        args: container.args ?? [], mounts: volumesOf(container),
        size: sizeOf(worker.pod!, container),
        ...allowanceOf(worker.pod!, container, this.#memory_bytes), ...(program === undefined ? {} : { program })
      })
      events?.record(worker.pod, container.name, "Normal", "Created", "Container created")
      const hasPostStart = container.lifecycle?.postStart !== undefined
      if (hasPostStart) worker.hooked = container.name
      const { id } = (created as ResponseOf<"container">).container
      const started = yield* runtime.call({ verb: "startContainer", id })
      events?.record(worker.pod, container.name, "Normal", "Started", "Container started")
      if (hasPostStart) yield* this.#hook(worker, container, (started as ResponseOf<"container">).container)
    })
  }

  /** Runs the postStart hook, which blocks the pod's sync. If the hook fails, the container is killed. */
  #hook(worker: Worker, container: Container, run: Run): Effect.Effect<void, RuntimeFailed> {
    return Effect.gen({ self: this }, function*() {
      const isDone = yield* this.#awaits("postStart", this.#hooks.postStart(worker, container, run))
      worker.hooked = undefined
      if (isDone) return
      this.#journal.events?.record(worker.pod, container.name, "Warning", "FailedPostStartHook", "PostStartHook failed")
      yield* this.#stopper.kill(worker, run, worker.pod!.spec.terminationGracePeriodSeconds)
      worker.waiting.set(container.name, { reason: "PostStartHookError" })
    })
  }

  /** A restart counts towards the back-off when it is decided, whether or not the container starts. */
  #decide(worker: Worker, start: Start): void {
    const name = start.container.name
    const now_ms = this.#process.monotonic_ms()
    // A previous instance that the runtime has lost, or that never ran, neither delays nor extends the back-off.
    const isCounted = (start.attempt === 0 && !worker.seen.has(name)) || start.finished_ms !== undefined
    worker.decided.set(name, { decided_ms: now_ms, ...(isCounted ? {} : { uncounted: true }) })
    worker.waiting.delete(name)
    if (start.finished_ms !== undefined) this.#crashLoop.next(keyOf(worker, name), start.finished_ms, now_ms)
  }

  /** These errors carry no back-off expiry, so the next sync comes after the usual delay for a failed one. */
  #defer(worker: Worker, name: string, waiting: Waiting): void {
    worker.startRetry.set(name, this.#process.monotonic_ms() + limits.syncErrorBackOff_ms)
    worker.waiting.set(name, waiting)
  }
  #refuse(worker: Worker, { name }: Container, reason: string, message: string): void {
    this.#journal.events?.record(worker.pod, name, "Warning", "Failed", `Error: ${message}`)
    this.#defer(worker, name, { reason, message })
  }
  #withoutImage(worker: Worker, container: Container, missing: NoImage): void {
    const [{ image, name }, { delay_ms, reason }] = [container, missing]
    this.#journal.events?.noImage(worker.pod!, container, missing)
    this.#defer(worker, name, { reason, message: messageOf(image, missing) })
    if (delay_ms !== undefined) this.#journal.pullFailed(worker, name, image, delay_ms)
  }

  /** Drops the back-off state of a removed pod. */
  forget(worker: Worker): void {
    for (const name of worker.seen.keys()) this.#crashLoop.forget(keyOf(worker, name))
  }
}

const keyOf = (worker: Worker, name: string): string => `${worker.uid}/${name}`
