/** Finds the objects that a violation's text names, and the events that refer to them. */
import type { Line } from "#model/events.ts"

export interface NamedObject {
  readonly uid: string
  readonly resource: string
  readonly kind?: string | undefined
  /** "default/web", or "worker-1". */
  readonly key: string
  readonly owners: ReadonlyArray<string>
}

/** Every object that is created or first observed in the trace. */
export const objectsIn = (lines: ReadonlyArray<Line>): ReadonlyArray<NamedObject> => {
  const found = new Map<string, NamedObject>()
  for (const { entity: uid, event } of lines) {
    if (event.type !== "object.created" && event.type !== "object.seen") continue
    const { kind, metadata } = (event.object ?? {}) as
      { kind?: string; metadata?: { ownerReferences?: ReadonlyArray<{ uid: string }> } }
    const key = event.key.replace("/registry/", "").slice(event.resource.length + 1)
    const owners = metadata?.ownerReferences?.map(({ uid }) => uid) ?? []
    found.set(uid, { uid, resource: event.resource, kind, key, owners })
  }
  return [...found.values()]
}

/** The words of a message or an entity, without the punctuation around them. */
export const wordsIn = (text: string): ReadonlySet<string> =>
  new Set(text.split(/[\s,;:()"=?]+/).map((word) => word.replace(/(\.|'s)$/, "")))

/**
 * The objects that the text names by uid, name or key. A node's name does not stand for its Lease, nor
 * "Deployment default/web" for the Service of that name.
 */
export const objectsNamedIn = (text: string, objects: ReadonlyArray<NamedObject>): ReadonlyArray<NamedObject> => {
  const words = wordsIn(text)
  const named = objects.filter(({ key, resource, uid }) =>
    [uid, key, key.split("/").at(-1)!, `${resource}/${key}`, `/registry/${resource}/${key}`]
      .some((name) => words.has(name)))
  const hasKindNamed = ({ key, kind }: NamedObject): boolean => text.includes(`${kind} ${key}`)
  const keysWithKind = new Set(named.filter(hasKindNamed).map(({ key }) => key))
  const others = named.filter((object) => hasKindNamed(object) ||
    (object.resource !== "leases" && (!keysWithKind.has(object.key) || words.has(object.uid))))
  return others.length > 0 ? others : named
}

/** "own": the object is the event's entity. "mentioned": a field of the event names the object. */
export type Reference = "own" | "mentioned" | undefined

export const referenceTo = (objects: ReadonlyArray<NamedObject>) => {
  const isNamed = (text: string): boolean => objects.some(({ key, uid }) =>
    text.includes(uid) || text === key || text.endsWith(`/${key}`) || text.endsWith(`:${key}`))
  return ({ entity, event }: Line): Reference => isNamed(entity) ? "own"
    : Object.values(event).some((value) => typeof value === "string" && isNamed(value)) ? "mentioned" : undefined
}
