/**
 * DynamicResources: accepts only nodes on which the pod's ResourceClaims are allocated, or can be. Preemption frees no
 * device. Source: plugins/dynamicresources/dynamicresources.go, v1.36.
 */
import { normalizeScores, type Plugin, type Rejection, rejection } from "#impl/scheduler/framework.ts"
import { alternativesWeight } from "#model/limits/devices.ts"
import { deviceClaimsOf } from "#model/objects/devices.ts"

const unresolvable = (reason: string | undefined): Rejection | undefined =>
  reason === undefined ? undefined : rejection(reason, true)

const helpsAnyPod: ReadonlySet<string> = new Set([
  "nodeAdded",
  "nodeUpdated",
  "deviceClassChanged",
  "deviceSliceChanged",
  "devicesFreed"
])

export const dynamicResources: Plugin = {
  name: "DynamicResources",
  preFilter: (_pod, { deviceAttempt }) => unresolvable(deviceAttempt?.rejection),
  filter: (_pod, { deviceAttempt }) => deviceAttempt && ((node) => unresolvable(deviceAttempt.filter(node))),
  score: (_pod, feasible, { deviceAttempt }) => {
    if (deviceAttempt === undefined) return undefined
    const preferences = feasible.map((node) => deviceAttempt.preferenceFor(node))
    return preferences.some(Boolean) ? normalizeScores(preferences, false) : undefined
  },
  weight: alternativesWeight,
  queueingHint: (event, { pod }) =>
    event.kind === "deviceClaimChanged" ? deviceClaimsOf(pod).includes(event.claim) : helpsAnyPod.has(event.kind)
}
