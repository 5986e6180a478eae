/** Validates file paths and modes. Source: validateLocalDescendingPath and related in apis/core/validation, v1.36. */
import type { Causes } from "#model/objects/causes.ts"
import { type Format, invalidIf } from "#model/objects/field-rules.ts"

export const withoutBacksteps: Format = (path) => (path.split("/").includes("..") ? ["must not contain '..'"] : [])

export const descendingPath: Format = (path) => [
  ...(path.startsWith("/") ? ["must be a relative path"] : []),
  ...withoutBacksteps(path)
]

/** The kubelet reserves names that start with two dots. */
export const projectedPath: Format = (path) => [
  ...descendingPath(path),
  ...(path.startsWith("..") && !path.startsWith("../") ? ["must not start with '..'"] : [])
]

export const validateFileMode = (field: string, mode = 0): Causes =>
  invalidIf(mode < 0 || mode > 0o777, field, mode, "must be a number between 0 and 0777 (octal), both inclusive")
