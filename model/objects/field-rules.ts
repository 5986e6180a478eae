/** Building blocks of validation rules. Each returns the causes, and builds no message for a valid field. */
import {
  type Cause,
  type Causes,
  duplicate,
  each,
  forbidden,
  immutable,
  invalidValue,
  oneOf,
  required
} from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"

/** Returns the error messages about a string. */
export type Format = (text: string) => ReadonlyArray<string>
const none: Causes = []

export const requiredIf = (isWrong: boolean, field: string, detail = ""): Causes =>
  isWrong ? [required(field, detail)] : none
export const invalidIf = (isWrong: boolean, field: string, value: unknown, detail: string): Causes =>
  isWrong ? [invalidValue(field, value, detail)] : none
export const forbiddenIf = (isWrong: boolean, field: string, detail: string): Causes =>
  isWrong ? [forbidden(field, detail)] : none
export const duplicateIf = (isWrong: boolean, field: string, value: unknown): Causes =>
  isWrong ? [duplicate(field, value)] : none
export const unchanged = (field: string, value: unknown, existing: unknown): Causes =>
  invalidIf(!equal(value, existing), field, value, immutable)

export const notFound = (field: string, value: string, detail = ""): Cause => ({
  reason: "FieldValueNotFound",
  message: `Not found: ${JSON.stringify(value)}${detail && `: ${detail}`}`,
  field
})

export const optionalText = (field: string, text: string | undefined, format: Format): Causes =>
  text === undefined ? none : each(field, text, format(text))
export const requiredText = (field: string, text: string | undefined, format: Format, detail = ""): Causes =>
  text ? each(field, text, format(text)) : [required(field, detail)]
export const requiredChoice = (
  field: string,
  value: string | undefined,
  supported: ReadonlyArray<string>,
  detail = ""
): Causes => (value ? oneOf(field, value, supported) : [required(field, detail)])

/** Requires the named strings and lists to be non-empty. */
export const requiredFields = <T>(struct: T, field: string, ...names: ReadonlyArray<keyof T & string>): Causes =>
  names.flatMap((name) => requiredIf(!(struct[name] as ArrayLike<unknown> | undefined)?.length, `${field}.${name}`))

export const ifPresent = <T, R = Cause>(
  value: T | undefined,
  field: string,
  check: (value: T, field: string) => ReadonlyArray<R>
): ReadonlyArray<R> => (value === undefined ? [] : check(value, field))

export const eachItem = <T, R = Cause>(
  list: ReadonlyArray<T> | undefined,
  field: string,
  check: (item: T, field: string, index: number) => ReadonlyArray<R>
): ReadonlyArray<R> =>
  list === undefined ? [] : list.flatMap((item, index) => check(item, `${field}[${index}]`, index))

/** Whether an earlier item of the list has the same value for the key. */
export const isRepeated = <T>(list: ReadonlyArray<T>, index: number, key: keyof T): boolean =>
  list.findIndex((item) => item[key] === list[index]![key]) < index
