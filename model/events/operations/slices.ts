/** Tampers with an EndpointSlice of the Service `name`. `place` is the slice's index by name, modulo their number. */
import { Schema } from "effect"
import { named } from "#model/events/operations/fields.ts"

export const sliceOperations = [
  /** Deletes the slice (in the background or foreground), or changes its endpoints, labels, manager or owner. */
  Schema.Struct({ ...named, type: Schema.tag("slice.change"), place: Schema.Number,
    what: Schema.Literals(["deletion", "foreground", "endpoints", "labels", "manager", "owner"]) })
] as const
