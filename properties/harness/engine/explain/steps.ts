/** The steps of a run, numbered from 1 as reports list them. */
import type { Line } from "#model/events.ts"
import { stepText } from "#properties/harness/engine/run/script/narration.ts"

/** The steps of a script, or else the operations and faults of a generated run. */
export const stepsIn = (lines: ReadonlyArray<Line>): ReadonlyArray<Line> => {
  const scripted = lines.filter(({ event }) => event.type === "step.began")
  if (scripted.length > 0) return scripted
  return lines.filter(({ event }) => event.type === "operation.invoked" || event.type === "fault.injected")
}

const value_max = 40
const commandLength_max = 160

const fieldsText = (step: { readonly type: string }): string => {
  const fields = Object.entries<unknown>(step).filter(([key]) => !["type", "id", "at_ms", "upon"].includes(key))
  const texts = fields.map(([key, value]) => {
    const text = typeof value === "string" ? value : JSON.stringify(value)
    return `${key} ${text.length > value_max ? "…" : text}`
  })
  return `${step.type}  ${texts.join(", ")}`.trimEnd()
}

/** What one of `stepsIn` does. */
export const actionText = ({ entity, event }: Line): string => {
  if (event.type === "operation.invoked") return `user   ${fieldsText(event.operation)}`
  if (event.type === "fault.injected") return `fault  ${fieldsText(event.fault)}`
  if (event.type !== "step.began") return event.type
  const command = stepText(event.step, "kubectl apply", Number(entity))
  return command.length > commandLength_max ? `${command.slice(0, commandLength_max)}…` : command
}

export const timedStepText = (line: Line): string =>
  `${(line.at_ms / 1000).toFixed(3).padStart(7)} s  ${actionText(line)}`
