/** CEL's timestamps and durations, in nanoseconds. Source: cel-go common/types/{timestamp,duration}.go. */
import type { Functions } from "#model/objects/cel/library.ts"
import { notConvertible } from "#model/objects/cel/operators.ts"
import { fail, int, Typed } from "#model/objects/cel/values.ts"
import { parseGoDuration, second_ns } from "#model/objects/duration.ts"
import { hasFormat } from "#model/objects/string-formats.ts"
import { dateOf, millisOf } from "#model/objects/time.ts"

type Time = Typed<bigint>
type Calendar = ReturnType<typeof dateOf>

const millisecond_ns = 1_000_000n
const day_ms = 86_400_000
/** The years 1 to 9999. */
const first_ns = -62_135_596_800n * second_ns
const end_ns = 253_402_300_800n * second_ns

export const durationOf = (length_ns: bigint): Time => new Typed("duration", int(length_ns))
const timestampOf = (at_ns: bigint): Time =>
  at_ns >= first_ns && at_ns < end_ns ? new Typed("timestamp", at_ns) : fail("timestamp overflow")

/** Rounds down, also before 1970. */
const wholeUnits = ({ value }: Time, unit_ns: bigint): bigint => (value - first_ns) / unit_ns + first_ns / unit_ns

/** Of a text such as "+01:00" or "GMT-08:00". */
const offsetIn_ms = (text: string): number => {
  const [, sign, hours = 0, minutes = 0] = /(-?)(\d+):(\d+)/.exec(text) ?? []
  return (sign ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes))
}

export const parseTimestamp = (text: string): Time => {
  const [, whole, fraction = "", zone = ""] = /^(.{10}T.{8})(?:\.(\d+))?(Z|[+-].*)$/.exec(text) ?? []
  if (whole === undefined || !hasFormat("date-time", text)) return notConvertible("google.protobuf.Timestamp")
  const at_ms = millisOf(`${whole}Z`) - offsetIn_ms(zone)
  return timestampOf(BigInt(at_ms) * millisecond_ns + BigInt(fraction.padEnd(9, "0").slice(0, 9)))
}

const fractionText = (length_ns: bigint): string =>
  `.${String(length_ns % second_ns).padStart(9, "0")}`.replace(/\.?0*$/, "")

export const durationText = ({ value }: Time): string => {
  const length_ns = value < 0 ? -value : value
  return `${value < 0 ? "-" : ""}${length_ns / second_ns}${fractionText(length_ns)}s`
}

export const timestampText = (time: Time): string =>
  `${calendarOf(time).toISOString().slice(0, 19)}${fractionText(time.value - first_ns)}Z`

const zoneOffset_ms = (timeZone: string, at_ms: number): number => {
  if (timeZone === "" || timeZone.includes(":")) return offsetIn_ms(timeZone)
  try {
    return offsetIn_ms(new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" }).format(at_ms))
  } catch {
    return fail(`unknown time zone ${timeZone}`)
  }
}

/** Its UTC fields are the local ones of the zone. */
const calendarOf = (time: Time, zone = ""): Calendar => {
  const at_ms = Number(wholeUnits(time, millisecond_ns))
  return dateOf(at_ms + zoneOffset_ms(zone, at_ms))
}

const calendarFields: Readonly<Record<string, (date: Calendar) => number>> = {
  FullYear: (date) => date.getUTCFullYear(),
  Month: (date) => date.getUTCMonth(),
  Date: (date) => date.getUTCDate(),
  DayOfMonth: (date) => date.getUTCDate() - 1,
  DayOfWeek: (date) => date.getUTCDay(),
  DayOfYear: (date) => (date.getTime() - dateOf(date.getTime()).setUTCMonth(0, 1)) / day_ms,
  Hours: (date) => date.getUTCHours(),
  Minutes: (date) => date.getUTCMinutes(),
  Seconds: (date) => date.getUTCSeconds(),
  Milliseconds: (date) => date.getUTCMilliseconds()
}
const durationUnits = {
  Hours: 3_600n * second_ns,
  Minutes: 60n * second_ns,
  Seconds: second_ns,
  Milliseconds: millisecond_ns
}

export const times: Functions = {
  "timestamp(string): timestamp": parseTimestamp,
  "timestamp(int): timestamp": (seconds: bigint) => timestampOf(seconds * second_ns),
  "timestamp(timestamp): timestamp": (time: Time) => time,
  "duration(string): duration": (text) =>
    durationOf(parseGoDuration(text) ?? notConvertible("google.protobuf.Duration")),
  "duration(duration): duration": (time: Time) => time,
  "int(timestamp): int": (time) => wholeUnits(time, second_ns),
  "int(duration): int": ({ value }: Time) => value,
  "_+_(duration, duration): duration": (a: Time, b: Time) => durationOf(a.value + b.value),
  "_+_(timestamp, duration): timestamp": (a: Time, b: Time) => timestampOf(a.value + b.value),
  "_+_(duration, timestamp): timestamp": (a: Time, b: Time) => timestampOf(a.value + b.value),
  "_-_(duration, duration): duration": (a: Time, b: Time) => durationOf(a.value - b.value),
  "_-_(timestamp, timestamp): duration": (a: Time, b: Time) => durationOf(a.value - b.value),
  "_-_(timestamp, duration): timestamp": (a: Time, b: Time) => timestampOf(a.value - b.value),
  ...Object.fromEntries(
    Object.entries(calendarFields).map(([name, read]) => [
      `.get${name}(timestamp, string?): int`,
      (time: Time, zone?: string) => BigInt(read(calendarOf(time, zone)))
    ])
  ),
  ...Object.fromEntries(
    Object.entries(durationUnits).map(([name, unit_ns]) => [
      `.get${name}(duration): int`,
      ({ value }: Time) => value / unit_ns
    ])
  )
}
