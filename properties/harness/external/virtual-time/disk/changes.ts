/**
 * The changes of files and directories that a process reports. The frame's id is the type. Its bytes are two files, a
 * number (u64) and the rest. A file is a device and an inode (u64 each).
 */
import type { BigIntStats } from "node:fs"
import type { Frame } from "#harness/external/virtual-time/protocol.ts"

/** Identifies a file or a directory of the host while it exists. */
export type FileId = string

export interface Entry {
  readonly directory: FileId
  readonly name: string
}

export type Change =
  | { readonly type: "wrote"; readonly file: FileId; readonly offset: number; readonly bytes: Buffer }
  | { readonly type: "resized"; readonly file: FileId; readonly size: number }
  /** `mode` includes the type of the file. `target` is that of a symbolic link. */
  | {
      readonly type: "created"
      readonly entry: Entry
      readonly file: FileId
      readonly mode: number
      readonly target: string
    }
  | { readonly type: "linked"; readonly entry: Entry; readonly file: FileId }
  | { readonly type: "unlinked"; readonly entry: Entry }
  | { readonly type: "renamed"; readonly from: Entry; readonly to: Entry }

const types = ["wrote", "resized", "created", "linked", "unlinked", "renamed"] as const
const file_bytes = 16
const rest_offset = 2 * file_bytes + 8

export const fileIdOf = ({ dev, ino }: Pick<BigIntStats, "dev" | "ino">): FileId => `${dev}:${ino}`

export const decodeFileId = (bytes: Buffer, offset = 0): FileId =>
  fileIdOf({ dev: bytes.readBigUInt64LE(offset), ino: bytes.readBigUInt64LE(offset + 8) })

export const decodeChange = ({ bytes, id }: Frame): Change => {
  const type = types[id - 1]!
  const first = decodeFileId(bytes)
  const number = bytes.readUIntLE(2 * file_bytes, 6)
  if (type === "wrote") return { type, file: first, offset: number, bytes: bytes.subarray(rest_offset) }
  if (type === "resized") return { type, file: first, size: number }
  const second = decodeFileId(bytes, file_bytes)
  const [name = "", other = ""] = bytes.toString("utf8", rest_offset).split("\0")
  const entry = { directory: first, name }
  switch (type) {
    case "created":
      return { type, entry, file: second, mode: number, target: other }
    case "linked":
      return { type, entry, file: second }
    case "unlinked":
      return { type, entry }
    case "renamed":
      return { type, from: entry, to: { directory: second, name: other } }
  }
}
