/** The pods that a real kubelet has been given since it started, by its watch and by the manifests on its disk. */
import type { Pod } from "#model/objects/pod.ts"
import { isMirror, mirrorKey } from "#model/objects/pod/static.ts"

export class KnownPods {
  /** The latest version of each, even if it is gone. */
  readonly #all = new Map<string, Pod>()
  readonly #previous = new Map<string, Pod>()
  readonly #present = { api: new Set<string>(), file: new Set<string>() }

  replace(source: "api" | "file", pods: Iterable<Pod>): void {
    this.#present[source].clear()
    for (const pod of pods) {
      const known = this.#all.get(pod.metadata.uid)
      if (known !== undefined && known !== pod) this.#previous.set(pod.metadata.uid, known)
      this.#all.set(pod.metadata.uid, pod)
      this.#present[source].add(pod.metadata.uid)
    }
  }

  get(uid: string): Pod | undefined {
    return this.#all.get(uid)
  }

  /** The last delivered version before this one, which the watch may have delivered already. */
  versionBefore({ metadata: { resourceVersion, uid } }: Pod): Pod | undefined {
    const known = this.#all.get(uid)
    return Number(known?.metadata.resourceVersion) < Number(resourceVersion) ? known : this.#previous.get(uid)
  }

  isPresent(uid: string): boolean {
    return this.#present.api.has(uid) || this.#present.file.has(uid)
  }

  /** Without the mirror pods. */
  get all(): ReadonlyArray<Pod> {
    return [...this.#all.values()].filter((pod) => !isMirror(pod))
  }
}

/** The uid under which the pod's containers run. */
export const runningUidOf = ({ metadata }: Pod): string => metadata.annotations?.[mirrorKey] ?? metadata.uid
