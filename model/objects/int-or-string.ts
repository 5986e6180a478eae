/**
 * A number, or a percentage of a total: "25%".
 * Source: apimachinery pkg/util/intstr GetScaledValueFromIntOrPercent, v1.36.
 */
import { type Causes, invalidValue, notNegative } from "#model/objects/causes.ts"
import type { Schemas } from "#model/objects/metadata.ts"

type IntOrString = Schemas["io.k8s.apimachinery.pkg.util.intstr.IntOrString"]

/** Returns 0 for undefined. A percentage is rounded down by default. */
export const scaled = (
  value: IntOrString | undefined, total: number, rounding: "down" | "up" = "down"
): number => {
  if (value === undefined) return 0
  if (typeof value === "number") return value
  const share = (Number.parseInt(value, 10) * total) / 100
  return rounding === "up" ? Math.ceil(share) : Math.floor(share)
}

const isPercent = (value: IntOrString): value is string => typeof value === "string" && /^\d+%$/.test(value)
/** The number, or the number of the percentage. */
export const numberOf = (value: IntOrString = 0): number => Number.parseInt(`${value}`, 10) || 0

export const validateAmount = (field: string, value: IntOrString = 0): Causes => typeof value === "number"
  ? notNegative(field, value)
  : isPercent(value) ? [] : [invalidValue(field, value, "a valid percent string must be a numeric string "
    + "followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')")]
export const atMost100Percent = (field: string, value: IntOrString): Causes =>
  isPercent(value) && numberOf(value) > 100 ? [invalidValue(field, value, "must not be greater than 100%")] : []
