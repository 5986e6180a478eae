/** Runs the user's kubectl at each of its steps, and records what a run needs to repeat them without it. */
import { Effect, type Scope } from "effect"
import type { Backend } from "#impl/http/backend.ts"
import { invalidRequest } from "#impl/http/refusals.ts"
import type { Script, Step } from "#model/events/steps.ts"
import { definitions, isDefinition } from "#model/kinds/catalogue.ts"
import type { Status } from "#model/objects/status.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { executablePath } from "#harness/processes/executable.ts"
import { temporaryDirectory, temporaryFile } from "#harness/processes/temporary-directory.ts"
import { stoppedEarly } from "#harness/run.ts"
import { isMutation } from "#harness/run/script/kubectl.ts"
import { withoutQuotedYaml, withoutSecretTexts } from "#harness/secrets/kubectl-text.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { withoutQuotedValues } from "#harness/secrets/quoted-values.ts"
import type { ClientNotes } from "#harness/external/server/client-notes.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { privateServer } from "#harness/external/server/private-server.ts"
import { causeOf, type Responses } from "#harness/scenario/kubectl/cause.ts"
import { Conversation } from "#harness/scenario/kubectl/conversation.ts"
import type { Invocation } from "#harness/scenario/kubectl/invocation.ts"
import type { PausedRun } from "#harness/scenario/kubectl/paused-run.ts"
import { checkCommittedPods } from "#harness/scenario/kubectl/pod-limit.ts"
import { omittedObjectIn } from "#harness/run/script/omitted-objects.ts"
import { resolved } from "#harness/scenario/kubectl/resolved.ts"
import { doubtOf, quoted, recordingOf, type Result } from "#harness/scenario/kubectl/result.ts"
import { startKubectl } from "#harness/scenario/kubectl/process.ts"
import type { Scenario } from "#harness/scenario.ts"
import { scenarioTime_max_h } from "#harness/files/run-limits.ts"

export type KubectlSteps = Pick<Scenario, "file" | "invocations" | "namespace" | "origins" | "secrets">

export interface RecordOptions {
  /** Receives each request with its response. */
  readonly notes?: ClientNotes | undefined
  readonly signal?: AbortSignal | undefined
}

export interface Recorded {
  readonly input: RunInput
  /** Present if a command has no result. The input then proves nothing, and must not be judged. */
  readonly undecided?: string | undefined
}

interface Setting extends RecordOptions {
  readonly release: string | undefined
  /** False if the real components answer. */
  readonly isSimulated: boolean
}

interface RecordedScript extends Pick<Recorded, "undecided"> {
  readonly script: Script
}

/** In lower case: every name by which kubectl knows the kinds that these objects define. */
const customNamesIn = (
  objects: Iterable<{ readonly apiVersion: string; readonly kind: string }>
): ReadonlyArray<string> =>
  [...objects]
    .filter(isDefinition)
    .flatMap((definition) => Object.values(Object(fieldOf(definition, "spec.names"))).flat())
    .map((name) => String(name).toLowerCase())

/** The server, and the files with which kubectl reaches it. */
interface Endpoint {
  readonly url: string
  readonly kubeconfig: string
  readonly cache: string
}

const openEndpoint = (
  run: PausedRun,
  namespace: string,
  backend: Pick<Backend, "onResponse" | "release" | "send">
): Effect.Effect<Endpoint, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const { server } = yield* privateServer({ rbac: false })
    server.serve({
      ...backend,
      resources: () => run.objects.resources(),
      committed: (resource) => run.objects.committed(resource),
      now_ms: () => run.now_ms,
      advance: () => Promise.reject(invalidRequest("in a scenario, the step advance lets time pass"))
    })
    const kubeconfig = yield* temporaryFile("kubeconfig", kubeconfigOf(server, namespace))
    return { url: server.url, kubeconfig, cache: yield* temporaryDirectory("kubectl") }
  })

/** `told` is filled while kubectl runs. */
const runCommand = (
  invocation: Invocation,
  conversation: Conversation,
  { cache, kubeconfig, url }: Endpoint,
  told: Omit<Responses, "hasRead">,
  signal: AbortSignal | undefined
): Effect.Effect<Result, BadInput> =>
  Effect.gen(function* () {
    yield* Effect.promise(() => conversation.begin())
    const kubectl = yield* startKubectl(invocation, kubeconfig, cache)
    const end = yield* Effect.promise(() => conversation.follow(kubectl, signal))
    const refusal = end === "timed out" ? (conversation.heldRefusal ?? "") : ""
    const output = kubectl.output().replaceAll(url, "https://kubernetes") + refusal
    const exit = end === "exited" ? kubectl.exit() : undefined
    const hasFailed = exit !== undefined && exit.code !== 0
    const cause = hasFailed ? causeOf(exit.code, output, { ...told, hasRead: conversation.hasRead }) : undefined
    const stdout = kubectl.stdout().replace(/\n+$/, "")
    return { end, exit, output, stdout, isOutputCut: kubectl.isOutputCut(), cause }
  }).pipe(Effect.scoped)

/** Adds the recordings to `steps`. Returns why a command has no result, if one has none. */
const recordInto = (
  steps: Array<Step>,
  run: PausedRun,
  { file, invocations, namespace, origins, secrets }: KubectlSteps,
  { isSimulated, notes, release, signal }: Setting
): Effect.Effect<string | undefined, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const placed = (id: number, message: string): string =>
      knownSecrets.mask(`${file}:${origins[id]!.line}: ${message}`)
    const badStep = (id: number, message: string): BadInput => new BadInput({ message: placed(id, message) })
    const ids = steps.map((step) => (step.type === "kubectl" ? step.id : undefined))
    // The run must stand still before the host does anything, or its speed would decide how far the run gets.
    let number = yield* Effect.promise(() => run.nextStep(signal))
    if (executablePath("kubectl") === undefined) {
      return yield* badStep(ids.find(Boolean)!, "this step needs kubectl, which is not on the PATH")
    }
    let conversation: Conversation
    let refusals: Array<Status> = []
    const endpoint = yield* openEndpoint(run, namespace, {
      onResponse: ({ status }) => void (status !== undefined && status.code >= 400 && refusals.push(status)),
      release,
      send: (_userAgent, request, onMail) => conversation.send(request, onMail)
    })
    const customNames = new Set(customNamesIn([...invocations.values()].flatMap(({ objects }) => objects)))
    const outputs = new Map<number, string>()
    const end_ms = run.now_ms + scenarioTime_max_h * 3_600_000
    for (; number !== undefined; number = yield* Effect.promise(() => run.nextStep(signal))) {
      const id = ids[number - 1]!
      const written = invocations.get(id)!
      if (!written.uses.every((step) => outputs.has(step)))
        return placed(id, "no earlier step has assigned its variable")
      const invocation = yield* Effect.try({
        try: () => resolved(written, outputs, run.objects),
        catch: (error) => badStep(id, (error as Error).message)
      })
      if (run.now_ms > end_ms) {
        return yield* badStep(id, `the steps before this one exceed ${scenarioTime_max_h}h of simulated time`)
      }
      for (const name of customNamesIn(run.objects.committed(definitions).values())) customNames.add(name)
      refusals = []
      conversation = new Conversation(run, invocation, {
        secrets,
        onResult: (request, result) => {
          knownSecrets.add([request, result])
          notes?.add(request, result)
          if (isMutation(request)) checkCommittedPods(run.objects, file, () => origins[id]!.line)
        }
      })
      const result = yield* runCommand(invocation, conversation, endpoint, { refusals, customNames }, signal)
      if (signal?.aborted === true) break
      const omitted = result.cause === "cluster" ? omittedObjectIn(refusals) : undefined
      const doubt = doubtOf(invocation, result, isSimulated) ?? omitted
      if (doubt !== undefined) return placed(id, doubt)
      if (result.cause === "command") {
        const printed = quoted(withoutQuotedYaml(result.output).trimEnd())
        return yield* badStep(id, `the cluster did not cause this failure: kubectl exited with code 1${printed}`)
      }
      const recording = recordingOf(invocation, result, run)
      steps[number - 1] = { ...invocation.step, recording }
      run.endStep(recording)
      if (invocation.step.assigns !== undefined) outputs.set(id, result.stdout)
      if (recording.failure !== undefined || !ids.slice(number).some(Boolean)) break
    }
    return signal?.aborted === true ? stoppedEarly : undefined
  })

/** A step after a failed one gets no recording. Rejects with BadInput. */
export const recordSteps = async (
  run: PausedRun,
  given: Script,
  scenario: KubectlSteps,
  setting: Setting
): Promise<RecordedScript> => {
  const steps = [...given.steps]
  const undecided = await Effect.runPromise(Effect.scoped(recordInto(steps, run, scenario, setting)))
  const script = { ...given, steps: steps.map((step) => (step.type === "kubectl" ? withoutSecretTexts(step) : step)) }
  return { script: scenario.secrets === undefined ? script : withoutQuotedValues(script, knownSecrets), undecided }
}
