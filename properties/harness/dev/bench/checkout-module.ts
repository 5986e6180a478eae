/** Lets the worker of a paired benchmark load modules of the checkout that is its first argument. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"

/** The module is given by its paths from properties/harness/, in this release and in 0.10.0. */
export const load = <Module>(...paths: ReadonlyArray<string>): Promise<Module> => {
  const files = paths.map((path) => join(process.argv[2]!, "properties", "harness", path))
  return import(pathToFileURL(files.find((file) => existsSync(file)) ?? files[0]!).href) as Promise<Module>
}
