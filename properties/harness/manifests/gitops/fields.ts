/**
 * The fields and annotations of Flux, Argo CD and helmfile that Plimsoll knows. A release with any other is not
 * rendered, because ignoring it could change what is deployed. fields.test.ts compares the lists with the tools' CRDs.
 */
import type { ToolName } from "#harness/objects/marks.ts"

/** Each path is below `spec`. A list stands for its items, and `a.{b,c}` for `a.b` and `a.c`. */
export interface KnownFields {
  /** Plimsoll does what the tool does. */
  readonly understood: ReadonlyArray<string>
  /** These cannot affect what is deployed: intervals, credentials, history, retries. */
  readonly inert: ReadonlyArray<string>
  /** The release is checked, and the report lists what the field would also require. */
  readonly assumed?: Readonly<Record<string, string>>
  /** The release is not rendered. The text says what would render it. */
  readonly unsupported?: Readonly<Record<string, string>>
}

const byHand = "render it with its own tool, and give the result to -f"
const selector = "{annotationSelector,group,kind,labelSelector,name,namespace,version}"
const image = "{digest,name,newName,newTag}"
const reference = "{apiVersion,kind,name,namespace}"
const access = "{interval,provider,proxySecretRef,secretRef,serviceAccountName,timeout,verify}"

const ofFluxReleases = {
  serviceAccountName: "whether the ServiceAccount of a release may write its objects",
  healthCheckExprs: "the health of custom objects",
  "dependsOn.readyExpr": "the expressions that decide when a dependency is ready"
}

const kustomization: KnownFields = {
  understood: [
    "{components,deletionPolicy,force,ignoreMissingComponents,namePrefix,nameSuffix,path,prune,suspend}",
    "{targetNamespace,wait,decryption.provider,commonMetadata.{annotations,labels},dependsOn.{name,namespace}}",
    `{healthChecks,sourceRef}.${reference}`,
    `{images.${image},patches.{patch,target.${selector}},ignore.{paths,target.${selector}}}`,
    "kubeConfig.{configMapRef,secretRef}.name",
    "postBuild.{substitute,substituteStrategy,substituteFrom.{kind,name,optional}}"
  ],
  // A Kustomization is tried again after its timeout.
  inert: [
    "{buildMetadata,interval,retryInterval,timeout,validation}",
    "{decryption.{secretRef,serviceAccountName},kubeConfig.secretRef.key}"
  ],
  assumed: ofFluxReleases
}

const chartFields = "{chart,ignoreMissingValuesFiles,valuesFiles,version}"
const timeouts = "whether a release is ready within its timeout"

const helmRelease: KnownFields = {
  understood: [
    `{chart.spec.{${chartFields},sourceRef.${reference}},chartRef.${reference}}`,
    "{postRenderStrategy,releaseName,suspend,targetNamespace,values}",
    "{commonMetadata.{annotations,labels},dependsOn.{name,namespace},kubeConfig.{configMapRef,secretRef}.name}",
    "{install,upgrade}.{crds,disableHooks,disableWait,disableWaitForJobs,serverSideApply}",
    "{install.{createNamespace,disableSchemaValidation,skipCRDs},upgrade.force}",
    `postRenderers.kustomize.{images.${image},patches.{patch,target.${selector}}}`,
    "postRenderers.kustomize.{patchesJson6902,patchesStrategicMerge}",
    "valuesFrom.{kind,literal,name,optional,targetPath,valuesKey}"
  ],
  inert: [
    "{chart.{metadata,spec.{interval,reconcileStrategy,verify}},kubeConfig.secretRef.key}",
    "{driftDetection,interval,maxHistory,persistentClient,rollback,storageNamespace,uninstall,waitStrategy}",
    "{install,upgrade}.{disableOpenAPIValidation,disableTakeOwnership,remediation,strategy}",
    "{install.replace,upgrade.{chartNameChangeStrategy,cleanupOnFail,disableSchemaValidation}}",
    "test.{filters,ignoreFailures,timeout}"
  ],
  assumed: {
    ...ofFluxReleases,
    "{timeout,install.timeout,upgrade.timeout}": timeouts,
    "test.enable": "Helm's tests",
    "upgrade.preserveValues": "the values that a release keeps from its earlier revisions"
  }
}

const gitRepository: KnownFields = {
  understood: ["{ignore,sparseCheckout,suspend,url,ref.{branch,commit,name,semver,tag}}"],
  inert: [access, "{gitImplementation,recurseSubmodules}"],
  unsupported: { include: "assemble the repositories in one folder, and give it with --source NAME=PATH" }
}

/** The user gives the content of such a source, or Helm fetches it. */
const otherSource: KnownFields = {
  understood: ["{suspend,url,ref.{digest,semver,tag}}"],
  inert: [
    access,
    "{accessFrom,bucketName,certSecretRef,endpoint,ignore,insecure,layerSelector,passCredentials,prefix,region,sts}",
    "{type,ref.semverFilter}"
  ]
}

const helmChart: KnownFields = {
  understood: [chartFields, "{suspend,sourceRef.{apiVersion,kind,name}}"],
  inert: ["{interval,reconcileStrategy,verify}"]
}

const artifactGenerator: KnownFields = {
  understood: ["{artifacts.{name,copy.{exclude,from,strategy,to}},sources.{alias,kind,name,namespace}}"],
  inert: ["{artifacts.{originRevision,revision},commonMetadata}"],
  unsupported: { pathPattern: "give the folder of each artifact with --source NAME=PATH" }
}

const inArgoSources = (paths: string): string => `{source,sources,sourceHydrator.drySource}.${paths}`

const application: KnownFields = {
  understood: [
    "destination.{name,namespace,server}",
    "ignoreDifferences.{group,jqPathExpressions,jsonPointers,kind,managedFieldsManagers,name,namespace}",
    "syncPolicy.{automated.{enabled,prune},managedNamespaceMetadata.{annotations,labels},syncOptions}",
    inArgoSources("{chart,path,ref,repoURL,targetRevision}"),
    inArgoSources("directory.{exclude,include,recurse,jsonnet.{libs,{extVars,tlas}.{code,name,value}}}"),
    inArgoSources("helm.{apiVersions,ignoreMissingValueFiles,kubeVersion,namespace,releaseName,skipCrds}"),
    inArgoSources("helm.{skipSchemaValidation,valueFiles,values,valuesObject}"),
    inArgoSources("helm.{fileParameters.{name,path},parameters.{forceString,name,value}}"),
    inArgoSources("kustomize.{commonAnnotations,commonAnnotationsEnvsubst,commonLabels,components,images}"),
    inArgoSources("kustomize.{forceCommonAnnotations,forceCommonLabels,ignoreMissingComponents}"),
    inArgoSources("kustomize.{labelIncludeTemplates,labelWithoutSelector,namePrefix,nameSuffix,namespace}"),
    inArgoSources(`kustomize.{patches.{options,patch,path,target.${selector}},replicas.{count,name}}`)
  ],
  inert: [
    "{info,revisionHistoryLimit,sourceHydrator.{hydrateTo,syncSource}}",
    "syncPolicy.{retry,automated.{allowEmpty,selfHeal}}",
    inArgoSources("{name,tagPrefix,helm.{passCredentials,skipTests,version},kustomize.version}")
  ],
  assumed: { project: "whether the AppProject of an Application permits its sources and objects" },
  unsupported: {
    [inArgoSources("{plugin,directory.disableExtensionFilter,kustomize.{apiVersions,kubeVersion}}")]: byHand
  }
}

const generated = "write its Applications with argocd appset generate, and give them to -f"

/** The fields of one generator, at any depth. */
export const generatorFields: KnownFields = {
  understood: [
    "{clusters.{selector,template,values},list.{elements,elementsYaml,template},selector}",
    "git.{{directories,files}.{exclude,path},pathParamPrefix,repoURL,revision,template,values}",
    "{matrix.{generators,template},merge.{generators,mergeKeys,template}}"
  ],
  inert: ["git.requeueAfterSeconds"],
  unsupported: { "{clusterDecisionResource,clusters.flatList,plugin,pullRequest,scmProvider}": generated }
}

/** The fields of its template are checked in each Application. */
const applicationSet: KnownFields = {
  understood: [
    "{generators,goTemplate,goTemplateOptions,template,templatePatch,syncPolicy.preserveResourcesOnDeletion}"
  ],
  inert: ["{applyNestedSelectors,ignoreApplicationDifferences,preservedFields}"],
  assumed: {
    strategy: "the order in which an ApplicationSet updates its Applications",
    "syncPolicy.applicationsSync": "an ApplicationSet's policy against updating or deleting its Applications"
  }
}

/** With the `helmDefaults` that apply to it. Source: helmfile, pkg/state/state.go, ReleaseSpec and HelmSpec. */
const helmfileRelease: KnownFields = {
  understood: [
    "{apiVersions,args,chart,condition,directory,force,forceConflicts,installed,kubeContext,kubeVersion,name}",
    "{namespace,needs,repositories,serverSide,set,setString,skipCRDs,skipSchemaValidation,syncArgs,values,version}",
    "{createNamespace,wait,waitForJobs}",
    // helmfile renders a release with one of these itself, or has applied it.
    "{dependencies,forceNamespace,hooks,jsonPatches,postRenderer,postRendererArgs,secrets,strategicMergePatches}",
    "{transformers,inherit,valuesPathPrefix,{condition,installed,set,values,verify,wait}Template}"
  ],
  inert: [
    "{atomic,cascade,chartPath,cleanupOnFail,deleteTimeout,deleteWait,description,devel,diffArgs}",
    "{disableAutoDetectedKubeVersionForDiff,disableOpenAPIValidation,disableValidation,disableValidationOnInstall}",
    "{historyMax,insecureSkipTLSVerify,keyring,labels,missingFileHandler,missingFileHandlerConfig,plainHttp}",
    "{rollbackOnFailure,skipDeps,skipRefresh,suppressDiff,suppressOutputLineRegex,syncReleaseLabels,takeOwnership}",
    "{forceGoGetter,templateArgs,unitTests,verify,waitRetries}"
  ],
  unsupported: { "{adopt,enableDNS,env,recreatePods,trackMode,updateStrategy}": "pipe helmfile template to -f -" },
  assumed: { timeout: timeouts, reuseValues: "the values that a release keeps from its earlier revisions" }
}

export const fieldsByKind: Readonly<Record<string, KnownFields>> = {
  Kustomization: kustomization,
  HelmRelease: helmRelease,
  GitRepository: gitRepository,
  OCIRepository: otherSource,
  HelmRepository: otherSource,
  Bucket: otherSource,
  HelmChart: helmChart,
  ArtifactGenerator: artifactGenerator,
  Application: application,
  ApplicationSet: applicationSet,
  Release: helmfileRelease
}

const helmAnnotations = "{hook,hook-delete-policy,hook-weight,resource-policy,chart,created,hook-output-log-policy}"

/**
 * The names below each prefix that a tool reads. The first ones are in tools.ts and substitution.ts. The others, from
 * `chart`, `compare-options`, `decrypt` and `driftDetection` on, cannot affect what is deployed.
 */
export const annotationsByTool: Readonly<Partial<Record<ToolName, Readonly<Record<string, string>>>>> = {
  Helm: { "helm.sh/": helmAnnotations, "helm.toolkit.fluxcd.io/": "{driftDetection,name,namespace}" },
  "Argo CD": {
    "helm.sh/": helmAnnotations,
    "argocd.argoproj.io/":
      "{hook,hook-delete-policy,skip-reconcile,sync-options,sync-wave,compare-options,application-set-refresh," +
      "client-side-apply-migration-manager,deletion-approved,ignore-default-links,ignore-healthcheck," +
      "ignore-resource-updates,installation-id,instance,manifest-generate-paths,refresh,secret-type,tracking-id}"
  },
  Flux: { "kustomize.toolkit.fluxcd.io/": "{force,prune,reconcile,ssa,substitute,decrypt,checksum,name,namespace}" }
}

/** Argo CD's sync options. Those from `ClientSideApplyMigration` on change nothing in a run. */
export const syncOptionNames =
  "{ApplyOutOfSyncOnly,CreateNamespace,Delete,Force,Prune,Replace,RespectIgnoreDifferences,ServerSideApply,Validate," +
  "PruneLast,SkipDryRunOnMissingResource,ClientSideApplyMigration,FailOnSharedResource,PrunePropagationPolicy}"
