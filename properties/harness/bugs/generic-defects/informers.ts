/**
 * The defects of informers and their handlers. They are planted in one component's handles, so the other controllers
 * of its process, which share the caches, stay correct.
 */
import type { Handlers, Index, Informer, Informers } from "#impl/informer.ts"
import { type ApiObject, keyOf, type Resource } from "#model/kinds.ts"
import type { Switches } from "#harness/bugs/generic-defects/defect.ts"

const faultyHandlers = (handlers: Handlers<ApiObject>, resource: string, switches: Switches): Handlers<ApiObject> => {
  const { added, deleted, updated } = handlers
  const ignoresAdd = added && switches({ type: "ignores adds", resource })
  const ignoresUpdate = updated && switches({ type: "ignores updates", resource })
  const ignoresDeletion = deleted && switches({ type: "ignores deletions", resource })
  const seesOnlyNew = added && updated && switches({ type: "sees only the new object", resource })
  return {
    ...handlers,
    added: (object) => {
      if (ignoresAdd?.() !== true) added?.(object)
    },
    updated: (before, object) => {
      if (ignoresUpdate?.() === true) return
      if (seesOnlyNew?.() === true) added?.(object)
      else updated?.(before, object)
    },
    deleted: (object, isStale) => {
      if (ignoresDeletion?.() !== true) deleted?.(object, isStale)
    }
  }
}

class FaultyInformer implements Informer<ApiObject> {
  readonly #informer: Informer<ApiObject>
  readonly #resource: string
  readonly #switches: Switches
  /** By key: the objects whose deletion a relist has missed. The component still finds them in its cache. */
  readonly #missed = new Map<string, ApiObject>()
  /** For a new object: its namesake, whose deletion was missed. */
  readonly #replaced = new WeakMap<ApiObject, ApiObject>()

  constructor(informer: Informer<ApiObject>, resource: string, switches: Switches) {
    this.#informer = informer
    this.#resource = resource
    this.#switches = switches
    const missesDeletion = switches({ type: "relist misses deletions", resource })
    informer.addHandlers({
      added: (object) => {
        const namesake = this.#missed.get(keyOf(object))
        if (namesake === undefined) return
        this.#missed.delete(keyOf(object))
        this.#replaced.set(object, namesake)
      },
      deleted: (object, isStale) => {
        if (isStale && missesDeletion()) this.#missed.set(keyOf(object), object)
      }
    })
  }

  get(key: string): ApiObject | undefined {
    return this.#informer.get(key) ?? this.#missed.get(key)
  }

  values(): Iterable<ApiObject> {
    if (this.#missed.size === 0) return this.#informer.values()
    return [...this.#informer.values(), ...this.#missed.values()]
  }

  index(name: string, valuesOf: (object: ApiObject) => ReadonlyArray<string>): Index<ApiObject> {
    const index = this.#informer.index(name, valuesOf)
    return (value) => {
      if (this.#missed.size === 0) return index(value)
      const missed = [...this.#missed.values()].filter((object) => valuesOf(object).includes(value))
      return [...index(value), ...missed]
    }
  }

  addHandlers(handlers: Handlers<ApiObject>): void {
    const faulty = faultyHandlers(handlers, this.#resource, this.#switches)
    this.#informer.addHandlers({
      ...faulty,
      added: (object) => {
        const namesake = this.#replaced.get(object)
        if (namesake === undefined) faulty.added?.(object)
        else faulty.updated?.(namesake, object)
      },
      deleted: (object, isStale) => {
        if (!this.#missed.has(keyOf(object))) faulty.deleted?.(object, isStale)
      }
    })
  }

  hasSynced(): boolean {
    return this.#informer.hasSynced()
  }

  get synced(): Informer<ApiObject>["synced"] {
    return this.#informer.synced
  }

  resourceVersion(): string {
    return this.#informer.resourceVersion()
  }

  tell(): void {
    this.#informer.tell()
  }
}

export const faultyInformers = (informers: Informers["Service"], switches: Switches): Informers["Service"] => {
  const handles = new Map<string, Informer<ApiObject>>()
  const of = (resource: Resource, selectors?: object): Informer<ApiObject> => {
    const key = selectors === undefined ? resource : resource + JSON.stringify(selectors)
    const handle = handles.get(key) ?? new FaultyInformer(informers.of(resource, selectors), resource, switches)
    handles.set(key, handle)
    return handle
  }
  return { ...informers, of: of as Informers["Service"]["of"] }
}
