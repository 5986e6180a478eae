/**
 * The ServiceAccount plugin: requires a pod's ServiceAccount to exist, and adds a volume for its token. Spec:
 * model/controllers/service-account.ts.
 *
 * Deviates: The suffix of the token volume's name is derived from the ServiceAccount instead of being random per pod,
 * so that pods of one template can share their container objects. The ServiceAccount plugin has no rules for mirror
 * pods or mountable secrets. The table of fields has the latter. (row generated-names) (row mirror-pod-defaults)
 * Source: kubernetes plugin/pkg/admission/serviceaccount/admission.go, v1.36.
 */
import { Effect } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import { suffixAlphabet, suffixLength } from "#impl/api-server/registry/metadata.ts"
import { ApiFailed, forbiddenTo } from "#impl/api-server/status.ts"
import { serviceAccountAttempts_max, serviceAccountRetry_min_ms } from "#model/limits/api-server.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import type { ServiceAccount } from "#model/objects/service-account.ts"

const defaultAccount = "default"
const tokenVolume = "kube-api-access"
const tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"
/** WarnOnlyBoundTokenExpirationSeconds: an hour and 7 seconds. */
const tokenLifetime_s = 3_607

type Volume = NonNullable<Pod["spec"]["volumes"]>[number]
const tokenSource: NonNullable<Volume["projected"]> = {
  defaultMode: 0o644,
  sources: [
    { serviceAccountToken: { path: "token", expirationSeconds: tokenLifetime_s } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
    { downwardAPI: { items: [{ path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } }] } }
  ]
}

/** A random-looking suffix that depends only on the text (FNV-1a). */
const suffixOf = (text: string): string => {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193) >>> 0
  let letters = ""
  for (let i = 0; i < suffixLength; i += 1) {
    letters += suffixAlphabet[hash % suffixAlphabet.length]!
    hash = Math.floor(hash / suffixAlphabet.length)
  }
  return letters
}

type Containers = ReadonlyArray<Container>
const withTokenMount = (containers: Containers, name: string): Containers => {
  const isMounted = ({ volumeMounts = [] }: Container): boolean =>
    volumeMounts.some(({ mountPath }) => mountPath === tokenPath)
  return containers.every(isMounted) ? containers : containers.map((one) => isMounted(one) ? one
    : { ...one, volumeMounts: [...(one.volumeMounts ?? []), { name, readOnly: true, mountPath: tokenPath }] })
}

/** Adds the token's volume, and mounts it in each container that has nothing at its path. */
const withToken = (spec: Pod["spec"], account: string): Pod["spec"] => {
  const { containers, initContainers, volumes = [] } = spec
  const existingVolume = volumes.find((one) => one.name.startsWith(`${tokenVolume}-`))
  const name = existingVolume?.name ?? `${tokenVolume}-${suffixOf(account)}`
  const mountedContainers = withTokenMount(containers, name)
  const mountedInit = initContainers === undefined ? undefined : withTokenMount(initContainers, name)
  if (mountedContainers === containers && mountedInit === initContainers) return spec
  return {
    ...spec, containers: mountedContainers, ...(mountedInit === undefined ? {} : { initContainers: mountedInit }),
    ...(existingVolume === undefined ? { volumes: [...volumes, { name, projected: tokenSource }] } : {})
  }
}

/** The admitted specs, by original spec and ServiceAccount. */
const admittedSpecs = new WeakMap<object, Map<string, Pod["spec"]>>()

const asAccount = (spec: Pod["spec"], account: ServiceAccount): Pod["spec"] => {
  const { automountServiceAccountToken = true, imagePullSecrets = [], metadata: { name, namespace } } = account
  const isMounted = spec.automountServiceAccountToken ?? automountServiceAccountToken
  const key = `${namespace}/${name}/${isMounted}/${imagePullSecrets.map((one) => one.name ?? "").join()}`
  const specByAccount = admittedSpecs.get(spec)
  const before = specByAccount?.get(key)
  if (before !== undefined) return before
  const namedSpec: Pod["spec"] = { ...spec, serviceAccountName: name, serviceAccount: name }
  const specWithPullSecrets = imagePullSecrets.length === 0 || (spec.imagePullSecrets ?? []).length > 0 ? namedSpec
    : { ...namedSpec, imagePullSecrets: imagePullSecrets.map((one) => ({ name: one.name ?? "" })) }
  const admittedSpec = isMounted ? withToken(specWithPullSecrets, `${namespace}/${name}`) : specWithPullSecrets
  if (specByAccount === undefined) admittedSpecs.set(spec, new Map([[key, admittedSpec]]))
  else specByAccount.set(key, admittedSpec)
  return admittedSpec
}

/**
 * Reads the ServiceAccount from the cache, or else from etcd. For "default" it retries, since a controller creates it.
 */
const find = (
  { cachers, draws, storage }: Base, namespace: string, name: string, deadline_ms: number
): Effect.Effect<ServiceAccount, ApiFailed> => Effect.suspend(() => {
  const cached = cachers.serviceaccounts.cache.get(keyFor("serviceaccounts", namespace, name))
  if (cached !== undefined) return Effect.succeed(cached as ServiceAccount)
  const wait_ms = serviceAccountRetry_min_ms * (1 + draws.unit("api-server/serviceAccount", `${namespace}/${name}`))
  const attempt = (attemptsRemaining: number): Effect.Effect<ServiceAccount, ApiFailed> =>
    storage.get("serviceaccounts", namespace, name, deadline_ms).pipe(
      Effect.map((account) => account as ServiceAccount),
      Effect.catchTag("ApiFailed", (failure) => attemptsRemaining > 1 && failure.status.reason === "NotFound"
        ? Effect.flatMap(Effect.sleep(wait_ms), () => attempt(attemptsRemaining - 1)) : Effect.fail(failure)))
  return attempt(name === defaultAccount ? serviceAccountAttempts_max : 1)
})

export const withServiceAccount = (
  base: Base, pod: Pod, deadline_ms: number
): Effect.Effect<Pod, ApiFailed> => {
  const { name, namespace } = pod.metadata
  const { serviceAccountName = "" } = pod.spec
  const accountName = serviceAccountName === "" ? defaultAccount : serviceAccountName
  return find(base, namespace, accountName, deadline_ms).pipe(
    Effect.mapError((failure) => new ApiFailed({ status: failure.status.reason !== "NotFound" ? failure.status
      : forbiddenTo("pods", name, `error looking up service account ${namespace}/${accountName}: `
        + `serviceaccount "${accountName}" not found`) })),
    Effect.map((account) => ({ ...pod, spec: asAccount(pod.spec, account) })))
}
