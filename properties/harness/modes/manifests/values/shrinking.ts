/** Finds the few settings of a large combination that cause something. */
import { type Combination, type Setting, trustOrder } from "#harness/modes/manifests/values/setting.ts"

type Shows = (combination: Combination) => Promise<boolean>

/** The length of the shortest prefix with which it shows. It shows with all settings, and not with none. */
const shortestPrefix = async (settings: Combination, shows: Shows): Promise<number> => {
  let tooShort = 0
  let enough = settings.length
  while (enough - tooShort > 1) {
    const middle = (tooShort + enough) >> 1
    if (await shows(settings.slice(0, middle))) enough = middle
    else tooShort = middle
  }
  return enough
}

/**
 * A part of the combination that still shows it, and from which no one setting can be left out. Trusted settings are
 * preferred. `suspects` are parts that are tried first, in order.
 */
export const shrunk = async (
  combination: Combination,
  suspects: ReadonlyArray<Combination>,
  shows: Shows
): Promise<Combination> => {
  const inOrder = (settings: Combination): Combination => combination.filter((one) => settings.includes(one))
  let open = combination
  for (const part of suspects) {
    if (part.length < combination.length && (await shows(part))) {
      open = part
      break
    }
  }
  open = open.toSorted((a, b) => trustOrder.indexOf(a.trust) - trustOrder.indexOf(b.trust))
  let needed: Array<Setting> = []
  while (open.length > 0 && !(await shows(inOrder(needed)))) {
    const length = await shortestPrefix(open, (prefix) => shows(inOrder([...needed, ...prefix])))
    needed.push(open[length - 1]!)
    open = open.slice(0, length - 1)
  }
  for (const setting of needed.slice(0, -1)) {
    const others = needed.filter((other) => other !== setting)
    if (await shows(inOrder(others))) needed = others
  }
  return inOrder(needed)
}
