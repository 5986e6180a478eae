/**
 * Stands between a client that has the values of Secrets and a cluster that gets only stand-ins. The client's results
 * are then those that it has with the values, and neither the run nor the logs of its components have a value.
 */
import { isCustom } from "#model/kinds/catalogue.ts"
import { Copies, inManifest, lastApplied } from "#harness/secrets/copies.ts"
import { KnownSecrets, knownSecrets } from "#harness/secrets/known-secrets.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { mapChildren, mapSecrets } from "#harness/secrets/values.ts"

interface TextOptions {
  /** If true, a value that is an ordinary word is replaced too. */
  readonly isProse?: boolean
  readonly keeps?: (copy: string) => boolean
}

export class SecretTranslation {
  hasValues = false
  readonly #values = new KnownSecrets()
  /** Each value that gets a stand-in here is also found in copies, and is masked in reports. */
  readonly standIns: StandIns = new StandIns((...value) => {
    this.hasValues = true
    knownSecrets.addValue(...value)
    this.#values.addValue(...value)
  })
  readonly #copies = new Copies(this.#values, this.standIns)

  /** `data` is an object, a patch or a request of that resource. */
  toCluster<Data>(data: Data, resource: string): Data {
    const withoutValues = mapSecrets(data, (secret) => this.standIns.applyTo(secret))
    if (resource === "secrets") return withoutValues
    // A definition may validate any field of a custom object.
    return isCustom(resource) ? withoutValues : this.#copies.replacedIn(withoutValues)
  }

  /** Replaces the copies of values in any text, such as a word of a command line. */
  inText(text: string, { isProse = false, keeps = () => false }: TextOptions = {}): string {
    return this.#values.mask(text, isProse, (copy) => (keeps(copy) ? copy : this.standIns.forCopy(copy)))
  }

  /** Gives a response or an event its values again. */
  toClient<Data>(data: Data): Data {
    if (typeof data === "string") return this.standIns.restore(data) as Data
    return mapChildren(data, (child, key) => {
      if (key !== lastApplied || typeof child !== "string") return this.toClient(child)
      const whole = this.standIns.replacedBy(child)
      return whole ?? inManifest(child, (manifest) => this.toClient(manifest))
    })
  }
}
