/** Builds the detectors of the controllers' differences from the committed changes of objects. */
import type { Detector } from "#model/differences/difference.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Objects, type Resource } from "#model/kinds.ts"

/** A resource without a type of its own has only the common fields. */
export type ObjectOf<R extends string> = R extends Resource ? Objects[R] : ApiObject

export interface Change<T> {
  readonly type: "object.created" | "object.seen" | "object.updated" | "object.deleted"
  readonly object: T
  /** Only an update has it. */
  readonly previous?: T
}

export const changeOf = <R extends string>({ event }: Line, resource: R): Change<ObjectOf<R>> | undefined =>
  "resource" in event && event.resource === resource && event.type.startsWith("object.")
    ? (event as unknown as Change<ObjectOf<R>>)
    : undefined

export const isRemoval = ({ type }: Change<unknown>): boolean => type === "object.deleted"

/** The stored objects of some resources. */
export class Stored {
  readonly #objects: ReadonlyMap<string, Map<string, ApiObject>>

  constructor(resources: ReadonlyArray<string>) {
    this.#objects = new Map(resources.map((resource) => [resource, new Map()]))
  }

  apply(line: Line): void {
    if (this.#objects.size === 0 || !("resource" in line.event)) return
    const objects = this.#objects.get(String(line.event.resource))
    const change = objects && changeOf(line, String(line.event.resource))
    if (objects === undefined || change === undefined) return
    if (isRemoval(change)) objects.delete(keyOf(change.object))
    else objects.set(keyOf(change.object), change.object)
  }

  get<R extends string>(resource: R, key: string): ObjectOf<R> | undefined {
    return this.#objects.get(resource)!.get(key) as ObjectOf<R> | undefined
  }

  all<R extends string>(resource: R): IteratorObject<ObjectOf<R>> {
    return this.#objects.get(resource)!.values() as IteratorObject<ObjectOf<R>>
  }
}

/** Tests each event, with the objects of the resources in `reads` as they are after it. */
export const onEvent =
  (test: (line: Line, stored: Stored) => boolean, reads: ReadonlyArray<string> = []) =>
  (): Detector => {
    const stored = new Stored(reads)
    return (line) => {
      stored.apply(line)
      return test(line, stored)
    }
  }

/** Tests each change of one resource. */
export const onChange = <R extends string>(
  resource: R,
  test: (change: Change<ObjectOf<R>>, stored: Stored) => boolean,
  reads: ReadonlyArray<string> = []
): (() => Detector) =>
  onEvent((line, stored) => {
    const change = changeOf(line, resource)
    return change !== undefined && test(change, stored)
  }, reads)

/** Detects the creation of an object under the name of one that was removed. */
export const onRecreation = (resource: string) => (): Detector => {
  const removed = new Set<string>()
  return onChange(resource, (change) => {
    if (isRemoval(change)) removed.add(keyOf(change.object))
    return change.type === "object.created" && removed.has(keyOf(change.object))
  })()
}

export const onAny =
  (...makers: ReadonlyArray<() => Detector>) =>
  (): Detector => {
    const detectors = makers.map((make) => make())
    // Each detector has a state, so each must get every event.
    return (line) => detectors.map((detects) => detects(line)).includes(true)
  }

/** True if another instance of kube-controller-manager, or a restarted one, has become the leader. */
export const isNewManager = (line: Line): boolean => {
  const change = changeOf(line, "leases")
  if (change?.previous === undefined || change.object.metadata.name !== "kube-controller-manager") return false
  const holder = change.object.spec?.holderIdentity
  return Boolean(holder) && holder !== change.previous.spec?.holderIdentity
}
