/** Conditions of a guard that carry their own failure message, so that a rejected event is explained by the guard. */

/** `cause` describes the violation; `holds` is true if there is none. */
export type Rule<A extends ReadonlyArray<unknown>> = readonly [cause: string, holds: (...args: A) => boolean]
export type Rules<A extends ReadonlyArray<unknown>> = ReadonlyArray<Rule<A>>

/** The cause of the first rule that does not hold. */
export const firstCause = <A extends ReadonlyArray<unknown>>(rules: Rules<A>, ...args: A): string | undefined => {
  for (const [cause, holds] of rules) if (!holds(...args)) return cause
  return undefined
}

export const allHold = <A extends ReadonlyArray<unknown>>(rules: Rules<A>) => (...args: A): boolean =>
  firstCause(rules, ...args) === undefined

/** The same rules, which apply only if `applies`. */
export const onlyIf = <A extends ReadonlyArray<unknown>>(applies: (...args: A) => boolean, rules: Rules<A>): Rules<A> =>
  rules.map(([cause, holds]) => [cause, (...args) => !applies(...args) || holds(...args)])

/** A guard that can say why its chart rejected an event. `why` is called only after every guard has failed. */
export interface Explained<Args> {
  (args: Args): boolean
  readonly why: (args: Args) => string | undefined
  /** The causes of the rules that it checks, for the exported specification. */
  readonly causes?: ReadonlyArray<string>
}
export const explained = <Args>(
  guard: (args: Args) => boolean, why: Explained<Args>["why"], rules: ReadonlyArray<Rule<never>> = []
): Explained<Args> => Object.assign(guard, { why, causes: rules.map(([cause]) => cause) })
