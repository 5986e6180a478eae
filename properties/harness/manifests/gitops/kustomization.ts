/** Builds the kustomizations that Flux and Argo CD edit or generate. */
import { realpathSync, writeFileSync } from "node:fs"
import { basename, join, relative } from "node:path"
import type { Context, Manifests } from "#harness/manifests/gitops/release.ts"
import { allowedBy } from "#harness/manifests/render/allowed.ts"
import { type Fields, kustomizationIn, kustomizeNeeds } from "#harness/manifests/render/kustomize-needs.ts"
import { buildKustomization } from "#harness/manifests/render/kustomize.ts"
import { withScratch } from "#harness/manifests/render/renderer.ts"

/** Builds a directory with these fields in place of its kustomization, and claims all that it reads. */
export const built = (directory: string, fields: Fields, root: string, context: Context): Manifests => {
  const real = realpathSync(directory)
  if (kustomizationIn(directory) !== undefined) context.claim(directory)
  for (const path of kustomizeNeeds(directory, fields).paths) context.claim(join(directory, relative(real, path)))
  return buildKustomization(directory, { fields, root, allowed: context.allowed ?? allowedBy() })
}

/** Builds the objects once more, with the fields of a kustomization. Each keeps its place in the chart. */
export const patched = (manifests: Manifests, fields: Fields, context: Context): Manifests =>
  withScratch((scratch) => {
    const resources = manifests.map(({ object }, index) => {
      writeFileSync(join(scratch, `${index}.yaml`), JSON.stringify(object))
      return `${index}.yaml`
    })
    const options = { fields: { ...fields, resources }, root: scratch, allowed: context.allowed ?? allowedBy() }
    return buildKustomization(scratch, options).map(({ file, object }) => ({
      ...(manifests[resources.indexOf(basename(file))] ?? manifests[0]!),
      object
    }))
  })
