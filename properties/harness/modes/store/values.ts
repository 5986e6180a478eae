/** The bytes that stand for the values of a history. Like Kubernetes' protobuf objects, they are not valid UTF-8. */

const magic = "k8s\0"
const everyByte = Uint8Array.from({ length: 256 }, (_, byte) => 255 - byte)

/** A value whose name begins with this has the size of the largest ConfigMap. */
export const largeStem = "large"

export const bytesOf = (value: string): Buffer => {
  const padding = Buffer.alloc(value.startsWith(largeStem) ? 2 ** 20 : everyByte.length, everyByte)
  return Buffer.concat([Buffer.from(`${magic}${value}\0`), padding])
}

/** Describes bytes that no client has written. */
export const valueOf = (received: Uint8Array): string => {
  const bytes = Buffer.from(received)
  const [, value = ""] = bytes.toString("latin1", 0, 32).split("\0")
  if (bytes.equals(bytesOf(value))) return value
  return bytes.length === 0 ? "(empty)" : `(${bytes.length} damaged bytes)`
}
