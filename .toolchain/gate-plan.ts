/** Selects the test files that fit into a budget. */
import { hash } from "node:crypto"

export interface TestFile {
  readonly file: string
  readonly seconds: number
  /** The arguments of .ci/install-tools that the file needs. */
  readonly tools: ReadonlyArray<string>
  /** `edited`: the file or its subject has changed. `declared`: a folder that it tests has changed. */
  readonly reason: "edited" | "declared" | "rotating"
}

export interface Budget {
  /** Of wall time. */
  readonly seconds: number
  readonly cores: number
  /** By tool: the core-seconds of its installation. */
  readonly toolSeconds: Readonly<Record<string, number>>
}

/** The part of the budget that the tests of a change may take before the rotating tests get their turn. */
const shareOfChange = 0.75

const sumOf = (numbers: ReadonlyArray<number>): number => numbers.reduce((sum, number) => sum + number, 0)

export const toolsOf = (files: ReadonlyArray<TestFile>): ReadonlyArray<string> => [
  ...new Set(files.flatMap(({ tools }) => tools))
]

/** Returns the wall time of the files and their tools. The tools are installed first, and a file uses one core. */
export const secondsFor = (files: ReadonlyArray<TestFile>, { cores, toolSeconds }: Budget): number => {
  const durations = files.map(({ seconds }) => seconds)
  const installation = sumOf(toolsOf(files).map((tool) => toolSeconds[tool]!)) / cores
  return installation + Math.max(sumOf(durations) / cores, ...durations)
}

const hasCostlyTools = (file: TestFile, budget: Budget): boolean =>
  secondsFor([{ ...file, seconds: 0 }], budget) > budget.seconds / 4

/** Adds each candidate that still fits, in their order. */
export const filled = (
  candidates: ReadonlyArray<TestFile>,
  budget: Budget,
  chosen: ReadonlyArray<TestFile> = []
): ReadonlyArray<TestFile> =>
  candidates.reduce(
    (files, file) =>
      files.includes(file) || secondsFor([...files, file], budget) > budget.seconds ? files : [...files, file],
    chosen
  )

/** Returns the chosen files, the most relevant first. The commit's hash orders the files of equal relevance. */
export const planOf = (files: ReadonlyArray<TestFile>, commit: string, budget: Budget): ReadonlyArray<TestFile> => {
  const rankOf = ({ file }: TestFile): string => hash("sha256", `${commit} ${file}`)
  const shuffled = files.toSorted((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1))
  const { declared = [], edited = [], rotating = [] } = Object.groupBy(shuffled, ({ reason }) => reason)
  const ofChange = filled([...edited, ...declared], { ...budget, seconds: budget.seconds * shareOfChange })
  // Costly tools displace many other files, so the rotation installs them at only one commit in three.
  const isTurnOfCostly = Number.parseInt(hash("sha256", commit).slice(0, 8), 16) % 3 === 0
  const inTurn = rotating.filter((file) => isTurnOfCostly || !hasCostlyTools(file, budget))
  return filled([...inTurn, ...edited, ...declared, ...rotating], budget, ofChange)
}
