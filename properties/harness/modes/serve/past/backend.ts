/** Answers the API's reads from a trace at one moment, and refuses all writes. Watches follow when the moment moves. */
import { selectableFieldsOf } from "#impl/api-server/registry/custom.ts"
import { parseSelector, type Selector } from "#impl/api-server/selectors.ts"
import { failure, notFound } from "#impl/api-server/status.ts"
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import type { ApiResource } from "#impl/http/api-resources.ts"
import type { Backend } from "#impl/http/backend.ts"
import { invalidRequest } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Status } from "#model/objects/status.ts"
import { type Moment, momentOf } from "#harness/explain/moment.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { PastCluster } from "#harness/modes/serve/past/cluster.ts"

type Read<Verb> = Extract<Request, { readonly verb: Verb }>
type Objects = ReadonlyMap<string, ApiObject>

interface Watch {
  readonly resource: string
  readonly selector: Selector
  readonly onMail: (mail: WatchMail) => void
  /** What its client has. */
  objects: Objects
}

const refusal = (status: Status): CallResult => ({ type: "status", id: 0, status })
const readOnly = failure(403, "Forbidden", "this cluster is a moment of a trace, and is read-only")
const noScale = failure(404, "NotFound", "a trace has no scale subresource; read the object itself")
const unknownVersion = failure(410, "Expired", "this resourceVersion is not that of a moment; list again")

export class PastBackend implements Backend {
  readonly #cluster: PastCluster
  readonly #watches = new Set<Watch>()
  #moment: Moment

  constructor(cluster: PastCluster, moment: Moment) {
    this.#cluster = cluster
    this.#moment = moment
  }

  get moment(): Moment {
    return this.#moment
  }

  readonly givenLog = (): string => "plimsoll: a trace has no logs"

  resources(): ReadonlyArray<ApiResource> {
    return this.#cluster.resources
  }

  committed(resource: string): Objects {
    return this.#cluster.objectsAt(resource, this.#moment.seq)
  }

  now_ms(): number {
    return this.#cluster.epoch_ms + this.#moment.at_ms
  }

  async advance(by_ms: number): Promise<void> {
    this.moveTo(`+${by_ms}ms`)
  }

  /** Throws Refusal. */
  moveTo(moment: string): Moment {
    try {
      this.#moment = momentOf(moment, this.#cluster.trace, "the moment", this.#moment)
    } catch (error) {
      throw error instanceof BadInput ? invalidRequest(error.message) : error
    }
    for (const watch of this.#watches) this.#update(watch)
    return this.#moment
  }

  send(_userAgent: string, request: Request, onMail?: Watch["onMail"]): ReturnType<Backend["send"]> {
    const cancel = (): void => {
      for (const watch of this.#watches) if (watch.onMail === onMail) this.#watches.delete(watch)
    }
    return { result: Promise.resolve(this.#answer(request, onMail)), cancel }
  }

  #answer(request: Request, onMail: Watch["onMail"] | undefined): CallResult {
    if (request.verb !== "get" && request.verb !== "list" && request.verb !== "watch") return refusal(readOnly)
    const served = this.resources().find(({ resource }) => resource === request.resource)
    if (served === undefined) return refusal(notFound(request.resource, ""))
    const warned = { warnings: this.#cluster.warningsAt(request.resource, this.#moment.seq) }
    if (request.verb === "get") return { ...this.#get(request), ...warned }
    const { custom } = served
    const selector = parseSelector(request, custom && selectableFieldsOf(() => custom.definition, request.apiVersion))
    if ("error" in selector) return refusal(selector.error)
    if (request.verb === "watch") return this.#watch(request, selector, onMail!)
    return { ...this.#list(request, selector), ...warned }
  }

  #get({ name, namespace, resource, subresource }: Read<"get">): CallResult {
    if (subresource === "scale") return refusal(noScale)
    const object = this.committed(resource).get(namespace ? `${namespace}/${name}` : name)
    return object === undefined ? refusal(notFound(resource, name)) : { type: "object", id: 0, code: 200, object }
  }

  /** A list's resourceVersion names its moment. It is above that of any object, so the two are distinct. */
  #versionOf(seq: number): string {
    return String(this.#cluster.lastRevision + 1 + seq)
  }

  #seqOf(resourceVersion: string | undefined): number | undefined {
    return this.#cluster.trace.lines[Number(resourceVersion) - this.#cluster.lastRevision - 1]?.seq
  }

  #selected(resource: string, { matches }: Selector, seq: number): Objects {
    return new Map([...this.#cluster.objectsAt(resource, seq)].filter(([, object]) => matches(object)))
  }

  #list({ resource, resourceVersion, resourceVersionMatch }: Read<"list">, selector: Selector): CallResult {
    const seq = resourceVersionMatch === "Exact" ? this.#seqOf(resourceVersion) : this.#moment.seq
    if (seq === undefined) return refusal(unknownVersion)
    const items = [...this.#selected(resource, selector, seq).values()]
    return { type: "list", id: 0, resourceVersion: this.#versionOf(seq), items }
  }

  /** Deviates: A watch ignores timeoutSeconds. */
  #watch(request: Read<"watch">, selector: Selector, onMail: Watch["onMail"]): CallResult {
    const { resource, resourceVersion = "", sendInitialEvents } = request
    const isUnset = resourceVersion === "" || resourceVersion === "0"
    const seq = isUnset || sendInitialEvents === true ? this.#moment.seq : this.#seqOf(resourceVersion)
    if (seq === undefined) return refusal(unknownVersion)
    const objects: Objects = (sendInitialEvents ?? isUnset) ? new Map() : this.#selected(resource, selector, seq)
    const watch = { resource, selector, onMail, objects }
    this.#watches.add(watch)
    this.#update(watch)
    if (sendInitialEvents === true)
      onMail({ type: "BOOKMARK", resourceVersion: this.#versionOf(seq), initialEventsEnd: true })
    return { type: "watching", id: 0 }
  }

  /** Sends the difference between the two moments, and not the changes between them. */
  #update(watch: Watch): void {
    const { objects: before, onMail, resource, selector } = watch
    watch.objects = this.#selected(resource, selector, this.#moment.seq)
    for (const [key, object] of before) {
      if (watch.objects.get(key)?.metadata.uid !== object.metadata.uid) onMail({ type: "DELETED", object })
    }
    for (const [key, object] of watch.objects) {
      const known = before.get(key)
      if (known !== object) onMail({ type: known?.metadata.uid === object.metadata.uid ? "MODIFIED" : "ADDED", object })
    }
  }
}
