/**
 * plimsoll bugs --classes: plants one defect of each of Sieve's classes in each controller, and reports whether random
 * runs find it, through which property, and how soon. Nothing is shrunk.
 */
import { saveClassRow } from "#harness/cli/commands/bugs/tables.ts"
import { judging } from "#harness/options/checks.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { coloured, plural } from "#harness/report/terminal.ts"
import { weightsFor, type Defect, defects } from "#harness/bugs/sieve.ts"
import { firstViolation } from "#harness/dev/strength/bug-search.ts"

export interface ClassOptions {
  /** Names of controllers; undefined selects all. */
  readonly only: ReadonlyArray<string> | undefined
  readonly seed: number
  readonly findSeconds: number
  readonly markdown: string | undefined
  readonly json: boolean
}

const selected = (only: ClassOptions["only"]): ReadonlyArray<Defect> => {
  const controllers = [...new Set(defects.map(({ controller }) => controller))].toSorted()
  const unknown = only?.find((name) => !controllers.includes(name))
  if (unknown !== undefined) {
    throw new BadInput({
      message: `--only ${unknown}: there is no such controller; choose from ${controllers.join(", ")}` })
  }
  return defects.filter(({ controller }) => only?.includes(controller) ?? true)
}

const label = ({ class: kind, controller }: Defect): string => `${controller.padEnd(18)} ${kind.padEnd(13)}`

export const listClasses = ({ json, only }: ClassOptions): void => {
  const chosen = selected(only)
  console.log(json ? JSON.stringify(chosen.map(({ parts: _, ...defect }) => defect))
    : chosen.map((defect) => `${label(defect)} ${defect.mechanism}`).join("\n"))
}

/** Searches for each selected defect. Returns true if all were found. */
export const searchClasses = ({ findSeconds, json, markdown, only, seed }: ClassOptions): boolean => {
  const chosen = selected(only)
  const { options } = judging()
  const results = chosen.map((defect) => {
    const { parts, ...description } = defect
    const { broken, runs, seconds } = firstViolation(parts, seed, options, findSeconds, weightsFor(defect.controller))
    if (!json) {
      console.log(`${label(defect)} ${plural(runs, "run")}, ${seconds.toFixed(0)} s: ${broken?.id ?? "not found"}`)
    }
    if (markdown !== undefined) {
      const property = broken === undefined ? "**not found**" : `\`${broken.id}\``
      saveClassRow(markdown, defect, [property, String(runs), seconds.toFixed(0)])
    }
    return { ...description, runs, seconds, id: broken?.id, says: broken?.says }
  })
  const found = results.filter(({ id }) => id !== undefined).length
  const isComplete = found === results.length
  console.log(json ? JSON.stringify(results)
    : `\n${coloured(isComplete ? "held" : "safety", `${found} of ${plural(results.length, "defect")} found`)}`)
  return isComplete
}
