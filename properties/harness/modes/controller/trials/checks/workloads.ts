/** The workloads that the controller creates can start, become ready, roll out, and let a node drain. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { isValidImageName } from "#model/objects/image-name.ts"
import type { PodSpec } from "#model/objects/pod.ts"
import { problemWith, type Referenced, referencesOf } from "#model/objects/pod/references.ts"
import { missingReplicas, type Problem, unfinishedRollouts } from "#properties/application/problems.ts"
import { needsOf } from "#harness/manifests/application/needs.ts"
import { entryOf, isAtRest, objectsFor, type Transition } from "#harness/modes/controller/trials/checks/transition.ts"
import { contentOf, leavesOf, objectsOf } from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Stage } from "#harness/modes/controller/trials/stage.ts"
import type { Entry, State } from "#harness/modes/controller/trials/state.ts"
import { keyOfRef, refOfText, refText } from "#properties/framework/object-ref.ts"
import { reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { fieldOf } from "#harness/objects/demand.ts"

/** Why no pod can start, and the text in the pod template that is to blame. */
interface Obstacle {
  readonly text: string
  readonly value: string
  /** True if the value names an object that is absent. */
  readonly isAbsent?: boolean
}

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet"]
const resourceOfNeed: Readonly<Record<string, string>> = {
  ServiceAccount: "serviceaccounts",
  PersistentVolumeClaim: "persistentvolumeclaims"
}

export const createdWorkloads = (state: State): State =>
  state.filter(({ isCreated, ref }) => isCreated && workloadKinds.includes(ref.kind))

const problemsOf = (stage: Stage, find: typeof missingReplicas): ReadonlyArray<Problem> =>
  find({ state: stage.application, at_ms: stage.cluster.elapsed_ms, uncheckedServices: [] }).filter(
    (found) => found !== undefined
  )

const obstaclesOfContainers = ({ containers, initContainers = [] }: PodSpec): ReadonlyArray<Obstacle> =>
  [...initContainers, ...containers].flatMap(({ image = "", name, ports = [], readinessProbe, startupProbe }) => {
    if (!isValidImageName(image))
      return [{ text: `container ${name} has the invalid image ${JSON.stringify(image)}`, value: image }]
    return [readinessProbe, startupProbe].flatMap((probe) => {
      const port = (probe?.httpGet ?? probe?.tcpSocket)?.port
      if (typeof port !== "string" || /^\d+$/.test(port) || ports.some((declared) => declared.name === port)) return []
      return [
        { text: `a probe of container ${name} asks for the port "${port}", which it does not declare`, value: port }
      ]
    })
  })

const obstaclesOf = ({ cluster }: Stage, state: State, { ref, resource }: Entry): ReadonlyArray<Obstacle> => {
  const workload = cluster.committed(resource).get(keyOfRef(ref)) as unknown as ScriptObject | undefined
  const spec = (workload?.["spec"] as { template?: { spec?: PodSpec } } | undefined)?.template?.spec
  if (workload === undefined || spec === undefined) return []
  const namespace = ref.namespace!
  const ofReferences = referencesOf(spec).flatMap((reference): ReadonlyArray<Obstacle> => {
    const object = cluster.committed(reference.resource).get(`${namespace}/${reference.name}`)
    const text = problemWith(reference, namespace, object as Referenced | undefined)
    if (text === undefined) return []
    if (object === undefined) return [{ text, value: reference.name, isAbsent: true }]
    // A key that one of the user's objects lacks is the user's mistake.
    return state.some(({ isCreated, uid }) => isCreated && uid === object.metadata.uid)
      ? [{ text, value: reference.keys.join() }]
      : []
  })
  const ofOthers = needsOf(workload)
    .filter(
      ({ kind, metadata }) =>
        kind in resourceOfNeed && !cluster.committed(resourceOfNeed[kind]!).has(keyOfRef({ kind, ...metadata }))
    )
    .map(({ kind, metadata }) => ({
      text: `the ${kind} ${metadata.name} does not exist`,
      value: metadata.name,
      isAbsent: true
    }))
  return [...ofReferences, ...ofOthers, ...obstaclesOfContainers(spec)]
}

/** True if the user's spec gave the value, or something that does not run here may create the object. */
const isExempt = ({ after, intent }: Transition, owner: string, { isAbsent, value }: Obstacle): boolean => {
  const given = objectsOf(intent).flatMap((object) => leavesOf(contentOf(object)).map((leaf) => leaf.value))
  const { name } = refOfText(owner)
  const isGiven = (text: unknown): boolean =>
    typeof text === "string" &&
    (text === "" || value === text || (text.length > 2 && !name.includes(text) && value.includes(text)))
  if (given.some(isGiven)) return true
  if (isAbsent !== true) return false
  // An object with a fixed name is one that the controller's manual tells the user to create.
  if (!value.includes(name)) return true
  const mayCreate = ({ isCreated, ref, resource, values }: Entry): boolean => {
    if (!isCreated || workloadKinds.includes(ref.kind)) return false
    return (
      ref.kind === "Job" ||
      isCustom(resource) ||
      [...values].some(([path, all]) => path.startsWith("metadata.annotations.") && all.includes(value))
    )
  }
  return after.state.some(mayCreate)
}

/** A controller that waits for the user to create an object says so in the owner's status. */
const isAskedFor = ({ cluster, observer }: Stage, owner: string, { isAbsent, value }: Obstacle): boolean => {
  const entry = entryOf(observer.tracker.state, owner)
  if (isAbsent !== true || entry === undefined || !reportsProblem(entry)) return false
  const stored = cluster.committed(entry.resource).get(keyOfRef(entry.ref))
  return JSON.stringify(fieldOf(stored, "status") ?? "").includes(value)
}

/** The workloads of the objects that the step created or edited, and that the controller takes to be in order. */
export const workloadsToStart = (transition: Transition): State => {
  const { after, intent, ownerOf, touched } = transition
  if (after.isFailing || after.isCutOff) return []
  return createdWorkloads(after.state).filter((entry) => {
    const owner = ownerOf(entry)
    return owner !== undefined && touched.includes(owner) && intent.has(owner) && !isAtRest(transition, owner)
  })
}

export const hopelessWorkloads = (stage: Stage, transition: Transition): ReadonlyArray<Violation> => {
  const candidates = workloadsToStart(transition)
  if (candidates.length === 0) return []
  const stuck = [missingReplicas, unfinishedRollouts]
    .flatMap((find) => problemsOf(stage, find))
    .map(({ subject }) => subject)
  return candidates
    .filter(({ ref }) => stuck.includes(refText(ref)))
    .flatMap((entry) => {
      const owner = transition.ownerOf(entry)!
      const obstacle = obstaclesOf(stage, transition.after.state, entry).find(
        (found) => !isExempt(transition, owner, found) && !isAskedFor(stage, owner, found)
      )
      if (obstacle === undefined) return []
      const message = `${refText(entry.ref)} of ${owner} can never become ready: ${obstacle.text}`
      return [{ id: "operator.workload-can-start" as const, objects: objectsFor(entry, [owner]), message }]
    })
}

/** What is checked of the workloads after this step. */
export const workloadPropertyOf = (step: Step | undefined): Violation["id"] => {
  if (step?.type === "restart") return "operator.rollout-finishes"
  return step?.type === "drain" ? "operator.drain-finishes" : "operator.workload-ready"
}

const problemsAfter = (stage: Stage, step: Step | undefined): ReadonlyArray<Problem> => {
  if (step?.type !== "drain") return problemsOf(stage, step?.type === "restart" ? unfinishedRollouts : missingReplicas)
  const { message = "", subject } = stage.stepFailure ?? {}
  return subject === undefined ? [] : [{ subject, message: message.replace(`${subject}: `, "") }]
}

/** What is wrong with the controller's workloads now. */
export const workloadProblems = (stage: Stage, { after, ownerOf, step }: Transition): ReadonlyArray<Violation> =>
  problemsAfter(stage, step).flatMap(({ message, subject }) => {
    const entry = entryOf(after.state, subject)
    if (entry?.isCreated !== true) return []
    const objects = objectsFor(entry, [ownerOf(entry)])
    return [{ id: workloadPropertyOf(step), objects, message: `${subject}: ${message}` }]
  })
