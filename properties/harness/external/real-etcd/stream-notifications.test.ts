import { expect, it } from "vitest"
import { StreamNotifications } from "#harness/external/real-etcd/stream-notifications.ts"

/** One progress request lies between the requests of the watches 1 and 2, which are confirmed at revision 5. */
const stream = (): StreamNotifications => {
  const notifications = new StreamNotifications()
  notifications.watchRequested(1)
  notifications.progressRequested()
  for (const id of [2, 3]) notifications.watchRequested(id)
  for (const id of [1, 2]) notifications.confirmed(id, 5)
  return notifications
}
const ordinary = [{ id: 1 }, { id: 2 }]

it("only the answer to an earlier request may predate a watch, and a watch that is not confirmed gets none", () => {
  const notifications = stream()
  expect(notifications.receiversOf(5)).toEqual([{ id: 1 }, { id: 2, mayPredateWatch: true }])
  expect(notifications.receiversOf(5)).toEqual(ordinary)
})

it("a notification of a later revision, or after the watch's first event, does not predate it", () => {
  expect(stream().receiversOf(6)).toEqual(ordinary)
  const notifications = stream()
  notifications.responded(2)
  expect(notifications.receiversOf(5)).toEqual(ordinary)
})
