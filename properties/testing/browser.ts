/** What the tests of pages need: a browser, and a check of accessibility. */
import { createRequire } from "node:module"
import type { Page } from "playwright-core"

export { launchBrowser, type OpenedPage, openPage } from "#properties/testing/chromium.ts"

/** The page's violations of WCAG 2 AA, as axe finds them. */
export const accessibilityViolations = async (page: Page): Promise<ReadonlyArray<string>> => {
  await page.evaluate((createRequire(import.meta.url)("axe-core") as { readonly source: string }).source)
  return page.evaluate(`axe.run({ runOnly: ["wcag2a", "wcag2aa"], preload: false }).then(({ violations }) =>
    violations.map(({ id, nodes }) => id + ": " + nodes[0].html.slice(0, 200) + " " + nodes[0].failureSummary))`)
}
