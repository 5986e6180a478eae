/** Finds what building a kustomization does besides reading files: downloads, Helm, and the repository's programs. */
import { existsSync, realpathSync, statSync } from "node:fs"
import { join, resolve } from "node:path"
import { isRecord } from "#model/objects/record.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { readText } from "#harness/files/text.ts"

export const kustomizationNames: ReadonlyArray<string> = ["kustomization.yaml", "kustomization.yml", "Kustomization"]

/** The path of the directory's kustomization file. */
export const kustomizationIn = (directory: string): string | undefined =>
  kustomizationNames.map((name) => join(directory, name)).find(existsSync)

export type Fields = Readonly<Record<string, unknown>>

/** The fields of the directory's kustomization. Throws BadInput. */
export const kustomizationAt = (directory: string): Fields | undefined => {
  const file = kustomizationIn(directory)
  return file === undefined ? undefined : Object(parseDocuments(readText(file), file, "kubectl")[0]?.value)
}

export interface KustomizeNeeds {
  /** The bases, files and charts that would be fetched. */
  readonly downloads: Array<string>
  /** The settings with which a program of the repository would run. */
  readonly commands: Array<string>
  /** The absolute paths of the files and directories that it reads. */
  readonly paths: Set<string>
  usesHelm: boolean
}

const includingKeys = ["resources", "bases", "components", "generators", "transformers", "validators"]
const fileKeys = /^(?:crds|configurations|patchesStrategicMerge|path|files|envs?|valuesFile|additionalValuesFiles)$/

/** The strings under the keys that name files, at any depth. */
const filesIn = (value: unknown, key = ""): ReadonlyArray<string> => {
  if (Array.isArray(value)) return value.flatMap((item) => filesIn(item, key))
  if (!isRecord(value)) return fileKeys.test(key) && typeof value === "string" ? [value.replace(/^[\w.-]+=/, "")] : []
  return Object.entries(value).flatMap(([name, child]) => (name === "valuesInline" ? [] : filesIn(child, name)))
}

const isRemote = (path: string): boolean => /^(?:[a-z+]+::|[a-z]+:\/\/|\w+@|github\.com[/:])/i.test(path)

const addCharts = (fields: Fields, directory: string, needs: KustomizeNeeds): void => {
  const { chartHome = "charts", configHome } = Object(fields["helmGlobals"])
  if (configHome !== undefined) needs.commands.push("helmGlobals.configHome")
  for (const chart of [fields["helmCharts"] ?? [], fields["helmChartInflationGenerator"] ?? []].flat()) {
    const { chartName, chartRepoUrl, name = chartName, repo = chartRepoUrl, version } = Object(chart)
    const local = resolve(directory, String(chartHome), repo && version ? `${name}-${version}` : "", String(name))
    needs.usesHelm = true
    if (existsSync(local)) needs.paths.add(local)
    else if (repo !== undefined) needs.downloads.push(`the chart ${name} from ${repo}`)
  }
}

/** `own` stands for the kustomization of `root`. Throws BadInput. */
export const kustomizeNeeds = (root: string, own: Fields): KustomizeNeeds => {
  const needs: KustomizeNeeds = { downloads: [], commands: [], paths: new Set(), usesHelm: false }
  const visit = (directory: string, fields: Fields): void => {
    addCharts(fields, directory, needs)
    const included = includingKeys.flatMap((key) => fields[key] ?? []).map(String)
    for (const entry of [...included, ...filesIn(fields)].filter((text) => !text.includes("\n"))) {
      const path = resolve(directory, entry)
      if (isRemote(entry) && !existsSync(path)) needs.downloads.push(entry)
      if (needs.paths.has(path) || !existsSync(path)) continue
      needs.paths.add(path)
      if (statSync(path).isDirectory()) visit(path, kustomizationAt(path) ?? {})
    }
  }
  visit(realpathSync(root), own)
  return needs
}
