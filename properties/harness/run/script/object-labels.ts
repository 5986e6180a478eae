/**
 * Names for the objects that controllers create, which are the same in the search and in a simulated run. The third
 * pod that the second ReplicaSet of the Deployment web has created is "web#2#3". A StatefulSet's pod keeps its name.
 */
import type { OwnerReference } from "#model/objects/metadata.ts"

interface Dependent {
  readonly metadata?: { readonly name?: string; readonly ownerReferences?: ReadonlyArray<OwnerReference> }
}

export const ownerLabelOf = (label: string): string => label.replace(/[#-]\d+$/, "")

export class ObjectLabels {
  readonly #created = new Map<string, number>()

  /** The label that the object would get if its owner created it now. */
  next(owner: string, { metadata }: Dependent): string {
    if (metadata?.ownerReferences?.some(({ kind }) => kind === "StatefulSet") === true) return metadata.name!
    return `${owner}#${(this.#created.get(owner) ?? 0) + 1}`
  }

  add(owner: string, object: Dependent): string {
    const label = this.next(owner, object)
    this.#created.set(owner, (this.#created.get(owner) ?? 0) + 1)
    return label
  }
}
