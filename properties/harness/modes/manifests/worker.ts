/** Performs the runs of `check -f`, in this process or in child processes, and writes their traces. */
import { type ChildProcess, spawn } from "node:child_process"
import type { Line } from "#model/events.ts"
import type { Task } from "#properties/harness/application.ts"
import { hasSecret } from "#properties/harness/application/objects.ts"
import type { Application } from "#properties/harness/application/prepare.ts"
import { runInputFor } from "#properties/harness/application/run-input.ts"
import { type Outcome, runTrial } from "#properties/harness/application/trial.ts"
import type { Choice } from "#properties/harness/check/selection.ts"
import { headerOf, traceOf } from "#properties/harness/modes/checks.ts"
import { inputTraceOf } from "#properties/harness/modes/input-trace.ts"
import { BadInput, writeText } from "#properties/harness/report/outcome.ts"
import { type ChoiceFlags, loadChoice } from "#properties/harness/modes/user-properties.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import type { Broken } from "#properties/harness/run.ts"
import { pinned } from "#properties/harness/shrink/counterexample.ts"
import { make as makeRecorder } from "#traces/recorder.ts"

export interface Setup {
  readonly application: Application
  readonly checksCluster: boolean
  readonly selected: ChoiceFlags
}
export interface Runner {
  readonly run: (task: Task) => Promise<Outcome>
  readonly close: () => void
}
type Reply = { readonly outcome: Outcome } | { readonly error: string; readonly isBadInput: boolean }

/** Writes the events up to the violation, where a replay ends too. */
export const writeTrace = (
  file: string, why: string, input: RunInput, lines: ReadonlyArray<Line>, broken: Broken | undefined
): void => {
  const recorder = makeRecorder()
  for (const line of lines.slice(0, (broken?.line?.seq ?? Infinity) + 1)) recorder.line(line)
  writeText(file, traceOf(recorder, broken === undefined ? input : pinned(input, broken), broken, { why }),
    hasSecret(input.script!.objects, input.script!.steps))
}

/** The same without the events: a campaign measures many disruptions, and few of their traces are read. */
const writeInputTrace: typeof writeTrace = (file, why, input, lines, broken) => {
  const header = headerOf(broken === undefined ? input : pinned(input, broken), broken, { why })
  writeText(file, inputTraceOf(header, lines.slice(0, (broken?.line?.seq ?? Infinity) + 1)),
    hasSecret(input.script!.objects, input.script!.steps))
}

const perform = (setup: Setup, choice: Choice, task: Task): Outcome => {
  const { application, checksCluster } = setup
  const { measuring, only, requires = [], seed, steps, trace } = task
  const input = runInputFor(application, steps, seed,
    { ...requires.length > 0 && { requires }, ...checksCluster && { checksCluster } })
  const lines: Array<Line> = []
  const outcome = runTrial(input, { measuring: measuring?.length === 0 ? undefined : measuring,
    record: trace && ((line) => void lines.push(line)),
    choice: only === undefined ? choice : { ...choice, only: [only], skip: [] } })
  const first = outcome.violations.find(({ broken }) => !measuring?.some((name) => `app.${name}` === broken.id))
  const write = measuring === undefined ? writeTrace : writeInputTrace
  // A trace ends at its violation, and a measuring run goes on after it.
  if (first !== undefined && measuring !== undefined && measuring.length > 0) perform(setup, choice,
    { seed, steps, measuring: [], ...trace && { trace } })
  else if (trace !== undefined) write(trace.file, trace.why, input, lines, first?.broken)
  return outcome
}

const inThisProcess = (setup: Setup, choice: Choice): Runner => ({
  // Signals are handled between two runs.
  run: (task) => new Promise((resolve) => setImmediate(resolve)).then(() => perform(setup, choice, task)),
  close: () => {}
})

/** Half of what a campaign's workers have, so that two workers and their parent stay below 1 GB. */
const youngGeneration = "--max-semi-space-size=32"

const inChildren = (setup: Setup, jobs: number): Runner => {
  const children = Array.from({ length: jobs }, () => spawn(process.execPath,
    [...process.execArgv, youngGeneration, process.argv[1]!, "check", "--worker", "manifests"],
    { stdio: ["ignore", "inherit", "inherit", "ipc"], serialization: "advanced" }))
  // A message that arrives before the child listens is lost, so the child speaks first.
  const ready = new Map(children.map((child) => [child, new Promise((resolve) =>
    child.once("message", () => resolve(child.send(setup))).once("exit", resolve))]))
  const idle = [...children]
  const ask = (child: ChildProcess, task: Task): Promise<Reply> => new Promise((resolve) => {
    const onExit = (): void => resolve({ error: "a worker ended before its run did", isBadInput: false })
    child.once("exit", onExit).once("message", (reply: Reply) => {
      child.off("exit", onExit)
      resolve(reply)
    }).send(task, (error) => error && onExit())
  })
  return {
    run: async (task) => {
      const child = idle.shift()!
      await ready.get(child)
      const reply = await ask(child, task)
      idle.unshift(child)
      if ("outcome" in reply) return reply.outcome
      throw reply.isBadInput ? new BadInput({ message: reply.error }) : new Error(reply.error)
    },
    close: () => children.forEach((child) => child.kill("SIGKILL"))
  }
}

/** At most `jobs` runs may be open at one time. */
export const runnerOf = (setup: Setup, choice: Choice, jobs: number): Runner =>
  jobs === 1 ? inThisProcess(setup, choice) : inChildren(setup, jobs)

/** The child's side. It resolves when its parent is gone. */
export const serveParent = (): Promise<void> => new Promise((resolve) => {
  let started: Promise<readonly [Setup, Choice]> | undefined
  // Ctrl-C reaches the whole process group, and the parent still needs its workers to write traces.
  process.on("SIGINT", () => {}).on("disconnect", resolve).on("message", (message: Setup | Task) => {
    if ("application" in message) started = loadChoice(message.selected).then((choice) => [message, choice])
    else {
      void started!.then(([setup, choice]): Reply => ({ outcome: perform(setup, choice, message) }))
        .catch((error: Error): Reply => error instanceof BadInput ? { error: error.message, isBadInput: true }
          : { error: error.stack ?? error.message, isBadInput: false })
        .then((reply) => process.send?.(reply, () => {}))
    }
  })
  if (process.connected) process.send?.("ready")
  else resolve()
})
