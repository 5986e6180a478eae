/** Edits a kustomization as Argo CD does, with `kustomize edit`. Source: util/kustomize/kustomize.go, Build. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { BadInput } from "#harness/files/bad-input.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { listAt, textAt } from "#harness/manifests/gitops/release.ts"
import { type Fields, kustomizationAt } from "#harness/manifests/render/kustomize-needs.ts"

type Expand = (text: unknown) => string

/** `kustomize edit set image` replaces the entry of that name. An asterisk keeps a part of it. */
const withImage = (images: ReadonlyArray<unknown>, text: string): ReadonlyArray<unknown> => {
  const [, alias, image = "", newTag, digest] = /^(?:([^=]+)=)?(.+?)(?::([\w.*-]+))?(?:@(.+))?$/.exec(text) ?? []
  const name = alias ?? image
  const earlier = images.find((other) => textAt(other, "name") === name)
  const parts = Object.entries({ newName: alias && image, newTag, digest }).map(([key, value]) => [
    key,
    value === "*" ? textAt(earlier, key) : value
  ])
  const all = [...images.filter((other) => other !== earlier), { name, ...Object.fromEntries(parts) }]
  return all.toSorted((a, b) => (textAt(a, "name")! < textAt(b, "name")! ? -1 : 1))
}

const pairsAt = (options: unknown, key: string, expand: Expand): Fields =>
  Object.fromEntries(Object.entries(fieldOf(options, key) ?? {}).map(([name, value]) => [name, expand(value)]))

/** `kustomize edit add` refuses a key that is there, unless the option `forceKey` is set. Throws BadInput. */
const withPairs = (own: unknown, added: Fields, options: unknown, forceKey: string): Fields => {
  const repeated = Object.keys(added).find((name) => Object.hasOwn(Object(own), name))
  if (repeated === undefined || fieldOf(options, forceKey) === true) return { ...Object(own), ...added }
  throw new BadInput({ message: `Argo CD fails, because the kustomization has ${repeated} too; set ${forceKey}` })
}

const labelFields = (own: Fields, options: unknown, expand: Expand): Fields => {
  const pairs = pairsAt(options, "commonLabels", expand)
  if (Object.keys(pairs).length === 0) return {}
  if (fieldOf(options, "labelWithoutSelector") !== true) {
    return { commonLabels: withPairs(own["commonLabels"], pairs, options, "forceCommonLabels") }
  }
  const includeTemplates = fieldOf(options, "labelIncludeTemplates") === true
  return { labels: [...listAt(own, "labels"), { pairs, includeTemplates }] }
}

/** `options` is the source's field `kustomize`. Throws BadInput. */
export const editedByArgo = (directory: string, options: unknown, expand: Expand): Fields => {
  const own = kustomizationAt(directory)
  if (own === undefined) throw new BadInput({ message: `${directory} has no kustomization; correct the path` })
  const mayLack = fieldOf(options, "ignoreMissingComponents") === true
  const components = listAt(options, "components").filter(
    (path) => !mayLack || existsSync(join(directory, String(path)))
  )
  const replicas = listAt(options, "replicas").map(Object)
  const expandsAnnotations = fieldOf(options, "commonAnnotationsEnvsubst") === true
  const annotations = pairsAt(options, "commonAnnotations", expandsAnnotations ? expand : String)
  return {
    ...own,
    ...labelFields(own, options, expand),
    commonAnnotations: withPairs(own["commonAnnotations"], annotations, options, "forceCommonAnnotations"),
    namePrefix: textAt(options, "namePrefix") ?? own["namePrefix"],
    nameSuffix: textAt(options, "nameSuffix") ?? own["nameSuffix"],
    namespace: textAt(options, "namespace") ?? own["namespace"],
    images: listAt(options, "images").map(expand).reduce(withImage, listAt(own, "images")),
    replicas: [
      ...listAt(own, "replicas").filter((entry) => !replicas.some(({ name }) => name === textAt(entry, "name"))),
      ...replicas.map(({ count, name }) => ({ name, count: Number(count) }))
    ],
    patches: [...listAt(own, "patches"), ...listAt(options, "patches")],
    components: [...new Set([...listAt(own, "components"), ...components])]
  }
}
