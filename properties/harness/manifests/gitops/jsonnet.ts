/** Evaluates a Jsonnet file of an Application with the user's jsonnet. Source: Argo CD, makeJsonnetVM. */
import { readFileSync, realpathSync, statSync } from "node:fs"
import { dirname, resolve } from "node:path"
import { BadInput } from "#harness/files/bad-input.ts"
import { isBelow } from "#harness/files/paths.ts"
import { readText } from "#harness/files/text.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { type Context, listAt, type Manifests, textAt } from "#harness/manifests/gitops/release.ts"
import { inSource } from "#harness/manifests/gitops/sources.ts"
import { objectsIn } from "#harness/manifests/render/manifest.ts"
import { outputOf } from "#harness/manifests/render/renderer.ts"

export interface JsonnetOptions {
  /** The source's field `directory.jsonnet`. */
  readonly settings: unknown
  readonly directory: string
  readonly root: string
  readonly expand: (text: unknown) => string
}

/** Between the word and its path there may be comments. */
const imports = /\bimport(?:str|bin)?\b(?:\s|\/\*[^]*?\*\/|(?:\/\/|#).*)*(?:@?"([^"\n]*)"|@?'([^'\n]*)'|\|\|\|)/g

/** The files that the texts may import, directly or not. The path of an import is always a literal. */
const importedBy = (text: string, folders: ReadonlyArray<string>, found: Set<string>): void => {
  for (const [, double, single] of text.matchAll(imports)) {
    const path = double ?? single
    if (path === undefined || path.includes("\\")) {
      throw new BadInput({ message: "Plimsoll cannot follow one of its Jsonnet imports; write the path plainly" })
    }
    for (const file of folders.map((folder) => resolve(folder, path))) {
      if (found.has(file) || !statSync(file, { throwIfNoEntry: false })?.isFile()) continue
      found.add(file)
      importedBy(readFileSync(file, "utf8"), [dirname(file), ...folders.slice(1)], found)
    }
  }
}

/** Throws BadInput. */
export const jsonnetManifests = (file: string, options: JsonnetOptions, context: Context): Manifests => {
  const { directory, expand, root, settings } = options
  const libraries = [directory, ...listAt(settings, "libs").map((path) => inSource(root, String(path)))]
  const variables = Object.entries({ extVars: "ext", tlas: "tla" }).flatMap(([key, flag]) =>
    listAt(settings, key).flatMap((entry) => [
      `--${flag}-${fieldOf(entry, "code") === true ? "code" : "str"}`,
      `${textAt(entry, "name")}=${expand(textAt(entry, "value"))}`
    ])
  )
  const imported = new Set<string>()
  importedBy(readText(file), [dirname(file), ...libraries], imported)
  importedBy(variables.join("\n"), [".", ...libraries], imported)
  imported.forEach(context.claim)
  const outside = [...imported].find((path) => !isBelow(realpathSync(path), realpathSync(root)))
  if (outside !== undefined && context.allowed?.commands !== true) {
    throw new BadInput({
      message: `${file} needs ${outside}, which is outside its repository; --allow commands permits that`
    })
  }
  const args = [...libraries.flatMap((path) => ["--jpath", resolve(path)]), ...variables, resolve(file)]
  const text = outputOf("jsonnet", args, file, { JSONNET_PATH: undefined })
  if (text === undefined)
    throw new BadInput({ message: `${file} is Jsonnet, and jsonnet is not on the PATH; install it` })
  const values: ReadonlyArray<unknown> = [JSON.parse(text)].flat()
  return values.flatMap((value) => objectsIn({ value, file, lineAt: () => 1 }))
}
