/** Measures the share of a real kube-scheduler's decisions that the simulated scheduler also makes. */
import type { Measured } from "#harness/dev/bench/measured.ts"
import {
  agrees, compare, decisions, byProperties, scheduler, type Decider
} from "#harness/dev/fidelity/scheduler-decisions.ts"

const agreement_min = 0.99

/** `print` receives each decision that differs. */
export const decisionsBench = (print: (line: string) => void): ReadonlyArray<Measured> => {
  const all = decisions()
  const measure = (decide: Decider, label: string): ReadonlyArray<Measured> => {
    const compared = all.map((one) => compare(one, decide)).filter((one) => one !== undefined)
    for (const { n, predicted, real } of compared.filter((one) => !agrees(one))) {
      print(`${label}, decision ${n}: ${predicted.join(" or ")}; a kube-scheduler: ${real}`)
    }
    return ([["placed", "chosen nodes among the best-scored"], ["refused", "refusals with the same reasons and counts"]
    ] as const).map(([kind, name]) => {
      const ofKind = compared.filter((one) => one.kind === kind)
      return { name: `${label}: ${ofKind.length} ${name}`, value: ofKind.filter(agrees).length / ofKind.length,
        unit: "of 1",
        least: agreement_min }
    })
  }
  return [...measure(scheduler, "scheduler"), ...measure(byProperties, "its promises")]
}
