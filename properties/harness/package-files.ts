/** Locates the package's own data files, from the source and from the bundles in dist/ alike. */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { dirname, join } from "node:path"

const root = dirname(createRequire(import.meta.url).resolve("plimsoll/package.json"))

/** The absolute path of a file, given from the root. Only files in `files` of package.json are installed. */
export const packageFile = (path: string): string => join(root, path)

/** The version of the package. */
export const version: string =
  (JSON.parse(readFileSync(packageFile("package.json"), "utf8")) as { readonly version: string }).version
