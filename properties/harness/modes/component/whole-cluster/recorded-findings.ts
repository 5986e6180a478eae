/** Checks the recording of the whole cluster, as `judge` does. */
import type { OwnWrites } from "#harness/modes/component/whole-cluster/own-writes.ts"
import type { Progress } from "#harness/report/progress.ts"
import { citingBy } from "#harness/report/broken-requirements.ts"
import type { Evidence } from "#harness/report/conclude.ts"
import { judgeFiles } from "#harness/modes/judge/check.ts"
import { evidenceOf } from "#harness/modes/judge/evidence.ts"
import { readingProgress } from "#harness/recordings/read/progress.ts"

export interface Subject {
  readonly file: string
  /** The release that the user has stated. */
  readonly kubernetes: string | undefined
  readonly ownWrites: OwnWrites
}

export interface JudgedRecording extends Pick<Evidence, "claims" | "findings" | "undecided"> {
  readonly events: number
  /** The number of violations that were writes of the check itself. */
  readonly ownViolations: number
}

export const judgeRecording = async (subject: Subject, progress: Progress): Promise<JudgedRecording> => {
  const { file, kubernetes, ownWrites } = subject
  const judged = await judgeFiles([file], { kubernetes, onProgress: readingProgress(progress) })
  let ownViolations = 0
  const verdicts = judged.verdicts.map((verdict) => {
    const { id, violations: all = [] } = verdict
    const violations = all.filter((breach) => !ownWrites.explains(id, breach))
    ownViolations += all.length - violations.length
    return { ...verdict, violations }
  })
  const { claims, findings, undecided } = evidenceOf({ ...judged, verdicts }, {})
  const cited = findings.map((finding) => ({
    ...finding,
    ...citingBy()({ id: finding.property, mismatches: finding.mismatches ?? [] })
  }))
  return { claims, findings: cited, undecided, events: judged.lines, ownViolations }
}
