/**
 * Any text gives Plimsoll's own parsers a result or a clear error. The texts are random bytes, sequences of
 * tokens, and one token repeated thousands of times. PLIMSOLL_CASES sets the number of each.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { applyJsonPatch } from "#impl/api-server/json-patch.ts"
import { compile } from "#model/objects/cel.ts"
import { CostExceeded } from "#model/objects/cel/cost.ts"
import { dyn } from "#model/objects/cel/static-types.ts"
import { CelError } from "#model/objects/cel/values.ts"
import { compileJsonPath } from "#model/objects/json-path.ts"
import { predict } from "#model/objects/programs/shell.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"

const settings = { seed: 1, numRuns: Number(process.env["PLIMSOLL_CASES"] ?? 1_500) }

const textOf = (words) => {
  const token = fc.constantFrom(...words.split(" ").map((word) => word.replaceAll("·", " ")))
  const phrase = (maxLength) => fc.array(token, { minLength: 1, maxLength }).map((tokens) => tokens.join(""))
  const nested = fc
    .tuple(phrase(2), phrase(3), phrase(2), phrase(3), fc.constantFrom(300, 6_000))
    .map(([start, open, middle, close, times]) => start + open.repeat(times) + middle + close.repeat(times))
  return fc.oneof(
    { weight: 30, arbitrary: phrase(4) },
    { weight: 50, arbitrary: phrase(20) },
    { weight: 15, arbitrary: fc.string({ unit: "binary" }) },
    { weight: 2, arbitrary: nested }
  )
}

/** `parse` returns whether it accepted the input. A generator that gives only one of the two shows nothing. */
const bothOutcomes = async (arbitrary, parse) => {
  const outcomes = new Set()
  await fc.assert(
    fc.property(arbitrary, (input) => void outcomes.add(parse(input))),
    settings
  )
  expect([...outcomes].toSorted()).toEqual([false, true])
}

it.each(["kubectl", "standard"])("YAML in the syntax %s gives documents, or an error with a line", async (syntax) => {
  const tokens =
    "a 1 0x1 ~ :· : -· ?· \n \n· \n·· \t [ ] { } , ' \" \\ \\u12 &a· *a <<:· ! !!int· !!binary· | >- |2 " +
    "# ·# --- ... %YAML \r \u00a0 .inf __proto__"
  await bothOutcomes(textOf(tokens), (text) => {
    try {
      for (const { lineAt } of parseDocuments(text, "file", syntax)) expect(lineAt(["a", 0])).toBeGreaterThan(0)
      return true
    } catch (error) {
      if (!(error instanceof BadInput)) throw error
      expect(error.message).toMatch(/^file:\d+: \S/)
      return false
    }
  })
})

const sample = { a: [1, { a: "b" }, null], b: "text", c: { a: 1.5 } }

it("CEL gives a value or a reason", async () => {
  const tokens =
    "self self .a .b .?c [0] [?1] 1 -1 9223372036854775807 1u 1.5 1e999 'a' '\\u12 b'a' r\" ''' true " +
    "null ( ) [ ] { } , : ? ! - + * / % == < && || ·in· has( size( int( string( duration( timestamp( " +
    "quantity( .map(x, .all(x, x .matches( .substring( .format( .orValue( // \n"
  await bothOutcomes(textOf(tokens), (text) => {
    const program = compile(text, { variables: { self: dyn } })
    if (typeof program === "string") return program === "" ? undefined : false
    try {
      program.run({ self: sample })
    } catch (error) {
      if (!(error instanceof CelError || error instanceof CostExceeded)) throw error
    }
    return true
  })
})

it("JSONPath gives values, or is refused", async () => {
  const tokens =
    ". .a .a .c .. .* [ ] [0] [*] [-1] [0:2] [::0] [0,1] ['a'] [?( [?(@.a )] @ $ == != < \"b\" ' 1 1e999 " +
    ", : { } \\ · .constructor"
  await bothOutcomes(textOf(tokens), (text) => {
    const path = compileJsonPath(text)
    path?.(sample)
    return path !== undefined
  })
})

it("a JSON patch gives a document or is refused, and changes neither its target nor a prototype", async () => {
  const pointer = textOf("/a /a /b /c /0 /1 /- /-1 /01 /9 / ~0 ~1 ~ /__proto__ /constructor /prototype /length")
  const op = fc.constantFrom("add", "remove", "replace", "move", "copy", "test", "other")
  const operation = fc.record(
    { op, path: pointer, from: pointer, value: fc.jsonValue({ maxDepth: 2 }) },
    { requiredKeys: ["op"] }
  )
  const before = JSON.stringify(sample)
  await bothOutcomes(
    fc.array(fc.oneof({ weight: 9, arbitrary: operation }, { weight: 1, arbitrary: fc.jsonValue() }), { maxLength: 3 }),
    (patch) => {
      const result = applyJsonPatch(sample, patch)
      expect([JSON.stringify(sample), Object.keys(Object.prototype), Object.keys(Array.prototype)]).toEqual([
        before,
        [],
        []
      ])
      return result !== undefined
    }
  )
})

it("a shell script gives a prediction", async () => {
  const tokens =
    "sleep· 1 1e999 -1 true false exit· echo· exec· trap· sh·-c· eval· x x=1 $x ${x:- $( $(( ` ' \" \\ ( " +
    ") {· ;} ; ;· & && || | > <<E\n \n · if· then· else· fi while· until· do· done for·x·in· case· esac " +
    "f()· f [· ·] # seq· !·"
  await bothOutcomes(textOf(tokens), (text) => {
    const { isPlain, sleep_ms = 0 } = predict(["sh", "-c", text])
    expect(sleep_ms).toBeGreaterThanOrEqual(0)
    return isPlain
  })
})

it("a script of thousands of nested functions is unpredictable", () => {
  expect(predict(["sh", "-c", "f() ".repeat(20_000)]).isPlain).toBe(false)
})
