/** Reads the error of `helm template`, which has no other form than its text. Helm 3 and 4 word it alike. */
import type { KeyPath } from "#harness/modes/manifests/values/setting.ts"

export interface HelmFailure {
  /** "refused" if the chart's own `required` or `fail`, or its schema, refused the values. */
  readonly type: "refused" | "crashed"
  readonly message: string
  /** The same for each combination that fails for this reason. */
  readonly key: string
  /** The innermost template that the error names, relative to the chart. */
  readonly file: string | undefined
  readonly line: number | undefined
  /**
   * Why a template crashed, where that says who is to blame.
   * - null argument: a function got null, so that a switch may need a further value.
   * - wrong type: a value has another type than the template expects.
   * - absent parent: the template reads a field of a mapping that does not exist, or `.Values` in another scope.
   */
  readonly cause: "null argument" | "wrong type" | "absent parent" | undefined
  /** The values that the schema refused. */
  readonly refusedPaths: ReadonlyArray<KeyPath>
}

const refusedByTemplate = /execution error at \(|error calling (?:fail|required)/
const refusedBySchema = /meet the specifications of the schema/
const causes: ReadonlyArray<readonly [HelmFailure["cause"], RegExp]> = [
  ["null argument", /invalid value; expected |wrong type for value; expected \S+ got interface \{\}/],
  ["absent parent", /nil pointer evaluating|can't evaluate field (?:Values|Release|Chart) /],
  ["wrong type", /wrong type for value|can't iterate over|can't evaluate field|incompatible types|interface conversion/]
]
const templatePlace = /[^\s/"(]+\/((?:charts\/\S+\/)?templates\/[^\s:"]+)(?::(\d+))?/g

const pathsIn = (error: string): ReadonlyArray<KeyPath> => {
  const places = [...error.matchAll(/^ *- (?:at '\/([^']*)'|([\w.-]+)):/gm)]
  return places.map(([, pointer, dotted]) => pointer?.split("/") ?? dotted!.split("."))
}

/** `mask` hides the user's values in the message. */
export const helmFailureOf = (stderr: string, mask: (message: string) => string): HelmFailure => {
  const error = /^Error: (.*?)(?:\n+Use --debug.*)?\s*$(?!\n)/ms.exec(stderr)?.[1]
  // Helm names every include that led to the error, and only the innermost place matters.
  const innermost = error?.replace(/\s*\n\s*/g, " ").replace(/^.*error calling include: /, "")
  const message = mask(innermost ?? "Helm was ended")
  const unplaced = { message, file: undefined, line: undefined, cause: undefined }
  if (error === undefined) return { ...unplaced, type: "refused", key: "ended", refusedPaths: [] }
  if (refusedBySchema.test(error)) return { ...unplaced, type: "refused", key: "schema", refusedPaths: pathsIn(error) }
  const places = [...error.matchAll(templatePlace)]
  const [, file, line] = places.findLast((place) => place[2] !== undefined) ?? places.at(-1) ?? []
  const type = refusedByTemplate.test(error) ? "refused" : "crashed"
  // Only the outermost line is given for a refusal, and no line of the template for invalid YAML.
  const reason = type === "crashed" && line !== undefined ? "" : error.replace(/"[^"]*"|varied-[\w-]+|\d+/g, "")
  return {
    type,
    message,
    key: `${file}:${line} ${reason}`,
    file,
    line: line === undefined ? undefined : Number(line),
    cause: causes.find(([, pattern]) => pattern.test(error))?.[0],
    refusedPaths: []
  }
}
