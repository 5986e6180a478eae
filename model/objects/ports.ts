/**
 * Validates the port numbers and names of containers, probes and Services. Source: apimachinery util/validation, v1.36.
 */
import { between, type Causes, each } from "#model/objects/causes.ts"

const port_max = 65_535
export const protocols = ["SCTP", "TCP", "UDP"]

export const portNum = (field: string, port: number): Causes => between(field, port, 1, port_max)

/** Source: IsValidPortName. */
export const portName = (name: string): ReadonlyArray<string> => [
  ...(name.length > 15 ? ["must be no more than 15 characters"] : []),
  ...(/^[-a-z0-9]+$/.test(name) ? [] : ["must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)"]),
  ...(/[a-z]/.test(name) ? [] : ["must contain at least one letter (a-z)"]),
  ...(name.includes("--") ? ["must not contain consecutive hyphens"] : []),
  ...(name.startsWith("-") || name.endsWith("-") ? ["must not begin or end with a hyphen"] : [])
]

/** A number, or the name of a container's port. */
export const portNumOrName = (field: string, port: number | string): Causes =>
  typeof port === "number" ? portNum(field, port) : each(field, port, portName(port))
