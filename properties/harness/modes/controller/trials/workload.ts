/** What a controller is given to do, and the script of one trial. */
import type { Script, ScriptObject, Step, Target } from "#model/events/steps.ts"
import { isCustom, isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import type { Choice } from "#harness/checks/selection.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import type { Shipped } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import { type ControllerFault, isOrdinary, needsVirtualTime } from "#harness/scenario/controller-faults.ts"
import type { Condition, Requirements } from "#harness/manifests/application/flags.ts"
import type { WorldPlan } from "#harness/manifests/world-settings.ts"

export interface VirtualTime {
  /** A step is done when the controller has no timer left that is due within this time. */
  readonly horizon_ms: number
  readonly turn_max_ms: number
}

/** A program of the user's. */
export interface Executable {
  readonly command: ReadonlyArray<string>
  /** Where in the command the arguments of a pod belong. */
  readonly argumentsAt: number
  /** True if Plimsoll built it, so that it finds a pod's files at their own paths. */
  readonly readsMounts: boolean
}

export interface Workload {
  /** Without the user's sample objects. */
  readonly application: Application
  /** The sample objects that the first step creates after those of the application. */
  readonly initial: ReadonlyArray<ScriptObject>
  /** True if Plimsoll made the steps up, so that the API server may refuse one. */
  readonly isGenerated: boolean
  /** Present if the process stands in for a pod of the manifests. */
  readonly shipped?: Shipped | undefined
  /** The families, and "KEY PATH" of the fields, that changed on a schedule in the first trials. */
  readonly scheduled?: ReadonlyArray<string>
  /** Those after the creation of the manifests. */
  readonly steps: ReadonlyArray<Step>
  readonly checks: Pick<Script, "requires" | "expectations" | "checksCluster">
  /** Those of --expect. One with a named condition applies only to the trials that have the condition. */
  readonly requirements?: Requirements
  readonly choice: Choice
  readonly executable: Executable
  /** In real time, true if the process may connect only to the simulated cluster. */
  readonly isConfined?: boolean
  /** The version from which an upgrade starts. */
  readonly older?: Executable | undefined
  /** The advisory properties that count as violations. */
  readonly enforced: ReadonlyArray<string>
  /** What the controller finds beside the API server. Default: a world that answers. */
  readonly world?: WorldPlan
  /** If present, the trial's cluster has these real components. Only on virtual time. */
  readonly kubernetes?: Kubernetes | undefined
  /** Absent in real time. */
  readonly virtual?: VirtualTime | undefined
  /** The time that the controller gets to react. In real time it is done when it has changed nothing for this long. */
  readonly quiet_ms: number
  /** In real time: whether simulated time passes at once while the controller is silent. */
  readonly skipsTime: boolean
}

const nodeLoss_ms = 60_000
const apiServerDown_ms = 2_000

/** The controller's namespace, in which an object without one probably has its references. */
export const homeOf = ({ shipped }: Workload): string => shipped?.workload.metadata.namespace ?? "default"

/** The application must serve the object's kind. */
export const targetIn = ({ objects }: Application, { apiVersion, kind, metadata }: ScriptObject): Target => {
  const { resource } = locate(apiVersion, kind, objects.filter(isDefinition))!
  return { resource, kind, namespace: metadata.namespace ?? "", name: metadata.name }
}

/** Deletes the custom objects among the initial ones, and creates them again. Empty if there are none. */
export const recreation = ({
  application,
  initial
}: Pick<Workload, "application" | "initial">): ReadonlyArray<Step> => {
  const objects = initial.filter((object) => isCustom(targetIn(application, object).resource))
  const deletions = objects.map((object): Step => ({ type: "delete", target: targetIn(application, object) }))
  return objects.length === 0 ? [] : [...deletions, { type: "apply", objects }]
}

/** The steps with which a fault of the cluster begins, just before the step that it names. */
export const stepsBefore = (fault: ControllerFault): ReadonlyArray<Step> =>
  fault.type === "lose-node"
    ? [{ type: "loseNode", node: fault.node, for_ms: nodeLoss_ms }]
    : fault.type === "kill-containers"
      ? [{ type: "killContainers", node: fault.node }]
      : fault.type !== "restart-api-server"
        ? []
        : [
            {
              type: "inject",
              fault: { type: "process.crash", process: "api-server/0", restart_ms: apiServerDown_ms, id: 0, at_ms: 0 }
            }
          ]

/** True of a step that only observes the cluster. */
export const isAssertion = (step: Step | undefined): boolean =>
  step?.type === "wait" || step?.type === "expect" || step?.type === "settle"

/** The number of the first step after this one that is no assertion. Steps count from 1. */
export const nextChange = (steps: ReadonlyArray<Step>, step: number): number | undefined => {
  const index = steps.findIndex((later, i) => i + 2 > step && !isAssertion(later))
  return index < 0 ? undefined : index + 2
}

/** False if the fault cannot be injected, or would make a step fail with any controller. */
export const fits = (fault: ControllerFault, { steps, virtual }: Workload): boolean => {
  if (needsVirtualTime(fault.type) && virtual === undefined) return false
  if ("request" in fault || fault.type === "stale-restart" || isOrdinary(fault.type)) return true
  const step = steps[fault.step - 2]
  if (isAssertion(step)) return false
  if (fault.type !== "merge-steps") return true
  const next = nextChange(steps, fault.step)
  // An object that is still terminating cannot be created again.
  return next !== undefined && !(step?.type === "delete" && steps[next - 2]!.type === "apply")
}

/** True of an assertion between two merged steps. It is left out, because the controller has not seen the change. */
export const isHidden = (steps: ReadonlyArray<Step>, faults: ReadonlyArray<ControllerFault>, step: number): boolean =>
  faults.some((fault) => fault.type === "merge-steps" && fault.step < step && step < nextChange(steps, fault.step)!)

/** The workload's steps with those of the faults, in the order in which a trial lets them begin. */
export const scriptSteps = (workload: Workload, faults: ReadonlyArray<ControllerFault>): ReadonlyArray<Step> =>
  [undefined, ...workload.steps].flatMap((step, i) => {
    if (isHidden(workload.steps, faults, i + 1)) return []
    const own = faults.filter((one) => one.step === i + 1)
    return [
      ...(step === undefined ? [] : [...own.flatMap(stepsBefore), step]),
      ...(own.some(({ type }) => type === "recreate") ? recreation(workload) : [])
    ]
  })

const conditionOfStep: Readonly<Partial<Record<Step["type"], Condition>>> = {
  restart: "rollout",
  setImage: "rollout",
  patch: "rollout",
  apply: "reapply",
  drain: "drain",
  upgrade: "drain",
  loseNode: "node",
  loseZone: "zone"
}

/** Every trial counts as "mixed". */
export const conditionsIn = (steps: ReadonlyArray<Step>): ReadonlyArray<Condition> => [
  "mixed",
  ...steps.flatMap(({ type }) => conditionOfStep[type] ?? [])
]

/** The workload of one trial: with the steps of its faults, and with the requirements that apply to it. */
export const trialWorkload = (workload: Workload, faults: ReadonlyArray<ControllerFault>): Workload => {
  const { checks, requirements = [] } = workload
  const steps = scriptSteps(workload, faults)
  const applicable = requirements.filter(({ isNamed, under }) => !isNamed || conditionsIn(steps).includes(under))
  const requires = [...new Set([...(checks.requires ?? []), ...applicable.map(({ name }) => name)])]
  return { ...workload, steps, checks: { ...checks, requires } }
}
