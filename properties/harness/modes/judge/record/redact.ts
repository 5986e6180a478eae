/**
 * Replaces the parts of an object that often hold credentials with a keyed hash: ConfigMap data, the values of
 * environment variables, and the annotations in which kubectl and other tools repeat both.
 *
 * Equal values get equal hashes, so a recording still shows when a value changed. The key is random and is never
 * written, so a reader of the recording cannot test guesses. All other bytes stay as the API server sent them.
 */
import { createHmac, randomBytes } from "node:crypto"
import { rewriteStrings, type Path } from "#harness/modes/judge/record/raw.ts"
import { manifestAnnotations } from "#harness/secrets/content-stand-ins.ts"

/** Takes the JSON text of one object, or of several separated by commas, and returns the text to record. */
export type Redact = (resource: string, objects: string) => string

export const keepContents: Redact = (_resource, objects) => objects

/** Matches at any depth: pod templates and ControllerRevisions embed containers and metadata. */
const isSensitive = (resource: string, path: Path): boolean =>
  (path.at(-1) === "value" && path.at(-3) === "env") ||
  (manifestAnnotations.has(String(path.at(-1))) && path.at(-2) === "annotations") ||
  (resource === "configmaps" && (path[0] === "data" || path[0] === "binaryData"))

export const hashContents = (): Redact => {
  const key = randomBytes(32)
  return (resource, objects) => rewriteStrings(objects, (path, json) => {
    if (!isSensitive(resource, path)) return json
    const digest = createHmac("sha256", key).update(JSON.parse(json) as string).digest("hex")
    const hash = `hmac-sha256:${digest.slice(0, 32)}`
    // The API requires base64 in binaryData.
    return JSON.stringify(path[0] === "binaryData" ? Buffer.from(hash).toString("base64") : hash)
  })
}
