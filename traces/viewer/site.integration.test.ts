import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterAll, beforeAll, expect, it } from "vitest"
import { siteFiles } from "#harness/spec/site.ts"
import { specification } from "#harness/spec/specification.ts"
import { accessibilityViolations, launchBrowser, openPage } from "#properties/testing/browser.ts"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-site-"))
let browser
beforeAll(async () => {
  for (const [path, text] of siteFiles(specification())) {
    mkdirSync(dirname(join(directory, path)), { recursive: true })
    writeFileSync(join(directory, path), text)
  }
  browser = await launchBrowser()
})
afterAll(async () => {
  await browser?.close()
  rmSync(directory, { recursive: true })
})

it("searches, steps a chart and plays a vector, without errors and accessibly in light and dark", async () => {
  const { page, problems } = await openPage(browser, join(directory, "index.html"))
  const shows = (selector, text) => page.locator(selector, { hasText: text }).first().waitFor()
  const press = (name) => page.locator("button", { hasText: name }).click()

  await page.locator("[role=combobox]").waitFor()
  await page.keyboard.press("/")
  await page.keyboard.type("may acquire elector")
  await shows("[aria-selected=true]", "mayAcquire")
  await page.keyboard.press("Enter")
  await page.waitForURL(/components\/leader-election.html#guard-elector-mayAcquire$/)

  await press("Step through leader-election.elector")
  await press("Send")
  await shows(".stage .result", "elector.started was accepted")
  await page.locator(".examples label", { hasText: "refused" }).first().click()
  await press("Send")
  await shows(".stage .result", /elector.acquired was refused by mayAcquire: .*identity.*State: standby/)
  await shows(".stepper .label.refused", "elector.acquired [mayAcquire]")
  await page.locator(".examples label", { hasText: "leading" }).click()
  await press("Send")
  await shows(".stepper .state.active .title", "leading")
  await shows(".stepper .label.taken", "elector.acquired [mayAcquire]")

  await page.locator("textarea").fill("{ </script>")
  await press("Send")
  await shows("[role=alert]", "The event is not valid JSON")
  expect(await accessibilityViolations(page)).toEqual([])
  await press("Undo")
  await shows(".stage .result", "State: standby")

  const refused = await page.locator("optgroup[label$=refused] option", { hasText: "isOverdue" }).first().textContent()
  await page.locator("select").selectOption({ label: refused })
  const count = Number(/ of (\d+)/.exec(await page.locator("label", { hasText: "Event 1 of" }).textContent())[1])
  for (let i = 0; i < count; i++) await press("Send")
  await shows(".stage .result", "was refused by isOverdue")
  await page.emulateMedia({ colorScheme: "dark" })
  await page.locator("[role=combobox]").fill("elector.lost")
  await shows("[aria-selected=true]", "elector.lost")
  expect(await accessibilityViolations(page)).toEqual([])
  await page.keyboard.press("Escape")
  await press("Reset")
  await shows(".stage .result", "A new instance")
  expect(problems).toEqual([])
})
