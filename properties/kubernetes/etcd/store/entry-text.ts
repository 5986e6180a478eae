/** The entries of a store's history, in words. */
import type { Entry, EntryOf, KeyRange, Read, Write } from "#properties/kubernetes/etcd/store/history.ts"

/** Omits the start of the key, which all keys of a run share. */
export const keyText = (key: string): string => key.replace(/^\/registry\/plimsoll-\w+\//, "").replace("\0", "\\0")

interface Version {
  readonly value: string | null
  readonly revision: number
}

/** "v7@12" is the value v7, which was written at revision 12. */
export const versionText = (version: Version | null | undefined): string =>
  !version || version.value === null ? "nothing" : `${version.value}@${version.revision}`

const rangeText = ({ end, key }: KeyRange): string => {
  if (end === undefined) return keyText(key)
  return keyText(key) === "" ? "all keys" : `${keyText(key)}…`
}

export const writeText = ({ expected, isUpdate, key, value }: Write): string => {
  if (isUpdate === true) return `update ${keyText(key)}=${value} if at 0`
  if (value === null) return `delete ${keyText(key)} if at ${expected}`
  return expected === 0 ? `create ${keyText(key)}=${value}` : `update ${keyText(key)}=${value} if at ${expected}`
}

export const readText = (read: Read): string => {
  if (read.end === undefined) return `get ${keyText(read.key)}`
  const verb = { all: read.isStreamed === true ? "stream" : "list", keys: "list, without values,", count: "count" }[
    read.only ?? "all"
  ]
  const limit = read.limit === 0 ? "" : ` with limit ${read.limit}`
  return `${verb} ${rangeText(read)}${limit}${read.atRevision === 0 ? "" : ` at revision ${read.atRevision}`}`
}

export type Request = EntryOf<"claim" | "claimRead" | "compact" | "read" | "write">

export const requestText = (request: Request): string => {
  if (request.type === "write") return writeText(request)
  if (request.type === "read") return readText(request)
  if (request.type === "compact") return `compact to revision ${request.revision}`
  if (request.type === "claimRead") return "get compact_rev_key"
  const target = request.value === undefined ? "" : ` to ${request.value}`
  return `claim a compaction${target} if at version ${request.expected}`
}

export const responseText = (request: Request): string => {
  if (request.outcome === "unknown") {
    const seen = request.type === "write" && request.revision > 0 ? `, seen at revision ${request.revision}` : ""
    return `${request.error ?? "no response"}${seen}`
  }
  if (request.type === "compact" || request.outcome === "compacted") return request.outcome
  if (request.type === "read") {
    const items = request.items.map((item) => `${keyText(item.key)}=${versionText(item)}`)
    const more =
      request.more === undefined || (request.limit === 0 && !request.more) || !request.end
        ? ""
        : `, more ${request.more}`
    return `[${items.join(", ")}], count ${request.count}${more}, revision ${request.revision}`
  }
  const found = "found" in request ? `, value ${JSON.stringify(request.found)}` : ""
  if (request.type === "claimRead") return `revision ${request.revision}${found || ", no such key"}`
  if (request.outcome === "ok") return `ok, revision ${request.revision}`
  if (request.type === "claim") return `conflict, version ${request.version ?? "missing"}${found}`
  return request.current === undefined ? "conflict" : `conflict, the key has ${versionText(request.current)}`
}

export const eventText = (event: Omit<EntryOf<"event">, "at_ms" | "client" | "type">): string => {
  const { isCreation, key, previous, revision, value } = event
  if (isCreation) return `the creation of ${keyText(key)}=${value} at revision ${revision}`
  const change = value === null ? `deletion of ${keyText(key)}` : `update of ${keyText(key)}=${value}`
  const before = previous === null ? "no previous value" : `previous value ${previous}`
  return `the ${change} at revision ${revision}, with ${before}`
}

export const entryText = (entry: Entry): string => {
  switch (entry.type) {
    case "watch":
      return `${entry.client} follows ${rangeText(entry)} from revision ${entry.start}`
    case "event":
      return `${entry.client} received ${eventText(entry)}`
    case "progress":
      return `${entry.client} received progress to revision ${entry.revision}`
    case "canceled":
      return `the store canceled ${entry.client}, with compact revision ${entry.compactRevision}`
    case "wait": {
      const waited = `${entry.client} waited ${Math.round((entry.at_ms - entry.began_ms) / 1_000)} s`
      const last = entry.error === undefined ? "" : `; the last response was: ${entry.error}`
      return `${waited}${entry.isMet ? "" : " in vain"} for ${entry.what}${last}`
    }
    case "process":
      return entry.change === "exited"
        ? `the store exited ${entry.how ?? "by itself"}`
        : `the store was ${entry.change}`
    case "cut":
      return `the connection of ${entry.client} was cut`
    default:
      return `${entry.client}: ${requestText(entry)}: ${responseText(entry)}`
  }
}
