/** Parses the values of `--faults` and `--expect`. */
import { type RequirementName, requirementNames } from "#model/events/steps.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"

export const faultClasses = ["node", "zone", "partition", "containers", "control-plane", "registry"] as const
export type FaultClass = typeof faultClasses[number]
export interface FaultBudget {
  readonly classes: ReadonlyArray<FaultClass>
  /** The most faults at one time. */
  readonly atOnce: number
}

/** The columns of the resilience table, and "mixed" for the generated runs. */
export const conditions = ["rollout", "reapply", "drain", "node", "zone", "mixed"] as const
export type Condition = typeof conditions[number]
export type Requirements = ReadonlyArray<{ readonly name: RequirementName; readonly under: Condition }>

const defaultConditions: Readonly<Record<RequirementName, ReadonlyArray<Condition>>> = {
  available: ["rollout", "reapply", "drain", "node", "zone"],
  // Requests to a lost node fail until Kubernetes notices, whatever the manifests say.
  "no-failed-requests": ["rollout", "reapply", "drain"],
  recovers: ["node", "zone"],
  steady: ["reapply"]
}

const oneOf = <T extends string>(word: string, all: ReadonlyArray<T>, flag: string, other = ""): T => {
  if (all.includes(word as T)) return word as T
  throw new BadInput({ message: `${flag}: unknown value "${word}"; expected ${all.join(", ")}${other}` })
}

/** "node,zone,at-once=2", or "none". */
export const parseFaults = (text = "all"): FaultBudget => {
  const words = text.split(",").map((word) => word.trim())
  const limit = words.findLast((word) => word.startsWith("at-once="))?.slice("at-once=".length) ?? "1"
  if (!/^[1-9]\d*$/.test(limit)) throw new BadInput({ message: `--faults at-once=${limit}: expected a number from 1` })
  const named = words.filter((word) => !word.startsWith("at-once="))
  const classes = (named.length === 0 ? ["all"] : named).flatMap((word) => word === "all" ? faultClasses
    : word === "none" ? [] : [oneOf(word, faultClasses, "--faults", ", all, none or at-once=N")])
  return { classes: [...new Set(classes)], atOnce: Number(limit) }
}

/** Each value is "available", or "available:node,zone". Without a colon it may list several names. */
export const parseRequirements = (values: ReadonlyArray<string>, { classes }: FaultBudget): Requirements =>
  values.flatMap((value) => {
    const [names = "", given] = value.split(/:(.*)/)
    const isRun = (under: Condition): boolean => (under !== "node" && under !== "zone") || classes.includes(under)
    return names.split(",").flatMap((word) => {
      const name = oneOf(word, requirementNames, "--expect")
      const asked = given?.split(",").map((one) => oneOf(one, conditions, `--expect ${name}`))
      const all = (asked ?? defaultConditions[name]).filter(isRun)
      if (all.length < (asked?.length ?? 1)) {
        throw new BadInput({ message: `--expect ${value} needs a fault that --faults leaves out` })
      }
      if (name === "recovers" && all.some((under) => under !== "node" && under !== "zone")) {
        throw new BadInput({ message: `--expect ${value}: recovers applies to node and zone only` })
      }
      return all.map((under) => ({ name, under }))
    })
  })
