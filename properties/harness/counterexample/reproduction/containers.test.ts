import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"
import { programIn } from "#model/objects/programs/generic.ts"
import { StandInImages } from "#harness/counterexample/reproduction/containers.ts"

const podWith = (annotations, restartPolicy, fields = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web", annotations },
  spec: { restartPolicy, containers: [{ name: "main", image: "web:1", ...fields }] }
})
const programOf = (pod) => programIn([], pod, pod.spec.containers[0])

it.each([
  podWith({}, "Always"),
  podWith({}, "Never"),
  podWith({ "plimsoll/shutdown": "20s", "plimsoll/startup": "9s" }, "Always", {
    readinessProbe: { httpGet: { port: 80, path: "/ready" } }
  }),
  podWith({ "plimsoll/exit-code": "3" }, "OnFailure")
])("a stand-in has the same program in the simulator (%#)", (pod) => {
  const standIn = new StandInImages([], true).inObject(pod)
  expect(standIn.spec.containers[0].image).toBe("busybox:1.37")
  expect(programOf(standIn)).toEqual(programOf(pod))
})

it("a stand-in exits with the program's code", () => {
  const pod = podWith({ "plimsoll/exit-code": "3", "plimsoll/run-time": "1s" }, "Never")
  const { command, env } = new StandInImages([], true).inObject(pod).spec.containers[0]
  expect(spawnSync(command[0], command.slice(1), { env: { ...process.env, PROGRAM: env[0].value } }).status).toBe(3)
})

it("a stand-in needs neither root, a writable root file system nor a program of the image", () => {
  const pod = podWith({}, "Always", {
    command: ["/app/migrate"],
    securityContext: { runAsNonRoot: true, readOnlyRootFilesystem: true },
    livenessProbe: { httpGet: { port: 8080 } },
    readinessProbe: { exec: { command: ["/app/check"] } },
    lifecycle: { preStop: { exec: { command: ["/bin/bash", "-c", "sleep 5"] } } }
  })
  const [container] = new StandInImages([], true).inObject(pod).spec.containers
  expect(JSON.stringify(container)).not.toMatch(/\/app|\/tmp|bash/)
  expect(container.securityContext).toEqual({ runAsNonRoot: true, readOnlyRootFilesystem: true, runAsUser: 65_534 })
  expect(container.lifecycle.preStop.exec.command).toEqual(["sh", "-c", "sleep 5"])
})

it("a command that BusyBox can run stays, and a stand-in names what it lacks", () => {
  const images = new StandInImages([], true)
  const pod = podWith({ "plimsoll/memory": "1Gi" }, "Always", { command: ["sleep", "30"] })
  expect(images.inObject(pod).spec.containers[0].command).toEqual(["sleep", "30"])
  expect([...images.differences]).toEqual(["the stand-in for web:1 does not use its memory"])
})

it("keeps a user's image, a change of an invented one, and a missing one that nobody can publish", () => {
  const images = new StandInImages([], false)
  expect(["nginx:1", "example.com/web:1", "example.com/web:2"].map((image) => images.imageFor(image))).toEqual([
    "nginx:1",
    "busybox:1.37",
    "busybox:1.36"
  ])
  expect(images.imageFor("missing/web:1")).toMatch(/^missing\/web:1@sha256:0{64}$/)
})
