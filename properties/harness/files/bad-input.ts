/** The error for a mistake in the user's arguments or files, and the wording of file system errors. */
import { Schema } from "effect"

/** A mistake in the input: the command prints the message on stderr and exits with 64. */
export class BadInput extends Schema.TaggedError<BadInput>()("BadInput", { message: Schema.String }) {}

/** The name of a path in messages. */
export const nameOf = (path: string): string => path === "-" ? "standard input" : path

export const errorCode = (error: unknown): string =>
  error instanceof Error && "code" in error ? String(error.code) : String(error)

const reasons = new Map([
  ["ENOENT", "there is no such file"], ["EACCES", "permission was denied"], ["EISDIR", "it is a directory"],
  ["ENOTDIR", "a part of the path is not a directory"], ["ENOSPC", "the disk is full"],
  ["EROFS", "the file system is read-only"], ["EEXIST", "a file of that name exists"],
  ["Z_DATA_ERROR", "its gzip data is damaged"], ["Z_BUF_ERROR", "its gzip data is cut short"],
  ["ERR_ENCODING_INVALID_ENCODED_DATA", "it is neither UTF-8 nor UTF-16 with a byte order mark; save it as UTF-8"]
])

/** The cause of a failed read or write, as a clause: "there is no such file". */
export const describeFileError = (error: unknown): string => reasons.get(errorCode(error)) ?? errorCode(error)

export const cannotRead = (name: string, error: unknown): BadInput =>
  error instanceof BadInput ? error : new BadInput({ message: `cannot read ${name}: ${describeFileError(error)}` })
