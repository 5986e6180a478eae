/** Opens pages in the Chromium on PATH (or in $CHROMIUM), and collects what they do wrong. */
import { existsSync } from "node:fs"
import { delimiter, join } from "node:path"
import { pathToFileURL } from "node:url"
import { type Browser, chromium, type Page } from "playwright-core"

export const launchBrowser = (): Promise<Browser> => {
  const executablePath =
    process.env["CHROMIUM"] ??
    (process.env["PATH"] ?? "")
      .split(delimiter)
      .map((directory) => join(directory, "chromium"))
      .find(existsSync)
  if (executablePath === undefined) throw new Error("no chromium is on PATH: run .ci/install-tools, or set CHROMIUM")
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic", "--disable-sync"] })
}

export interface OpenedPage {
  readonly page: Page
  /** Console errors and warnings, uncaught exceptions, dialogs, and requests for anything but a local file. */
  readonly problems: ReadonlyArray<string>
}

/** Opens a file in a window of a laptop's size. `fragment` begins with "#". */
export const openPage = async (
  browser: Browser,
  file: string,
  { colorScheme = "light" as "light" | "dark", fragment = "" } = {}
): Promise<OpenedPage> => {
  const page = await browser.newPage({ viewport: { width: 1440, height: 860 }, colorScheme })
  const problems: Array<string> = []
  page.on("console", (message) => /error|warning/.test(message.type()) && problems.push(message.text()))
  page.on("pageerror", (error) => problems.push(error.stack ?? error.message))
  page.on("dialog", (dialog) => problems.push(`dialog: ${dialog.message()}`) && void dialog.dismiss())
  page.on("request", (request) => /^(file|data):/.test(request.url()) || problems.push(`request: ${request.url()}`))
  await page.goto(pathToFileURL(file).href + fragment)
  return { page, problems }
}
