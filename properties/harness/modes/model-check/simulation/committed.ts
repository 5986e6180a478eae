/** The committed objects of a run, as a design's properties and changes read them. */
import { copied } from "#impl/controller/custom/requests.ts"
import type { Observed } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { builtInResourceOf, definitions, type OpenObject } from "#model/kinds/catalogue.ts"
import { isChange } from "#properties/framework/history.ts"
import { kindOf, observedBy } from "#harness/model-check/explore/composition/reads.ts"
import type { Commit } from "#harness/model-check/explore/composition/tables.ts"
import { asDesigned, isOfScope } from "#harness/modes/model-check/simulation/objects.ts"

const byName = (a: Stored, b: Stored): number => (a.metadata.name < b.metadata.name ? -1 : 1)

/** `objectsOf` is called at most once for each resource. */
export const observedFrom = (objectsOf: (resource: string) => ReadonlyArray<Stored>): Observed =>
  observedBy((resource) => ({ objects: objectsOf(resource).toSorted(byName), unobserved: [] }))

const withoutHeartbeats = (node: Stored | undefined): string =>
  JSON.stringify(node, (key, value: unknown) => (["lastHeartbeatTime", "resourceVersion"].includes(key) ? 0 : value))

/** The API server marks such a pod and removes it within one request. The search has only the removal. */
const isAsGoodAsRemoved = (object: Stored): boolean =>
  object.kind === "Pod" && object.metadata.deletionGracePeriodSeconds === 0 && !object.metadata.finalizers?.length

/** The API server records a client that is no component by its user agent. */
export const isWrittenBy = ({ event }: Line, userAgent: string): boolean =>
  "writer" in event && event.writer === `external/${userAgent}`

export class Committed {
  readonly #customKinds: ReadonlyArray<string>
  /** By kind, and then by key. */
  readonly #objects = new Map<string, Map<string, Stored>>()

  constructor(customKinds: ReadonlyArray<string>) {
    this.#customKinds = customKinds
  }

  get observed(): Observed {
    return observedFrom((resource) => [...(this.#objects.get(kindOf(resource))?.values() ?? [])])
  }

  named(kind: string, key: string): Stored | undefined {
    return this.#objects.get(kind)?.get(key)
  }

  withUid(uid: string): Stored | undefined {
    return [...this.#objects.values()].flatMap((all) => [...all.values()]).find(({ metadata }) => metadata.uid === uid)
  }

  uidOf(kind: string, name: string): string | undefined {
    return [...(this.#objects.get(kind)?.values() ?? [])].find(({ metadata }) => metadata.name === name)?.metadata.uid
  }

  /** Returns the commit, if the event is one that a design can observe. */
  onEvent({ event }: Line): Commit | undefined {
    if (!isChange(event) || event.resource === definitions) return undefined
    const given = event.object as OpenObject
    if (!isOfScope(given)) return undefined
    const object = asDesigned(copied(given), this.#customKinds)
    if (object.kind === given.kind && builtInResourceOf(given.apiVersion, given.kind) === undefined) return undefined
    const commit = this.set(object, event.type === "object.deleted" || isAsGoodAsRemoved(object) ? undefined : object)
    if ((commit.before ?? commit.after) === undefined) return undefined
    const isHeartbeat = object.kind === "Node" && withoutHeartbeats(commit.before) === withoutHeartbeats(commit.after)
    return isHeartbeat ? undefined : commit
  }

  /** Stores `after` under the name of `target`. */
  set(target: Stored, after: Stored | undefined): Commit {
    const ofKind = this.#objects.get(target.kind) ?? new Map<string, Stored>()
    const before = ofKind.get(keyOf(target))
    if (after === undefined) ofKind.delete(keyOf(target))
    else ofKind.set(keyOf(target), after)
    this.#objects.set(target.kind, ofKind)
    return { before, after }
  }
}
