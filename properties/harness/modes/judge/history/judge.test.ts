/** From a history's file to the text, JSON, JUnit and exit code of `judge --history`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import { afterAll, expect, it } from "vitest"
import { historyReport } from "#harness/modes/judge/history/run.ts"
import { type JudgedHistory, judgeHistory } from "#harness/modes/judge/history/judge.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { junitOf } from "#harness/report/junit.ts"
import { concluded, reportText } from "#properties/testing/reports.ts"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-history-"))
afterAll(() => rmSync(directory, { recursive: true }))

const file = (text: string | Buffer, name = "history.edn"): string => {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}
const op = (process: number, type: string, f: string, value: string): string =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`
const begun = op(0, "invoke", "write", "[7 1]") + op(0, "ok", "write", "[7 1]") + op(1, "invoke", "cas", "[7 [1 2]]") +
  op(2, "invoke", "cas", "[7 [5 6]]") + op(2, "fail", "cas", "[7 [5 6]]") + op(3, "invoke", "read", "[7 nil]")
const textOf = (judged: JudgedHistory) => reportText(historyReport(judged, "F"))
const resultOf = (judged: JudgedHistory) => concluded(historyReport(judged, "F"))
/** The exit code, and the numbers of failures and errors in JUnit. */
const outcome = (judged: JudgedHistory) => [resultOf(judged).conclusion.exitCode,
  .../failures="(\d+)" errors="(\d+)"/.exec(junitOf(resultOf(judged)))!.slice(1).map(Number)]

it("summarizes a history that holds", async () => {
  const judged = await judgeHistory(file(`${begun}{:process :nemesis :type :info}\n${op(3, "ok", "read", "[7 2]")}`))
  expect(textOf(judged)).toBe(`Operations   2 ok, 1 with unknown outcome, 1 failed
Skipped      1 nemesis entry
Model        cas-register, 1 object
Initial      nil (assumed; --initial VALUE sets another)
Checked      1 property
               history.linearizable: 2 cases

held: the history is linearizable`)
  expect(outcome(judged)).toEqual([0, 0, 0])
})

it("explains a violation, also from gzipped UTF-16 with CRLF", async () => {
  const text = begun + op(3, "ok", "read", "[7 nil]") + op(1, "ok", "cas", "[7 [1 2]]")
  const judged = await judgeHistory(file(gzipSync(Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"))))
  expect(textOf(judged)).toBe(`Safety violation: history.linearizable:7
  Property   the history of key 7 is linearizable
  Found      No valid order includes line 7: process 3 :read [7 nil] (invoked at line 6).
             Every shorter prefix of the history is valid.
             Possible states:
               1
               2
             Completed before it:
               line 2: process 0 :write [7 1]
             Still in progress:
               line 3: process 1 :cas [7 [1 2]]

Operations   3 ok, 0 with unknown outcome, 1 failed
Model        cas-register, 1 object
Initial      nil (assumed; --initial VALUE sets another)
Checked      1 property

violated: the history is not linearizable`)
  expect(outcome(judged)).toEqual([1, 1, 0])
})

it("is inconclusive if no operation completed, or if the search reached its limit", async () => {
  const judged = await judgeHistory(file(op(0, "invoke", "read", "nil") + op(0, "info", "read", "nil")))
  expect(judged).toMatchObject({ answered: 0, unknown: 1 })
  expect([outcome(judged), textOf(judged)]).toEqual([[5, 0, 2], expect.stringContaining("nothing was checked")])
  const wide = { ...judged, answered: 9, objects: 3, undecided: [["1"], ["2"]] }
  expect([outcome(wide), textOf(wide)]).toEqual([[5, 0, 3], expect.stringContaining("limit for 2 of 3 objects")])
})

it("takes the initial value in the syntax of the history, and says when it assumed nil", async () => {
  const json = (value: unknown) => file(JSON.stringify([{ process: 0, type: "invoke", value: [["r", "x", null]] },
    { process: 0, type: "ok", value: [["r", "x", value]] }]))
  expect(textOf(await judgeHistory(json(0)))).toContain("assumed to be nil. If registers start at 0, pass it with")
  expect(textOf(await judgeHistory(json(0), "nil"))).not.toContain("assumed")
  for (const [value, initial, verdict] of [[0, "0", "held"], [0, "\"0\"", "safety"], [null, "0", "safety"],
    [null, "null", "held"], [{ a: [1, 2] }, "{\"a\":[1,2]}", "held"]] as const) {
    const { conclusion } = resultOf(await judgeHistory(json(value), initial))
    expect([value, initial, conclusion.verdict]).toEqual([value, initial, verdict])
  }
  const cas = op(0, "invoke", "cas", "[:a :b]") + op(0, "ok", "cas", "[:a :b]")
  expect(resultOf(await judgeHistory(file(cas), ":a")).conclusion.verdict).toBe("held")
})

it.each<readonly [string, () => string, string | undefined, RegExp]>([
  ["a missing file", () => join(directory, "none.gz"), undefined, /there is no such file/],
  ["an empty file", () => file(""), undefined, /is empty; expected a Jepsen history/],
  ["plain text", () => file("hello"), undefined, /this is text .*; expected a Jepsen history/],
  ["text before the entries", () => file(`history:\n${begun}`), undefined, /the first line is neither EDN nor JSON/],
  ["a recording", () => file("{\"recording\":1}"), undefined, /this is a recording of a cluster/],
  ["truncated EDN", () => file("{"), undefined, /history\.edn: line 1 is not valid EDN: it is cut short/],
  ["truncated gzip", () => file(gzipSync(begun).subarray(0, -4)), undefined, /ends within its compressed data/],
  ["an invalid initial value", () => file(begun), "[", /--initial \[: expected one EDN value/],
  ["two initial values", () => file(begun), "1 2", /expected one EDN value/],
  ["an initial value for lists", () => file(op(0, "invoke", "append", "1")), "0", /applies to registers/]
])("rejects %s", async (_, path, initial, message) => {
  const error = await judgeHistory(path(), initial).catch((thrown) => thrown)
  expect(error).toBeInstanceOf(BadInput)
  expect(error.message).toMatch(message)
})
