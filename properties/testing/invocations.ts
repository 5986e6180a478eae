/**
 * A command line for each mode and verdict, and a function that runs one. They read the files of release 0.2.0, in
 * which every value of a Secret starts with "canary-".
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { cpSync } from "node:fs"
import { verdictCommands } from "#harness/cli/verdict-commands.ts"
import { packageFile } from "#harness/package-files.ts"
import { type Ended, inProcess, launcher, newDirectory } from "#properties/testing/cli.ts"

export interface Invocation {
  readonly name: string
  readonly args: ReadonlyArray<string>
  /** The words after "--". */
  readonly command?: ReadonlyArray<string>
  /** The process receives SIGINT when it has printed this text. */
  readonly interruptAfter?: string
}

export interface Invoked extends Ended {
  /** The working directory. A command that has --out writes to plimsoll-out in it. */
  readonly directory: string
}

export const fixtures: string = packageFile("traces/fixtures/releases/f586f01a")

const invocation = (name: string, line: string, more: Partial<Invocation> = {}): Invocation => ({
  name,
  args: line.split(" "),
  ...more
})
const withFile = (name: string, line: string, file: string): Invocation => ({
  name,
  args: [...line.split(" "), packageFile(file)]
})
const running = (...command: ReadonlyArray<string>): Partial<Invocation> => ({ command })

const check = "check --seed 1 --jobs 1 --shrink-seconds 0"
const campaign = `${check} --runs 1 --no-examples`
const openb = "check --seed 1 --shrink-seconds 0 --nodes nodes.csv --pods pods.csv"
const manifests = `${check} --runs 1 -f app.yaml --cluster cluster.yaml`
const controller = "check --seed 1 --shrink-seconds 0 --runs 1 --quiet-seconds 1 -f widget.yaml"
/** A suite that --minutes cuts short is inconclusive, so these flags leave out all of its cases. */
const noCases = "--about preemption --skip-group preemption"
const component = `check --seed 1 --runs 1 --minutes 0.2 --without scheduler ${noCases}`
const serve = "serve -f app.yaml -f widget.yaml --cluster cluster.yaml"
const noNode = "--properties no-node.expectations.yaml"
const noSecret = "--properties violated.expectations.yaml"

const client = { ...running(process.execPath, "controller.cjs"), interruptAfter: "reconciled" }
const scheduler = running("kube-scheduler", "--kubeconfig", "{kubeconfig}", "--secure-port=0")
const suite = running(process.execPath, packageFile("properties/testing/envtest-suite.ts"), "write")

export const invocations: ReadonlyArray<Invocation> = [
  invocation("campaign held", campaign),
  // In this area an operation precedes the violation, so that the JSON has a count under `operations`.
  invocation("campaign violated", `${campaign} --about jobs ${noNode}`),
  invocation("bug violated", "check --bug API-01 --jobs 1 --shrink-seconds 0"),
  invocation("bug inconclusive", `${campaign} --bug RAFT-05`),
  invocation("openb held", openb),
  invocation("openb violated", `${openb} ${noNode}`),
  invocation("manifests held", `${manifests} --properties held.expectations.yaml --expect available:rollout`),
  invocation("manifests violated", `${manifests} -f blocking-budget.yaml`),
  invocation("controller held", controller, running(process.execPath, "controller.cjs")),
  invocation("controller violated", controller, running(process.execPath, "controller.cjs", "exit")),
  invocation("component held", component, scheduler),
  invocation("component violated", `${component} ${noNode} --fail-fast`, scheduler),
  invocation("crash-each-write held", "check --crash-each-write job --jobs 1 --input written/bug.json"),
  invocation("merge held", "merge written/held"),
  invocation("merge violated", `merge written/violated --shrink-seconds 0 ${noNode}`),
  invocation("scenario held", "run held.scenario.yaml"),
  invocation("scenario violated", "run violated.scenario.yaml"),
  invocation("serve held", serve, client),
  invocation("serve violated", `${serve} ${noSecret}`, client),
  invocation("envtest held", "envtest", suite),
  invocation("envtest violated", "envtest --properties no-service.expectations.yaml", suite),
  withFile("replay same", "replay", "traces/golden.ndjson"),
  invocation("replay violation", "replay written/violation.ndjson.gz --to plimsoll-out/trace.ndjson"),
  invocation("replay request log", "replay written/session.requests.ndjson.gz --to plimsoll-out/trace.ndjson"),
  invocation("judge held", "judge recording.ndjson.gz"),
  invocation("judge violated", `judge recording.ndjson.gz ${noNode}`),
  invocation("judge trace held", "judge written/session.ndjson.gz"),
  invocation("judge trace violated", `judge written/session.ndjson.gz ${noSecret}`),
  invocation("history held", "judge --history held.edn"),
  invocation("history violated", "judge --history violated.edn"),
  invocation("model-check held", "model-check --scope machine-power"),
  withFile("model-check violated", "model-check --file", "examples/scope/lock.ts")
]

export const givesVerdict = ({ args }: Invocation): boolean => verdictCommands.some(({ name }) => args[0] === name)

const inDirectory = async (directory: string, args: ReadonlyArray<string>): Promise<Ended> => {
  const previous = process.cwd()
  process.chdir(directory)
  try {
    return await inProcess(...args)
  } finally {
    process.chdir(previous)
  }
}

export const inNewProcess = async (
  cwd: string,
  args: ReadonlyArray<string>,
  interruptAfter?: string
): Promise<Ended> => {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, FORCE_COLOR: "0" } })
  const printed = { stdout: "", stderr: "" }
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].setEncoding("utf8").on("data", (text: string) => {
      printed[stream] += text
      if (interruptAfter !== undefined && !child.killed && printed[stream].includes(interruptAfter)) {
        child.kill("SIGINT")
      }
    })
  }
  const [status] = (await once(child, "close")) as [number | null]
  return { status, ...printed }
}

/**
 * Runs an invocation with more flags, in a new copy of the fixtures. One without a command runs in this process, so
 * such calls must not overlap.
 */
export const invoke = async (
  { args, command, interruptAfter }: Invocation,
  flags: ReadonlyArray<string> = []
): Promise<Invoked> => {
  const directory = newDirectory()
  cpSync(fixtures, directory, { recursive: true })
  const words = [...args, ...flags, ...(command === undefined ? [] : ["--", ...command])]
  const ended =
    command === undefined
      ? await inDirectory(directory, words)
      : await inNewProcess(directory, [launcher, ...words], interruptAfter)
  return { ...ended, directory }
}
