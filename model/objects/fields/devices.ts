/** The fields of Dynamic Resource Allocation. Those that were stable in 1.34 are modelled, for the slices of a node. */
import {
  each,
  type Gap,
  gateIsOff,
  modelled,
  noEffect,
  notModelled,
  type Row,
  type Table
} from "#model/objects/fields/row.ts"

const scheduler = modelled("scheduler")
const forDriver = noEffect(
  "The API server validates its form. Then only the driver reads it, and is assumed to accept it"
)

/** The scheduler may give the devices that such a field frees or takes to any other pod. */
const lacking = (says: string, rest: Partial<Gap> = {}): Row =>
  notModelled({
    decides: "scheduling",
    says,
    unspecifiedFor: ["scheduler"],
    affectsOthers: true,
    when: Boolean,
    ...rest
  })

const withoutNode = lacking("Only the devices of a ResourceSlice with a nodeName are allocated", { isStricter: true })
const partitions = lacking("Devices consume no shared counters")
const shares = lacking("A device is allocated whole, whatever capacity a request names", { isStricter: true })

export const deviceFields: Table = {
  DeviceClassSpec: {
    config: forDriver,
    selectors: scheduler,
    extendedResourceName: lacking("The devices of a DeviceClass do not count as an extended resource", {
      isStricter: true,
      unspecifiedFor: ["scheduler", "kubelet"]
    })
  },
  ResourceClaimSpec: { devices: modelled("scheduler", "resource-claim") },
  DeviceClaim: { ...each("constraints requests", scheduler), config: forDriver },
  DeviceConstraint: {
    ...each("matchAttribute requests", scheduler),
    distinctAttribute: lacking("A constraint with distinctAttribute is ignored")
  },
  DeviceRequest: {
    ...each("exactly name", scheduler),
    firstAvailable: lacking("A request with firstAvailable needs no device")
  },
  ExactDeviceRequest: {
    ...each("allocationMode count deviceClassName selectors", scheduler),
    adminAccess: lacking("A request with adminAccess needs no device"),
    capacity: shares,
    tolerations: noEffect("The field applies only to a device's taints, which have a row")
  },
  ResourceSliceSpec: {
    ...each("devices driver nodeName pool", scheduler),
    ...each("allNodes nodeSelector perDeviceNodeSelection", withoutNode),
    sharedCounters: partitions
  },
  Device: {
    ...each("attributes capacity name", scheduler),
    ...each(
      "allNodes nodeName nodeSelector bindsToNode",
      noEffect("The field applies only to a slice without a nodeName")
    ),
    ...each("bindingConditions bindingFailureConditions", lacking("A binding waits for no condition of a device")),
    allowMultipleAllocations: shares,
    consumesCounters: partitions,
    nodeAllocatableResourceMappings: gateIsOff,
    taints: lacking("The taints of a device are ignored")
  }
}
