/** The obstacles that an explanation can name, by the step that they prevent. */
import { obstacles } from "#properties/framework/obstacles.ts"
import { toScheduling } from "#properties/kubernetes/scheduler/eventually-scheduled.ts"

export const obstaclesByStep: Readonly<Record<Step, typeof obstacles.start>> = {
  ...obstacles,
  scheduling: toScheduling
}

export type Step = keyof typeof obstacles | "scheduling"
