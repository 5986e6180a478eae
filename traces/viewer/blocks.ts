/** Reads the data that properties/harness/report/pages/html.ts embeds in a page. */
import { gunzipSync } from "fflate"

const bytesOf = (name: string): Uint8Array<ArrayBuffer> => {
  const binary = atob(document.getElementById(`block-${name}`)!.textContent!)
  const bytes = new Uint8Array(binary.length)
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i)
  return bytes
}

export const readBlockText = (name: string): string => new TextDecoder().decode(gunzipSync(bytesOf(name)))

export const readBlock = <T>(name: string): T => JSON.parse(readBlockText(name)) as T

/** The browser's own decompression is several times faster, but cannot be called during rendering. */
export const readLargeBlock = <T>(name: string): Promise<T> =>
  new Response(new Response(bytesOf(name)).body!.pipeThrough(new DecompressionStream("gzip"))).json() as Promise<T>
