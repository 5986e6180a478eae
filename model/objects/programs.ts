/**
 * The program that a simulated container runs. It is data, selected by the image's name and the container's arguments:
 *
 *   server (nginx, web, pause)  runs until SIGTERM, then exits after --stop-ms with --exit-code
 *   job (busybox, openb)        exits with --exit-code after --run-ms
 *   crasher                     exits with 1 after --run-ms, every time
 *   stubborn                    a server that ignores SIGTERM and ends only by SIGKILL
 *
 *   --memory-mib=N     uses N MiB of memory
 *   --leaks-mib=N      uses N MiB more every minute
 *   --fails=N          exits with 1 in its first N attempts; a crasher is a server after them
 *   --write-ms=N       writes to each mounted volume at its start, and then every N ms
 *   --port=N           listens on this port; may be repeated (default for a server or a stubborn one: 8080)
 *   --ready-ms=N       responds with 503 for the first N ms, but with 200 to /livez
 *   --answer-ms=N      takes N ms for each response
 *   --sick-after-ms=N  responds with 500 after N ms, for --sick-for-ms if that is given
 *   --hang-after-ms=N  stops responding after N ms without exiting; its kernel still accepts connections
 *
 * Exec probes and hooks can run these commands in the container:
 *
 *   get /path          requests the path from the program, and exits with 0 for a status below 400, else with 1
 *   sleep N            exits with 0 after N seconds
 *
 * These names apply unless the topology has `programs`; see programs/generic.ts.
 * Any other argument makes the program exit at once with code 2. An image with an unknown name cannot be pulled.
 * Deviates: Only the last segment of an image's name selects its program; registry, tag and digest are ignored.
 * (row predicted-programs)
 */
import { ownValue } from "#model/objects/own.ts"
import type { GivenContainer } from "#model/objects/pod.ts"
import type { Need } from "#model/objects/programs/needs.ts"
import { predict } from "#model/objects/programs/shell.ts"

export type ProgramKind = "server" | "job" | "crasher" | "stubborn"
export interface Program {
  readonly kind: ProgramKind
  readonly run_ms?: number
  readonly stop_ms?: number
  readonly exitCode?: number
  readonly fails?: number
  readonly memory_mib?: number
  readonly leaks_mib?: number
  /** Absent means the default of its kind; see `portsOf`. */
  readonly ports?: ReadonlyArray<number>
  /** These times count from the program's start, except `answer_ms`, which counts from the request. */
  readonly ready_ms?: number
  readonly answer_ms?: number
  readonly sickAfter_ms?: number
  readonly sickFor_ms?: number
  readonly hangAfter_ms?: number
  readonly write_ms?: number
  /** The program of an unknown image (programs/generic.ts), which has every command that a probe or hook runs. */
  readonly isGeneric?: true
  /** It refuses connections until this age. */
  readonly start_ms?: number
  /** It accepts connections for this long after SIGTERM. */
  readonly drain_ms?: number
  /** Its times count from when it has what it needs to start. While it lacks another need, it answers with 503. */
  readonly needs?: ReadonlyArray<Need>
  /** The paths and commands that succeed even then. */
  readonly liveChecks?: ReadonlyArray<string>
  /** The paths and commands that always fail, and those that fail from SIGTERM on. "" stands for a TCP check. */
  readonly failingChecks?: ReadonlyArray<string>
  readonly failingChecksOnShutdown?: ReadonlyArray<string>
  readonly failingPeriods?: ReadonlyArray<FailingPeriod>
  /** A job that goes on after SIGTERM, until it ends by itself or is killed. */
  readonly ignoresSigterm?: true
  /** The contents of the file at its terminationMessagePath, each from that age on. An empty one is unknown. */
  readonly messages?: ReadonlyArray<{ readonly text: string; readonly from_ms: number }>
}
/** The command of an exec probe fails between these ages of the program. */
export interface FailingPeriod {
  readonly check: string
  readonly from_ms: number
  readonly to_ms?: number
}
type Numbered = Exclude<keyof Program,
  "kind" | "ports" | "isGeneric" | "ignoresSigterm" | "messages" | "needs" | "liveChecks" | `failing${string}`>

const mib_bytes = 2 ** 20
const images: Readonly<Record<string, ProgramKind>> = {
  server: "server", nginx: "server", web: "server", pause: "server",
  job: "job", busybox: "job", openb: "job",
  crasher: "crasher", stubborn: "stubborn"
}
/**
 * The sizes of images that are large enough for the ImageLocality score. ASSUMED: from a web server to a whole runtime.
 */
const heavy_mib: Readonly<Record<string, number>> = { nginx: 180, server: 700, stubborn: 900 }
const light_mib = 16
const options: Readonly<Record<string, Numbered>> = {
  "--run-ms": "run_ms", "--stop-ms": "stop_ms", "--exit-code": "exitCode", "--fails": "fails",
  "--memory-mib": "memory_mib", "--leaks-mib": "leaks_mib", "--ready-ms": "ready_ms",
  "--answer-ms": "answer_ms", "--sick-after-ms": "sickAfter_ms", "--sick-for-ms": "sickFor_ms",
  "--hang-after-ms": "hangAfter_ms", "--write-ms": "write_ms"
}
/** The exit code for invalid arguments. Source: the shells' convention. */
const usageExitCode = 2

/** "web" of "registry.example/team/web:1@sha256:…" */
const nameOf = (image: string): string => image.slice(image.lastIndexOf("/") + 1).split(/[:@]/)[0]!
/** What the program has written to its terminationMessagePath when it ends at this age, to the millisecond. */
export const messageAt = ({ messages }: Program, age_ms: number): string | undefined =>
  messages?.findLast(({ from_ms }) => from_ms <= Math.round(age_ms))?.text || undefined
export const isMissing = (image: string): boolean => image.startsWith("missing/")

const kindOfImage = (image: string): ProgramKind | undefined =>
  isMissing(image) ? undefined : ownValue(images, nameOf(image))
export const isKnownImage = (image: string): boolean => kindOfImage(image) !== undefined
/** Adds the default tag "latest", as container runtimes do. */
export const withTag = (image: string): string =>
  image.lastIndexOf(":") <= image.lastIndexOf("/") ? `${image}:latest` : image
/** The image's size on disk, in bytes. In a cluster that runs any image, all images have the same size. */
export const sizeOfImage = (image: string, runsAnyImage = false): number =>
  ((runsAnyImage ? undefined : ownValue(heavy_mib, nameOf(image))) ?? light_mib) * mib_bytes

type Said = Pick<GivenContainer, "image" | "args">
const programCache = new Map<string, Program>()

const read = (kind: ProgramKind, args: ReadonlyArray<string>): Program => {
  const program: { -readonly [Field in keyof Program]: Program[Field] } = { kind }
  for (const arg of args) {
    const [, name = "", value = ""] = /^(--[a-z-]+)=(\d+)$/.exec(arg) ?? []
    if (name === "--port") {
      program.ports = [...program.ports ?? [], Number(value)]
      continue
    }
    const field = ownValue(options, name)
    if (field === undefined) return { kind: "job", run_ms: 0, exitCode: usageExitCode }
    program[field] = Number(value)
  }
  return program
}

/** The container's program; undefined if its image cannot be pulled. Equal inputs give the same instance. */
export const programOf = ({ image = "", args = [] }: Said): Program | undefined => {
  const kind = kindOfImage(image)
  if (kind === undefined) return undefined
  const key = `${kind} ${args.join(" ")}`
  let program = programCache.get(key)
  if (program === undefined) programCache.set(key, program = read(kind, args))
  return program
}

/** The program's behaviour in attempt number `attempt`, counted from 0. */
export const inRun = (program: Program, attempt: number): Program => {
  const { fails, ...rest } = program
  if (fails === undefined) return program
  if (attempt < fails) return { ...rest, exitCode: 1 }
  return rest.kind === "crasher" ? { ...rest, kind: "server" } : rest
}

/** The program's memory use at that age, in bytes. */
export const memoryOf = ({ leaks_mib = 0, memory_mib = 0 }: Program, age_ms: number): number =>
  (memory_mib + leaks_mib * age_ms / 60_000) * mib_bytes

/** Among a program's ports: every port on which no other container of the pod listens. */
export const anyPort = 0
const usualPorts: ReadonlyArray<number> = [8080]
const noPorts: ReadonlyArray<number> = []
/** The ports on which the program listens. */
export const portsOf = ({ kind, ports }: Program): ReadonlyArray<number> =>
  ports ?? (kind === "server" || kind === "stubborn" ? usualPorts : noPorts)

export interface ProgramAnswer {
  /** The HTTP status, or 0 for a TCP check. */
  readonly code: number
  readonly after_ms: number
}
const opened: ProgramAnswer = { code: 0, after_ms: 0 }

/**
 * The response to a request that arrives `age_ms` after the program's start; undefined if it hangs. The path "" is a
 * TCP check, which the kernel accepts whatever the program's state.
 */
export const answerOf = (program: Program, path: string, age_ms: number): ProgramAnswer | undefined => {
  if (path === "") return opened
  const { answer_ms: after_ms = 0, hangAfter_ms = Infinity, ready_ms = 0, sickAfter_ms = Infinity,
    sickFor_ms = Infinity } = program
  if (age_ms >= hangAfter_ms) return undefined
  if (age_ms >= sickAfter_ms && age_ms < sickAfter_ms + sickFor_ms) return { code: 500, after_ms }
  return { code: age_ms >= ready_ms || path === "/livez" ? 200 : 503, after_ms }
}

export interface CommandEnd {
  readonly exitCode: number
  readonly after_ms: number
}
/** Source: the shells' convention. */
const notFoundExitCode = 127

/** The result of a command that is executed in the container; undefined if it never exits. */
export const endOfCommand = (
  program: Program, command: ReadonlyArray<string>, age_ms: number, isHook = false
): CommandEnd | undefined => {
  if (program.isGeneric && !isHook) {
    const isFailing = program.failingPeriods?.some(({ check, from_ms, to_ms = Infinity }) =>
      check === command.join(" ") && from_ms <= age_ms && age_ms < to_ms)
    return { exitCode: isFailing || age_ms < (program.start_ms ?? 0) ? 1 : 0, after_ms: 0 }
  }
  const { sleep_ms } = predict(command)
  if (program.isGeneric || sleep_ms !== undefined) return { exitCode: 0, after_ms: sleep_ms ?? 0 }
  const [name, argument = ""] = command
  if (name === "sleep") return { exitCode: 0, after_ms: Number(argument) * 1000 }
  if (name !== "get") return { exitCode: notFoundExitCode, after_ms: 0 }
  const response = answerOf(program, argument, age_ms)
  return response && { exitCode: response.code < 400 ? 0 : 1, after_ms: response.after_ms }
}

/** The default image name for each kind of program. */
const defaultImages: Readonly<Record<ProgramKind, string>> =
  { server: "web", job: "job", crasher: "crasher", stubborn: "stubborn" }

/** The image and arguments of a container that runs the program. `tag` distinguishes versions. */
export const containerOf = (
  program: Program, tag = "1"
): { readonly image: string; readonly args?: ReadonlyArray<string> } => {
  const args = Object.entries(options).flatMap(([name, field]) =>
    program[field] === undefined ? [] : [`${name}=${program[field]}`])
  for (const port of program.ports ?? noPorts) args.push(`--port=${port}`)
  return { image: `${defaultImages[program.kind]}:${tag}`, ...(args.length === 0 ? {} : { args }) }
}
