/** testimony/scheduler: whose word the promises of the scheduler and of storage take. */
import type { Words } from "#properties/testimony/words.ts"

const picture = "its picture of nodes and pods, which must be the committed one at the revisions that it names"
const revision = "up to which revision it was shown pods: the pods that it counts and its informer's lines must agree"
const fits = "a pod that fits must be bound, whatever it says"
const starts = "that it started, leads, or assumed a pod with claims: its machine and the lease say the first two, "
  + "and each assumption must end"

export const words: Words = {
  taken: {
    "pods bound to a node fit its allocatable, unless the scheduler could not know better":
      "that it leads anew, had no answer, or was not shown something: a lead needs the lease, its client must have had "
      + "no answer, and its picture must be the committed one at the revisions that it names",
    "the chosen node passes every filter on the scheduler's snapshot":
      `${picture}; that the node changed during the cycle: that must be a newer committed version`,
    "host ports, topology spread and affinity between pods are kept when a pod is placed": picture,
    "no node is passed over that the pod may use, and the plugins that refuse are named": picture,
    "of the nodes that the pod may use the scheduler chooses one with the highest score": picture,
    "what a pod is told of an attempt that found no node is what it found, in Kubernetes' words":
      `${picture}; that there was an attempt which cannot be judged: each excuses one message`,
    "a pod pushes out only less urgent ones, no more than it needs, and where least is lost":
      `${picture}; that its watch of budgets has ended, which frees it of budgets: every informer must catch up`,
    "a node is kept for a pod only while somebody less urgent is to leave it":
      `${picture}; that it asked others to go: whom it may push out is another promise`,
    "a scheduler deletes only pods that it has named as victims, and has told them why":
      "whom it named: a cycle of a more urgent pod must just have failed, and whom it may push out is another promise",
    "who was told by a scheduler that it has to go is not told again": revision,
    "a pod that is to go is passed over": revision,
    "a preemption that succeeded has asked every victim to go, and let go who was to come there":
      "that it failed: its client must say that a request failed meanwhile",
    "no node is kept for a pod that is gone or has come to one":
      "which nodes it keeps: one that is kept in silence shows when a node that would do is passed over",
    "while nothing is wrong a scheduler knows the nodes and pods that there are within ten seconds": starts,
    "at rest a scheduler's picture of nodes and pods is what is committed": starts,
    "a pod's condition says what a scheduling cycle found, and nothing else of them changes":
      "what a cycle found: that is held against its picture, and that against the committed nodes and pods",
    "a pod that cannot be scheduled says why":
      "that a cycle failed: no pod goes back to the queue without it; that its copy was old, which starts the time "
      + "anew: the pods that it counts and its informer's lines must agree",
    "no wake-up of an unschedulable pod is lost":
      `${picture}; who lies, and that it preempts: who lies is flushed, and ${fits}`,
    "a pod does not sleep on beside a node that would do, once what it claims can be had":
      `${picture}; that it preempts, or that a binding failed: a pod whose claims nobody else needs must run`,
    "a claim that waits for its consumer goes where that goes, and gets a volume that will do there":
      "to which node it binds: that is the node that its cycle chose, and the pod comes to no other",
    "a scheduler sends a pod only to where its volumes are":
      "to which node it binds, and what it had been shown: the pod comes to no other node, and what it says of nodes, "
      + "claims and volumes must have been committed at the revisions that it names",
    "an unschedulable pod is woken only by what may help it":
      `${picture}; the plugins that refused, and that a preemption failed: its verdict and its client must say so`,
    "a pod leaves the queue, or is passed over, only for a reason that is true":
      "that the pod counts already: none counts that was not placed, or is not bound as committed",
    "a pod returns to the queue with the plugins that refused it":
      "what its cycle found: that is held against its picture, and that against the committed nodes and pods",
    "a pod is forgotten only when its binding has ended":
      "that the binding failed: a success that is answered later must be said, and its chart then refuses that",
    "a leading scheduler with nothing else to do takes whoever may be taken":
      `that it leads, that it is in a cycle, and who waits: ${fits}`,
    "an active pod of a leading scheduler is taken": `that it leads, who is active, and who had an error: ${fits}`,
    "a back-off is over a second after its end at the latest":
      `who backs off, and it is asked only when its queue speaks: ${fits}`,
    "an unschedulable pod is tried again after 5 min 30 s at the latest":
      `who lies, and it is asked only when its queue speaks: ${fits}`,
    "a pod is in one part of the queue, and the most urgent active pod is taken first":
      "who is in which part: every committed pod that waits must be queued, and its chart says what moves it",
    "every assumption is confirmed or forgotten":
      "that it assumed, confirmed or forgot: what is placed is assumed at once, and its picture must be true",
    "a pod whose binding failed is queued again":
      "that the binding failed: if it says nothing its assumption stays open, and the pod unbound",
    "A pod that no node can take goes back to the queue at once":
      "that the pod has left the queue meanwhile: its reason must be true of the committed pod",
    "A pod comes to a node only by the binding that a scheduler began for that very pod":
      "that it started, and began that binding: its machine says the one, the other must follow from a cycle"
  },
  unchecked: {
    "a scheduler looks at nodes until it has found enough or seen them all":
      "how many it looked at and found: below a hundred nodes that is counted from its picture; above, it happens in "
      + "its memory and no line shows where it began",
    "a scheduler waits for the volumes of a pod as long as they may come":
      "why it gave a binding up: only \"NotBound\" is judged, and no refusal that it names instead is held against its "
      + "client's lines, which do not say for which pod a claim or a volume was written"
  }
}
