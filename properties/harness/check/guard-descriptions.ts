/** Describes a chart's guards and actions in sentences. Backticks enclose identifiers. */
import type { Explained } from "#model/api-server/rules.ts"
import { charts } from "#model/cluster.ts"
import { refusals } from "#model/guard-messages.ts"
import { sentences } from "#model/guard-messages/sentences.ts"
import { ownValue } from "#model/objects/own.ts"
import { clientLibraries } from "#properties/harness/check/guard-descriptions/client-libraries.ts"
import { controlPlane } from "#properties/harness/check/guard-descriptions/control-plane.ts"
import { infrastructure } from "#properties/harness/check/guard-descriptions/infrastructure.ts"
import { node } from "#properties/harness/check/guard-descriptions/node.ts"
import { objects } from "#properties/harness/check/guard-descriptions/objects.ts"
import { store } from "#properties/harness/check/guard-descriptions/store.ts"
import type { ByChart, Texts } from "#properties/harness/check/guard-descriptions/texts.ts"

const descriptionsIn = (implementations: object): Texts => Object.fromEntries(Object.entries(implementations)
  .map(([name, { description }]) => [name, description]))

/** The charts that describe themselves, with model/described.ts and with their terms in `meta`. */
const ownTexts: ByChart = Object.fromEntries(Object.entries(charts).flatMap(([name, { implementations, root }]) =>
  root.meta?.terms === undefined ? [] : [[name, { terms: root.meta.terms,
    guards: descriptionsIn(implementations.guards), actions: descriptionsIn(implementations.actions) }]]))

export const chartTexts: ByChart =
  { ...infrastructure, ...store, ...clientLibraries, ...controlPlane, ...node, ...objects, ...ownTexts }

export interface GuardDescription {
  /** What the guard requires of the event and the chart's context. It may use the terms of `describeTerms`. */
  readonly requires: string
  /** The reasons for which it is false, as a failure message gives them. */
  readonly rejectsWhen: ReadonlyArray<string>
}

/** "isNextEntry" as "is next entry". */
export const wordsOf = (guard: string): string => guard.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)

/** The description of a guard as one line of plain text. Undefined for a guard of a user's own chart. */
export const requirementOf = (chart: string, guard: string): string | undefined =>
  ownValue(ownValue(chartTexts, chart)?.guards, guard)?.replace(/\s+/g, " ")

/** Joins the lines, and puts backticks around each identifier that is not within quotes. */
const formatted = (text: string): string => text.replace(/\s+/g, " ")
  .replace(/"[^"]*"|\b[a-z]+(?:[A-Z_]\w*|\.[a-zA-Z]\w*)+/g, (word) => word.startsWith("\"") ? word : `\`${word}\``)

/** A guard of a user's own chart is described by its name. */
export const describeGuard = (chart: string, guard: string): GuardDescription => {
  const implementation = ownValue(charts, chart)?.implementations.guards[guard] as Partial<Explained<never>> | undefined
  const requires = requirementOf(chart, guard)
  return {
    requires: requires === undefined ? wordsOf(guard) : formatted(requires),
    rejectsWhen: [...new Set([...(ownValue(ownValue(refusals, chart), guard) ?? []).map(([says]) => says),
      ...implementation?.causes ?? []].concat(ownValue(ownValue(sentences, chart), guard) ?? []))]
  }
}

interface Implementation {
  readonly type?: string
  readonly assignment?: object
  readonly event?: (args: object) => { type: string; chart: string; entity: string; within_ms: number }
}

export interface ActionDescription {
  /** assign: changes the context. emit: opens an obligation. none: only marks the event as allowed. */
  readonly kind: "assign" | "emit" | "none"
  /** Empty if an assignment that computes a value has no text. */
  readonly description: string
  /** For `emit`: the event that must follow. */
  readonly obligation?: { readonly event: string; readonly chart: string; readonly within_ms: number }
}

/** `context` is the chart's initial one, whose limits an obligation's deadline may use. */
export const describeAction = (chart: string, action: string, context: unknown): ActionDescription => {
  const { assignment = {}, event, type } = charts[chart]!.implementations.actions[action] as Implementation
  if (type === "xstate.emit") {
    const owed = event!({ context, event: { entity: "event.entity", uid: "event.uid" } })
    const entity = owed.entity.startsWith("event.") ? `\`${owed.entity}\`` : `"${owed.entity}"`
    return { kind: "emit", obligation: { event: owed.type, chart: owed.chart, within_ms: owed.within_ms },
      description: `Requires the same actor to record \`${owed.type}\` in the chart \`${owed.chart}\`, for the ` +
        `entity ${entity}, within ${owed.within_ms} ms.` }
  }
  if ([assignment, ...Object.values(assignment)].some((value) => typeof value === "function")) {
    return { kind: "assign", description: formatted(chartTexts[chart]?.actions?.[action] ?? "") }
  }
  const constants = Object.entries(assignment).map(([field, value]) =>
    `\`context.${field}\` to ${typeof value === "number" ? value : JSON.stringify(value)}`)
  return constants.length === 0 ? { kind: "none", description: "Changes nothing. It marks the event as allowed." }
    : { kind: "assign", description: `Sets ${constants.join(", ")}.` }
}

/** The definitions of the terms that the texts use, directly or through another term. */
export const describeTerms = (chart: string, texts: ReadonlyArray<string>): Readonly<Record<string, string>> => {
  const terms = Object.entries(ownValue(chartTexts, chart)?.terms ?? {})
    .map(([term, text]) => [term, formatted(text)] as const)
  const reached = new Set(texts)
  for (const text of reached) {
    for (const [term, definition] of terms) if (new RegExp(`\\b${term}\\b`, "i").test(text)) reached.add(definition)
  }
  return Object.fromEntries(terms.filter(([, definition]) => reached.has(definition)))
}
