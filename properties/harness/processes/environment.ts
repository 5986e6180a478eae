/** The environment of child processes, which must not lead a Kubernetes client to the user's own cluster. */
import { devNull } from "node:os"

/** client-go's in-cluster configuration and default server, and the connection settings of Helm and Terraform. */
const namesCluster = /^(KUBERNETES_(SERVICE_|PORT|MASTER$)|HELM_KUBE|KUBE_CONFIG_PATHS?$)/

/**
 * KUBECONFIG is always set, because a client falls back to ~/.kube/config without it. PLIMSOLL_CLOCK lets a binary that
 * was built for virtual time run as a plain one.
 */
export const childEnvironment = (kubeconfig: string = devNull): NodeJS.ProcessEnv => {
  const inherited = Object.entries(process.env).filter(([name]) => !namesCluster.test(name))
  return { ...Object.fromEntries(inherited), KUBECONFIG: kubeconfig, PLIMSOLL_CLOCK: "real" }
}
