/** Distinguishes Plimsoll's properties from users', whatever their ids. */
import { properties } from "#properties/kubernetes/all.ts"
import type { Property } from "#properties/framework/property.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"

const monitors: ReadonlySet<Property["make"]> = new Set([...properties, ...recordedOnly].map(({ make }) => make))

export const isBuiltIn = ({ make }: Property): boolean => monitors.has(make)

/** False for a built-in property that a user has passed in, and for those of the application and of controllers. */
export const isUsers = (property: Property): boolean => property.isUsers === true && !isBuiltIn(property)
