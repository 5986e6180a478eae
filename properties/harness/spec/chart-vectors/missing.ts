/** Why a transition has no accepted vector, or a guard no rejected one. */

/** By chart, then by the name of the transition or the guard. */
const reasons: Readonly<Record<string, Readonly<Record<string, string>>>> = {}

export const unexplained = "The generator's search found no such event."

export const reasonFor = (chart: string, name: string): string => reasons[chart]?.[name] ?? unexplained
