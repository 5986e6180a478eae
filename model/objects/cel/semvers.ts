/** Kubernetes' CEL functions on versions. Source: semver.org; apiserver pkg/cel/library/semverlib.go, v1.36. */
import type { Functions } from "#model/objects/cel/library.ts"
import { orderMethods } from "#model/objects/cel/quantities.ts"
import { compare, fail, Typed } from "#model/objects/cel/values.ts"

/** The three numbers, then the identifiers of the pre-release. */
type Semver = Typed<ReadonlyArray<bigint | string>>
const numbers = 3

/** Accepts "v1.02". */
const normalized = (text: string): string => {
  const [, core = "", rest = ""] = /^v?([\d.]*)(.*)$/s.exec(text)!
  const parts = core.split(".").map((part) => part.replace(/^0+(?=\d)/, ""))
  while (rest === "" && parts.length < numbers) parts.push("0")
  return parts.join(".") + rest
}

export const parseSemver = (text: string, normalizes: boolean = false): Semver | undefined => {
  const pattern = /^(\d+\.\d+\.\d+)(?:-([a-z\d.-]+))?(?:\+[a-z\d-]+(?:\.[a-z\d-]+)*)?$/i
  const [, core = "", preRelease] = pattern.exec(normalizes ? normalized(text) : text) ?? []
  const parts = [...core.split("."), ...(preRelease?.split(".") ?? [])]
  if (parts.some((part) => /^(0\d+)?$/.test(part))) return undefined
  return new Typed(
    "semver",
    parts.map((part) => (/^\d+$/.test(part) ? BigInt(part) : part))
  )
}

const compareVersions = ({ value: a }: Semver, { value: b }: Semver): number => {
  const shared = Math.min(a.length, b.length)
  const place = a.slice(0, shared).findIndex((part, i) => part !== b[i])
  // A release follows its pre-releases, and a longer pre-release follows a shorter one.
  if (place < 0) return shared === numbers ? compare(b.length, a.length) : compare(a.length, b.length)
  if (typeof a[place] === typeof b[place]) return compare(a[place], b[place])
  return typeof a[place] === "bigint" ? -1 : 1
}

export const semvers: Functions = {
  "semver(string, bool?): semver": (text, normalizes) =>
    parseSemver(text, normalizes) ?? fail("invalid semantic version"),
  "isSemver(string, bool?): bool": (text, normalizes) => parseSemver(text, normalizes) !== undefined,
  ".major(semver): int": ({ value }: Semver) => value[0],
  ".minor(semver): int": ({ value }: Semver) => value[1],
  ".patch(semver): int": ({ value }: Semver) => value[2],
  ...orderMethods("semver", compareVersions)
}
