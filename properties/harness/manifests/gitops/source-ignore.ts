/**
 * Decides which files of a git repository Flux leaves out of its artifact.
 * Source: fluxcd/pkg, artifact/storage/archive.go and sourceignore/sourceignore.go.
 */
import { existsSync } from "node:fs"
import { dirname, join, relative, resolve, sep } from "node:path"
import { isBelow } from "#harness/files/paths.ts"
import { readText } from "#harness/files/text.ts"
import { listAt, textAt } from "#harness/manifests/gitops/release.ts"
import { inSource } from "#harness/manifests/gitops/sources.ts"

/** These apply only to a repository without patterns of its own. */
const defaultPatterns = (
  "*.jpg *.jpeg *.gif *.png *.wmv *.flv *.tar.gz *.zip .github/ .circleci/ .travis.yml .gitlab-ci.yml appveyor.yml " +
  ".drone.yml cloudbuild.yaml codeship-services.yml codeship-steps.yml .goreleaser.yml .sops.yaml .flux.yaml"
).split(" ")

const wildcards: Readonly<Record<string, string>> = { "**/": "(?:.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]" }

/** The source of a regular expression. Only a double asterisk matches a slash. */
export const globSource = (glob: string): string =>
  glob.replace(/\*\*\/?|\[[^\]]+\]|[^\w/]/g, (token) => {
    if (token.length > 2 && token.startsWith("[")) return token.replace(/^\[!/, "[^").replaceAll("\\", "\\\\")
    return wildcards[token] ?? `\\${token}`
  })

/** A pattern also matches all that is below what it names. */
const matches = (pattern: string, path: string): boolean => {
  const glob = pattern.replace(/\/$/, "")
  const start = glob.includes("/") ? "^" : "(?:^|/)"
  const end = pattern.endsWith("/") ? "/" : "(?:/|$)"
  return new RegExp(start + globSource(glob.replace(/^\//, "")) + end).test(path)
}

const patternsIn = (text: string): ReadonlyArray<string> =>
  text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#"))

interface Rule {
  readonly pattern: string
  /** The directory from which it applies. */
  readonly base: string
}

const rulesAbove = (file: string, root: string): ReadonlyArray<Rule> => {
  const base = dirname(file)
  const path = join(base, ".sourceignore")
  const own = existsSync(path) ? patternsIn(readText(path)).map((pattern) => ({ pattern, base })) : []
  return base === root ? own : [...rulesAbove(base, root), ...own]
}

/** `spec` is that of the GitRepository. Unlike in git, a later pattern can bring back a file in an ignored folder. */
export const isIgnoredBy = (spec: unknown, root: string, file: string): boolean => {
  const base = resolve(root)
  const path = resolve(file)
  if (!isBelow(path, base)) return false
  const checkedOut = listAt(spec, "sparseCheckout").map((folder) => inSource(base, String(folder)))
  if (checkedOut.length > 0 && !checkedOut.some((folder) => isBelow(path, folder))) return true
  const own = [
    ...rulesAbove(path, base),
    ...patternsIn(textAt(spec, "ignore") ?? "").map((pattern) => ({ pattern, base }))
  ]
  const rules = own.length > 0 ? own : defaultPatterns.map((pattern) => ({ pattern, base }))
  const last = rules.findLast((rule) =>
    matches(rule.pattern.replace(/^!/, ""), relative(rule.base, path).replaceAll(sep, "/"))
  )
  return last !== undefined && !last.pattern.startsWith("!")
}
