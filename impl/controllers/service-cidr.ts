/**
 * service-cidr: protects each ServiceCIDR with a finalizer, and writes its condition Ready. Spec:
 * model/controllers/service-cidr.ts.
 *
 * Source: pkg/controller/servicecidrs/servicecidrs_controller.go, v1.36.
 * Deviates: The ServiceCIDR controller updates the status, where Kubernetes applies it.
 * (row service-cidr-status-updated)
 * Deviates: The ServiceCIDR controller retries without a limit. (row retries-without-limit)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Seen } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { deletionGrace_ms, workers } from "#model/limits/controllers/service-cidr.ts"
import { withCondition } from "#model/objects/conditions.ts"
import { isWithin, overlap, parseAddress, parseRange, type Range } from "#model/objects/ip.ts"
import { type IPAddress, managedBy, managedByLabel } from "#model/objects/ip-address.ts"
import { rangeProtection, type ServiceCIDR } from "#model/objects/service-cidr.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

type Caches = Seen<"servicecidrs", never, {}>["view"]

export interface Parts extends framework.Parts {
  /** Whether no address would be left without a ServiceCIDR. */
  readonly canDelete: (serviceCidr: ServiceCIDR, caches: Caches) => boolean
}
type OwnParts = Pick<Parts, "canDelete">

const rangesOf = ({ spec }: ServiceCIDR): ReadonlyArray<Range> => (spec.cidrs ?? []).map((cidr) => parseRange(cidr)!)

const namesOfRanges = (caches: Caches, matches: (range: Range) => boolean): ReadonlyArray<string> =>
  [...caches.of("servicecidrs").values()]
    .filter((serviceCidr) => rangesOf(serviceCidr).some(matches))
    .map(({ metadata }) => metadata.name)

const containing = ({ metadata }: IPAddress, caches: Caches): ReadonlyArray<string> =>
  metadata.labels?.[managedByLabel] === managedBy
    ? namesOfRanges(caches, (range) => isWithin(range, parseAddress(metadata.name)!))
    : []

const canDelete: Parts["canDelete"] = ({ metadata }, caches) =>
  [...caches.of("ipaddresses").values()]
    .map((address) => containing(address, caches))
    .every((names) => names.length > 1 || names[0] !== metadata.name)

const ready = { status: "True", reason: "", message: "Kubernetes Service CIDR is ready" } as const
const terminating = {
  status: "False",
  reason: "Terminating",
  message: "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR"
} as const

const setReady = (
  sync: Sync<"servicecidrs">,
  wanted: typeof ready | typeof terminating,
  wall_ms: number
): Effect.Effect<void, ApiError> => {
  const { conditions = [] } = sync.object.status
  const current = conditions.find(({ type }) => type === "Ready")
  if (current?.status === wanted.status && current.message === wanted.message) return Effect.void
  const condition = { type: "Ready", ...wanted, lastTransitionTime: timeOf(wall_ms) }
  return sync.reportActing({ conditions: withCondition(conditions, condition) })
}

const patchFinalizers = (sync: Sync<"servicecidrs">, field: string): Effect.Effect<void, ApiError> => {
  sync.acts()
  const patched = sync.patch("servicecidrs", sync.object, { metadata: { [field]: [rangeProtection] } })
  return Effect.asVoid(Effect.catchTag(patched, "NotFound", () => Effect.void))
}

const act = (
  sync: Sync<"servicecidrs">,
  { object, parts, view, wall_ms }: Seen<"servicecidrs", never, OwnParts>
): Effect.Effect<number | undefined, ApiError> =>
  Effect.gen(function* () {
    const { deletionTimestamp, finalizers = [] } = object.metadata
    const hasFinalizer = finalizers.includes(rangeProtection)
    if (deletionTimestamp === undefined) {
      if (!hasFinalizer) yield* patchFinalizers(sync, "finalizers")
      return yield* Effect.as(setReady(sync, ready, wall_ms), undefined)
    }
    if (!parts.canDelete(object, view)) return yield* Effect.as(setReady(sync, terminating, wall_ms), undefined)
    const remaining_ms = millisOf(deletionTimestamp) + deletionGrace_ms - wall_ms
    if (remaining_ms > 0) return remaining_ms
    if (hasFinalizer) yield* patchFinalizers(sync, "$deleteFromPrimitiveList/finalizers")
    return undefined
  })

export const controller = make<"servicecidrs", never, OwnParts>("service-cidr-controller", {
  queue: "ipaddresses",
  of: "servicecidrs",
  workers,
  parts: { canDelete },
  also: {
    servicecidrs: (added, caches, change) =>
      change === "added" ? namesOfRanges(caches, (range) => rangesOf(added).some((own) => overlap(own, range))) : [],
    ipaddresses: (address, caches, change) => (change === "updated" ? [] : containing(address, caches))
  },
  act
})
