/**
 * The exports of library-simulation.js, in a form that loads nothing before it is used. The build of the library puts
 * them in the place of the originals. The source cannot call `require` itself: a test runner that transforms the source
 * would then have two copies of each module.
 */
import { createRequire } from "node:module"
import { inspect } from "node:util"
import { packageFile } from "#harness/package-files.ts"

let loaded
const simulation = () => loaded ??= createRequire(import.meta.url)(packageFile("dist/lib/simulation.js"))

/** @param {string} name */
const onFirstCall = (name) => (/** @type {Array<unknown>} */ ...given) => simulation()[name](...given)

export const holds = onFirstCall("holds")
export const runInput = onFirstCall("runInput")
export const topology = onFirstCall("topology")
export const workload = onFirstCall("workload")
export const fault = onFirstCall("fault")
export const inputOf = onFirstCall("inputOf")

/** @param {Array<object>} list */
const filled = (list) => {
  if (list.length === 0) list.push(...simulation().properties)
  return list
}

/** `console.log` reads the target of a proxy without calling a trap. */
const unfilled = Object.defineProperty([], inspect.custom, { value: () => [...filled(unfilled)] })

export const properties = new Proxy(unfilled, {
  get: (list, key) => Reflect.get(filled(list), key),
  has: (list, key) => Reflect.has(filled(list), key),
  ownKeys: (list) => Reflect.ownKeys(filled(list)),
  getOwnPropertyDescriptor: (list, key) => Reflect.getOwnPropertyDescriptor(filled(list), key)
})
