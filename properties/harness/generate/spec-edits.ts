/**
 * The changes of a spec for which there is no other operation: the fields that the rules read and a user may change.
 * Each has its bounds, its absence, and durations on both sides of the deadlines, which are 5 to 20 s.
 */
import * as fc from "fast-check"

type Spec = Readonly<Record<string, unknown>>

/** Null removes the field. */
const each = (field: string, values: ReadonlyArray<unknown>): ReadonlyArray<Spec> =>
  values.map((value) => ({ [field]: value }))

const ofAvailability = each("minReadySeconds", [0, 1, 12, 45])
const ofHistory = each("revisionHistoryLimit", [0, 1, 10])

const byResource: Readonly<Record<string, ReadonlyArray<Spec>>> = {
  replicasets: ofAvailability,
  statefulsets: [...ofAvailability, ...each("updateStrategy", [{ type: "OnDelete", rollingUpdate: null }])],
  daemonsets: [...ofAvailability, ...ofHistory],
  deployments: [
    ...ofAvailability,
    ...ofHistory,
    ...each("progressDeadlineSeconds", [15, 50, 600]),
    { strategy: { type: "Recreate", rollingUpdate: null } },
    { strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }
  ],
  jobs: [
    ...each("activeDeadlineSeconds", [1, 30, 200, null]),
    ...each("ttlSecondsAfterFinished", [0, 40, null]),
    ...each("backoffLimit", [0, 2])
  ],
  cronjobs: [
    ...each("startingDeadlineSeconds", [10, 100, null]),
    ...each("successfulJobsHistoryLimit", [0, 3]),
    ...each("concurrencyPolicy", ["Forbid", "Replace"])
  ],
  horizontalpodautoscalers: [...each("minReplicas", [1, 3]), ...each("maxReplicas", [3, 5])],
  poddisruptionbudgets: [
    ...[0, 1, 2].map((maxUnavailable) => ({ maxUnavailable, minAvailable: null })),
    ...[0, "100%"].map((minAvailable) => ({ maxUnavailable: null, minAvailable }))
  ],
  services: [
    { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 10 } } },
    { sessionAffinity: "None", sessionAffinityConfig: null }
  ],
  resourcequotas: each("hard", [{ "count/configmaps": "20" }, { "count/configmaps": null }])
}

/** Undefined if the resource has no such field. */
export const specEdit = (resource: string): fc.Arbitrary<Spec> | undefined =>
  byResource[resource] && fc.constantFrom(...byResource[resource])

/** A name of the greatest length for which the kind's controller can name its pods and label them. */
export const longName = (prefix: string, length: number): string => `${prefix}-`.padEnd(length, "x")
