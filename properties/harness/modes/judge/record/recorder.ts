/**
 * Makes one recording: inspects the cluster, writes the header, watches every resource, and writes END when it is
 * stopped. Any error that prevents a start is reported before the file is created.
 */
import { isCustom, isOpenResource } from "#model/kinds/catalogue.ts"
import { connect, type Cluster } from "#harness/modes/judge/record/cluster.ts"
import { customNames, locateCustom } from "#harness/modes/judge/record/custom-resources.ts"
import { describeError, CannotRecord } from "#harness/modes/judge/record/errors.ts"
import { inspect, withOverrides } from "#harness/modes/judge/record/flags.ts"
import {
  collectionUrl, discover, optional, recordable, type ApiResource, type MissingResource
} from "#harness/modes/judge/record/kinds.ts"
import type { Selection } from "#harness/modes/judge/record/kubeconfig.ts"
import type { Session } from "#harness/modes/judge/record/plugin-process.ts"
import { hashContents, keepContents } from "#harness/modes/judge/record/redact.ts"
import { withTimeout } from "#harness/modes/judge/record/transport.ts"
import { Watch, type Tally } from "#harness/modes/judge/record/watch.ts"
import { Writer } from "#harness/modes/judge/record/writer.ts"
import { readinessOf, type Waiting } from "#harness/modes/judge/record/readiness.ts"

export interface Options extends Selection {
  readonly out: string
  /** Undefined means all namespaces. */
  readonly namespace?: string | undefined
  /** Plurals, "plural.group" for a custom resource, or "custom" for all of those. Empty means the default ones. */
  readonly resources: ReadonlyArray<string>
  /** Recorded besides `resources`, and named in the same way. */
  readonly also?: ReadonlyArray<string>
  /** COMPONENT.FLAG=VALUE */
  readonly flags: ReadonlyArray<string>
  readonly scenario: string
  readonly why: string
  readonly by: string
  /** Records ConfigMap data, env values and last-applied annotations unhashed. */
  readonly keepContents?: boolean
  /** Stops as soon as every resource has been listed, and adds those that a run from a snapshot needs. */
  readonly isSnapshot?: boolean
}
export interface Runtime extends Session, Waiting {
  readonly random: () => number
  /** Called once the header is written. */
  readonly started?: (progress: Progress) => void
  /** Receives each event of a watch, with the JSON of its object before any value is hashed. */
  readonly onEvent?: (resource: string, type: string, object: string) => void
}
interface Subject {
  readonly context: string
  readonly server: string
  readonly version: string
  readonly namespace: string | undefined
  readonly missing: ReadonlyArray<MissingResource>
  readonly notes: ReadonlyArray<string>
}
export interface Progress extends Subject, Pick<Options, "isSnapshot"> {
  readonly watches: ReadonlyArray<Watch>
  readonly lines: () => number
}
export interface Recorded extends Subject {
  readonly out: string
  readonly lines: number
  readonly lasted_ms: number
  readonly kinds: Readonly<Record<string, Tally>>
  /** Why the file could no longer be written. What was written before is kept. */
  readonly failed: string | undefined
  /** True if a signal has ended a snapshot before it had all its lists. */
  readonly isInterrupted?: boolean
}

const allCustom = "custom"
const builtIn = [...recordable, ...optional]
interface Selected {
  readonly builtIn: ReadonlyArray<ApiResource>
  readonly custom: ReadonlyArray<string>
}

/** Accepts a built-in resource with its group too, as kubectl does. */
const checkNames = (flag: string, given: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (given.includes("secrets")) {
    throw new CannotRecord(`${flag} secrets: Plimsoll never records Secrets; remove them from the list`)
  }
  const names =
    given.map((name) => builtIn.find(({ group, resource }) => `${resource}.${group}` === name)?.resource ?? name)
  const unknown = names.filter((name) =>
    name !== allCustom && !isOpenResource(name) && !builtIn.some(({ resource }) => resource === name))
  if (unknown.length === 0) return names
  throw new CannotRecord(`${flag} ${unknown.join(",")}: unknown resource; choose from ${
    builtIn.map(({ resource }) => resource).join(", ")}, PLURAL.GROUP for a custom resource, or ${allCustom} for all`)
}

/** A run from a snapshot reads these besides the default ones. */
const ofSnapshot = ["cronjobs", "horizontalpodautoscalers", "mutatingwebhookconfigurations",
  "replicationcontrollers", "runtimeclasses", "validatingwebhookconfigurations"]
const listedPoll_ms = 100
const snapshotFailures_max = 5 // ASSUMED: a snapshot goes without a resource that fails so often.

const selectResources = ({ also = [], isSnapshot, resources }: Options): Selected => {
  const usual = [...recordable.map(({ resource }) => resource), ...isSnapshot === true ? ofSnapshot : []]
  const names = [...resources.length === 0 ? usual
    : checkNames("--resources", resources), ...checkNames("--also", also)]
  if (names.includes(allCustom)) names.push("customresourcedefinitions")
  return { builtIn: builtIn.filter(({ resource }) => names.includes(resource)),
    custom: names.filter((name) => name === allCustom || isCustom(name)) }
}

const findResources = async (cluster: Cluster, selected: Selected, signal: AbortSignal) => {
  const names = new Set(selected.custom)
  if (names.delete(allCustom)) for (const name of await customNames(cluster, signal)) names.add(name)
  const located: Array<ApiResource | MissingResource> = []
  for (const name of names) located.push(await locateCustom(cluster, name, signal))
  const { served, missing } =
    await discover(cluster, [...selected.builtIn, ...located.filter((one) => "group" in one)], signal)
  return { served, missing: [...missing, ...located.filter((one) => "why" in one)] }
}

const inspectionTimeout_ms = 60_000 // ASSUMED: a server that takes longer for the first requests is unreachable

/** The first request also shows whether this is an API server and whether it accepts the credentials. */
const versionOf = async (cluster: Cluster, at: string, signal: AbortSignal): Promise<string> => {
  const { code, value, why } = await cluster.json<{ readonly gitVersion?: string }>("/version", signal)
  if (code === 401) throw new CannotRecord(`${at} does not accept the credentials: ${why}`)
  // A user may be allowed to watch resources without being allowed to read the version.
  if (code === 403) return ""
  if (value?.gitVersion === undefined) {
    throw new CannotRecord(`${at} is not a working API server: GET /version: ${why || "there is no gitVersion"}`)
  }
  return value.gitVersion
}

/** A namespace that does not exist yet can be recorded, but is more often a typing error. */
const namespaceNotes = async (cluster: Cluster, namespace: string | undefined, signal: AbortSignal) =>
  namespace !== undefined && (await cluster.json(`/api/v1/namespaces/${namespace}`, signal)).code === 404
    ? [`the namespace ${namespace} does not exist yet`] : []

const inspectCluster =
  async (cluster: Cluster, kinds: Selected, options: Options, stop: AbortSignal) => {
  const { context, proxy, server } = cluster
  const at = `${server} (context ${context}${proxy === undefined ? "" : `, through the proxy ${proxy}`})`
  const signal = withTimeout(stop, inspectionTimeout_ms)
  try {
    const version = await versionOf(cluster, at, signal)
    const { served, missing } = await findResources(cluster, kinds, signal)
    if (served.length === 0) {
      throw new CannotRecord(`${server} serves none of these resources: ${
        missing.map(({ resource, why }) => `${resource} (${why})`).join("; ")}`)
    }
    const inspected = await inspect(cluster, version, signal)
    const notes = [...await namespaceNotes(cluster, options.namespace, signal), ...inspected.notes]
    return { ...inspected, version, served, missing, notes }
  } catch (error) {
    if (error instanceof CannotRecord) throw error
    throw new CannotRecord(stop.aborted ? `nothing was recorded: stopped while waiting for ${at}`
      : `cannot reach ${at}: ${describeError(error)}`)
  }
}

export const record = async (options: Options, runtime: Runtime): Promise<Recorded> => {
  const { namespace, out } = options
  if (namespace !== undefined && !/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(namespace)) {
    throw new CannotRecord(`--namespace ${namespace}: expected one name of lower-case letters, digits and "-"`)
  }
  const kinds = selectResources(options)
  // Rejects a malformed --flag before a plugin prompts for a password.
  withOverrides({}, options.flags)
  const writeFailed = new AbortController()
  const listed = new AbortController()
  const signal = AbortSignal.any([runtime.stop, writeFailed.signal, listed.signal])
  const cluster = await connect(options, { ...runtime, stop: signal })
  const isSnapshot = options.isSnapshot === true
  const untilReady = isSnapshot ? readinessOf(cluster, signal, runtime) : undefined
  await untilReady?.()
  const { flags, missing, nodes, notes, served, version, versions } =
    await inspectCluster(cluster, kinds, options, signal)

  const start_ms = runtime.now()
  const writer = Writer.open(out, runtime.now, () => writeFailed.abort())
  // Version 2 adds `namespace`, which changes the meaning of every list. Version 3 adds `snapshot`.
  const wholeOrOneNamespace = namespace === undefined ? 1 : 2
  writer.header({
    recording: isSnapshot ? 3 : wholeOrOneNamespace, ...isSnapshot && { snapshot: true },
    namespace, began: new Date(start_ms).toISOString(),
    scenario: options.scenario || cluster.context, why: options.why, faults: "",
    flags: withOverrides(flags, options.flags),
    nodes, versions, by: options.by
  })
  const redact = options.keepContents === true ? keepContents : hashContents()
  const watches = served.map((kind) => new Watch(kind, {
    signal, redact, untilReady, random: runtime.random, write: (mark, object) => writer.mark(mark, object),
    onEvent: (type, object) => runtime.onEvent?.(kind.resource, type, object),
    get: (query, within) => cluster.get(collectionUrl(kind, namespace) + query, within),
    wait: (ms) => runtime.wait(ms, signal)
  }))
  const subject: Subject = { context: cluster.context, server: cluster.server, version, namespace, missing, notes }
  runtime.started?.({ ...options, ...subject, watches, lines: () => writer.lines })
  const unlisted = new Set(watches)
  const running = Promise.all(watches.map((watch) => watch.run().finally(() => unlisted.delete(watch))))
  let isInterrupted = false
  if (isSnapshot) {
    const isWaiting = ({ tally }: Watch): boolean => tally.lists === 0 && tally.failures < snapshotFailures_max
    while (!signal.aborted && [...unlisted].some(isWaiting)) await runtime.wait(listedPoll_ms, signal)
    isInterrupted = runtime.stop.aborted
    listed.abort()
  }
  await running
  await writer.mark({ type: "END" })
  await writer.end()
  return {
    out, ...subject, lines: writer.lines, lasted_ms: runtime.now() - start_ms,
    kinds: Object.fromEntries(watches.map(({ kind, tally }) => [kind.resource, tally])), failed: writer.failed,
    ...isInterrupted && { isInterrupted }
  }
}
