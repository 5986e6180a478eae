#!/usr/bin/env node
/**
 * The launcher of the `plimsoll` command, in JavaScript that an old Node can still parse. It loads the command into
 * this same process, so signals reach it. An installed package runs the bundle in dist/. A checkout runs the bundle
 * only while no source file is newer, and otherwise the source.
 */
import { existsSync, readdirSync, statSync } from "node:fs"
import module from "node:module"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

const root = fileURLToPath(new URL("../", import.meta.url))
const bundle = join(root, "dist/cli/main.js")

/** @param {string} message */
const refuse = (message) => {
  console.error(`plimsoll: ${message}`)
  process.exit(64)
}

/** @type {(directory: string, since_ms: number) => boolean} */
const hasChanged = (directory, since_ms) => statSync(directory).mtimeMs > since_ms ||
  readdirSync(directory, { withFileTypes: true }).some((entry) => entry.isDirectory()
    ? hasChanged(join(directory, entry.name), since_ms)
    : !entry.name.endsWith(".test.ts") && statSync(join(directory, entry.name)).mtimeMs > since_ms)

const isBundleCurrent = () => existsSync(bundle) && !["model", "impl", "properties", "traces"]
  .some((directory) => hasChanged(join(root, directory), statSync(bundle).mtimeMs))

const entryPoint = () => {
  const { node } = process.versions
  if (parseInt(node) < 26) refuse(`Node 26 or newer is required; this is Node ${node}`)
  const isCheckout = existsSync(join(root, "properties/main.ts"))
  if (isCheckout && !existsSync(join(root, "node_modules/effect/package.json"))) {
    refuse(`the dependencies are not installed: run "npm ci" in ${root} first`)
  }
  if (isCheckout ? isBundleCurrent() : existsSync(bundle)) return "../dist/cli/main.js"
  if (!isCheckout) refuse("the package was installed without its build step: install it again with scripts allowed")
  return "./main.ts"
}

const entry = entryPoint()
module.enableCompileCache()
void import(entry)
