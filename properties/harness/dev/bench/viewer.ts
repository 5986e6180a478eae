/** Wall times of the trace viewer in Chromium, on 200,000 events of the standard cluster and on a tenth of them. */
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { Browser } from "playwright-core"
import type { Operation } from "#model/events/operations.ts"
import type { Line } from "#model/events.ts"
import { launchBrowser, openPage } from "#harness/dev/bench/browser.ts"
import { standardRun } from "#harness/dev/bench/cluster.ts"
import { type Measured, median } from "#harness/dev/bench/measured.ts"
import { tracePage } from "#harness/report/pages/trace-page.ts"
import { Run } from "#harness/run.ts"

const events = 200_000

/** The standard run, with a ReplicaSet scaled every five seconds so that the trace is not mostly heartbeats. */
export const recorded = (): ReadonlyArray<Line> => {
  const lines: Array<Line> = []
  const standard = standardRun(11)
  const scaled = Array.from({ length: 1_400 }, (_, i): Operation => ({ type: "replicaSet.scale", id: 1_000 + i,
    at_ms: 30_000 + i * 5_000, name: `web-${i % 5}`, replicas: i % 2 === 0 ? 8 : 10 }))
  const input = { ...standard, safety_ms: 2 * 3_600_000,
    operations: [...standard.operations, ...scaled].sort((a, b) => a.at_ms - b.at_ms) }
  const run = new Run(input, { properties: [], record: (line) => void lines.push(line) })
  while (lines.length < events) if (!run.step()) throw new Error(`the run ended after ${lines.length} events`)
  return lines.slice(0, events)
}

/** Runs `action` in the page before each of 120 frames, and returns the time that the slowest but five took. */
const frameTime = (action: string): string => `(async () => {
  const [list, times] = [document.querySelector("[role=listbox]"), []]
  for (let i = 0, last = await new Promise(requestAnimationFrame); i < 120; i++) {
    ${action}
    const now = await new Promise(requestAnimationFrame)
    times.push(now - last)
    last = now
  }
  return times.sort((a, b) => b - a)[5]
})()`

/** From the start of the navigation, so without the start of a browser tab, to the frame after the first screen. */
const timeToFirstScreen = `(async () => {
  while (!document.querySelector("[role=option][aria-selected=true]")) await new Promise(requestAnimationFrame)
  await new Promise(requestAnimationFrame)
  return performance.now()
})()`

const timed_ms = async (task: () => Promise<unknown>): Promise<number> => {
  const began_ms = performance.now()
  await task()
  return performance.now() - began_ms
}

const measure = async (browser: Browser, lines: ReadonlyArray<Line>, file: string) => {
  const at = lines.findLast(({ chart }) => chart === "pod.pod")!.seq
  const write_ms = await timed_ms(async () => writeFileSync(file, tracePage({ header: { why: "bench" }, lines, at })))
  const openings: Array<number> = []
  for (let i = 0; i < 3; i++) {
    const { page } = await openPage(browser, file)
    openings.push(await page.evaluate<number>(timeToFirstScreen))
    await page.close()
  }
  const { page, problems } = await openPage(browser, file)
  await page.getByRole("button", { name: "All", exact: true }).click()
  await page.getByLabel("Heartbeats").check()
  await page.getByRole("tab", { name: "Cluster" }).click()
  const scroll_ms = await page.evaluate<number>(frameTime("list.scrollTop = i * 300"))
  const travel_ms = await page.evaluate<number>(
    frameTime(`list.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft", bubbles: true }))`))
  const search_ms = await timed_ms(async () => {
    await page.getByLabel("Search events").fill("web-3 deleted")
    await page.evaluate("new Promise(requestAnimationFrame)")
  })
  await page.close()
  if (problems.length > 0) throw new Error(problems[0])
  return { write_ms, open_ms: median(openings), scroll_ms, travel_ms, search_ms, bytes: statSync(file).size }
}

export const viewerBench = async (): Promise<ReadonlyArray<Measured>> => {
  const lines = recorded()
  const [browser, directory] = [await launchBrowser(), mkdtempSync(join(tmpdir(), "plimsoll-"))]
  try {
    const short = await measure(browser, lines.slice(0, events / 10), join(directory, "short.html"))
    const long = await measure(browser, lines, join(directory, "long.html"))
    return [
      { name: "writing the page of 200,000 events", value: long.write_ms / 1000, unit: "s" },
      { name: "its size", value: long.bytes / 1e6, unit: "MB" },
      { name: "opening it", value: long.open_ms / 1000, unit: "s", most: 3 },
      { name: "opening it, against 20,000 events", value: long.open_ms / short.open_ms, unit: "times", most: 10 },
      { name: "a frame while scrolling, 95th percentile", value: long.scroll_ms, unit: "ms" },
      { name: "that frame, against 20,000 events", value: long.scroll_ms / short.scroll_ms, unit: "times", most: 2 },
      { name: "a frame while stepping in time, 95th percentile", value: long.travel_ms, unit: "ms" },
      { name: "a search", value: long.search_ms, unit: "ms" }
    ]
  } finally {
    await browser.close()
    rmSync(directory, { recursive: true })
  }
}
