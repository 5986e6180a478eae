/** Loads the scripts of the site's assets/ when they are first needed. */
import { useEffect, useState } from "preact/hooks"
import type { SiteGlobals } from "#traces/page-data/site.ts"

export const globals = globalThis as SiteGlobals

/** The address of a path from the root of the site. */
export const urlOf = (path: string): string => (document.documentElement.dataset["root"] ?? "") + path

const loads = new Map<string, Promise<unknown>>()

const load = (name: string): Promise<unknown> => {
  if (!loads.has(name)) {
    loads.set(name, new Promise((onload, reject) => {
      const onerror = (): void => reject(new Error(`The file assets/${name} could not be loaded.`))
      document.head.append(
        Object.assign(document.createElement("script"), { src: urlOf(`assets/${name}`), onload, onerror }))
    }))
  }
  return loads.get(name)!
}

/** Loads the scripts once `isWanted` is true. Returns whether they have run, or the error. */
export const useScripts = (names: ReadonlyArray<string>, isWanted: boolean): boolean | Error => {
  const [status, setStatus] = useState<boolean | Error>(false)
  useEffect(() => {
    if (isWanted) Promise.all(names.map(load)).then(() => setStatus(true), setStatus)
  }, [isWanted])
  return status
}
