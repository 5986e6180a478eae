/** Stands between one Helm command and the cluster. It records the writes, and lets time pass while Helm waits. */
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import { outcomeUnknown } from "#impl/api-server/status.ts"
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import type { Backend } from "#impl/http/backend.ts"
import type { Request } from "#impl/ports/api.ts"
import type { HelmRequest, HelmWrite } from "#model/events/helm.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { resourceOf } from "#harness/manifests/application/objects.ts"
import type { Adaptations } from "#harness/manifests/helm/adaptations.ts"
import type { DrivenCluster } from "#harness/manifests/helm/driven-cluster.ts"
import { isOfStorage, nameOfWrite, type StoredRelease, storedRelease } from "#harness/manifests/helm/stored-release.ts"
import { takesEffectLater } from "#harness/run/script/apply.ts"
import { subjectOfRequest } from "#harness/run/script/helm.ts"

type OnMail = (mail: WatchMail) => void

/** A request of Helm's, with the writes that the controller of a custom object would then make. */
export interface Recorded extends HelmRequest {
  readonly companions: ReadonlyArray<HelmRequest>
  readonly isRefused: boolean
}

const effective_ms = 1_000

const hasEnded = (hook: ApiObject | undefined): boolean => {
  if (hook?.kind === "Pod") return isOver(hook)
  return hook?.kind !== "Job" || hasCondition(hook.status, "Complete") || hasCondition(hook.status, "Failed")
}

/** Helm's own time limit counts the host's time. So it is told that the hook has failed, which has the same effect. */
const asFailed = (hook: ApiObject): ApiObject => {
  const conditions = [{ type: "Failed", status: "True", reason: "DeadlineExceeded" }]
  return { ...hook, status: hook.kind === "Pod" ? { phase: "Failed" } : { conditions } } as ApiObject
}

const companionRequest = (object: ScriptObject, isDeleted: boolean): HelmRequest => {
  const { name, namespace = "" } = object.metadata
  const target = { resource: resourceOf(object)!, namespace, name }
  const write = isDeleted
    ? ({ verb: "delete", ...target } as const)
    : ({ verb: "patch", type: "apply", ...target, patch: object, fieldManager: "plimsoll", force: true } as const)
  return { kind: object.kind, name, write }
}

export class Recorder {
  readonly recorded: Array<Recorded> = []
  /** The release that the command deploys, once Helm has stored it. */
  release: StoredRelease | undefined
  /** The subject of the hook for which Helm waited in vain. */
  timedOut: string | undefined
  /** The longest time of the host between two of Helm's requests. */
  silence_ms = 0
  #last_ms = performance.now()
  readonly #cluster: DrivenCluster
  readonly #adaptations: Adaptations
  readonly #timeout_ms: number
  /** The hook that Helm has created and will watch next. */
  #running: HelmRequest | undefined

  constructor(cluster: DrivenCluster, adaptations: Adaptations, timeout_ms: number) {
    this.#cluster = cluster
    this.#adaptations = adaptations
    this.#timeout_ms = timeout_ms
  }

  send(userAgent: string, request: Request, onMail?: OnMail): ReturnType<Backend["send"]> {
    this.silence_ms = Math.max(this.silence_ms, performance.now() - this.#last_ms)
    this.#last_ms = performance.now()
    if (request.verb === "watch") return this.#watch(userAgent, request, onMail!)
    const isRead = request.verb === "get" || request.verb === "list" || request.dryRun === true
    if (isRead) return this.#cluster.send(userAgent, request)
    const { user: _user, ...write } = request
    return { result: Promise.resolve(this.#write(userAgent, write as HelmWrite)), cancel: () => {} }
  }

  #write(userAgent: string, given: HelmWrite): CallResult {
    if (isOfStorage(given)) {
      if (given.verb === "create") this.release = storedRelease(given.object!)
      return this.#cluster.call(userAgent, given as Mutation)
    }
    const request = this.#adapted(given)
    const { kind, name, write } = request
    const result = this.#cluster.call(userAgent, write as Mutation)
    const code = result.type === "status" ? result.status.code : 200
    const isDeletion = write.verb === "delete"
    const isRefused = code >= 400 && !(isDeletion && code === 404) && !(write.verb === "create" && code === 409)
    const isHook = this.release?.hooks?.some((hook) => hook.kind === kind && hook.name === name) === true
    const awaits = isHook && (isDeletion ? write.resource !== definitions : kind === "Job" || kind === "Pod")
    const objects = isRefused ? [] : (this.#adaptations.companions[subjectOfRequest(request)] ?? [])
    const companions = objects.map((object) => companionRequest(object, isDeletion))
    const warnings = "warnings" in result && result.warnings?.length ? { warnings: result.warnings } : {}
    this.recorded.push({ ...request, ...(awaits && { awaits }), ...warnings, companions, isRefused })
    for (const companion of companions) this.#cluster.call("plimsoll", companion.write as Mutation)
    if (code >= 400) return result
    if (write.resource === definitions || takesEffectLater.test(kind)) this.#cluster.pass(effective_ms)
    if (awaits && !isDeletion) this.#running = request
    if (!awaits || !isDeletion || this.#waitFor(request, (hook) => hook === undefined)) return result
    return { type: "status", id: 0, status: outcomeUnknown("the hook's deletion does not finish") }
  }

  #adapted(write: HelmWrite): HelmRequest {
    const kind = this.#cluster.resources().find(({ resource }) => resource === write.resource)!.kind
    const request = { kind, name: nameOfWrite(write), write }
    const overlay = this.#adaptations.overlays[subjectOfRequest(request)]
    if (overlay === undefined || write.verb === "delete") return request
    const key = write.verb === "patch" ? "patch" : "object"
    return { ...request, write: { ...write, [key]: mergePatch(write[key], overlay) } }
  }

  #live({ name, write }: HelmRequest): ApiObject | undefined {
    return this.#cluster.committed(write.resource).get(write.namespace === "" ? name : `${write.namespace}/${name}`)
  }

  #waitFor(hook: HelmRequest, isDone: (live: ApiObject | undefined) => boolean): boolean {
    const isInTime = this.#cluster.until(() => isDone(this.#live(hook)), this.#timeout_ms)
    if (!isInTime) this.timedOut ??= subjectOfRequest(hook)
    return isInTime
  }

  #watch(userAgent: string, request: Request, onMail: OnMail): ReturnType<Backend["send"]> {
    const hook = this.#running
    const isOfHook = hook?.write.resource === request.resource
    // Helm asks for a random timeout of five to ten minutes, which must not end the watch before the hook ends.
    const lasting = isOfHook ? { ...request, timeoutSeconds: Math.ceil(this.#timeout_ms / 1_000) + 60 } : request
    // Minutes pass at once, so Helm could miss the end of a hook that its time to live then deletes.
    const sent = this.#cluster.send(userAgent, lasting, (mail) => {
      if (!isOfHook || mail === "closed" || mail.type !== "DELETED") onMail(mail)
    })
    // The initial events follow the answer.
    this.#cluster.pass(effective_ms)
    if (!isOfHook) return sent
    this.#running = undefined
    if (!this.#waitFor(hook, hasEnded)) {
      const object = asFailed(this.#live(hook)!)
      setImmediate(() => onMail({ type: "MODIFIED", object }))
    }
    return sent
  }
}
