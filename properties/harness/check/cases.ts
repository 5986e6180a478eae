/** Counts, for each property, how often its premise was true and how many of those cases were exempted. */

export interface CaseCount {
  /** The events, obligations or objects for which the premise was true, including the exempted ones. */
  readonly premises: number
  /** By the name of the exemption. */
  readonly exempted: Readonly<Record<string, number>>
}
/** By property id. */
export type CaseCounts = Readonly<Record<string, CaseCount>>

export const exemptedOf = ({ exempted }: CaseCount): number => Object.values(exempted).reduce((a, b) => a + b, 0)

export class Cases {
  readonly #byId = new Map<string, { premises: number; readonly exempted: Map<string, number> }>()

  add(counts: CaseCounts): void {
    for (const [id, { exempted, premises }] of Object.entries(counts)) {
      const sum = this.#byId.get(id) ?? { premises: 0, exempted: new Map<string, number>() }
      this.#byId.set(id, sum)
      sum.premises += premises
      for (const [name, n] of Object.entries(exempted)) sum.exempted.set(name, (sum.exempted.get(name) ?? 0) + n)
    }
  }

  counts(): CaseCounts {
    return Object.fromEntries([...this.#byId].map(([id, { exempted, premises }]) =>
      [id, { premises, exempted: Object.fromEntries(exempted) }]))
  }
}
