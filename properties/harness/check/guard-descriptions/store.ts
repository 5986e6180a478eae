/** Describes the guards and actions of etcd and of the API server's requests. */
import { type ByChart, copies, stamps } from "#properties/harness/check/guard-descriptions/texts.ts"

const isQuiet = `event.term equals context.term, and the election timeout is over: event.clock_ms −
  context.quietSince_ms ≥ context.limits.electionTimeout_ms.`
const namesLeader = "event.term equals context.term, and event.leader is neither empty nor event.actor"
const forgetsLeader = `Sets context.leader to "", and context.quietSince_ms to event.clock_ms.`
const applies = `Sets context.applied to event.index, context.appliedTerm to event.term, and context.revision to
  event.revision. Raises context.appliedEver to event.index.`
const isOwnCache = "event.resource equals event.entity, and event.revision ≥ context.revision"

export const store: ByChart = {
  "etcd.raft": {
    terms: {
      "a majority": "event.voters has no duplicates, contains event.actor, and has more than half of context.members."
    },
    guards: {
      keptItsPromises: `The persistent state survived the restart. event.term ≥ context.term, and if they are equal,
        event.vote equals context.vote unless that is empty. event.lastIndex is at least context.appliedEver and
        event.applied. event.appliedTerm ≤ event.term, and event.revision ≥ 1. event.members equals context.members
        unless that is 0.`,
      electionIsDue: isQuiet, quorumIsGone: isQuiet,
      wonPreVote: "event.term is context.term + 1, and the pre-votes are a majority.",
      wonVote: "event.term equals context.term, context.vote equals event.actor, and the votes are a majority.",
      isOutvotedInTerm: "event.term equals context.term.",
      isLaterTerm: "event.term exceeds context.term, and event.leader is not event.actor.",
      isLeaderOfTerm: `${namesLeader}. It equals context.leader unless that is empty.`,
      isFreshLeader: `${namesLeader}. context.leader is empty.`,
      hasItsVoteLeft: "event.term equals context.term, context.vote is empty, and event.candidate is not event.actor.",
      isNextEntry: `event.index is context.applied + 1, and event.term is between context.appliedTerm and context.term.
        event.revision equals context.revision, or is one more and event.proposal is not empty.`,
      isAhead: `event.index exceeds context.applied, and event.term is between context.appliedTerm and context.term.
        event.revision − context.revision is between 0 and event.index − context.applied.`
    },
    actions: {
      recover: `${copies("term", "vote", "members", "applied", "appliedTerm", "revision")} Raises context.appliedEver
        to event.applied. ${forgetsLeader}`,
      restartClock: forgetsLeader, stepDown: forgetsLeader,
      voteForItself: `Sets context.term to event.term, and context.vote to event.actor. ${forgetsLeader}`,
      lead: `Sets context.leader to event.actor. ${stamps("quietSince_ms")}`,
      enterTerm: `${copies("term", "leader")} Sets context.vote to "". ${stamps("quietSince_ms")}`,
      follow: `${copies("leader")} ${stamps("quietSince_ms")}`,
      vote: `Sets context.vote to event.candidate. ${stamps("quietSince_ms")}`,
      apply: applies, install: applies
    }
  },
  "etcd.disk": {
    terms: {
      "the accepting term": "event.inTerm, or event.term if that is absent.",
      "a valid range": "event.from ≤ event.to, event.term ≥ 1, and the accepting term is at least event.term."
    },
    guards: {
      isFirst: "The entries are a valid range, and event.from is 1.",
      isFound: `The entries are a valid range that was read at startup: event.found is true, context.acceptedIn is 0,
        event.from is context.last + 1, and event.term exceeds context.lastTerm.`,
      isNext: `The entries are a valid range that is appended: event.found is not true, event.from is context.last + 1,
        and the accepting term is at least context.acceptedIn.`,
      isConflict: `The entries are a valid range that a later leader overwrites: event.found is not true, event.from ≤
        context.last, and the accepting term exceeds context.acceptedIn.`,
      isReceived: "event.found is not true."
    },
    actions: {
      hold: `Sets context.last to event.to, context.lastTerm to event.term, and context.acceptedIn to 0 if event.found
        is true, and otherwise to the accepting term.`,
      rebase: "Sets context.last to event.index, and context.lastTerm to 0."
    }
  },
  "etcd.snapshot": {
    guards: {
      isFirst: "context.released is 0, and event.index exceeds it.",
      isNewer: "event.index exceeds context.released.",
      isNamedByWal: "event.index is at least 1 and context.released, and equals context.released or context.saved.",
      isPending: "event.index equals context.pending.",
      isSaved: "event.index equals context.saved.",
      isCovered: "event.index exceeds context.compacted, and is at most context.released.",
      reachesLog: "event.to is not event.actor, and event.index is at least context.compacted and context.sent."
    },
    actions: {
      load: "Sets context.released and context.compacted to event.index.",
      begin: "Sets context.pending to event.index.",
      replaceLog: "Sets context.pending and context.compacted to event.index.",
      save: "Sets context.saved to event.index.",
      release: "Sets context.released to event.index.",
      send: "Sets context.sent to event.index.",
      compact: "Sets context.compacted to event.index."
    }
  },
  "etcd.member": {
    guards: {
      isNew: `event.members contains event.actor. context.records_min is 0, or it is finite and event.isUnknownToPeers
        is true.`,
      hasData: "event.records ≥ context.records_min. If context.records_min is 0, event.lastIndex is 0.",
      isTornEnd: "Only records that were never durable are cut: event.cut ≥ 1, and event.records ≥ context.records_min."
    },
    actions: { recover: "Sets context.records_min to event.records." }
  },
  "etcd.history": {
    guards: {
      isFirst: "event.key equals event.entity, event.revision exceeds context.revision, and event.compacted is 0.",
      leavesAnInterval: "event.key equals event.entity, and context.revision ≤ event.compacted < event.revision."
    },
    actions: { remember: copies("revision") }
  },
  "etcd.watch": {
    guards: {
      isPossible: "event.revision ≥ 1, and event.startRevision ≥ 0.",
      isNextRevision: `event.revision ≥ context.next. event.keys is not empty, has no duplicates, and each key begins
        with context.prefix.`,
      isNotBehind: "event.revision ≥ context.told.",
      hasNoLeader: `event.reason is "noLeader".`,
      isCompacted: `event.reason is "compacted", and event.compactRevision exceeds context.next.`
    },
    actions: {
      open: `Sets context.prefix to event.prefix, and context.start to event.startRevision. Sets context.next to
        event.startRevision, or to event.revision + 1 if that is 0, and context.told to one less.`,
      send: "Sets context.next to event.revision + 1, and raises context.told to event.revision.",
      tell: "Raises context.next to event.revision + 1, and sets context.told to event.revision."
    }
  },
  "etcd.request": {
    terms: { "a read": `context.kind is "get" or "range".` },
    guards: {
      isNamed: "event.id equals event.entity, and event.key is not empty.",
      isSuccess: `event.outcome is "ok", event.revision ≥ 1, and event.modRevision (0 if absent) ≤ event.revision.
        Unless the request is a read, event.revision exceeds context.expected, and event.modRevision is absent, 0 or
        event.revision.`,
      isFailure: `event.outcome is "failed", event.revision ≥ 1, and event.modRevision (0 if absent) ≤ event.revision.
        The request is not a read, context.expected ≥ 0, and event.modRevision is absent or differs from it.`,
      isUnknown: `event.outcome is "unknown".`
    },
    actions: { remember: "Sets context.kind to event.kind, and context.expected to event.expected (−1 if absent)." }
  },
  "api-server.instance": {
    guards: {
      isItself: "event.entity equals event.actor.",
      hasFailedOften: `Enough health checks can have failed: event.clock_ms + clockGrain_ms ≥ context.readyAt_ms +
        (context.limits.readinessFailures_max − 1) × context.limits.readinessPeriod_ms.`
    },
    actions: { noteReady: stamps("readyAt_ms") }
  },
  "api-server.watchCache": {
    guards: {
      isFilled: `${isOwnCache} and ≥ 1. event.versions is positive exactly if event.count is, and is at most
        event.count × event.revision.`,
      goesOn: `${isOwnCache}.`,
      isBehindCompaction: `${isOwnCache}. event.compacted exceeds event.revision.`
    },
    actions: { remember: copies("revision") }
  },
  "api-server.watch": {
    terms: {
      "opens validly": `event.timeout_ms is positive, and event.from ≥ 0. If event.initial is present,
        event.initial.versions ≤ event.initial.count × event.from.`
    },
    guards: {
      opensLive: "The watch opens validly, event.required is 0, and event.bookmarks is false.",
      opensWithBookmarks: "The watch opens validly, event.required is 0, and event.bookmarks is true.",
      opensWithInitialEvents: `The watch opens validly, event.required is positive, event.initial is present, and
        event.bookmarks is true.`,
      isRightlyRefused: `If event.reason is "Expired", event.requested < event.oldest. If it is "Timeout",
        event.requested > event.current. Otherwise event.current is 0.`,
      hasReachedRequired: "event.revision is at least context.revision and context.required.",
      isBookmarkDue: `event.revision exceeds context.revision, and event.events is positive. event.clock_ms +
        clockGrain_ms + bookmarkBucket_ms has reached context.bookmarkedAt_ms + context.limits.bookmarkPeriod_ms, or
        context.deadline_ms − context.limits.bookmarkBeforeDeadline_ms.`,
      mayClose: `event.revision ≥ context.revision. If event.reason is "timeout", event.clock_ms + clockGrain_ms ≥
        context.deadline_ms.`
    },
    actions: {
      begin: `Sets context.revision to event.from, context.required to event.required, context.bookmarkedAt_ms to
        event.clock_ms, and context.deadline_ms to event.clock_ms + event.timeout_ms.`,
      noteSync: copies("revision"), noteBookmark: `${copies("revision")} ${stamps("bookmarkedAt_ms")}`
    }
  },
  "api-server.read": {
    terms: {
      "in time": `event.clock_ms ≤ max(context.since_ms + context.limits.requestTimeout_ms, context.resumed_ms) +
        context.limits.waitForRevision_ms + clockGrain_ms.`
    },
    guards: {
      isReasonable: `event.asked is 0 if event.mode is "consistent" or "any", and otherwise positive.`,
      isWhatWasAsked: `The response is in time, and event.versions ≤ event.count × event.revision. If context.mode is
        "exact", event.revision equals context.asked and event.source is "etcd". Otherwise event.revision ≥
        context.asked.`,
      isRefusal: "The response is in time, and event.code ≥ 400."
    },
    actions: {
      begin: `${copies("mode", "asked")} Sets context.since_ms to event.clock_ms, and context.resumed_ms to 0.`,
      rememberResumption: stamps("resumed_ms")
    }
  },
  "api-server.write": {
    terms: {
      "in time": `event.clock_ms ≤ max(context.since_ms + context.limits.requestTimeout_ms, context.resumed_ms) +
        clockGrain_ms.`
    },
    guards: {
      isConditional: `event.key is not empty, and either event.verb is "delete" or event.expected is positive.`,
      isAsDemanded: `The response is in time. event.uid is not empty, and equals context.uid unless that is empty.
        event.revision is positive and at least context.expected.`,
      isRefusal: "The response is in time, and event.code is at least 400 and not 504.",
      isLost: "The response is in time."
    },
    actions: {
      begin: `${copies("verb", "expected", "uid")} ${stamps("since_ms")}`, rememberResumption: stamps("resumed_ms")
    }
  },
  "api-server.finalization": { guards: { isOnSomethingCommitted: "event.revision is positive." } }
}
