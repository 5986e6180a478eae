/** Writes a value on one line. */
import { stringify } from "yaml"

/** In YAML's flow style, which needs fewer quotes than JSON: {replicas: 2, paused: true}. */
export const flowText = (value: unknown): string =>
  stringify(value, {
    collectionStyle: "flow",
    flowCollectionPadding: false,
    aliasDuplicateObjects: false,
    blockQuote: false,
    lineWidth: 0
  }).trim()
