/** Compares the versions of one object of a real run with those of its namesakes in simulated runs. */
import type { Fields, Life, Version } from "#harness/dev/real-runs/versions.ts"

export interface Mismatch {
  /**
   * "version": no simulated run has a real version. "change": none has two real versions in their order. "time": none
   * has about the same time between them. "extra": a version lasts in every simulated run, and Kubernetes never has it.
   */
  readonly kind: "version" | "change" | "time" | "extra"
  /** The fields that differ from the nearest version of the other side, or that the change concerns. */
  readonly paths: ReadonlyArray<string>
  readonly details: string
  readonly at_ms: number
}

/** A pod's worker may wait for two of the kubelet's lists of containers, and skips the version if it need not. */
const brief_ms = 2_500
/** The time between two versions may lie outside the simulated times by this much, and by this share of itself. */
export const tolerance = { fixed_ms: 5_000, share: 0.25 }
/** A periodic sync ends a simulated version at a random time, so only a longer one counts as lasting. */
const lasting_ms = 2 * tolerance.fixed_ms

const durationOf = ({ from_ms, until_ms }: Version): number => until_ms - from_ms

const differingPaths = (first: Fields, second: Fields): ReadonlyArray<string> =>
  [...new Set([...first.keys(), ...second.keys()])].filter((path) => first.get(path) !== second.get(path))

const isBetween = (value = "0", first = "0", second = "0"): boolean =>
  (Number(value) - Number(first)) * (Number(value) - Number(second)) <= 0

/** True if each field has its earlier value, its later one, or a count between the two. */
const isOnTheWay = ({ fields }: Version, before: Version, after: Version): boolean =>
  differingPaths(fields, before.fields).every((path) => {
    const [value, earlier, later] = [fields.get(path), before.fields.get(path), after.fields.get(path)]
    return value === later || isBetween(value, earlier, later)
  })

/** Leaves out each version that timing lets a component skip: a brief one with only a part of a later change. */
const withoutSkippable = (versions: ReadonlyArray<Version>): ReadonlyArray<Version> => {
  const kept = [versions[0]!]
  for (const [index, version] of versions.entries().drop(1)) {
    const later = versions.slice(index + 1).filter(({ from_ms }) => from_ms < version.from_ms + 2 * brief_ms)
    const isSkippable = durationOf(version) < brief_ms && later.some((one) => isOnTheWay(version, kept.at(-1)!, one))
    if (!isSkippable && version.text !== kept.at(-1)!.text) kept.push(version)
  }
  return kept
}

const absent: Version = { fields: new Map(), text: "", from_ms: 0, until_ms: 0 }

const valuesText = (paths: ReadonlyArray<string>, first: Version, second: Version, between: string): string =>
  paths
    .map((path) => `${path}: ${first.fields.get(path) ?? "none"} ${between} ${second.fields.get(path) ?? "none"}`)
    .join("; ")

const lacking = (kind: "version" | "extra", version: Version, others: ReadonlyArray<Version>): Mismatch => {
  const distanceOf = ({ fields }: Version): number => differingPaths(version.fields, fields).length
  const [nearest = absent] = others.toSorted((a, b) => distanceOf(a) - distanceOf(b))
  const paths = differingPaths(version.fields, nearest.fields)
  const [real, simulated] = kind === "version" ? [version, nearest] : [nearest, version]
  const values = nearest === absent ? "the other side has no such object" : valuesText(paths, real, simulated, "/")
  return { kind, paths, at_ms: version.from_ms, details: `for ${durationOf(version)} ms; real / simulated: ${values}` }
}

/** The times from the beginning of the first version to the next beginning of the second. */
const timesBetween = (first: Version, second: Version, { versions }: Life): ReadonlyArray<number> =>
  versions.flatMap((one, index) => {
    const next =
      one.text === first.text ? versions.slice(index + 1).find(({ text }) => text === second.text) : undefined
    return next === undefined ? [] : next.from_ms - one.from_ms
  })

const ofChange = (first: Version, second: Version, simulated: ReadonlyArray<Life>): Mismatch | undefined => {
  const times_ms = simulated.flatMap((life) => timesBetween(first, second, life))
  const real_ms = second.from_ms - first.from_ms
  const slack_ms = tolerance.fixed_ms + tolerance.share * real_ms
  const [least_ms, most_ms] = [Math.min(...times_ms), Math.max(...times_ms)]
  if (least_ms - slack_ms <= real_ms && real_ms <= most_ms + slack_ms) return undefined
  const paths = differingPaths(first.fields, second.fields)
  const times = times_ms.length === 0 ? "" : `after ${real_ms} ms, and simulated after ${least_ms} to ${most_ms} ms; `
  const details = times + valuesText(paths, first, second, "->")
  return { kind: times_ms.length === 0 ? "change" : "time", paths, details, at_ms: second.from_ms }
}

/** What the simulated namesakes lack of a real object. */
export const lackedOf = (real: Life, simulated: ReadonlyArray<Life>): ReadonlyArray<Mismatch> => {
  const others = simulated.flatMap(({ versions }) => versions)
  const texts = new Set(others.map(({ text }) => text))
  return withoutSkippable(real.versions).flatMap((version, index, all) => {
    if (!texts.has(version.text)) return lacking("version", version, others)
    const before = all[index - 1]
    return before === undefined || !texts.has(before.text) ? [] : (ofChange(before, version, simulated) ?? [])
  })
}

/** `runs` has the objects of this name in each simulated run. What follows the end of the real run does not count. */
export const extrasOf = (
  real: ReadonlyArray<Life>,
  runs: ReadonlyArray<{ readonly lives: ReadonlyArray<Life>; readonly end_ms: number }>
): ReadonlyArray<Mismatch> => {
  const others = real.flatMap(({ versions }) => versions)
  const [first = [], ...further] = runs.map(({ end_ms, lives }) =>
    lives
      .flatMap(({ versions }) => versions)
      .filter(({ from_ms, until_ms }) => Math.min(until_ms, end_ms) - from_ms >= lasting_ms)
  )
  const has = (versions: ReadonlyArray<Version>, one: Version): boolean =>
    versions.some(({ text }) => text === one.text)
  return first
    .filter((version) => !has(others, version) && further.every((lasting) => has(lasting, version)))
    .map((version) => lacking("extra", version, others))
}
