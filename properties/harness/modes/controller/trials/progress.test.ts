import { expect, it } from "vitest"
import { isFurtherWithRefusals, progressOf } from "#harness/modes/controller/trials/progress.ts"

const child = { isCreated: true, isWritten: true, fields: new Map() }
const troubled = { isCreated: false, isWritten: true, fields: new Map([["status.conditions.Ready", "False"]]) }
const progressWith = (state, errors, rest = {}) => progressOf({ records: [{ state, errors, refusals: [] }], ...rest })

it("prefers a world that refuses only for more children, no trouble at all, or ids that the schema allows", () => {
  const answering = progressWith([troubled, troubled], ["ERROR"])
  const refusing = [progressWith([troubled], ["ERROR"]), progressWith([child], ["ERROR"]), progressWith([], [])]
  expect(refusing.map((progress) => isFurtherWithRefusals(progress, answering))).toEqual([false, true, true])
  expect(isFurtherWithRefusals(refusing[0], progressWith([child], [], { hasRefusedMadeUpId: true }))).toBe(true)
})
