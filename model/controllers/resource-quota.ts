/**
 * resource-quota: computes how much of a ResourceQuota is used. The chart is its committed lifecycle: both the
 * controller's recounts and admission's charges write to its status.
 *
 * States: absent, uncounted, open, exhausted, terminating, removed (initial: absent). The live states say whether any
 *         resource is used up.
 * Time:   none; the controller recounts at least every 5 minutes on its clock.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes.io, "Resource Quotas"; ResourceQuotaStatus in apis/core/types.go;
 *         pkg/controller/resourcequota/resource_quota_controller.go syncResourceQuota, v1.36.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { ofStatus, stages } from "#model/api-server/stages.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import { ownValue } from "#model/objects/own.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"

/** Compares quantities by value, whatever their notation. */
export const areAlike = (a: Quantities = {}, b: Quantities = {}): boolean =>
  [...Object.keys(a), ...Object.keys(b)].every((name) =>
    a[name] !== undefined && b[name] !== undefined && quantity(a[name]) === quantity(b[name]))

type Usage = "uncounted" | "open" | "exhausted"
const usageOf = ({ status: { hard = {}, used = {} } }: ResourceQuota): Usage => {
  const names = Object.keys(hard)
  return names.length === 0 || names.some((name) => ownValue(used, name) === undefined) ? "uncounted"
    : names.some((name) => quantity(used[name]!) >= quantity(hard[name]!)) ? "exhausted" : "open"
}

/** status.used lists only resources in status.hard, with non-negative amounts. */
const isSound = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(used).every(([name, amount]) => ownValue(hard, name) !== undefined && quantity(amount) >= 0)
const isFresh = ({ status }: ResourceQuota): boolean => status.hard === undefined && status.used === undefined

/** Admission only adds to status.used, and leaves status.hard unchanged. */
const isCharge = ({ status: before }: ResourceQuota, { status: now }: ResourceQuota): boolean =>
  areAlike(before.hard, now.hard) && Object.entries(now.used ?? {}).every(([name, amount]) =>
    before.used?.[name] !== undefined && quantity(amount) >= quantity(before.used[name]))
    && Object.keys(before.used ?? {}).every((name) => now.used?.[name] !== undefined)
/** The controller's recount copies spec.hard to status.hard. */
const isCount = ({ spec, status }: ResourceQuota): boolean => areAlike(spec.hard, status.hard)

const { becomes, createdAs, ends, seenAs, terms } = stages<ResourceQuota, Usage>({
  stageOf: usageOf, isFresh, isSound: [["status.used has a negative amount, or one that status.hard lacks", isSound]],
  mayBecome: ofStatus([["the status write neither publishes spec.hard nor only adds to status.used", (before, quota) =>
    isCount(quota) || isCharge(before, quota)]]),
  inWords: {
    stage: `"uncounted" if status.hard is empty or status.used lacks one of its resources. Otherwise "exhausted" if a
      resource's use has reached its limit, else "open".`,
    always: "status.used has only resources of status.hard, and no negative amount.",
    atCreation: "status.hard and status.used are absent.",
    atUpdate: `if the status changes, either status.hard equals spec.hard by value; or status.hard is unchanged, and
      status.used keeps its resources and lowers no amount.`
  }
})

const resourceQuota = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("uncounted"),
    isSeenUncounted: seenAs("uncounted"),
    isSeenOpen: seenAs("open"),
    isSeenExhausted: seenAs("exhausted"),
    isUncounted: becomes("uncounted"),
    isOpen: becomes("open"),
    isExhausted: becomes("exhausted"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "resourceQuota",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "uncounted" }, {
      isSeenUncounted: "uncounted", isSeenOpen: "open", isSeenExhausted: "exhausted", isSeenTerminating: "terminating"
    }),
    uncounted: live(
      "The controller has not counted every limited resource. Requests for those are not charged, or are rejected.",
      { isUncounted: "uncounted", isOpen: "open", isExhausted: "exhausted" }
    ),
    open: live("Usage is below the limit for every resource.", {
      isOpen: "open", isExhausted: "exhausted", isUncounted: "uncounted"
    }),
    exhausted: live("Some resource is at or above its limit. Requests that need it are rejected.", {
      isExhausted: "exhausted", isOpen: "open", isUncounted: "uncounted"
    }),
    terminating,
    removed
  }
})

export const charts = { "resource-quota.resourceQuota": resourceQuota } as const
