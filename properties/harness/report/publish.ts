/** Concludes a report, and hands it to each reporter that the flags ask for. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { conclude } from "#harness/report/conclude.ts"
import { type Destinations, makeRoomFor } from "#harness/report/destinations.ts"
import { indexPageOf } from "#harness/report/index-page.ts"
import { jsonOf } from "#harness/report/json.ts"
import { junitOf } from "#harness/report/junit.ts"
import { markdownOf } from "#harness/report/markdown.ts"
import { probeDirectory, usageExitCode, writeBytes } from "#harness/report/outcome.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"
import type { Concluded } from "#harness/report/report.ts"
import { sarifOf } from "#harness/report/sarif.ts"
import { textOf } from "#harness/report/text.ts"
import { writePage } from "#harness/report/write-pages.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { wasRead } from "#harness/files/text.ts"
import { withChecksum } from "#harness/report/checksum.ts"
import { hideFromHelm } from "#harness/report/helm-ignore.ts"
import { shownText } from "#harness/processes/outlet.ts"

export interface PublishOptions extends Destinations {
  readonly json: boolean
  readonly verbose: boolean
  /** If false, a result without a violation gets an index only if the directory exists. */
  readonly createsOut: boolean
}

const writeReport = (file: string, text: string, isPrivate: boolean | undefined): void =>
  writeBytes(file, withChecksum(shownText(text)), isPrivate)

const writeIndex = (concluded: Concluded, { createsOut, out }: PublishOptions): string | undefined => {
  const { findings, isPrivate } = concluded.report
  if (!createsOut && findings.every(({ waiver }) => waiver !== undefined) && !existsSync(out)) return undefined
  return writePage(join(out, "index.html"), (path) => {
    probeDirectory(out)
    writeReport(path, indexPageOf(concluded, out), isPrivate)
  })
}

/** Masks Secrets, because a message may quote the value that a user's property or controller wrote. */
export const concludedOf = ({ command, report, ...rest }: Omit<Concluded, "conclusion">): Concluded => ({
  ...rest,
  command: knownSecrets.mask(command),
  conclusion: knownSecrets.maskAll(conclude(report)),
  report: { ...knownSecrets.maskAll(report), json: (given) => knownSecrets.maskAll(report.json(given)) }
})

/** Writes the files of --junit, --sarif and --markdown. Returns false if one could not be written. */
export const writeReportFiles = (concluded: Concluded, options: Destinations): boolean => {
  const reporters = [
    { file: options.junit, render: junitOf },
    { file: options.sarif, render: sarifOf },
    { file: options.markdown, render: markdownOf }
  ]
  let isComplete = true
  for (const { file, render } of reporters) {
    if (file === undefined) continue
    const write = (): void => {
      if (wasRead(file)) throw new BadInput({ message: `${file} is an input of this command; name another file` })
      makeRoomFor(file)
      writeReport(file, render(concluded), concluded.report.isPrivate)
    }
    if (writtenIfPossible(file, write) === undefined) isComplete = false
  }
  return isComplete
}

/**
 * Returns the exit code. The verdict is printed even if no file can be written. A report file that the user asked for
 * and did not get changes only an exit code of 0.
 */
export const publish = (result: Omit<Concluded, "conclusion">, options: PublishOptions): number => {
  const concluded = concludedOf(result)
  const isComplete = writeReportFiles(concluded, options)
  const index = writeIndex(concluded, options)
  hideFromHelm(options.out)
  console.log(options.json ? jsonOf(concluded, index) : textOf(concluded, options.verbose, index))
  return concluded.conclusion.exitCode || (isComplete ? 0 : usageExitCode)
}
