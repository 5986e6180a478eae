/**
 * Sends the requests of a `kubectl` step. They come from its recording, or from a real kubectl that is being recorded.
 * Both take the same path through the simulator, so a recorded run has the same events as its recording had.
 */
import { Effect } from "effect"
import { isJournalled, kindOf, type Mutation, recorderOf } from "#impl/client/recorder.ts"
import { type CallResult, Transport, type WatchMail } from "#impl/client/transport.ts"
import { Journal } from "#impl/journal.ts"
import { Network, Process } from "#impl/ports.ts"
import type { Request } from "#impl/ports/api.ts"
import type { KubectlAction, KubectlRecording } from "#model/events/kubectl.ts"
import type { StepOf } from "#model/events/steps.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { Ending } from "#harness/run/script/stage.ts"

/** Every wait is a multiple of this. */
export const waitSlice_ms = 100
/**
 * The clock of real components stops only between whole milliseconds. So a step asks for each action this much later,
 * which is in another millisecond even if its machine's clock runs fast.
 */
const realPause_ms = 2
/** The script's own client runs in the same process, and counts its requests from 1. */
const firstRequestId = 1_000_000

/** Its functions are called inside the simulation, so they must neither throw nor act on the cluster. */
export interface LiveCommand {
  /** The step with this number will soon ask for its next action. */
  readonly onPause: (step: number) => void
  /** Undefined ends the step. */
  readonly nextAction: () => KubectlAction | undefined
  /** Returns the receiver of the events, if the request has opened a watch. */
  readonly onResult: (result: CallResult) => ((mail: WatchMail) => void) | undefined
  /** Is called after the last action. */
  readonly recording: () => KubectlRecording | undefined
}

export const isMutation = (request: Request): request is Mutation => !["get", "list", "watch"].includes(request.verb)

export const requestsIn = (actions: ReadonlyArray<KubectlAction>): ReadonlyArray<Request> =>
  actions.flatMap((action) => ("request" in action ? (action.request as Request) : []))

/** Undefined for a request about a collection. */
export const nameIn = (request: Request): string | undefined => {
  if ("name" in request) return request.name
  if ("object" in request) return request.object.metadata?.name
  return /^metadata\.name=([^,]+)$/.exec(String(request.fieldSelector))?.[1]
}

export const answerOf = (result: CallResult): string => {
  if (result.type === "object") return `${result.code} ${result.object.metadata.resourceVersion}`
  if (result.type === "list") return `list ${result.resourceVersion}`
  return result.type === "status" ? String(result.status.code) : result.type
}

/** Words for the phase and the conditions of an object. With `hasCounts`, also for the counts in its status. */
export const stateWords = ({ status }: { readonly status?: unknown }, hasCounts = true): ReadonlyArray<string> => {
  const { conditions, observedGeneration: _, phase, ...fields } = Object(status)
  const counts = Object.entries(fields).filter(([, value]) => hasCounts && typeof value === "number")
  const met = (Array.isArray(conditions) ? conditions : []).filter((one) => hasCounts || one?.status === "True")
  const pairs = [...(phase ? [["phase", phase]] : []), ...counts, ...met.map((one) => [one?.type, one?.status])]
  return pairs.map((pair) => pair.join("="))
}

const isAnswer = (answer: string | undefined, result: CallResult): boolean => {
  const [outcome, ...details] = answerOf(result).split(" ")
  const [expected = outcome, ...words] = answer?.split(" ") ?? []
  if (result.type === "object") details.push(...stateWords(result.object as object))
  return expected === outcome && words.every((word) => details.includes(word))
}

function* slicedActions(actions: ReadonlyArray<KubectlAction>): Generator<KubectlAction, undefined> {
  for (const action of actions) {
    if ("request" in action) yield action
    else for (let left_ms = action.wait_ms; left_ms > 0; left_ms -= waitSlice_ms) yield { wait_ms: waitSlice_ms }
  }
}

const replayOf = (recording: KubectlRecording): LiveCommand => {
  const rest = slicedActions(recording.actions)
  return {
    onPause: () => {},
    nextAction: () => rest.next().value,
    onResult: () => undefined,
    recording: () => recording
  }
}

interface Ports {
  readonly process: Process["Service"]
  readonly journal: Journal["Service"]
  readonly transport: Transport
}

export class KubectlPlayer {
  /** If it is set, a step without a recording takes its actions from it. */
  live: LiveCommand | undefined
  readonly #pause_ms: number
  #ports: Ports | undefined
  #lastId = firstRequestId

  constructor(hasRealComponents: boolean) {
    this.#pause_ms = hasRealComponents ? realPause_ms : 0
  }

  /** Must run in the script's process before the first step. */
  connect(): Effect.Effect<void, never, Journal | Network | Process> {
    return Effect.gen({ self: this }, function* () {
      const process = yield* Process
      const transport = new Transport(process, yield* Network, "api-server", "kubectl")
      this.#ports = { process, journal: yield* Journal, transport }
    })
  }

  play({ recording }: StepOf<"kubectl">, number: number): Effect.Effect<Ending> {
    // Reports count the deployment as step 1.
    const unexercised = (why: string): Ending => ({ outcome: "ok", unexercised: `step ${number + 1} (kubectl) ${why}` })
    const command = recording === undefined ? this.live : replayOf(recording)
    if (command === undefined) return Effect.succeed(unexercised("was not run"))
    return Effect.gen({ self: this }, function* () {
      const closers: Array<() => void> = []
      let isAsRecorded = true
      for (;;) {
        command.onPause(number)
        yield* this.#pause()
        const action = command.nextAction()
        if (action === undefined) break
        if ("wait_ms" in action) yield* Effect.sleep(action.wait_ms)
        else {
          const send = (): Effect.Effect<CallResult> => this.#send(action.request as Request, command, closers)
          let result = yield* send()
          for (let left_ms = action.patience_ms ?? 0; left_ms > 0; left_ms -= waitSlice_ms) {
            if (isAnswer(action.answer, result)) break
            yield* Effect.sleep(waitSlice_ms)
            result = yield* send()
          }
          isAsRecorded &&= isAnswer(action.answer, result)
        }
      }
      for (const close of closers) close()
      if (!isAsRecorded) return unexercised("got other responses than the recorded kubectl, so its result is unknown")
      const { failure, subject } = command.recording() ?? {}
      if (failure === undefined) return { outcome: "ok" }
      return { outcome: "failed", message: failure, ...(subject && { subject }) }
    })
  }

  #pause(): Effect.Effect<void> {
    const { process } = this.#ports!
    const mailbox = process.mailbox<void>()
    process.after(this.#pause_ms, () => mailbox.send())
    return mailbox.take
  }

  /** It never repeats a request, because kubectl decides that. A watch adds its end to `closers`. */
  #send(request: Request, command: LiveCommand, closers: Array<() => void>): Effect.Effect<CallResult> {
    const { journal, process, transport } = this.#ports!
    const id = ++this.#lastId
    const isRecorded = isMutation(request) && isJournalled(request)
    const recorder = isRecorded
      ? recorderOf(journal, `${process.incarnation}.${id}`, request, requestTimeout_ms)
      : undefined
    const mailbox = request.verb === "watch" ? transport.openWatch(id) : undefined
    const options = { timeout_ms: requestTimeout_ms, onSent: recorder?.sent }
    return Effect.map(transport.call(id, request, kindOf(request), options), (result) => {
      recorder?.ended(result)
      const onMail = command.onResult(result)
      if (mailbox === undefined) return result
      closers.push(() => {
        transport.cancelWatch(id)
        mailbox.send("closed")
      })
      const forward: Effect.Effect<void> = Effect.flatMap(mailbox.take, (mail) => {
        onMail?.(mail)
        return mail === "closed" ? Effect.void : forward
      })
      if (result.type === "watching") process.fork(forward)
      return result
    })
  }
}
