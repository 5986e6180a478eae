import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"
import { programIn } from "#model/objects/programs/generic.ts"
import { predict } from "#model/objects/programs/shell.ts"

it.each([
  "exit 3",
  "echo 'a; exit 1' # exit 2",
  "false",
  "false; echo",
  "set -eu; false; echo",
  "set -e; false && exit 2; echo",
  "false || exit 4",
  "true || exit 1 && exit 5",
  "false; exit $?",
  "exit 257",
  "i=0; while [ $i -lt 3 ]; do i=$((i + 1)); done; exit $i",
  "for a in 1 2 3; do if [ $a = 2 ]; then break; fi; done; exit $a",
  'n=7; if [ -z "$n" ]; then exit 1; elif [ $(expr ${n} % 4) -eq 3 ]; then exit 6; else exit 2; fi',
  "until true; do exit 1; done",
  "exec false; exit 0"
])("predicts the exit code that sh gives to %s", (script) => {
  expect(predict(["sh", "-c", script])).toMatchObject({
    exitCode: spawnSync("sh", ["-c", script]).status,
    isPlain: true
  })
})

const programOf = (restartPolicy, fields) => {
  const container = { name: "main", image: "any", ...fields }
  return programIn([], { spec: { restartPolicy, containers: [container] } }, container)
}
const succeeds = { kind: "job", exitCode: 0, run_ms: 2_000 }

it.each([
  ["Never", "sleep $DELAY; exit 42", { kind: "job", exitCode: 42, run_ms: 7_000 }],
  ["Never", "migrate; exit 1", { kind: "job", exitCode: 1 }],
  ["Never", "while true; do echo; sleep 1; done", { kind: "stubborn", ports: [] }],
  ["Never", "install && while :; do if poll; then work; fi; done", { kind: "server" }],
  ["Never", "tail -f /dev/null", { kind: "stubborn" }],
  ["Never", "migrate || exit 1", succeeds],
  ["Never", "grep error log && exit 1", succeeds],
  ["Never", "if [ -f /done ]; then exit 0; fi; exit 1", succeeds],
  ["Never", "until nslookup db; do sleep 2; done", succeeds],
  ["Never", "while true; do ping db || break; sleep 2; done", succeeds],
  ["Never", "a=x; while [ $a ]; do a=$a$a; done; exit 1", succeeds],
  ["Never", "if then; exit 1", succeeds],
  ["Always", "echo started", succeeds],
  ["Always", "nginx; exit 1", { kind: "server", exitCode: 0 }],
  ["Always", "nginx & sleep infinity", { kind: "server" }],
  ["Always", "$SERVER", { kind: "server" }]
])("with restartPolicy %s: %s", (restartPolicy, script, expected) => {
  const fields = { command: ["/bin/sh", "-c", "--"], args: [script], env: [{ name: "DELAY", value: "7" }] }
  expect(programOf(restartPolicy, fields)).toMatchObject(expected)
})

it("leaves arguments to the entrypoint, and survives deep nesting", () => {
  expect(programOf("Always", { args: ["echo"] }).kind).toBe("server")
  const nested = `${"{ ".repeat(20_000)}true${"; }".repeat(20_000)}`
  expect(predict(["sh", "-c", nested]).isPlain).toBe(false)
  expect(predict(["sh", "-c", `exit $((1${"+1".repeat(50_000)}))`]).exitCode).toBeUndefined()
})
