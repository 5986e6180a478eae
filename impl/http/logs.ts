/**
 * The log subresource of pods: a few lines about each run of a simulated program.
 *
 * Source: pkg/registry/core/pod/strategy.go LogLocation; pkg/apis/core/validation ValidatePodLogOptions;
 * pkg/kubelet/kubelet_pods.go validateContainerLogStatus, v1.36.
 * Deviates: A container's log is derived from the pod's committed status, without a request to its node. Its times
 * therefore count from a whole second, and it ends when the exit is reported. No property sees this, because it changes
 * only a response to a read.
 */
import { invalidKind, methodNotAllowed, notFound } from "#impl/api-server/status.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import { sleepOn } from "#impl/http/simulated-host.ts"
import { keyOf } from "#model/kinds.ts"
import { type Cause, forbidden, invalidValue } from "#model/objects/causes.ts"
import type { Container, ContainerStatus, Pod } from "#model/objects/pod.ts"
import { anyPort, portsOf } from "#model/objects/programs.ts"
import { programIn } from "#model/objects/programs/generic.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"
import { microTimeOf, millisOf } from "#model/objects/time.ts"

const followEvery_ms = 100 // ASSUMED

interface Options {
  readonly follow: boolean
  readonly previous: boolean
  readonly timestamps: boolean
  readonly since_ms: number
  readonly tailLines: number
  readonly limitBytes: number
}

const sinceTimeOf = (text: string): number => {
  try {
    return millisOf(text)
  } catch {
    throw invalidRequest(`sinceTime: expected a time in RFC 3339, got ${JSON.stringify(text)}`)
  }
}

const optionsOf = ({ backend, query }: Call, pod: string): Options => {
  const flag = (name: string): boolean => !/^(0|false)$/i.test(query.get(name) ?? "false")
  const causes: Array<Cause> = []
  const integer = (name: string, min: 0 | 1): number => {
    const text = query.get(name)
    if (text === null) return Infinity
    if (!/^[+-]?\d{1,18}$/.test(text)) throw invalidRequest(`${name}: expected an integer, got ${JSON.stringify(text)}`)
    if (Number(text) < min) {
      causes.push(invalidValue(name, Number(text), `must be greater than ${min === 0 ? "or equal to " : ""}0`))
    }
    return Number(text)
  }
  const [tailLines, limitBytes] = [integer("tailLines", 0), integer("limitBytes", 1)]
  const [since_s, sinceTime] = [integer("sinceSeconds", 1), query.get("sinceTime")]
  const since_ms = sinceTime ? sinceTimeOf(sinceTime) : backend.now_ms() - since_s * 1_000
  if (sinceTime && since_s < Infinity) {
    causes.push(forbidden("[]", "at most one of `sinceTime` or `sinceSeconds` may be specified"))
  }
  if (causes.length > 0) throw new Refusal(invalidKind("PodLogOptions", "", pod, causes))
  return { follow: flag("follow"), previous: flag("previous"), timestamps: flag("timestamps"), since_ms, tailLines,
    limitBytes }
}

/** Throws Refusal. */
export const containerOf = ({ metadata, spec }: Pod, name: string | null): Container => {
  const all = [...spec.initContainers ?? [], ...spec.containers, ...spec.ephemeralContainers ?? []] as Array<Container>
  const found = name ? all.find((one) => one.name === name) : spec.containers.length === 1 && spec.containers[0]
  if (found) return found
  throw invalidRequest(name ? `container ${name} is not valid for pod ${metadata.name}`
    : `a container name must be specified for pod ${metadata.name}, choose one of: `
      + `[${all.map((one) => one.name).join(" ")}]`)
}

export const statusOf = ({ status }: Pod, container: string): ContainerStatus | undefined =>
  [...status.containerStatuses ?? [], ...status.initContainerStatuses ?? [], ...status.ephemeralContainerStatuses ?? []]
    .find(({ name }) => name === container)

const waitingTexts = new Map([
  ["ErrImagePull", "image can't be pulled"], ["ImagePullBackOff", "trying and failing to pull image"]
])

/** The ID of the run whose log is asked for. */
const runOf = (pod: Pod, container: string, previous: boolean): string => {
  const [status, subject] = [statusOf(pod, container), `container "${container}" in pod "${pod.metadata.name}"`]
  if (status === undefined) throw invalidRequest(`${subject} is not available`)
  const { containerID, lastState: { terminated: last }, state: { running, terminated, waiting } } = status
  const id = previous ? last?.containerID : running ? containerID : terminated?.containerID ?? last?.containerID
  if (id) return id
  const reason = waiting?.reason ?? ""
  throw invalidRequest(previous ? `previous terminated ${subject} not found`
    : terminated ?? last ? `${subject} is terminated`
    : `${subject} is waiting to start: ${waitingTexts.get(reason) ?? reason}`)
}

interface Log {
  readonly lines: ReadonlyArray<readonly [at_ms: number, text: string]>
  readonly isOver: boolean
}

/** The lines of a run up to `now_ms`. A later call returns the same lines first, unless the run is forgotten. */
const logOf = (rules: ProgramRules, pod: Pod | undefined, container: Container, id: string, now_ms: number): Log => {
  const status = pod && statusOf(pod, container.name)
  const end = [status?.state.terminated, status?.lastState.terminated].find((one) => one?.containerID === id)
  const startedAt = (end ?? (status?.containerID === id ? status.state.running : undefined))?.startedAt
  if (!startedAt) return { lines: [], isOver: true }
  const [started_ms, program] = [millisOf(startedAt), programIn(rules, pod!, container)]
  const finished_ms = end?.finishedAt ? millisOf(end.finishedAt) : now_ms
  const lines: Array<Log["lines"][number]> =
    [[started_ms, `started as a simulated program; the image ${container.image} does not run`]]
  const { run_ms = Infinity, start_ms = 0 } = program ?? {}
  const ports = program === undefined ? [] : portsOf(program)
  if (ports.length > 0 && start_ms < run_ms && started_ms + start_ms <= finished_ms) {
    const names = ports.map((port) => port !== anyPort ? `port ${port}` : ports.length > 1 ? "all others" : "all ports")
    lines.push([started_ms + start_ms, `listening on ${names.join(", ")}`])
  }
  if (end !== undefined) lines.push([finished_ms, `exited with code ${end.exitCode} (${end.reason})`])
  return { lines, isOver: end !== undefined }
}

/** A given text is written when the run begins. */
const withText = ({ isOver, lines }: Log, text: string | undefined): Log => {
  if (text === undefined) return { isOver, lines: lines.map(([at_ms, line]) => [at_ms, `plimsoll: ${line}`]) }
  const given = text.replace(/\n$/, "").split("\n")
  return { isOver, lines: lines.slice(0, 1).flatMap(([at_ms]) => given.map((line) => [at_ms, line] as const)) }
}

const stream = async function*(read: () => Log, options: Options, { backend, signal }: Call,
  isGiven: boolean): AsyncIterable<string> {
  const { follow, since_ms, tailLines, timestamps } = options
  let log = read()
  let [sent, left_bytes] = [Math.max(0, log.lines.length - tailLines), options.limitBytes]
  for (;;) {
    const bytes = Buffer.from(log.lines.slice(sent).filter(([at_ms]) => at_ms >= since_ms).map(([at_ms, text]) =>
      `${timestamps ? microTimeOf(at_ms).replace("Z", "000Z ") : ""}${text}\n`).join(""))
    if (bytes.length > 0) yield bytes.subarray(0, left_bytes).toString()
    left_bytes -= bytes.length
    if (!follow || log.isOver || left_bytes <= 0) return
    sent = log.lines.length
    await sleepOn(backend.host, followEvery_ms)
    if (signal.aborted) return
    log = read()
    // An exit may be reported after a line that the program did not live to write.
    if (log.isOver && !isGiven) sent = Math.min(sent, log.lines.length - 1)
  }
}

/** Returns undefined for any other path. `rules` are the cluster's `programs`. Throws Refusal. */
export const logAt = (call: Call, rules: ProgramRules = []): Promise<Reply> | undefined => {
  const { backend, method, path, query } = call
  const [, namespace, name] = /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/]+)\/log$/.exec(path) ?? []
  if (name === undefined) return undefined
  if (method !== "GET") throw new Refusal(methodNotAllowed)
  const options = optionsOf(call, name)
  const pod = backend.committed("pods").get(`${namespace}/${name}`) as Pod | undefined
  if (pod === undefined) throw new Refusal(notFound("pods", name))
  const container = containerOf(pod, query.get("container"))
  if (!pod.spec.nodeName) return Promise.resolve({ text: [] })
  const id = runOf(pod, container.name, options.previous)
  const read = (): Log => {
    const current = backend.committed("pods").get(keyOf(pod)) as Pod | undefined
    const isSame = current?.metadata.uid === pod.metadata.uid
    const log = logOf(rules, isSame ? current : undefined, container, id, backend.now_ms())
    return withText(log, backend.givenLog?.(name, container.name))
  }
  return Promise.resolve({ text: stream(read, options, call, backend.givenLog?.(name, container.name) !== undefined) })
}
