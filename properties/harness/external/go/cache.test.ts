import { existsSync, mkdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { afterEach, expect, it, vi } from "vitest"
import { cachePath, isIntact, keptCopy } from "#harness/external/go/cache.ts"
import { newDirectory } from "#properties/testing/cli.ts"

afterEach(() => void vi.unstubAllEnvs())

it("notices a damaged binary, and replaces it", () => {
  const [built, kept] = ["built", "kept/binary"].map((name) => join(newDirectory(), name))
  writeFileSync(built, "a whole program")
  expect(isIntact(kept)).toBe(false)
  keptCopy(built, kept)
  expect(isIntact(kept)).toBe(true)
  truncateSync(kept, 7)
  expect(isIntact(kept)).toBe(false)
  keptCopy(built, kept)
  expect([isIntact(kept), readFileSync(kept, "utf8")]).toEqual([true, "a whole program"])
})

it("drops only its own entries that were not used for 30 days", () => {
  vi.stubEnv("XDG_CACHE_HOME", newDirectory())
  const usedName = cachePath("binary", "used").split("/").at(-1)
  const home = newDirectory()
  const aged = (name, days) => {
    const path = join(home, "plimsoll", name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, "")
    const time = new Date(Date.now() - days * 86_400_000)
    utimesSync(path, time, time)
    return path
  }
  const paths = [aged("binary-0123456789abcdef", 31), aged("overlay-0123456789abcdef", 29), aged(usedName, 99)]
  paths.push(aged("notes.txt", 99))
  vi.stubEnv("XDG_CACHE_HOME", home)
  cachePath("binary", "used")
  expect(paths.map(existsSync)).toEqual([false, true, true, true])
})
