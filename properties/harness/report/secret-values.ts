/** Removes the values of a real cluster's Secrets from its events, because a page is made to be passed on. */
import type { Line } from "#model/events.ts"

type Values = Readonly<Record<string, unknown>> | null | undefined

/** Equal values get equal numbers, so that a change still shows. */
export const withoutSecretValues = (lines: ReadonlyArray<Line>): ReadonlyArray<Line> => {
  const numbers = new Map<unknown, number>()
  const numbered = (values: Values): Values => values && Object.fromEntries(Object.entries(values).map(([key, value]) =>
    [key, `(value ${numbers.get(value) ?? numbers.set(value, numbers.size + 1).size}, left out)`]))
  const cleaned = (secret: Readonly<Record<string, Values>>): object => ({
    ...secret, data: numbered(secret["data"]), stringData: numbered(secret["stringData"]),
    // kubectl apply repeats the values in an annotation.
    metadata: { ...secret["metadata"], annotations: numbered(secret["metadata"]?.["annotations"] as Values) }
  })
  return lines.map((line) => !("resource" in line.event) || line.event.resource !== "secrets" ? line : {
    ...line, event: Object.fromEntries(Object.entries(line.event).map(([key, value]) =>
      [key, key === "object" || key === "previous" ? cleaned(value as Record<string, Values>) : value]))
  } as Line)
}
