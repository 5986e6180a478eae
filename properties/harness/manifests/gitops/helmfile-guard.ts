/**
 * Finds what a helmfile would run or read beyond its files. `helmfile build` runs hooks, and helmfile 1.5 has no
 * setting against that. `helmfile list --skip-charts` runs none, and its log has the rendered templates.
 */
import { statSync } from "node:fs"
import { dirname } from "node:path"
import { globSync } from "tinyglobby"
import { isRecord } from "#model/objects/record.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { readText } from "#harness/files/text.ts"
import { listAt, textAt } from "#harness/manifests/gitops/release.ts"

const commandKeys = ["hooks", "helmBinary", "kustomizeBinary", "dependencies", "transformers"]
const valueKeys = ["values", "set", "setString", "labels", "commonLabels"]

const directoryOf = (path: string): string => (statSync(path).isDirectory() ? path : dirname(path))

/** The first file beside the helmfile that fetches a secret, which even `helmfile list` would do. */
export const secretReader = (path: string): string | undefined =>
  globSync("**/*.{yaml,yml,gotmpl,tpl}", {
    cwd: directoryOf(path),
    absolute: true,
    ignore: ["**/node_modules/**"]
  }).find((file) => /\b(?:secret)?ref\+\w+:\/\/|fetchSecretValue|expandSecretRefs/.test(readText(file)))

const commandKeyIn = (value: unknown): string | undefined => {
  if (Array.isArray(value)) return value.map(commandKeyIn).find(Boolean)
  if (!isRecord(value)) return undefined
  const keys = Object.keys(value).filter((key) => !valueKeys.includes(key))
  return keys.find((key) => commandKeys.includes(key)) ?? keys.map((key) => commandKeyIn(value[key])).find(Boolean)
}

/** The first key of the helmfile, or of one that it includes, that runs a command. Throws BadInput. */
export const commandKey = (path: string, log: string): string | undefined => {
  const blocks = [...log.matchAll(/^rendering result of .*\n((?: *\d+: .*\n)*)/gm)]
  const texts = blocks.map(([, block = ""]) => block.replace(/^ *\d+: /gm, ""))
  const entered = [...log.matchAll(/^changing working directory to "(.*)"$/gm)].map(([, directory]) => directory!)
  const directories = new Set([directoryOf(path), ...entered])
  const read = new Set<string>()
  const include = (pattern: string, cwd: string): void => {
    for (const file of globSync(pattern, { cwd, absolute: true, dot: true })) {
      if (!file.endsWith(".gotmpl") && !read.has(file)) texts.push(readText(file))
      read.add(file)
      directories.add(dirname(file))
    }
  }
  if (statSync(path).isDirectory()) include("*.{yaml,yml,gotmpl}", path)
  else if (!path.endsWith(".gotmpl")) texts.push(readText(path))
  // The loop also visits the texts that it adds.
  for (const text of texts) {
    for (const { value } of parseDocuments(text, path)) {
      const key = commandKeyIn(value)
      if (key !== undefined) return key
      for (const entry of [...listAt(value, "bases"), ...listAt(value, "helmfiles")]) {
        for (const directory of [...directories]) include(textAt(entry, "path") ?? String(entry), directory)
      }
    }
  }
  return undefined
}
