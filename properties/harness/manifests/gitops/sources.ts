/** The address of a source, and the local path that --source gives for it. */
import { existsSync, readdirSync } from "node:fs"
import { join, sep } from "node:path"
import { BadInput } from "#harness/files/bad-input.ts"
import type { GitOpsOptions } from "#harness/manifests/gitops/release.ts"
import { isChart } from "#harness/manifests/render/helm.ts"

export interface Source {
  readonly url: string | undefined
  /** The name of Flux's object for it. */
  readonly name?: string | undefined
  /** A branch, a tag or a commit. */
  readonly revision?: string | undefined
}

/** "github.com/owner/name", for each spelling of a URL. */
export const plainUrl = (url: string): string =>
  url
    .replace(/^[a-z+]+:\/\//, "")
    .replace(/^[^/@]*@/, "")
    .replace(/:(?:\d+\/)?/, "/")
    .replace(/(?:\.git)?\/*$/, "")
    .toLowerCase()

/** Each value is SOURCE=PATH. Throws BadInput. */
export const parseSources = (values: ReadonlyArray<string>): ReadonlyMap<string, string> =>
  new Map(
    values.map((value) => {
      const [, source, path] = /^([^=]+)=(.+)$/.exec(value) ?? []
      if (source === undefined || path === undefined) {
        throw new BadInput({ message: `--source ${value}: expected URL=PATH, or NAME=PATH` })
      }
      if (!existsSync(path)) throw new BadInput({ message: `--source ${value}: there is no such file as ${path}` })
      return [source.replace(/^[^#]*/, plainUrl), path]
    })
  )

export const mappedPath = ({ name, revision, url = "" }: Source, { sources }: GitOpsOptions): string | undefined =>
  sources.get(`${plainUrl(url)}#${revision}`) ?? sources.get(name ?? "") ?? sources.get(plainUrl(url))

/** It may hold a password. */
export const shownUrl = (url: string): string => url.replace(/(?<=\/\/)[^/@]*:[^/@]*@/, "")

export const unmapped = (what: string, { name, url }: Source, hint = ""): BadInput =>
  new BadInput({
    message: `${what} is remote; give a local copy with --source ${shownUrl(url ?? name ?? "URL")}=PATH${hint}`
  })

/** A path of a source cannot leave it. */
export const inSource = (root: string, path: string): string =>
  join(root, join(sep, path), ".").replace(/(?<=.)[\\/]$/, "")

/** The chart in the path that --source gives for its repository, or for the chart alone. */
export const mappedChart = (
  source: Source,
  chart: string,
  version: string | undefined,
  options: GitOpsOptions
): string | undefined => {
  const path = mappedPath({ url: `${source.url?.replace(/\/$/, "")}/${chart}` }, options) ?? mappedPath(source, options)
  if (path === undefined || isChart(path)) return path
  const archives = readdirSync(path).filter(
    (name) => name.startsWith(`${chart}-`) && /^v?\d/.test(name.slice(chart.length + 1))
  )
  const candidates = [`${chart}-${version}.tgz`, chart, join("charts", chart), ...archives.slice(-1)]
  return candidates.map((name) => inSource(path, name)).find(isChart)
}
