/** The reporter for SARIF 2.1.0. The log has an error that is not suppressed exactly if the exit code is not 0. */
import { statSync } from "node:fs"
import { isAbsolute, relative, sep } from "node:path"
import { pathToFileURL } from "node:url"
import type { Location, Log, Message, Result } from "sarif"
import { version } from "#properties/harness/package-files.ts"
import type { Concluded, Finding, SourceLine } from "#properties/harness/report/report.ts"

const inconclusiveRule = "plimsoll.inconclusive"

/** A file below the working directory gets a relative URI, which code hosts resolve against the repository. */
const uriOf = (file: string): string => {
  const path = relative(".", file)
  const segments = path.split(sep)
  if (segments[0] === ".." || isAbsolute(path)) return pathToFileURL(file).href
  return segments.map(encodeURIComponent).join("/")
}

/** False for standard input and for a directory. */
const isFile = (path: string): boolean => {
  try {
    return statSync(path).isFile()
  } catch {
    return false
  }
}

const firstLineOf = (file: string | undefined): SourceLine | undefined =>
  file === undefined ? undefined : { file, line: 1 }

/** The first candidate that is in a file. */
const locationsOf = (...candidates: ReadonlyArray<SourceLine | undefined>): Array<Location> => {
  const source = candidates.find((candidate) => candidate !== undefined && isFile(candidate.file))
  if (source === undefined) return []
  return [{ physicalLocation: { artifactLocation: { uri: uriOf(source.file) }, region: { startLine: source.line } } }]
}

/** SARIF reads "[text](target)" as a link even in plain text. */
const messageOf = (text: string): Message => ({ text: text.includes("](") ? text.replace(/[\\[\]]/g, "\\$&") : text })

const resultOf = (finding: Finding, { report }: Concluded): Result => {
  const { actor, expected, found, kind, message, objects, property, replay, source, steps, trace, waiver } = finding
  const claim = report.claims.find(({ id }) => id === property)
  return {
    ruleId: property,
    level: "error",
    message: messageOf([message, ...steps.map((step, index) => `${index + 1}. ${step}`)].join("\n")),
    locations: locationsOf(source, claim?.source, firstLineOf(report.input), firstLineOf(trace)),
    suppressions: waiver === undefined ? [] : [{ kind: "external", justification: waiver }],
    properties: { kind, objects, actor, expected, found, trace, replay }
  }
}

export const sarifOf = (concluded: Concluded): string => {
  const { command, conclusion, mode, report } = concluded
  const { findings, input, warnings = [] } = report
  const { exitCode, reasons, sentence, verdict } = conclusion
  const remark = (ruleId: string, level: Result.level, message: string, source: SourceLine | undefined): Result => ({
    ruleId,
    level,
    message: messageOf(message),
    locations: locationsOf(source, firstLineOf(input)),
    suppressions: []
  })
  const results = [
    ...findings.map((finding) => resultOf(finding, concluded)),
    ...reasons.map(({ message, source }) => remark(inconclusiveRule, "error", message, source)),
    ...warnings.map(({ id, message, source }) => remark(id, "warning", message, source))
  ]
  const sentences = new Map(findings.map(({ property, says }) => [property, says]))
  sentences.set(inconclusiveRule, "every requested claim is exercised, and every check is completed")
  const ruleIds = new Set(results.map(({ ruleId }) => ruleId!))
  const rules = [...ruleIds].map((id) => ({ id, shortDescription: { text: sentences.get(id) ?? id } }))
  const log: Log = {
    $schema: "https://json.schemastore.org/sarif-2.1.0.json",
    version: "2.1.0",
    runs: [
      {
        tool: { driver: { name: "Plimsoll", version, rules } },
        invocations: [{ commandLine: command, exitCode, executionSuccessful: verdict !== "crash" }],
        results,
        properties: { mode, verdict, sentence }
      }
    ]
  }
  return `${JSON.stringify(log, undefined, 2)}\n`
}
