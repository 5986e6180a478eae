import { posix } from "node:path"
import { globSync } from "tinyglobby"
import { describe, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { indexPath } from "#harness/spec/spec.ts"
import { chartVectors } from "#harness/spec/chart-vectors.ts"
import { dataFiles } from "#harness/spec/data-files.ts"
import { siteFiles } from "#harness/spec/site.ts"
import { steppedChart } from "#harness/spec/site/stepping.ts"
import { specification } from "#harness/spec/specification.ts"
import { componentPage } from "#harness/spec/site/component-page.ts"
import { withLinks } from "#harness/spec/site/term-links.ts"
import { Catalogue, Links } from "#harness/spec/site/links.ts"

const spec = specification()
const files = new Map([[indexPath, ""], ...dataFiles(spec), ...siteFiles(spec)])
const pages = [...files].filter(([path]) => path.endsWith(".html"))
const all = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1])
const ids = new Map(pages.map(([path, text]) => [path, all(text, / id="([^"]*)"/g)]))
const resolves = (from, url) => {
  const [path, anchor] = url.split("#")
  const file = path === "" ? from : posix.join(posix.dirname(from), path)
  return files.has(file) && (!anchor || ids.get(file).includes(anchor))
}
const kubeletTopics = pages.filter(([path]) => path.startsWith("components/kubelet-")).map(([, text]) => text)
const textOf = (component) =>
  [files.get(`components/${component}.html`), ...component === "kubelet" ? kubeletTopics : []].join("")
const row = (component, id) => textOf(component).split(` id="${id}">`)[1]?.split("</tr>")[0]
const letters = (text) => text.replace(/[^a-z]/gi, "")
const lettersOf = (markup = "") => letters(markup.replace(/<[^>]*>|&#\d+;/g, ""))

describe("the site", () => {
  it("has no broken link, and no anchor twice", () => {
    const manual = globSync(["docs/**/*.md", "README.md", "CHANGELOG.md"], { cwd: packageFile(".") })
    const ofComponents = spec.components.length + kubeletTopics.length + Object.keys(spec.suites).length
    expect(pages).toHaveLength(ofComponents + 8 + manual.length)
    expect(pages.flatMap(([path, text]) => [...new Set(all(text, / (?:href|src)="(?!data:|https?:)([^"]*)"/g))]
      .filter((url) => !resolves(path, url)).map((url) => `${path}: ${url}`))).toEqual([])
    const index = JSON.parse(files.get("assets/search-index.js").replace(/^.*? = /, ""))
    expect(index.length).toBeGreaterThan(spec.properties.length)
    expect(index.filter(({ url }) => !resolves("index.html", url))).toEqual([])
    expect([...ids].filter(([, list]) => new Set(list).size < list.length).map(([path]) => path)).toEqual([])
  })

  it("links a requirement's terms and its step's sources, and marks notes and unchecked requirements", () => {
    const itemOf = (component, id) => textOf(component).split(` id="${id}">`)[1].split("</li>")[0]
    expect(itemOf("replica-set", "rs.sync/terminating")).toMatch(/index\.html#definition-terminating">terminating</)
    // The CronJob controller's own term hides the one about pods.
    expect(itemOf("cron-job", "cron.active/finished")).toMatch(/href="[^"/]*#definition-finished">finished</)
    expect(itemOf("service-account", "sa.create/exists")).toContain("<b>Unchecked.</b> A retry changes no object")
    expect(itemOf("replica-set", "rs.delete/surplus")).toMatch(/<pre>surplus = .*<b>Example\.<\/b> With 2/s)
    expect(textOf("service-account")).toContain("<b>Note.</b>")
    expect(textOf("service-account")).toContain(
      "github.com/kubernetes/kubernetes/blob/v1.36.3/pkg/controller/serviceaccount/serviceaccounts_controller.go"
    )
  })

  it("has the simulator's programs on the page of the runs, and not on that of the container runtime", () => {
    const shows = (component, word) => textOf(component).replaceAll(/<script.*?<\/script>/gs, "").includes(word)
    for (const word of ["crasher", "stubborn", "genericRun_ms", "objects/programs"]) {
      expect([word, shows("run", word), shows("container-runtime", word)]).toEqual([word, true, false])
    }
  })

  it("lists every known defect, with its upstream thread and its result on Kubernetes", () => {
    const rowOf = (name) => files.get("defects.html").split(` id="defect-${name}">`)[1].split("</tr>")[0]
    for (const { name, says } of spec.defects) expect(lettersOf(rowOf(name))).toContain(letters(says).slice(1))
    expect(rowOf("failed-attach-ignored")).toMatch(/not simulated.*Shown by Kubernetes [\d.]+: Yes\..*#124334/s)
    expect(rowOf("stuck-rollback")).toMatch(/^(?!.*not simulated).*Upstream: kubernetes\/kubernetes#67250/s)
  })

  it("has the default components that are not simulated", () => {
    expect(files.get("differences.html")).toMatch(/id="difference-leader-leases">[^]*?leases spec, processes/)
    expect(files.get("fields.html")).toMatch(/>device-taint-eviction-controller<\/th>\s*<td>No\. The taints/)
  })

  it("has the steps of a scenario, and the faults of a controller and of each mode", () => {
    const rows = files.get("scenario-format.html").replace(/<(?!\/tr)[^>]*>/g, " ").replace(/\s+/g, " ").split("</tr>")
    expect(rows).toContainEqual(expect.stringMatching(/^ scale target , \[ namespace \], replicas .* kubectl scale/))
    expect(rows).toContainEqual(expect.stringMatching(/^ refuse step , .*\(409, 429, 500\) A write or read/))
    expect(rows).toContainEqual(expect.stringMatching(/^ request\.fail process .*429 with Retry-After/))
    expect(rows).toContain(" clock-jump yes yes clock-skew ")
  })

  it("has the keys of the data files, with their meanings", () => {
    const rowsOf = (type) => files.get("formats.html").split(`<h3 id="${type}">`)[1].split("<h3")[0]
    const samples = { DecisionSpec: spec.decisions[0], CaseSpec: spec.suites.job[0], LimitSpec: spec.limits[0] }
    for (const [type, sample] of Object.entries(samples)) {
      expect(Object.keys(sample).filter((key) => !rowsOf(type).includes(`<code>${key}</code>`))).toEqual([])
    }
    expect(rowsOf("DecisionSpec")).toContain("<code>rules[].conditions[].requires</code>")
    expect(rowsOf("Count")).toMatch(/bound<\/code> \(optional\).*atLeast.*Without it the number is exact/s)
  })

  it("has the limits of the input", () => {
    expect(files.get("input-limits.html")).toMatch(/<td>Steps of a scenario<\/td>\s*<td>50,000<\/td>/)
  })

  it("has the manual, whose sections the search finds", () => {
    const page = files.get("manual/node-upgrade.html")
    expect(page).toContain("<h1>Will a node upgrade finish?</h1>")
    expect(page).toContain('<a href="../manual/real-clusters.html#what-an-input-covers">cover</a>')
    expect(JSON.parse(files.get("assets/search-index.js").replace(/^.*? = /, ""))).toContainEqual(
      expect.objectContaining({ url: "manual/node-upgrade.html#what-is-played", text: expect.stringMatching(/surge/) }))
  })

  it("has the text of every guard, event, limit and property at its anchor", () => {
    const expected = [
      ...spec.charts.flatMap(({ component, guards, name }) =>
        guards.map((guard) => [component, `guard-${name.split(".")[1]}-${guard.name}`, guard.requires])),
      ...spec.events.map(({ component, description, type }) => [component, `event-${type}`, description || type]),
      ...spec.limits.map(({ id, name, source }) => [spec.components.find(({ limits }) => limits.includes(id)).name,
        `limit-${id}`, source.replace(/^ASSUMED/, "") || name]),
      ...spec.properties.map(({ component, id, says }) => [component, `property-${id}`, says.slice(1)])
    ]
    expect(expected.filter(([component, id, text]) => !lettersOf(row(component, id)).includes(letters(text))))
      .toEqual([])
  })

  it("has the text of every condition, kind of work, exemption and known defect", () => {
    const expected = [
      ...spec.decisions.flatMap(({ component, rules, work }) =>
        [...rules.flatMap(({ conditions }) => conditions.map(({ requires }) => requires)),
          ...work.map(({ due }) => due)].map((text) => [component, text])),
      ...spec.exemptions.flatMap(({ components, reason }) => components.map((component) => [component, reason])),
      ...spec.defects.map(({ name, says }) => [spec.components.find((one) => one.defects.includes(name)).name, says])
    ]
    const texts = new Map(spec.components.map(({ name }) => [name, lettersOf(textOf(name))]))
    expect(expected.filter(([component, text]) =>
      !texts.get(component).includes(letters(text.slice(1))))).toEqual([])
  })

  it("gives a reason for every exemption, and a deadline for every property that has one", () => {
    expect(spec.exemptions.length).toBeGreaterThan(50)
    expect(spec.exemptions.filter(({ reason }) => reason === "").map(({ name }) => name)).toEqual([])
    expect(spec.properties.filter(({ deadline, kind }) => kind === "leadsTo" && !deadline).map(({ id }) => id))
      .toEqual([])
  })

  it("has a component's statechart and its steps, and then the folded rules and bookkeeping", () => {
    const page = files.get("components/stateful-set.html").split("<main")[1]
    const places = ["drawing decisions", `id="sts.sync"`, `id="sts.history"`, "A worked case", "--without stateful-set",
      `<details class="folded"`, "What it may do", "<h4>View", "Properties ("].map((text) => page.indexOf(text))
    expect(places).toEqual(places.filter((place) => place > 0).toSorted((a, b) => a - b))
    expect(page.slice(places[1], places[5])).not.toMatch(/\b(event|context)\.\w/)
  })

  it("links each step to its cases, which have their objects and outcomes", () => {
    const [steps, lists] = files.get("components/stateful-set.html").split(`id="step-cases"`)
    expect(steps.split(`id="sts.replicas.pod"`)[1].split("<div")[0]).toContain(`href="#cases-sts.replicas.pod"`)
    expect(steps.split(`id="sts.sync"`)[1].split(`id="case"`)[0]).not.toContain("../cases/")
    const list = lists.split(`id="cases-sts.replicas.pod"`)[1].split("<h3")[0]
    expect(list).toContain(`href="../cases/stateful-set.html#stateful-set-d85423"`)
    const story = files.get("cases/stateful-set.html").split(`id="stateful-set-d85423"`)[1].split("<h3")[0]
    expect(story).toContain("serviceName: peers")
    expect(story).toContain("<code>spec.subdomain</code> is <code>peers</code>")
  })

  it("has a page for each topic of the kubelet", () => {
    expect(kubeletTopics).toHaveLength(spec.decisions.filter(({ component }) => component === "kubelet").length + 1)
    expect(files.get("components/kubelet.html")).not.toContain("What it may do")
  })

  it("tells a worked case as a story", () => {
    const text = files.get("components/replica-set.html").replace(/<pre>[^]*?<\/pre>|<[^>]*>/g, "")
    expect(text).toMatch(/Given[^]*When\s*After 8 s, a user creates the ReplicaSet [^]*Then[^]*exactly 1 ReplicaSet in/)
  })

  it.each([
    ["replica-set", "A ReplicaSet is added"],
    ["service", "A Service of type LoadBalancer is added"],
    ["cloud-node", "its kubelet registers a namesake"],
    ["cloud-node-lifecycle", "type: machine.switchOff"],
    ["route", "type: machine.lose"]
  ])("has a worked case in which %s acts", (component, text) => {
    expect(files.get(`components/${component}.html`)).toContain(text)
  })

  it("prints no placeholder of a case", () => {
    const components = pages.filter(([path]) => path.startsWith("components/"))
    expect(components.flatMap(([, text]) => all(text, /(\{\{[\w.-]+\}\})/g))).toEqual([])
    expect(files.get("components/job.html")).toContain("Pod number 2 in the list")
  })

  it("says that the arrows between phases are the usual ones", () => {
    expect(files.get("components/job.html")).toContain("show the usual changes")
  })

  it("refers to no source file for a meaning", () => {
    const { suites: _, ...texts } = spec
    const withoutOrigins = JSON.stringify(texts, (key, value) => key === "file" ? undefined : value)
    expect(all(withoutOrigins + files.get("data/README.md"), /(.{0,40}\.ts\b)/g)).toEqual([])
  })

  it("has phases that lead only to states and phases of their chart", () => {
    for (const { states } of spec.decisions) {
      const paths = states.flatMap(({ name, phases }) => [name, ...phases.map((phase) => `${name}.${phase.name}`)])
      const targets = states.flatMap(({ phases }) => phases.flatMap(({ next }) => Object.keys(next)))
      expect(targets.filter((target) => !paths.includes(target))).toEqual([])
    }
  })

  it("begins with a trace that violates a rule and then follows it", () => {
    expect(all(files.get("index.html"), /class="badge \w+">(\w+)</g)).toEqual(["violation", "allowed"])
  })

  it.each([
    ["guard-elector-isOverdue", "limit-shared.renewDeadline_ms"], ["guard-elector-mayAcquire", "transition-elector-1"],
    ...spec.properties.filter(({ component, invariants }) => component === "leader-election" && invariants.length > 0)
      .slice(0, 1).map(({ id, invariants }) => [`property-${id}`, `invariant-${invariants[0]}`])
  ])("links %s and %s both ways", (a, b) => {
    expect(row("leader-election", a)).toContain(`href="#${b}"`)
    expect(row("leader-election", b)).toContain(`href="#${a}"`)
  })

  it("says of a period without length that it is the moment of the change", () => {
    const cases = pages.filter(([path]) => path.startsWith("cases/")).map(([, text]) => text).join("")
    expect([cases.includes("At the moment of the change"), cases.includes(" 0 to 0 s")]).toEqual([true, false])
  })

  it.each([
    ["kubelet", "if the pod is ready", true], ["kubelet", "if the pod's sandbox is ready", false],
    ["scheduler", "if the pod fits a ready Node", false], ["scheduler", "each CEL selector", false],
    ["api-server", "without a selector", false]
  ])("links a term of %s only in its meaning: %s", (component, text, isLinked) => {
    const links = new Links(new Catalogue(spec), "index.html")
    expect(withLinks(links, component, text).markup.includes("<a ")).toBe(isLinked)
  })

  it("keeps text from becoming markup", () => {
    const component = { ...spec.components.find(({ name }) => name === "run"), events: [], limits: [],
      deviations: [{ text: "</script><img> `<b>`", file: "\"<i>" }] }
    const page = componentPage(new Links(new Catalogue(spec), "components/run.html"), component)
    expect(page).toContain("&#60;/script&#62;&#60;img&#62; <code>&#60;b&#62;</code>")
  })
})

describe("the stepper", () => {
  it("offers examples that lead out of the initial state of every chart", () => {
    const leaves = (position, start, depth) => depth > 0 && position.examples().some(({ outcome: { next } }) =>
      next !== undefined && (next.active.join() !== start || leaves(next, start, depth - 1)))
    expect(spec.charts.map(({ name }) => name).filter((name) => {
      const { start } = steppedChart(chartVectors(name))
      return !leaves(start, start.active.join(), 2)
    })).toEqual([])
  })

  it.each([
    ["leader-election.elector", null, /must be a JSON object/],
    ["leader-election.elector", { type: "elected" }, /no event of the type "elected"/],
    ["leader-election.elector", { type: "elector.started", identity: 1 }, /schema of elector.started.*identity/],
    ["leader-election.elector", { type: "elector.renewFailed", clock_ms: 1 }, /schema of elector.renewFailed/],
    ["leader-election.lease", { type: "object.seen", revision: 1, resource: "leases", key: "", object: {} }, /field/]
  ])("explains an invalid event for %s: %j", (chart, event, reason) => {
    expect(steppedChart(chartVectors(chart)).start.send({ clock_ms: 0, actor: "a", entity: "e", event }))
      .toEqual({ kind: "invalid", reason: expect.stringMatching(reason) })
  })
})
