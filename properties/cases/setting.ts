/** The workers and the times that every case can rely on. */
import type { Case } from "#properties/cases/case.ts"
import { sumOf } from "#harness/counts.ts"
import type { Steps } from "#harness/generate/sessions/steps.ts"

/** The cluster has booted after 10 s, and a process gets 4 s to start. */
export const start_ms = 14_000

export const capacity = { cpu: "64", memory: "256Gi", pods: "110" }

export const workerNames = ["worker-1", "worker-2", "worker-3"] as const

export const pausesOf_ms = (steps: Steps): number => sumOf(steps, ({ after_ms = 0 }) => after_ms)

export const changeOf_ms = ({ given, when }: Pick<Case, "given" | "when">, settle_ms: number): number =>
  when === undefined ? 0 : pausesOf_ms(given) + (when[0]?.after_ms ?? settle_ms)
