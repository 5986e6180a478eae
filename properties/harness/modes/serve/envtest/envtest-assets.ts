/** The directory of envtest's binaries. Its kube-apiserver starts Plimsoll, and its etcd only answers health checks. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { delimiter, join, resolve } from "node:path"
import { packageFile } from "#harness/package-files.ts"

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`

/**
 * envtest first runs each binary with --help, and searches the text for flags that it must then pass. The suite may
 * end before Node has started, so the script notes the parent's process id.
 */
const scriptOf = (words: ReadonlyArray<string>, before: ReadonlyArray<string>): string => ["#!/bin/sh",
  "# Written by plimsoll envtest.", '[ "$1" = --help ] && exit 0', "export PLIMSOLL_PARENT=$PPID", ...before,
  `exec ${words.map(quoted).join(" ")} "$@"\n`].join("\n")

/** Answers envtest's health check, and ends with its parent. The simulated API server has its own etcd. */
const etcd = `const given = /--listen-client-urls[= ]([^ ,]+)/.exec(process.argv.join(" "))
if (given === null) {
  console.error("plimsoll: this etcd only answers envtest's health check, and needs --listen-client-urls")
  process.exit(64)
}
const url = new URL(given[1])
require("http").createServer((_, response) => response.end("{}")).listen(url.port, url.hostname)
const parent = Number(process.env.PLIMSOLL_PARENT)
setInterval(() => process.ppid === parent || process.exit(), 250)`

const findKubectl = (own: string): string | undefined =>
  [process.env["KUBEBUILDER_ASSETS"], ...process.env["PATH"]?.split(delimiter) ?? []]
    .flatMap((directory) => directory && resolve(directory) !== own ? [resolve(directory, "kubectl")] : [])
    .find((file) => existsSync(file))

/** `flags` are those of `plimsoll envtest`, with absolute paths. Each API server announces itself in `reports`. */
export const writeAssets = (directory: string, flags: ReadonlyArray<string>, reports: string): void => {
  const write = (name: string, words: ReadonlyArray<string>, ...before: ReadonlyArray<string>): void =>
    writeFileSync(join(directory, name), scriptOf(words, before), { mode: 0o755 })
  mkdirSync(directory, { recursive: true })
  write("etcd", [process.execPath, "--input-type=commonjs", "--eval", etcd, "--"])
  write("kube-apiserver", [process.execPath, packageFile("properties/plimsoll.js"), "envtest", ...flags,
    `--as-api-server=${reports}`, "--"], `true 2>/dev/null >${quoted(reports)}/$$.json`)
  const kubectl = findKubectl(directory)
  if (kubectl !== undefined) write("kubectl", [kubectl])
}
