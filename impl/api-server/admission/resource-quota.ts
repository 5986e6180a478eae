/**
 * The ResourceQuota plugin: charges an object to its namespace's quotas before it is stored. Spec:
 * model/controllers/resource-quota.ts.
 *
 * A charge is a conditional write to the quota's status, so concurrent API servers never admit more than `hard`
 * together. If the request fails afterwards, the charge remains until the quota controller's next sync.
 * Source: apiserver pkg/admission/plugin/resourcequota/{controller,resource_access}.go, v1.36.
 * Deviates: Each request is charged to its quota in a write of its own; Kubernetes batches the waiting requests.
 * A change of a pod's deadline is not charged; the controller counts it later. (row quota-charges)
 */
import { Effect, Result, Semaphore } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import { revisionOf } from "#impl/api-server/codec.ts"
import { ApiFailed, forbiddenTo, internalError, modified, notFound } from "#impl/api-server/status.ts"
import { type ApiObject, type Resource, isKind } from "#model/kinds.ts"
import { quotaAttempts_max, quotaEvaluation_ms } from "#model/limits/api-server.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import { ownValue } from "#model/objects/own.ts"
import { compareQuantities, subtractQuantities } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { isInScope, only, sum, takenFrom, missingResources, usageOf } from "#model/objects/resource-quota/usage.ts"

export interface Entry {
  readonly resource: Resource
  readonly object: ApiObject
  /** The object that it replaces. */
  readonly existing: ApiObject | undefined
  readonly deadline_ms: number
  readonly dryRun: boolean
}
type Charged = ReadonlyArray<{ readonly quota: ResourceQuota; readonly used: Quantities }>

const format = (amounts: Quantities): string =>
  Object.keys(amounts).toSorted().map((name) => `${name}=${amounts[name]}`).join(",")

/** The non-zero increase in usage. */
const usageIncrease = (quota: ResourceQuota, { existing, object, resource }: Entry, now_ms: number): Quantities => {
  const current = usageOf(resource, object, now_ms)
  const before = existing === undefined || !isInScope(quota, existing) ? {} : usageOf(resource, existing, now_ms)
  return Object.fromEntries(Object.entries(current).map(([name, amount]) =>
    [name, ownValue(before, name) === undefined ? amount : subtractQuantities(amount, ownValue(before, name))] as const)
    .filter(([, amount]) => compareQuantities(amount, "0") > 0))
}

/** The new usage of each matching quota, or the reason for rejecting the object. */
const charge = (quotas: ReadonlyArray<ResourceQuota>, entry: Entry, now_ms: number): Charged | string => {
  const { object, resource } = entry
  const charged: Array<Charged[number]> = []
  for (const quota of quotas) {
    const { metadata: { name }, status: { hard = {}, used = {} } } = quota
    const names = takenFrom(resource, Object.keys(hard))
    if (names.length === 0 || !isInScope(quota, object)) continue
    const unspecifiedResources = isKind(object, "Pod")
      ? missingResources(object.spec, names) : new Map<string, ReadonlyArray<string>>()
    if (unspecifiedResources.size > 0) {
      const missing = [...unspecifiedResources].toSorted(([a], [b]) => a < b ? -1 : 1)
        .map(([one, containers]) => `${one} for: ${[...new Set(containers)].toSorted().join(",")}`)
      return `failed quota: ${name}: must specify ${missing.join("; ")}`
    }
    if (names.some((one) => used[one] === undefined)) {
      return `status unknown for quota: ${name}, resources: ${[...names].toSorted().join(",")}`
    }
    const increase = only(usageIncrease(quota, entry, now_ms), names)
    if (Object.keys(increase).length === 0) continue
    const next = sum(used, increase)
    const exceeded = Object.keys(increase).filter((one) => compareQuantities(next[one], hard[one]) > 0)
    if (exceeded.length > 0) {
      return `exceeded quota: ${name}, requested: ${format(only(increase, exceeded))}, `
        + `used: ${format(only(used, exceeded))}, limited: ${format(only(hard, exceeded))}`
    }
    charged.push({ quota, used: next })
  }
  return charged
}

export class Quotas {
  readonly #base: Base
  /** The quotas as this server last wrote them, which its cache may not have yet. */
  readonly #written = new Map<string, ResourceQuota>()
  /** Serializes the requests of each namespace. */
  readonly #locks = new Map<string, Semaphore.Semaphore>()

  constructor(base: Base) {
    this.#base = base
  }

  /** The namespace's quotas, as far as this server knows them. */
  of(namespace: string): ReadonlyArray<ResourceQuota> {
    const { cache } = this.#base.cachers.resourcequotas
    if (cache.size === 0) return []
    const cachedQuotas =
      cache.list({ index: undefined, matches: ({ metadata }) => metadata.namespace === namespace }) as
      ReadonlyArray<ResourceQuota>
    return cachedQuotas.map((quota) => {
      const { uid } = quota.metadata
      const lastWritten = this.#written.get(uid)
      if (lastWritten !== undefined && revisionOf(lastWritten) > revisionOf(quota)) return lastWritten
      this.#written.delete(uid)
      return quota
    })
  }

  /** Whether a quota would reject the object or change. */
  isAffectedBy(entry: Entry): boolean {
    return charge(this.of(entry.object.metadata.namespace ?? ""), entry, this.#base.process.wall_ms()).length > 0
  }

  /** Returns undefined if the namespace has no quota. */
  admit(entry: Entry): Effect.Effect<void, ApiFailed> | undefined {
    const { namespace } = entry.object.metadata
    if (namespace === undefined || this.of(namespace).length === 0) return undefined
    let lock = this.#locks.get(namespace)
    if (lock === undefined) this.#locks.set(namespace, lock = Semaphore.makeUnsafe(1))
    const until_ms = Math.min(entry.deadline_ms, this.#base.process.monotonic_ms() + quotaEvaluation_ms)
    return lock.withPermits(1)(Effect.suspend(() => this.#chargeWithRetries(entry, this.of(namespace), until_ms, 1)))
  }

  #chargeWithRetries(
    entry: Entry, quotas: ReadonlyArray<ResourceQuota>, until_ms: number, attempt: number
  ): Effect.Effect<void, ApiFailed> {
    return Effect.gen({ self: this }, function* () {
      const { process } = this.#base
      const { dryRun, object: { metadata: { name, namespace = "" } }, resource } = entry
      const charged = charge(quotas, entry, process.wall_ms())
      if (typeof charged === "string") return yield* new ApiFailed({ status: forbiddenTo(resource, name, charged) })
      if (dryRun) return
      const failed = new Set<string>()
      let lastFailure: ApiFailed | undefined
      for (const one of charged) {
        const result = yield* Effect.result(this.#write(one, until_ms))
        if (Result.isSuccess(result)) continue
        lastFailure = result.failure
        failed.add(one.quota.metadata.name)
      }
      if (lastFailure === undefined) return
      if (process.monotonic_ms() >= until_ms) {
        return yield* new ApiFailed({ status: internalError("resource quota evaluation timed out") })
      }
      if (attempt === quotaAttempts_max) return yield* lastFailure
      // Retries only the quotas whose write failed; the others are already charged.
      const quotasToRetry = this.of(namespace).filter(({ metadata }) => failed.has(metadata.name))
      yield* this.#chargeWithRetries(entry, quotasToRetry, until_ms, attempt + 1)
    })
  }

  #write({ quota, used }: Charged[number], deadline_ms: number): Effect.Effect<void, ApiFailed> {
    const { parts, storage } = this.#base
    const { name, namespace, uid } = quota.metadata
    return Effect.map(storage.change("resourcequotas", namespace, name, quota, (existing) => {
      const current = existing as ResourceQuota | undefined
      if (current === undefined || current.metadata.uid !== uid) {
        return { type: "refuse", status: notFound("resourcequotas", name) }
      }
      return parts.mayCharge(quota, current)
        ? { type: "write", object: { ...current, status: { ...current.status, used } } }
        : { type: "refuse", status: modified("resourcequotas", name) }
    }, deadline_ms), ({ object }) => {
      this.#written.set(uid, object as ResourceQuota)
    })
  }
}
