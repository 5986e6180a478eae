/** Source: kubernetes.io, "Pod Security Standards". Each row breaks one control of its level. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { type Fields, invalid, patch } from "#harness/generate/sessions/steps.ts"
import { later, pod } from "#properties/cases/api-server/objects.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import { counted } from "#properties/cases/objects.ts"

interface Breach {
  readonly spec?: Fields
  /** Fields of the container, and of its securityContext. */
  readonly main?: Fields
  readonly context?: Fields
}

const ofBaseline: ReadonlyArray<Breach> = [
  { spec: { hostNetwork: true } },
  { spec: { hostPID: true } },
  { spec: { hostIPC: true } },
  { spec: { volumes: [{ name: "host", hostPath: { path: "/" } }] } },
  { spec: { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "1" }] } } },
  { main: { ports: [{ containerPort: 80, hostPort: 80 }] } },
  { main: { livenessProbe: { httpGet: { host: "example.org", port: 80 } } } },
  { context: { privileged: true, allowPrivilegeEscalation: true } },
  { context: { capabilities: { drop: ["ALL"], add: ["SYS_ADMIN"] } } },
  { context: { appArmorProfile: { type: "Unconfined" } } },
  { context: { seLinuxOptions: { user: "root" } } },
  { context: { seLinuxOptions: { type: "spc_t" } } },
  { context: { seccompProfile: { type: "Unconfined" } } }
]

const ofRestricted: ReadonlyArray<Breach> = [
  { spec: { volumes: [{ name: "shared", nfs: { server: "example.org", path: "/" } }] } },
  { context: { allowPrivilegeEscalation: true } },
  { context: { runAsNonRoot: false } },
  { context: { runAsUser: 0 } },
  { context: { seccompProfile: null } },
  { context: { capabilities: {} } },
  { context: { capabilities: { drop: ["ALL"], add: ["CHOWN"] } } }
]

const restricted = {
  allowPrivilegeEscalation: false,
  runAsNonRoot: true,
  seccompProfile: { type: "RuntimeDefault" },
  capabilities: { drop: ["ALL"], add: ["NET_BIND_SERVICE"] }
}

const podWith = ({ context, main, spec }: Breach, index: number): SessionStep =>
  pod(`pod-${index}`, spec, { ...main, securityContext: { ...restricted, ...context } })

const levelOf = (mode: string, level: string, refused: ReadonlyArray<Breach>): Situation => {
  const breaches = [{}, ...ofBaseline, ...ofRestricted]
  const creations = breaches.map((breach, index) =>
    refused.includes(breach) ? invalid(podWith(breach, index)) : podWith(breach, index)
  )
  const labels = { [`pod-security.kubernetes.io/${mode}`]: level }
  return {
    name: `Pod Security has the level ${level} in the mode ${mode}`,
    given: [patch("namespaces", caseId, { metadata: { labels } }), ...creations.with(0, later(creations[0]!))],
    ends: counted("pods", breaches.length - refused.length)
  }
}

export const podSecurity: ReadonlyArray<Situation> = [
  levelOf("enforce", "baseline", ofBaseline),
  levelOf("enforce", "restricted", [...ofBaseline, ...ofRestricted]),
  levelOf("warn", "restricted", [])
]
