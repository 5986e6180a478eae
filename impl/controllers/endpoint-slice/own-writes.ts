/**
 * endpoint-slice/own-writes: tracks the controller's writes to each Service's slices. The controller uses it to wait
 * until its informer has observed them, and to distinguish their events from changes by other clients.
 *
 * Source: staging/src/k8s.io/endpointslice/util/endpointslice_tracker.go, v1.36.
 * Deviates: The EndpointSlice controller replaces any slice that is deleted or relabelled. Kubernetes ignores the
 * deletion of a slice that it has not written since it started, until a pod changes (kubernetes#112143 reports this for
 * mirrored slices). It also waits until its next restart for a slice that was relabelled, or removed before an informer
 * observed it. No verdict rests on this, because every property is checked on the real runs slice-deletion-ignored and
 * relabelled-slice.
 */
import { serviceName } from "#impl/controllers/endpoint-slice/packing.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"

/** What the informer is expected to observe: the written version, or the deletion. */
export type Awaited = { readonly generation: number; readonly revision: number } | "gone"

export const serviceOf = ({ metadata: { labels = {}, namespace } }: EndpointSlice): string =>
  `${namespace}/${labels[serviceName] ?? ""}`

export class OwnWrites {
  /** The awaited writes, by Service key and then by slice UID. */
  readonly #byService = new Map<string, Map<string, Awaited>>()

  wrote(slice: EndpointSlice): void {
    const { generation, resourceVersion, uid } = slice.metadata
    this.#of(slice).set(uid, { generation, revision: Number(resourceVersion) })
  }
  deleted(slice: EndpointSlice): void {
    this.#of(slice).set(slice.metadata.uid, "gone")
  }
  forget(service: string): void {
    this.#byService.delete(service)
  }

  /** Whether the cached slice predates the controller's last write or deletion of it. */
  isOlder({ metadata: { generation, uid } }: EndpointSlice, service: string): boolean {
    const awaited = this.#byService.get(service)?.get(uid)
    return awaited !== undefined && (awaited === "gone" || awaited.generation > generation)
  }
  /** Whether a written slice is missing from the cache because the informer has not reached its revision. */
  lacks(slices: ReadonlyArray<EndpointSlice>, service: string, cacheRevision: number): boolean {
    const isCached = (uid: string): boolean => slices.some(({ metadata }) => metadata.uid === uid)
    for (const [uid, awaited] of this.#byService.get(service) ?? []) {
      if (awaited !== "gone" && awaited.revision > cacheRevision && !isCached(uid)) return true
    }
    return false
  }

  /**
   * Forgets the written slices that a cache of this revision no longer lists for their Service. Returns the keys of
   * those Services.
   */
  takeLost(slicesOf: (service: string) => ReadonlyArray<EndpointSlice>, cacheRevision: number): ReadonlyArray<string> {
    const services = new Set<string>()
    for (const [service, byUid] of this.#byService) {
      const cached = new Set(slicesOf(service).map(({ metadata }) => metadata.uid))
      for (const [uid, awaited] of byUid) {
        if (awaited === "gone" || awaited.revision > cacheRevision || cached.has(uid)) continue
        byUid.delete(uid)
        services.add(service)
      }
    }
    return [...services]
  }

  /** Whether another client created or modified the slice. */
  isExternalChange(slice: EndpointSlice): boolean {
    const awaited = this.#byService.get(serviceOf(slice))?.get(slice.metadata.uid)
    return awaited === undefined || awaited === "gone" || slice.metadata.generation > awaited.generation
  }
  /** Forgets a deleted slice. Returns what was expected of it, or undefined if this leader never wrote it. */
  ended(slice: EndpointSlice): Awaited | undefined {
    const byUid = this.#byService.get(serviceOf(slice))
    const awaited = byUid?.get(slice.metadata.uid)
    byUid?.delete(slice.metadata.uid)
    return awaited
  }

  #of(slice: EndpointSlice): Map<string, Awaited> {
    const service = serviceOf(slice)
    let byUid = this.#byService.get(service)
    if (byUid === undefined) this.#byService.set(service, byUid = new Map())
    return byUid
  }
}
