/** One digest of some fixed runs, which stands for the simulator's behaviour. */
import { createHash } from "node:crypto"
import { readFileSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import type { RunInput } from "#harness/generate/run-input.ts"
import { packageFile } from "#harness/package-files.ts"
import { digest } from "#harness/run/digest.ts"

/**
 * One input for each focus area, and one for each change that those missed. Generated inputs would change with the
 * generators, which replays do not use.
 */
export const fixedInputs = (): ReadonlyArray<RunInput> => {
  const text = gunzipSync(readFileSync(packageFile("traces/fixtures/digest-inputs.ndjson.gz"))).toString()
  const lines = text.trimEnd().split("\n")
  return lines.map((line) => JSON.parse(line) as RunInput)
}

export const simulatorDigest = (): string => {
  const digests = fixedInputs().map((input) => digest(input))
  return createHash("sha256").update(digests.join()).digest("hex").slice(0, 16)
}
