/**
 * controller/consistency: checks whether the informer caches reflect the controller's writes for a key
 * (StaleControllerConsistency, beta and enabled in 1.36 for ReplicaSet, DaemonSet, Job and StatefulSet).
 * Source: pkg/controller/util/consistency/consistency.go, v1.36.
 */
export interface Behind {
  readonly resource: string
  /** The revision of the controller's last write. The field names are those of the event `sync.stale`. */
  readonly wrote: number
  /** The revision that the informer cache has reached. */
  readonly shown: number
}

interface Written {
  readonly uid: string
  /** The highest revision written, by resource. */
  readonly revisions: Map<string, number>
}

export class Consistency {
  readonly #written = new Map<string, Written>()
  readonly #cacheRevision: (resource: string) => number

  constructor(cacheRevision: (resource: string) => number) {
    this.#cacheRevision = cacheRevision
  }

  /** Records a write for this key and UID. Writes for an earlier object of the same name are discarded. */
  wrote(key: string, uid: string, resource: string, revision: number): void {
    let written = this.#written.get(key)
    if (written?.uid !== uid) this.#written.set(key, written = { uid, revisions: new Map() })
    written.revisions.set(resource, Math.max(revision, written.revisions.get(resource) ?? 0))
  }

  /** Drops the writes for a deleted object, so that they do not postpone the syncs of a new one of that name. */
  clear(key: string, uid: string): void {
    if (this.#written.get(key)?.uid === uid) this.#written.delete(key)
  }

  /**
   * Returns a write that an informer has not observed yet. Once all are observed, drops the key's record.
   */
  behind(key: string): Behind | undefined {
    const written = this.#written.get(key)
    if (written === undefined) return undefined
    for (const [resource, wrote] of written.revisions) {
      const shown = this.#cacheRevision(resource)
      if (wrote > shown) return { resource, wrote, shown }
    }
    this.#written.delete(key)
    return undefined
  }
}
