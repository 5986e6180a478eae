/** Finds the object that a liveness violation is about. Such a violation has a message but no event. */
import { type KeptResource, keptResources } from "#model/observed.ts"
import type { Need } from "#properties/required-events.ts"
import type { Stored } from "#properties/history/store.ts"

export interface Subject {
  readonly resource: KeptResource
  readonly uid: string
  /** "pods default/web-1". */
  readonly object: string
}

export class Subjects {
  /** By uid, name, "namespace/name" and etcd key. */
  readonly #byWord = new Map<string, Array<Subject>>()

  constructor(store: Stored) {
    for (const resource of keptResources) {
      for (const { metadata: { name, namespace, uid } } of store[resource].all()) {
        const path = namespace === undefined ? name : `${namespace}/${name}`
        const subject = { resource, uid, object: `${resource} ${path}` }
        for (const word of new Set([uid, name, path, `/registry/${resource}/${path}`])) {
          const others = this.#byWord.get(word)
          if (others === undefined) this.#byWord.set(word, [subject])
          else others.push(subject)
        }
      }
    }
  }

  /**
   * Messages begin with their subject: "web-1 …", "shop/web …" or "job shop/j: …". Among objects of one name the word
   * before decides, then the order of the property's `needs`. Undefined if that leaves none, or several.
   */
  of(message: string, needs: ReadonlyArray<Need>): Subject | undefined {
    const [first = "", second = ""] = message.split(/[\s,]+/, 2).map((word) => word.replace(/:$/, ""))
    const word = first.toLowerCase()
    const named = (this.#byWord.get(second) ?? []).filter(({ resource }) => resource.endsWith(`${word}s`))
    const candidates = named.length > 0 ? named : this.#byWord.get(first) ?? []
    const need = needs.find((one) => candidates.some(({ resource }) => resource === one))
    const [subject, other] = candidates.filter(({ resource }) => need === undefined || resource === need)
    return other === undefined ? subject : undefined
  }
}
