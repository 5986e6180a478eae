/** Adds numbers up, and formats them for messages. */

/** "8,097,310". */
export const count = (n: number): string => String(n).replace(/\B(?=(\d{3})+$)/g, ",")

/** "1 run", "2 runs". */
export const plural = (n: number, one: string, many = `${one}s`): string => `${count(n)} ${n === 1 ? one : many}`

type Counts = Readonly<Record<string, number>>

export const sumOf = <Item>(items: ReadonlyArray<Item>, amountOf: (item: Item) => number): number =>
  items.reduce((sum, item) => sum + amountOf(item), 0)

export const total = (counts: Counts): number => sumOf(Object.values(counts), Number)

/** Adds the counts key by key. */
export const addedCounts = (all: ReadonlyArray<Counts>): Counts => {
  const sums = new Map<string, number>()
  for (const [key, amount] of all.flatMap((counts) => Object.entries(counts))) {
    sums.set(key, (sums.get(key) ?? 0) + amount)
  }
  return Object.fromEntries(sums)
}
