/** Importing the library leaves the user's process as it was. */
import { execFileSync } from "node:child_process"
import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"

const script = `
import { AsyncLocalStorage } from "node:async_hooks"
import { cachedDataVersionTag } from "node:v8"

const watched = { globalThis, process, env: process.env, Error, Math, Date, Promise, JSON, Object,
  "Object.prototype": Object.prototype, "Array.prototype": Array.prototype, "String.prototype": String.prototype }
const snapshot = () => new Map([
  ["V8 flags", cachedDataVersionTag()],
  ["listeners", process.eventNames().map((name) => String(name) + process.listenerCount(name)).join()],
  ...Object.entries(watched).flatMap(([name, object]) => Reflect.ownKeys(object).flatMap((key) => {
    const descriptor = Object.getOwnPropertyDescriptor(object, key)
    return "value" in descriptor ? [[name + "." + String(key), descriptor.value]] : []
  }))
])
// Node defines many globals on first use.
for (const key of Reflect.ownKeys(globalThis)) if (!String(key).endsWith("Storage")) void globalThis[key]

const before = snapshot()
await import("plimsoll")
const after = snapshot()
const changed = [...new Set([...before.keys(), ...after.keys()])]
  .filter((key) => !Object.is(before.get(key), after.get(key)))

// The user's own Effect programs must keep their async context when a fiber is resumed from elsewhere.
const { Effect } = await import("effect")
const storage = new AsyncLocalStorage()
let resume
const context = storage.run("kept", () => Effect.runPromise(
  Effect.map(Effect.callback((given) => void (resume = given)), () => storage.getStore() ?? "lost")))
resume(Effect.void)
console.log(JSON.stringify({ changed, context: await context }))
`

it("changes no global, no V8 flag, no listener, and nothing in the user's Effect", () => {
  const output = execFileSync(process.execPath,
    ["--conditions=plimsoll-source", "--no-warnings", "--input-type=module", "--eval", script],
    { cwd: packageFile("."), encoding: "utf8" })
  expect(JSON.parse(output)).toEqual({ changed: [], context: "kept" })
})
