/**
 * What is durable in a tree of files. Changes of directories go through a journal, as in ext4 and XFS: they become
 * durable in their order, and a rename is atomic. The sync of a directory covers the changes of its entries. The sync
 * of a file covers its bytes and its creation, but no later rename.
 * Deviates: POSIX allows a file system to lose more: the name of a new file whose directory was not synced.
 */
import { constants } from "node:fs"
import type { Change, Entry, FileId } from "#harness/external/virtual-time/disk/changes.ts"
import { FileContent } from "#harness/external/virtual-time/disk/file-content.ts"

export class Inode {
  readonly mode: number
  /** Of a symbolic link. */
  readonly target: string
  /** The name that it was last given. */
  name = "."
  readonly content = new FileContent()
  /** The entries of a directory: those on the disk, and those that processes see. */
  readonly durable = new Map<string, Inode>()
  cached = new Map<string, Inode>()
  /** How many changes of the journal a sync must make durable. */
  journalled = 0

  constructor(mode: number, target = "") {
    this.mode = mode
    this.target = target
  }
}

/** Without an inode, the entry is removed. */
interface Assignment {
  readonly directory: Inode
  readonly name: string
  readonly inode: Inode | undefined
}

/** ASSUMED: each power loss keeps one of these shares of what was not synced. */
const survivingShares = [0, 0.5, 0.5, 0.9, 1]

const assign = (entries: Map<string, Inode>, { inode, name }: Assignment): void => {
  if (inode === undefined) entries.delete(name)
  else entries.set(name, inode)
}

export class FileSystem {
  readonly root = new Inode(constants.S_IFDIR | 0o700)
  /** Changes of other files are outside the tree, and are ignored. */
  readonly #inodes = new Map<FileId, Inode>()
  /** The changes of directories that are not durable yet. */
  readonly #journal: Array<ReadonlyArray<Assignment>> = []
  #committed = 0

  /** Tells which file of the host stands for the inode. */
  identify(file: FileId, inode: Inode): void {
    this.#inodes.set(file, inode)
  }

  nameOf(file: FileId): string | undefined {
    return this.#inodes.get(file)?.name
  }

  apply(change: Change): void {
    switch (change.type) {
      case "wrote":
      case "resized":
        return this.#inodes.get(change.file)?.content.change(change)
      case "created": {
        // The host may have given the id of a removed file to this one.
        this.#inodes.delete(change.file)
        if (!this.#inodes.has(change.entry.directory)) return
        const inode = new Inode(change.mode, change.target)
        this.identify(change.file, inode)
        inode.journalled = this.#record([change.entry, inode])
        return
      }
      case "linked":
        return void this.#record([change.entry, this.#inodes.get(change.file)])
      case "unlinked":
        return void this.#record([change.entry, undefined])
      case "renamed": {
        const inode = this.#inodes.get(change.from.directory)?.cached.get(change.from.name)
        return void this.#record([change.from, undefined], [change.to, inode])
      }
    }
  }

  /** Returns the function that ends the sync. */
  beginSync(file: FileId): () => void {
    const inode = this.#inodes.get(file)
    if (inode === undefined) return () => {}
    const { content, journalled } = inode
    const endOfContent = content.beginSync()
    return () => {
      endOfContent()
      this.#commit(journalled)
    }
  }

  /** A power loss. `random` returns numbers in [0, 1). The files must be identified again afterwards. */
  loseCache(random: () => number): void {
    const share = survivingShares[Math.floor(random() * survivingShares.length)]!
    const survives = (): boolean => random() < share
    while (this.#journal.length > 0 && survives()) this.#commit(this.#committed + 1)
    this.#committed += this.#journal.splice(0).length
    this.#inodes.clear()
    const recover = (inode: Inode): void => {
      inode.content.loseCache(survives)
      inode.cached = new Map(inode.durable)
      for (const child of inode.durable.values()) recover(child)
    }
    recover(this.root)
  }

  /** Adds one change to the journal, and returns the number of changes so far. */
  #record(...entries: ReadonlyArray<readonly [Entry, Inode | undefined]>): number {
    const assignments = entries.flatMap(([{ directory: id, name }, inode]): ReadonlyArray<Assignment> => {
      const directory = this.#inodes.get(id)
      return directory === undefined ? [] : [{ directory, name, inode }]
    })
    if (assignments.length > 0) this.#journal.push(assignments)
    const count = this.#committed + this.#journal.length
    for (const assignment of assignments) {
      assign(assignment.directory.cached, assignment)
      assignment.directory.journalled = count
      if (assignment.inode !== undefined) assignment.inode.name = assignment.name
    }
    return count
  }

  #commit(count: number): void {
    for (; this.#committed < count; this.#committed++) {
      for (const assignment of this.#journal.shift()!) assign(assignment.directory.durable, assignment)
    }
  }
}
