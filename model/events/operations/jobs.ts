/** Creates, scales, suspends, resumes or deletes a Job. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { named } from "#model/events/operations/fields.ts"
import type { GivenJob } from "#model/objects/job.ts"

type GivenJobSpec = NonNullable<GivenJob["spec"]>

export const jobOperations = [
  Schema.Struct({ ...named, type: Schema.tag("job.create"), spec: json<GivenJobSpec>() }),
  /** For an Indexed Job this sets `completions` too. */
  Schema.Struct({ ...named, type: Schema.tag("job.scale"), parallelism: Schema.Number }),
  Schema.Struct({ ...named, type: Schema.tag("job.suspend"), suspend: Schema.Boolean }),
  Schema.Struct({ ...named, type: Schema.tag("job.delete"),
    policy: Schema.Literals(["Background", "Foreground", "Orphan"]) })
] as const
