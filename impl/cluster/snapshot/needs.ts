/**
 * What keeps a pod of a restored cluster from starting: a ConfigMap or Secret that is gone, or a volume in use.
 * Deviates: In a cluster from a snapshot, a volume moves to another node as soon as no running pod has it. There are
 * no VolumeAttachments. (row snapshot-nodes)
 */
import { type ApiObject, isKind, keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { problemWith, type Referenced, referencesOf } from "#model/objects/pod/references.ts"
import { claimsOf, isForOneNode } from "#model/objects/volume-constants.ts"

export class Needs {
  readonly #complete: ReadonlySet<string>
  /** By "configmaps/NAMESPACE/NAME". */
  readonly #referenced = new Map<string, Referenced>()
  /** Those that were deleted during the run. They are gone, whatever the snapshot covers. */
  readonly #deleted = new Set<string>()
  /** The claims whose volume can be attached to one node only. */
  readonly #exclusive = new Set<string>()
  /** By claim: its running pods, by uid. */
  readonly #holders = new Map<string, Map<string, Pod>>()

  /** See `Snapshot.complete`. */
  constructor(complete: ReadonlyArray<string>) {
    this.#complete = new Set(complete)
  }

  note(object: ApiObject, isDeleted = false): void {
    if (isKind(object, "Pod")) this.#notePod(object, isDeleted)
    else if (isKind(object, "PersistentVolume")) {
      const { claimRef, hostPath, nfs } = object.spec
      const claim = `${claimRef?.namespace}/${claimRef?.name}`
      if (!isDeleted && isForOneNode(object) && (hostPath ?? nfs) === undefined) this.#exclusive.add(claim)
      else this.#exclusive.delete(claim)
    } else if (isKind(object, "ConfigMap") || isKind(object, "Secret")) {
      const key = `${object.kind.toLowerCase()}s/${keyOf(object)}`
      if (isDeleted) this.#referenced.delete(key)
      else this.#referenced.set(key, object)
      if (isDeleted) this.#deleted.add(key)
    }
  }

  #notePod(pod: Pod, isDeleted: boolean): void {
    for (const claim of claimsOf(pod)) {
      const holders = this.#holders.get(claim) ?? new Map<string, Pod>()
      if (!isDeleted && pod.status.phase === "Running") holders.set(pod.metadata.uid, pod)
      else holders.delete(pod.metadata.uid)
      this.#holders.set(claim, holders)
    }
  }

  /** The kubelet's message, or undefined if the pod can start. */
  obstacleOf(pod: Pod): string | undefined {
    const { namespace } = pod.metadata
    for (const reference of referencesOf(pod.spec)) {
      const key = `${reference.resource}/${namespace}/${reference.name}`
      const object = this.#referenced.get(key)
      const isKnown = this.#complete.has(`${reference.resource}/${namespace}`) || this.#deleted.has(key)
      const problem = object !== undefined || isKnown ? problemWith(reference, namespace, object) : undefined
      if (problem !== undefined) return problem
    }
    for (const claim of claimsOf(pod).filter((key) => this.#exclusive.has(key))) {
      const holder = [...(this.#holders.get(claim)?.values() ?? [])].find(
        ({ spec }) => spec.nodeName !== pod.spec.nodeName
      )
      if (holder === undefined) continue
      return `Multi-Attach error for claim ${claim}: pod ${holder.metadata.name} uses it on ${holder.spec.nodeName}`
    }
    return undefined
  }
}
