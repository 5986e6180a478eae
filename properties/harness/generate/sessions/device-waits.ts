/**
 * A session in which pods wait for each kind of object that their devices need, in turn. Random changes rarely make
 * one object the last obstacle of a pod, and the next change hides a lost wake-up. The session has its own driver, so
 * that no other session takes its devices.
 */
import * as fc from "fast-check"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { logUniform } from "#harness/generate/numbers.ts"
import { createClaimTemplate, createDeviceClaim, createDeviceClass } from "#harness/generate/sessions/device-objects.ts"
import {
  after,
  container,
  create,
  createPod,
  named,
  podSpecWith,
  remove,
  removeAll,
  type Sessions,
  type Steps
} from "#harness/generate/sessions/steps.ts"

/** The class, the slice, the shared claim and one of the two templates have this name. */
const name = "nic"
const driver = "nic.plimsoll.test"
const oneDevice = { requests: [{ name, exactly: { deviceClassName: name } }] }

/** Longer than the deadlines of the controller and of the scheduler. */
const quiet_ms = 25_000

const createTemplate = (template: string): SessionStep =>
  createClaimTemplate(template, oneDevice, { labels: { template } })

const neededOn = (nodeName: string): Steps => {
  const devices = [0, 1, 2, 3].map((index) => ({ name: `nic-${index}` }))
  const pool = { name: nodeName, generation: 1, resourceSliceCount: 1 }
  return [
    createDeviceClass(name, `device.driver == "${driver}"`),
    create("resourceslices", named(name, { spec: { driver, nodeName, pool, devices } })),
    createDeviceClaim(name, oneDevice),
    createTemplate(name)
  ]
}

const shared = { name: "shared", resourceClaimName: name }
const generated = [name, "spare"].map((template) => ({ name: template, resourceClaimTemplateName: template }))
/** Only one node has the devices, and the run may cordon it. */
const tolerations = [{ operator: "Exists", effect: "NoSchedule" }]
const server = podSpecWith({ tolerations, resourceClaims: [shared, ...generated] })
const job = podSpecWith(
  { restartPolicy: "Never", tolerations, resourceClaims: [shared] },
  container({}, { kind: "job", run_ms: 15_000, exitCode: 0 })
)

/** The object is missing when the pods are created. A generated claim may be deleted before the object returns. */
const waitFor = (creation: SessionStep, needed: Steps): fc.Arbitrary<Steps> => {
  const { resource } = creation.request
  const choices = fc.record({
    meanwhile: fc.constantFrom<Steps>([], [removeAll("resourceclaims", { labelSelector: "template=spare" })]),
    pause_ms: logUniform(100, 4_000),
    gracePeriodSeconds: fc.nat(1)
  })
  return choices.map(({ gracePeriodSeconds, meanwhile, pause_ms }) => [
    // Another operation of the run may have deleted any of them.
    createTemplate("spare"),
    ...needed,
    after(3_000, remove(resource, name)),
    ...[server, job].map((spec, index) =>
      createPod(`awaits-${resource}-${index}`, spec, { labels: { awaits: resource } })
    ),
    ...meanwhile.map((step) => after(pause_ms, step)),
    after(pause_ms, creation),
    after(quiet_ms, removeAll("pods", { labelSelector: "awaits", gracePeriodSeconds }))
  ])
}

export const deviceWaitSession: Sessions[string] = ({ topology }) =>
  fc
    .constantFrom(...topology.workers.map((worker) => neededOn(worker.name)))
    .chain((needed) => fc.shuffledSubarray([...needed], { minLength: needed.length }))
    .chain((needed) => fc.tuple(...needed.map((creation) => waitFor(creation, needed))))
    .map((waits) => waits.flat())
