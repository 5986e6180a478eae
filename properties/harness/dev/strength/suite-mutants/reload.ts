/** Evaluates an area's modules again, so that a mutant of code that runs only at their load has an effect. */
import { registerHooks } from "node:module"
import { pathToFileURL } from "node:url"
import { switches } from "#harness/dev/strength/code-mutation/switches.ts"

/** Imports a new copy of the module with these mutants active. The same mutants get the same copy. */
export type Reload = <Module>(specifier: string, ids: ReadonlyArray<string>) => Promise<Module>

/** Must be called before the files are imported. A copy shares every module that does not depend on them. */
export const reloaderOf = (files: ReadonlyArray<string>): Reload => {
  const importersByUrl = new Map<string, Set<string>>()
  const dependents = new Set<string>()
  registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = next(specifier, context)
      const { url } = resolved
      const [parent = "", copy] = (context.parentURL ?? "").split("?")
      if (copy !== undefined) return dependents.has(url) ? { ...resolved, url: `${url}?${copy}` } : resolved
      importersByUrl.set(url, (importersByUrl.get(url) ?? new Set<string>()).add(parent))
      return resolved
    }
  })
  return async (specifier, ids) => {
    for (const file of files) dependents.add(pathToFileURL(file).href)
    for (const url of dependents) for (const importer of importersByUrl.get(url) ?? []) dependents.add(importer)
    switches.activeMutants = new Set(ids)
    try {
      return await import(`${import.meta.resolve(specifier)}?mutants=${ids.join()}`)
    } finally {
      delete switches.activeMutants
    }
  }
}
