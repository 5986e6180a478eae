/** What a controller is given to do, and the script of one trial. */
import type { Script, ScriptObject, Step } from "#model/events/steps.ts"
import { isCustom, isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { Application } from "#properties/harness/application/prepare.ts"
import type { Choice } from "#properties/harness/check/selection.ts"
import type { ControllerFault } from "#properties/harness/scenario/controller-faults.ts"

export interface Workload {
  readonly application: Application
  /** Those after the creation of the manifests. */
  readonly steps: ReadonlyArray<Step>
  readonly checks: Pick<Script, "requires" | "expectations" | "checksCluster">
  readonly choice: Choice
  readonly command: ReadonlyArray<string>
  /** The controller is done when it has changed nothing for this long. */
  readonly quiet_ms: number
  /** Whether simulated time passes at once while the controller is silent. */
  readonly skipsTime: boolean
}

const nodeLoss_ms = 60_000
const apiServerDown_ms = 2_000

const customObjectsIn = (objects: ReadonlyArray<ScriptObject>) => objects.flatMap((object) => {
  const { kind, metadata: { name, namespace = "" } } = object
  const { resource } = locate(object.apiVersion, kind, objects.filter(isDefinition))!
  return isCustom(resource) ? [{ object, target: { resource, kind, namespace, name } }] : []
})

/** Deletes the custom objects, and creates them again. Empty if there are none. */
export const recreation = ({ objects }: Application): ReadonlyArray<Step> => {
  const custom = customObjectsIn(objects)
  return custom.length === 0 ? [] : [...custom.map(({ target }): Step => ({ type: "delete", target })),
    { type: "apply", objects: custom.map(({ object }) => object) }]
}

/** The steps with which a fault of the cluster begins, just before the step that it names. */
export const stepsBefore = (fault: ControllerFault): ReadonlyArray<Step> => fault.type === "lose-node"
  ? [{ type: "loseNode", node: fault.node, for_ms: nodeLoss_ms }]
  : fault.type === "kill-containers" ? [{ type: "killContainers", node: fault.node }]
  : fault.type !== "restart-api-server" ? [] : [{ type: "inject",
    fault: { type: "process.crash", process: "api-server/0", restart_ms: apiServerDown_ms, id: 0, at_ms: 0 } }]

/** The workload's steps with those of the faults, in the order in which a trial lets them begin. */
export const scriptSteps = (
  { application, steps }: Workload, faults: ReadonlyArray<ControllerFault>
): ReadonlyArray<Step> => [undefined, ...steps].flatMap((step, i) => {
  const own = faults.filter((one) => one.step === i + 1)
  return [...step === undefined ? [] : [...own.flatMap(stepsBefore), step],
    ...own.some(({ type }) => type === "recreate") ? recreation(application) : []]
})
