/** Writes the durable state of a file system into a directory of the host, where the next processes find it. */
import * as fs from "node:fs"
import { join } from "node:path"
import { fileIdOf } from "#harness/external/virtual-time/disk/changes.ts"
import { page_bytes } from "#harness/external/virtual-time/disk/file-content.ts"
import type { FileSystem, Inode } from "#harness/external/virtual-time/disk/file-system.ts"

const { S_IFDIR, S_IFLNK, S_IFMT } = fs.constants

const writeFile = (path: string, { content, mode }: Inode): void => {
  const descriptor = fs.openSync(path, "wx", mode & ~S_IFMT)
  try {
    for (const [index, page] of content.pages) fs.writeSync(descriptor, page, 0, page_bytes, index * page_bytes)
    fs.ftruncateSync(descriptor, content.size)
  } finally {
    fs.closeSync(descriptor)
  }
}

/** Replaces the directory. No process may be using it. */
export const writeToHost = (files: FileSystem, directory: string): void => {
  const paths = new Map<Inode, string>()
  const write = (path: string, inode: Inode): void => {
    const otherName = paths.get(inode)
    if (otherName !== undefined) return fs.linkSync(otherName, path)
    paths.set(inode, path)
    const type = inode.mode & S_IFMT
    if (type === S_IFDIR) fs.mkdirSync(path, inode.mode & ~S_IFMT)
    else if (type === S_IFLNK) fs.symlinkSync(inode.target, path)
    else writeFile(path, inode)
    files.identify(fileIdOf(fs.lstatSync(path, { bigint: true })), inode)
    for (const [name, child] of inode.durable) write(join(path, name), child)
  }
  fs.rmSync(directory, { recursive: true, force: true })
  write(directory, files.root)
}
