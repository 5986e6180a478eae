import { expect, it } from "vitest"
import { ControllerLog } from "#harness/modes/controller/trials/log.ts"

const repeated = (attempt) => `ERROR attempt ${attempt}: the volume of shop/corner cannot shrink`
const rare = "ERROR shop/corner has no sign"
const afterGuess = "ERROR cannot parse the output of the command in shop/corner"

const logOf = (...lines) => {
  const log = new ControllerLog({ now_ms: () => 0 })
  for (const line of lines) log.add(line, line === afterGuess)
  return log
}

it("ends with the controller's most repeated error, and omits those that a made-up answer caused", () => {
  const log = logOf(repeated(1), repeated(2), rare, afterGuess, afterGuess, afterGuess)
  expect(log.tellingErrors).toEqual([rare, repeated(2)])
})

it("keeps an error that also occurs without a made-up answer", () => {
  const log = logOf(rare, afterGuess)
  log.add(afterGuess, false)
  expect(log.tellingErrors).toEqual([rare, afterGuess])
})

it("shows the errors after a made-up answer if the step has no others", () => {
  const log = logOf(rare)
  log.beginStep()
  log.add(afterGuess, true)
  expect(log.tellingErrors).toEqual([afterGuess])
})

it.each([
  ['"nil map"', "runtime error: nil map"],
  ['&errors.errorString{s:"no size (in Gi)"}', "no size (in Gi)"]
])("quotes the text of the panic %s that client-go has observed", (value, message) => {
  expect(logOf(`E0101 runtime.go:78] Observed a panic: ${value} (${message})`).takePanic()).toEqual({ message })
})
