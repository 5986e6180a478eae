/**
 * Static pods: read from the machine's disk and run like other pods, with or without an API server. Each is represented
 * in the API by a mirror pod. A deleted mirror pod is re-created while the static pod keeps running. Spec:
 * model/kubelet/pod-worker.ts.
 * Deviates: The static pod manifests are one file instead of a directory. No property sees this, because only the
 * kubelet reads the file.
 * Source: pkg/kubelet/config/file.go, pod/mirror_client.go, kubelet.go tryReconcileMirrorPods, pod_workers.go
 * allowStaticPodStart, v1.36.
 * Deviates: Static pod manifests are not validated, and are read when they change but not also every 20 s. A mirror pod
 * is created as soon as its manifest is known; Kubernetes creates it in the pod's sync. (row kubelet-timing)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { Informer } from "#impl/informer.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import type { PodWorkers } from "#impl/kubelet/pod-workers.ts"
import type { StatusManager } from "#impl/kubelet/status-manager.ts"
import type { Cell, Disk, Process } from "#impl/ports.ts"
import { manifestsCheck_ms, manifestsFile, podResync_ms, syncErrorBackOff_ms } from "#model/limits/kubelet.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Manifest, mirrorKey, staticPod } from "#model/objects/pod/static.ts"

interface Dependencies {
  readonly process: Process["Service"]
  readonly disk: Disk["Service"]
  readonly client: Client["Service"]
  readonly machine: string
  readonly node: Informer<Node>
  readonly workers: PodWorkers
  /** Whether the informer is past the mirror's revision and lacks it, as when it came and went in a watch gap. */
  readonly hasGone: (mirror: Pod) => boolean
  readonly isCached: (mirror: Pod) => boolean
  readonly statuses: StatusManager
  readonly parts: Parts
}

export class StaticPods {
  readonly #on: Dependencies
  /** The static pods in the manifests, by UID. */
  #desired = new Map<string, Pod>()
  /** The mirror pods, by the name that they share with their static pods. */
  readonly #mirrors = new Map<string, Pod>()
  readonly #busy = new Set<string>()
  readonly #ended = new Set<string>()
  #hasBegun = false
  #hasSeenNode = false
  /** True once the mirror pods have been listed from the API server. */
  #areMirrorsListed = false
  /** Completes when the manifests have been read for the first time. */
  readonly isKnown: Cell<void>

  constructor(on: Dependencies) {
    this.#on = on
    this.isKnown = on.process.cell<void>()
    on.disk.watch(manifestsFile, () => on.process.fork(this.load))
  }

  /** Reads the manifests, retrying after a disk error. No pod is started before `begin`. */
  readonly load: Effect.Effect<void> = Effect.suspend(() => Effect.match(this.#on.disk.read(manifestsFile), {
    onFailure: () => void this.#on.process.after(manifestsCheck_ms, () => this.#on.process.fork(this.load)),
    onSuccess: (records) => {
      const pods = records.map(({ data }) => staticPod(data as Manifest, this.#on.machine))
      const before = this.#desired
      this.#desired = new Map(pods.map((pod) => [pod.metadata.uid, pod]))
      for (const [uid, pod] of before) if (!this.#desired.has(uid)) this.#on.workers.onPodGone(pod)
      if (this.#hasBegun) this.begin()
      this.isKnown.succeed(undefined)
    }
  }))

  /** Starts the static pods. Each waits until an earlier pod of the same name has terminated. */
  begin(): void {
    this.#hasBegun = true
    const { parts, statuses, workers } = this.#on
    for (const [uid, pod] of this.#desired) {
      // The mirror may have been observed before its manifest, or may remain from the pod's previous run.
      const mirror = this.#mirrors.get(pod.metadata.name)
      if (mirror !== undefined) statuses.seen(mirror, uid)
      const isOver = this.#ended.has(uid) && !parts.startsAgain(uid)
      const isBlocked = parts.waitsForNamesake(pod) && workers.pods.hasNamesake(pod)
      if (!workers.pods.has(uid) && !isBlocked && !isOver) workers.onPod(pod)
    }
    this.mirrorAll()
  }
  /** The pods that wait for an earlier pod of the same name. They already count against the node's capacity. */
  get waiting(): ReadonlyArray<Pod> {
    const { pods } = this.#on.workers
    return [...this.#desired.values()].filter((pod) => !pods.has(pod.metadata.uid) && pods.hasNamesake(pod))
  }
  /** Orphans are not stopped before all pods are known, but one may exit on the previous kubelet's request. */
  orphanChanged(): void {
    if (this.#hasBegun && !this.#areMirrorsListed) this.begin()
  }
  /** Called when a pod's worker has been removed, which may free its name for a static pod. */
  ended(uid: string): void {
    // Otherwise the old status would be reported for a pod that returns with the same UID.
    this.#on.statuses.forget(uid)
    this.#ended.add(uid)
    this.begin()
  }

  seen(mirror: Pod): void {
    const pod = this.#ofName(mirror.metadata.name)
    this.#mirrors.set(mirror.metadata.name, mirror)
    // A mirror is found by its name, so an outdated one gets the status of its static pod's successor.
    if (pod !== undefined) this.#on.statuses.seen(mirror, pod.metadata.uid)
    this.#reconcile(mirror.metadata.name)
  }
  gone({ metadata: { name } }: Pod): void {
    this.#reconcile(name)
  }

  #ofName(name: string): Pod | undefined {
    for (const pod of this.#desired.values()) if (pod.metadata.name === name) return pod
    return undefined
  }
  mirrorsListed(): void {
    this.#areMirrorsListed = true
    this.mirrorAll()
  }
  /** A mirror needs the Node as its owner. Only the first Node gets them before the pods' next sync. */
  nodeAdded(): void {
    if (this.#hasSeenNode) this.#on.process.after(podResync_ms, () => this.mirrorAll())
    else this.mirrorAll()
    this.#hasSeenNode = true
  }
  mirrorAll(): void {
    for (const { metadata } of this.#desired.values()) this.#reconcile(metadata.name)
    for (const name of this.#mirrors.keys()) this.#reconcile(name)
  }

  /** One request at a time for each name. */
  #reconcile(name: string): void {
    if (!this.#areMirrorsListed || this.#busy.has(name)) return
    const operation = this.#next(name)
    if (operation === undefined) return
    this.#busy.add(name)
    const proceed = (): void => {
      this.#busy.delete(name)
      this.#reconcile(name)
    }
    this.#on.process.fork(Effect.match(operation, {
      onSuccess: proceed, onFailure: () => void this.#on.process.after(syncErrorBackOff_ms, proceed)
    }))
  }
  #next(name: string): Effect.Effect<unknown, unknown> | undefined {
    const { client, machine, node, parts, workers } = this.#on
    const pod = this.#ofName(name)
    const knownMirror = this.#mirrors.get(name)
    if (knownMirror !== undefined && this.#on.hasGone(knownMirror)) this.#mirrors.delete(name)
    const mirror = this.#mirrors.get(name)
    if (mirror !== undefined) {
      const { deletionTimestamp, namespace, uid } = mirror.metadata
      // A mirror is kept for as long as its pod has a worker or a running sandbox.
      const isUpToDate = pod === undefined ? workers.pods.isNamed(name) : isMirrorOf(mirror, pod)
      if (isUpToDate && deletionTimestamp === undefined) return undefined
      // The mirror of a removed manifest is deleted by its name (HandlePodCleanups).
      const preconditions = pod === undefined ? {} : { uid }
      const deletion = client.delete("pods", namespace, name, { gracePeriodSeconds: 0, preconditions })
      // NotFound is no failure (DeleteMirrorPod), so the next mirror needs no back-off.
      return Effect.map(Effect.catchTag(deletion, "NotFound", () => Effect.void), () => void this.#mirrors.delete(name))
    }
    const owner = node.get(machine)
    if (pod === undefined || owner === undefined || owner.metadata.deletionTimestamp !== undefined) return undefined
    const { annotations, namespace, uid } = pod.metadata
    return Effect.map(parts.shows(client.create("pods", { apiVersion: "v1", kind: "Pod", spec: pod.spec, metadata: {
      name, namespace, annotations: { ...annotations, [mirrorKey]: uid },
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name: machine, uid: owner.metadata.uid, controller: true }]
    } }), owner), (created) => {
      // The watch may have delivered the mirror before this response, and in a later version.
      if (this.#mirrors.get(name)?.metadata.uid !== created.metadata.uid) this.seen(created)
      this.#untilCached(created)
    })
  }

  /** No event reports the deletion of a mirror pod that the informer never had. */
  #untilCached(mirror: Pod): void {
    const { name, uid } = mirror.metadata
    this.#on.process.after(syncErrorBackOff_ms, () => {
      if (this.#mirrors.get(name)?.metadata.uid !== uid || this.#on.isCached(mirror)) return
      this.#reconcile(name)
      this.#untilCached(mirror)
    })
  }
}

const isMirrorOf = ({ metadata }: Pod, pod: Pod): boolean => metadata.annotations?.[mirrorKey] === pod.metadata.uid
