/** Converts between programs and a container's image and arguments. */
import { expect, it } from "vitest"
import {
  answerOf, containerOf, endOfCommand, isKnownImage, portsOf, programOf, type Program
} from "#model/objects/programs.ts"

it.each<Program>([
  { kind: "server" }, { kind: "server", stop_ms: 500 }, { kind: "job", run_ms: 5_000, exitCode: 137 },
  { kind: "crasher", run_ms: 10 }, { kind: "stubborn" },
  { kind: "server", ports: [80, 8443], ready_ms: 100, answer_ms: 5, sickAfter_ms: 1, sickFor_ms: 2, hangAfter_ms: 9 }
])("%o survives a round trip through its container", (program) => {
  expect(programOf(containerOf(program))).toEqual(program)
})
it("knows the usual names, with registry, tag and digest", () => {
  expect(programOf({ image: "nginx" })).toEqual({ kind: "server" })
  expect(programOf({ image: "registry.example/team/web:2@sha256:00" })).toEqual({ kind: "server" })
  expect(programOf({ image: "no-such-thing:1" })).toBeUndefined()
  expect(isKnownImage("missing/web:1")).toBe(false)
})
it("exits with code 2 on an unknown argument", () => {
  expect(programOf({ image: "web:1", args: ["--colour=red"] })).toEqual({ kind: "job", run_ms: 0, exitCode: 2 })
})
it("listens on the given ports, or on the default port of its kind", () => {
  expect(portsOf({ kind: "stubborn" })).toEqual([8080])
  expect(portsOf({ kind: "job" })).toEqual([])
  expect(portsOf({ kind: "job", ports: [81] })).toEqual([81])
})

const moody: Program =
  { kind: "server", ready_ms: 100, answer_ms: 5, sickAfter_ms: 200, sickFor_ms: 50, hangAfter_ms: 300 }
it.each([[99, 503], [100, 200], [199, 200], [200, 500], [249, 500], [250, 200], [299, 200], [300, undefined]])(
  "answers by its age: %i ms, %s", (age_ms, code) => {
    expect(answerOf(moody, "/", age_ms)?.code).toBe(code)
    expect(endOfCommand(moody, ["get", "/"], age_ms)?.exitCode).toBe(code && Number(code >= 400))
    expect(answerOf(moody, "", age_ms)).toEqual({ code: 0, after_ms: 0 })
  }
)
it("is alive before it is ready", () => {
  expect(answerOf(moody, "/livez", 0)).toEqual({ code: 200, after_ms: 5 })
})
it("runs only the commands that it knows", () => {
  expect(endOfCommand(moody, ["sleep", "3"], 0)).toEqual({ exitCode: 0, after_ms: 3000 })
  expect(endOfCommand(moody, ["cat", "/tmp/healthy"], 0)?.exitCode).toBe(127)
})
