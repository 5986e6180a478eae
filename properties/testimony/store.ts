/** testimony/store: whose word is taken of etcd, API servers, and what every client is made of. */
import type { Words } from "#properties/testimony/words.ts"

const disk = "what its disk has: a crash shows it, after which it must have kept what it applied"
const watchOfEtcd = "where it began, and that it ended: at what was applied; informers must hold what is committed"
const dataLost = "that a member lost its data, after which nothing counts as healthy: that needs a replaced disk"
const comeBack = "that members have come back, and that one leads: the core must work, which the committed leases show"
const sent = "what was asked for and sent: an informer's digest must be that of the committed objects"
const keys = "that it took it and is done: a controller writes only for a key that a worker has"

export const words: Words = {
  taken: {
    "what a member applies is on the disks of a majority": disk,
    "a member applies what is on its own disk, as it is there": disk,
    "a leader has the votes of a majority, each of them really given":
      "how many members there are: its chart keeps the number fixed; two leaders of a term are another promise",
    "a watch sees every change of its keys from its start on, each revision in one piece": watchOfEtcd,
    "a progress notification comes after everything up to its revision": watchOfEtcd,
    "every open watch of a working member has seen all that was committed":
      "that it works, or had no leader: a healthy cluster has one, and informers must catch up",
    "a healthy cluster keeps its leader": dataLost,
    "a healthy member applies what is committed without waiting for a timer": dataLost,
    "a majority of members that can reach each other has a leader": comeBack,
    "a leader commits an entry of its own term": comeBack,
    "a majority whose leader died elects another": comeBack,
    "a write that etcd cannot commit is given up after its time-out":
      "that a member has come back: whatever is asked of etcd must be answered or given up in any case",
    "who hears a leader, or is it, promises nobody else its vote":
      "that the voter timed out: its chart holds it to the time, and a healthy cluster has no elections",

    "a list without resourceVersion shows every write that was committed before it was asked for":
      "what was asked, and when: an informer's copy must hold all that was committed before it asked",
    "a list is the whole state of one revision": sent,
    "a watch that begins with the state of things shows the whole state of one revision": sent,
    "a watch delivers each matching change once and in order, before it says that it has come so far": sent,
    "an API server that has started, or lost etcd, becomes ready":
      "that it started, and is ready: its machine tells the first; it serves nobody before, and the core must work",
    "An API server answers a write with what etcd has just told it":
      "that etcd answered: what it says was acknowledged must be in the history, and linearizable",
    "An API server ends each write that it has begun":
      "that it began: its client's request must end, and a success must have been said by a server",
    "An API server ends each list that it has begun":
      "that it began: every informer must come to hold what is committed",
    "What was asked of etcd is answered or given up":
      "that it asked, and gave up: a write is passed on at once, and a healthy etcd leaves nothing unknown",

    "a reflector's copy holds all that was committed before it asked":
      "that it asked, and for what: its chart demands the newest first, and then no less than it had",
    "every informer comes to hold what is committed":
      "that it began, and its revision: its digest must be that revision's; a silent one shows in its component",
    "a key that was added is handled from its beginning afterwards":
      "that it was added: an add that is lost in silence shows in what the controller leaves undone",
    "a worker that took a key is done with it some time": keys,
    "a key is never handled by two workers of a process at once": keys,

    "two instances believe to lead at once only if clocks differ, one was paused or answers came late":
      "that one has lost or stopped, and how long its renewals took: who has lost its lease must stop in a fixed time",
    "who has lost its lease to another stops leading within its own deadlines":
      "that it has lost or stopped: a process that exits ends with a line of its machine, and its requests are counted",
    "no request leaves a leader later than its deadline after its last renewal, unless it was frozen":
      "how long a renewal took, and that it stops: the one gains a request's time-out at most, the other one deadline",
    "when nobody leads, somebody does soon":
      "that it competes and leads: who stands by competes at once, the history names the holder, the core must work"
  },
  unchecked: {
    "an entry is committed by its term's leader, or beneath one of a later leader's own":
      "in which term it took an entry: messages between members are no lines",
    "a watch does not outlive its member's leader for long":
      "that it has no leader: heartbeats are no lines, so who is cut off and never times out is asked nothing",
    "every working member has applied what was committed":
      "that it has come back: a trace does not tell how long reading a log may take; only a majority is made to work",
    "Nobody follows or votes in a term that no candidate has begun":
      "that it remembers a vote for itself: a crash may fall between the disk and the line of that candidacy",

    "an object that finalizers hold is not removed":
      "that an update took the last one, or a deletion is in doubt: a trace has no bodies of requests",
    "a write that carries a resourceVersion is committed on that version only":
      "which version it carried: a client's line has no body",
    "a deletion with a uid touches the object with that uid only":
      "that it named a uid: a client's line has no preconditions; only a scheduler's victims must have one",
    "a list at a resourceVersion is at least as new, or as old exactly when that was asked":
      "what was asked: of lists only informers tell",
    "a list as of a revision that was not compacted is not refused as expired":
      "that an exact revision was asked for, and why it refused: no client tells of such a list",

    "a request that was sent is answered, or given up as unknown":
      "that it was put off, or its connection lost: neither a server's 429 nor the end of a connection is a line",
    "A request ends, be it with its time-out":
      "its time-out, and that it was put off or its connection lost: neither a 429 nor that end is another's line"
  }
}
