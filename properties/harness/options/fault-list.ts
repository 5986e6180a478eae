/** The grammar of --faults in every mode: a list of faults, `all` or `none`, and settings of the form KEY=VALUE. */
import { BadInput } from "#harness/files/bad-input.ts"
import { nearestName } from "#properties/framework/nearest-name.ts"
import { faultNames } from "#model/events/assumptions.ts"

/** Other spellings of a fault's name: those of release 0.2.0, and those of a scenario's steps. */
const aliases: ReadonlyMap<string, string> = new Map([
  ["node", "lose-node"],
  ["loseNode", "lose-node"],
  ["zone", "lose-zone"],
  ["loseZone", "lose-zone"],
  ["containers", "kill-containers"],
  ["killContainers", "kill-containers"]
])

const faultNameOf = (word: string): string => aliases.get(word) ?? word

/** What one mode can inject. */
export interface FaultVocabulary<Fault extends string> {
  readonly faults: ReadonlyArray<Fault>
  /** The keys of its settings. */
  readonly settings?: ReadonlyArray<string>
  /** Why the other flags rule the fault out, if they do. */
  readonly obstacleTo?: (fault: Fault) => string | undefined
}

export interface FaultList<Fault extends string> {
  readonly faults: ReadonlyArray<Fault>
  /** Those that the list gives by name. */
  readonly named: ReadonlyArray<Fault>
  readonly valuesOf: (key: string) => ReadonlyArray<string>
}

export const badFaults = (word: string, problem: string): BadInput =>
  new BadInput({ message: `--faults ${word}: ${problem}` })

const faultNamed = <Fault extends string>(word: string, vocabulary: FaultVocabulary<Fault>): Fault => {
  const { faults, obstacleTo, settings = [] } = vocabulary
  const fault = faults.find((candidate) => candidate === faultNameOf(word))
  if (fault === undefined) {
    const isOfOtherMode = (faultNames as ReadonlyArray<string>).includes(faultNameOf(word))
    const nearest = isOfOtherMode ? undefined : nearestName(word, faults)
    const reason = isOfOtherMode ? "this mode does not inject that fault, but check --properties does; " : ""
    const choices = [...faults, ...settings.map((key) => `${key}=…`)].join(", ")
    const hint = nearest ? `; the nearest is ${nearest}` : ""
    throw badFaults(word, `${reason}expected all, none, or a list of ${choices}${hint}`)
  }
  const obstacle = obstacleTo?.(fault)
  if (obstacle !== undefined) throw badFaults(word, obstacle)
  return fault
}

/** A list of settings alone means all faults. Throws BadInput. */
export const parseFaultList = <Fault extends string>(
  text: string,
  vocabulary: FaultVocabulary<Fault>
): FaultList<Fault> => {
  const { faults, obstacleTo, settings = [] } = vocabulary
  const words = text.split(",").map((word) => word.trim())
  const names = words.filter((word) => !settings.some((key) => word.startsWith(`${key}=`)))
  const named = [
    ...new Set(names.filter((word) => word !== "all" && word !== "none").map((word) => faultNamed(word, vocabulary)))
  ]
  const hasAll = names.length === 0 || names.includes("all")
  return {
    faults: hasAll ? faults.filter((fault) => obstacleTo?.(fault) === undefined) : named,
    named,
    valuesOf: (key) => words.filter((word) => word.startsWith(`${key}=`)).map((word) => word.slice(key.length + 1))
  }
}
