/** Checks files against the charts and properties: the work of `plimsoll judge`. */
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { inputIn } from "#harness/recordings/simulated-run.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { everything, type Need, sourceOf as needOf } from "#properties/framework/required-events.ts"
import { isChange } from "#properties/framework/history.ts"
import { type Allowance, allowancesFor, readAllowances } from "#harness/modes/judge/check/allow.ts"
import { earlyRestriction, isEarlyRun } from "#harness/modes/judge/check/early-traces.ts"
import { ExternalChecker } from "#harness/modes/judge/check/checker.ts"
import { needsHistory } from "#harness/checks/needs.ts"
import { ofStreams } from "#harness/modes/judge/check/streams.ts"
import { type Breach, timestampOf, type Verdict } from "#harness/modes/judge/check/verdict.ts"
import { newFacts, readClusterInto } from "#harness/recordings/read.ts"
import type { Accounted } from "#harness/recordings/read/account.ts"
import { UnsortedLog } from "#harness/recordings/read/formats/audit/timeline.ts"
import { parseCovers } from "#harness/recordings/read/covers-flag.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"
import { parseFlagOverride, limitsOf } from "#harness/recordings/read/flags.ts"
import { BadInputFile } from "#harness/recordings/read/observations.ts"
import type { Facts, Shortfall } from "#harness/recordings/read/facts.ts"
import { readTraceInto } from "#harness/recordings/read/formats/trace.ts"
import { type Opened, openFiles, type Source, sourceOf } from "#harness/recordings/read/source.ts"
import { displayName } from "#harness/recordings/read/resource.ts"
import { watchOrder } from "#harness/recordings/read/streams.ts"
import { storedId } from "#harness/checks/stored-id.ts"
import { type Choice, select, type Selection } from "#harness/checks/selection.ts"
import type { Header } from "#traces/format.ts"
import { notModelledId } from "#harness/checks/unmodelled-fields.ts"
import { objectComplete } from "#harness/modes/judge/check/incomplete-objects.ts"
import { laterReleaseDoubt, releaseInFlag, statedReleaseDoubt } from "#harness/options/kubernetes-flag.ts"
import { blamingIds, withoutSecondReading, withPossiblePauses } from "#harness/modes/judge/check/possible-pauses.ts"
import { TrueContents } from "#harness/modes/judge/check/true-contents.ts"
import { type FoundFields, SimulatedFields } from "#harness/modes/judge/check/simulated-fields.ts"

export interface Given extends Choice {
  readonly ahead_ms?: number
  readonly rest_ms?: number
  /** "COMPONENT.FLAG=VALUE". */
  readonly flags?: ReadonlyArray<string>
  /** The release of the cluster, such as "1.37", instead of the one that the input shows. */
  readonly kubernetes?: string | undefined
  /** What a dump was asked for: resources, "namespace/NAME" or "all-namespaces". */
  readonly covers?: ReadonlyArray<string>
  /** Show the values of ConfigMaps and `env`, instead of stand-ins. The user's properties always get them. */
  readonly keepsContents?: boolean
  /** The path of a file of accepted findings. */
  readonly allow?: string | undefined
  /** Computes the events of a trace that holds only its input. */
  readonly completeTrace?: (opened: Opened) => Promise<Opened>
  /** Called after each batch of events, with the bytes read so far and the size of all regular files. */
  readonly onProgress?: (read: number, size: number) => void
}

type Reading = Given & { readonly sortsAudit: boolean; readonly assumesPauses?: boolean }

/** With the verdict of `conclusionOf`, this is the JSON output. */
export interface Judged {
  readonly verdicts: ReadonlyArray<Verdict>
  /** The number of trace events that were checked. */
  readonly lines: number
  /** Nothing is concluded across these points. */
  readonly gaps: ReadonlyArray<{ readonly at: string; readonly why: string }>
  readonly notes: ReadonlyArray<string>
  /** The checks that could not be completed. */
  readonly undecided: ReadonlyArray<string>
  /** The first event of each chart that the model does not have. */
  readonly unknownCharts: ReadonlyArray<Breach>
  /** The account of each file's records. */
  readonly inputs: ReadonlyArray<Accounted>
  readonly incomplete: ReadonlyArray<Shortfall>
  /** What a cluster's files cover at their end. `namespaces` is absent if they cover all. */
  readonly coverage?: {
    readonly resources: ReadonlyArray<string>
    readonly namespaces?: ReadonlyArray<string>
    /** Present if a resource is covered only in those of the namespaces for which the input has a list of it. */
    readonly hasExceptions?: true
  }
  /** The Kubernetes release of a cluster, and the cases that each of its differences from 1.36 has exempted. */
  readonly release?: {
    readonly version: string
    readonly differences: Readonly<Record<string, number>>
    /** Present if only the kubelets show the release. */
    readonly isAssumed?: true
  }
  /** Why each damaged file of a directory was skipped. */
  readonly damaged: ReadonlyArray<string>
  /** The id of a violation that the trace records, and that is about the user's application. */
  readonly ofApplication?: string
  /** Present for the file of `record --snapshot`. */
  readonly isRecordedSnapshot?: true
  /** Present if --only or --skip left properties out of `verdicts`. */
  readonly isNarrowed?: true
  readonly unusedAllowances: ReadonlyArray<Allowance>
}

/** The sources that recordings, watches and audit logs can have. */
export const inRecordings: ReadonlySet<Need> = new Set<Need>(["objects", "times", "versions", "requests"])
const allProperties = [...properties, ...recordedOnly]

/** The needs that the input met in full, and the resources that it has in part. */
interface InputCoverage {
  readonly coverage?: Judged["coverage"]
  readonly metNeeds: ReadonlySet<Need>
  readonly partial: ReadonlySet<string>
  /** The id of the violation that a trace's header records. */
  readonly recorded?: string
}

const checkTrace = async (
  source: Source, facts: Facts, checker: ExternalChecker, isSimulatedRun: boolean, fields: SimulatedFields
): Promise<InputCoverage> => {
  // A simulated run records everything, so an absent event did not happen.
  const metNeeds = new Set<Need>(isSimulatedRun ? everything : ["times"])
  const { broke } = await readTraceInto(source, facts, checker, (line: Line) => {
    const { event } = line
    fields.onEvent(line)
    if (isChange(event)) metNeeds.add("objects").add(event.resource as Need)
    else metNeeds.add(needOf(event.type))
  }, (header) => {
    const input = inputIn(header)
    if (input === undefined) return
    checker.beginRun(input, header.broke !== undefined)
    fields.begin(input)
  })
  return { metNeeds, partial: new Set(), ...broke === undefined ? {} : { recorded: storedId(broke) } }
}

const checkCluster = async (
  sources: ReadonlyArray<Source>, facts: Facts, checker: ExternalChecker, options: Reading, contents?: TrueContents
): Promise<InputCoverage> => {
  const keepsContents = contents !== undefined || options.keepsContents === true
  const segments = await readClusterInto(sources, facts, contents?.observing(checker) ?? checker,
    { ...options, keepsContents })
  facts.shortfalls.push(...segments.shortfalls.values())
  for (const object of facts.unidentified) checker.addUnidentified(object)
  if (facts.audited !== undefined) {
    facts.notes.push(`requests were checked from ${timestampOf(facts.audited[0])} ` +
      `to ${timestampOf(facts.audited[1])}, the period of the audit log`)
  }
  const isPartial = (resource: string): boolean => segments.partial.has(resource) || facts.partial.has(resource)
  const { hasExceptions, namespaces, resources } = segments.coverage
  return {
    coverage: {
      resources: resources.filter((resource) => !isPartial(resource)).map(displayName),
      ...namespaces && { namespaces },
      ...hasExceptions && { hasExceptions }
    },
    metNeeds: new Set(["objects", ...facts.hasVersions ? ["versions"] : [], ...facts.hasTimes ? ["times"] : [],
      ...facts.sources, ...[...segments.resources].filter((resource) => !isPartial(resource))] as Array<Need>),
    partial: new Set([...segments.resources].filter(isPartial))
  }
}

/** A trace with a store's watches or requests is not held without a check of linearizability. */
const storeDoubts = (verdicts: ReadonlyArray<Verdict>): ReadonlyArray<string> => {
  const isOfStore = verdicts.some(({ id, times }) => (id === "etcd.watch" || id === "etcd.request") && times > 0)
  const idle = verdicts.find(({ id, times }) => id === "cluster.keys-linearizable" && times === 0)
  return isOfStore && idle !== undefined ? [`${idle.id}: the trace of a store has no completed operation`] : []
}

interface Checked {
  readonly judged: Judged
  /** The resources of which the input has only some objects. That may show only at its end. */
  readonly partial: ReadonlySet<string>
  readonly fields: FoundFields
}

const check = async (
  files: ReadonlyArray<Opened>, allowances: ReadonlyArray<Allowance>, { all, ids, isNarrowed, own }: Selection,
  options: Reading
): Promise<Checked> => {
  const facts = newFacts(parseCovers(options.covers))
  const sources = files.map((opened) => sourceOf(opened, facts))
  const used = sources.filter(({ form }) => form !== "other")
  const trace = used.find(({ form }) => form === "trace")
  if (trace !== undefined && used.length > 1) {
    throw new BadInputFile(`${trace.input.name} is a trace, which cannot be checked together with other files`)
  }
  const isSimulatedRun = trace !== undefined && /^[^\n]*"input"\s*:/.test(trace.input.head.trimStart())
  const flags = (options.flags ?? []).map(parseFlagOverride)
  const stated = releaseInFlag(options.kubernetes)
  const onBatch = (): void => options.onProgress?.(used.reduce((sum, { input }) => sum + input.bytes.read, 0),
    used.reduce((sum, { input }) => sum + input.bytes.size, 0))
  const checker = new ExternalChecker({ charts, properties: all.filter(({ id }) => ids.has(id)), allowances, onBatch,
    hasRequestsAt: (at_ms) => !facts.hasTimes || facts.audited === undefined ||
      (at_ms >= facts.audited[0] && at_ms <= facts.audited[1]),
    limits: () => limitsOf(facts.flags, flags), agents: facts.agents,
    release: () => stated ?? facts.release, assumesPauses: options.assumesPauses,
    isVerbatim: used.some(({ form }) => form === "recording"),
    ...isSimulatedRun ? { isOwn: true } : trace ? {} : { possibleSources: inRecordings },
    ...isSimulatedRun && isEarlyRun(trace.input.head) ? { restriction: earlyRestriction } : {},
    ...options.rest_ms === undefined ? {} : { rest_ms: options.rest_ms } })
  const contents = own.length === 0 || options.keepsContents === true ? undefined
    : new TrueContents(own.map(({ id }) => id))
  const fields = new SimulatedFields(allowances)
  const { coverage, metNeeds, partial, recorded } = await (trace === undefined
    ? checkCluster(sources, facts, checker, options, contents)
    : checkTrace(trace, facts, checker, isSimulatedRun, fields))
  const isSnapshot = used.every(({ form }) => form === "snapshot")
  const verdicts =
    [...checker.verdicts(metNeeds, partial), ...ofStreams(facts.streams, allowances)].map((one): Verdict =>
    isSnapshot && one.verdict === "held" && (one.times === 0 || one.kind === "eventually")
      ? { ...one, times: 0, verdict: "not judged", ...needsHistory } : one)
    .filter(({ id }) => !isNarrowed || ids.has(id))
    .map((verdict) => contents?.hiddenIn(verdict) ?? verdict)
  const isOfApplication = recorded?.startsWith("app.") === true && !ids.has(recorded)
  const isConfirmed = recorded === undefined || isOfApplication ||
    (!ids.has(recorded) && all.some(({ id }) => id === recorded)) ||
    verdicts.some(({ id, verdict }) => id === recorded && (verdict === "broken" || verdict === "allowed"))
  const unconfirmed = isConfirmed ? []
    : [`${recorded}: the trace records a violation that its events alone do not show; \`plimsoll replay\` reruns it`]
  const { cases: differences, isAssumed, shown: version } = checker.cluster
  const releaseDoubt = stated === undefined ? version && laterReleaseDoubt(version) : statedReleaseDoubt(stated)
  const judged: Judged = {
    ...version !== undefined && { release: { version, differences, ...isAssumed && { isAssumed } } },
    ...facts.isRecordedSnapshot === true && used.length === 1 && { isRecordedSnapshot: true as const },
    ...coverage && { coverage }, damaged: facts.damaged, ...isOfApplication && { ofApplication: recorded },
    verdicts, lines: checker.lines, notes: [...facts.notes, ...checker.notes],
    undecided: [...checker.undecided(metNeeds), ...unconfirmed, ...isSimulatedRun ? [] : storeDoubts(verdicts),
      ...releaseDoubt === undefined ? [] : [releaseDoubt]],
    gaps: checker.gaps.map(({ at_ms, why }) => ({ at: timestampOf(at_ms), why })),
    unknownCharts: [...checker.unknownCharts.values()], inputs: facts.accounts.map(({ accounted }) => accounted),
    incomplete: facts.shortfalls, ...isNarrowed ? { isNarrowed } : {},
    unusedAllowances: allowances.filter((allowance) => !verdicts.some(({ allowed = [], id }) =>
      allowed.some((breach) => allowancesFor(allowances, id, breach).includes(allowance))))
      .filter((allowance) => !checker.fieldDoubts.usedAllowances.has(allowance))
  }
  return { judged, partial, fields: fields.found }
}

export interface Judgement {
  readonly judged: Judged
  readonly fields: FoundFields
  /** The header of a trace, unless it is longer than the head of the file. */
  readonly header: Header | undefined
  /** Sends the same events to `sink`, without checking them. Rejects with BadInput. */
  readonly readAgain: (sink: Sink) => Promise<unknown>
}

const readAgain = (
  files: ReadonlyArray<Opened>, sink: Sink, options: Reading, partial: ReadonlySet<string>
): Promise<unknown> => {
  const facts = { ...newFacts(parseCovers(options.covers)), partial: new Set(partial) }
  const sources = files.map((opened) => sourceOf(opened, facts))
  const trace = sources.find(({ form }) => form === "trace")
  return trace ? readTraceInto(trace, facts, sink, () => {}) : readClusterInto(sources, facts, sink, options)
}

/** Like `judgeFiles`. With `keepsPipes`, a pipe too can be read again. `opened` has the paths, if they are open. */
export const judgeInput = async (
  paths: ReadonlyArray<string>,
  options: Given & { readonly keepsPipes?: boolean; readonly opened?: ReadonlyArray<Opened> }
): Promise<Judgement> => {
  const ofInput = [watchOrder.id, objectComplete.id]
  const selection = select(allProperties, options, ofInput)
  const ids = new Set([...Object.keys(charts), ...selection.all.map(({ id }) => id), ...ofInput, notModelledId])
  const allowances = options.allow === undefined ? [] : readAllowances(options.allow, ids, selection.all)
  const opened = options.opened ?? await openFiles(paths, options.keepsPipes)
  const isAlone = opened.filter(({ form }) => form !== "other").length === 1
  const complete = isAlone ? options.completeTrace : undefined
  const files = await Promise.all(opened.map((file) => complete?.(file) ?? file))
  const header = files.find(({ form }) => form === "trace")?.firstRecords[0]?.value as Header | undefined
  const judge = async (reading: Reading): Promise<Judgement> => {
    const { fields, judged, partial } = await check(files, allowances, selection, reading)
    const hasCaches = header === undefined && files.some(({ form }) => form !== "snapshot" && form !== "other")
    const blaming = hasCaches ? blamingIds(judged).filter((id) => !selection.own.some((own) => own.id === id)) : []
    const again = async (): Promise<ReadonlyArray<Verdict>> => {
      if (files.some(({ input }) => !input.isRereadable)) return withoutSecondReading(judged)
      const second = await check(files, allowances, { ...selection, ids: new Set(blaming), isNarrowed: true },
        { ...reading, assumesPauses: true })
      return second.judged.verdicts
    }
    const certain = blaming.length === 0 ? judged : withPossiblePauses(judged, await again())
    return { fields, header, judged: certain, readAgain: (sink) => readAgain(files, sink, reading, partial) }
  }
  try {
    return await judge({ ...options, sortsAudit: false })
  } catch (error) {
    if (!(error instanceof UnsortedLog) || files.some(({ input }) => !input.isRereadable)) throw error
    return judge({ ...options, sortsAudit: true })
  }
}

/** `paths` may be files, directories, glob patterns or "-". Throws BadInput. */
export const judgeFiles = async (paths: ReadonlyArray<string>, options: Given = {}): Promise<Judged> =>
  (await judgeInput(paths, options)).judged
