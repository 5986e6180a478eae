import { constants, lstatSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { Chance } from "#impl/sim/draws.ts"
import { fileIdOf } from "#harness/external/virtual-time/disk/changes.ts"
import { sector_bytes } from "#harness/external/virtual-time/disk/file-content.ts"
import { FileSystem } from "#harness/external/virtual-time/disk/file-system.ts"
import { writeToHost } from "#harness/external/virtual-time/disk/host-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))

/** A file's id is its first name. All files are in the root. */
class Disk {
  readonly files = new FileSystem()

  constructor() {
    this.files.identify("root", this.files.root)
  }
  create(name: string, file = name, directory = "root"): this {
    this.files.apply({ type: "created", entry: { directory, name }, file, mode: constants.S_IFREG | 0o600, target: "" })
    return this
  }
  write(file: string, text: string, offset = 0): this {
    this.files.apply({ type: "wrote", file, offset, bytes: Buffer.from(text) })
    return this
  }
  resize(file: string, size: number): this {
    this.files.apply({ type: "resized", file, size })
    return this
  }
  rename(from: string, to: string): this {
    this.files.apply({ type: "renamed", from: { directory: "root", name: from }, to: { directory: "root", name: to } })
    return this
  }
  unlink(name: string): this {
    this.files.apply({ type: "unlinked", entry: { directory: "root", name } })
    return this
  }
  sync(file: string): this {
    this.files.beginSync(file)()
    return this
  }
  /** Returns what the host then has. A run of equal characters is shown as one, and a zero as "_". */
  losePower(seed: number): string {
    const draws = new Chance(seed).stream("test", "")
    this.files.loseCache(() => draws.unit())
    writeToHost(this.files, directory)
    const shown = (name: string): string =>
      readFileSync(join(directory, name), "latin1")
        .replaceAll("\0", "_")
        .replace(/(.)\1+/g, "$1")
    return readdirSync(directory)
      .map((name) => `${name}=${shown(name)}`)
      .join(" ")
  }
}

/** Every state that a power loss leaves, under many seeds. */
const outcomes = (use: (disk: Disk) => unknown): ReadonlyArray<string> => {
  const states = Array.from({ length: 50 }, (_, seed) => {
    const disk = new Disk()
    use(disk)
    return disk.losePower(seed)
  })
  return [...new Set(states)].sort()
}

describe("a power loss", () => {
  it("keeps a synced file, and may lose any other", () => {
    expect(outcomes((disk) => disk.create("f").write("f", "a").sync("f"))).toEqual(["f=a"])
    expect(outcomes((disk) => disk.create("f").write("f", "a"))).toEqual(["", "f=", "f=a"])
  })

  it("tears a write between sectors, in any order", () => {
    const overwrite = (disk: Disk): Disk =>
      disk
        .create("f")
        .write("f", "a".repeat(2 * sector_bytes))
        .sync("f")
        .write("f", "b".repeat(2 * sector_bytes))
    expect(outcomes(overwrite)).toEqual(["f=a", "f=ab", "f=b", "f=ba"])
  })

  it("keeps the writes to one sector in their order", () => {
    expect(outcomes((disk) => disk.create("f").sync("f").write("f", "a").write("f", "b", 1))).toEqual([
      "f=",
      "f=a",
      "f=ab"
    ])
  })

  it("may lose what was written while a sync was under way", () => {
    const during = (disk: Disk): void => {
      const end = disk.create("f").write("f", "a").files.beginSync("f")
      disk.write("f", "b", 1)
      end()
    }
    expect(outcomes(during)).toEqual(["f=a", "f=ab"])
  })

  it("brings back no bytes that a synced truncation has removed", () => {
    expect(outcomes((disk) => disk.create("f").write("f", "abc").resize("f", 1).resize("f", 9_000).sync("f"))).toEqual([
      "f=a_"
    ])
  })

  it("may undo a rename or a removal until the directory is synced", () => {
    const replace = (disk: Disk): Disk =>
      disk.create("f").write("f", "a").sync("f").create("new").write("new", "b").sync("new").rename("new", "f")
    expect(outcomes((disk) => replace(disk).sync("new"))).toEqual(["f=a new=b", "f=b"])
    expect(outcomes((disk) => replace(disk).sync("root"))).toEqual(["f=b"])
    expect(outcomes((disk) => replace(disk).sync("root").unlink("f"))).toEqual(["", "f=b"])
  })

  it("may leave an empty file after a rename without a sync of the file", () => {
    expect(outcomes((disk) => disk.create("new").write("new", "b").rename("new", "f").sync("root"))).toEqual([
      "f=",
      "f=b"
    ])
  })

  it("ignores a file outside the tree that has the inode of a removed one", () => {
    const reuse = (disk: Disk): Disk =>
      disk.create("f").write("f", "a").sync("f").unlink("f").create("other", "f", "elsewhere").write("f", "b")
    expect(outcomes(reuse)).toEqual(["", "f=a"])
  })

  it("knows the files by their new inodes afterwards", () => {
    const disk = new Disk().create("f").write("f", "a").sync("f")
    disk.losePower(1)
    const file = fileIdOf(lstatSync(join(directory, "f"), { bigint: true }))
    expect(disk.write(file, "b", 1).sync(file).losePower(1)).toBe("f=ab")
  })
})
