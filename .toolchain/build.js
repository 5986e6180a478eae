/**
 * Builds dist/.
 *
 *   dist/cli/  the command. Most packages are bundled into it, since loading their modules one by one is slow.
 *              fast-check is among them, so a seed does not depend on the version in the user's project.
 *   dist/lib/  what package.json exports: a module for each entry point, the chunks that they share, and the public
 *              declarations. Effect, XState and fast-check stay external, so that users share their copies.
 *   dist/viewer/  the applications of the HTML pages; see build-viewer.js.
 *
 * Nothing is built again while the sources are unchanged. npm runs this script twice when it installs from a git URL.
 *
 * Usage: node .toolchain/build.js [--cli]
 */
import { execFileSync } from "node:child_process"
import { createHash } from "node:crypto"
import { existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs"
import { dirname, posix, resolve } from "node:path"
import { fileURLToPath } from "node:url"
import { build } from "rolldown"
import { globSync } from "tinyglobby"
import { writeSourceNotes } from "./source-notes.js"
import { buildViewer } from "./build-viewer.js"

process.chdir(dirname(dirname(fileURLToPath(import.meta.url))))
const manifest = JSON.parse(readFileSync("package.json", "utf8"))

/** @param {ReadonlyArray<string>} packages */
const importsOf = (packages) => packages.map((name) => new RegExp(`^${name}(/|$)`))
const common = { platform: "node", transform: { target: "node26" } }
/** Node decodes ASCII faster, and V8 keeps it in half the memory. */
const commonOutput = { comments: false, charset: "ascii" }

/** An import of node:http reads all its exports. Among them is WebSocket, which loads Node's whole HTTP client. */
const httpWithoutClient = {
  name: "http-without-client",
  resolveId: (/** @type {string} */ id) => (id === "node:http" ? "\0http.cjs" : null),
  load: (/** @type {string} */ id) => (id === "\0http.cjs" ? 'module.exports = process.getBuiltinModule("http")' : null)
}

/**
 * Users' modules share XState with Plimsoll, and jiti loads its own files. The others are rarely loaded. re2js and
 * unbash are bundled, and are installed only for the public declarations.
 */
const unbundled = ["xstate", "jiti", "protobufjs", "[a-z]+-proxy-agent"]

/**
 * Bundles, and writes the licences of the packages in the bundle.
 * @param {import("rolldown").BuildOptions} options
 */
const bundle = async (options) => {
  const { output } = await build(options)
  const modules = output.flatMap((chunk) => chunk.moduleIds ?? [])
  const packages = new Set(modules.flatMap((id) => /.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id) ?? []))
  const notices = [...packages].sort().map((cwd) => {
    const [licence] = globSync("licen[cs]e*", { cwd, caseSensitiveMatch: false, absolute: true })
    return `${cwd.split("node_modules/").at(-1)}\n\n${readFileSync(licence, "utf8")}`
  })
  writeFileSync(`${options.output.dir}/THIRD-PARTY-LICENSES.txt`, notices.join("\n\n"))
}

const buildCli = () => bundle({
  ...common, input: "properties/main.ts", external: importsOf(unbundled), plugins: [httpWithoutClient],
  output: { ...commonOutput, dir: "dist/cli", cleanDir: true, chunkFileNames: "[name]-[hash].js" }
})

const libraryEntries = Object.values(manifest.exports).flatMap((entry) => entry["plimsoll-source"]?.slice(2) ?? [])

/** Effect's index loads all its modules. This one has the same namespaces, and the bundler drops the unused ones. */
const effectIndex = {
  name: "effect-index",
  resolveId: (/** @type {string} */ id) => (id === "effect" ? "\0effect" : null),
  load: (/** @type {string} */ id) => id !== "\0effect" ? null
    : readFileSync("node_modules/effect/dist/index.js", "utf8").replaceAll(/"\.\/(.+?)\.js"/g, '"effect/$1"')
}

const simulationModules = [
  "#harness/library/arbitraries.ts", "#harness/library/holds.ts", "#properties/kubernetes/all.ts"
]
const simulationOnFirstUse = {
  name: "simulation-on-first-use",
  resolveId: (/** @type {string} */ id, /** @type {string | undefined} */ importer) =>
    importer === resolve("properties/library.ts") && simulationModules.includes(id)
      ? resolve(".toolchain/library-on-first-use.js") : null
}

const buildLibrary = () => bundle({
  ...common, preserveEntrySignatures: "strict", plugins: [effectIndex, httpWithoutClient, simulationOnFirstUse],
  external: [/^effect\//, ...importsOf(["fast-check", ...unbundled])],
  treeshake: { moduleSideEffects: [{ test: /^effect\//, external: true, sideEffects: false }] },
  checks: { ineffectiveDynamicImport: false },
  input: {
    ...Object.fromEntries(libraryEntries.map((file) => [file.replace(/\.ts$/, ""), file])),
    simulation: resolve(".toolchain/library-simulation.js")
  },
  // Vitest leaves .mjs files to Node even in a linked checkout, so `require` and `import` share one copy of each.
  output: { ...commonOutput, dir: "dist/lib", chunkFileNames: "chunks/[name]-[hash].mjs" }
})

/** The aliases such as #model/ point at the source, which is not installed: they become relative paths. */
const buildDeclarations = () => {
  const tsc = "node_modules/typescript/bin/tsc"
  // Each further checker would infer the same large types again.
  execFileSync(process.execPath, [tsc, "-p", ".toolchain/tsconfig.json", "--checkers", "1"], { stdio: "inherit" })
  for (const file of globSync("model/**/*.d.ts")) writeFileSync(`dist/lib/${file}`, readFileSync(file))
  for (const file of globSync("**/*.d.ts", { cwd: "dist/lib" })) {
    const text = readFileSync(`dist/lib/${file}`, "utf8").replaceAll('"#harness/', '"#properties/harness/').replace(
      /"#([a-z]+\/[^"]+?)(?:\.d)?\.ts"/g,
      (_, target) => `"./${posix.relative(posix.dirname(file), `${target}.js`)}"`)
    writeFileSync(`dist/lib/${file}`, text)
  }
}

/** The compiler also declares the modules that only an implementation imports. No user's types can reach those. */
const removeUnreachableDeclarations = () => {
  const all = new Set(globSync("**/*.d.ts", { cwd: "dist/lib" }))
  const entries = libraryEntries.map((file) => file.replace(/\.ts$/, ".d.ts"))
  const reached = new Set(entries)
  for (const file of reached) {
    const text = all.has(file) ? readFileSync(`dist/lib/${file}`, "utf8") : ""
    for (const [, target] of text.matchAll(/"(\.\.?\/[^"]+?)\.[jt]s"/g)) {
      reached.add(posix.join(posix.dirname(file), `${target}.d.ts`))
    }
  }
  for (const file of all) if (!reached.has(file)) rmSync(`dist/lib/${file}`)
}

/** A hash of all that dist/ is built from. */
const hashOfSources = () => {
  const hash = createHash("sha256")
  const files = globSync(["{model,impl,properties,traces}/**/*.{ts,tsx,js,json,css}", ".toolchain/*.{js,json}",
    "{package,package-lock,tsconfig}.json"], { ignore: "**/*.test.ts" })
  for (const file of files.sort()) hash.update(`${file}\0`).update(readFileSync(file)).update("\0")
  return hash.digest("hex")
}
const sources = hashOfSources()

/**
 * Runs the steps unless they have already run on these sources.
 * @param {string} stamp
 * @param {ReadonlyArray<() => unknown>} steps
 */
const update = async (stamp, steps) => {
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === sources) return
  rmSync(stamp, { force: true })
  for (const step of steps) await step()
  // Written last, so that an interrupted build is repeated.
  writeFileSync(stamp, sources)
}

await update("dist/cli/sources.sha256", [buildCli, writeSourceNotes, buildViewer])
// The launcher takes a bundle that is older than a source file as out of date.
utimesSync("dist/cli/main.js", new Date(), new Date())
if (!process.argv.includes("--cli")) {
  const clean = () => rmSync("dist/lib", { recursive: true, force: true })
  const steps = [clean, buildLibrary, buildDeclarations, removeUnreachableDeclarations]
  await update("dist/lib/sources.sha256", steps)
}
