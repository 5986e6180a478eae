/** Removes the reservations of pods that have ended. After the last one it frees the claim's devices. */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Parts, type Seen, type Services } from "#impl/controller.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { hasFinished } from "#impl/controllers/resource-claim/pods.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { keyOf } from "#model/kinds.ts"
import { workers } from "#model/limits/controllers/resource-claim.ts"
import {
  type Consumer,
  consumersOf,
  deleteProtection,
  hasDeleteProtection,
  isPodConsumer,
  owningPodOf,
  type ResourceClaim
} from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"

export interface ClaimParts {
  /** Whether the event of a claim queues that claim. */
  readonly queuesClaim: (claim: ResourceClaim) => boolean
}

const isDone = (pod: Pod): boolean =>
  hasFinished(pod) || (pod.metadata.deletionTimestamp !== undefined && !pod.spec.nodeName)

/** The informer may not have observed a new pod yet, so only the API server can tell that a pod is gone. */
const stays = (
  { client }: Services,
  namespace: string,
  consumer: Consumer,
  cached: Pod | undefined
): Effect.Effect<boolean, ApiError> => {
  if (!isPodConsumer(consumer)) return Effect.succeed(true)
  if (cached?.metadata.uid === consumer.uid) return Effect.succeed(!isDone(cached))
  return client.get("pods", namespace, consumer.name).pipe(
    Effect.map(({ metadata }) => metadata.uid === consumer.uid),
    Effect.catchTag("NotFound", () => Effect.succeed(false))
  )
}

const free = Effect.fnUntraced(function* (sync: Sync<"resourceclaims">, { client }: Services) {
  sync.acts()
  const claim = sync.object.status.allocation === undefined ? sync.object : yield* sync.put({})
  const finalizers = claim.metadata.finalizers!.filter((finalizer) => finalizer !== deleteProtection)
  yield* sync.write(
    { verb: "update", resource: "resourceclaims", uid: claim.metadata.uid },
    client.update("resourceclaims", { ...claim, metadata: { ...claim.metadata, finalizers } })
  )
})

const act = Effect.fnUntraced(function* (
  sync: Sync<"resourceclaims">,
  { object: claim, view }: Seen<"resourceclaims", never, object>,
  services: Services
) {
  const { deletionTimestamp, namespace } = claim.metadata
  const podNamed = (name: string): Pod | undefined => view.of("pods").get(`${namespace}/${name}`)
  const reference = owningPodOf(claim)
  const owner = reference && podNamed(reference.name)
  const consumers = consumersOf(claim)
  const kept = yield* Effect.all(consumers.map((one) => stays(services, namespace, one, podNamed(one.name))))
  const remaining = consumers.filter((_, index) => kept[index])
  const hasEnded = remaining.length < consumers.length
  if (remaining.length === 0 && hasDeleteProtection(claim) && (hasEnded || deletionTimestamp !== undefined)) {
    yield* free(sync, services)
  } else if (hasEnded) {
    sync.acts()
    yield* sync.put({ ...claim.status, reservedFor: remaining })
  }
  // The garbage collector deletes the claim of a pod that is gone.
  const isOwnerDone = owner !== undefined && owner.metadata.uid === reference?.uid && isDone(owner)
  if (remaining.length === 0 && isOwnerDone && deletionTimestamp === undefined)
    yield* sync.remove("resourceclaims", claim)
  return undefined
})

const podsOf = (claim: ResourceClaim): ReadonlyArray<string> =>
  [...consumersOf(claim), owningPodOf(claim)].flatMap((reference) => reference?.uid ?? [])

export const claimSyncs = (parts: Partial<ClaimParts & Parts>): Controller =>
  make<"resourceclaims">("resourceclaim-controller", {
    queue: "resource_claim",
    of: "resourceclaims",
    workers,
    parts: {},
    wakes: parts.queuesClaim ?? (() => true),
    also: {
      pods: (pod, view, change, before) => {
        const claimsOf = ({ metadata }: Pod): ReadonlyArray<string> =>
          view.of("resourceclaims").index("pod", podsOf)(metadata.uid).map(keyOf)
        const ofNamesake = before !== undefined && before.metadata.uid !== pod.metadata.uid ? claimsOf(before) : []
        return change === "deleted" || isDone(pod) ? [...ofNamesake, ...claimsOf(pod)] : ofNamesake
      }
    },
    act
  })(parts)
