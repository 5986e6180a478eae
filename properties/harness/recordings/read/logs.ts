/** Tells the logs in a support bundle from its lists. A log may quote objects, and it is never a part of the state. */
import { beginsYamlOutput } from "#harness/files/outputs.ts"

/** The names that a must-gather and `kubectl cluster-info dump` give the log of a container. */
export const isContainerLog = (path: string): boolean =>
  /(?:^|[\\/])(?:(?:current|previous)(?:\.insecure)?\.log|logs\.txt)$/.test(path)

/** A warning or a prompt above an output takes at most so many lines. */
const messageLines_max = 20

/**
 * True if the file can hold lists, objects or a watch: JSON or YAML begins within its first lines. One that is named
 * like a log must begin with an object or a watch event at once.
 */
export const mayHoldObjects = (path: string, head: string): boolean => {
  if (/\.log(?:\.[\w-]+)*$/.test(path)) return /^\s*\{\s*"(?:apiVersion|kind|type|object|recording)"/.test(head)
  if (/\.(?:nd)?(?:jsonl?|ya?ml)(?:\.gz)?$/.test(path)) return true
  return head
    .split("\n", messageLines_max)
    .some((line) => beginsYamlOutput(line) || /^(?:[{]|\[\s*(?:\{|$)|- )/.test(line))
}
