/** The order of etcd's events: a candidacy precedes its term, and reading the log precedes recovery. */
import { atOnce, keyed } from "#properties/framework/order.ts"
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/** A candidate starts each term, so no member follows or votes in a term later than the latest candidacy. */
const termsHaveCandidates = always("etcd.term-begun-by-candidate",
  "an etcd member follows or votes only in a term that a candidate has started", [], () => {
    let begun = 0
    const candidates = new Set<string>()
    return ({ actor, event }) => {
      // A candidacy is emitted once it is on disk. A crash in between leaves only a term with the member's own vote.
      const isRemembered = event.type === "raft.recovered" && event.vote === actor
      if (event.type === "raft.campaigned" || isRemembered) {
        begun = Math.max(begun, event.term)
        candidates.add(`${actor} ${event.term}`)
      } else if (event.type === "raft.followed" && event.term > begun) {
        return `${actor} followed in term ${event.term}, but the latest candidacy was in term ${begun}`
      } else if (event.type === "vote.granted" && !candidates.has(`${event.candidate} ${event.term}`)) {
        return `${actor} voted for ${event.candidate} in term ${event.term}, in which that member is no candidate`
      }
      return event.type === "raft.followed" || event.type === "vote.granted" ? satisfied : undefined
    }
  }, ["raft.campaigned", "raft.recovered", "raft.followed", "vote.granted"], {
    trust: { unchecked: "that it remembers voting for itself: a crash may come between the disk write and the "
      + "candidacy event" }
  })

export const order: ReadonlyArray<Property> = [
  atOnce({ id: "etcd.wal-recovered-at-start",
    says: "an etcd member recovers its state as soon as it has read its write-ahead log",
    trust: "stated",
    first: { ...keyed("member.bootstrapped"), ...keyed("member.recovered") }, second: keyed("raft.recovered") }),
  termsHaveCandidates
]
