/** Creates, scales, updates, pauses, resumes or deletes a Deployment. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import { cascade, named, PodSpec } from "#model/events/operations/fields.ts"
import type { GivenDeployment } from "#model/objects/deployment.ts"

type Strategy = NonNullable<NonNullable<GivenDeployment["spec"]>["strategy"]>

export const deploymentOperations = [
  Schema.Struct({ ...named, type: Schema.tag("deployment.create"), replicas: Schema.Number, template: PodSpec,
    strategy: Schema.optionalKey(json<Strategy>()), minReadySeconds: Schema.optionalKey(Schema.Number),
    progressDeadlineSeconds: Schema.optionalKey(Schema.Number),
    revisionHistoryLimit: Schema.optionalKey(Schema.Number) }),
  Schema.Struct({ ...named, type: Schema.tag("deployment.scale"), replicas: Schema.Number }),
  Schema.Struct({ ...named, type: Schema.tag("deployment.update"), template: PodSpec }),
  Schema.Struct({ ...named, type: Schema.tag("deployment.pause"), paused: Schema.Boolean }),
  /** Creates a ReplicaSet that looks like one of the Deployment's own. */
  Schema.Struct({ ...named, type: Schema.tag("deployment.imitate"), replicas: Schema.Number }),
  Schema.Struct({ ...named, type: Schema.tag("deployment.delete"), policy: cascade })
] as const
