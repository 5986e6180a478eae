/** plimsoll bugs --from-outside: lists the planted bugs that are still detected when their component has no journal. */
import { setImmediate } from "node:timers/promises"
import { plantedInputs } from "#harness/cli/commands/regressions.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { plural } from "#harness/report/terminal.ts"
import type { Bug } from "#harness/bugs/bug.ts"
import { componentOf, detectFromOutside } from "#harness/dev/strength/from-outside.ts"

interface Row {
  readonly bug: string
  readonly component: string
  /** The id of the violated property. Absent if the bug was not detected. */
  readonly id: string | undefined
  readonly message: string | undefined
  readonly profile: string | undefined
  readonly seeds: number
  readonly falseAlarms: ReadonlyArray<string>
}

/** Of the chosen bugs, those of the scheduler and the controllers. Throws BadInput if the user has named another. */
export const replaceableBugs = (chosen: ReadonlyArray<Bug>, areNamed: boolean): ReadonlyArray<Bug> => {
  const other = areNamed ? chosen.find((bug) => componentOf(bug) === undefined) : undefined
  if (other === undefined) return chosen.filter((bug) => componentOf(bug) !== undefined)
  throw new BadInput({ message: `--only ${other.id}: --from-outside takes bugs of the scheduler and the controllers` })
}

const isDetected = ({ id, profile }: Row): boolean => id !== undefined && profile === undefined

const textOf = (row: Row): string => {
  const { bug, falseAlarms, id, message, profile, seeds } = row
  const head = `${isDetected(row) ? "found " : "MISSED"}  ${bug.padEnd(12)}`
  const lines = id === undefined ? [`no violation with ${plural(seeds, "seed")}`] : [id, message]
  if (profile !== undefined) lines.unshift(`only with the profile ${profile}:`)
  if (falseAlarms.length > 0) lines.push(`false alarms: ${falseAlarms.join(", ")}`)
  return head + lines.join(`\n${" ".repeat(head.length)}`)
}

const summaryOf = (rows: ReadonlyArray<Row>): string =>
  [...new Set(rows.map(({ component }) => component))]
    .map((component) => {
      const own = rows.filter((row) => row.component === component)
      return `${component}: ${own.filter(isDetected).length} of ${plural(own.length, "planted bug")} detected`
    })
    .join("\n")

/** Returns true if every bug was detected, without false alarms. */
export const measureFromOutside = async (chosen: ReadonlyArray<Bug>, json: boolean): Promise<boolean> => {
  const inputs = new Map([...plantedInputs().values()].map(({ bug, input }) => [bug, input]))
  const rows: Array<Row> = []
  for (const bug of chosen) {
    const { broken, falseAlarms, profile, seeds } = detectFromOutside(bug, decodeRunInput(inputs.get(bug.id)))
    const row: Row = {
      bug: bug.id,
      component: componentOf(bug)!,
      id: broken?.id,
      message: broken?.message.split("\n")[0],
      profile,
      seeds,
      falseAlarms: [...new Set(falseAlarms.map(({ id }) => id))]
    }
    rows.push(row)
    if (!json) console.log(textOf(row))
    // Lets a signal end the command.
    await setImmediate()
  }
  console.log(json ? JSON.stringify(rows) : `\n${summaryOf(rows)}`)
  return rows.every((row) => isDetected(row) && row.falseAlarms.length === 0)
}
