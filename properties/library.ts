/** The entry point of `import … from "plimsoll"`. docs/library.md describes it. */
import { properties as all } from "#properties/all.ts"
import type { Property } from "#properties/property.ts"

export { holds, runInput } from "#properties/harness/campaign/arbitrary.ts"
export type { Failure } from "#properties/harness/shrink.ts"
export type { RunInput } from "#properties/harness/generators/run-input.ts"
export type { Property, UserProperty } from "#properties/property.ts"

/** Every property that `plimsoll check` checks. */
export const properties: ReadonlyArray<Property> = all

/** The name of `properties` in release 0.1.0. */
export const promises: ReadonlyArray<Property> = all
