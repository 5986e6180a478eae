/**
 * Node-local volumes: directories (emptyDir, hostPath) and files projected from ConfigMaps, Secrets and the downward
 * API. Spec: model/storage/local.ts.
 *
 * Source: pkg/volume/{emptydir,hostpath,configmap,secret,downwardapi,projected}; a pod's files are rewritten when it is
 * synced, pkg/kubelet/volumemanager, v1.36.
 * Deviates: The kubelet fetches the ConfigMaps and Secrets of volumes instead of watching them
 * (`configMapAndSecretChangeDetectionStrategy: Get`). Service account tokens are not written. An inline volume of a
 * driver is empty. (row requests-of-kubelet)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import type { Draws, Process, Timer } from "#impl/ports.ts"
import type { Files, NodeVolumes } from "#impl/ports/storage.ts"
import { podResync_ms } from "#model/limits/kubelet.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { isMounted, isTokenVolume, type Referenced, rootCaConfigMap } from "#model/objects/pod/references.ts"
import { isClaimed } from "#model/objects/volume-constants.ts"

export interface Dependencies {
  readonly process: Process["Service"]
  readonly draws: Draws["Service"]
  readonly client: Client["Service"]
  readonly volumes: NodeVolumes["Service"]
}
type Volume = NonNullable<PodSpec["volumes"]>[number]
type Source = NonNullable<NonNullable<Volume["projected"]>["sources"]>[number]
interface KeySelection {
  readonly items?: ReadonlyArray<{ readonly key: string; readonly path: string }>
  readonly optional?: boolean
}
type Read = Effect.Effect<Files, RuntimeFailed>

/** The cause is not reported; it can only be inferred from the referenced objects. */
export const notReady: RuntimeFailed = { message: "the pod's volumes are not ready" }
export const notYet = Effect.fail(notReady)

const decoded = (base64: Files): Files =>
  Object.fromEntries(Object.entries(base64).map(([key, text]) => [key, atob(text)]))

/** Maps an object's keys to files: all keys, or only those in `items`. */
const selectKeys = (data: Files, { items, optional }: KeySelection): Read => {
  if (items === undefined || items.length === 0) return Effect.succeed(data)
  const presentItems = items.filter(({ key }) => ownValue(data, key) !== undefined)
  return presentItems.length < items.length && optional !== true ? notYet
    : Effect.succeed(Object.fromEntries(presentItems.map(({ key, path }) => [path, data[key]!])))
}

/** Resolves a downward API field path such as "metadata.name" or "metadata.labels['app']". */
const fieldOf = ({ metadata, spec }: Pod, path: string): string => {
  const [, part = "", key] = /^metadata\.(\w+)(?:\['(.*)'\])?$/.exec(path) ?? []
  const found = path === "spec.nodeName" ? spec.nodeName
    : (metadata as unknown as Record<string, string | Readonly<Record<string, string>> | undefined>)[part]
  if (typeof found !== "object") return found ?? ""
  const texts = found
  return key !== undefined ? ownValue(texts, key) ?? ""
    : Object.keys(texts).toSorted().map((name) => `${name}="${texts[name]}"`).join("\n")
}

export class LocalVolumes {
  readonly #on: Dependencies
  /** The refresh timers of pods with projected files, by UID. */
  readonly #refreshes = new Map<string, Timer>()

  constructor(dependencies: Dependencies) {
    this.#on = dependencies
  }

  /** Completes once the pod's files have been written. */
  setUp(pod: Pod): Effect.Effect<void, RuntimeFailed> {
    return Effect.suspend(() => {
      const files = this.#bind(pod)
      return files.length === 0 || this.#refreshes.has(pod.metadata.uid) ? Effect.void
        : Effect.map(this.#write(pod, files), () => this.#refreshLater(pod, files))
    })
  }
  /** Takes over a pod after a kubelet restart. A file that cannot be refreshed keeps its content until a retry. */
  found(pod: Pod): void {
    const files = this.#bind(pod)
    if (files.length > 0) this.#refreshIn(0, pod, files)
  }

  /** Binds the pod's directories synchronously. Returns the volumes whose files still have to be written. */
  #bind({ metadata: { uid }, spec }: Pod): ReadonlyArray<Volume> {
    const files: Array<Volume> = []
    for (const volume of spec.volumes ?? []) {
      const { emptyDir, hostPath, name } = volume
      if (emptyDir !== undefined) this.#on.volumes.bind(uid, name, `pods/${uid}/${name}`)
      else if (hostPath !== undefined) this.#on.volumes.bind(uid, name, hostPath.path)
      else if (!isClaimed(volume) && !isTokenVolume(volume) && isMounted(spec, name)) files.push(volume)
    }
    return files
  }

  tearDown(uid: string): void {
    this.#refreshes.get(uid)?.cancel()
    this.#refreshes.delete(uid)
    this.#on.volumes.removeLocal(uid)
  }

  #refreshLater(pod: Pod, volumes: ReadonlyArray<Volume>): void {
    const jitter = 1 + this.#on.draws.unit("kubelet/resync", pod.metadata.uid) / 2
    this.#refreshIn(podResync_ms * jitter, pod, volumes)
  }
  #refreshIn(delay_ms: number, pod: Pod, volumes: ReadonlyArray<Volume>): void {
    const { process } = this.#on
    const { uid } = pod.metadata
    this.#refreshes.get(uid)?.cancel()
    this.#refreshes.set(uid, process.after(delay_ms, () => {
      // If a source cannot be read, the files keep their content.
      process.fork(Effect.map(Effect.ignore(this.#write(pod, volumes)), () => {
        if (this.#refreshes.has(uid)) this.#refreshLater(pod, volumes)
      }))
    }))
  }

  #write(pod: Pod, volumes: ReadonlyArray<Volume>): Effect.Effect<void, RuntimeFailed> {
    return Effect.forEach(volumes, (volume) => Effect.map(
      Effect.forEach(volume.projected?.sources ?? [volume], (source) => this.#read(pod, source)),
      (parts) => this.#on.volumes.write(pod.metadata.uid, volume.name, Object.assign({}, ...parts) as Files)
    ), { discard: true })
  }

  /** Reads one source of a projected volume, or a plain volume as a single source. */
  #read(pod: Pod, { configMap, downwardAPI, secret }: Source | Volume): Read {
    const { client } = this.#on
    const { namespace } = pod.metadata
    if (configMap !== undefined) {
      return configMap.name === rootCaConfigMap ? Effect.succeed({})
        : this.#object(configMap, client.get("configmaps", namespace, configMap.name ?? ""))
    }
    if (secret !== undefined) {
      const name = "secretName" in secret ? secret.secretName : (secret as { readonly name?: string }).name
      return this.#object(secret, Effect.map(client.get("secrets", namespace, name ?? ""),
        ({ data = {} }) => ({ binaryData: data })))
    }
    return Effect.succeed(Object.fromEntries((downwardAPI?.items ?? []).map(({ fieldRef, path }) =>
      [path, fieldOf(pod, fieldRef?.fieldPath ?? "")])))
  }

  #object(
    selection: KeySelection, get: Effect.Effect<Referenced, { readonly _tag: string }>
  ): Read {
    return Effect.matchEffect(get, {
      onSuccess: ({ binaryData = {}, data }) => selectKeys({ ...data, ...decoded(binaryData) }, selection),
      onFailure: ({ _tag }) => _tag === "NotFound" && selection.optional === true ? Effect.succeed({}) : notYet
    })
  }
}
