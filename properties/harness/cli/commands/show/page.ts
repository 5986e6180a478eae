/** Runs `plimsoll show --html`. */
import { statSync } from "node:fs"
import { BadInput } from "#harness/report/outcome.ts"
import { writeTracePage } from "#harness/report/pages.ts"
import { row } from "#harness/report/terminal.ts"
import type { ShownTrace } from "#harness/report/pages/trace-page.ts"
import { keepContentsInPages } from "#harness/report/page-contents.ts"

const statusOf = (file: string) => {
  try {
    return statSync(file)
  } catch {
    return undefined
  }
}

/** The page is private if the trace's file is. Returns the exit code. */
export const showPage = (
  trace: ShownTrace & { readonly file: string },
  page: string,
  { json, keepContents = false }: { readonly json: boolean; readonly keepContents?: boolean }
): number => {
  const [source, target] = [trace.file === "-" ? undefined : statusOf(trace.file), statusOf(page)]
  if (source !== undefined && source.ino === target?.ino && source.dev === target.dev) {
    throw new BadInput({ message: `--html ${page} is the trace itself; name another file for the page` })
  }
  const isPrivate = source !== undefined && (source.mode & 0o077) === 0
  keepContentsInPages(keepContents)
  writeTracePage(page, { ...trace, file: trace.file === "-" ? undefined : trace.file }, isPrivate)
  console.log(json ? JSON.stringify({ page }) : row("Page", page))
  return 0
}
