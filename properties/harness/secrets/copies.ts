/**
 * Gives stand-ins to the copies of Secrets' values in other objects, wherever that leaves the run as it is. The other
 * copies stay, and processes/outlet.ts then writes no file with them.
 */
import { bodyOf } from "#impl/api-server/body.ts"
import { builtIn, defaulted, prepareForCreate } from "#impl/api-server/registry.ts"
import { servedBy } from "#impl/api-server/registry/custom.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInResourceOf, isDefinition, locate } from "#model/kinds/catalogue.ts"
import { defaultDefinition } from "#model/objects/custom-resource-definition.ts"
import type { KnownSecrets, Place } from "#harness/secrets/known-secrets.ts"
import type { StandIns } from "#harness/secrets/stand-ins.ts"
import { isSecretObject, mapChildren } from "#harness/secrets/values.ts"

export const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

/** The fields whose text the API server does not validate, and by which no component selects or finds anything. */
const places: ReadonlyMap<string, Place> = new Map([
  ["env", "setting"],
  ["data", "setting"],
  ["binaryData", "setting"],
  ["httpHeaders", "setting"],
  ["args", "command"],
  ["command", "command"],
  ["annotations", "field"],
  ["httpGet", "field"],
  ["workingDir", "field"],
  ["volumeAttributes", "field"],
  ["mountOptions", "field"]
])
/** Of those, the maps whose keys the user chooses. */
const maps: ReadonlySet<string> = new Set(["annotations", "binaryData", "data", "volumeAttributes"])
/** Elsewhere, also in a custom object, these identify or select something. */
const identifying = /^(?:apiVersion|kind|name|namespace|labels|image|port|scheme|valueFrom|\w*[sS]elector)$/

/** An operation of a JSON patch has the place of its value in its path. */
const placeOf = (parent: unknown, key: string): Place | undefined => {
  const { op, path } = Object(parent)
  const keys = key === "value" && op !== undefined ? String(path).split("/") : [key]
  return keys.map((one) => places.get(one)).findLast(Boolean)
}

interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: object
}

/** Whether the API server would create the object. Without a definition, any custom object is valid. */
const isAccepted = (object: Manifest, resource: Resource | undefined, others: ReadonlyArray<Manifest>): boolean => {
  const definition = others.filter(isDefinition).find((one) => locate(object.apiVersion, object.kind, [one]))
  if (resource === undefined && definition === undefined) return true
  try {
    const served =
      resource === undefined ? servedBy(defaultDefinition(definition as never), object.apiVersion) : builtIn(resource)
    const body = bodyOf(served.kind, object, "Ignore")
    return body.type === "body" && prepareForCreate(served, defaulted(served, body.object), 0).type === "ready"
  } catch (error) {
    // The definition is malformed, which the run reports.
    if (error instanceof TypeError) return false
    throw error
  }
}

/** Changes the manifest in that annotation, and keeps the escapes of Go's encoding/json. */
export const inManifest = (text: string, change: (manifest: unknown) => unknown): string => {
  let manifest: unknown
  try {
    manifest = JSON.parse(text)
  } catch {
    return change(text) as string
  }
  const changed = change(manifest)
  if (changed === manifest) return text
  return `${JSON.stringify(changed).replace(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`)}\n`
}

export class Copies {
  readonly #known: KnownSecrets
  readonly #standIns: StandIns

  constructor(known: KnownSecrets, standIns: StandIns) {
    this.#known = known
    this.#standIns = standIns
  }

  /** `data` has objects, patches or requests at any depth. */
  replacedIn<Data>(data: Data): Data {
    return this.#known.isEmpty ? data : (this.#replaced(data, undefined) as Data)
  }

  /** The simulator only stores most fields of a custom object or an Ingress, so any that stays valid may change. */
  replacedInObject<Item extends Manifest>(object: Item, others: ReadonlyArray<Manifest>): Item {
    const resource = builtInResourceOf(object.apiVersion, object.kind)
    const isOnlyStored = resource === undefined || object.kind === "Ingress"
    if (this.#known.isEmpty || !isOnlyStored) return this.replacedIn(object)
    const replaced = this.#replaced(object, "field") as Item
    if (replaced === object) return object
    const [wasValid, isValid] = [object, replaced].map((one) => isAccepted(one, resource, others))
    return wasValid && isValid ? replaced : { ...object, metadata: this.replacedIn(object.metadata) }
  }

  #replaced(value: unknown, place: Place | undefined): unknown {
    if (typeof value === "string") return place === undefined ? value : this.#inText(value, place)
    if (isSecretObject(value)) return value
    return mapChildren(value, (child, key) => {
      if (identifying.test(key)) return child
      const inner = placeOf(value, key) ?? place
      if (!maps.has(key)) return this.#replaced(child, inner)
      return mapChildren(child, (entry, name) => {
        if (typeof entry !== "string") return this.#replaced(entry, inner)
        if (name === lastApplied) return inManifest(entry, (manifest) => this.replacedIn(manifest))
        return key === "binaryData" ? this.#inBase64(entry) : this.#inText(entry, inner!)
      })
    })
  }

  #inText(text: string, place: Place): string {
    return this.#known.maskIn(text, place, (copy) => this.#standIns.forCopy(copy))
  }

  #inBase64(encoded: string): string {
    const text = Buffer.from(encoded, "base64").toString("latin1")
    const replaced = this.#inText(text, "setting")
    return replaced === text ? encoded : btoa(replaced)
  }
}
