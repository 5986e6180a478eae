/** Follows what the lists and watches of a real kubelet deliver of its pods and its Node. */
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import { digestPlus } from "#model/objects/digest.ts"
import type { Observe } from "#harness/run/kubelet-relay/observation.ts"

type Read = Extract<Request, { readonly verb: "list" | "watch" }>
/** By uid. */
export type Cache = ReadonlyMap<string, ApiObject>

const isFollowed = (request: Request): request is Read =>
  (request.verb === "list" || request.verb === "watch") && (request.resource === "pods" || request.resource === "nodes")

const isList = (request: Read): boolean => request.verb === "list" || request.sendInitialEvents === true

const entityOf = ({ fieldSelector = "", resource }: Read): string =>
  fieldSelector === "" ? resource : `${resource}?${fieldSelector}`

const summaryOf = (cache: Cache): { readonly objects: number; readonly digest: number } => ({
  objects: cache.size,
  digest: [...cache.values()].reduce((sum, { metadata }) => digestPlus(sum, Number(metadata.resourceVersion)), 0)
})

export class Informers {
  readonly #observe: Observe
  readonly #onPods: (pods: Cache) => void
  readonly #caches = new Map<string, { readonly objects: Map<string, ApiObject>; revision: number }>()
  /** The initial events of each watch that has not delivered all of them yet. */
  readonly #streams = new Map<Request, Array<ApiObject>>()

  /** `onPods` is called after each change of the pods. */
  constructor(observe: Observe, onPods: (pods: Cache) => void) {
    this.#observe = observe
    this.#onPods = onPods
  }

  onRequest(request: Request): void {
    if (!isFollowed(request) || !isList(request)) return
    // "0" asks for any revision, and none for the latest, which the event calls 0.
    const atLeast = request.resourceVersion === "0" ? 1 : Number(request.resourceVersion ?? 0)
    this.#observe(entityOf(request), { type: "reflector.listStarted", resource: request.resource, atLeast }, "listing")
  }

  onResult(request: Request, result: CallResult): void {
    if (!isFollowed(request)) return
    const entity = entityOf(request)
    if (result.type === "list") this.#replace(request, result.items, Number(result.resourceVersion))
    else if (result.type !== "watching") {
      const step = isList(request) ? "list" : "watch"
      this.#observe(entity, { type: "reflector.failed", step, reason: result.type }, "waiting")
    } else if (isList(request)) this.#streams.set(request, [])
    else this.#observe(entity, { type: "reflector.watched", resourceVersion: this.#revisionOf(request) }, "watching")
  }

  onMail(request: Request, mail: WatchMail): void {
    if (!isFollowed(request)) return
    const initial = this.#streams.get(request)
    if (mail === "closed" || mail.type === "ERROR") {
      this.#streams.delete(request)
      const resourceVersion = this.#revisionOf(request)
      this.#observe(entityOf(request), { type: "reflector.watchEnded", resourceVersion }, "waiting")
    } else if (mail.type !== "BOOKMARK") {
      if (initial === undefined) this.#change(request, mail.object, mail.type === "DELETED")
      else if (mail.type !== "DELETED") initial.push(mail.object)
    } else if (initial !== undefined && mail.initialEventsEnd) {
      this.#streams.delete(request)
      this.#replace(request, initial, Number(mail.resourceVersion))
    }
  }

  #revisionOf(request: Read): number {
    return this.#caches.get(entityOf(request))?.revision ?? 0
  }

  #replace(request: Read, items: ReadonlyArray<ApiObject>, revision: number): void {
    const { resource, verb } = request
    const objects = new Map(items.map((object) => [object.metadata.uid, object]))
    this.#caches.set(entityOf(request), { objects, revision })
    const listed = { resource, resourceVersion: revision, ...summaryOf(objects), isStreamed: verb === "watch" }
    this.#observe(entityOf(request), { type: "reflector.listed", ...listed }, "watching")
    if (resource === "pods") this.#onPods(objects)
  }

  #change(request: Read, object: ApiObject, isDeleted: boolean): void {
    const { resource } = request
    const cache = this.#caches.get(entityOf(request))
    if (cache === undefined) return
    const { objects } = cache
    if (isDeleted) objects.delete(object.metadata.uid)
    else objects.set(object.metadata.uid, object)
    cache.revision = Number(object.metadata.resourceVersion)
    const reported = { resource, resourceVersion: cache.revision, ...summaryOf(objects) }
    this.#observe(entityOf(request), { type: "reflector.reported", ...reported }, "watching")
    if (resource === "pods") this.#onPods(objects)
  }
}
