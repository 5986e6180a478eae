/** Reads manifests as `manifests.ts` does, and follows the releases of Flux, Argo CD and helmfile among them. */
import { existsSync, statSync } from "node:fs"
import { resolve } from "node:path"
import { Struct } from "effect"
import { isBelow } from "#harness/files/paths.ts"
import { inOneCluster } from "#harness/manifests/gitops/clusters.ts"
import { Copies } from "#harness/manifests/gitops/copies.ts"
import { Follower, isDeclaration } from "#harness/manifests/gitops/follow.ts"
import { helmfileDeclaration, helmfileIn, isHelmfile } from "#harness/manifests/gitops/helmfile.ts"
import { withAbsentDependencies, withoutCycles } from "#harness/manifests/gitops/order.ts"
import type { GitOpsOptions, Manifests, Release } from "#harness/manifests/gitops/release.ts"
import { manifestsOfParts, type ReadOptions, type ReadPart, readParts } from "#harness/manifests/render.ts"
import { EncryptedFile } from "#harness/manifests/render/directory.ts"
import { kustomizationIn } from "#harness/manifests/render/kustomize.ts"
import { isChart } from "#harness/manifests/render/helm.ts"
import { forApply } from "#harness/manifests/render/manifest.ts"

export interface Repository {
  /** The manifests that belong to no release. */
  readonly roots: Manifests
  readonly releases: ReadonlyArray<Release>
}

/** A directory with a helmfile stands for that. */
const helmfileAt = (path: string): string | undefined => {
  if (!existsSync(path)) return undefined
  if (isHelmfile(path)) return path
  return statSync(path).isDirectory() && !isChart(path) && !kustomizationIn(path) ? helmfileIn(path) : undefined
}

/** A kustomization reads only what it lists, so a file beside it is not claimed with it. */
const claims = ({ paths }: Release, part: ReadPart): boolean => {
  const path = resolve(part.path)
  return paths.some((own) => own === path || (isBelow(path, own) && kustomizationIn(own) === undefined))
}

/** The release with the names that reports give to copied files. */
const named = (release: Release, copies: Copies): Release => ({
  ...release,
  unrendered: release.unrendered && copies.named(release.unrendered),
  manifests: release.manifests.map((manifest) => ({ ...manifest, file: copies.named(manifest.file) }))
})

/** No release deploys such a file, and kubectl could not apply it. */
const skippedIfEncrypted = (part: ReadPart): ReadPart =>
  part.problem instanceof EncryptedFile ? { ...Struct.omit(part, ["problem"]), isSkipped: true } : part

/** Throws BadInput. */
export const readRepository = (
  paths: ReadonlyArray<string>,
  onNote: (note: string) => void,
  options: ReadOptions & GitOpsOptions
): Repository => {
  const helmfiles = paths.flatMap((path) => helmfileAt(path) ?? []).map(helmfileDeclaration)
  const others = paths.filter((path) => helmfileAt(path) === undefined)
  const parts = readParts(others, options)
  const manifestsOf = (some: ReadonlyArray<ReadPart>): Manifests => [
    ...helmfiles,
    ...forApply(some.flatMap(({ manifests }) => manifests))
  ]
  const all = manifestsOf(parts)
  if (!all.some(isDeclaration)) return { roots: manifestsOfParts(parts, others, onNote, options), releases: [] }

  // What a release reads comes through that release, with its patches and values, and not by itself.
  const copies = new Copies(options.scratch)
  const follower = new Follower({ ...options, copies, input: paths[0]! })
  const direct = parts.flatMap((part) =>
    forApply(part.manifests)
      .filter(isDeclaration)
      .map((declaration) => ({ part, release: follower.releaseOf(declaration, all) }))
  )
  const isClaimed = (part: ReadPart): boolean =>
    direct.some((other) => other.part !== part && other.release.unrendered === undefined && claims(other.release, part))
  const unclaimed = parts.filter((part) => !isClaimed(part))
  const followed = follower.follow(
    manifestsOf(unclaimed.some(({ manifests }) => manifests.some(isDeclaration)) ? unclaimed : parts)
  )
  const releases = withoutCycles(withAbsentDependencies(inOneCluster(followed, options.destination)))
  const rest = parts.filter(
    (part) =>
      !followed.some(
        (release) => claims(release, part) && (release.unrendered === undefined || !part.manifests.some(isDeclaration))
      )
  )
  return {
    roots: manifestsOfParts(rest.map(skippedIfEncrypted), [], onNote, options),
    releases: releases.map((one) => named(one, copies))
  }
}
