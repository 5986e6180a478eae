/**
 * The writes of the check itself. A case may bind a pod or write a status. A recording does not name the client of such
 * a write, so `judge` would hold a component to account for it.
 */
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Breach } from "#harness/modes/judge/check/verdict.ts"

export class OwnWrites {
  readonly #revisions = new Set<number>()
  /** The response to a binding has no revision. */
  readonly #boundPods = new Set<string>()
  /** The uids of the objects whose finalizers it has changed. No response has the revision of such a removal. */
  readonly #released = new Set<string | undefined>()

  /** Takes a write that has succeeded. */
  add(request: Request, response: Partial<ApiObject>): void {
    if ("subresource" in request && request.subresource === "binding") {
      this.#boundPods.add(`pods ${request.namespace}/${request.name}`)
    }
    if (request.verb === "patch" && JSON.stringify(request.patch).includes("finalizers")) {
      this.#released.add(response.metadata?.uid)
    }
    const revision = Number(response.metadata?.resourceVersion)
    if (revision > 0) this.#revisions.add(revision)
  }

  /** The API server answers for every write, whichever client sent it. */
  explains(property: string, { kind, object = "", objects, revision = 0 }: Breach): boolean {
    if (kind === "crash" || kind === "liveness" || /^(api-server|watch)\./.test(property)) return false
    if (this.#revisions.has(revision)) return true
    if (property.startsWith("scheduler.")) return this.#boundPods.has(object)
    const uid = objects?.[0]?.uid
    return uid !== undefined && this.#released.has(uid)
  }
}
