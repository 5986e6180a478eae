/**
 * etcd queues a progress notification for all watches of a stream in one channel, and the confirmation of a new watch
 * in another. If the confirmation is sent first, the client applies the notification to the new watch too, and after a
 * broken connection resumes that watch at the wrong revision. kube-apiserver has one watch on each stream.
 */
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

export const progressOvertaken: KnownDefect = {
  name: "progress-overtaken",
  says: "etcd notifies a new watch of progress that it has not made, if other watches share its stream",
  requires: "A progress request that preceded the watch's request may still have been unanswered",
  source: "etcd-io/etcd server/etcdserver/api/v3rpc/watch.go sendLoop",
  scenario: "examples/known-defects/progress-overtaken.input.json",
  isSimulated: false,
  components: ["etcd"],
  breaks: ["etcd.progress-notification-ordered", "etcd.progress-notification-resumable"],
  cause: ({ line }) => line?.event.type === "etcdWatch.progressed" && line.event.mayPredateWatch === true
}
