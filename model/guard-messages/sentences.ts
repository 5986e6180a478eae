/** The message for an event that a guard rejected, from the guard's own description. */
import { charts } from "#model/cluster.ts"

const byGuard = (guards: object): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(guards).map(([name, { description }]) => [
      name,
      `${name} requires: ${description.replace(/\.$/, "")}`
    ])
  )

/** Chart name, then guard name, then the sentence. */
export const sentences: Readonly<Record<string, Readonly<Record<string, string>>>> = Object.fromEntries(
  Object.entries(charts).map(([name, { implementations }]) => [name, byGuard(implementations.guards)])
)
