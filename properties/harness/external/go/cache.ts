/** Keeps overlays and binaries between commands. .ci/install-tools imports this before `npm ci` has ended. */
import { createHash } from "node:crypto"
import {
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync
} from "node:fs"
import { homedir } from "node:os"
import { dirname, join, resolve, sep } from "node:path"
import { noteUse } from "#harness/external/go/cache-expiry.ts"

export type GoEnvironment = Readonly<Record<"GOROOT" | "GOVERSION" | "GOMODCACHE", string>>

export const cachePath = (kind: string, key: unknown): string => {
  const digest = createHash("sha256").update(JSON.stringify(key)).digest("hex").slice(0, 16)
  const path = resolve(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "plimsoll", `${kind}-${digest}`)
  noteUse(path)
  return path
}

/** Another Plimsoll may create the same entry at the same time. */
const createOnce = (path: string, create: (temporary: string) => void): string => {
  if (existsSync(path)) return path
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  create(`${path}.${process.pid}`)
  renameSync(`${path}.${process.pid}`, path)
  return path
}

const cachedText = (text: string): string => createOnce(cachePath("overlay", text), (path) => writeFileSync(path, text))

const checksumOf = (path: string): string => createHash("sha256").update(readFileSync(path)).digest("hex")

/** True if the binary has the bytes that it had when it was sealed. Go itself reads only a binary's build ID. */
export const isIntact = (binary: string): boolean => {
  try {
    return readFileSync(`${binary}.sha256`, "utf8") === checksumOf(binary)
  } catch {
    return false
  }
}

/** Moves a new binary to its path in the cache, and records its checksum. `built` may be that path. */
export const seal = (built: string, path: string): void => {
  const checksum = checksumOf(built)
  renameSync(built, path)
  writeFileSync(`${path}.sha256`, checksum)
}

/** Keeps a copy of a binary under `path`, because the next build of its package replaces the binary. */
export const keptCopy = (binary: string, path: string): void => {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  copyFileSync(binary, `${path}.${process.pid}`, constants.COPYFILE_FICLONE)
  seal(`${path}.${process.pid}`, path)
}

/** A directory with these texts, by their relative paths. */
export const cachedDirectory = (kind: string, files: ReadonlyMap<string, string>): string => {
  const directory = cachePath(kind, [...files])
  for (const [name, text] of files) createOnce(join(directory, name), (path) => writeFileSync(path, text))
  return directory
}

/** A module with this text as its only file. Returns the path of that file. */
export const cachedModule = (text: string): string => {
  const files = { "go.mod": "module plimsoll.invalid/program\n\ngo 1.24\n", "main.go": text }
  return join(cachedDirectory("module", new Map(Object.entries(files))), "main.go")
}

/** Go refuses an overlay beneath the module cache, so a toolchain there is reached through a link. */
export const rootFor = ({ GOMODCACHE, GOROOT }: GoEnvironment): string => {
  if (!GOMODCACHE || !GOROOT.startsWith(GOMODCACHE + sep)) return GOROOT
  return createOnce(cachePath("toolchain", GOROOT), (path) => symlinkSync(GOROOT, path))
}

/** `files` has texts by their paths in the standard library. `others` has entries as Go reads them. */
export const overlayFlag = (
  root: string,
  files: ReadonlyMap<string, string>,
  others: ReadonlyArray<readonly [path: string, replacement: string]> = []
): string => {
  const entries = [...files].map(([file, text]) => [join(root, "src", file), cachedText(text)])
  return `-overlay=${cachedText(JSON.stringify({ Replace: Object.fromEntries([...entries, ...others]) }))}`
}
