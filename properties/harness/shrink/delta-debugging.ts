/**
 * Delta debugging (Zeller and Hildebrandt, 2002) for a list whose candidates are tested asynchronously, such as the
 * steps of a script, the faults of a trial or the cases of a run.
 *
 * The search splits the list into two parts, and tests the list without each part. If no candidate fails, it doubles
 * the number of parts. It ends when no single item can be removed.
 */

type List<Item> = ReadonlyArray<Item>

export interface DeltaDebugging<Item, Failure> {
  /** Returns the list that caused the failure. A test may report fewer items than it was given. */
  readonly itemsOf: (failure: Failure) => List<Item>
  /** Tests the candidates, and returns the failure of the first one that fails. */
  readonly firstFailure: (candidates: List<List<Item>>) => Promise<Failure | undefined>
  /** Lists that probably suffice. They are tested first, one after the other, until one fails. */
  readonly guesses?: List<List<Item>>
  /** If true, each part is also tested alone. That pays off when the failure needs very few of many items. */
  readonly testsParts?: boolean
  /** Returns lists of the same length with a simpler item. They are tested when no item can be removed. */
  readonly simplerLists?: (items: List<Item>) => List<List<Item>>
  /** Identifies an item, so that no list is tested twice. The default is its JSON. */
  readonly keyOf?: (item: Item) => string
  readonly isOver?: () => boolean
}

export interface Minimized<Failure> {
  readonly failure: Failure
  /** False if the search was over before it had tested every smaller candidate. */
  readonly isMinimal: boolean
}

const candidatesOf = <Item>(items: List<Item>, parts: number, testsParts: boolean): List<List<Item>> => {
  const partOf = (index: number): number => Math.floor((index * parts) / items.length)
  const numbers = Array.from({ length: parts }, (_, part) => part)
  const complements = numbers.map((part) => items.filter((_, index) => partOf(index) !== part))
  if (!testsParts) return complements
  return [...numbers.map((part) => items.filter((_, index) => partOf(index) === part)), ...complements]
}

export const minimized = async <Item, Failure>(
  given: Failure,
  search: DeltaDebugging<Item, Failure>
): Promise<Minimized<Failure>> => {
  const { firstFailure, guesses = [], isOver = () => false, itemsOf, simplerLists, testsParts = false } = search
  const keyOf = search.keyOf ?? ((item: Item): string => JSON.stringify(item))
  const keyOfList = (items: List<Item>): string => items.map((item) => keyOf(item)).join("\n")
  const tested = new Set([keyOfList(itemsOf(given))])

  const attempt = async (candidates: List<List<Item>>): Promise<Failure | undefined> => {
    const untested = new Map(candidates.map((items) => [keyOfList(items), items]))
    for (const key of tested) untested.delete(key)
    if (untested.size === 0 || isOver()) return undefined
    const failure = await firstFailure([...untested.values()])
    // The candidates after a failure may not have been tested, and a later round may need one of them.
    if (failure === undefined) for (const key of untested.keys()) tested.add(key)
    else tested.add(keyOfList(itemsOf(failure)))
    return failure
  }

  let smallest = given
  for (const guess of guesses) {
    smallest = (await attempt([guess])) ?? given
    if (smallest !== given) break
  }
  let parts = 2
  while (!isOver()) {
    const items = itemsOf(smallest)
    const isFinest = parts >= items.length
    const candidates = candidatesOf(items, Math.min(parts, items.length), testsParts)
    const smaller = await attempt(isFinest ? [...candidates, ...(simplerLists?.(items) ?? [])] : candidates)
    if (smaller === undefined && isFinest) return { failure: smallest, isMinimal: !isOver() }
    smallest = smaller ?? smallest
    if (smaller === undefined) parts *= 2
    else parts = itemsOf(smaller).length <= items.length / 2 ? 2 : Math.max(2, parts - 1)
  }
  return { failure: smallest, isMinimal: false }
}
