/** Each release renders as its tool would render it, or is named as not rendered. */
import { execFileSync } from "node:child_process"
import { writeFileSync } from "node:fs"
import { devNull } from "node:os"
import { describe, expect, it } from "vitest"
import { parseAllDocuments, stringify } from "yaml"
import { substituted } from "#harness/manifests/gitops/substitution.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"
import {
  application,
  chart,
  check,
  configMap,
  enterRepository,
  git,
  helmRelease,
  kustomization,
  read,
  repoURL,
  sourceRef,
  yaml
} from "#properties/testing/gitops.ts"
import { annotated, hookJob, manifest, service, workload } from "#properties/testing/manifest-check.ts"

const web = workload("web", { container: { image: "web" } })
const pinned = {
  "app/web.yaml": yaml(web),
  "app/kustomization.yaml":
    "{resources: [web.yaml], namePrefix: dev-, images: [{name: web, newName: shop/web, newTag: v1}]}"
}
const namesAndImages = ({ objects }) =>
  objects
    .filter(({ spec }) => spec?.template)
    .map(({ metadata, spec }) => `${metadata.name} ${spec.template.spec.containers[0].image}`)
const gitRepository = (name, spec) => manifest("source.toolkit.fluxcd.io/v1", "GitRepository", name, spec)
const containing = (...texts) => texts.map((text) => expect.stringContaining(text))
const readAlone = (files, ...declarations) => {
  enterRepository({ ...files, "cluster/all.yaml": yaml(...declarations) })
  return read("cluster")
}

describe("a Kustomization", () => {
  const patch = (path, value) => ({
    target: { kind: "Deployment" },
    patch: JSON.stringify([{ op: "add", path, value }])
  })
  const overlay = {
    "base/all.yaml": yaml(web, service("web")),
    "base/kustomization.yaml": "{resources: [all.yaml], configMapGenerator: [{name: map, literals: [a=b]}]}",
    "extra/kustomization.yaml":
      "{apiVersion: kustomize.config.k8s.io/v1alpha1, kind: Component, commonAnnotations: {a: b}}",
    "app/kustomization.yaml": JSON.stringify({
      resources: ["../base"],
      namespace: "own",
      nameSuffix: "-a",
      patches: [patch("/spec/replicas", 2)]
    })
  }
  const functions =
    "${A} ${B:=b} $${A} $$ $A ${A^^} ${A^} ${#A} ${A:1:2} ${A#*.} ${A##*.} ${A%.*} ${A%%.*} ${A/./-} ${A//./-}"

  it.each([
    [
      "images and a prefix",
      pinned,
      { images: [{ name: "web", newName: "other/web", newTag: "v2" }], namePrefix: "prod-" }
    ],
    [
      "a namespace, patches and components",
      overlay,
      {
        targetNamespace: "shop",
        nameSuffix: "-b",
        patches: [{ ...patch("/spec/replicas", 3), target: { name: "web", kind: "Deployment" } }],
        components: ["../extra", "../absent"],
        ignoreMissingComponents: true
      }
    ],
    ["no kustomization", { "app/a/b.yml": yaml(web), "app/.c/d.yaml": yaml(service("web")), "app/e.txt": "e" }, {}],
    [
      "variables",
      { "app/map.yaml": yaml(configMap("map", { text: functions })) },
      { postBuild: { substitute: { A: "ab.cd.ef" } } }
    ],
    ["common metadata", pinned, { commonMetadata: { labels: { app: "other" }, annotations: { a: "b" } } }]
  ])("with %s renders as flux build does", (_, files, spec) => {
    const declaration = kustomization("app", { interval: "1m", ...spec })
    const { objects, unrendered } = readAlone(files, declaration)
    const args = "build kustomization app -n default --dry-run --path app --kustomization-file cluster/all.yaml".split(
      " "
    )
    const built = parseAllDocuments(execFileSync("flux", [...args, "--kubeconfig", devNull], { encoding: "utf8" }))
    const essence = ({ metadata: { annotations = {}, labels = {}, ...metadata }, ...object }) => {
      const own = Object.entries(labels).filter(([key]) => !key.startsWith("kustomize.toolkit.fluxcd.io/"))
      return { ...object, metadata: { ...metadata, annotations, labels: Object.fromEntries(own) } }
    }
    const sorted = (all) => all.map(essence).toSorted((a, b) => a.kind.localeCompare(b.kind))
    expect(unrendered).toEqual([])
    expect(objects).not.toEqual([])
    expect(sorted(objects)).toEqual(sorted(built.map((document) => document.toJS()).filter(Boolean)))
  })

  // In the next two tests flux build 2.8 differs from kustomize-controller 1.9, whose source decides.
  it("keeps the name of an image whose tag it changes", () => {
    const declaration = kustomization("app", { images: [{ name: "web", newTag: "v2" }] })
    expect(namesAndImages(readAlone(pinned, declaration))).toEqual(["dev-web shop/web:v2"])
  })

  it("fails on a variable that is not set, and substitutes without variables if told to", () => {
    expect(() => substituted("${DB_HSOT}", { DB_HOST: "db" })).toThrow("the variable DB_HSOT is not set")
    const files = { "app/map.yaml": yaml(configMap("map", { tag: "${TAG:=v1}" })) }
    expect(readAlone(files, kustomization("app", { postBuild: {} })).data).toEqual({ "/map": { tag: "${TAG:=v1}" } })
    writeFileSync("cluster/all.yaml", yaml(kustomization("app", { postBuild: { substituteStrategy: "Always" } })))
    expect(read("cluster").data).toEqual({ "/map": { tag: "v1" } })
  })

  it("lacks the files that its source ignores, and fails on another file that is no manifest", () => {
    const files = {
      "app/a.yaml": yaml(configMap("a", {})),
      "app/b.yaml": yaml(configMap("b", {})),
      "app/values.yaml": "a: b"
    }
    expect(readAlone(files, kustomization("app")).unrendered).toEqual(
      containing("app/values.yaml, which is no manifest")
    )
    writeFileSync(".sourceignore", "/*\n!/app\nvalues.yaml\n/app/b.*")
    expect(Object.keys(read("cluster").data)).toEqual(["/a"])
  })

  it("reads the artifact that an ArtifactGenerator assembles", () => {
    const copy = [
      { from: "@repo/apps/base/**", to: "@artifact/", exclude: ["*.md"] },
      { from: "@repo/prod.yaml", to: "@artifact/map.yaml" }
    ]
    const generator = manifest("source.extensions.fluxcd.io/v1beta1", "ArtifactGenerator", "all", {
      sources: [{ alias: "repo", ...sourceRef }],
      artifacts: [{ name: "app", copy }]
    })
    const files = {
      "apps/base/map.yaml": yaml(configMap("map", { a: "base" })),
      "prod.yaml": yaml(configMap("map", { a: "prod" }))
    }
    const declaration = kustomization("app", { path: ".", sourceRef: { kind: "ExternalArtifact", name: "app" } })
    expect(readAlone(files, generator, declaration).data).toEqual({ "/map": { a: "prod" } })
  })
})

describe("a HelmRelease", () => {
  const local = (spec, ofChart) =>
    helmRelease("web", { chart: { spec: { chart: "charts/shop", sourceRef, ...ofChart } }, ...spec })

  it("has its valuesFiles in place of the chart's values", () => {
    const { data } = readAlone({ ...chart, "prod.yaml": "a: file" }, local({}, { valuesFiles: ["prod.yaml"] }))
    expect(data).toEqual({ "default/web": { a: "file" } })
  })

  it("takes the quotes off a value with a target path, which wins only inside an inline mapping", () => {
    const from = (targetPath) => ({ kind: "ConfigMap", name: "v", valuesKey: "tag", targetPath })
    const release = local({ valuesFrom: ["e.f", "a", "b"].map(from), values: { b: "inline", e: { f: "inline" } } })
    const { data } = readAlone(chart, release, configMap("v", { tag: '"2"' }))
    expect(data["default/web"]).toMatchObject({ a: "2", b: "inline", e: { f: "2" } })
  })

  it.each([
    [undefined, "busybox:2"],
    ["nohooks", "busybox"]
  ])("with the postRenderStrategy %s gives a hook the image %s", (postRenderStrategy, image) => {
    const files = { ...chart, "charts/shop/templates/job.yaml": yaml(hookJob("pre-install", [])) }
    const postRenderers = [{ kustomize: { images: [{ name: "busybox", newTag: "2" }] } }]
    expect(namesAndImages(readAlone(files, local({ postRenderers, postRenderStrategy })))).toEqual([`hook ${image}`])
  })
})

describe("an Application", () => {
  const from = (path, source, spec) => application("shop", { source: { repoURL, path, ...source }, ...spec })

  it("edits the kustomization's own images and prefix", () => {
    const kustomize = { images: ["web=shop/web:v2"], namePrefix: "prod-" }
    expect(namesAndImages(readAlone(pinned, from("app", { kustomize })))).toEqual(["prod-web shop/web:v2"])
  })

  it("is overridden by the source files in its directory", () => {
    const files = { ...pinned, "app/.argocd-source-shop.yaml": "kustomize: {images: ['web=*:v3']}" }
    expect(namesAndImages(readAlone(files, from("app", { kustomize: { images: ["web:v2"] } })))).toEqual([
      "dev-web shop/web:v3"
    ])
  })

  it("expands its variables and its patterns of values", () => {
    const helm = { parameters: [{ name: "a", value: "$ARGOCD_APP_NAME-$$" }], valueFiles: ["/env/*.yaml"] }
    const { data } = readAlone(
      { ...chart, "env/1.yaml": "{b: one, c: one}", "env/2.yaml": "c: two" },
      from("charts/shop", { helm })
    )
    expect(data["default/shop"]).toEqual({ a: "shop-$", b: "one", c: "two", d: "chart" })
  })

  it("evaluates Jsonnet, but reads no file outside the repository", () => {
    const files = {
      "app/map.jsonnet": "function(a) [(import 'map.libsonnet') + {data: {a: a}}]",
      "lib/map.libsonnet": yaml(configMap("map", {}))
    }
    const directory = { jsonnet: { libs: ["lib"], tlas: [{ name: "a", value: "$ARGOCD_APP_NAME" }] } }
    expect(readAlone(files, from("app", { directory })).data).toEqual({ "/map": { a: "shop" } })
    writeFileSync("lib/map.libsonnet", `{a: importstr ${JSON.stringify(import.meta.filename)}}`)
    expect(read("cluster").unrendered).toEqual(containing("outside its repository"))
  })

  it("is checked only if it deploys to the chosen cluster", () => {
    const to = (name) => application(name, { source: { repoURL, path: "app" }, destination: { name } })
    expect(readAlone(pinned, to("staging"), to("production")).unrendered).toEqual(
      containing("--destination production")
    )
    expect(read("cluster", { destination: "production" }).unrendered).toEqual(containing("--destination staging"))
    expect(() => read("cluster", { destination: "test" })).toThrow("the releases deploy to staging, production")
  })
})

describe("an ApplicationSet", () => {
  const files = { "one/map.yaml": yaml(configMap("one", {})), "two/map.yaml": yaml(configMap("two", {})) }
  const set = (generator, namespace, spec) =>
    manifest("argoproj.io/v1alpha1", "ApplicationSet", "all", {
      generators: [generator],
      template: {
        metadata: { name: namespace },
        spec: { source: { repoURL, path: "one" }, destination: { namespace } }
      },
      ...spec
    })
  const list = (...elements) => ({ list: { elements } })
  const ownTemplate = { metadata: {}, spec: { destination: {}, source: { repoURL: "", path: "two" } } }

  it.each([
    [
      "a generator's template",
      set({ list: { elements: [{ env: "a" }], template: ownTemplate } }, "{{env}}"),
      ["a/two"]
    ],
    [
      "a selector",
      set({ ...list({ env: "a" }, { env: "b" }), selector: { matchLabels: { env: "b" } } }, "{{env}}"),
      ["b/one"]
    ],
    [
      "a merge",
      set(
        { merge: { mergeKeys: ["id"], generators: [list({ id: 1, env: "a" }), list({ id: 1, env: "b" })] } },
        "{{env}}"
      ),
      ["b/one"]
    ],
    [
      "a matrix",
      set({ matrix: { generators: [{ clusters: {} }, list({ env: "a" })] } }, "{{name}}-{{env}}"),
      ["in-cluster-a/one"]
    ],
    [
      "a Go template",
      set(list({ env: "A_b" }), '{{ .env | normalize }}{{ dig "x" "-c" . }}', {
        goTemplate: true,
        templatePatch: '{{ if eq .env "A_b" }}spec: {source: {path: two} }{{ end }}'
      }),
      ["a-b-c/two"]
    ]
  ])("follows %s", (_, declaration, maps) => {
    const { data, unrendered } = readAlone(files, declaration)
    expect([Object.keys(data), unrendered]).toEqual([maps, []])
  })
})

describe("a helmfile", () => {
  const release = (fields) => ({ name: "web", namespace: "shop", chart: "charts/shop", ...fields })

  it("names its second cluster, and passes its arguments to Helm", () => {
    const releases = ["staging", "production"].map((kubeContext) =>
      release({ kubeContext, values: [{ a: kubeContext }] })
    )
    enterFileTree({
      ...chart,
      "helmfile.yaml": stringify({ helmDefaults: { args: ["--set", "b=argument"] }, releases })
    })
    expect(read(".")).toMatchObject({
      data: { "shop/web": { a: "staging", b: "argument" } },
      unrendered: containing("--destination production")
    })
    expect(read(".", { destination: "production" }).data).toMatchObject({ "shop/web": { a: "production" } })
  })

  it("counts a release that is not installed", async () => {
    const releases = [release(), release({ name: "old", installed: false })]
    enterFileTree({
      ...chart,
      "cluster/helmfile.yaml": stringify({ releases: releases.map((one) => ({ ...one, chart: "../charts/shop" })) })
    })
    expect((await check()).stdout).toContain("1 of 2 checked, 1 not installed")
  })
})

describe("a release is not rendered", () => {
  const marked = (annotations) => ({ "app/web.yaml": yaml(annotated(web, annotations)) })
  const argo = (spec) => application("shop", { source: { repoURL, path: "app" }, ...spec })

  it.each([
    ["spec.newField", pinned, [kustomization("app", { newField: true })]],
    ["missing closing ]", pinned, [kustomization("app", { ignore: [{ paths: ["/a"], target: { kind: "[" } }] })]],
    ["it is suspended", pinned, [kustomization("app", { suspend: true })]],
    ["spec.include", pinned, [kustomization("app"), gitRepository("flux-system", { url: repoURL, include: [{}] })]],
    ["kustomize.toolkit.fluxcd.io/new", marked({ "kustomize.toolkit.fluxcd.io/new": "a" }), [kustomization("app")]],
    ["argocd.argoproj.io/sync-waves", marked({ "argocd.argoproj.io/sync-waves": "1" }), [argo()]],
    ["the sync option New=true", pinned, [argo({ syncPolicy: { syncOptions: ["New=true"] } })]],
    ["spec.source.plugin", pinned, [argo({ source: { repoURL, path: "app", plugin: {} } })]],
    ["default/app depends on it", pinned, [kustomization("app", { dependsOn: [{ name: "absent" }] })]],
    ["declares it differently", pinned, [kustomization("app"), kustomization("app", { namePrefix: "b-" })]],
    [
      "--source https://git.invalid/team/shop=PATH",
      pinned,
      [argo({ source: { repoURL: "https://git.invalid/team/shop", path: "app" } })]
    ],
    [
      "the revision v9, which this clone lacks",
      pinned,
      [argo({ source: { repoURL, path: "app", targetRevision: "v9" } })]
    ]
  ])("and the reason names %s", (reason, files, declarations) =>
    expect(readAlone(files, ...declarations).unrendered).toEqual(containing(reason))
  )
})

describe("a source", () => {
  const files = (a) => ({ "app/map.yaml": yaml(configMap("map", { a })) })
  const at = (targetRevision) =>
    application("shop", { source: { repoURL: "git@git.invalid:shop.git", path: "app", targetRevision } })

  it("is the work tree for the main branch, and git's copy for another revision", () => {
    readAlone(files("committed"), at("v1"))
    git("tag v1")
    writeFileSync("app/map.yaml", files("edited")["app/map.yaml"])
    expect(read("cluster").data).toEqual({ "/map": { a: "committed" } })
    expect(read("cluster", { source: [`${repoURL}#v1=.`] }).data).toEqual({ "/map": { a: "edited" } })
    writeFileSync("cluster/all.yaml", yaml(at("main")))
    expect(read("cluster").data).toEqual({ "/map": { a: "edited" } })
  })

  it.each([
    [
      "may be this repository",
      application("fork", { source: { repoURL: "https://git.invalid/upstream/shop", path: "app" } })
    ],
    [
      "the generator pullRequest",
      manifest("argoproj.io/v1alpha1", "ApplicationSet", "all", { generators: [{ pullRequest: {} }] })
    ]
  ])("may hide a change, and the verdict then says: %s", async (reason, declaration) => {
    readAlone(files("committed"), declaration)
    writeFileSync("app/map.yaml", files("edited")["app/map.yaml"])
    expect(await check("--from", "HEAD")).toMatchObject({ status: 5, stdout: expect.stringContaining(reason) })
  })

  it("is only assumed to be a repository without a remote", async () => {
    enterFileTree({ ...pinned, "cluster/all.yaml": yaml(at("HEAD")) })
    expect(await check()).toMatchObject({ status: 5, stdout: expect.stringContaining("confirm it with --source") })
    const { status, stdout } = await check("--source", `${repoURL}=.`)
    expect(status).toBe(0)
    expect(stdout).not.toContain("Not checked")
  })
})

it("a release whose schema is not applied cannot hold", async () => {
  const undecidedWith = async (schema) => {
    const release = helmRelease("shop", { chart: { spec: { chart: "charts/shop", sourceRef } } })
    const files = { "cluster/shop.yaml": yaml(release), "charts/shop/values.schema.json": JSON.stringify(schema) }
    enterRepository({ ...chart, ...files })
    return JSON.stringify(JSON.parse((await check("--json")).stdout).report.undecided)
  }
  expect(await undecidedWith({ $ref: "https://schemas.invalid/shop.json" })).toContain("shop were not validated")
  expect(await undecidedWith({ type: "object" })).not.toContain("not validated")
})
