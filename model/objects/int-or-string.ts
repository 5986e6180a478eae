/**
 * A number, or a percentage of a total: "25%".
 * Source: apimachinery pkg/util/intstr GetScaledValueFromIntOrPercent, v1.36.
 */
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
