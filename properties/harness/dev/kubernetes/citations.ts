/** Finds the functions and constants of Kubernetes that Plimsoll's source cites, and compares two versions of them. */
import { globSync, readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import type { KubernetesSource } from "#harness/dev/kubernetes/source.ts"

export interface Declaration {
  readonly name: string
  /** The type that has the method, or "". */
  readonly receiver: string
  /** As in "kubernetes/pkg/kubelet/kubelet.go". */
  readonly path: string
  /** Without comments, log statements and empty lines. */
  readonly code: string
}

export interface CitedChange {
  readonly declaration: Declaration
  /** Undefined if the declaration has vanished. */
  readonly successor: Declaration | undefined
  readonly citedBy: ReadonlyArray<string>
}

const functionPattern = /^func (?:\((?:\w+ )?\*?(\w+)[^)]*\) )?(\w+)(?:.*\}$|[^]*?^\})/gm
const valuePattern = /^(?:const |var |\t)(\w+)(?: +[\w.]+)? += .*[^{(\n]$/gm

const essenceOf = (code: string): string =>
  code
    .replace(/(?:^|\s)\/\/.*/gm, "")
    .replace(/^\s*(?:klog|(?:\w+\.)?logger)\.(?:V\(\d+\)\.)?(?:Info|Warning|Error)\w*\(.*\)$/gm, "")
    .replace(/[ \t]*\n\s*\n/g, "\n")

const withoutSpace = ({ code }: Declaration): string => code.replace(/\s+/g, "")

/** gofmt ends each function with a brace in the first column, so no parser is needed. */
export const declarationsIn = (path: string, text: string): ReadonlyArray<Declaration> => [
  ...Array.from(text.matchAll(functionPattern), ([code, receiver = "", name]) => ({
    name: name!,
    receiver,
    path,
    code: essenceOf(code)
  })),
  ...Array.from(text.replace(functionPattern, "").matchAll(valuePattern), ([code, name]) => ({
    name: name!,
    receiver: "",
    path,
    code: essenceOf(code).replace(/^(?:const|var)/, "")
  }))
]

const isOwnCode = (path: string): boolean =>
  !/_test\.go$|generated|_(?:windows|unsupported|others)\.go$|(?:^|\/)(?:test|testing|fake|examples?)\//.test(path)

/** The modules without behaviour of a cluster are not read. */
const modulesOf = (source: KubernetesSource): ReadonlyArray<string> => [
  "kubernetes",
  ...source.stagingModules.filter((name) => !/^(?:sample-|code-generator$)/.test(name))
]

export const declarationsOf = (source: KubernetesSource): ReadonlyArray<Declaration> =>
  modulesOf(source).flatMap((module) => {
    const directory = source.directory(module)
    return globSync("**/*.go", { cwd: directory })
      .filter(isOwnCode)
      .flatMap((path) => declarationsIn(`${module}/${path}`, readFileSync(join(directory, path), "utf8")))
  })

/** A citation is a comment from its "Source" on, the value of a key `source`, or a comment that names a Go file. */
const citationPattern =
  /.*Source: (?:[^*\n]|\*(?!\/)|\n\s*(?:\*(?!\/)|\/\/) (?![A-Z]\w+:))*|source:\s*".*|.*(?:pkg\/|\.go\b|v1\.3\d).*/g

/** How many of the names of the declaration's directories and file the citation has. */
const closeness = ({ path }: Declaration, words: ReadonlySet<string>): number =>
  [...new Set(path.replace(/\.go$/, "").split("/"))].filter(
    (part) => !["kubernetes", "pkg", "v1"].includes(part) && words.has(part)
  ).length

/**
 * Many packages have a function with the same name. A citation means those whose paths are closest to its words. A
 * name in lower case, such as "sync", may be an English word, so it counts only directly after the name of its file.
 */
const meantBy = (citation: string, byName: ReadonlyMap<string, ReadonlyArray<Declaration>>): Array<Declaration> => {
  const words = new Set(citation.split(/[^\w-]+/))
  return [...words].flatMap((word) => {
    const named = byName.get(word) ?? []
    const isCompound = /[a-z][A-Z]|[A-Z]{2}[a-z]/.test(word)
    const followsFile = ({ path }: Declaration): boolean => citation.includes(`${path.split("/").at(-1)} ${word}`)
    const candidates = isCompound ? named : named.filter(followsFile)
    const best = Math.max(...candidates.map((one) => closeness(one, words)))
    const isUnique = candidates.length === 1 && /^[a-z]/.test(word)
    return best > 0 || isUnique ? candidates.filter((one) => closeness(one, words) === best) : []
  })
}

/** Returns the files that cite each declaration. `files` has texts by their paths. */
export const citedIn = (
  files: ReadonlyMap<string, string>,
  declarations: ReadonlyArray<Declaration>
): ReadonlyMap<Declaration, ReadonlySet<string>> => {
  const byName = Map.groupBy(declarations, ({ name }) => name)
  const cited = new Map<Declaration, Set<string>>()
  for (const [file, text] of files) {
    for (const declaration of (text.match(citationPattern) ?? []).flatMap((one) => meantBy(one, byName))) {
      cited.set(declaration, (cited.get(declaration) ?? new Set<string>()).add(file))
    }
  }
  return cited
}

/** A declaration may move to another file of its package. */
const keyOf = ({ name, path, receiver }: Declaration): string => `${dirname(path)} ${receiver}.${name}`

export const citedChanges = (
  cited: ReadonlyMap<Declaration, ReadonlySet<string>>,
  later: ReadonlyArray<Declaration>
): ReadonlyArray<CitedChange> => {
  const byKey = Map.groupBy(later, keyOf)
  return [...cited].flatMap(([declaration, files]): ReadonlyArray<CitedChange> => {
    const successors = byKey.get(keyOf(declaration)) ?? []
    if (successors.some((one) => withoutSpace(one) === withoutSpace(declaration))) return []
    return [{ declaration, successor: successors[0], citedBy: [...files] }]
  })
}
