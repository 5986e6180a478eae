/** Events of cloud-controller-manager. */
import { Schema } from "effect"

export const CloudControllerManagerEvent = [
  // Chart "cloud-controller-manager.process", entity: "cloud-controller-manager".
  /** The process started, and competes for the Lease. */
  Schema.Struct({ type: Schema.tag("cloudManager.started") }),
  /** The process has acquired the Lease, and starts its informers and controllers. */
  Schema.Struct({ type: Schema.tag("cloudManager.led") }),
  /** The leader started one of its controllers. */
  Schema.Struct({ type: Schema.tag("cloudManager.controllerStarted"), controller: Schema.String })
] as const
