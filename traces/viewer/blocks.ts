/** Reads the data that properties/harness/pages/html.ts embeds in a page. */
import { gunzipSync } from "fflate"

const bytesOf = (base64: string): Uint8Array => {
  const binary = atob(base64)
  const bytes = new Uint8Array(binary.length)
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i)
  return bytes
}

export const readBlockText = (name: string): string =>
  new TextDecoder().decode(gunzipSync(bytesOf(document.getElementById(`block-${name}`)!.textContent!)))

export const readBlock = <T>(name: string): T => JSON.parse(readBlockText(name)) as T
