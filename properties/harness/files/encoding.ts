/** Recognises gzip and a byte order mark, and decodes bytes to text with "\n" line ends. */
import { TextDecoder } from "node:util"

export const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b

/** Windows PowerShell writes UTF-16 with a byte order mark when output is redirected to a file. */
const encodingOf = ([first, second]: Uint8Array): string => {
  if (first === 0xff && second === 0xfe) return "utf-16le"
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8"
}

/** Converts CRLF and CR to LF, and also the CR CR LF that a second conversion to CRLF leaves. */
const withUnixLineEnds = (text: string): string =>
  text.includes("\r") ? text.replace(/\r\r?\n|\r/g, "\n") : text

/**
 * Decodes a whole file. Throws an error with the code ERR_ENCODING_INVALID_ENCODED_DATA for invalid bytes. It drops an
 * incomplete last character, which a killed writer may leave.
 */
export const decodeText = (bytes: Uint8Array): string =>
  withUnixLineEnds(new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes, { stream: true }))

/**
 * Decodes chunks of bytes, which may split a character or a CRLF. Invalid bytes become U+FFFD, so that a damaged record
 * does not hide the rest of a log.
 */
export class ChunkDecoder {
  readonly #decoder: TextDecoder
  #pending = ""

  /** `first` has at least two bytes, unless the file is shorter. */
  constructor(first: Uint8Array) {
    this.#decoder = new TextDecoder(encodingOf(first))
  }
  take(bytes: Uint8Array): string {
    const text = this.#pending + this.#decoder.decode(bytes, { stream: true })
    this.#pending = text.endsWith("\r\r") ? "\r\r" : text.endsWith("\r") ? "\r" : ""
    return withUnixLineEnds(text.slice(0, text.length - this.#pending.length))
  }
  end(): string {
    return withUnixLineEnds(this.#pending + this.#decoder.decode())
  }
}
