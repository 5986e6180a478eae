/** The differences of the shared framework, and of the controllers of namespaces, quotas, tokens and Events. */
import { isRemoval, onAny, onChange, onEvent } from "#model/differences/controllers/detectors.ts"
import type { Detector, Difference } from "#model/differences/difference.ts"
import type { ApiObject } from "#model/kinds.ts"
import { attributesClasses, builtInResources, definitions } from "#model/kinds/catalogue.ts"
import { asDefinition } from "#model/objects/custom-resource-definition.ts"
import { tokenType } from "#model/objects/secret.ts"

/** kube-apiserver's --event-ttl. */
const eventLifetime_ms = 3_600_000

const ownerOfDeletedKind = (): Detector => {
  const deletedKinds = new Set<string>()
  const noteDeletion = onChange(definitions, (change) => {
    const { group, names } = asDefinition(change.object).spec
    if (isRemoval(change)) deletedKinds.add(`${group} ${names.kind}`)
    else deletedKinds.delete(`${group} ${names.kind}`)
    return false
  })
  const namesDeletedKind = onEvent(({ event }) => {
    if (event.type !== "object.created" || deletedKinds.size === 0) return false
    const { ownerReferences = [] } = (event.object as ApiObject).metadata
    return ownerReferences.some(({ apiVersion, kind }) => deletedKinds.has(`${apiVersion.split("/")[0]} ${kind}`))
  })
  return onAny(noteDeletion, namesDeletedKind)()
}

export const generalDifferences: ReadonlyArray<Difference> = [
  {
    name: "event-expiry",
    says:
      "In Kubernetes an etcd lease removes an Event after an hour. The simulated controller manager deletes it, " +
      "respects its finalizers, and counts the hour again when it becomes the leader.",
    fields: ["events"],
    effect: "adds",
    when: "an Event is an hour old",
    spreads: true,
    detector: onEvent(({ at_ms }) => at_ms >= eventLifetime_ms)
  },
  {
    name: "events-of-controllers",
    says:
      "Kubernetes' controllers write Events as a best effort. The simulated ones write only those about what they " +
      "create, delete, scale, finish or find not ready.",
    fields: ["events"],
    effect: "lacks",
    when: "a controller has anything else to report"
  },
  {
    name: "deleted-kind-remembered",
    says:
      "Kubernetes' garbage collector keeps an object whose owner has a kind that is no longer served. The " +
      "simulated one remembers the kind, and deletes the object.",
    fields: builtInResources.map((resource) => `${resource} metadata.deletionTimestamp`),
    effect: "adds",
    when: "a new object's owner has the kind of a deleted CustomResourceDefinition",
    detector: ownerOfDeletedKind
  },
  {
    name: "discovery-without-delay",
    says:
      "Kubernetes' garbage collector and quota controller discover a new resource up to 30 s late. In a served " +
      "cluster the simulated ones discover it at once.",
    fields: ["resourcequotas status"],
    effect: "lacks",
    when: "a CustomResourceDefinition is created",
    detector: onChange(definitions, ({ type }) => type === "object.created")
  },
  {
    name: "adoption-of-changed-object",
    says:
      "Kubernetes adopts or releases an object that has changed since the controller observed it, and may write a " +
      "status to a namesake. The simulator's write conflicts, and the controller decides again.",
    fields: [
      "pods metadata.ownerReferences",
      "replicasets metadata.ownerReferences",
      "controllerrevisions metadata.ownerReferences"
    ],
    effect: "lacks",
    when: "an object changes while a controller adopts or releases it"
  },
  {
    name: "garbage-collector-order",
    says:
      "Kubernetes' garbage collector updates its graph later than its caches, and orphans the dependents of an " +
      "owner that is already gone. The simulated one has no such delay, and leaves those dependents their " +
      "references.",
    fields: ["pods metadata.ownerReferences", "replicasets metadata.ownerReferences", "jobs metadata.ownerReferences"],
    effect: "lacks",
    when: "an owner is deleted while the garbage collector is behind",
    needs: ["orphan", "stale-cache"]
  },
  {
    name: "namespace-deletion-pace",
    says:
      "Kubernetes deletes the resources of a namespace in any order, at a higher rate, and with a growing " +
      "back-off. The simulator has one order, and the rate limit of the other controllers.",
    fields: ["namespaces"],
    effect: "lacks",
    when: "a namespace is deleted",
    needs: ["delete-namespace"],
    detector: onChange("namespaces", ({ object }) => object.metadata.deletionTimestamp !== undefined)
  },
  {
    name: "quota-sync-times",
    says:
      "Kubernetes computes the usage of a new quota first, resyncs all quotas together, and also syncs when a pod " +
      "first reports its resources. The simulator has one queue, and a timer for each quota.",
    fields: ["resourcequotas status.used"],
    effect: "lacks",
    when: "a ResourceQuota's usage is out of date",
    detector: onChange("resourcequotas", () => true)
  },
  {
    name: "unsigned-token",
    says:
      "Kubernetes signs the token of a Secret. The simulated token has no signature, and no API server accepts " +
      "it.",
    fields: ["secrets data"],
    effect: "adds",
    when: "a Secret has the token of a ServiceAccount",
    detector: onChange("secrets", ({ object }) => object.type === tokenType)
  },
  {
    name: "deleted-token-stays-listed",
    says:
      "Kubernetes removes a deleted token Secret from the secrets of its ServiceAccount. The simulator leaves it " +
      "there.",
    fields: ["serviceaccounts secrets"],
    effect: "adds",
    when: "a token Secret that a ServiceAccount lists is deleted",
    detector: onChange(
      "secrets",
      (change, stored) => {
        const { metadata, type } = change.object
        if (!isRemoval(change) || type !== tokenType) return false
        return stored
          .all("serviceaccounts")
          .some(
            (account) =>
              account.metadata.namespace === metadata.namespace &&
              (account.secrets ?? []).some(({ name }) => name === metadata.name)
          )
      },
      ["serviceaccounts"]
    )
  },
  {
    name: "attributes-class-patched",
    says: "Kubernetes updates a VolumeAttributesClass to change its finalizers. The simulator patches it.",
    fields: ["requests"],
    effect: "adds",
    when: "the finalizers of a VolumeAttributesClass change",
    detector: onEvent(
      ({ actor, event }) =>
        event.type === "request.sent" &&
        event.verb === "patch" &&
        event.resource === attributesClasses &&
        actor.startsWith("controller-manager/")
    )
  }
]
