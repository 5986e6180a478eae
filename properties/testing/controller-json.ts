/** Reads the JSON of a controller's check. */
import type { CommonReport } from "#harness/report/json.ts"

/** The JSON of a controller's check, in which each finding also has the data of its counterexample. */
export const controllerJson = (stdout: string): object => {
  const json: { report: typeof CommonReport.Type; counterexamples?: ReadonlyArray<object> } = JSON.parse(stdout)
  const { counterexamples = [], report } = json
  return {
    ...json,
    findings: report.findings.map((finding, index) => ({ ...finding, ...counterexamples[index] })),
    undecided: report.undecided.map(({ message }) => message)
  }
}
