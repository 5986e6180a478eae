/**
 * The order of the folders of properties/, which docs/architecture.md explains. A file imports only from its own row
 * and from the rows below it. Tests and their helpers may import anything.
 */

/** @param {ReadonlyArray<string>} names */
const harness = (...names) => names.map((name) => `harness/${name}`)
/** @param {string} name */
const mode = (name) => harness(`modes/${name}`)

/** The empty name stands for the properties themselves: whatever no other row names. */
const rows = [
  ["main", "library"],
  harness("cli", "library"),
  harness("dev"),
  harness("detection"),
  mode("store"),
  mode("component"),
  mode("controller"),
  mode("serve"),
  mode("model-check"),
  mode("scenario"),
  mode("manifests"),
  mode("judge"),
  [...mode("campaign"), ...mode("crash-each-write")],
  harness("check"),
  harness("search", "counterexample", "bugs"),
  harness("model-check"),
  harness("scenario", "manifests"),
  harness("external"),
  harness("recordings"),
  harness("spec"),
  harness("options", "saved"),
  harness("report"),
  harness("explain"),
  harness("shrink"),
  harness("run", "suite"),
  ["cases"],
  harness("checks", "generate"),
  harness("processes", "objects"),
  harness("files"),
  harness("component-aliases", "counts", "package-files", "secrets", "shell-word"),
  [""],
  ["framework"]
]

/** A folder includes the file of the same name. @param {string} path From properties/. */
const placeOf = (path) => {
  for (const [row, folders] of rows.entries()) {
    const folder = folders.find((name) => path.startsWith(`${name}/`) || path === `${name}.ts`)
    if (folder !== undefined) return { folder, row }
  }
  if (path.startsWith("harness/")) return undefined
  return { folder: "", row: rows.findIndex((folders) => folders.includes("")) }
}

/** @param {{ folder: string }} place */
const nameOf = ({ folder }) => (folder === "" ? "a component's properties" : folder)

export const folderOrder = {
  create: (context) => {
    const path = /.*\/properties\/(.+\.ts)$/.exec(context.filename.replaceAll("\\", "/"))?.[1]
    if (path === undefined || path.endsWith(".test.ts") || path.startsWith("testing/")) return {}
    const own = placeOf(path)
    if (own === undefined) {
      return { Program: (node) => context.report({ node, message: `${path} is in no folder of folder-order.js` }) }
    }
    const check = ({ source }) => {
      const target = /^#(?:properties\/|(?=harness\/))(.+)/.exec(source?.value ?? "")?.[1]
      const imported = target === undefined ? undefined : placeOf(target)
      if (imported === undefined || imported.row >= own.row) return
      context.report({ node: source, message: `${nameOf(own)} may not import ${nameOf(imported)}, which is above it` })
    }
    return { ImportDeclaration: check, ImportExpression: check, ExportNamedDeclaration: check }
  }
}
