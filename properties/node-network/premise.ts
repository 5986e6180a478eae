/** Builds a `sometimes` property that holds when a property's premise occurs and it holds. */
import { type Always, kept, sometimes, type Sometimes } from "#properties/property.ts"

export const premiseOf = (id: string, says: string, make: Always["make"], hears: ReadonlyArray<string>): Sometimes =>
  sometimes(id, says, (history) => {
    const hear = make(history)
    return (line) => hear(line) === kept
  }, hears)
