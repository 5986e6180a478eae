/** A copy of this checkout as git would deliver it, with the uncommitted changes, and without a build. */
import { execFileSync } from "node:child_process"
import { cpSync, existsSync } from "node:fs"
import { join } from "node:path"
import { packageFile } from "#harness/package-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"

export const sourceCopy = (): string => {
  const directory = newDirectory()
  const args = ["ls-files", "--cached", "--others", "--exclude-standard"]
  const files = execFileSync("git", args, { cwd: packageFile("."), encoding: "utf8" })
    .trimEnd()
    .split("\n")
  for (const file of files) {
    if (existsSync(packageFile(file))) cpSync(packageFile(file), join(directory, file))
  }
  return directory
}
