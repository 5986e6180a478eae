/** Searches for a valid order of each key's operations. It ignores the revisions in the headers of reads. */
import { type Model, type Operation, search } from "#properties/kubernetes/cluster/linearizability/any-model.ts"
import { entryText } from "#properties/kubernetes/etcd/store/entry-text.ts"
import { covers, entriesOf, type Read, type Write } from "#properties/kubernetes/etcd/store/history.ts"
import { readCurrent, readMatchesRevision } from "#properties/kubernetes/etcd/store/reads.ts"
import type { Observed, Requirement, Result } from "#properties/kubernetes/etcd/store/requirement.ts"
import { conflictCurrent, revisionIncreases, writeConditional } from "#properties/kubernetes/etcd/store/writes.ts"

const configurations_max = 1_000_000

/** A key's state is the revision of its value, or one of these. */
const absent = 0
const unseenValue = -1
/** An excerpt may begin with any state. */
const anyState = -2

interface Access {
  readonly entry: Read | Write
  readonly needs: number | "present"
  readonly leaves?: number
}

const accessesOf = (key: string, { changes, entries }: Observed): ReadonlyArray<Access> => {
  const revisions = new Map(changes.of(key).map(({ revision, write }) => [write, revision]))
  return entriesOf(entries, "read", "write").flatMap((entry): ReadonlyArray<Access> => {
    if (entry.type === "read") {
      if (entry.atRevision > 0 || entry.only !== undefined || !covers(entry, key)) return []
      return [{ entry, needs: entry.items.find((item) => item.key === key)?.revision ?? absent }]
    }
    if (entry.key !== key) return []
    if (entry.outcome === "conflict") {
      return [{ entry, needs: entry.current === undefined ? "present" : (entry.current?.revision ?? absent) }]
    }
    const leaves = entry.value === null ? absent : (revisions.get(entry) ?? unseenValue)
    return [{ entry, needs: entry.expected, leaves }]
  })
}

const modelOf = (accesses: ReadonlyArray<Access>): Model => ({
  initial: anyState,
  isRead: (what) => accesses[what]!.leaves === undefined,
  step: (state, what) => {
    const { leaves = state, needs } = accesses[what]!
    const isPossible = state === anyState || (needs === "present" ? state !== absent : state === needs)
    return isPossible ? leaves : undefined
  }
})

const checkKey = (accesses: ReadonlyArray<Access>): Result => {
  const operations = accesses.map(({ entry }, what): Operation => ({
    what,
    invoked: entry.began_ms,
    answered: entry.outcome === "unknown" ? undefined : entry.at_ms
  }))
  const searching = search(modelOf(accesses), operations, configurations_max)
  let step = searching.next()
  while (step.done !== true) step = searching.next()
  if (step.value.type !== "violation") return step.value.type === "linearizable" ? "held" : "undecided"
  const last = accesses[step.value.answer.what]!.entry
  return {
    found: entryText(last),
    expected: "a response that some order of the key's operations explains",
    entries: accesses.map(({ entry }) => entry).filter(({ began_ms }) => began_ms <= last.at_ms)
  }
}

export const keysLinearizable: Requirement = {
  id: "cluster.keys-linearizable",
  says: "the operations on each key are linearizable",
  source: "etcd3/store.go Get, GuaranteedUpdate",
  follows: [writeConditional, conflictCurrent, revisionIncreases, readCurrent, readMatchesRevision],
  *check(observed) {
    for (const key of observed.changes.keys) {
      const accesses = accessesOf(key, observed)
      if (accesses.filter(({ entry }) => entry.outcome !== "unknown").length > 1) yield checkKey(accesses)
    }
  }
}
