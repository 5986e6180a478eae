/** Folds the events that only repeat another, such as the periodic syncs of an object that is stuck. */
import type { Line } from "#model/events.ts"

const repetitions_min = 3
/** These differ between two attempts at the same thing. */
const isIncidental = (field: string): boolean => /_ms$|^(id|message|sync|view|attempts?|failures)$/.test(field)

const signatureOf = ({ actor, chart, entity, event, seq, state }: Line): string => {
  if (event.type.startsWith("object.") || actor === "world") return String(seq)
  const fields = Object.entries(event).filter(([field]) => !isIncidental(field))
  return JSON.stringify([actor, event.type === "request.sent" ? chart : entity, fields, state])
}

/** Returns the events that remain, each with the number that it stands for. The first of a series remains. */
export const folded = (lines: ReadonlyArray<Line>): ReadonlyMap<Line, number> => {
  const series = new Map<string, Array<Line>>()
  for (const line of lines) {
    const signature = signatureOf(line)
    if (!series.has(signature)) series.set(signature, [])
    series.get(signature)!.push(line)
  }
  const counts = new Map<Line, number>()
  for (const same of series.values()) {
    if (same.length >= repetitions_min) counts.set(same[0]!, same.length)
    else for (const line of same) counts.set(line, 1)
  }
  return counts
}
