/** Renders the releases that some manifests declare, and those that these declare in turn. */
import { resolve } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { RE2JSSyntaxException } from "re2js"
import { BadInput } from "#harness/files/bad-input.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { settingsOf, type ToolName } from "#harness/objects/marks.ts"
import { argoApplicationSet } from "#harness/manifests/gitops/argo-application-set.ts"
import { argoApplication } from "#harness/manifests/gitops/argo-application.ts"
import { fieldsByKind } from "#harness/manifests/gitops/fields.ts"
import { fluxHelmRelease } from "#harness/manifests/gitops/flux-helm-release.ts"
import { fluxInstance, fluxKustomization, resourceSet } from "#harness/manifests/gitops/flux-kustomization.ts"
import { helmfile, helmfileRelease, helmfileVersion } from "#harness/manifests/gitops/helmfile.ts"
import {
  type Context,
  type Declared,
  type GitOpsOptions,
  type Manifests,
  nameOfDeclaration,
  type Release
} from "#harness/manifests/gitops/release.ts"
import { checkFields, checkToolAnnotations } from "#harness/manifests/gitops/unknown-fields.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"

interface Reader {
  readonly read: (declaration: Manifest) => Declared
  /** The tool whose annotations the declaration may have. */
  readonly tool?: ToolName
}

const groupOf = (apiVersion: string): string => apiVersion.split("/")[0]!

const readers: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ["kustomize.toolkit.fluxcd.io/Kustomization", { read: fluxKustomization, tool: "Flux" }],
  ["helm.toolkit.fluxcd.io/HelmRelease", { read: fluxHelmRelease, tool: "Helm" }],
  ["fluxcd.controlplane.io/FluxInstance", { read: fluxInstance }],
  ["fluxcd.controlplane.io/ResourceSet", { read: resourceSet }],
  ["argoproj.io/Application", { read: argoApplication, tool: "Argo CD" }],
  ["argoproj.io/ApplicationSet", { read: argoApplicationSet, tool: "Argo CD" }],
  [`${groupOf(helmfileVersion)}/Helmfile`, { read: helmfile }],
  [`${groupOf(helmfileVersion)}/Release`, { read: helmfileRelease }]
])

const readerOf = ({ object }: Manifest): Reader | undefined =>
  readers.get(`${groupOf(object.apiVersion)}/${object.kind}`)

export const isDeclaration = (manifest: Manifest): boolean => readerOf(manifest) !== undefined

interface Lookup {
  readonly query: Parameters<Context["find"]>
  readonly found: Manifest | undefined
}

/** Throws BadInput. */
const rendered = (declaration: Manifest, declared: Declared, context: Context): Manifests => {
  const { object } = declaration
  const { tool } = readerOf(declaration)!
  const fields = fieldsByKind[object.kind]
  if (declared.isDisabled === true) return []
  if (fields !== undefined) checkFields(object["spec"], fields, object.kind === "Release" ? "" : "spec.", context)
  if (tool !== undefined) checkToolAnnotations(object, tool, context)
  if (fieldOf(object, "spec.suspend") === true) context.refuse("it is suspended; remove spec.suspend")
  const manifests = declared.render(context)
  for (const manifest of manifests) {
    const settings = settingsOf(manifest.object)
    if (settings !== undefined) checkToolAnnotations(manifest.object, settings.tool, context)
  }
  return manifests
}

/** A declaration that waits to be rendered. */
interface Queued {
  readonly declaration: Manifest
  readonly parent: Release | undefined
}

/** True if the declaration says nothing new. A release that deploys its own file may also have patched it. */
const repeats = ({ declaration }: Queued, first: Release): boolean =>
  isDeepStrictEqual(declaration.object["spec"], first.declaration.object["spec"]) ||
  (first.parent === undefined &&
    resolve(first.declaration.file) === resolve(declaration.file) &&
    first.paths.includes(resolve(declaration.file)))

const passes_max = 8
/** A chart that declares releases with new names could go on without end. */
const releases_max = 2_000

export class Follower {
  readonly #options: GitOpsOptions & Pick<Context, "copies" | "input">
  /** By the declaration, with the objects that it looked for. */
  readonly #cache = new Map<string, { readonly release: Release; readonly lookups: ReadonlyArray<Lookup> }>()

  constructor(options: GitOpsOptions & Pick<Context, "copies" | "input">) {
    this.#options = options
  }

  /** Renders one release. It is rendered again only if an object that it looked for has changed. */
  releaseOf(declaration: Manifest, known: Manifests): Release {
    const find: Context["find"] = (kind, namespace, name) =>
      known.find(
        ({ object: { metadata, ...object } }) =>
          object.kind === kind && metadata.name === name && (metadata.namespace || "default") === namespace
      )
    const key = JSON.stringify(declaration.object)
    const cached = this.#cache.get(key)
    const isSame = ({ found, query }: Lookup): boolean => isDeepStrictEqual(find(...query)?.object, found?.object)
    if (cached?.lookups.every(isSame)) return cached.release
    const declared = readerOf(declaration)!.read(declaration)
    const lookups: Array<Lookup> = []
    const paths = new Set<string>()
    const refusals: Array<string> = []
    const assumptions: Array<string> = []
    const doubts: Array<string> = []
    const context: Context = {
      ...this.#options,
      known: () => known,
      claim: (path) => void paths.add(resolve(this.#options.copies.originalOf(path))),
      refuse: (reason) => void refusals.push(reason),
      assume: (subject) => void assumptions.push(subject),
      doubt: (reason) => void doubts.push(reason),
      find: (...query) => {
        lookups.push({ query, found: find(...query) })
        return lookups.at(-1)!.found
      }
    }
    let manifests: Manifests = []
    try {
      manifests = rendered(declaration, declared, context)
    } catch (error) {
      // A declaration may hold a glob or a regular expression that does not compile.
      const isBadPattern = error instanceof SyntaxError || error instanceof RE2JSSyntaxException
      if (!(error instanceof BadInput) && !isBadPattern) throw error
      refusals.push(error.message)
    }
    const [unrendered] = refusals
    const release: Release = {
      ...declared,
      name: nameOfDeclaration(declaration),
      declaration,
      parent: undefined,
      manifests: unrendered === undefined ? manifests : [],
      unrendered,
      assumptions,
      doubts,
      inputs: lookups.flatMap(({ found }) => found ?? []),
      paths: [...paths]
    }
    this.#cache.set(key, { release, lookups })
    return release
  }

  /** A release may read an object that a later one holds, so the passes repeat until one changes nothing. */
  follow(roots: Manifests): ReadonlyArray<Release> {
    let releases: ReadonlyArray<Release> = []
    for (let pass = 0; pass < passes_max; pass++) {
      const next = this.#pass(roots, releases)
      const isStable =
        next.length === releases.length && next.every(({ manifests }, i) => manifests === releases[i]!.manifests)
      releases = next
      if (isStable) break
    }
    return releases
  }

  #pass(roots: Manifests, earlier: ReadonlyArray<Release>): ReadonlyArray<Release> {
    const releases = new Map<string, Release>()
    const queue = roots.filter(isDeclaration).map((declaration): Queued => ({ declaration, parent: undefined }))
    for (const queued of queue) {
      const { declaration, parent } = queued
      // A declaration that a release has deployed to another cluster belongs to that cluster.
      const home = parent?.cluster
      const inHome = (name: string): string => (home === undefined ? name : `${name} in ${home}`)
      const name = inHome(nameOfDeclaration(declaration))
      const first = releases.get(name)
      if (first !== undefined && repeats(queued, first)) continue
      if (releases.size === releases_max)
        throw new BadInput({ message: `the input declares over ${releases_max} releases` })
      const others = [...releases.values(), ...earlier]
      const ofHome = others.filter(({ cluster }) => cluster === home).flatMap(({ manifests }) => manifests)
      const elsewhere = others.filter(({ cluster }) => cluster !== home).flatMap(({ manifests }) => manifests)
      const own = this.releaseOf(declaration, [...(home === undefined ? roots : []), ...ofHome, ...elsewhere])
      const release = {
        ...own,
        name,
        parent: parent?.name,
        cluster: own.cluster ?? home,
        dependsOn: own.dependsOn.map(inHome)
      }
      if (first === undefined) {
        releases.set(name, release)
        queue.push(...release.manifests.filter(isDeclaration).map((child) => ({ declaration: child, parent: release })))
        continue
      }
      const place = `${first.declaration.file}:${first.declaration.line}`
      const unrendered = `${place} declares it differently; give -f the folders of one environment`
      const second = `${name} (${parent?.name ?? `${declaration.file}:${declaration.line}`})`
      releases.set(second, { ...release, name: second, manifests: [], unrendered, isElsewhere: true })
    }
    return [...releases.values()]
  }
}
