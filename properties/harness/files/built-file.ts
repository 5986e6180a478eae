/** Reads what the build has written. A checkout that was installed without scripts has no build. */
import { existsSync, readFileSync } from "node:fs"
import { BadInput } from "#harness/files/bad-input.ts"
import { packageFile } from "#harness/package-files.ts"

/** `path` is below dist/. Throws BadInput. */
export const readBuiltFile = (path: string): Buffer => {
  const file = packageFile(`dist/${path}`)
  if (existsSync(file)) return readFileSync(file)
  throw new BadInput({ message: `Plimsoll is not built: run "npm run build" in ${packageFile(".")}` })
}
