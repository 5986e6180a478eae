/** Removes the values of Secrets from a trace before it is shown, because pages and terminal logs are passed on. */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { hidden } from "#properties/framework/expectations/secrets.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { mapChildren, replaceSecretValues } from "#harness/secrets/values.ts"

interface Shown {
  readonly header: object
  readonly lines: ReadonlyArray<Line>
}

/** The volumes with the files of a Secret, as "POD-UID NAME". */
const secretVolumesOf = ({ event }: Line): ReadonlyArray<string> => {
  if (!("resource" in event && "object" in event) || event.resource !== "pods") return []
  const { metadata, spec } = Object(event.object) as Partial<Pod>
  return (spec?.volumes ?? [])
    .filter(({ projected, secret }) => secret ?? projected?.sources?.some((source) => source.secret))
    .map(({ name }) => `${metadata?.uid} ${name}`)
}

/** The answer of a webhook has its patch in base64, and does not say which kind of object it changes. */
const withoutWebhookPatches = <T>(value: T): T =>
  mapChildren(value, (child, key) =>
    key === "patch" && typeof child === "string" ? hidden : withoutWebhookPatches(child)
  )

/** Equal values get equal numbers, so that a change still shows. */
export const withoutSecretValues = <T extends Shown>(trace: T): T => {
  const numbers = new Map<unknown, number>()
  const numbered = (value: unknown): string => {
    if (!numbers.has(value)) numbers.set(value, numbers.size + 1)
    return `(value ${numbers.get(value)}, left out)`
  }
  const lines = replaceSecretValues(trace.lines, numbered)
  const header = replaceSecretValues(trace.header, numbered)
  if (numbers.size === 0 && knownSecrets.isEmpty) return trace

  knownSecrets.add(trace.header)
  for (const line of trace.lines) knownSecrets.onEvent(line)
  const secretVolumes = new Set(lines.flatMap(secretVolumesOf))
  const withoutFiles = lines.map((line) => {
    const { event } = line
    if (event.type !== "files.read" || !secretVolumes.has(`${event.podUid} ${event.volume}`)) return line
    return { ...line, event: { ...event, content: numbered(event.content) } }
  })
  return { ...trace, ...knownSecrets.maskAll({ header: withoutWebhookPatches(header), lines: withoutFiles }) }
}
