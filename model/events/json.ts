/**
 * A field of an event that has one of Kubernetes' published types. It is not validated when a trace or an input is
 * read; the API server validates what it stores.
 */
import { Schema } from "effect"

export const json = <T>(): Schema.Codec<T> => Schema.Any as unknown as Schema.Codec<T>
