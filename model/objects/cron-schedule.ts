/**
 * Parses a CronJob's schedule. croner's syntax differs from Kubernetes', so it gets only lists of numbers, and always a
 * time zone, so that the host's has no effect. Source: robfig/cron v3 parser.go ParseStandard, constantdelay.go.
 * Deviates: A CronJob's schedule follows croner in the hour that daylight saving time skips or repeats.
 * (row daylight-saving)
 */
import { Cron } from "croner"
import { ownValue } from "#model/objects/own.ts"
import { dateOf } from "#model/objects/time.ts"
import timeZones from "#model/objects/time-zones.json" with { type: "json" }

/** Returns the first scheduled time after the given one; Infinity if there is none. */
export type Schedule = (wall_ms: number) => number

class InvalidSchedule extends Error {}
const fail = (message: string): never => {
  throw new InvalidSchedule(message)
}

const descriptors = { "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *", "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@hourly": "0 * * * *" }
type Bounds = readonly [min: number, max: number, names?: ReadonlyArray<string>]
const bounds: ReadonlyArray<Bounds> = [[0, 59], [0, 23], [1, 31],
  [1, 12, "jan feb mar apr may jun jul aug sep oct nov dec".split(" ")],
  [0, 6, "sun mon tue wed thu fri sat".split(" ")]]

const integerOf = (text: string): number =>
  !/^[+-]?\d+$/.test(text) ? fail(`failed to parse int from ${text}: strconv.Atoi: parsing "${text}": invalid syntax`)
    : Number(text) < 0 ? fail(`negative number (${Number(text)}) not allowed: ${text}`) : Number(text)

const rangeOf = (text: string, [min, max, names = []]: Bounds): ReadonlyArray<number | "*"> => {
  const valueOf = (one: string): number =>
    names.includes(one.toLowerCase()) ? min + names.indexOf(one.toLowerCase()) : integerOf(one)
  const [range = "", by, ...slashes] = text.split("/")
  const [low = "", high, ...hyphens] = range.split("-")
  const isStar = low === "*" || low === "?"
  const start = isStar ? min : valueOf(low)
  if (!isStar && hyphens.length > 0) fail(`too many hyphens: ${text}`)
  const end = isStar ? max : high !== undefined ? valueOf(high) : by === undefined ? start : max
  if (slashes.length > 0) fail(`too many slashes: ${text}`)
  const step = by === undefined ? 1 : integerOf(by)
  if (start < min) fail(`beginning of range (${start}) below minimum (${min}): ${text}`)
  if (end > max) fail(`end of range (${end}) above maximum (${max}): ${text}`)
  if (start > end) fail(`beginning of range (${start}) beyond end of range (${end}): ${text}`)
  if (step === 0) fail(`step of range should be a positive number: ${text}`)
  return isStar && step === 1 ? ["*"]
    : Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, i) => start + i * step)
}

const units_s = { ns: 1e-9, us: 1e-6, µs: 1e-6, μs: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3_600 }
const every = (text: string): Schedule => {
  const part = /(\d+\.?\d*|\.\d+)(ns|[uµμm]s|[smh])/g
  if (!new RegExp(`^[+-]?(0|(${part.source})+)$`).test(text)) {
    fail(`failed to parse duration @every ${text}: time: invalid duration "${text}"`)
  }
  const total_s = [...text.matchAll(part)].reduce((sum, [, n, unit]) => sum + Number(n) * ownValue(units_s, unit!)!, 0)
  const delay_s = text.startsWith("-") ? 1 : Math.max(1, Math.floor(total_s))
  return (wall_ms) => (Math.floor(wall_ms / 1_000) + delay_s) * 1_000
}

const parse = (text: string, timezone: string): Schedule => {
  if (text.startsWith("@every ")) return every(text.slice("@every ".length))
  const plain = text.startsWith("@") ? ownValue(descriptors, text) ?? fail(`unrecognized descriptor: ${text}`) : text
  const fields = plain.split(/\s+/).filter((field) => field !== "")
  if (fields.length !== 5) fail(`expected exactly 5 fields, found ${fields.length}: [${fields.join(" ")}]`)
  const lists = fields.map((field, i) => field.split(",").flatMap((one) => one === "" ? [] : rangeOf(one, bounds[i]!)))
  if (lists.some((list) => list.length === 0)) return () => Infinity
  // Croner converts each time through Intl if it is given the name of a zone, which is slow.
  const zone = timezone === "UTC" ? { utcOffset: 0 } : { timezone }
  const cron = new Cron(lists.map((list) => list.includes("*") ? "*" : list.join(",")).join(" "), zone)
  return (wall_ms) => cron.nextRun(dateOf(wall_ms))?.getTime() ?? Infinity
}

/** The schedule, or Kubernetes' message if it is invalid. The time zone must be known. */
export const scheduleOf = (text: string, timeZone = "UTC"): Schedule | string => {
  try {
    return parse(text, timeZone)
  } catch (error) {
    if (error instanceof InvalidSchedule) return error.message
    throw error
  }
}

/** Go knows the names of the IANA database. Intl also takes abbreviations, offsets and any letter case. */
export const isTimeZone = (timeZone: string): boolean => {
  try {
    return timeZones.includes(timeZone) && new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone !== ""
  } catch {
    return false
  }
}
