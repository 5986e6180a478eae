/** Hides the values of ConfigMaps and `env` in the page of a run, because pages are passed on. */
import { ContentStandIns } from "#properties/harness/engine/secrets/content-stand-ins.ts"
import { KnownSecrets } from "#properties/harness/engine/secrets/known-secrets.ts"
import { mapChildren } from "#properties/harness/engine/secrets/values.ts"
import type { ShownTrace } from "#properties/harness/engine/pages/trace-page.ts"

/** One for the process, because every page of a command follows its flag. */
let keepsContents = false

/** Takes the value of --keep-contents. */
export const keepContentsInPages = (value: boolean): void => void (keepsContents = value)

/** Fields whose text may quote a value: messages, logs, and the command line and the output of kubectl. */
const quotingFields: ReadonlySet<string> = new Set(
  "message found expected text says command output failure patch".split(" ")
)
const bodies: ReadonlySet<string> = new Set(["object", "previous", "patch"])

/** The objects of a generated run are made up. Those of a recording got their stand-ins when it was read. */
const hasUsersObjects = ({ header }: ShownTrace): boolean => {
  const { external, script, topology } = Object(Reflect.get(header, "input"))
  return (external ?? script ?? topology?.snapshot) !== undefined
}

export const withoutContents = <T extends ShownTrace>(trace: T): T => {
  if (keepsContents || !hasUsersObjects(trace)) return trace
  const known = new KnownSecrets()
  const standIns = new ContentStandIns(undefined, (value) => known.addValue(value))
  const inObjects = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value
    const { kind, metadata, resource, target } = Object(value)
    if (metadata !== undefined) {
      known.addNamesOf(value)
      return kind === "Secret" ? value : standIns.applyTo(value, kind === "ConfigMap")
    }
    const ofResource: unknown = resource ?? target?.resource
    return mapChildren(value, (child, key) => {
      if (!bodies.has(key) || ofResource === undefined || typeof child !== "object" || child === null) {
        return inObjects(child)
      }
      known.addNamesOf(child)
      return ofResource === "secrets" ? child : standIns.applyTo(child, ofResource === "configmaps")
    })
  }
  const inTexts = (value: unknown): unknown =>
    mapChildren(value, (child, key) => {
      if (typeof child !== "string") return inTexts(child)
      if (key === "content" && Object(value).type === "files.read") return standIns.textFor(child)
      return quotingFields.has(key) ? known.mask(child, false) : child
    })
  const { header, lines } = trace
  const shown = inObjects({ header, lines })
  return { ...trace, ...((known.isEmpty ? shown : inTexts(shown)) as object) }
}
