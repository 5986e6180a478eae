/** Routes the events of a batch to the groups of monitors that subscribe to them. A type is routed when first seen. */
import type { Line } from "#model/events.ts"
import { isRenewal, type Renewals, tick_ms } from "#harness/checks/renewals.ts"
import { isChange } from "#properties/framework/history.ts"

/** The members with the same subscriptions, and the events that they have not processed yet. */
export interface Group<Member> {
  readonly members: Array<Member>
  readonly renewals: Renewals
  /** Indexes into the batch. Only the first `count` are valid: an emptied array would have to grow again each time. */
  readonly indexes: Array<number>
  count: number
}

export class Subscriptions<Member> {
  readonly #groups = new Map<string, Group<Member>>()
  readonly #byPrefix = new Map<string, Array<Group<Member>>>()
  readonly #prefixLengths = new Set<number>()
  readonly #byType = new Map<string, ReadonlyArray<Group<Member>>>()
  /** For committed changes: by resource, then by type. */
  readonly #byResource = new Map<string, Map<string, ReadonlyArray<Group<Member>>>>()
  /** The groups that receive a Lease renewal, and those that receive one that is a tick. */
  #forRenewal: { readonly plain: ReadonlyArray<Group<Member>>; readonly tick: ReadonlyArray<Group<Member>> } | undefined
  #tick_ms = -Infinity

  /** Without prefixes the member receives every event. */
  add(member: Member, prefixes: ReadonlyArray<string> = [""], renewals: Renewals = "all"): void {
    const key = [renewals, ...prefixes].join()
    const group = this.#groups.get(key)
    if (group !== undefined) return void group.members.push(member)
    const newGroup: Group<Member> = { members: [member], renewals, indexes: [], count: 0 }
    this.#groups.set(key, newGroup)
    for (const prefix of prefixes) {
      this.#prefixLengths.add(prefix.length)
      const others = this.#byPrefix.get(prefix)
      if (others === undefined) this.#byPrefix.set(prefix, [newGroup])
      else others.push(newGroup)
    }
  }

  get groups(): Iterable<Group<Member>> {
    return this.#groups.values()
  }

  /** Queues the event with this index for every group that subscribes to it. */
  route({ at_ms, event }: Line, index: number): void {
    const groups = isRenewal(event) ? this.#groupsOfRenewal(event, at_ms) : this.#groupsOf(event)
    for (let i = 0; i < groups.length; i++) {
      const group = groups[i]!
      group.indexes[group.count++] = index
    }
  }

  #groupsOfRenewal(event: Line["event"], at_ms: number): ReadonlyArray<Group<Member>> {
    const { plain, tick } = this.#forRenewal ??= {
      plain: this.#groupsOf(event).filter(({ renewals }) => renewals === "all"),
      tick: this.#groupsOf(event).filter(({ renewals }) => renewals !== "none")
    }
    if (at_ms - this.#tick_ms < tick_ms) return plain
    this.#tick_ms = at_ms
    return tick
  }

  #groupsOf(event: Line["event"]): ReadonlyArray<Group<Member>> {
    const { type } = event
    const cached = this.#byType.get(type)
    if (cached !== undefined) return cached
    if (!isChange(event)) return this.#find(this.#byType, type, [type])
    const { resource } = event
    let byType = this.#byResource.get(resource)
    if (byType === undefined) this.#byResource.set(resource, byType = new Map())
    return byType.get(type) ?? this.#find(byType, type, [type, type.replace("object", resource)], resource)
  }

  /** Finds the groups that subscribe to one of the names, and stores them under the type. */
  #find(
    cache: Map<string, ReadonlyArray<Group<Member>>>, type: string, names: ReadonlyArray<string>, resource = ""
  ): ReadonlyArray<Group<Member>> {
    const subscribed = new Set(this.#byPrefix.get(""))
    for (const name of names) {
      // A subscription to "services." is not one to the custom resource "services.serving.knative.dev".
      const shortest = name !== type && resource.includes(".") ? resource.length : 1
      for (let end = shortest; end <= name.length; end++) {
        if (!this.#prefixLengths.has(end)) continue
        for (const group of this.#byPrefix.get(name.slice(0, end)) ?? []) subscribed.add(group)
      }
    }
    const found = [...subscribed]
    cache.set(type, found)
    return found
  }
}
