/**
 * Checks external events against charts and properties, one gap-free segment after the other. Nothing is concluded
 * across a gap: each segment begins with an initial observation of every object. Deadlines are checked at the end of
 * the input, and `eventually` properties if the cluster was quiescent then.
 */
import type { AnyStateMachine } from "xstate"
import type { Line } from "#model/events.ts"
import { chartOf } from "#model/observed.ts"
import { properties as builtIn } from "#properties/kubernetes/all.ts"
import { endsQuiescence } from "#harness/checks/ends-quiescence.ts"
import {
  awaitsQuiescence, clockOffset_ms, isSession, RunLiveness, UsersChecks
} from "#harness/recordings/simulated-run.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { Replacement } from "#harness/checks/replacement.ts"
import { replacedIn, type RunInput } from "#harness/generate/run-input.ts"
import { UncheckedWrites } from "#harness/modes/judge/check/unchecked-writes.ts"
import type { Unidentified } from "#harness/recordings/read/facts.ts"
import { IncompleteObjects } from "#harness/modes/judge/check/incomplete-objects.ts"
import { conditionId } from "#properties/framework/specification/waived-conditions.ts"
import { externalOnly, isCheckable, propertiesOf } from "#properties/kubernetes/replaced.ts"
import { isSource, type Need, needsOf } from "#properties/framework/required-events.ts"
import { isChange } from "#properties/framework/history.ts"
import type { Coverage } from "#properties/framework/history/coverage.ts"
import { needsAllNamespaces } from "#harness/checks/namespaces.ts"
import type { Limits } from "#properties/framework/history/limits.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import type { Allowance } from "#harness/modes/judge/check/allow.ts"
import { Findings } from "#harness/modes/judge/check/findings.ts"
import { endsEarly, notForSessions, type Restriction, type Skip, withoutElection } from "#harness/checks/needs.ts"
import { type Breach, breachOf, type Verdict } from "#harness/modes/judge/check/verdict.ts"
import { Conformance, type Disagreement } from "#harness/checks/conformance.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"
import { chartLimits } from "#harness/recordings/read/flags.ts"
import { reportsAtOnce } from "#harness/checks/liveness.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { type Broken, chartViolation } from "#harness/checks/violation.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import type { Property } from "#properties/framework/property.ts"
import { FieldDoubts } from "#harness/modes/judge/check/field-doubts.ts"
import { RecordedWriters } from "#harness/modes/judge/check/recorded-writers.ts"
import {
  chartVerdict, type Evidence, isLocal, type PropertyCheck, propertyVerdict
} from "#harness/modes/judge/check/conclusions.ts"
import { ClusterRelease } from "#harness/modes/judge/check/cluster-release.ts"

/** The cluster is quiescent if nothing but Leases, heartbeats and Events is written for this long. */
const rest_ms = 1_000 // ASSUMED: a sync and its write take milliseconds; in 26 recordings all was done by then.
const batchSize = 500 // ASSUMED: as in a short run.
/** No property looks further back, except at an object's first version. */
const historyRetention_ms = 3_600_000
const ofAddonElections = builtIn.filter(({ needsAddonElections }) => needsAddonElections === true)
const malformedMessage = "a malformed object stopped the check"

export interface Options {
  readonly charts: Readonly<Record<string, AnyStateMachine>>
  readonly properties: ReadonlyArray<Property>
  /** The cluster's timers. Called at the start of each segment, when a recording's header has been read. */
  readonly limits?: () => Readonly<Limits>
  /** If given, the user states that a cluster which is quiet for this long stays as it is. */
  readonly rest_ms?: number
  /** The sources that this kind of input can have. A property that needs another one is not run. Default: all. */
  readonly possibleSources?: ReadonlySet<Need>
  /** The events come from the simulator, so the properties that hold only there are checked too. */
  readonly isOwn?: true
  readonly restriction?: Restriction
  readonly allowances?: ReadonlyArray<Allowance>
  /** False for a time at which the input has changes but no requests. */
  readonly hasRequestsAt?: (at_ms: number) => boolean
  /** See `Facts.release`. */
  readonly release?: () => string | undefined
  /** See `Facts.agents`. */
  readonly agents?: ReadonlyMap<number, string>
  /** True if the objects are as the server sent them. Those of other inputs may have been shortened. */
  readonly isVerbatim?: boolean
  /** See `MissedRenewals.assumesPauses`. */
  readonly assumesPauses?: boolean | undefined
  readonly onBatch?: () => void
}

/** A built-in `sometimes` property measures the generator of runs, and claims nothing of a cluster. */
const isCoverage = (property: Property): boolean => property.kind === "sometimes" && isBuiltIn(property)

const shouldRun = (property: Property, { isOwn, restriction, possibleSources }: Options): boolean =>
  !isCoverage(property) && restriction?.ids.has(property.id) !== false
  && (isOwn === true || property.isOurs !== true)
  && (possibleSources === undefined || needsOf(property).every((need) => !isSource(need) || possibleSources.has(need)))

/** Distinguishes violations at events that are not about an object. */
const subjectOf = ({ object }: Breach, { actor, entity }: Pick<Line, "actor" | "entity">): string =>
  object ?? `${actor} ${entity}`

const checkOf = (property: Property, { allowances }: Options): PropertyCheck => ({
  property, needs: needsOf(property), findings: new Findings(property.id, allowances), isActive: true,
  lacked: undefined, wasActiveAtEnd: false, isUndecided: false, lacksNamespaces: false
})

export class ExternalChecker implements Sink {
  readonly #options: Options
  #checked: ReadonlyArray<PropertyCheck>
  readonly #charts: ReadonlyMap<string, Findings>
  /** The first event of each chart that the model does not have. */
  readonly unknownCharts = new Map<string, Breach>()
  #conformance!: Conformance
  #monitors!: Monitors
  /** These five are set by `beginRun`. */
  #usersChecks: UsersChecks | undefined
  #runLiveness: RunLiveness | undefined
  #replacements: ReadonlyArray<Replacement> = []
  readonly #leftOut = new Map<Property, Skip>()
  #clockOffset_ms = 0
  #hasAllowedLiveness = false
  #lines: Array<Line> = []
  #wheres: Array<string> = []
  #last: Line | undefined
  #lastPruneAt_ms = -Infinity
  /** An object of the current segment made a chart throw. */
  #hasMalformed = false
  #faultFreeSince_ms = 0
  #quiescentSince_ms = 0
  lines = 0
  /** Why one segment ended before another began. */
  readonly gaps: Array<{ readonly at_ms: number; readonly why: string }> = []
  readonly #undecided: Array<{ readonly checked: PropertyCheck; readonly text: string }> = []
  readonly #uncheckedWrites: UncheckedWrites
  readonly #incomplete: IncompleteObjects
  readonly writers = new RecordedWriters()
  readonly fieldDoubts: FieldDoubts
  readonly cluster = new ClusterRelease(() => this.#options.release?.())

  constructor(options: Options) {
    this.#options = options
    this.#incomplete = new IncompleteObjects(options.isVerbatim === true)
    this.fieldDoubts = new FieldDoubts(options.allowances)
    this.#uncheckedWrites = new UncheckedWrites(options.properties.filter((property) => shouldRun(property, options)))
    this.#checked = options.properties.filter((property) => shouldRun(property, options))
      .map((property) => checkOf(property, options))
    this.#charts = new Map(Object.keys(options.charts).map((name) => [name, new Findings(name, options.allowances)]))
    this.begin(0)
  }

  begin(at_ms: number, coverage?: Coverage, hasLists = false): void {
    const { allowances = [], charts, limits } = this.#options
    const waived = allowances.flatMap(({ condition, property }) => condition ? conditionId(property, condition) : [])
    const given = limits?.()
    this.#conformance = new Conformance({ charts, ...(given === undefined ? {} : { limits: chartLimits(given) }) })
    this.#monitors = new Monitors(this.#checked.map(({ property }) => property), given,
      { coverage, keepsGoing: true, reportsWaived: true, waived })
    if (this.#options.assumesPauses === true) this.#monitors.assumePauses()
    this.#hasMalformed = false
    this.#monitors.users.breaches.isByComponent = (event) => this.writers.isByComponent(event)
    this.#restartDeadlines(at_ms)
    if (this.gaps.length > 0) this.#monitors.users.breaches.noteGap()
    this.#quiescentSince_ms = at_ms
    for (const checked of this.#checked) {
      const isLacking = (need: Need): boolean => !isSource(need) && !coverage!.wasListed(need)
      const lacked = hasLists ? checked.needs.find(isLacking) : undefined
      const lacksNamespaces = coverage?.namespaces !== undefined && needsAllNamespaces(checked.property)
      checked.isActive = lacked === undefined && !lacksNamespaces
      checked.lacked ??= lacked
      checked.lacksNamespaces ||= lacksNamespaces
    }
  }

  /** Receives the input of a simulated run before its first event. `isViolated`: its header records a violation. */
  beginRun(input: RunInput, isViolated: boolean): void {
    this.#clockOffset_ms = clockOffset_ms(input)
    if (input.topology.addonsElect === false) this.#leaveOut(ofAddonElections, withoutElection)
    if (!awaitsQuiescence(input)) {
      this.#leaveOut([...builtIn, ...externalOnly].filter(({ kind }) => kind === "eventually"), endsEarly)
    } else if (isSession(input)) this.#leaveOut(externalOnly, notForSessions)
    this.#usersChecks = new UsersChecks(input,
      { monitors: this.#monitors, flush: () => this.#flushBatch(), add: (broken) => this.#addOverdue(broken) })
    // Any run but a session ends at its violation.
    if (!awaitsQuiescence(input) || (isViolated && !isSession(input))) return
    const replaced = replacedIn(input.topology)
    this.#replacements = replaced.map((component) =>
      new Replacement(component, this.#options.properties, [],
        { reportsAtOnce: reportsAtOnce(input), waived: input.waived }))
    const more = [...new Set(replaced.flatMap((component) => propertiesOf(component)))]
      .filter((property) => isCheckable(property) && externalOnly.includes(property))
    this.#checked = [...this.#checked, ...more.map((property) => checkOf(property, this.#options))]
    this.#runLiveness = new RunLiveness(input, { monitors: this.#monitors, replacements: this.#replacements,
      flush: () => this.#flushBatch(), add: (broken) => this.#addFirstLiveness(broken), isOnlyAwaited: () => false })
  }

  #leaveOut(properties: ReadonlyArray<Property>, skip: Skip): void {
    for (const property of properties) this.#leftOut.set(property, skip)
    this.#checked = this.#checked.filter(({ property }) => !this.#leftOut.has(property))
    this.begin(0)
  }

  /** A run's checks name only the first violation. Behind one that --waivers accepts there may be others. */
  #addFirstLiveness(broken: Broken): void {
    const checked = this.#active(broken)
    if (checked?.findings.isEmpty !== true) return
    this.#addLiveness(checked, broken)
    this.#hasAllowedLiveness ||= checked.findings.result.verdict === "allowed"
  }

  #addOverdue(broken: Broken): void {
    const checked = this.#active(broken)
    if (checked !== undefined) this.#addLiveness(checked, broken)
  }

  #breachOf(broken: Broken, where: string | undefined): Breach {
    return breachOf({ ...broken, at_ms: broken.at_ms + this.#clockOffset_ms }, this.#monitors.store, where)
  }

  disturbed(at_ms: number): void {
    this.#restartDeadlines(at_ms)
    if (this.#options.isOwn !== true) this.#monitors.users.breaches.noteMarkedFault()
  }
  #restartDeadlines(at_ms: number): void {
    this.#faultFreeSince_ms = at_ms
    // The phases of a simulated run decide when its deadlines count.
    if (this.#options.isOwn === true) return
    if (this.#lines.length > 0) this.#flushBatch()
    this.#monitors.users.disturbances.restartAt(at_ms)
  }
  forget(resource: string, uid: string): void {
    this.#conformance.forget("etcd", chartOf(resource), uid)
  }
  incomplete(need: string): void {
    const isAffected = ({ needs, property }: PropertyCheck): boolean =>
      [...needs, ...property.optional ?? []].includes(need as Need) && !isLocal(property)
    if (!this.#checked.some((checked) => checked.isActive && isAffected(checked))) return
    this.#flushBatch()
    for (const [index, checked] of this.#checked.entries()) {
      if (!isAffected(checked)) continue
      this.#deactivate(checked, index)
      checked.lacked = need as Need
    }
  }
  #deactivate(checked: PropertyCheck, index: number): void {
    if (checked.isActive) checked.findings.times += this.#monitors.premises[index] ?? 0
    checked.isActive = false
  }

  line(given: Line, where: string): void {
    const complete = this.#options.isOwn === true ? given : this.#incomplete.complete(given, where)
    const line = this.#hasServersObjects ? this.writers.named(complete, this.#options.agents) : complete
    const isUnusable = this.#noteIncomplete(line)
    if (this.#hasServersObjects || line.event.type === "run.started") this.cluster.onEvent(line, this.#options.agents)
    this.#usersChecks?.onEvent(line)
    this.#runLiveness?.onEvent(line)
    knownSecrets.onEvent(line)
    this.#uncheckedWrites.onEvent(line)
    this.lines++
    this.#last = line
    if (isUnusable) this.#quiescentSince_ms = line.at_ms
    else this.#step(line, where)
    this.#lines.push(this.#withState(line))
    this.#wheres.push(where)
    if (this.#lines.length >= batchSize) this.#flushBatch()
  }

  addUnidentified(object: Unidentified): void {
    this.#incomplete.addUnidentified(object)
  }

  /** The objects of a trace may be minimal. Those of any other input come from an API server. */
  get #hasServersObjects(): boolean {
    return this.#options.possibleSources !== undefined
  }
  /** Returns true for a server's object that lacks a field which the rules need. */
  #noteIncomplete({ entity, event }: Line): boolean {
    this.#hasMalformed ||= this.#incomplete.hasMissingField
    if (!isChange(event) || !this.#incomplete.uids.has(entity)) return false
    if (this.#hasServersObjects) this.incomplete(event.resource)
    return this.#hasServersObjects
  }

  /** An external trace may omit the states; the charts supply them. No property reads the states of a recording. */
  #withState(line: Line): Line {
    const { lastState } = this.#conformance
    return this.#options.possibleSources !== undefined || line.state !== undefined || lastState === undefined ? line
      : { ...line, state: lastState }
  }
  #step(line: Line, where: string): void {
    try {
      if (endsQuiescence(line)) this.#quiescentSince_ms = line.at_ms
      if (this.#options.restriction?.ids.has(line.chart) === false) return
      for (;;) {
        const disagreement = this.#conformance.line(line)
        if (disagreement !== undefined) this.#recordDisagreement(disagreement, where)
        // An overdue obligation is reported instead of checking the event.
        if (disagreement?.why !== "obligation overdue") return
      }
    } catch (error) {
      // An external object may lack any field. With a simulated one the fault is Plimsoll's.
      if (this.#options.isOwn === true) throw error
      this.#hasMalformed = true
      const message = `the object does not have the shape that an API server stores: ${String(error)}`
      const { store } = this.#monitors
      const breach = this.#breachOf(chartViolation({ chart: line.chart, message }, line, store), where)
      this.#charts.get(line.chart)?.add(breach, subjectOf(breach, line))
    }
  }
  #recordDisagreement(disagreement: Disagreement, where: string): void {
    const { chart, line } = disagreement
    // The history must have the objects that the event refers to, and their earlier versions.
    this.#flushBatch()
    const difference = this.#monitors.differenceBehind(chart, line)
    if (difference !== undefined) {
      this.#conformance.resume(line)
      return this.cluster.count({ [difference.name]: 1 })
    }
    const { fields, store } = this.#monitors
    const broken = chartViolation(disagreement, line, store)
    // The monitors have not got this event yet.
    if (this.#options.isOwn !== true) fields.onEvent(line)
    const cause = fields.causeOf({ ...broken, isLiveness: false, since_ms: line.at_ms }, store)
    if (cause !== undefined) return this.fieldDoubts.add(cause)
    const { stateBefore, why } = disagreement
    const rejection = `${line.event.type} in ${JSON.stringify(stateBefore)}: ${disagreement.reason ?? why}`
    const breach = { ...this.#breachOf(broken, where), rejection }
    const findings = this.#charts.get(chart)
    if (findings !== undefined) findings.add(breach, subjectOf(breach, disagreement))
    else if (!this.unknownCharts.has(chart)) this.unknownCharts.set(chart, { ...breach, chart })
  }

  #flushBatch(): void {
    const [lines, wheres] = [this.#lines, this.#wheres]
    this.#lines = []
    this.#wheres = []
    if (!this.cluster.isOfRun) this.#monitors.noteRelease(this.cluster.release)
    try {
      for (const broken of [this.#monitors, ...this.#replacements].flatMap((checks) => checks.onEvent(lines))) {
        const breach = this.#breachOf(broken, wheres[lines.indexOf(broken.line)])
        const checked = this.#active(broken)
        const isUnsupported = isChange(broken.line.event) && checked?.needs.includes("requests") === true &&
          this.#options.hasRequestsAt?.(broken.at_ms) === false
        if (isUnsupported || checked === undefined || this.writers.isUnattributed(broken)) continue
        checked.findings.add(breach, subjectOf(breach, broken.line))
      }
    } catch (error) {
      if (!this.#hasMalformed) throw error
      this.#abandonSegment()
    }
    this.#options.onBatch?.()
    this.#takeGivenUp()
    const now_ms = lines.at(-1)?.at_ms ?? 0
    if (this.#options.isOwn !== true && now_ms - this.#lastPruneAt_ms > historyRetention_ms / 4) {
      this.#lastPruneAt_ms = now_ms
      this.#noteFields()
      this.#monitors.forget(now_ms - historyRetention_ms)
    }
  }
  /** The history that all monitors share threw on a malformed object. */
  #abandonSegment(): void {
    for (const [index, checked] of this.#checked.entries()) {
      if (checked.isActive) this.#markInconclusive(checked, `${checked.property.id}: ${malformedMessage}`)
      this.#deactivate(checked, index)
    }
    this.#monitors = new Monitors([])
  }

  /** The property that the violation counts for, if any. */
  #active({ exception, id, objects, thrownBy }: Broken): PropertyCheck | undefined {
    if (this.#hasServersObjects && objects.some(({ uid }) => this.#incomplete.uids.has(uid))) return undefined
    const checked = this.#activeWithId(thrownBy ?? id)
    if (thrownBy === undefined) return checked
    // An exception over a malformed object or timestamp is no fault of Plimsoll.
    const isBadTimestamp = this.#options.isOwn !== true && exception?.name === "InvalidTimestamp"
    const badTimestamp = isBadTimestamp ? exception.message : undefined
    if (!this.#hasMalformed && badTimestamp === undefined) return checked
    if (checked?.isUndecided === false) this.#markInconclusive(checked,
      `${checked.property.id}: ${badTimestamp ?? malformedMessage}`)
    return undefined
  }
  #activeWithId(id: string): PropertyCheck | undefined {
    return this.#checked.find(({ isActive, property }) => isActive && property.id === id)
  }
  #takeGivenUp(): void {
    for (const { cause, id } of this.#monitors.givenUp.splice(0)) {
      this.#markInconclusive(this.#activeWithId(id), `${id}: ${cause}`)
    }
  }
  #noteFields(): void {
    const all = [this.#monitors, ...this.#replacements.map(({ monitors }) => monitors)]
    const unchecked = this.#options.isOwn === true ? [] : this.#monitors.fields.deciding
    for (const cause of [...all.flatMap(({ fieldCauses }) => fieldCauses), ...unchecked]) this.fieldDoubts.add(cause)
  }
  #markInconclusive(checked: PropertyCheck | undefined, text: string): void {
    if (checked === undefined) return
    checked.isUndecided = true
    this.#undecided.push({ checked, text })
  }

  end(at_ms: number, why: string | undefined, isLast = why === undefined): void {
    this.#flushBatch()
    if (why !== undefined) this.gaps.push({ at_ms, why })
    this.#usersChecks?.end(at_ms)
    if (isLast && this.#runLiveness !== undefined) this.#endRun(this.#runLiveness)
    else if (isLast) this.#checkLiveness(at_ms)
    this.#endUsers(at_ms, isLast)
    this.#noteFields()
    for (const { exempted } of Object.values(this.#monitors.cases)) this.cluster.count(exempted)
    // A chart's deadlines also hold under faults.
    for (let overdue; why === undefined && this.#last && (overdue = this.#conformance.end({ ...this.#last, at_ms }));) {
      this.#recordDisagreement(overdue, "")
    }
    for (const [index, checked] of this.#checked.entries()) {
      checked.wasActiveAtEnd ||= isLast && checked.isActive
      this.#deactivate(checked, index)
    }
    for (const [name, judged] of this.#conformance.judgedBy) this.#charts.get(name)!.times += judged
  }

  #endRun(liveness: RunLiveness): void {
    const end_ms = liveness.end()
    if (this.#hasAllowedLiveness) this.#checkLiveness(end_ms)
    this.#flushBatch()
    const cases: CaseCounts = Object.assign({}, ...this.#replacements.map((replacement) => replacement.cases))
    for (const { findings, property } of this.#checked) findings.times += cases[property.id]?.premises ?? 0
  }

  #isAtRest(at_ms: number): boolean {
    return at_ms - Math.max(this.#quiescentSince_ms, this.#faultFreeSince_ms) >= (this.#options.rest_ms ?? rest_ms)
  }

  /** A trace that ends before its healed phase still shows a missed deadline. What follows a gap is unknown. */
  #endUsers(at_ms: number, isLast: boolean): void {
    if (!isLast && this.#options.isOwn !== true) return
    const { users } = this.#monitors
    const rest = this.#options.rest_ms === undefined ? "brief" : "lasting"
    const isAtRest = isLast && this.#isAtRest(at_ms)
    for (const broken of users.atEnd(at_ms, isAtRest ? rest : undefined)) this.#addOverdue(broken)
    for (const { cause, id } of users.undecided) this.#markInconclusive(this.#activeWithId(id), `${id}: ${cause}`)
  }

  #checkLiveness(at_ms: number): void {
    const ending = { faultFreeSince_ms: this.#faultFreeSince_ms, isAtRest: this.#isAtRest(at_ms) }
    for (const broken of this.#monitors.atEnd(at_ms, ending)) this.#addOverdue(broken)
    this.#takeGivenUp()
  }
  /** An `eventually` property names only its first violation. Behind an allowed one there may be others. */
  #addLiveness(checked: PropertyCheck, first: Broken): void {
    const { findings, property } = checked
    const allowed = new Set<string>()
    for (let broken: Broken | undefined = first; broken !== undefined;) {
      const breach = this.#breachOf(broken, undefined)
      const uid: string | undefined = broken.objects[0]?.uid
      if (!findings.add(breach) || property.kind !== "eventually") return
      if (this.#options.allowances!.some((one) => one.property === property.id && one.object === "*")) return
      if (uid === undefined || allowed.has(uid)) {
        return this.#markInconclusive(checked, `${property.id}: an allowed violation hides the other objects`)
      }
      broken = this.#monitors.violationWithout(property.id, allowed.add(uid), broken.at_ms)
    }
  }

  get notes(): ReadonlyArray<string> {
    return [...this.writers.notes, ...this.#monitors.notes]
  }

  /** What monitors could not decide, as "id: cause". `metNeeds`: the needs that the input met. */
  undecided(metNeeds: ReadonlySet<Need>): ReadonlyArray<string> {
    const ofMonitors = this.#undecided.flatMap(({ checked, text }) =>
      checked.needs.every((need) => metNeeds.has(need)) ? [text] : [])
      .concat(this.#uncheckedWrites.reasons(metNeeds), this.fieldDoubts.reasons)
    const unsettled = this.#runLiveness?.unsettled
    return unsettled === undefined || this.#hasAllowedLiveness ? ofMonitors : [...ofMonitors, unsettled]
  }

  /** `metNeeds`: the needs that the input met. `partial`: the resources of which it has only some objects. */
  verdicts(metNeeds: ReadonlySet<Need>, partial: ReadonlySet<string> = new Set()): ReadonlyArray<Verdict> {
    const { allowances, charts, properties, restriction } = this.#options
    const checks = new Map(this.#checked.map((checked) => [checked.property, checked]))
    const evidence: Evidence = {
      metNeeds,
      partial,
      checks,
      leftOut: this.#leftOut,
      missingFields: this.#hasServersObjects ? this.#incomplete.lacking : new Map(),
      cases: this.#monitors.cases
    }
    const ofCharts = [...this.#charts].map(([name, findings]) => chartVerdict(name, charts[name]!, findings, metNeeds))
    const ofProperties = [...new Set([...properties, ...checks.keys()])]
      .filter((property) => !isCoverage(property))
      .map((property) => propertyVerdict(property, evidence))
    return [...ofCharts, ...ofProperties]
      .map((one) => restriction === undefined || restriction.ids.has(one.id) ? one : { ...one, ...restriction.skip })
      .map((verdict) => this.writers.applyTo(this.fieldDoubts.applyTo(verdict)))
      .concat(this.#hasServersObjects ? this.#incomplete.verdict(allowances) : [])
  }
}
