/** The variables that Argo CD expands in a source. Source: reposerver/repository/repository.go, newEnv. */
import { textAt } from "#harness/manifests/gitops/release.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"

/** The address of the cluster in which Argo CD runs. */
export const ownServer = "https://kubernetes.default.svc"

/** A constant, so that a commit alone changes no release. */
const revisionStandIn = "abcdef0123456789abcdef0123456789abcdef01"

/** Expands $NAME and ${NAME}, as Go's os.Expand does. An unknown name is empty, and $$ is a dollar sign. */
export const expansionFor = (source: unknown, { object }: Manifest): ((text: unknown) => string) => {
  const variables = new Map([
    ["$", "$"],
    ["ARGOCD_APP_NAME", object.metadata.name],
    ["ARGOCD_APP_NAMESPACE", textAt(object, "spec.destination.namespace")],
    ["ARGOCD_APP_PROJECT_NAME", textAt(object, "spec.project")],
    ["ARGOCD_APP_REVISION", revisionStandIn],
    ["ARGOCD_APP_REVISION_SHORT", revisionStandIn.slice(0, 7)],
    ["ARGOCD_APP_REVISION_SHORT_8", revisionStandIn.slice(0, 8)],
    ["ARGOCD_APP_SOURCE_REPO_URL", textAt(source, "repoURL")],
    ["ARGOCD_APP_SOURCE_PATH", textAt(source, "path")],
    ["ARGOCD_APP_SOURCE_TARGET_REVISION", textAt(source, "targetRevision")]
  ])
  return (text) =>
    String(text ?? "").replace(
      /\$(?:\{([^}]*)\}|([*#$@!?\d-]|\w+))/g,
      (_, braced?: string, plain?: string) => variables.get(braced ?? plain!) ?? ""
    )
}
