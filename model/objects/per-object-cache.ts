/**
 * Caches a computed value for each element of a list while the same object stays at that index.
 * A sync evaluates all pods of a ReplicaSet, but usually only one has changed since the previous sync.
 */
export class PerObjectCache<O, F> {
  readonly #compute: (object: O) => F
  #objects: ReadonlyArray<O> = []
  readonly #values: Array<F> = []

  constructor(compute: (object: O) => F) {
    this.#compute = compute
  }

  /** Returns the value for each object, in order. The array is valid until the next call. */
  of(objects: ReadonlyArray<O>): ReadonlyArray<F> {
    const [before, found] = [this.#objects, this.#values]
    if (objects === before) return found
    for (let i = 0; i < objects.length; i++) {
      if (objects[i] !== before[i]) found[i] = this.#compute(objects[i]!)
    }
    found.length = objects.length
    this.#objects = objects
    return found
  }
}

/** Returns one cache per key object, for values that also depend on that key. Keys are held weakly. */
export const perObjectCacheBy = <K extends object, O, F>(
  compute: (key: K, object: O) => F
): (key: K) => PerObjectCache<O, F> => {
  const caches = new WeakMap<K, PerObjectCache<O, F>>()
  return (key) => {
    let found = caches.get(key)
    if (found === undefined) caches.set(key, found = new PerObjectCache((object) => compute(key, object)))
    return found
  }
}
