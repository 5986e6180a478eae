/**
 * Adapts the recordings of `kubectl` steps to another version of the simulator. That version has other revisions and
 * UIDs, and takes a little more or less time. So a command keeps its result if its writes and its last read of each
 * object have the same outcome, and if the objects that it waited for reach the state that the trace shows.
 */
import type { Request } from "#impl/ports/api.ts"
import type { Line } from "#model/events.ts"
import type { KubectlAction, KubectlRecording } from "#model/events/kubectl.ts"
import type { StepOf } from "#model/events/steps.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { isMutation, nameIn, requestsIn, stateWords } from "#harness/run/script/kubectl.ts"

const patience_ms = 30_000 // ASSUMED: how much later another version may reach the same state.

/** A reference to another object, which has a `kind` and a `name`, needs its UID. */
const withoutPreconditions = (request: Request): Request =>
  JSON.parse(JSON.stringify(request), function (this: object, key, value: unknown) {
    const isReference = "kind" in this && "name" in this
    return (key === "resourceVersion" || key === "uid") && !isReference ? undefined : value
  }) as Request

const keyOf = (resource: string, namespace = "", name = ""): string => `${resource}/${namespace}/${name}`
const targetOf = (request: Request): string => keyOf(request.resource, request.namespace, nameIn(request))

const adapted = (action: KubectlAction, index: number, all: ReadonlyArray<KubectlAction>): KubectlAction => {
  if (!("request" in action)) return action
  const recorded = action.request as Request
  const [outcome] = action.answer?.split(" ") ?? []
  const request = outcome === "409" ? recorded : withoutPreconditions(recorded)
  const isReadAgain = (): boolean =>
    requestsIn(all.slice(index + 1)).some((later) => later.verb === "get" && targetOf(later) === targetOf(recorded))
  if (outcome === undefined || (!isMutation(recorded) && isReadAgain())) return { request }
  return { request, answer: outcome, ...(recorded.verb === "get" && { patience_ms }) }
}

/** One read of each object that the command has watched or, if it has failed, has read by its name. */
const finalReads = (
  command: string,
  { actions, failure }: KubectlRecording,
  objects: ReadonlyMap<string, object>
): ReadonlyArray<KubectlAction> => {
  const verbs = failure === undefined ? ["watch"] : ["watch", "get"]
  const reads = requestsIn(actions).filter((request) => verbs.includes(request.verb) && nameIn(request) !== undefined)
  // Any other command may end while the counts still change.
  const hasCounts = failure !== undefined || /\brollout status\b/.test(command)
  return [...new Map(reads.map((read) => [targetOf(read), read])).values()].map((read) => {
    const { namespace = "", resource, user } = read
    const name = nameIn(read)!
    const object = objects.get(targetOf(read))
    const answer = object === undefined ? "404" : ["200", ...stateWords(object, hasCounts)].join(" ")
    return { request: { verb: "get", resource, namespace, name, user }, answer, patience_ms }
  })
}

/** `lines` are the events of the trace, if it has any. Returns an input without recordings as it is. */
export const forAnotherSimulator = (input: RunInput, lines: ReadonlyArray<Line>): RunInput => {
  const { script } = input
  if (script?.steps.some((step) => step.type === "kubectl") !== true || input.external !== undefined) return input
  const objects = new Map<string, object>()
  const added = new Map<number, ReadonlyArray<KubectlAction>>()
  for (const { entity, event } of lines) {
    if (event.type === "object.created" || event.type === "object.updated" || event.type === "object.deleted") {
      const key = keyOf(event.resource, event.object.metadata.namespace, event.object.metadata.name)
      if (event.type === "object.deleted") objects.delete(key)
      else objects.set(key, event.object)
    }
    const index = Number(entity) - 1
    const step = event.type === "step.ended" ? script.steps[index] : undefined
    if (step?.type === "kubectl" && step.recording) added.set(index, finalReads(step.command, step.recording, objects))
  }
  const withActions = (step: StepOf<"kubectl">, recording: KubectlRecording, index: number): StepOf<"kubectl"> => ({
    ...step,
    recording: { ...recording, actions: [...recording.actions.map(adapted), ...(added.get(index) ?? [])] }
  })
  const steps = script.steps.map((step, index) =>
    step.type === "kubectl" && step.recording ? withActions(step, step.recording, index) : step
  )
  return { ...input, script: { ...script, steps } }
}
