/**
 * service: keeps a cloud load balancer in front of the nodes for each Service, as long as its type is LoadBalancer.
 *
 * States: idle, balanced, unbalanced (initial: idle). A load balancer's are cloud-provider.balancer.
 * Time:   a failed sync is retried after 5 s, doubled after each failure up to 5 min.
 * Errors: a finalizer keeps a deleted Service until its load balancer is gone, even while the cloud returns errors.
 * Source: kubernetes.io, "Service: type LoadBalancer", "Garbage collecting load balancers"; cloud-provider
 *         controllers/service/controller.go, v0.36.
 * Deviates: The rules allow no finalizer for a terminating Service; Kubernetes tries to add one, which is refused.
 * No property sees this, because the refused write changes no object.
 * Deviates: A change of a Node's taints is due at once; Kubernetes applies it with the next change of the hosts.
 * No property sees this, because these rules only check the simulator, which does as Kubernetes does.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { toBeDeletedTaint } from "#model/limits/controllers/node-group.ts"
import { cleanupFinalizer, excludeLabel, name_max } from "#model/limits/controllers/service.ts"
import type { Balancer } from "#model/objects/cloud.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Service } from "#model/objects/service.ts"
import type { Specification, Work } from "#model/specification.ts"

export const isBalanced = ({ spec: { loadBalancerClass, type } }: Service): boolean =>
  type === "LoadBalancer" && loadBalancerClass === undefined

export const balancerOf = ({ metadata: { uid } }: Service): string => `a${uid.replaceAll("-", "")}`.slice(0, name_max)

/** The label is absent, or has a value that strconv.ParseBool reads as false. */
const notExcluded = [undefined, "0", "f", "F", "false", "False", "FALSE"]

/** Readiness is ignored: the load balancer runs its own health checks. */
export const isHost = ({ metadata: { deletionTimestamp, labels = {} }, spec: { taints = [] } }: Node): boolean =>
  deletionTimestamp === undefined &&
  notExcluded.includes(labels[excludeLabel]) &&
  !taints.some(({ key }) => key === toBeDeletedTaint)

export interface View {
  readonly service: Service
  readonly isRemoved: boolean
  readonly nodes: ReadonlyArray<Node>
  readonly balancer?: Balancer | "deleted" | undefined
}
export type Write =
  | { readonly type: "finalizer.added" }
  | { readonly type: "balancer.ensured"; readonly balancer: Omit<Balancer, "ip"> }
  | { readonly type: "status.written"; readonly ips: ReadonlyArray<string> }
  | { readonly type: "balancer.deleted"; readonly name: string }
  | { readonly type: "finalizer.removed" }

export const hasFinalizer = ({ metadata }: Service): boolean => metadata.finalizers?.includes(cleanupFinalizer) === true
export const ipsOf = ({ status }: Service): ReadonlyArray<string> =>
  (status.loadBalancer.ingress ?? []).map(({ ip = "" }) => ip)

const needsBalancer = ({ isRemoved, service }: View): boolean =>
  isBalanced(service) && !isRemoved && !hasDeletionTimestamp(service)

const portsOf = (ports: ReadonlyArray<{ readonly port: number; readonly nodePort?: number }> = []): string =>
  ports
    .flatMap(({ nodePort, port }) => (nodePort === undefined ? [] : `${port}:${nodePort}`))
    .toSorted()
    .join()

/** Describes how the load balancer differs from the one that the Service needs. */
const differenceOf = ({ nodes, service }: View, balancer: Omit<Balancer, "ip">): string | undefined => {
  const { externalTrafficPolicy, healthCheckNodePort, ports } = service.spec
  const hosts = nodes.filter(isHost).map(({ metadata }) => metadata.name)
  const fields = [
    ["name", balancer.name, balancerOf(service)],
    ["hosts", balancer.hosts.toSorted().join(), hosts.toSorted().join()],
    ["ports", portsOf(balancer.ports), portsOf(ports)],
    ["health check port", balancer.check, externalTrafficPolicy === "Local" ? healthCheckNodePort : undefined]
  ] as const
  const wrong = fields.find(([, found, expected]) => found !== expected)
  return wrong && `its load balancer has the ${wrong[0]} ${wrong[1]}, expected ${wrong[2]}`
}

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { isRemoved, service } = view
  const balancer = view.balancer === "deleted" ? undefined : view.balancer
  if (!needsBalancer(view)) {
    if (balancer !== undefined) {
      return [{ name: "deletion", write: "balancer.deleted", detail: "it needs no load balancer, but still has one" }]
    }
    const detail = "it keeps the finalizer of a load balancer"
    return !isRemoved && hasFinalizer(service) ? [{ name: "release", write: "finalizer.removed", detail }] : []
  }
  const detail = balancer === undefined ? "it has no load balancer" : differenceOf(view, balancer)
  if (detail !== undefined) return [{ name: "provision", write: "balancer.ensured", detail }]
  if (equal(ipsOf(service), [balancer!.ip])) return []
  return [{ name: "status", write: "status.written", detail: `its status lacks the IP ${balancer!.ip}` }]
}

const isDeleted = { requires: `balancer is "deleted"`, holds: ({ balancer }: View) => balancer === "deleted" }

const chart = decisionChart<View, Write>({
  view: {
    service: "The Service in the informer cache, with the finalizer if this sync has added it.",
    isRemoved: "True if the Service no longer exists. service is then its last state.",
    nodes: "The Nodes in the informer cache.",
    balancer: `The Service's load balancer as the cloud last returned it in this sync: its name, ip, hosts, ports and
      health check port (check). "deleted" once the cloud has confirmed that there is none. Absent before a response.`
  },
  writes: {
    "finalizer.added": `Patches the finalizer ${cleanupFinalizer} into the Service.`,
    "balancer.ensured": "Asks the cloud to create the load balancer event.balancer, or to update it.",
    "status.written": "Writes event.ips as the addresses in status.loadBalancer.ingress.",
    "balancer.deleted": "Asks the cloud to delete the load balancer with event.name.",
    "finalizer.removed": "Patches that finalizer out of the Service."
  },
  work: {
    provision: "While the Service needs a load balancer, and has none or another one than it needs.",
    status: "While it has the load balancer that it needs, and its status has other addresses than that one's ip.",
    deletion: "While the Service needs no load balancer, and has one.",
    release: "While the Service exists, neither needs nor has a load balancer, and has the finalizer."
  },
  terms: {
    "needs a load balancer": `The Service exists, has no deletionTimestamp and no spec.loadBalancerClass, and its type
      is LoadBalancer.`,
    "the name": `"a" and the Service's uid without its hyphens, cut to ${name_max} characters.`,
    host: `A Node without a deletionTimestamp and without the taint ${toBeDeletedTaint}, whose label ${excludeLabel} is
      absent or false. It need not be ready.`
  },
  states: {
    balanced: {
      when: { requires: "the Service needs a load balancer", holds: needsBalancer },
      description: "The sync adds the finalizer, then ensures the load balancer, and then publishes its address.",
      allows: {
        "finalizer.added": {},
        "balancer.ensured": {
          ensuresBalancer: {
            hasFinalizer: { requires: "service has the finalizer", holds: ({ service }) => hasFinalizer(service) },
            matchesService: {
              requires: `event.balancer has the name, every host, the port and the nodePort of each port that has a
                nodePort, and spec.healthCheckNodePort as check exactly if spec.externalTrafficPolicy is Local`,
              holds: (view, { balancer }) => differenceOf(view, balancer) === undefined
            }
          }
        },
        "status.written": {
          publishesAddress: {
            hasAddress: {
              requires: "event.ips has only the ip of balancer",
              holds: ({ balancer }, { ips }) => typeof balancer === "object" && equal(ips, [balancer.ip])
            }
          }
        }
      }
    },
    unbalanced: {
      description: "The sync deletes the load balancer, and only then removes the finalizer and the address.",
      allows: {
        "balancer.deleted": {
          deletesOwnBalancer: {
            isOwn: {
              requires: "event.name is the name",
              holds: ({ service }, { name }) => name === balancerOf(service)
            }
          }
        },
        "finalizer.removed": { releasesService: { isDeleted } },
        "status.written": {
          clearsAddress: {
            isDeleted,
            isEmpty: { requires: "event.ips is empty", holds: (_, { ips }) => ips.length === 0 }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
