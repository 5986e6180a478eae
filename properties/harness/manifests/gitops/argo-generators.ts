/** Evaluates the generators of an ApplicationSet. Source: Argo CD, applicationset/generators/. */
import { basename, dirname, join } from "node:path"
import { globSync } from "tinyglobby"
import { selects } from "#model/objects/label-selector.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { readDocuments } from "#harness/files/decode.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { withoutMarks } from "#harness/objects/marks.ts"
import { unlessMalformed } from "#harness/manifests/application/objects.ts"
import { filled, flattened, type ParameterSet } from "#harness/manifests/gitops/argo-templates.ts"
import { ownServer } from "#harness/manifests/gitops/argo-variables.ts"
import { generatorFields } from "#harness/manifests/gitops/fields.ts"
import { dataIn, namespaceOf } from "#harness/manifests/gitops/flux-sources.ts"
import { type Context, listAt, merged, textAt } from "#harness/manifests/gitops/release.ts"
import { gitRoot } from "#harness/manifests/gitops/git-root.ts"
import { checkFields } from "#harness/manifests/gitops/unknown-fields.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { ownOutputBelow } from "#harness/files/own-output.ts"

type Sets = ReadonlyArray<ParameterSet>

interface Generating {
  readonly declaration: Manifest
  readonly context: Context
}

const normalized = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9.-]/g, "-")
    .replace(/^[-.]+|[-.]+$/g, "")

/** Throws BadInput. */
const isSelected = (selector: unknown, labels: Readonly<Record<string, string>>): boolean => {
  const result = unlessMalformed(() => selects(Object(selector), labels), undefined)
  if (result === undefined) throw new BadInput({ message: "a selector of its generators is malformed; correct it" })
  return result
}

const withValues = (parameters: ParameterSet, generator: unknown, { declaration }: Generating): ParameterSet => {
  const values = fieldOf(generator, "values")
  return values ? { ...parameters, values: filled(values, parameters, declaration.object["spec"]) } : parameters
}

const pathParameters = (git: unknown, path: string, filename?: string): ParameterSet => {
  const own = {
    path,
    basename: basename(path),
    basenameNormalized: normalized(basename(path)),
    segments: path.split("/"),
    ...(filename && { filename, filenameNormalized: normalized(filename) })
  }
  const prefix = textAt(git, "pathParamPrefix")
  return prefix === undefined ? { path: own } : { [prefix]: { path: own } }
}

const gitSets = (git: unknown, { context, declaration }: Generating): Sets => {
  const isOfFiles = listAt(git, "files").length > 0
  const entries = listAt(git, isOfFiles ? "files" : "directories")
  const patterns = (areExcluded: boolean): Array<string> =>
    entries
      .filter((entry) => (fieldOf(entry, "exclude") === true) === areExcluded)
      .flatMap((entry) => textAt(entry, "path") ?? [])
      // By default git itself finds the files, and its asterisk matches a slash too.
      .flatMap((path) => (isOfFiles ? [path, path.replace(/(?<!\*)\*(?!\*)/g, "{*,*/**/*}")] : [path]))
  const start = patterns(false)[0]?.replace(/[^/]*[*?[{].*$/, "") || "."
  const cwd = gitRoot({ url: textAt(git, "repoURL"), revision: textAt(git, "revision") }, start, declaration, context)
  const find = (areExcluded: boolean): ReadonlyArray<string> =>
    globSync(patterns(areExcluded), { cwd, onlyDirectories: !isOfFiles, expandDirectories: false }).map((path) =>
      path.replace(/\/$/, "")
    )
  const excluded = find(true)
  const isOutput = ownOutputBelow(cwd)
  const paths = find(false)
    .filter((path) => !excluded.includes(path) && !path.startsWith("..") && !isOutput(join(cwd, path)))
    .toSorted()
  if (!isOfFiles) return paths.map((path) => pathParameters(git, path))
  return paths.flatMap((path) =>
    [readDocuments(join(cwd, path))[0]?.value ?? {}]
      .flat()
      .map((content) => ({ ...content, ...pathParameters(git, dirname(path), basename(path)) }))
  )
}

const ownCluster = { name: "in-cluster", nameNormalized: "in-cluster", server: ownServer, project: "" }

/** Argo CD knows its own cluster, and those of its Secrets. */
const clusterSets = (clusters: unknown, { context }: Generating): Sets => {
  const secrets = context
    .known()
    .filter(({ object }) => object.metadata.labels?.["argocd.argoproj.io/secret-type"] === "cluster")
    .map((secret) => context.find("Secret", namespaceOf(secret), secret.object.metadata.name)?.object ?? secret.object)
  const all = [...new Set(secrets)].map((secret) => {
    const { name = "", project = "", server = "" } = dataIn(secret)
    const { annotations = {}, labels = {} } = withoutMarks(secret).metadata
    return { name, nameNormalized: normalized(name), server, project, metadata: { annotations, labels } }
  })
  const selector = Object(fieldOf(clusters, "selector"))
  context.assume("the clusters that Argo CD knows and whose Secrets the input lacks")
  if (Object.keys(flattened(selector)).length === 0) {
    return all.some(({ server }) => server === ownServer) ? all : [...all, ownCluster]
  }
  if (all.length > 0) return all.filter(({ metadata }) => isSelected(selector, metadata.labels))
  throw new BadInput({ message: "it selects clusters by their labels; supply the clusters' Secrets with another -f" })
}

const listSets = (list: unknown): Sets => {
  const written = parseDocuments(textAt(list, "elementsYaml") ?? "", "elementsYaml")[0]?.value ?? []
  return [...listAt(list, "elements"), ...[written].flat()].map(Object)
}

const matrixSets = (matrix: unknown, generating: Generating): Sets => {
  const [outer, inner] = listAt(matrix, "generators")
  const { spec } = generating.declaration.object
  // The values of the inner generator may also name its own parameters, so they are filled later.
  const { values, ...fields } = Object(Object(inner)[kindOfGenerator(inner)])
  const innerFor = (first: ParameterSet): unknown => ({
    ...Object(inner),
    [kindOfGenerator(inner)]: filled(fields, first, spec)
  })
  return setsOf(outer, generating).flatMap((first) =>
    setsOf(innerFor(first), generating).map((second) => {
      const own = fieldOf(withValues(merged(first, second) as ParameterSet, { values }, generating), "values")
      return merged({ ...second, ...(values && { values: own }) }, first) as ParameterSet
    })
  )
}

const mergeSets = (merge: unknown, generating: Generating): Sets => {
  const [base = [], ...others] = listAt(merge, "generators").map((generator) => setsOf(generator, generating))
  const keyOf = (parameters: ParameterSet): string =>
    JSON.stringify(listAt(merge, "mergeKeys").map((key) => flattened(parameters)[String(key)]))
  return base.map((parameters) => {
    const overrides = others.flat().filter((other) => keyOf(other) === keyOf(parameters))
    return overrides.reduce<object>(merged, parameters) as ParameterSet
  })
}

const generators: ReadonlyMap<string, (fields: unknown, generating: Generating) => Sets> = new Map([
  ["list", listSets],
  ["git", gitSets],
  ["clusters", clusterSets],
  ["matrix", matrixSets],
  ["merge", mergeSets]
])

export const kindOfGenerator = (generator: unknown): string =>
  Object.keys(Object(generator)).find((key) => key !== "selector") ?? ""

/** The parameters of each Application. Throws BadInput. */
export const setsOf = (generator: unknown, generating: Generating): Sets => {
  checkFields(generator, generatorFields, "the generator ", generating.context)
  const fields = fieldOf(generator, kindOfGenerator(generator))
  const sets = generators.get(kindOfGenerator(generator))?.(fields, generating) ?? []
  return sets
    .map((parameters) => withValues(parameters, fields, generating))
    .filter((parameters) => isSelected(fieldOf(generator, "selector"), flattened(parameters)))
}
