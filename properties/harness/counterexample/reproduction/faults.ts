/** A script cannot inject a fault into a real cluster. It pauses, and says what to do. */
import type { Fault } from "#model/events/faults.ts"
import { injectedText } from "#harness/run/script/fault-text.ts"
import { shellWord } from "#harness/shell-word.ts"
import { controlPlaneContainer, type Setting } from "#harness/counterexample/reproduction/setting.ts"

/** For kind, where a node is a container. NODE stands for its name. */
interface Instructions {
  readonly says?: string
  readonly begin?: string | undefined
  readonly end?: string | undefined
}

const killAll = "docker exec NODE sh -c 'crictl ps -q | xargs crictl stop -t 0'"
const staticPods: Readonly<Record<string, string>> = {
  "api-server": "kube-apiserver",
  "controller-manager": "kube-controller-manager",
  etcd: "etcd",
  scheduler: "kube-scheduler"
}

const signalled = (process: string, signal: string): string | undefined => {
  const [component = ""] = process.split("/")
  const program = ["kubelet", "kube-proxy"].includes(component) ? component : staticPods[component]
  // The kernel keeps 15 characters of a program's name.
  return program && `docker exec NODE pkill -${signal} -x ${program.slice(0, 15)}`
}

const instructionsFor = (fault: Fault): Instructions => {
  switch (fault.type) {
    case "machine.powerLoss":
      return { begin: "docker kill NODE", end: "docker start NODE" }
    case "machine.switchOff":
      return { begin: "docker stop NODE", end: "docker start NODE" }
    case "machine.reboot":
      return { begin: "docker restart NODE" }
    case "containers.kill":
      return { says: `all containers on ${fault.machine} are killed`, begin: killAll }
    case "registry.fail":
      return { says: "the image registry is down" }
    case "process.crash":
      return { begin: signalled(fault.process, "KILL") }
    case "process.restart":
      return { begin: signalled(fault.process, "TERM") }
    case "process.pause":
      return { begin: signalled(fault.process, "STOP"), end: signalled(fault.process, "CONT") }
    case "network.partition":
      if (!fault.to.includes("user")) return {}
      return {
        says: `${fault.from.join(", ")} is cut off from the network`,
        begin: "docker network disconnect kind NODE",
        end: "docker network connect kind NODE"
      }
    default:
      return {}
  }
}

const machineOf = (fault: Fault): string => {
  if ("machine" in fault) return fault.machine ?? ""
  if (fault.type === "network.partition") return fault.from[0] ?? ""
  return "process" in fault ? (fault.process?.split("/")[1] ?? "") : ""
}

/** The pause at the beginning or the end of the fault. */
export const faultPause = (fault: Fault, moment: "begin" | "end", setting: Setting, seq: number): string => {
  const { says = injectedText(fault), [moment]: command } = instructionsFor(fault)
  // A process of the control plane has a number in the place of its machine.
  const isStaticPod = "process" in fault && (fault.process?.split("/")[0] ?? "") in staticPods
  const node = isStaticPod ? controlPlaneContainer : setting.containerOf(machineOf(fault), seq)
  const sentence = `${moment === "begin" ? "Cause" : "End"} this fault: ${says}.`
  const onKind =
    command === undefined || node === undefined ? [] : [`On kind: ${command}`.split("NODE").map(shellWord).join(node)]
  return ["pause", shellWord(sentence), ...onKind].join(" ")
}
