/** Parses label selectors in the text form of a list request or a Scale. */

type Labels = Readonly<Record<string, string>>
const labelTerm = /^(!?)\s*([\w./-]+)\s*(?:(==?|!=)\s*([\w.-]*)|\s(in|notin)\s*\(([^()]*)\))?$/
/**
 * Parses "a=b", "a!=b", "a", "!a", "a in (b,c)" or "a notin (b)"; undefined if it is invalid. Source:
 * labels/selector.go.
 */
export const labelRequirement = (text: string): ((labels: Labels) => boolean) | undefined => {
  const [found, isAbsent, key = "", operator, value, set, values = ""] = labelTerm.exec(text.trim()) ?? []
  if (found === undefined || (isAbsent === "!" && (operator ?? set) !== undefined)) return undefined
  if (operator !== undefined) return (labels) => (labels[key] === value) !== (operator === "!=")
  if (set === undefined) return (labels) => Object.hasOwn(labels, key) !== (isAbsent === "!")
  const listed = new Set(values.split(",").map((one) => one.trim()))
  return (labels) => (Object.hasOwn(labels, key) && listed.has(labels[key]!)) === (set === "in")
}
/** Splits at the commas outside parentheses. */
export const labelTerms = (text: string): ReadonlyArray<string> =>
  text === "" ? [] : text.split(/,(?![^(]*\))/)

/** An invalid selector matches nothing. */
export const parseLabelSelector = (text: string): (labels: Labels) => boolean => {
  const requirements = labelTerms(text).map(labelRequirement)
  return (labels) => requirements.every((holds) => holds?.(labels) === true)
}
