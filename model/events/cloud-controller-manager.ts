/** Events of cloud-controller-manager. */
import { Schema } from "effect"
import { SyncFacts } from "#model/events/client.ts"
import { json } from "#model/events/json.ts"
import type { CloudAnswer, CloudCall } from "#model/objects/cloud.ts"

/** "unreachable": the call had no effect. "unknown": it may have taken effect, or may still do so. */
type NoAnswer = { readonly type: "failed"; readonly reason: "unreachable" | "unknown" }

export const CloudControllerManagerEvent = [
  // Chart "cloud-controller-manager.process", entity: "cloud-controller-manager".
  /** The process started, and competes for the Lease. */
  Schema.Struct({ type: Schema.tag("cloudManager.started") }),
  /** The process has acquired the Lease, and starts its informers and controllers. */
  Schema.Struct({ type: Schema.tag("cloudManager.led") }),
  /** The leader started one of its controllers. */
  Schema.Struct({ type: Schema.tag("cloudManager.controllerStarted"), controller: Schema.String }),

  // Chart "cloud-controller-manager.call", entity: "<incarnation>.call-<number>".
  /** The client began a call to the cloud. `sync` is the sync or the pass that made it. */
  Schema.Struct({ type: Schema.tag("cloudCall.sent"), call: json<CloudCall>(), sync: Schema.optionalKey(SyncFacts) }),
  /** The call ended, with the cloud's response or without one. */
  Schema.Struct({ type: Schema.tag("cloudCall.ended"), response: json<CloudAnswer | NoAnswer>() })
] as const
