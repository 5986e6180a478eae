/** The claims and images that a simulated scheduler has observed, as far as its informers' reports show them. */
import { keyOf, type Objects } from "#model/kinds.ts"
import { imageThreshold_bytes_min } from "#model/limits/scheduler.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf, classNameOf, isForeignClaim, noProvisioner } from "#model/objects/volume-constants.ts"
import type { Claims, PodClaim } from "#model/scheduler/claims.ts"
import { bytesOf, imagesOf } from "#model/scheduler/images.ts"
import type { KnownNode } from "#model/scheduler/plugins.ts"
import type { History } from "#properties/framework/history.ts"
import { backTo } from "#properties/framework/history/versioned.ts"
import { capacityOf } from "#properties/framework/obstacles/storage-capacity.ts"

type Watched = "csinodes" | "persistentvolumeclaims" | "persistentvolumes" | "storageclasses"

type Lookup = <R extends Watched>(resource: R, key: string) => Objects[R] | undefined

/** Without a volume, a claim counts for the provisioner of its class (getCSIDriverInfo, v1.36). */
const driverOf = (find: Lookup, key: string): string | undefined => {
  const claim = find("persistentvolumeclaims", key)
  const volume = find("persistentvolumes", claim?.spec.volumeName ?? "")
  return volume === undefined ? find("storageclasses", classNameOf(claim) ?? "")?.provisioner : volume.spec.csi?.driver
}

/**
 * The pods' claims that do not count towards the limit of that driver. Undefined if that has changed since the
 * informers' last reports.
 */
const uncountedClaims = (
  history: History,
  actor: string,
  pods: ReadonlyArray<Pod>,
  driver: string
): Claims["uncounted"] => {
  const newest: Lookup = (resource, key) => history.now[resource].named(key) as never
  const reported: Lookup = (resource, key) =>
    history.at(history.informers.revision(actor, resource))[resource].named(key) as never
  const keys = pods.flatMap((pod) => claimsOf(pod))
  const counts = (find: Lookup, key: string): boolean => driverOf(find, key) === driver
  if (keys.some((key) => counts(newest, key) !== counts(reported, key))) return undefined
  return new Set(keys.filter((key) => !counts(newest, key)))
}

/** Undefined if the scheduler's view of the claims is uncertain, or it does not watch them. */
export const claimsFor = (
  history: History,
  actor: string,
  pod: Pod,
  nodes: Iterable<string>,
  others: ReadonlyArray<Pod>
): Claims | undefined => {
  const { informers, now } = history
  let isCertain = informers.last(actor, "persistentvolumeclaims") !== undefined
  const observed = <R extends Watched>(resource: R, key: string): Objects[R] | undefined => {
    const [newest] = now[resource].history(key)
    if (newest !== undefined && newest.revision > informers.revision(actor, resource)) isCertain = false
    return newest?.object as Objects[R] | undefined
  }
  const podClaims = claimsOf(pod).map((key): PodClaim => {
    const claim = observed("persistentvolumeclaims", key)
    const { volumeName = "" } = claim?.spec ?? {}
    const volume = observed("persistentvolumes", volumeName)
    const one = observed("storageclasses", classNameOf(claim) ?? "")
    // Where no volume can be provisioned, the result depends on the unbound volumes.
    const isRestricted = one !== undefined && (one.allowedTopologies ?? capacityOf(now, one)) !== undefined
    if (one?.provisioner === noProvisioner || (isRestricted && volumeName === "")) isCertain = false
    const waits = one?.volumeBindingMode === "WaitForFirstConsumer" && volumeName === ""
    return { key, claim, volume, waits, foreignTo: claim && isForeignClaim(pod, claim) ? keyOf(pod) : undefined }
  })
  // Each driver has a limit of its own, and only those of the pod's volumes matter.
  const ownDrivers = claimsOf(pod).map((key) => driverOf(observed, key))
  const limits = new Map<string, number>()
  const limitedDrivers = new Set<string>()
  for (const node of nodes) {
    for (const { allocatable, name } of observed("csinodes", node)?.spec.drivers ?? []) {
      if (allocatable?.count === undefined || !ownDrivers.includes(name)) continue
      limits.set(node, allocatable.count)
      limitedDrivers.add(name)
    }
  }
  // Deviates: The result is not computed for a pod with volumes of several drivers that have limits.
  if (limitedDrivers.size > 1) return undefined
  const [driver] = limitedDrivers
  const uncounted = driver === undefined ? new Set<string>() : uncountedClaims(history, actor, [pod, ...others], driver)
  return isCertain && uncounted !== undefined ? { podClaims, limits, uncounted } : undefined
}

/**
 * The nodes with the images that a scheduler has observed, whose Node informer has reached at least `observed`.
 * Undefined if the versions that it may have differ in the pod's images, and those are large enough to matter.
 */
export const observedImages = (
  { now }: History,
  pod: Pod,
  nodes: ReadonlyArray<KnownNode>,
  observed: number
): ReadonlyArray<Node> | undefined => {
  const images = imagesOf(pod)
  const possible = nodes.map(({ node, revision = 0 }) =>
    [
      ...backTo(now.nodes.history(node.metadata.name), (version) => version.revision <= Math.max(observed, revision))
    ].flatMap(({ object }) => object ?? [])
  )
  const all = possible.flat()
  const largest = images.reduce((sum, image) => sum + Math.max(0, ...all.map((node) => bytesOf(node, image))), 0)
  if (largest <= imageThreshold_bytes_min) return []
  const isCertain = possible.every(
    ([newest, ...older]) =>
      newest !== undefined &&
      older.every((node) => images.every((image) => bytesOf(node, image) === bytesOf(newest, image)))
  )
  return isCertain ? possible.map(([newest]) => newest!) : undefined
}
