/**
 * Status manager: writes each pod's status to the API server, and sends the final DELETE of a terminating pod. The
 * order is: containers stopped, terminal phase posted, object deleted. Spec: model/kubelet/pod-worker.ts.
 * Deviates: A status patch carries the resourceVersion that it was computed from, and only a conflict causes a GET;
 * Kubernetes reads the pod before every patch. A failed patch is retried after 10 s, or when the status changes.
 * (row requests-of-kubelet)
 * Deviates: A new order of the conditions alone causes no patch. (row order-of-conditions)
 * Source: pkg/kubelet/status/status_manager.go syncBatch, syncPod, canBeDeleted, v1.36.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { isOwned, otherConditions } from "#impl/kubelet/conditions.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import { sameStatus } from "#impl/kubelet/phase.ts"
import type { Worker, WorkerJournal } from "#impl/kubelet/worker.ts"
import type { Mailbox, Process, Timer } from "#impl/ports.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod, PodStatus } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { isMirror } from "#model/objects/pod/static.ts"

/** The status that the kubelet last generated for a pod. */
interface Generated {
  readonly worker: Worker
  readonly status: PodStatus
}
interface Entry {
  /** The last known API object of the pod, or of its mirror; undefined if there is none. */
  api: Pod | undefined
  generated: Generated | undefined
  isFinished: boolean
  isQueued: boolean
  /** The retry timer. */
  timer: Timer | undefined
}

const versionOf = (pod: Pod): number => Number(pod.metadata.resourceVersion)

/** A merge patch keeps omitted fields, so those of its own that the kubelet no longer reports must be set to null. */
const nullFieldsOf = ({ resourceClaimStatuses: _, ...apiStatus }: PodStatus): object =>
  Object.fromEntries(Object.keys(apiStatus).map((key) => [key, null]))

/** A mirror pod leaves its terminal phase when its static pod runs again. */
const isFinal = (pod: Pod): boolean => isTerminal(pod.status.phase) && !isMirror(pod)

export class StatusManager {
  readonly #process: Process["Service"]
  readonly #client: Client["Service"]
  readonly #journal: WorkerJournal
  readonly #parts: Parts
  /** By pod UID; for a static pod, its own UID rather than its mirror's. */
  readonly #entries = new Map<string, Entry>()
  readonly #queue: Mailbox<Entry>

  constructor(process: Process["Service"], client: Client["Service"], journal: WorkerJournal, parts: Parts) {
    this.#process = process
    this.#client = client
    this.#journal = journal
    this.#parts = parts
    this.#queue = process.mailbox<Entry>()
  }

  #of(uid: string): Entry {
    const existing = this.#entries.get(uid)
    if (existing !== undefined) return existing
    const entry: Entry = { api: undefined, generated: undefined, isFinished: false, isQueued: false, timer: undefined }
    this.#entries.set(uid, entry)
    return entry
  }

  /** Records an observed pod. For a mirror pod, `uid` is that of the static pod. */
  seen(pod: Pod, uid = pod.metadata.uid): void {
    const entry = this.#of(uid)
    if (entry.api === undefined || versionOf(pod) > versionOf(entry.api)) entry.api = pod
    this.#enqueue(entry)
  }
  /** Records that the API object is gone. The status is kept for a static pod's next mirror. */
  gone(uid: string): void {
    this.#of(uid).api = undefined
  }
  /** Drops the pod's entry once its worker is gone. */
  forget(uid: string): void {
    this.gone(uid)
    this.#entries.delete(uid)
  }

  /** The status last generated here, even if there is no API object to write it to (GetPodStatus). */
  current(uid: string): PodStatus | undefined {
    return this.#entries.get(uid)?.generated?.status
  }
  set(worker: Worker, status: PodStatus): void {
    const entry = this.#of(worker.uid)
    if (entry.generated !== undefined && sameStatus(entry.generated.status, status)) return
    entry.generated = { worker, status }
    this.#enqueue(entry)
  }
  /** Records that the worker has finished, so the API object may be deleted. */
  finished(uid: string): void {
    const entry = this.#of(uid)
    entry.isFinished = true
    this.#enqueue(entry)
  }

  /** The next API request for the pod, if any. */
  #next(entry: Entry): Effect.Effect<void, ApiError> | undefined {
    const { api, isFinished, generated } = entry
    if (api === undefined) return undefined
    // A terminal phase in the API is final. The worker will observe it and report again.
    const isLate = isFinal(api) && api.status.phase !== generated?.status.phase
    if (generated !== undefined && !isLate && !sameStatus(api.status, generated.status)) {
      return Effect.suspend(() => this.#patch(entry, api, generated))
    }
    const canBeDeleted = isFinished && api.metadata.deletionTimestamp !== undefined && !isMirror(api)
    return canBeDeleted ? Effect.suspend(() => this.#delete(entry, api)) : undefined
  }
  #enqueue(entry: Entry): void {
    if (entry.isQueued || this.#next(entry) === undefined) return
    entry.isQueued = true
    this.#queue.send(entry)
  }

  /** Sends one request at a time, until the kubelet exits. */
  run(): Effect.Effect<never> {
    return Effect.forever(Effect.flatMap(this.#queue.take, (entry) => {
      entry.isQueued = false
      const { api } = entry
      return Effect.catch(this.#next(entry) ?? Effect.void, ({ _tag: reason }) => {
        entry.timer?.cancel()
        entry.timer = this.#process.after(this.#parts.statusRetry_ms, () => this.#enqueue(entry))
        return reason === "Conflict" ? this.#refresh(entry, api!) : Effect.void
      })
    }))
  }

  #patch(entry: Entry, api: Pod, { status, worker }: Generated): Effect.Effect<void, ApiError> {
    const { metadata, status: apiStatus } = api
    const { name, namespace, resourceVersion, uid } = metadata
    const own = status.conditions!.filter(isOwned)
    const others = otherConditions(api).filter(({ type }) => !own.some((one) => one.type === type))
    const patch = { metadata: { uid, resourceVersion },
      status: { ...nullFieldsOf(apiStatus), ...status, conditions: [...others, ...own] } }
    return Effect.map(this.#client.patchStatus("pods", namespace, name, patch), (pod) => {
      // The watch event arrived before the response: the pod is gone and its worker removed.
      if (entry.api?.metadata.uid !== uid) return
      this.#journal.worker(worker, {
        type: "podStatus.posted", phase: pod.status.phase, ready: hasCondition(status, "Ready"),
        revision: versionOf(pod), ...(isTerminal(apiStatus.phase) && isFinal(pod) ? { shown: apiStatus.phase } : {}),
        ...(isMirror(pod) ? { mirror: uid } : {})
      })
      this.#updateFromResponse(entry, pod)
    })
  }

  #delete(entry: Entry, { metadata, status: { phase } }: Pod): Effect.Effect<void, ApiError> {
    const { name, namespace, uid } = metadata
    const preconditions = this.#parts.deletePreconditions(uid)
    return Effect.map(this.#client.delete("pods", namespace, name, { gracePeriodSeconds: 0, preconditions }), () => {
      // Avoid another DELETE before the watch event arrives.
      entry.isFinished = false
      if (entry.api === undefined || entry.generated === undefined) return
      this.#journal.worker(entry.generated.worker, { type: "podStatus.deleted", uid: preconditions.uid ?? "", phase })
    })
  }

  /** Reads the pod after a conflict, since the watch may be slow. A new pod of the same name is ignored. */
  #refresh(entry: Entry, { metadata: { name, namespace, uid } }: Pod): Effect.Effect<void> {
    return Effect.ignore(Effect.map(this.#client.get("pods", namespace, name), (pod) => {
      if (pod.metadata.uid === uid) this.#updateFromResponse(entry, pod)
    }))
  }
  #updateFromResponse(entry: Entry, pod: Pod): void {
    if (entry.api === undefined || versionOf(pod) <= versionOf(entry.api)) return
    entry.api = pod
    this.#enqueue(entry)
  }
}
