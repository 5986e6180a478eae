/** A case's id follows from its name, so it stays the same when other cases are added. */
import { createHash } from "node:crypto"

const hashLength = 6

export const idOf = (prefix: string, name: string): string =>
  `${prefix}-${createHash("sha256").update(name).digest("hex").slice(0, hashLength)}`
