/** A digest of every event of a run, by which runs are compared byte for byte. */
import { createHash } from "node:crypto"
import { text } from "node:stream/consumers"
import { Effect } from "effect"
import { properties } from "#properties/kubernetes/all.ts"
import { childProcess, describeExit } from "#harness/processes/child.ts"
import { isPosix } from "#harness/processes/posix.ts"
import { runBlocking, type Sliced } from "#harness/processes/slices.ts"
import { slicedRun, type Options } from "#harness/run.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { encodeLine } from "#traces/format.ts"
import { packageFile } from "#harness/package-files.ts"

/** "<lines> lines, sha256 <hex>". All properties are checked, because they decide when a run ends. */
export const digest = (input: RunInput, parts?: Options["parts"]): string => runBlocking(slicedDigest(input, parts))

export function* slicedDigest(input: RunInput, parts?: Options["parts"]): Sliced<string> {
  const hash = createHash("sha256")
  let lines = 0
  const record: Options["record"] = (line) => {
    hash.update(encodeLine(line))
    hash.update("\n")
    lines++
  }
  yield* slicedRun(input, { properties, record, ...(parts === undefined ? {} : { parts }) })
  return `${lines} lines, sha256 ${hash.digest("hex")}`
}

export const digestInAnotherProcess = (input: RunInput): Effect.Effect<string> => Effect.gen(function* () {
  const command = [process.execPath, packageFile("properties/plimsoll.js"), "digest"]
  const child = yield* childProcess({ command, stdio: ["pipe", "pipe", "inherit"], isGroup: isPosix() })
  // The exit status reports a process that ends before it has read its input.
  child.process.stdin!.on("error", () => {}).end(JSON.stringify(input))
  const output = yield* Effect.promise(() => text(child.process.stdout!))
  const status = yield* child.exited
  if (status.code !== 0) throw new Error(`the second process ended ${describeExit(status)}`)
  return output.trim()
}).pipe(Effect.scoped, Effect.orDie)
