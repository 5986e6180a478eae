/**
 * Builds dist/viewer/: for each folder of traces/viewer/ with a main.tsx, one script and one style sheet; the
 * layout library, which a page unpacks when it first draws a chart; and the engine with which the site steps a chart.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { basename, dirname } from "node:path"
import { gzipSync } from "node:zlib"
import { build as bundle } from "rolldown"
import { globSync } from "tinyglobby"
import { build } from "vite"

const outDir = "dist/viewer"
/** The libraries that the pages contain, with their licence files. */
const libraries = {
  preact: "LICENSE", fflate: "LICENSE", diff: "LICENSE", yaml: "LICENSE", minisearch: "LICENSE.txt",
  elkjs: "LICENSE.md", effect: "LICENSE", xstate: "LICENSE"
}

export const buildViewer = async () => {
  // Under any other value Vite builds for development, with the paths of the source files.
  process.env.NODE_ENV = "production"
  rmSync(outDir, { recursive: true, force: true })
  mkdirSync(outDir, { recursive: true })
  for (const entry of globSync("traces/viewer/*/main.tsx")) {
    const name = basename(dirname(entry))
    await build({
      configFile: false, publicDir: false, logLevel: "warn",
      oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
      define: { "process.env.NODE_ENV": JSON.stringify("production") },
      build: {
        outDir, emptyOutDir: false, reportCompressedSize: false,
        lib: { entry, name, formats: ["iife"], fileName: () => `${name}.js`, cssFileName: name }
      }
    })
  }
  await bundle({
    input: "properties/harness/spec/site/engine.ts", platform: "browser",
    output: { file: `${outDir}/engine.js`, format: "iife", minify: true }
  })
  const banner = "/*! elkjs, Eclipse Public License 2.0. Source: https://github.com/kieler/elkjs */\n"
  writeFileSync(`${outDir}/elk.js.gz`, gzipSync(banner + readFileSync("node_modules/elkjs/lib/elk.bundled.js", "utf8")))
  writeFileSync(`${outDir}/THIRD-PARTY-LICENSES.txt`, Object.entries(libraries)
    .map(([name, file]) => `${name}\n\n${readFileSync(`node_modules/${name}/${file}`, "utf8")}`).join("\n\n"))
}
