/** The requirements on a store's writes. */
import { areOfOneExpiry, type Change, isPresent, isShownBefore } from "#properties/kubernetes/etcd/store/changes.ts"
import { entryText, keyText, versionText, writeText } from "#properties/kubernetes/etcd/store/entry-text.ts"
import { covers, entriesOf, type EntryOf, type Write } from "#properties/kubernetes/etcd/store/history.ts"
import type { Requirement, Violation } from "#properties/kubernetes/etcd/store/requirement.ts"

const withClient = (write: Write): string => `"${writeText(write)}" of ${write.client}`

const wrongSuccess = (write: Write, before: Change): Violation => ({
  found: `${withClient(write)} succeeded after ${withClient(before.write)}`,
  expected: "a conflict",
  entries: [before.write, write],
  revisions: [before.revision]
})

export const writeConditional: Requirement = {
  id: "store.write-conditional",
  says: "a write succeeds only if its key has the expected revision",
  source: "etcd3/store.go Create, GuaranteedUpdate, conditionalDelete",
  *check({ changes }) {
    for (const { first, write } of changes.idleDeletions) yield wrongSuccess(write, first)
    for (const key of changes.keys) {
      const ofKey = changes.of(key)
      for (const [index, { write }] of ofKey.slice(1).entries()) {
        const before = ofKey[index]!
        yield write.expected === (isPresent(before) ? before.revision : 0) ? "held" : wrongSuccess(write, before)
      }
    }
  }
}

/** A conflict may return the expected version itself, because the API server then only tries again. */
export const conflictCurrent: Requirement = {
  id: "store.conflict-current",
  says: "a write that fails reports a state that its key had during the request",
  source: "etcd3/store.go Create, getState",
  *check({ changes, entries }) {
    for (const write of entriesOf(entries, "write")) {
      if (write.outcome !== "conflict") continue
      const { at_ms, current, key } = write
      const states = changes.during(key, write)
      const isPossible =
        current === undefined
          ? states.some(isPresent) || changes.mayExistUnseen(key, at_ms)
          : states.some((state) => versionText(state) === versionText(current))
      yield isPossible
        ? "held"
        : {
            found: entryText(write),
            expected: `a response for a key that has ${[...new Set(states.map(versionText))].join(" or ")}`,
            entries: [states[0]?.shownBy ?? write, write],
            revisions: states.map((state) => state?.revision ?? 0)
          }
    }
  }
}

export const revisionIncreases: Requirement = {
  id: "store.revision-increases",
  says: "a write gets a revision of its own, above those of all changes that a client had seen before",
  source: "api_object_versioner.go CompareResourceVersion; cacher/watch_cache.go processEvent",
  follows: [writeConditional],
  *check({ changes }) {
    const exact = changes.all.filter(({ isExact }) => isExact)
    for (const [index, own] of exact.entries()) {
      const { revision, write } = own
      const earlier = [exact[index - 1], changes.latestShown(write.began_ms)]
      const other = earlier.find(
        (change) => change !== undefined && change.revision >= revision && !areOfOneExpiry(change, own)
      )
      yield other === undefined
        ? "held"
        : {
            found: `"${writeText(write)}" got revision ${revision}`,
            expected: `more than ${other.revision}, the revision of "${writeText(other.write)}"`,
            entries: [other.shownBy ?? other.write, write],
            revisions: [revision, other.revision]
          }
    }
  }
}

/** The first entry of a violation is the kill. */
export const writeDurable: Requirement = {
  id: "store.write-durable",
  says: "after it was killed, the store has every change that a client had seen",
  source: "etcd3/store.go Create, GuaranteedUpdate",
  *check({ changes, entries }) {
    const lists = entriesOf(entries, "read").filter(({ end, outcome }) => end !== undefined && outcome === "ok")
    const writes = entriesOf(entries, "write")
    for (const kill of entriesOf(entries, "process").filter(({ change }) => change === "killed")) {
      const list = lists.find(({ atRevision, began_ms }) => began_ms > kill.at_ms && atRevision === 0)
      if (list === undefined) continue
      for (const key of changes.keys.filter((known) => covers(list, known))) {
        const last = changes.of(key).findLast((change) => isShownBefore(change, kill.at_ms))
        if (last === undefined) continue
        const item = list.items.find((listed) => listed.key === key)
        const mayHaveDeleted = (write: Write): boolean =>
          write.key === key &&
          write.value === null &&
          write.outcome !== "conflict" &&
          write.expected >= last.revision &&
          write.began_ms < list.at_ms
        const isKept = item ? item.revision >= last.revision : last.value === null || writes.some(mayHaveDeleted)
        yield isKept
          ? "held"
          : {
              found: `${keyText(key)} has ${versionText(item)} after the restart`,
              expected: `the result of "${writeText(last.write)}", at revision ${last.revision}`,
              entries: [kill, last.shownBy!, list]
            }
      }
    }
  }
}

/** The clients send one claim at a time. */
export const claimCounted: Requirement = {
  id: "store.compaction-claim-counted",
  says: "a write of compact_rev_key succeeds exactly if it names the key's version, which each write raises by one",
  source: "etcd3/compact.go Compact",
  *check({ entries }) {
    const claims = entriesOf(entries, "claim")
    for (const [index, claim] of claims.entries()) {
      // A claim without a response may take effect at any later time.
      if (claim.outcome === "unknown") return
      const before = claims[index - 1]
      const version = before?.outcome === "ok" ? before.expected + 1 : before?.version
      if (version === undefined) continue
      const isDue = claim.expected === version
      const isRight = isDue ? claim.outcome === "ok" : claim.version === version
      const expected = isDue ? "success" : `a conflict with version ${version}`
      yield isRight ? "held" : { found: entryText(claim), expected, entries: [before!, claim] }
    }
  }
}

/** Each API server learns from this value which revisions its watch cache must no longer serve. */
export const claimReadable: Requirement = {
  id: "store.compaction-claim-readable",
  says: "a read of compact_rev_key, and a write of it that fails, return the value of its last write",
  source: "etcd3/compact.go getCompactRev, Compact",
  follows: [claimCounted],
  *check({ entries }) {
    let last: EntryOf<"claim"> | undefined
    for (const entry of entriesOf(entries, "claim", "claimRead")) {
      if (entry.type === "claim" && entry.outcome === "unknown") return
      if (entry.type === "claim" && entry.outcome === "ok") last = entry
      else if (entry.outcome !== "unknown" && last?.value !== undefined) {
        const expected = `the value "${last.value}"`
        yield entry.found === last.value ? "held" : { found: entryText(entry), expected, entries: [last, entry] }
      }
    }
  }
}
