import { execFileSync } from "node:child_process"
import { createWriteStream, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import * as fc from "fast-check"
import { afterAll, describe, expect, it } from "vitest"
import { stringify } from "yaml"
import { openInput } from "#harness/files/input.ts"
import { JsonReader } from "#harness/files/json.ts"
import { inputLimits } from "#harness/files/limits.ts"
import { linesOf } from "#harness/files/lines.ts"
import { findFiles } from "#harness/files/paths.ts"
import { recordsIn, recordsOf } from "#harness/files/records.ts"
import { fileKindOf, wrongFileKindError } from "#harness/files/file-kind.ts"
import { readText } from "#harness/files/text.ts"
import { packageFile } from "#harness/package-files.ts"

const scratch = mkdtempSync(join(tmpdir(), "plimsoll-files-"))
afterAll(() => rmSync(scratch, { recursive: true }))
let files = 0
const write = (content, name = `file-${files++}`) => {
  writeFileSync(join(scratch, name), content)
  return join(scratch, name)
}
const all = async (batches) => {
  const items = []
  for await (const batch of batches) for (const item of batch) items.push(item)
  return items
}
const records = async (content) => all(recordsOf(await openInput(write(content))))
const outline = async (content) => (await records(content)).map(({ line, problem, value }) => [line, problem ?? value])

const values = [{ a: "é😀 \"{[\\", items: [{ b: [1, { c: null }] }, 2, [3], "]"] }, { object: { items: [] } }, { d: 1 }]
const json = values.map((value) => JSON.stringify(value))
const lines = `${json.join("\n")}\n`

describe("encodings", () => {
  const utf16 = (text) => Buffer.from(text, "utf16le")
  it.each([
    ["UTF-8", lines], ["a byte order mark", `\ufeff${lines}`], ["CRLF", lines.replaceAll("\n", "\r\n")],
    ["CR", lines.replaceAll("\n", "\r")], ["UTF-16LE", utf16(`\ufeff${lines}`)],
    ["UTF-16BE", utf16(`\ufeff${lines}`).swap16()], ["gzip", gzipSync(lines)],
    ["gzipped UTF-16", gzipSync(utf16(`\ufeff${lines}`))],
    ["two gzip members", Buffer.concat([gzipSync(lines.slice(0, 5)), gzipSync(lines.slice(5))])],
    ["gzip with padding", Buffer.concat([gzipSync(lines), Buffer.alloc(40_000)])]
  ])("%s gives the same text, lines and records", async (_, content) => {
    const file = write(content)
    expect(readText(file)).toBe(lines)
    const input = await openInput(file)
    expect(await all(linesOf(input))).toEqual(json.map((text, i) => ({ text, number: i + 1 })))
    expect((await all(recordsOf(input))).map(({ value }) => value)).toEqual(values)
  })
  it("refuses a file in a single-byte encoding", () => {
    expect(() => readText(write(Buffer.from("näme\n", "latin1")))).toThrow("neither UTF-8 nor UTF-16")
  })
  it("reads a file that ends within a character", () => {
    expect(readText(write(Buffer.from("a\né").subarray(0, -1)))).toBe("a\n")
  })
  it("delivers everything before the cut of a gzip file, and reports the cut", async () => {
    const packed = gzipSync(lines.repeat(5_000))
    const read = await records(packed.subarray(0, -8))
    expect([read.length, read.at(-1).problem]).toEqual([15_001, "cut"])
    expect(() => readText(write(packed.subarray(0, -8)))).toThrow("gzip data is cut short")
    await expect(records(Buffer.concat([packed.subarray(0, -8), Buffer.alloc(8)]))).rejects.toThrow("is damaged")
  })
  it("reads a pipe once, including its head", async () => {
    const pipe = join(scratch, "pipe")
    execFileSync("mkfifo", [pipe])
    createWriteStream(pipe).end(gzipSync(lines.repeat(2_000)))
    const input = await openInput(pipe)
    expect(await all(recordsOf(input))).toHaveLength(6_000)
    await expect(all(recordsOf(input))).rejects.toThrow("can be read only once")
  })
})

describe("layouts", () => {
  it.each([
    ["concatenated", json.join("")], ["an array", JSON.stringify(values)],
    ["an indented array", JSON.stringify(values, null, 1)], ["an array by lines", `[\n${json.join(",\n")}\n]`],
    ["pretty-printed", values.map((value) => JSON.stringify(value, null, 4)).join("\n")],
    ["unindented", values.map((value) => JSON.stringify(value, null, 1).replace(/^ +/gm, "")).join("")],
    ["a time before each line", json.map((text) => `2026-03-02T10:00:00.000Z ${text}`).join("\n")],
    ["a bracketed prefix", json.map((text) => `[pod/api/api] ${text}`).join("\n")],
    ["a file name before each line", json.map((text) => `audit.log: ${text}`).join("\n")],
    ["YAML documents", `# comment\n---\n${values.map((value) => stringify(value)).join("---\n")}...\n`],
    ["YAML as kubectl indents it", values.map((value) => stringify(value, { indentSeq: false })).join("---\n")],
    ["a YAML sequence", stringify(values)]
  ])("%s", async (_, text) => {
    expect((await records(text)).map(({ value }) => value)).toEqual(values)
    expect(recordsIn(text, "f").map(({ value }) => value)).toEqual(values)
  })
  it("parses any JSON as JSON.parse does, wherever the chunks end", async () => {
    const value = fc.oneof(fc.jsonValue({ maxDepth: 1 }), fc.string({ unit: fc.constantFrom(..."\\\"[}") }))
    const list = fc.array(value, { maxLength: 3 })
    const object = fc.dictionary(fc.constantFrom("items", "object", "a"),
      fc.oneof(value, list, fc.record({ items: list })))
    const sizes = fc.integer({ min: 1, max: 50 })
    await fc.assert(fc.property(fc.array(object), fc.nat(2), sizes, (objects, indent, size) => {
      const texts = objects.map((one) => JSON.stringify(one, null, indent))
      const [text, read] = [texts.join(""), []]
      const reader = new JsonReader("f", ({ value }) => read.push(value))
      for (let at = 0; at < text.length; at += size) reader.take(text.slice(at, at + size))
      reader.end()
      expect(read).toEqual(texts.map((one) => JSON.parse(one)))
    }), { seed: 1, numRuns: 100 })
  })
  it("knows the line of each item of a list", async () => {
    for (const text of ["{\n\"items\": [\n{\"a\": 1},\n{\"a\": 2}]}", "kind: List\nitems:\n- a: 1\n- a: 2\n"]) {
      const [{ itemLines, value }] = await records(text)
      expect(value.items.map((item) => itemLines.get(item))).toEqual([3, 4])
    }
  })
  it("resolves YAML aliases between the items of a list", () => {
    expect(recordsIn("items:\n- a: &x 1\n- a: *x\n", "f")[0].value).toEqual({ items: [{ a: 1 }, { a: 1 }] })
  })
  it("reports text that is not a record, and goes on after it", async () => {
    expect(await outline("Warning: old\n{\"a\":1}\n{\"a\":\"x\n{\"a\":[\n{\"a\":2}\n{a}\n{\"a\":")).toEqual(
      [[1, "text"], [2, { a: 1 }], [3, "damaged"], [4, "damaged"], [5, { a: 2 }], [6, "damaged"], [7, "cut"]])
    expect(await outline("[{\"a\":1},\n")).toEqual([[1, { a: 1 }], [1, "cut"]])
    expect(await outline("a: 1\n---\nb: 1\nb: 2\n---\nc: 1\n")).toEqual([[1, { a: 1 }], [4, "damaged"], [6, { c: 1 }]])
    expect(() => recordsIn("{}\nnonsense\n", "f")).toThrow("f:2 is not JSON")
  })
})

describe("limits", () => {
  const long = "x".repeat(inputLimits.line + (2 << 20))
  it.each([
    ["a long line", long, "limit of 32 MiB"], ["a long string", `{"a":"${long}"}`, "limit of 32 MiB"],
    ["a long YAML value", `a: ${long}`, "limit of 8 MiB"],
    ["deep JSON", `{"a":${"[".repeat(600)}${"]".repeat(600)}}`, "limit of 500 levels"],
    ["unclosed deep JSON", "[".repeat(2 << 20), "limit of 500 levels"],
    ["circular YAML in brackets", "a: [&x [*x]]\n", "limit of 500 levels"],
    ["circular YAML", "a: &x\n  b: *x\n", "limit of 500 levels"],
    ["an endless record", `{\n"a": [\n${"1,\n".repeat(600_000)}`, "limit of 500,000"],
    ["blank lines", gzipSync("\n".repeat(1 << 20)), "limit of 100,000"],
    ["blanks", " ".repeat(long.length), "limit of 32 MiB"]
  ])("rejects %s", async (_, content, message) => {
    await expect(records(content)).rejects.toThrow(message)
  })
  it("rejects a long line in every reader", async () => {
    const file = write(long)
    expect(() => readText(file)).toThrow("limit of 32 MiB")
    await expect(all(linesOf(await openInput(file)))).rejects.toThrow(`${file}:1: a line or record is longer`)
  })
  it("reads a list that is longer than the limit on a line", async () => {
    const items = Array(40).fill({ data: "x".repeat(1 << 20) })
    const [{ value }] = await records(`${JSON.stringify({ type: "LIST", object: { items } })}\n`)
    expect(value.object.items.map(({ data }) => data.length)).toEqual(Array(40).fill(1 << 20))
  })
})

describe("arguments", () => {
  it("expands directories and patterns in natural order, and names each file once", () => {
    const directory = join(scratch, "logs")
    mkdirSync(join(directory, "old"), { recursive: true })
    const [two, ten, old] = ["a-2.log", "a-10.log", "old/b.gz", ".hidden"].map((name) => write("", `logs/${name}`))
    const paths = (...given) => findFiles(given).map(({ path }) => path)
    expect(paths(directory, two, "-")).toEqual([two, ten, old, "-"])
    expect(paths(`${directory}/*.log`)).toEqual([two, ten])
    expect(() => paths(`${directory}/*.json`)).toThrow("no file matches")
  })
  it("names the cause when a file cannot be read", async () => {
    await expect(openInput(join(scratch, "absent"))).rejects.toThrow("there is no such file")
    expect(() => readText(scratch)).toThrow("it is a directory")
  })
})

describe("the kind of a file", () => {
  it.each([
    ["golden.ndjson", "trace"], ["recordings/under-faults.ndjson.gz", "recording"],
    ...Object.entries({
      "audit-array.json": "audit log", "audit-eks-export.log": "audit log", "audit-gke.log": "audit log",
      "history-initial-zero.edn": "history", "job.yaml": "manifest", "nodes.csv": "csv", "watch.yaml": "watch",
      "watch-without-events.json": "objects"
    }).map(([file, sort]) => [`fixtures/inputs/${file}`, sort])
  ])("%s is %s", async (file, sort) => {
    expect(fileKindOf((await openInput(packageFile(`traces/${file}`))).head)).toBe(sort)
  })
  it.each([
    ["{\n \"plimsoll\": \"regression\"", "saved input"], ["{\"plimsoll\":\"results\"}", "results"], [" \n", "empty"],
    ["apiVersion: v1\nclusters: []\nkind: Config\n", "kubeconfig"], ["NAME   READY\nweb    1/1\n", "table"],
    ["PK\u0003\u0004", "archive"], ["\u007fELF\u0002\u0001\0\0\0", "binary"],
    ["{\"a\":1}", "json"], ["a: 1\n", "yaml"], ["hello\n", "text"]
  ])("case %#", (text, sort) => expect(fileKindOf(text)).toBe(sort))
  it("is named with the command that takes it", () => {
    expect(wrongFileKindError("f", "results", "a trace").message)
      .toBe("f: this is the results of a campaign; expected a trace. Hint: `plimsoll merge` takes it")
  })
})
