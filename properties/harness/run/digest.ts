/** A digest of every event of a run, by which runs are compared byte for byte. */
import { spawnSync } from "node:child_process"
import { createHash } from "node:crypto"
import { properties } from "#properties/all.ts"
import { run, type Options } from "#properties/harness/run.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { encodeLine } from "#traces/format.ts"
import { packageFile } from "#properties/harness/package-files.ts"

/** "<lines> lines, sha256 <hex>". All properties are checked, because they decide when a run ends. */
export const digest = (input: RunInput, parts?: Options["parts"]): string => {
  const hash = createHash("sha256")
  let lines = 0
  const record: Options["record"] = (line) => {
    hash.update(encodeLine(line))
    hash.update("\n")
    lines++
  }
  run(input, { properties, record, ...(parts === undefined ? {} : { parts }) })
  return `${lines} lines, sha256 ${hash.digest("hex")}`
}

export const digestInAnotherProcess = (input: RunInput): string => {
  const child = spawnSync(process.execPath, [packageFile("properties/plimsoll.js"), "digest"],
    { input: JSON.stringify(input), encoding: "utf8" })
  if (child.status !== 0) throw new Error(`the second process ended with ${child.status}: ${child.stderr}`)
  return child.stdout.trim()
}
