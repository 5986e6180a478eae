/** The numbered steps of the components: what an implementation does, in order. */
import { specifiedControllers } from "#model/controllers/registry.ts"
import { apiServerSteps } from "#model/steps/api-server.ts"
import { cloudNodeSteps } from "#model/steps/cloud-node.ts"
import { cloudNodeLifecycleSteps } from "#model/steps/cloud-node-lifecycle.ts"
import { commonSteps } from "#model/steps/all-components.ts"
import { containerRuntimeSteps } from "#model/steps/container-runtime.ts"
import { etcdSteps } from "#model/steps/etcd.ts"
import { hardwareSteps } from "#model/steps/hardware.ts"
import { kubeProxySteps } from "#model/steps/kube-proxy.ts"
import { kubeletSteps } from "#model/steps/kubelet.ts"
import { nodeGroupSteps } from "#model/steps/node-group.ts"
import { routeSteps } from "#model/steps/route.ts"
import { schedulerSteps } from "#model/steps/scheduler.ts"
import { serviceSteps } from "#model/steps/service.ts"
import type { DefinedSteps, Steps } from "#model/steps/step.ts"

/** The components outside the controller manager. */
const others = {
  "api-server": apiServerSteps,
  "cloud-node": cloudNodeSteps,
  "cloud-node-lifecycle": cloudNodeLifecycleSteps,
  common: commonSteps,
  "container-runtime": containerRuntimeSteps,
  etcd: etcdSteps,
  hardware: hardwareSteps,
  "kube-proxy": kubeProxySteps,
  kubelet: kubeletSteps,
  "node-group": nodeGroupSteps,
  route: routeSteps,
  scheduler: schedulerSteps,
  service: serviceSteps
}

const tables: ReadonlyArray<readonly [string, Steps]> = [
  ...Object.entries(others),
  ...Object.entries(specifiedControllers).map(([name, { steps }]) => [name, steps] as const)
]

/** By the name of a component, in alphabetical order. "common" has the steps that all components share. */
export const stepsByComponent: Readonly<Record<string, Steps>> = Object.fromEntries(
  tables.toSorted(([a], [b]) => (a < b ? -1 : 1))
)

type ValueOf<Table> = Table[keyof Table]
type IdsOf<Table> = Table extends DefinedSteps<infer Id> ? Id : never

/** "STEP/NAME", such as "sa.create/missing". */
export type RequirementId = IdsOf<ValueOf<typeof others> | ValueOf<typeof specifiedControllers>["steps"]>
