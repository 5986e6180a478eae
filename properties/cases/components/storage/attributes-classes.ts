/** The cases of the controller that protects VolumeAttributesClasses. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { classProtection } from "#model/objects/volume-constants.ts"
import { after, create, named, patch, released, remove } from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation, type Suite } from "#properties/cases/case.ts"
import { ofAbsentDriver, volumeWith } from "#properties/cases/components/storage/bindings.ts"
import { claim, claims, common, volumes } from "#properties/cases/components/storage/objects.ts"
import { counted, own, patchStatus, removeByForce } from "#properties/cases/objects.ts"
import { checking } from "#properties/cases/requirements.ts"

const classes = "volumeattributesclasses"
const name = own("gold")
const gold = create(classes, named(name, { driverName: ofAbsentDriver.csi.driver, parameters: { iops: "500" } }))
const deleteClass = after(2_000, remove(classes, name))
const isProtected = counted(classes, 1, { metadata: { finalizers: [classProtection] } })
const isGone = counted(classes, 0)
const isKept = { lasts_ms: 10_000, needsNoWork: true, ends: isProtected } as const

const ofClass = { volumeAttributesClassName: name }
const claimOfClass = claim("", ofClass)
const volumeOfClass = volumeWith({ ...ofAbsentDriver, ...ofClass })
const keptByClaim = [gold, claimOfClass, deleteClass]
const keptByVolume = [gold, volumeOfClass, deleteClass]
const modifyingTo = (target: string | null): SessionStep =>
  patchStatus(claims, "data", {
    modifyVolumeStatus: target === null ? null : { status: "Pending", targetVolumeAttributesClassName: target }
  })
/** The binder clears the current class of a PVC that has no volume, and replaces it when it binds the PVC. */
const withCurrentClass = [
  volumeWith({}),
  after(2_000, claim(caseId, { volumeName: own("volume") })),
  after(5_000, patchStatus(claims, "data", { currentVolumeAttributesClassName: name }))
]

const users: ReadonlyArray<Situation> = [
  ...checking(
    ["vac.protect/claim"],
    Object.entries({
      requested: [claimOfClass],
      current: withCurrentClass,
      target: [claim(""), modifyingTo(name)]
    }).map(([role, steps]) => ({
      name: `The ${role} class of a PVC is deleted`,
      given: [gold, ...steps],
      when: [deleteClass],
      ...isKept
    }))
  ),
  {
    name: "The class of a volume is deleted",
    checks: ["vac.protect/volume"],
    given: [gold, volumeOfClass],
    when: [deleteClass],
    ...isKept
  }
]

const ofClasses: ReadonlyArray<Situation> = [
  { name: "A class is added", checks: ["vac.protect/add"], given: [], when: [gold], ...isKept },
  {
    name: "A class loses its finalizer",
    checks: ["vac.sync/class", "vac.protect/add"],
    given: [gold],
    when: [patch(classes, name, released)],
    ends: isProtected
  },
  {
    name: "An unused class is deleted",
    checks: ["vac.sync/class", "vac.protect/release"],
    given: [gold],
    when: [remove(classes, name)],
    writes: [{ verb: "update", resource: classes, name, does: "releases a class" }],
    ends: isGone
  },
  {
    name: "A terminating class is replaced by a namesake",
    checks: ["vac.protect/add"],
    given: keptByClaim,
    when: [patch(classes, name, released), gold],
    ...isKept
  }
]

const releases: ReadonlyArray<Situation> = checking(
  ["vac.sync/user", "vac.protect/release"],
  Object.entries({
    "The last PVC of a terminating class is deleted": [keptByClaim, [remove(claims, "data")]],
    "The last PVC of a terminating class no longer has it as its target": [
      [gold, claim(""), modifyingTo(name), deleteClass],
      [modifyingTo(null)]
    ],
    "The last PVC of a terminating class is replaced by a namesake without it": [
      keptByClaim,
      [...removeByForce(claims, "data"), claim("")]
    ],
    "The last volume of a terminating class is deleted": [keptByVolume, [remove(volumes, own("volume"))]],
    "The last volume of a terminating class gets another": [
      keptByVolume,
      [patch(volumes, own("volume"), { spec: { volumeAttributesClassName: own("silver") } })]
    ],
    "The last volume of a terminating class is replaced by a namesake without it": [
      keptByVolume,
      [...removeByForce(volumes, own("volume")), volumeWith({})]
    ]
  } as const).map(([says, [given, when]]) => ({
    name: says,
    given,
    when,
    ends: isGone,
    ...(says.endsWith("is deleted") && { defects: { "expired-watches": "attributes-class-kept" } })
  }))
)

const newUsers: ReadonlyArray<Situation> = [
  {
    name: "A PVC is added for a terminating class, whose volume is then deleted",
    checks: ["vac.protect/claim"],
    given: keptByVolume,
    when: [claimOfClass, after(8_000, remove(volumes, own("volume")))],
    ...isKept
  },
  {
    name: "A volume is added for a terminating class, whose PVC is then deleted",
    checks: ["vac.protect/volume"],
    given: keptByClaim,
    when: [volumeOfClass, after(8_000, remove(claims, "data"))],
    ...isKept
  }
]

export const classProtectionSuite: Suite = {
  ...common,
  component: "volumeattributesclass-protection-controller",
  prefix: "vac",
  subject: classes,
  cluster: { ...common.cluster, resources: [classes] },
  groups: { users, watches: [...ofClasses, ...releases, ...newUsers] }
}
