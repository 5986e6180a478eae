/** Declarations of Flux and Argo CD, and the reading of a repository in the current directory, for tests. */
import { execFileSync } from "node:child_process"
import { withoutMarks } from "#harness/objects/marks.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { readRepository } from "#harness/manifests/gitops.ts"
import { parseSources } from "#harness/manifests/gitops/sources.ts"
import { allowedBy } from "#harness/manifests/render/allowed.ts"
import { type Ended, inProcess, newDirectory } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import { manifest } from "#properties/testing/manifest-check.ts"

export const repoURL = "https://git.invalid/shop"
export const sourceRef = { kind: "GitRepository", name: "flux-system" }

export const yaml = (...objects: ReadonlyArray<object>): string =>
  objects.map((object) => JSON.stringify(object)).join("\n---\n")

export const kustomization = (name: string, spec?: object): object =>
  manifest("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, { path: name, prune: true, sourceRef, ...spec })

/** Flux refuses objects without a namespace, which those of the tests are. */
export const kustomizationInDefault = (name: string, spec?: object): object =>
  kustomization(name, { targetNamespace: "default", ...spec })

export const helmRelease = (name: string, spec: object): object =>
  manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, spec)

export const application = (name: string, spec: object): object =>
  manifest("argoproj.io/v1alpha1", "Application", name, spec)

export const configMap = (name: string, data: object): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data
})

/** A chart whose one ConfigMap holds its values. */
export const chart = {
  "charts/shop/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
  "charts/shop/values.yaml": "{a: chart, b: chart, c: chart, d: chart}",
  "charts/shop/templates/map.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\ndata: {{ toJson .Values }}"
}

export const git = (command: string): void =>
  void execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.com", ...command.split(" ")], {
    stdio: "pipe"
  })

/** Enters a new repository with these files in one commit, whose remote is `repoURL`. */
export const enterRepository = (files: Readonly<Record<string, string>>): void => {
  enterFileTree(files)
  for (const command of ["init -b main", `remote add origin ${repoURL}.git`, "add .", "commit -m first"]) git(command)
}

interface ReadFlags {
  readonly allow?: string
  readonly environment?: string
  readonly destination?: string
  readonly source?: ReadonlyArray<string>
}

interface Read {
  /** Those of the releases. */
  readonly objects: ReadonlyArray<ManifestObject>
  /** The data of all ConfigMaps, by "<namespace>/<name>". */
  readonly data: Readonly<Record<string, unknown>>
  readonly unrendered: ReadonlyArray<string>
}

export const read = (path: string, { allow, source = [], ...flags }: ReadFlags = {}): Read => {
  const options = { ...flags, allowed: allowedBy(allow), sources: parseSources(source), scratch: newDirectory }
  const { releases, roots } = readRepository([path], () => {}, options)
  const objects = releases.flatMap(({ manifests }) => manifests).map(({ object }) => withoutMarks(object))
  const maps = [...roots.map(({ object }) => object), ...objects].filter(({ kind }) => kind === "ConfigMap")
  return {
    objects,
    data: Object.fromEntries(maps.map(({ data, metadata }) => [`${metadata.namespace ?? ""}/${metadata.name}`, data])),
    unrendered: releases.flatMap(({ unrendered }) => unrendered ?? [])
  }
}

/** Checks the folder "cluster" without faults. */
export const check = (...flags: ReadonlyArray<string>): Promise<Ended> =>
  inProcess("check", "-f", "cluster", ..."--jobs 1 --runs 0 --faults none --shrink-seconds 0".split(" "), ...flags)
