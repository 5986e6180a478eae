/** Probes and hooks that the API server rejects, with the fields that it names. */
import { expect, it } from "vitest"
import type { GivenContainer } from "#model/objects/pod.ts"
import { defaultPodSpec } from "#model/objects/pod/defaults.ts"
import { validateHandlers } from "#model/objects/pod/handlers.ts"

const httpGet = { port: 8080 }
const complaints = (given: Partial<GivenContainer>): ReadonlyArray<string> => {
  const { containers } = defaultPodSpec({ containers: [{ name: "main", image: "web:1", ...given }] })
  return validateHandlers(containers[0]!, 30, "c").map(({ field }) => field)
}

it.each<[Partial<GivenContainer>, ReadonlyArray<string>]>([
  [{ livenessProbe: { httpGet, terminationGracePeriodSeconds: 5 }, readinessProbe: { httpGet, successThreshold: 3 } },
    []],
  [{ startupProbe: { exec: { command: ["get", "/"] } }, lifecycle: { preStop: { sleep: { seconds: 30 } } } }, []],
  [{ livenessProbe: {} }, ["c.livenessProbe"]],
  [{ livenessProbe: { httpGet, successThreshold: 2 } }, ["c.livenessProbe.successThreshold"]],
  [{ livenessProbe: { httpGet, periodSeconds: -1 } }, ["c.livenessProbe.periodSeconds"]],
  [{ livenessProbe: { tcpSocket: { port: 0 } } }, ["c.livenessProbe.tcpSocket.port"]],
  [{ livenessProbe: { httpGet: { port: "no--name" } } }, ["c.livenessProbe.httpGet.port"]],
  [{ livenessProbe: { exec: {}, httpGet } }, ["c.livenessProbe.exec.command", "c.livenessProbe.httpGet"]],
  [{ startupProbe: { httpGet, terminationGracePeriodSeconds: 0 } }, ["c.startupProbe.terminationGracePeriodSeconds"]],
  [{ readinessProbe: { httpGet, terminationGracePeriodSeconds: 5 } },
    ["c.readinessProbe.terminationGracePeriodSeconds"]],
  [{ lifecycle: { preStop: { sleep: { seconds: 31 } } } }, ["c.lifecycle.preStop.sleep"]],
  [{ lifecycle: { postStart: {} } }, ["c.lifecycle.postStart"]]
])("%j", (given, fields) => {
  expect(complaints(given)).toEqual(fields)
})
