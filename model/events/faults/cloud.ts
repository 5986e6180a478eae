/** The cloud reclaims a machine permanently, or the provider's API fails. */
import { Schema } from "effect"
import { base, lasting } from "#model/events/faults/fields.ts"

export const cloudFaults = [
  /** The machine's host is gone, or was assigned to another customer. */
  Schema.Struct({ ...base, type: Schema.tag("machine.lose"), machine: Schema.String }),
  /** The API returns errors, throttles, executes requests without responding, or has no capacity for more machines. */
  Schema.Struct({ ...lasting, type: Schema.tag("cloud.trouble"),
    trouble: Schema.Literals(["failing", "throttling", "silent", "soldOut"]) })
] as const
