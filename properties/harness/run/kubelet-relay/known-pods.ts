/** The pods that a real kubelet has been given since it started, by its watch and by the manifests on its disk. */
import type { Pod } from "#model/objects/pod.ts"
import { isMirror, mirrorKey } from "#model/objects/pod/static.ts"

export class KnownPods {
  /** The delivered versions of each, oldest first, even if it is gone. */
  readonly #versions = new Map<string, Array<Pod>>()
  readonly #present = { api: new Set<string>(), file: new Set<string>() }

  replace(source: "api" | "file", pods: Iterable<Pod>): void {
    this.#present[source].clear()
    for (const pod of pods) {
      const versions = this.#versions.get(pod.metadata.uid) ?? []
      if (versions.at(-1) !== pod) versions.push(pod)
      this.#versions.set(pod.metadata.uid, versions)
      this.#present[source].add(pod.metadata.uid)
    }
  }

  get(uid: string): Pod | undefined {
    return this.#versions.get(uid)?.at(-1)
  }

  /** The last delivered version before this one, although the watch may have delivered this and later ones. */
  versionBefore({ metadata: { resourceVersion, uid } }: Pod): Pod | undefined {
    const isEarlier = ({ metadata }: Pod): boolean => Number(metadata.resourceVersion) < Number(resourceVersion)
    return this.#versions.get(uid)?.findLast(isEarlier)
  }

  isPresent(uid: string): boolean {
    return this.#present.api.has(uid) || this.#present.file.has(uid)
  }

  /** Without the mirror pods. */
  get all(): ReadonlyArray<Pod> {
    return Array.from(this.#versions.values(), (versions) => versions.at(-1)!).filter((pod) => !isMirror(pod))
  }
}

/** The uid under which the pod's containers run. */
export const runningUidOf = ({ metadata }: Pod): string => metadata.annotations?.[mirrorKey] ?? metadata.uid
