/** Creates or recreates a pod. */
import { Schema } from "effect"
import { held, named, PodSpec } from "#model/events/operations/fields.ts"

export const podCreations = [
  Schema.Struct({ ...named, type: Schema.tag("pod.create"), spec: PodSpec, held }),
  /** Deletes the pod, waits until it is gone, and creates one of the same name. */
  Schema.Struct({ ...named, type: Schema.tag("pod.recreate"), spec: PodSpec })
] as const
