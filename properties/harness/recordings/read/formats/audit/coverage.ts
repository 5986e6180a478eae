/** Works out which resources an audit log shows in full, and says why it does not show the others. */
import type { Write } from "#harness/recordings/read/formats/audit/write.ts"
import type { Account } from "#harness/recordings/read/account.ts"
import type { Change, ForeignObject } from "#harness/recordings/read/observations.ts"
import type { Facts, Shortfall } from "#harness/recordings/read/facts.ts"
import { displayName } from "#harness/recordings/read/resource.ts"

interface ResourceCoverage {
  hasBodies: boolean
  hole: Omit<Shortfall, "resource"> | undefined
  /** How many writes of each file had no body. */
  readonly bodiless: Map<Account, number>
}

const noBodies = "the audit log has no response bodies (level Metadata or Request; RequestResponse is needed)"

const holeReason = ({ isTruncated, outcome, response, subresource, verb }: Write): string =>
  outcome === "unknown" ? "a write has an unknown outcome" : isTruncated ? "an audit event is truncated"
    : subresource === "eviction" || subresource === "scale" ? `a write to /${subresource} does not return the object`
      : response === undefined ? "some writes are logged without a response body"
        : `${verb} does not return the resulting objects`

export class Coverage {
  readonly #facts: Facts
  readonly #find: (resource: string, name: string) => ForeignObject | undefined
  readonly #byResource = new Map<string, ResourceCoverage>()
  /** The first sign that the cluster had objects before the log began. */
  #startedLate: string | undefined
  #damaged: string | undefined

  constructor(facts: Facts, find: (resource: string, name: string) => ForeignObject | undefined) {
    this.#facts = facts
    this.#find = find
  }

  #coverageOf(resource: string): ResourceCoverage {
    let coverage = this.#byResource.get(resource)
    if (coverage === undefined) {
      this.#byResource.set(resource, coverage = { hasBodies: false, hole: undefined, bodiless: new Map() })
    }
    return coverage
  }

  hole(write: Write): void {
    this.#coverageOf(write.resource).hole ??= { why: holeReason(write), where: write.where }
  }
  damage(where: string): void {
    this.#damaged ??= where
  }
  /** A write concerns an object that the log has not shown. Unless a hole explains that, the object is older. */
  unknownObject({ resource, where }: Pick<Write, "resource" | "where">): void {
    if (this.#coverageOf(resource).hole === undefined && resource !== "events") this.#startedLate ??= where
  }
  change({ resource, where }: Write, type: Change["type"], object: any): void {
    this.#coverageOf(resource).hasBodies = true
    const { namespace } = object.metadata
    if (type === "created" && namespace !== undefined && this.#find("namespaces", namespace) === undefined) {
      this.unknownObject({ resource: "namespaces", where })
    }
  }
  /** Accounts for a write whose result the log does not show. */
  skipHidden({ account, isTruncated, outcome, resource, response, where }: Write): readonly [] {
    if (outcome === "unknown" || isTruncated) return account.skip(isTruncated ? "truncated" : "unknown-outcome", where)
    if (response !== undefined) return account.skip("unknown-object", where)
    const { bodiless } = this.#coverageOf(resource)
    bodiless.set(account, (bodiless.get(account) ?? 0) + 1)
    return account.skip("no-body", where)
  }

  end(): void {
    const { notes, partial, shortfalls } = this.#facts
    for (const [resource, { bodiless, hasBodies, hole }] of [...this.#byResource].sort(([a], [b]) => a < b ? -1 : 1)) {
      // A policy that omits a whole resource is a choice. Missing bodies among others hide what is checked.
      if (hasBodies) for (const [account, count] of bodiless) account.alsoHidden += count
      if (hasBodies && this.#startedLate !== undefined) partial.add(resource)
      if (hole === undefined) continue
      shortfalls.push({ resource: displayName(resource), ...hole,
        ...!hasBodies && bodiless.size > 0 ? { why: noBodies } : {} })
    }
    const skipped = "so the properties that relate several objects were skipped"
    if (this.#damaged !== undefined) {
      notes.push(`${this.#damaged}: a damaged record may have been any write, ${skipped} from there on`)
    }
    if (this.#startedLate !== undefined) {
      notes.push(`${this.#startedLate}: the cluster has objects from before the audit log, ${skipped}`)
    }
  }
}
