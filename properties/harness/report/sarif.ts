/** The reporter for SARIF 2.1.0. The log has an error exactly if the exit code is not 0. */
import { createHash } from "node:crypto"
import { statSync } from "node:fs"
import { dirname, isAbsolute, join, relative, sep } from "node:path"
import { pathToFileURL } from "node:url"
import type { Location, Log, Result } from "sarif"
import { version } from "#harness/package-files.ts"
import type { Concluded, Finding, SourceLine } from "#harness/report/report.ts"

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

/** A template of a packaged subchart is in no file, so the archive or the chart around it stands for it. */
const inFile = (source: SourceLine | undefined): SourceLine | undefined => {
  if (source === undefined || isFile(source.file)) return source
  for (let path = dirname(source.file); path !== dirname(path); path = dirname(path)) {
    const file = [path, join(path, "Chart.yaml")].find(isFile)
    if (file !== undefined) return firstLineOf(file)
  }
  return source.file.startsWith(`charts${sep}`) && isFile("Chart.yaml") ? firstLineOf("Chart.yaml") : undefined
}

/** The first candidate that is in a file. GitHub rejects a whole log if one result has no location. */
const locationsOf = (...candidates: ReadonlyArray<SourceLine | undefined>): Array<Location> => {
  const { file, line } = candidates.map(inFile).find(Boolean) ?? { file: "standard-input", line: 1 }
  return [{ physicalLocation: { artifactLocation: { uri: uriOf(file) }, region: { startLine: line } } }]
}

/**
 * It identifies a result across commits, so it depends on no line, pod name or time. GitHub's upload computes the key
 * `primaryLocationLineHash` itself, and warns of another value.
 */
const fingerprintOf = (rule: string, identity: unknown): Record<string, string> => {
  const hash = createHash("sha256").update(JSON.stringify([rule, identity]))
  return { "plimsollResult/v1": hash.digest("hex").slice(0, 16) }
}

/** SARIF reads "[text](target)" as a link even in plain text, and a single brace as part of a placeholder. */
const messageOf = (text: string): { text: string } => {
  const withoutLinks = text.includes("](") ? text.replace(/[\\[\]]/g, "\\$&") : text
  return { text: withoutLinks.replace(/[{}]/g, "$&$&") }
}

const resultOf = (finding: Finding, { report }: Concluded): Result => {
  const { actor, expected, found, kind, message, objects, property, replay, says, source, steps, trace, waiver } =
    finding
  const claim = report.claims.find(({ id }) => id === property)
  return {
    ruleId: property,
    // GitHub ignores suppressions.
    level: waiver === undefined ? "error" : "note",
    message: messageOf([message, ...steps.map((step, index) => `${index + 1}. ${step}`)].join("\n")),
    locations: locationsOf(source, claim?.source, firstLineOf(report.input), firstLineOf(trace)),
    partialFingerprints: fingerprintOf(property, objects.length > 0 ? [objects, finding.field] : says),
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
    partialFingerprints: fingerprintOf(ruleId, message),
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
  const rules = [...ruleIds].map((id) => ({ id, shortDescription: messageOf(sentences.get(id) ?? id) }))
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
