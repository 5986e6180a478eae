/**
 * Properties common to the controllers of a recorded cluster, from committed objects alone: a dependent is created only
 * for an owner that exists (invariant 81), and the status reports on every generation.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { apiVersionOf } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { type AnyObjects, type KeptResource, kindOf } from "#model/observed.ts"
import { deploymentsOf, setCreationRejected } from "#properties/controller/rejections.ts"
import { longestPause_ms, unlessStale } from "#properties/controller/staleness.ts"
import { PendingExpectations, unsatisfiedExpectations } from "#properties/controller/waiting.ts"
import type { History } from "#properties/history.ts"
import { retried_ms, sync_ms } from "#properties/history/bounds.ts"
import { isNamespaceTerminating } from "#properties/obstacles/creation.ts"
import {
  always, type Always, type Checked, type Each, type EventContext, type Invariants, leadsTo, type LeadsTo, type Unless
} from "#properties/property.ts"

/**
 * True if a controller may not have known of a change at `changed_ms` when it wrote. A live GET precedes the write, and
 * each of the two requests may take until its timeout, or longer if a process was paused.
 */
export const isRace = (history: History, changed_ms: number, at_ms: number): boolean =>
  at_ms - changed_ms <= 2 * requestTimeout_ms + sync_ms + longestPause_ms(history, changed_ms, at_ms)

interface Creation<R extends KeptResource, W extends KeptResource> {
  readonly id: string
  readonly says: string
  readonly invariants?: Invariants
  readonly of: R
  readonly owns: W
  /** Checks the new dependent further. */
  readonly check: (dependent: AnyObjects[W], owner: AnyObjects[R], context: EventContext<Each>) => Checked
}

/** A new dependent's controller exists and has the name in the ownerReference, which sets blockOwnerDeletion. */
export const dependentHasOwner = <R extends KeptResource, W extends KeptResource>(
  { check, of, owns, ...named }: Creation<R, W>
): Always => always({
  // Only metadata is read here, which all kinds have.
  ...named, each: `${owns as "pods"}.created`, needs: [of, "times"],
  while: (dependent) => controllerOf(dependent)?.kind === kindOf(of)!.kind
    && controllerOf(dependent)!.apiVersion === apiVersionOf(kindOf(of)!),
  check: (dependent, context) => {
    const { history, line, now } = context
    const { blockOwnerDeletion, name, uid } = controllerOf(dependent)!
    const owners = now[of as "pods"]
    const owner = owners.known(uid)
    if (owner === undefined) return `was created for ${name} (${uid}), which never existed`
    const gone_ms = owners.get(uid) === undefined ? owners.versions(uid).at(-1)!.at_ms : Infinity
    if (!isRace(history, gone_ms, history.origins.requestedAt_ms(line))) {
      return unlessStale(context, owner, `was created for ${name}, which was deleted at ${Math.round(gone_ms)} ms`)
    }
    if (owner.metadata.name !== name || owner.metadata.namespace !== dependent.metadata.namespace) {
      return `names its controller ${name}, but that uid belongs to ${owner.metadata.namespace}/${owner.metadata.name}`
    }
    return blockOwnerDeletion !== true ? `lacks blockOwnerDeletion for ${name}`
      : check(dependent as AnyObjects[W], owner as AnyObjects[R], context as EventContext<Each>)
  }
})

/** Describes the first field of the status that differs from its count. An absent field is 0. */
export const checkStatusCounts = (
  { status }: { readonly status: object }, counts: Readonly<Record<string, number>>
): string | undefined => {
  for (const [field, count] of Object.entries(counts)) {
    const reported = (status as Readonly<Record<string, number | undefined>>)[field] ?? 0
    if (reported !== count) return `has status.${field} ${reported}, expected ${count}`
  }
  return undefined
}

/** The kinds whose status has an observedGeneration. Only that field and metadata are read here. */
type Generational = "deployments" | "statefulsets" | "daemonsets" | "poddisruptionbudgets"

export const namespaceTerminating: Unless<{ readonly metadata: { readonly namespace?: string } }> = {
  name: "namespace-terminating",
  when: ({ metadata }, { history }) => isNamespaceTerminating(history, metadata.namespace)
}

/** Some controllers stop updating a terminating object. `premise` restricts the objects further. */
export const generationObserved = <R extends Generational>(
  component: string, of: R, queue?: string, premise: (object: AnyObjects[R]) => boolean = () => true
): LeadsTo => leadsTo({
  id: `${component}.generation-observed`,
  says: `a ${kindOf(of)!.kind}'s observedGeneration eventually reaches its generation`,
  each: of as "deployments", optional: ["pods"],
  while: (object) => object.status?.observedGeneration !== object.metadata.generation && !hasDeletionTimestamp(object)
    && premise(object as AnyObjects[R]),
  by: "controller-manager", ...queue === undefined ? {} : { queue },
  within_ms: retried_ms, ...of === "daemonsets"
    ? { uses: [PendingExpectations], unless: [namespaceTerminating, unsatisfiedExpectations("daemonset")] }
    : { unless: [namespaceTerminating] },
  ...of === "deployments" ? {
    optional: ["pods", "resourcequotas"] as const, related: { resourcequotas: deploymentsOf },
    unless: [namespaceTerminating, setCreationRejected]
  } : {},
  detail: ({ metadata, status }) =>
    `it has observedGeneration ${status?.observedGeneration ?? "unset"}, expected ${metadata.generation}`
})

/** A paused former leader may write an older status. */
export const generationNeverDecreases = (component: string, of: Generational): Always => always({
  id: `${component}.observed-generation-monotonic`, says: `a ${kindOf(of)!.kind}'s observedGeneration never decreases`,
  each: `${of as "deployments"}.updated`, needs: ["leases", "times"],
  while: ({ status }, { previous }) => (previous.status?.observedGeneration ?? 0) !== (status?.observedGeneration ?? 0)
    && (previous.status?.observedGeneration ?? 0) <= (previous.metadata.generation ?? 0),
  check: (object, context) => {
    const [was = 0, is = 0] = [context.previous.status?.observedGeneration, object.status?.observedGeneration]
    return is > was || unlessStale(context, object, `lowered its observedGeneration from ${was} to ${is}`)
  }
})
