/**
 * resource-quota: what one sync of a ResourceQuota may write, and what it owes.
 *
 * States: idle, counting (initial: idle).
 * Time:   every quota is synced every 5 minutes. A terminating pod stops counting by the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/resourcequota/resource_quota_controller.go syncResourceQuota, replenishQuota, v1.36.
 */
import { areAlike } from "#model/controllers/resource-quota.ts"
import { chargedUntil_ms, countedResource, unitsOf, usageOf } from "#model/controllers/resource-quota/usage.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { comparing } from "#model/described.ts"
import { detailOf, type Difference, valueText } from "#model/difference.ts"
import type { ApiObject } from "#model/kinds.ts"
import { syncPeriod_ms } from "#model/limits/controllers/resource-quota.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type ResourceQuota, scopesOf } from "#model/objects/resource-quota.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly quota: ResourceQuota
  readonly objects: Readonly<Record<string, ReadonlyArray<ApiObject>>>
  readonly now_ms: number
}
export interface Write {
  readonly type: "status.written"
  readonly before: ResourceQuota
  readonly after: ResourceQuota
}

/** The usage of each name of spec.hard for which it is specified. */
export const usagesOf = ({ objects, quota }: View, now_ms: number): ReadonlyMap<string, number> =>
  new Map(
    Object.keys(quota.spec.hard ?? {}).flatMap((name) => {
      const counted = ownValue(objects, countedResource(name) ?? "")
      const usage = counted && usageOf(quota, name, counted, now_ms)
      return usage === undefined ? [] : [[name, usage]]
    })
  )

/** Describes the first amount that is not a usage at some time between the two. */
const wrongUsage = (view: View, { status }: ResourceQuota, from_ms: number, to_ms: number): Difference | undefined => {
  const lowest = usagesOf(view, to_ms)
  for (const [name, most] of usagesOf(view, from_ms)) {
    const text = ownValue(status.used, name)
    const least = lowest.get(name)!
    // A scoped quota need not report what it cannot count.
    if (text === undefined && scopesOf(view.quota.spec).length > 0 && most === 0) continue
    const isRight = text !== undefined && unitsOf(name, text) >= least && unitsOf(name, text) <= most
    if (!isRight) return { field: `status.used.${name}`, found: valueText(text), expected: `${least}` }
  }
  return undefined
}

/** The first Unix time at which each terminating pod no longer counts. */
export const expiriesOf = ({ objects }: View): ReadonlyArray<number> =>
  (objects["pods"] ?? []).map((pod) => chargedUntil_ms(pod as Pod) + 1).filter(Number.isFinite)

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { quota } = view
  const write = "status.written"
  if (!areAlike(quota.spec.hard, quota.status.hard)) {
    return [{ name: "limits", write, detail: "its status.hard differs from its spec.hard" }]
  }
  const wrong = wrongUsage(view, quota, 0, Number.MAX_VALUE)
  if (wrong !== undefined) return [{ name: "usage", write, ...detailOf(wrong) }]
  const expired = wrongUsage(view, quota, Number.MAX_VALUE, Number.MAX_VALUE)
  return expired === undefined
    ? []
    : [{ name: "expiry", write, from_ms: Math.max(...expiriesOf(view)) + syncPeriod_ms, ...detailOf(expired) }]
}

const chart = decisionChart<View, Write>({
  view: {
    quota: "The cached ResourceQuota.",
    objects: `By each resource that a name of spec.hard counts, and whose informer has synced: its cached objects in the
      quota's namespace.`,
    now_ms: "The Unix time on the controller's clock."
  },
  writes: { "status.written": "Updates the status subresource from event.before to event.after." },
  work: {
    limits: "status.hard differs from spec.hard. No other work is due before this.",
    usage: `status.used lacks a usage, or differs from it whichever terminating pods count. The controller syncs at once
      when an object is deleted or a pod finishes. Any other difference may wait for its sync every 5 minutes.`,
    expiry: "status.used counts a terminating pod. From 5 minutes after the last of those has stopped counting."
  },
  terms: {
    "the usage": `Only the objects within every scope count. Other names than these are not specified:
      - count/RESOURCE.GROUP, and the plural of a core resource other than pods: the number of objects.
      - pods: the number of counting pods.
      - cpu, memory, ephemeral-storage and hugepages-SIZE, also after "requests.": the sum of their requests, with the
        overhead. An amount in a pod's own spec.resources replaces that of its containers.
      - limits.cpu, limits.memory and limits.ephemeral-storage: the same for the pods that have such a limit.
      - requests.storage: the sum over the claims of the larger of the requested and the allocated storage. The prefix
        CLASS.storageclass.storage.k8s.io/ restricts that and persistentvolumeclaims to one class.`,
    "a counting pod": `It is neither Succeeded nor Failed, and now_ms is not after its deletionTimestamp plus its
      deletionGracePeriodSeconds.`,
    "a scope": `An expression of spec.scopeSelector, or one of spec.scopes with the operator Exists. The operators are
      those of a label selector. Only these objects are within a scope:
      - Terminating: a pod with activeDeadlineSeconds. NotTerminating: any other pod.
      - BestEffort: a pod with that qosClass. NotBestEffort: any other pod.
      - PriorityClass: a pod whose priorityClassName meets the operator.
      - CrossNamespacePodAffinity: a pod with any term of pod affinity or anti-affinity that has namespaces or a
        namespaceSelector.
      - VolumeAttributesClass: a claim of which the wanted, the current or the target class meets the operator. A claim
        without any of them meets NotIn and DoesNotExist.`
  },
  states: {
    counting: {
      description: "The sync publishes the limits, and recounts the usage.",
      allows: {
        "status.written": {
          reportsUsage: {
            isOnObservedVersion: {
              requires: "event.before has the resourceVersion of the quota, so that the write overwrites no charge",
              holds: ({ quota }, { before }) => before.metadata.resourceVersion === quota.metadata.resourceVersion
            },
            hasLimits: {
              requires: "status.hard has the amounts of spec.hard",
              holds: ({ quota }, { after }) => areAlike(quota.spec.hard, after.status.hard)
            },
            hasUsage: comparing(
              "status.used has the usage of each name of spec.hard whose resource is in objects",
              (view, { after }) => wrongUsage(view, after, view.now_ms, view.now_ms)
            )
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
