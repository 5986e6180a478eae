/** `npm run generate -- simulator-version` raises the simulator's version, and writes traces/golden.ndjson again. */
import { spawnSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { simulatorDigest } from "#harness/dev/simulator-version/digest.ts"
import { packageFile } from "#harness/package-files.ts"
import digests from "#harness/run/simulator-digests.json" with { type: "json" }
import { simulatorVersion } from "#harness/run/simulator-version.ts"

const version = simulatorVersion + 1
const raised = { ...digests, [version]: simulatorDigest() }
writeFileSync(packageFile("properties/harness/run/simulator-digests.json"), `${JSON.stringify(raised, null, 2)}\n`)

// Only a new process loads the new version.
const replay = ["properties/main.ts", "replay", "traces/bugs/api-01.json", "--to", "traces/golden.ndjson"]
const { status, stderr, stdout } = spawnSync(process.execPath, replay, { cwd: packageFile("."), encoding: "utf8" })
if (status !== 0) throw new Error(`the golden trace was not written again:\n${stdout}${stderr}`)
process.stdout.write(`The simulator's version is now ${version}.\n`)
