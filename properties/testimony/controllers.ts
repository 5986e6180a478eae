/** testimony/controllers: whose word the promises of controllers, of their manager and of the whole cluster take. */
import { controllers } from "#properties/controllers.ts"
import type { Words } from "#properties/testimony/words.ts"

const each = (names: ReadonlyArray<string>, word: string): Readonly<Record<string, string>> =>
  Object.fromEntries(names.map((name) => [name, word]))

export const words: Words = {
  taken: {
    ...each(Object.keys(controllers).map((controller) =>
      `A controller manager that leads starts ${controller} at once, and none that does not lead does`),
    "that it leads, and has started it: its elector's lines; one that does not run shows in what is left undone"),
    // controller
    "A controller writes only for a key that one of its workers has":
      "that it writes: "
      + "its client's answers must be told, but for Nodes, pods' status, and pods that it marked or that ended",
    "an adoption or a release strikes only the very object that its controller saw":
      "that it made the patch: its client must have been answered so, and every answer must be told",
    // replicaset-controller
    "a ReplicaSet comes to have as many as it wants":
      "that it waits for its writes, saw old copies or met a conflict: held to its informers and its client's answers",
    "a ReplicaSet never creates more than it wants":
      "an unknown answer, an adoption, a batch under way, expired expectations: its client's answers, and its charts",
    "a ReplicaSet writes only what is lawful in what its informers showed":
      "what it wrote, and that it gave a wait up: its client's answers; "
      + "its chart counts the time, or the set must be gone",
    "while no fault has struck a ReplicaSet is looked at only if something of it has changed":
      "that it expected something, or failed: both are held to the informers and to its chart",
    "Pods come to a ReplicaSet and leave it by its own controller":
      "that it made the patch: its client must have been answered so, with that uid and revision",
    "Pods without a controller that a ReplicaSet selects are adopted":
      "that it saw old copies or met a conflict, which grants a back-off: "
      + "held to its informers and its client's answers",
    "What is expected of a ReplicaSet is forgotten only when it is gone":
      "at which set it looked when it came to expect: that must be the one that its informer showed",
    "what a ReplicaSet's controller expects is lowered by what failed and by what its informer shows":
      "what it expects, wrote and was refused: it must note the first before it writes; the rest its client tells too",
    // serviceaccount-controller
    "a namespace comes to have as many as it wants":
      "that it saw old copies, which grants a back-off: held to its informers; it may not say that it expects anything",
    "a namespace never creates more than it wants":
      "that an answer was unknown, or a batch under way: its client must say the one, and its chart sizes the other",
    "a namespace writes only what is lawful in what its informers showed":
      "what it wrote: its client must have had that answer, and every answer must be told",
    "while no fault has struck a namespace is looked at only if something of it has changed":
      "that it expected something: only the controllers of ReplicaSets and Jobs may say so",
    // job-controller
    "what a Job's controller expects is lowered by what failed and by what its informer shows":
      "what it expects, wrote and was refused: it must note the first before it writes; the rest its client tells too",
    "a Job that counts what decides it is decided by the same write":
      "that it waits for its own writes: only after a plan, until its informer shows them, and five minutes at most",
    "a Job that has reason to end is soon said to":
      "that it waits for its writes, saw old copies or met a conflict: held to its informers and its client's answers",
    "a Job that lacks pods gets them when its back-off is over":
      "that it waits for its writes, saw old copies or met a conflict: held to its informers and its client's answers",
    "a Job makes and gives up as many pods as it must by what its informers showed, and says what they showed":
      "that it waits, wrote, or that a write failed: its informer ends the wait, and its client tells the rest too",
    "a Job's status is written only when it has something to say":
      "that it wrote, or was refused: its client must have had that answer, and every answer must be told",
    "a Job that somebody else manages is left to him":
      "that it looks: its chart lets it tell of no write without a look, and its client's answers must be told",
    "a Job that has too many pods gives up who is the least far":
      "whom it plans to delete: how many must fit its informers, and it may tell of no other deletion",
    "whom a Job gives up while it goes on does not count as failed":
      "that it deleted, could not, or still waited: its client tells the first two too, and its informer ends the wait",
    // the other controllers
    "a quota's controller says what its informers showed, and writes over nothing else":
      "that it looked and wrote: its chart wants the look, and its client's answers must be told",
    "the content of a namespace goes before it, and its pods before the rest":
      "that it looked and wrote: its chart wants the look; verb, resource and subresource must be its client's",
    "a finished Job is deleted by its controller no earlier than its ttlSecondsAfterFinished says":
      "that it deleted: every deletion of a Job that its client is answered must be told",
    "an owner that is deleted in the foreground is let go only after those that block it":
      "that it looked and patched: its chart wants the look, and its client's answers must be told, but for Nodes",
    "an owner that leaves orphans is let go only after it was taken from them":
      "that it looked and patched: its chart wants the look, and its client's answers must be told, but for Nodes",
    // controller-manager
    "some controller manager comes to lead":
      "that it runs, and leads: it must say the one when it is started, the other only when its elector has the lease",
    // cluster
    "What a component says of an answer comes with that answer, and of every success it says so":
      "that a kubelet has let a static pod go: at rest what its disk says must run, and have its mirror",
    "a component writes a pod, or a status, only on the version that it has seen":
      "that a scheduler chose the pod as a victim, which frees it alone: whom it may push out is another promise",
    "what a ReplicaSet wants runs wherever it fits or a machine can be ordered, though machines die for good":
      "that its controller waits for its writes, or saw old copies: held to its informers and its client's answers",
    "without users a component writes one object at most 60 times a minute, unless others change":
      "that a preemption failed, which grants one more write: a request of its own must have failed"
  },
  unchecked: {
    // controller
    "a sync that failed is tried again, and no other":
      "how a sync ended: its chart holds that to the writes that failed; "
      + "but a read may fail too, and no client tells of reads",
    "while no fault has struck a sync fails only if something failed":
      "that it acts in its own way, and so may fail by what it reads: no client tells of reads; "
      + "of failed writes it does",
    "what a controller plans to do at once it asks for at once":
      "that it acts in its own way, which frees its deletions: nothing else shows it; "
      + "no creation goes without its batch",
    "who counts on what it does notes so before it does it":
      "that it still waits: "
      + "its informer ends that, but not where what it made went unseen, and its memory shows in no line",
    // replicaset-controller
    "Who expects something of a ReplicaSet that is gone forgets it":
      "that it has forgotten: its memory shows in no other line; that it expects it must note before it writes",
    "a Deployment's set gives up pods where most of its kind are, the other sets' among them":
      "whom it plans to delete: "
      + "its chart allows no other deletion, unless it says that it acts, which nothing else shows",
    // job-controller: each of these also learns through `Eyes` when it last looked
    "a Job has no more active pods made than it asks for":
      "an unknown answer, as its client must say too; that its look is over ten seconds old: nothing else shows a look",
    "an index of a Job has one pod at a time, which knows how often it has failed":
      "a failed creation, as its client must say too; that its look is over ten seconds old: nothing else shows a look",
    "a pod that has ended is let go of by its Job only after it was listed":
      "whom it meant to give up, as many as fit its informers; that its look is old: nothing else shows a look",
    "a Job's status says how many of its pods were there at some revision not long ago":
      "whom it meant to give up, as many as fit its informers; that its look is old: nothing else shows a look",
    "after a failure a Job waits before it makes more pods":
      "that its status was written, as its client must say too; that its look is old: nothing else shows a look",
    // the other controllers
    "what a Deployment's controller writes follows from what its informers showed":
      "that the sync failed, which ends the judging: it may be for a read, of which no client tells; "
      + "at rest all must be right",
    "a Service's slices say what the informers of their controller showed, of each pod once":
      "that the sync failed: it may be for old copies or an unknown node, and it does not say why; "
      + "at rest slices must be true",
    "the garbage collector deletes only what no owner keeps, and takes from nobody an owner that is there":
      "that it wrote: "
      + "no request names its controller, so a patch of a Node, or deleting a pod that ended, may be another's",
    "the release of an owner that others write to is tried again, three times at least":
      "that a release began, or that a read failed between two tries: no client tells of reads; "
      + "the owner must be let go",
    "a release that the garbage collector begins is told to its end":
      "that it began: its chart lets none end that did not, but one that is never told shows in no other line",
    // cluster
    "A component asks only for what it said it would do, and as often":
      "that a controller acts in its own way, or a kubelet works on a pod: that grants any number; "
      + "only hot loops are bounded",
    // These hear no line of their controller. They learn its word from a part of the history, or from its queue.
    ...each([
      "a ReplicaSet's pods are made for one that exists, and after its template",
      "a Deployment's set is made for one that exists, and named after it",
      "no set of a rolling Deployment is scaled up beyond what may be there at once",
      "no old set of a rolling Deployment gives up pods that are needed",
      "a Deployment that recreates asks for new pods only when the old ones are gone",
      "a Deployment's status says what its sets were at some revision not long ago",
      "when a Deployment is scaled in the midst of a roll-out its sets share its size",
      "a budget's status says how many of its pods were healthy at some revision not long ago",
      "a budget forgets a permit only when its pod goes, or has not gone in time",
      "a Job's pod is made for one that exists, and cannot go before it is counted",
      "a Job is over only when none of its pods is left",
      "an index of a Job ends well or badly only when its pods did"
    ], "that its last look is over ten seconds old, after which it is not judged: nothing else shows a look"),
    ...each([
      "a Deployment soon says that it is complete, or stands still",
      "every generation of a Deployment is soon reported on",
      "a permit is forgotten when its pod goes, or after two minutes",
      "every generation of a budget is soon reported on",
      "while nothing is wrong a Service's slices are true within ten seconds",
      "every quota is soon enforced as it is asked for"
    ], "that a sync failed, which grants its queue's back-off: it may be for what it read or saw, and no line says why")
  }
}
