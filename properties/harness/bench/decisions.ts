/** Measures the share of a real kube-scheduler's decisions that the simulated scheduler also makes. */
import type { Measured } from "#properties/harness/bench/measured.ts"
import {
  agrees, compare, decisions, byProperties, scheduler, type Decider
} from "#properties/harness/fidelity/scheduler-decisions.ts"

const agreeing_min = 0.99

/** `print` receives each decision that differs. */
export const decisionsBench = (print: (line: string) => void): ReadonlyArray<Measured> => {
  const all = decisions()
  const measure = (by: Decider, whose: string): ReadonlyArray<Measured> => {
    const compared = all.map((one) => compare(one, by)).filter((one) => one !== undefined)
    for (const { n, predicted, real } of compared.filter((one) => !agrees(one))) {
      print(`${whose}, decision ${n}: ${predicted.join(" or ")}; a kube-scheduler: ${real}`)
    }
    return ([["placed", "chosen nodes among the best-scored"], ["refused", "refusals with the same reasons and counts"]
    ] as const).map(([kind, name]) => {
      const of = compared.filter((one) => one.kind === kind)
      return { name: `${whose}: ${of.length} ${name}`, value: of.filter(agrees).length / of.length, unit: "of 1",
        least: agreeing_min }
    })
  }
  return [...measure(scheduler, "scheduler"), ...measure(byProperties, "its promises")]
}
