/** The directory of envtest's binaries. Its kube-apiserver starts Plimsoll, and its etcd only answers health checks. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { delimiter, join, resolve } from "node:path"
import { packageFile } from "#properties/harness/package-files.ts"

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`

/** envtest first runs each binary with --help, and searches the text for flags that it must then pass. */
const scriptOf = (words: ReadonlyArray<string>): string => "#!/bin/sh\n# Written by plimsoll envtest.\n" +
  `[ "$1" = --help ] && exit 0\nexec ${words.map(quoted).join(" ")} "$@"\n`

/** Answers envtest's health check, and ends with its parent. The simulated API server has its own etcd. */
const etcd = `const url = new URL(process.argv.find((one) => one.startsWith("--listen-client-urls=")).split("=")[1])
require("http").createServer((_, response) => response.end("{}")).listen(url.port, url.hostname)
const parent = process.ppid
setInterval(() => process.ppid === parent || process.exit(), 250)`

const findKubectl = (own: string): string | undefined =>
  [process.env["KUBEBUILDER_ASSETS"], ...process.env["PATH"]?.split(delimiter) ?? []]
    .flatMap((directory) => directory && resolve(directory) !== own ? [resolve(directory, "kubectl")] : [])
    .find((file) => existsSync(file))

/** `flags` are those of `plimsoll envtest`, with absolute paths. */
export const writeAssets = (directory: string, flags: ReadonlyArray<string>): void => {
  const write = (name: string, words: ReadonlyArray<string>): void =>
    writeFileSync(join(directory, name), scriptOf(words), { mode: 0o755 })
  mkdirSync(directory, { recursive: true })
  write("etcd", [process.execPath, "--input-type=commonjs", "--eval", etcd, "--"])
  write("kube-apiserver", [process.execPath, packageFile("properties/plimsoll.js"), "envtest", ...flags, "--"])
  const kubectl = findKubectl(directory)
  if (kubectl !== undefined) write("kubectl", [kubectl])
}
