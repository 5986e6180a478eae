/**
 * Flux's substitution of variables after a build.
 * Source: fluxcd/pkg, kustomize/kustomize_varsub.go and envsubst/, as kustomize-controller 1.9 calls them.
 */
import { stringify } from "yaml"
import { BadInput } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { globSource } from "#harness/manifests/gitops/source-ignore.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { sopsStandIn } from "#harness/manifests/render/sops.ts"

export type Variables = Readonly<Record<string, string>>

const optOut = "kustomize.toolkit.fluxcd.io/substitute"

/** A stand-in must be valid where the real value is, and only the variable's name tells where that is. */
const standIns: ReadonlyArray<readonly [RegExp, string]> = [
  [/(?:^|_)(?:CIDRS?|SUBNET|RANGE)(?:_|$)/i, "192.0.2.0/24"],
  [/(?:^|_)(?:V?IPS?|IPV4|ADDR|ADDRESS)(?:_|$)/i, "192.0.2.10"],
  [/(?:^|_)(?:PORT|[UG]ID)$/i, "8080"],
  [/(?:^|_)(?:TZ|TIME_?ZONE)$/i, "UTC"],
  [/(?:^|_)(?:REPLICAS|COUNT)$/i, "2"]
]

const valueOf = (name: string, variables: Variables): string => {
  const value = Object.hasOwn(variables, name) ? variables[name]! : ""
  if (value !== sopsStandIn) return value.replaceAll("\n", "")
  return standIns.find(([pattern]) => pattern.test(name))?.[1] ?? value
}

const failure = (cause: string): BadInput => new BadInput({ message: `Flux fails, because ${cause}` })

/** `#` and `%` remove the shortest start or end that matches the pattern, and the doubled signs the longest. */
const trimmed = (value: string, operator: string, pattern: string): string => {
  const matcher = new RegExp(`^${globSource(pattern).replaceAll("[^/]", ".")}$`, "s")
  const lengths = Array.from({ length: value.length + 1 }, (_, length) => length)
  const isAtStart = operator.startsWith("#")
  const partOf = (length: number): string => (isAtStart ? value.slice(0, length) : value.slice(value.length - length))
  const ordered = operator.length === 1 ? lengths : lengths.toReversed()
  const length = ordered.find((candidate) => matcher.test(partOf(candidate))) ?? 0
  return isAtStart ? value.slice(length) : value.slice(0, value.length - length)
}

const replaced = (value: string, operator: string, argument: string): string => {
  const [old = "", text = ""] = argument.split(/(?<!\\)\/(.*)/s).map((part) => part.replace(/\\([\\/])/g, "$1"))
  if (operator === "//") return value.replaceAll(old, () => text)
  if (operator === "/%") return value.endsWith(old) ? value.slice(0, value.length - old.length) + text : value
  return operator === "/#" && !value.startsWith(old) ? value : value.replace(old, () => text)
}

const substring = (value: string, argument: string): string => {
  const [start = 0, length = value.length] = argument.split(":").map(Number)
  return Number.isInteger(start) && Number.isInteger(length) ? value.slice(start).slice(0, length) : value
}

const evaluate = (expression: string, variables: Variables): string => {
  const parts = /^(#?)(\w+)(?:(:[-=?+]|=|,,?|\^\^?|##?|%%?|\/[/#%]?|:)(.*))?$/s.exec(expression)
  if (parts === null) throw failure(`it cannot read \${${expression}}; write $\${ for the text itself`)
  const [, isLength, name = "", operator = "", given = ""] = parts
  const value = valueOf(name, variables)
  const argument = substituted(given, variables)
  if (/^:?[-=?+]$/.test(operator)) return value || argument
  if (!Object.hasOwn(variables, name)) {
    throw failure(`the variable ${name} is not set; define it, give it a default, or write $\${${name}} for the text`)
  }
  switch (operator[0]) {
    case ",":
      return operator === ",," ? value.toLowerCase() : value.charAt(0).toLowerCase() + value.slice(1)
    case "^":
      return operator === "^^" ? value.toUpperCase() : value.charAt(0).toUpperCase() + value.slice(1)
    case "#":
    case "%":
      return trimmed(value, operator, argument)
    case "/":
      return replaced(value, operator, argument)
    case ":":
      return substring(value, argument)
    default:
      return isLength ? String(value.length) : value
  }
}

/** Throws BadInput. */
export const substituted = (text: string, variables: Variables): string =>
  text.replace(/\$\$|\$\{((?:\$\{[^{}]*\}|[^}])*)\}/g, (_, expression?: string) =>
    expression === undefined ? "$" : evaluate(expression, variables)
  )

/** Flux substitutes in the YAML text of an object, so a value may become a number. Throws BadInput. */
export const withVariables = (manifest: Manifest, variables: Variables): Manifest => {
  const { annotations, labels } = manifest.object.metadata
  if (annotations?.[optOut] === "disabled" || labels?.[optOut] === "disabled") return manifest
  const invalid = Object.keys(variables).find((name) => !/^[A-Za-z_]\w*$/.test(name))
  if (invalid !== undefined) throw failure(`${invalid} is no valid name of a variable; rename it`)
  if (!/\$[${]/.test(JSON.stringify(manifest.object))) return manifest
  const text = substituted(stringify(manifest.object, { lineWidth: 0, compat: "yaml-1.1" }), variables)
  const [document] = parseDocuments(text, `${manifest.file} with its variables`, "kubectl")
  return { ...manifest, object: document!.value as ManifestObject }
}
