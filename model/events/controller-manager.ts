/** Events of controller-manager. */
import { Schema } from "effect"

export const ControllerManagerEvent = [
  // Chart "controller-manager.process", entity: "kube-controller-manager".
  /** The process started. It competes for the Lease, unless it runs with --leader-elect=false. */
  Schema.Struct({ type: Schema.tag("controllerManager.started"), incarnation: Schema.Number }),
  /** The process has acquired the Lease or needs none, and starts its informers and controllers. */
  Schema.Struct({ type: Schema.tag("controllerManager.led") }),
  /** The leader started one of its controllers. */
  Schema.Struct({ type: Schema.tag("controllerManager.controllerStarted"), controller: Schema.String })
] as const
