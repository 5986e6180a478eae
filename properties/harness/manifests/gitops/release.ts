/** A release is what one Kustomization, HelmRelease, Application or entry of a helmfile deploys. */
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"
import { type ToolSettings, withSettings } from "#harness/objects/marks.ts"
import type { Copies } from "#harness/manifests/gitops/copies.ts"
import type { Allowed } from "#harness/manifests/render/allowed.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { fieldOf } from "#harness/objects/demand.ts"

export type Manifests = ReadonlyArray<Manifest>

export interface GitOpsOptions {
  readonly allowed: Allowed | undefined
  /** The release of Kubernetes that charts see. */
  readonly kubernetes?: string | undefined
  /** The local paths of remote sources, by URL or by name. */
  readonly sources: ReadonlyMap<string, string>
  /** The root of the repository, if it is a checkout of another revision. */
  readonly root?: string | undefined
  /** With `root`: a path in the repository from which it was checked out. */
  readonly workTree?: string | undefined
  /** The environment of a helmfile. */
  readonly environment?: string | undefined
  /** The cluster whose releases are checked. */
  readonly destination?: string | undefined
  /** The git revision that --from names. If it is a branch, the work tree is a change to it. */
  readonly base?: string | undefined
  /** Returns a directory that lasts as long as the manifests are read. */
  readonly scratch: () => string
}

export interface Context extends GitOpsOptions {
  /** The objects that have been read or rendered so far. */
  readonly known: () => Manifests
  /** The first of these objects with the kind and the name. The release then depends on its content. */
  readonly find: (kind: string, namespace: string, name: string) => Manifest | undefined
  /** Notes a file or a directory that belongs to the release, and so is not read by itself. */
  readonly claim: (path: string) => void
  /** Gives a reason for which the release is not checked. The rendering goes on, so that it claims all its files. */
  readonly refuse: (reason: string) => void
  /** Names something that the check of the release leaves out. */
  readonly assume: (subject: string) => void
  /** Gives a reason for which the release is checked, and the verdict is at best inconclusive. */
  readonly doubt: (reason: string) => void
  readonly copies: Copies
  /** The first path of the input. */
  readonly input: string
}

/** What a declaration says without being rendered. */
export interface Declared {
  /** The releases that it waits for, by name. */
  readonly dependsOn: ReadonlyArray<string>
  /** The objects, of any release, that must be healthy before it is ready. */
  readonly healthChecks?: ReadonlyArray<string>
  /** The cluster to which it deploys, if that is not the one in which it is declared. */
  readonly cluster?: string | undefined
  /** True if it only lists other releases, as a helmfile or an ApplicationSet does. */
  readonly isList?: boolean
  /** True if its tool does not install it. */
  readonly isDisabled?: boolean
  /** The namespace of its objects. Undefined if they may be in any. */
  readonly namespace: string | undefined
  /** True if its tool creates that namespace. */
  readonly createsNamespace?: boolean
  /** Throws BadInput, which gives the reason for which the release is not rendered. */
  readonly render: (context: Context) => Manifests
}

export interface Release extends Omit<Declared, "render"> {
  /** The subject of its declaration: "HelmRelease shop/web". */
  readonly name: string
  readonly declaration: Manifest
  /** The release that holds its declaration. */
  readonly parent: string | undefined
  readonly manifests: Manifests
  /** Why it was not rendered. */
  readonly unrendered?: string | undefined
  /** True if it is of another cluster or environment than the one that is checked, so that it supplies nothing. */
  readonly isElsewhere?: boolean
  readonly assumptions: ReadonlyArray<string>
  readonly doubts: ReadonlyArray<string>
  /** The objects and the paths that its rendering read. */
  readonly inputs: Manifests
  readonly paths: ReadonlyArray<string>
}

export const textAt = (value: unknown, path: string): string | undefined => {
  const found = fieldOf(value, path)
  return found === undefined || found === null || found === "" ? undefined : String(found)
}

export const listAt = (value: unknown, path: string): ReadonlyArray<unknown> =>
  [fieldOf(value, path) ?? []].flat().filter((item) => item !== null)

/** Merges mappings at any depth. Any other value of `second` replaces that of `first`. */
export const merged = (first: object, second: object): object => {
  const entries = Object.entries(second).map(([key, value]) => {
    const earlier = ownValue(first as Record<string, unknown>, key)
    return [key, isRecord(earlier) && isRecord(value) ? merged(earlier, value) : value]
  })
  return { ...first, ...Object.fromEntries(entries) }
}

export const releaseName = (kind: string, namespace: string, name: string): string => `${kind} ${namespace}/${name}`

export const nameOfDeclaration = ({ object: { kind, metadata } }: Manifest): string =>
  releaseName(kind, metadata.namespace || "default", metadata.name)

export const deployedWith = (manifests: Manifests, settingsFor: (manifest: Manifest) => ToolSettings): Manifests =>
  manifests.map((manifest) => ({ ...manifest, object: withSettings(manifest.object, settingsFor(manifest)) }))

/** Gives the namespace to the objects that name none. A later stage removes it from those that have none. */
export const inNamespace = (manifests: Manifests, namespace: string | undefined): Manifests =>
  manifests.map((manifest) => {
    const { object } = manifest
    if (namespace === undefined || object.metadata.namespace) return manifest
    return { ...manifest, object: { ...object, metadata: { ...object.metadata, namespace } } }
  })
