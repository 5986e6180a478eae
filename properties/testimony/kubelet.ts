/**
 * testimony/kubelet: where promises about kubelets, pods and container runtimes take a kubelet's word. Its own lines
 * are "kubelet.", "podWorker.", "podStatus.", "containerStatus.", "nodeStatus.", "probe.", "shortage.", "shutdown." and
 * "initialisation."; its client and its informers write under its name.
 */
import type { Words } from "#properties/testimony/words.ts"

/** Words that many promises take, each with what keeps it honest. */
const isStatic = "that a pod is static: it may take up as static only what somebody has written on its machine's disk"
const posted = "that it posted a status: it must say so of each write that was answered with success"
const terminal = "that the phase was terminal before its post: the committed pod must have had that phase"
const stops = "that it stops the whole pod: its reason must be true of the committed pod, the disk and the runtime"
const works = "which pods it works on: no sandbox is made for another, and its reason to stop one must be true"
const stopped = "that a pod has stopped: none of its sandboxes may be up then"
const refused = "that it refused the pod: a refusal must be true"
const synced = "that it knows its pods: its informer must have listed them, and at rest it must have said so"
const shown = "how far its informer has come: that must hold what was committed then, and must catch up"
const renewed = "that a static pod ended and began anew, which excuses once: its reason to stop one must be true"
const directory = "that a pod goes for a directory of its own: that must hold more than it may"
const short = "that it is short of something: it may begin to say so only while its machine is"
const shutsDown = "that it shuts down: it must when its machine does, and only then"

/** Words that nothing keeps honest. */
const failed = "that a request or a watch failed, which puts off all that it owes by a back-off: the failure is held "
  + "against its server, but nothing says which requests it had to make, so that it may provoke two minutes of them"
const condemned = "that a probe condemned a container, which excuses once: no line of the world tells what a program "
  + "was asked, and the word is held against the program only if the container is told to stop while its pod goes on"

const all = (...words: ReadonlyArray<string>): string => words.join("; ")

export const words: Words = {
  taken: {
    "containers of a pod run only on the node that the pod is bound to": isStatic,
    "at rest nothing runs that the API does not have there": all(isStatic, "at rest none runs that no disk wants"),
    "at rest nothing is left on a machine of pods that are gone, if all went well":
      all(isStatic, "of what a static pod leaves nothing is asked"),
    "a static pod starts only when the one that had its name has ended":
      "that it is static: any other pod must be bound to its node",
    "no container of a pod starts once its kubelet began to stop it":
      "that it began, or that a static pod begins anew: what it was shown to have ended starts no container either, "
      + "and at rest no static pod runs that no disk wants",
    "no container starts whose pod its kubelet was shown to have ended": shown,
    "no container outlives the grace of its pod once the kubelet was shown the deletion": shown,
    "a pod becomes ready only when its readiness gates have been open": shown,
    "a pod's phase never goes back, and a terminal one is final": renewed,
    "the restart count of a container never decreases": renewed,
    "a kubelet says Running only of a pod that ran, and ready only of one that runs":
      "that it has heard of an end, and is stopping the pod: at rest the API must know how each container stands",
    "the grace of a pod that is being stopped only decreases":
      "the grace that it names: what it tells the runtime of a deleted pod is held against the committed grace",

    "the pods that a kubelet has admitted ask for no more than its node has":
      all(stopped, "what really runs must fit too"),
    "a kubelet admits no more pods than maxPods": stopped,
    "the pods that really run on a node ask for no more than it has":
      "that it refused one, which does not count until it is let in: a refusal must be true, and its chart lets in no "
      + "pod that was refused",
    "a pod fails for its node's labels only if they do not suit it":
      "which kubelet refused or stopped it, from whose start the labels count: a refusal must be true when it is made",
    "A kubelet works on no pod of the API before it knows those that are bound to its node": all(synced, isStatic),
    "at rest a kubelet works on the pods that are bound to its node and on no others":
      all("that it works on a pod: at rest the API must know how each container stands", isStatic),
    "at rest each kubelet that runs has registered its node, and knows its pods":
      "that it has done both: its Node must have had its labels then, and its informer have listed the pods",
    "a Node has the labels of its machine as soon as its kubelet has registered it":
      "that it has registered: it posts no status of its Node before, and at rest it must have",
    "a kubelet stops a pod for the reason that it says":
      "that it chose the pod to go for others: a shortage, a shutdown and a preemptor must be real; that it had not "
      + "let in one that it stops as finished: that is a refusal, for which some reason must be true; " + shown,
    "A pod has ended on its node only when none of its sandboxes is up":
      "that it was stopping the pod when a sandbox came: no container starts then, and where all went well nothing is "
      + "left at rest",

    "at rest a machine runs the static pods of its disk, and each has its mirror":
      "that this kubelet refused the pod of this manifest, or that it has finished: either must be true",
    "while nothing is wrong a static pod is shown to the API within ten seconds":
      "that it began a static pod, and does not stop it: it must begin what its disk says, and its reason to stop one "
      + "must be true",
    "a kubelet that is well by itself begins the static pods of its disk, whoever else is there":
      "that it began or refused it, or that others leave first: a refusal must be true, and at rest it must run",

    "pods are pushed out by a kubelet only for one that cannot be done without": isStatic,
    "while nothing is wrong a kubelet pushes out as few pods as will do, and the cheapest first":
      all(works, stopped, "who leaves for a shortage: there must be one"),
    "a kubelet sees a shortage, and ends pods for it, only while there is one": directory,
    "a kubelet in need ends one pod after the other": all(stopped, directory),
    "for want of memory first goes who uses more than it asked for, then who matters least": all(works, isStatic),
    "for want of disk first goes who has written something, then who matters least": all(works, isStatic, directory),
    "who has to go for a shortage is ranked first, and has the grace for that": all(works, isStatic, directory),
    "who had to go for a shortage has failed, whatever its containers ended with":
      all("that it evicted the pod: else it has no true reason to stop it", posted, terminal),
    "a kubelet that nothing disturbs sees what its machine is short of, and ends pods until there is enough":
      all(synced, works, "that it evicted one, which grants half a minute: it must begin to stop that one at once"),
    "a kubelet lets in nobody whom it would have to end, and says of what there is too little":
      "of what it is short: where nothing else is wrong that is held against what its machine has",
    "a machine that is short of disk, and of nothing else, keeps no image that nobody needs":
      "that it is short of disk, and not of memory: in the same runs that is held against what its machine has",

    "a kubelet shuts down when its machine does, and only then": synced,
    "at a shutdown nobody has to go before those that are worth less": all(shutsDown, works, isStatic),
    "a machine that shuts down waits for its pods as long as they may take": all(shutsDown, stopped),
    "a machine that shuts down waits for nobody who has ended, and forgets nobody":
      all(shutsDown, works, "when a pod has finished: its chart bounds the time from its stop"),

    "the phase and the conditions that a kubelet gives a pod follow from the statuses of its containers":
      all(posted, terminal),
    "a kubelet says why it refused a pod, or ended it for others, in the words for that": all(posted, terminal),
    "a kubelet says of each container what its runtime recorded of that run": posted,
    "a kubelet leaves what others say of a pod as it is": posted,
    "a kubelet writes the status of the pod that it means, over what it wrote last": posted,
    "while nothing has been wrong nobody hears of a container before its hook is over":
      all(posted, "that it began to probe: its chart has no outcome before",
        "that the pod has to go for others: a shortage, a shutdown and a preemptor must be real"),
    "a kubelet probes a container as its pod's spec says, and leaves well alone what it finds":
      "that it began to probe: its chart has no outcome before, and what never answers is stopped, or is not ready",
    "a kubelet says that a pod is prepared before its regular containers start":
      "that it is prepared: by the runtime's lines no container starts before the init containers are done",
    "a container of a pod that goes on is stopped only for a probe of its own that failed so often in a row": stops,

    "A sandbox is made only for a pod that the node's kubelet has admitted":
      "that it admitted the pod: that must be bound to its node, and fit there",
    "an image is pulled only for a pod whose pull policy asks for it":
      all("which pods it works on: at rest only those that are bound to its node, and those of its disk", short),
    "a pod has at most one ready sandbox on its machine, each attempt higher than the last":
      "that it takes a static pod up, whose attempts begin anew then: its chart allows that once until the pod's end",
    "Attempts of a pod's sandboxes and containers on a machine count upwards":
      all("that it takes a static pod up, whose attempts begin anew: its chart allows that once until the pod's end",
        short)
  },
  unchecked: {
    "while nothing has been wrong a kubelet starts, stops and tells of a pod at once": all(failed, synced, refused),
    "while nothing has been wrong a container starts as soon as its turn comes, or is said to wait": all(failed, stops),
    "while nothing has been wrong a kubelet says at once whether a pod may come, and how much it lacks":
      all(failed, synced, works),
    "while nothing has been wrong a pod waits for its images no longer than it has to":
      all(failed, synced, refused, "that a pull failed: its runtime must have said so, and its chart bounds the wait"),
    "while nothing has been wrong a sidecar is told to stop as soon as nobody needs it": failed,
    "while nothing is wrong a volume is mounted as soon as it is attached, and taken off as soon as it can be": failed,

    "a kubelet refuses a pod only for a reason that is true at that moment":
      all("that one which has ended in the API is still being stopped, and that a shortage is not over yet: no line "
        + "tells when it has heard of either, and under faults nothing bounds that", short, shutsDown, shown),
    "a sidecar is told to stop after those that need it have ended, or when the grace is over":
      all(condemned, stops, "with what grace: of a deleted pod the runtime must be told the committed one"),
    "a container that pauses before it stops is told to stop after its pause": all(condemned, stops),
    "a pod that is being deleted is stopped with no less than its grace":
      all(condemned, stops, "that it ends the pod sooner for a shortage or a shutdown: both must be real"),
    "a container starts again only if the restart policy of its pod says so": condemned,
    "restarts of a container wait for 10, 20, 40, … 300 s": condemned,
    "a probe is made of a container that runs, at a port that it has":
      "that it saw the container end, and when it asked: no line of the world tells of a probe, and its chart wants an "
      + "end only before the next start",
    "a kubelet finds nothing dead that ran when it began with the pod":
      "when it began with the pod, and what it found: no line of the runtime tells what a kubelet was sent, or when",
    "a new kubelet takes up the pods that run in the order in which they were made":
      "when it took each up: only those count that it names in the instant in which it has synced, and no line of the "
      + "world tells of an admission"
  }
}
