/** Describes a chart's guards and actions in sentences. Backticks enclose identifiers. */
import { charts } from "#model/cluster.ts"
import { refusals } from "#model/guard-messages.ts"
import { ownValue } from "#model/objects/own.ts"

const descriptionOf = (chart: string, kind: "actions" | "guards", name: string): string | undefined => {
  const implemented = ownValue(charts, chart)?.implementations[kind] as Record<string, { description?: string }>
  return ownValue(implemented, name)?.description
}

export interface GuardDescription {
  /** What the guard requires of the event and the chart's context. It may use the terms of `describeTerms`. */
  readonly requires: string
  /** The reasons for which it is false, as a failure message gives them. */
  readonly rejectsWhen: ReadonlyArray<string>
}

/** "isNextEntry" as "is next entry". */
export const wordsOf = (guard: string): string => guard.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)

/** Joins the lines, and puts backticks around each identifier that is not within quotes. */
const formatted = (text: string): string => text.replace(/\s+/g, " ")
  .replace(/"[^"]*"|\b[a-z]+(?:[A-Z_]\w*|\.[a-zA-Z]\w*)+/g, (word) => word.startsWith("\"") ? word : `\`${word}\``)

/** A guard of a user's own chart is described by its name. */
export const describeGuard = (chart: string, guard: string): GuardDescription => {
  const requires = descriptionOf(chart, "guards", guard)
  return {
    requires: requires === undefined ? wordsOf(guard) : formatted(requires),
    rejectsWhen: (ownValue(ownValue(refusals, chart), guard) ?? []).map(([says]) => says)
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
    return { kind: "assign", description: formatted(descriptionOf(chart, "actions", action) ?? "") }
  }
  const constants = Object.entries(assignment).map(([field, value]) =>
    `\`context.${field}\` to ${typeof value === "number" ? value : JSON.stringify(value)}`)
  return constants.length === 0 ? { kind: "none", description: "Changes nothing. It marks the event as allowed." }
    : { kind: "assign", description: `Sets ${constants.join(", ")}.` }
}

/** The definitions of the terms that the texts use, directly or through another term. */
export const describeTerms = (chart: string, texts: ReadonlyArray<string>): Readonly<Record<string, string>> => {
  const terms = Object.entries<string>(ownValue(charts, chart)?.root.meta?.terms ?? {})
    .map(([term, text]) => [term, formatted(text)] as const)
  const reached = new Set(texts)
  for (const text of reached) {
    for (const [term, definition] of terms) if (new RegExp(`\\b${term}\\b`, "i").test(text)) reached.add(definition)
  }
  return Object.fromEntries(terms.filter(([, definition]) => reached.has(definition)))
}
