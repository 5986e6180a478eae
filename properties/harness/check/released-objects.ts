/**
 * The objects that external clients have released from properties and charts; see properties/foreign-writes.ts.
 *
 * A monitor reports a violation as text, so a violation is about an object if its event's entity or its message has the
 * object's uid or key as a whole word.
 *
 * If a component is replaced, any client but kubectl may be its replacement, so only kubectl releases objects.
 */
import { balancerOf } from "#model/controllers/service.ts"
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { ownedParts } from "#properties/foreign-writes.ts"
import type { Exemption } from "#properties/property.ts"

export const foreignWrite: Exemption = { name: "foreign-write" }

interface Release {
  readonly prefixes: ReadonlyArray<string>
  readonly since: number
}

/** A Lease also stands for its node or election, a claim for its volume, and a Service for its load balancer. */
const wordsOf = (object: ApiObject): ReadonlyArray<string> => [object.metadata.uid, keyOf(object),
  ...object.kind === "Lease" ? [object.metadata.name] : [],
  ...object.kind === "Service" ? [balancerOf(object)] : [],
  ...object.kind === "PersistentVolumeClaim" && object.spec.volumeName ? [object.spec.volumeName] : []]

/** "pods/default/web:" has the words "pods", "default", "web", "pods/default" and "default/web". */
const wordsIn = (text: string): ReadonlyArray<string> => (text.match(/[\w./-]*\w/g) ?? []).flatMap((path) => {
  const segments = path.split("/")
  return [...segments, ...segments.slice(1).map((segment, i) => `${segments[i]}/${segment}`)]
})

export class ReleasedObjects {
  readonly #byWord = new Map<string, Array<Release>>()
  readonly #uids = new Map<string, Set<Release["prefixes"]>>()
  #releasingWriter = externalWriter
  /** The number of commits that changed a part which a component owns. */
  writes = 0

  /** The number of released objects. */
  get size(): number {
    return this.#uids.size
  }

  onEvent({ event, seq }: Line): void {
    if (event.type === "run.started" && event.replaced !== undefined) this.#releasingWriter = `${externalWriter}kubectl`
    if (!("writer" in event) || !event.writer.startsWith(this.#releasingWriter)) return
    const object = event.object as ApiObject
    // The write that removes the last finalizer is not committed, but deletes the object.
    const [before, after] = event.type === "object.updated" ? [event.previous as ApiObject, object]
      : [object, { ...object, metadata: { ...object.metadata, finalizers: [] } } as ApiObject]
    const changed = (ownedParts.get(event.resource) ?? []).filter(({ isOwnedAtCreation = false, of }) =>
      event.type === "object.created" ? isOwnedAtCreation : !equal(of(before), of(after)))
    if (changed.length === 0) return
    this.writes++
    const known = this.#uids.get(object.metadata.uid) ?? new Set()
    this.#uids.set(object.metadata.uid, known)
    for (const { releases } of changed.filter((part) => !known.has(part.releases))) {
      known.add(releases)
      for (const word of wordsOf(object)) {
        this.#byWord.set(word, [...this.#byWord.get(word) ?? [], { prefixes: releases, since: seq }])
      }
    }
  }

  /** Whether a violation of the property or chart, described by this text, is about an object released from it. */
  covers(id: string, text: string, seq = Infinity): boolean {
    return this.#uids.size > 0 && wordsIn(text).some((word) => this.#byWord.get(word)?.some(({ prefixes, since }) =>
      since <= seq && prefixes.some((prefix) => id.startsWith(prefix))))
  }

  /** The uids of the objects that are released from this property. */
  uidsFor(id: string): ReadonlyArray<string> {
    return [...this.#uids].flatMap(([uid, parts]) =>
      [...parts].flat().some((prefix) => id.startsWith(prefix)) ? [uid] : [])
  }
}
