/** Events of cloud-controller-manager. */
import { Schema } from "effect"

export const CloudControllerManagerEvent = [
  // Chart "cloud-controller-manager.process", entity: "cloud-controller-manager".
  Schema.Struct({ type: Schema.tag("cloudManager.started") }),
  /** The process has acquired the Lease, and starts its informers and controllers. */
  Schema.Struct({ type: Schema.tag("cloudManager.led") }),
  Schema.Struct({ type: Schema.tag("cloudManager.controllerStarted"), controller: Schema.String })
] as const
