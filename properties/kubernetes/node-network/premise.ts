/** Builds a `sometimes` property that holds when a property's premise occurs and it holds. */
import { type Always, satisfied, sometimes, type Sometimes } from "#properties/framework/property.ts"

export const premiseOf = (id: string, says: string, make: Always["make"], hears: ReadonlyArray<string>): Sometimes =>
  sometimes(id, says, (history) => {
    const onEvent = make(history)
    return (line) => onEvent(line) === satisfied
  }, hears)
