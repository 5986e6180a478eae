/**
 * The three checks that follow from a component's specification, for simulated and external components alike.
 * A property is one check for some of the conditions or some of the work, so that it can be selected by itself.
 */
import { differenceText } from "#model/difference.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { type AnyWrite, conditionsOf, stateCondition } from "#model/specification.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { reaction_ms } from "#properties/framework/history/deadlines.ts"
import { mayHaveEnded, obstacleBehind } from "#properties/framework/obstacles.ts"
import {
  always,
  type Always,
  eventually,
  type Eventually,
  type Exemption,
  type Invariants,
  leadsTo,
  type LeadsTo,
  type MonitorResult,
  satisfied,
  violation
} from "#properties/framework/property.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Named } from "#properties/framework/property/kinds.ts"
import type { Need } from "#properties/framework/required-events.ts"
import type { AnyComponent, Component } from "#properties/framework/specification/component.ts"
import type { Deadlines, Item } from "#properties/framework/specification/deadlines.ts"
import type { Explained } from "#properties/framework/specification/explanation.ts"
import { inOneLine, mismatchOfWork, mismatchOfWrite } from "#properties/framework/specification/mismatches.ts"
import { needless } from "#properties/framework/specification/needless-writes.ts"
import { deadlineOf_ms, type Verdict, type Watch, watchOf } from "#properties/framework/specification/watch.ts"

export interface Claim {
  readonly id: string
  /** The ids of released properties that this one has replaced. */
  readonly aliases?: ReadonlyArray<string>
  readonly says: string
  readonly invariants?: Invariants
  /** What an input needs beside the component's resources and the times of its events. */
  readonly needs?: ReadonlyArray<Need>
  readonly acrossNamespaces?: true
}

export const erased = <View, Write extends AnyWrite>(component: Component<View, Write>): AnyComponent =>
  component as unknown as AnyComponent

const changesOf = ({ outputs, reads }: AnyComponent): ReadonlyArray<string> =>
  outputs ?? reads.map((resource) => `${resource}.`)

/** What every check of the component has, whatever its kind. */
const traitsOf = (
  component: AnyComponent,
  { acrossNamespaces = component.acrossNamespaces, aliases, needs = [] }: Claim
): Pick<Named, "acrossNamespaces" | "aliases" | "needs" | "optional" | "specified"> => ({
  ...(aliases && { aliases }),
  needs: [
    ...component.reads.filter((resource) => !component.optional?.includes(resource)),
    "times",
    ...(component.needs ?? []),
    ...needs
  ],
  ...(acrossNamespaces && { acrossNamespaces }),
  ...(component.optional && { optional: component.optional }),
  specified: component
})

/** By the type of a write: the names of some of its conditions, or all of them. */
export type Conditions<Write extends AnyWrite> = { readonly [Type in Write["type"]]?: ReadonlyArray<string> | "all" }

/** The object of a commit. Any other output concerns only its subject. */
const writtenAt = ({ event }: Line, subject: ApiObject): ApiObject =>
  "object" in event ? (event.object as ApiObject) : subject

/** The short fields of a write, such as " with name=main, grace_ms=2000". An object is in the trace. */
const fieldsOf = ({ type: _, ...fields }: AnyWrite): string => {
  const isShort = (value: unknown): boolean => [value].flat().every((item) => typeof item !== "object")
  const shown = Object.entries(fields).filter(([, value]) => isShort(value) && String(value ?? "") !== "")
  return shown.length === 0 ? "" : ` with ${shown.map(([name, value]) => `${name}=${value}`).join(", ")}`
}

/** The values come first. They say more than the sentence, which may be long. */
const unmetText = ({ condition, difference, read, requires }: Explained): string => {
  const values = difference === undefined ? read : differenceText(difference)
  const requirement = `${condition} requires that ${inOneLine(requires)}`
  return values === undefined ? requirement : `${values}. The condition ${requirement}`
}

export const describeWrite = ({ isExact, subject, unmet, write }: Verdict, name: string, line: Line): string => {
  const object = writtenAt(line, subject)
  const target = object.metadata.uid === subject.metadata.uid ? "" : ` (${nameOf(object)})`
  const view = isExact ? "In its view" : "No view that it could have had allows that. In the closest one"
  const state = unmet.find((condition) => condition.state !== undefined)?.state
  const requirements = unmet.map(unmetText).join(". Also, ") + (state === undefined ? "" : `. That applies ${state}`)
  const made = `${nameOf(subject)}: ${name} made the write ${write.type}${target}${fieldsOf(write)}`
  return `${made}. ${view}, ${requirements}`
}

/** Every write must meet these, whatever its rule. */
const generalConditions: ReadonlySet<string> = new Set([stateCondition, "hasSubject", needless.condition])

/** Allowed: each write follows the rules in the writer's view. */
export const allowed = <View, Write extends AnyWrite>(
  typed: Component<View, Write>,
  claim: Claim & {
    readonly conditions: Conditions<Write>
    /** Selects the writes that count as cases. The others are checked all the same. */
    readonly counts?: ((subject: never, write: Write) => boolean) | undefined
  }
): Always => {
  const component = erased(typed)
  const conditions = claim.conditions as Conditions<AnyWrite>
  const known = conditionsOf(component.specification.chart!)
  for (const [type, names = []] of Object.entries(conditions)) {
    const unknown = names === "all" ? undefined : names.find((name) => known.get(type)?.has(name) !== true)
    if (unknown !== undefined && !generalConditions.has(unknown))
      throw new TypeError(`${type} has no condition ${unknown}`)
  }
  const make: Always["make"] = (history) => {
    const watch = watchOf(history, component, claim.id)
    const check = (line: Line): MonitorResult => {
      watch.rethrow()
      const verdict = watch.verdictAt(line)
      if (verdict === undefined || !("write" in verdict)) return verdict
      const names = conditions[verdict.write.type]
      if (names === undefined) return undefined
      const unmet = verdict.unmet.filter(({ condition }) => names === "all" || names.includes(condition))
      if (unmet.length === 0) {
        const applies =
          names === "all" || names.some((name) => generalConditions.has(name) || verdict.applied.includes(name))
        if (!applies) return undefined
        return claim.counts?.(verdict.subject as never, verdict.write as Write) === false ? undefined : satisfied
      }
      const object = writtenAt(line, verdict.subject)
      const others = verdict.unmet.filter((other) => !unmet.includes(other)).map(({ condition }) => condition)
      const ofOtherProperties = others.length === 0 ? "" : `. The write also fails ${others.join(", ")}`
      const found = describeWrite({ ...verdict, unmet }, component.name, line) + ofOtherProperties
      const mismatches = unmet.map((condition) => mismatchOfWrite(condition, object))
      return violation({ found, objects: [object, verdict.subject], mismatches })
    }
    return Object.assign(check, { isIdle: watch.isIdle })
  }
  const property = always(claim.id, claim.says, claim.invariants ?? [], make, changesOf(component))
  return { ...property, ...traitsOf(component, claim), conditions }
}

/** A `leadsTo` property over the work that `deadlinesOf` follows. Each write that does such work is a case. */
export const overDeadlines = (
  component: AnyComponent,
  claim: Claim,
  deadlinesOf: (watch: Watch, history: History) => Deadlines,
  includes: (name: string) => boolean
): LeadsTo => {
  const make: LeadsTo["make"] = (history) => {
    const watch = watchOf(history, component, claim.id)
    const deadlines = deadlinesOf(watch, history)
    return {
      line: (line) => {
        const verdict = watch.verdictAt(line)
        return verdict !== undefined && "write" in verdict && verdict.done.get(deadlines)?.some(includes) ? 1 : 0
      },
      isIdle: watch.isIdle,
      missed: () => deadlines.missed.filter(({ work }) => includes(work.name)),
      share: () => ({ ...watch.share }),
      open: function* () {
        watch.rethrow()
        for (const { item, obligation } of deadlines.open()) if (includes(item.work.name)) yield obligation
      }
    }
  }
  const property = leadsTo(claim.id, claim.says, claim.invariants ?? [], make, changesOf(component))
  return { ...property, ...traitsOf(component, claim) }
}

/** Prompt: work that is due in the committed state is attempted within its deadline, in every phase. */
export const prompt = <View, Write extends AnyWrite>(
  component: Component<View, Write>,
  claim: Claim & { readonly work: Readonly<Record<string, Write["type"]>> }
): LeadsTo => {
  const includes = (name: string): boolean => Object.hasOwn(claim.work, name)
  const deadlinesOf = (watch: Watch): Deadlines => {
    watch.workIds.push(claim.id)
    return watch.prompt
  }
  const property = overDeadlines(erased(component), claim, deadlinesOf, includes)
  return { ...property, work: Object.keys(claim.work), deadline_ms: deadlineOf_ms(component) }
}

/** A refusal exempts a component only if an obstacle may have caused it, and `item` began when the last one ended. */
export const obligationDespiteRefusals = (
  watch: Watch,
  subject: ApiObject,
  item: Item,
  more_ms = 0
): ReturnType<Watch["obligationOf"]> =>
  watch.obligationOf(
    subject,
    item,
    ({ at_ms, isRefusal }) => !isRefusal || at_ms <= item.since.line.at_ms + viewLag_ms,
    more_ms
  )

const hasField = ({ item }: { readonly item: Item }): boolean => item.work.field !== undefined

export const recordingEnded: Exemption = {
  name: "recording-ended",
  reason: "The recording ends before the component has had the time to act."
}

/** Settled: at quiescence nothing is due. cluster/idle-writes.ts checks that no write without a change repeats. */
export const settled = <View, Write extends AnyWrite>(typed: Component<View, Write>, claim: Claim): Eventually => {
  const component = erased(typed)
  const make: Eventually["make"] = (history, _, exempted) => {
    const watch = watchOf(history, component, claim.id)
    watch.workIds.push(claim.id)
    const exemptionOf = (subject: ApiObject, item: Item): Exemption | undefined => {
      const { exempt = [], since_ms } = watch.obligationOf(subject, item, ({ isRefusal }) => !isRefusal)
      if (since_ms + Math.max(reaction_ms, deadlineOf_ms(component)) > (history.end_ms ?? Infinity))
        return recordingEnded
      const waiting = exempt.find(({ until_ms }) => until_ms > history.at_ms)
      return waiting?.exemption ?? obstacleAtRest(history, watch, subject, item)
    }
    return {
      holds: () => {
        watch.rethrow()
        const ofAnyResource = watch.observer.subjectsIn?.(history.now)
        const listed = new Set<ApiObject>(ofAnyResource ?? history.now[component.of].all())
        const isHidden = (subject: ApiObject): boolean =>
          !listed.has(subject) && (ofAnyResource ?? history.now[component.of].get(subject.metadata.uid)) !== undefined
        // A known defect that exempts a subject's other work hides the subject, so its wrong fields come first.
        const open = [...watch.prompt.open()]
        for (const { item, subject } of [...open.filter(hasField), ...open.filter((due) => !hasField(due))]) {
          // Work that waits for a monotonic timer is an open obligation, which keeps a run from being quiescent.
          if (isHidden(subject) || item.work.timer_ms !== undefined) continue
          if (watch.timer_ms(item.work) > (history.end_ms ?? history.at_ms)) continue
          const exemption = exemptionOf(subject, item)
          const { detail, field } = item.work
          if (exemption === undefined) {
            const objects = [subject, ...(watch.observer.relatedTo?.(subject) ?? [])]
            const mismatches = [mismatchOfWork(item.work, subject)]
            return violation({ found: `${nameOf(subject)}: ${inOneLine(detail)}`, objects, field, mismatches })
          }
          exempted?.(exemption)
        }
        if (history.requests.hasFaults) return watch.prompt.served.size
        // A subject of a recording may have had its work before that began.
        return [...listed].filter((subject) => component.isSubject?.(subject as never) !== false).length
      }
    }
  }
  const property = eventually(claim.id, claim.says, claim.invariants ?? [], make, changesOf(component))
  return { ...property, ...traitsOf(component, claim) }
}

/** Once an obstacle has ended, the component may still wait out the back-off of the last attempt that it caused. */
const obstacleAtRest = (history: History, watch: Watch, subject: ApiObject, item: Item): Exemption | undefined => {
  const step = item.work.write === "pod.created" ? "creation" : "write"
  const last = watch.failuresDelaying(subject, item).at(-1)
  const isRefused = last?.isRefusal === true
  // A recording shows no attempts.
  if (step === "write" && !isRefused && history.requests.hasFaults) return undefined
  const obstacle = obstacleBehind(last, step, subject, history)
  if (obstacle !== undefined || !isRefused || last.retry_ms <= history.at_ms) return obstacle
  return mayHaveEnded(step, subject, history, last.at_ms - viewLag_ms) ? retryBackoff : undefined
}
