/** The exports of simulation.ts, in a form that loads nothing before it is used. */
import { inspect } from "node:util"
import type { Property } from "#properties/framework/property.ts"
import { loadSimulation, type Simulation } from "#harness/library/load-simulation.ts"

export const holds: Simulation["holds"] = (...given) => loadSimulation().holds(...given)
export const runInput: Simulation["runInput"] = (...given) => loadSimulation().runInput(...given)
export const topology: Simulation["topology"] = () => loadSimulation().topology()
export const workload: Simulation["workload"] = (...given) => loadSimulation().workload(...given)
export const fault: Simulation["fault"] = (...given) => loadSimulation().fault(...given)
export const inputOf: Simulation["inputOf"] = (...given) => loadSimulation().inputOf(...given)

const filled = (list: Array<Property>): Array<Property> => {
  if (list.length === 0) list.push(...loadSimulation().properties)
  return list
}

/** `console.log` reads the target of a proxy without calling a trap. */
const unfilled: Array<Property> = Object.defineProperty([], inspect.custom, { value: () => [...filled(unfilled)] })

/** Every property that `plimsoll check` checks. */
export const properties: ReadonlyArray<Property> = new Proxy(unfilled, {
  get: (list, key) => Reflect.get(filled(list), key),
  has: (list, key) => Reflect.has(filled(list), key),
  ownKeys: (list) => Reflect.ownKeys(filled(list)),
  getOwnPropertyDescriptor: (list, key) => Reflect.getOwnPropertyDescriptor(filled(list), key)
})
