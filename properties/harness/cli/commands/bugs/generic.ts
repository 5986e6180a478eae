/** plimsoll bugs --generic: the table of generic defects by component, and which of them its suite catches. */
import { setImmediate } from "node:timers/promises"
import { specifiedName } from "#model/controllers/names.ts"
import { type Cell, SuiteMeasurement } from "#harness/dev/strength/suites/generic-defects.ts"
import { nameOfDefect } from "#harness/bugs/generic-defects/defect.ts"
import { isNameOf } from "#harness/component-aliases.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { suites } from "#properties/cases/suites.ts"
import type { Suite } from "#properties/cases/case.ts"

interface Options {
  readonly only: ReadonlyArray<string> | undefined
  readonly seed: number
  readonly json: boolean
}

interface Table {
  readonly component: string
  readonly cells: ReadonlyArray<Cell>
  readonly falseAlarms: ReadonlyArray<string>
}

const defectWidth = 50

const suiteNamed = (name: string): Suite => {
  const suite = suites.find(({ component, prefix }) => isNameOf(component, name) || name === prefix)
  if (suite !== undefined) return suite
  const names = suites.map(({ component }) => specifiedName(component)).join(", ")
  throw new BadInput({ message: `--only ${name}: the components with a suite are ${names}` })
}

const textOf = (cell: Cell): string => {
  const outcome = cell.outcome === "missed" ? "MISSED" : cell.outcome
  return `  ${outcome.padEnd(8)}  ${nameOfDefect(cell).padEnd(defectWidth)}  ${cell.why}`
}

const scoreOf = (cells: ReadonlyArray<Cell>): string => {
  const harmful = cells.filter(({ outcome }) => outcome !== "harmless")
  const caught = harmful.filter(({ outcome }) => outcome === "caught").length
  const percent = harmful.length === 0 ? "" : ` (${Math.floor((100 * caught) / harmful.length)} %)`
  return `${caught} of ${harmful.length} caught${percent}, and ${cells.length - harmful.length} more are harmless`
}

const tableOf = async (suite: Suite, seed: number, print: (text: string) => void): Promise<Table> => {
  const component = specifiedName(suite.component)
  print(component)
  const measurement = new SuiteMeasurement(suite, seed)
  const { defects, falseAlarms } = measurement
  for (const alarm of falseAlarms) print(`  violated without a defect: ${alarm}`)
  const cells: Array<Cell> = []
  for (const defect of defects) {
    // Lets a signal end the command.
    await setImmediate()
    const cell = measurement.cellOf(defect)
    cells.push(cell)
    print(textOf(cell))
  }
  print(`  ${scoreOf(cells)}\n`)
  return { component, cells, falseAlarms }
}

/** Returns true if no defect was missed, and the suites hold without one. */
export const measureGenericDefects = async ({ json, only, seed }: Options): Promise<boolean> => {
  const print = json ? (): void => {} : console.log
  const tables: Array<Table> = []
  for (const suite of only?.map(suiteNamed) ?? suites) tables.push(await tableOf(suite, seed, print))
  const cells = tables.flatMap((table) => table.cells)
  console.log(json ? JSON.stringify(tables) : `all: ${scoreOf(cells)}`)
  const hasFalseAlarm = tables.some(({ falseAlarms }) => falseAlarms.length > 0)
  return !hasFalseAlarm && cells.every(({ outcome }) => outcome !== "missed")
}
