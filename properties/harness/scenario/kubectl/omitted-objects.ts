/** Recognises a kubectl step that asks for what Kubernetes has, and a scenario's cluster lacks. */
import { createdAtStart } from "#properties/framework/expectations/partial-kinds.ts"
import { unwrittenFields } from "#model/objects/fields/unwritten.ts"
import { unwrittenEventText } from "#properties/framework/expectations/event-reasons.ts"

const kindsIn = (command: string): ReadonlyArray<string> =>
  [...createdAtStart.keys()].filter((kind) => command.toLowerCase().includes(kind.toLowerCase()))

/** Says which such object is among the texts that the command has not printed. */
export const omittedNameIn = (command: string, missing: ReadonlyArray<string>): string | undefined => {
  const name = missing.find((text) => kindsIn(command).some((kind) => createdAtStart.get(kind)!(text)))
  return name && `the step expects ${name}, which Kubernetes creates and a scenario's cluster lacks`
}

/** For a command that has printed no object: says which kind is never empty in Kubernetes. */
export const omittedKindIn = (command: string): string | undefined => {
  const resource = /\bget +([\w.]+)(?: +-o *\w+)? *$/.exec(command)?.[1]
  const kind = kindsIn(resource ?? "").at(-1)
  return kind && `kubectl listed no ${kind}. Kubernetes creates some, and a scenario's cluster lacks them`
}

const printsEvents = (command: string): boolean => /\b(?:describe|events?|ev)\b/.test(command)

/** Says why a real cluster may let the command succeed, and print the texts that it has not printed. */
export const unwrittenOutputOf = (
  command: string,
  missing: ReadonlyArray<string>,
  output: string
): string | undefined => {
  const withoutIndexes = (text: string): string => text.replaceAll(/\[[^\]]*\]/g, "")
  const isExpected = (path: string): boolean =>
    /(?:-o|--output)[ =]*(?:json|yaml)/.test(command) &&
    missing.some((text) => text.split(/\W+/).includes(path.split(".").at(-1)!))
  const field = [...unwrittenFields]
    .flatMap(([kind, paths]) => (command.toLowerCase().includes(kind.toLowerCase()) ? paths : []))
    .find((path) => withoutIndexes(command).includes(withoutIndexes(path)) || isExpected(path))
  if (field !== undefined) return `kubectl asked for ${field}, which Kubernetes writes and Plimsoll does not`
  const doubts = printsEvents(command) ? missing.map((text) => unwrittenEventText(text, output)) : []
  return doubts.includes(undefined) ? undefined : doubts[0]
}

/** For a command that has printed all its texts: says why a real cluster may not print that it has no Events. */
export const absentEventsIn = (command: string, prints: ReadonlyArray<string>): string | undefined =>
  printsEvents(command) && prints.some((text) => /Events:\s+<none>|^No (?:resources|events) found/.test(text))
    ? "the step expects no Events, and Plimsoll does not write all that Kubernetes does"
    : undefined
