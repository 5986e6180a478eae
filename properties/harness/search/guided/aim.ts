/** The search's state for one property that still stands. */
import type { Property } from "#properties/framework/property.ts"
import { callbacksOf, observed } from "#properties/framework/property/observation.ts"
import type { PropertyTotals } from "#harness/search/results/search-totals.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { Evidence } from "#harness/search/guided/evidence.ts"
import { actions } from "#harness/search/recipes/actions.ts"
import { RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { features, Interests } from "#harness/search/recipes/interests.ts"
import type { Recipe } from "#harness/search/recipes/recipe.ts"

interface Kept {
  readonly recipe: Recipe
  readonly meetsPremise: boolean
  /** The number of its events. */
  readonly cost: number
  variations: number
}

/** ASSUMED: the events of a small scenario. */
const usualCost = 3_000
/** ASSUMED: an entry that is rated lower shares only common words with the property. */
const interest_min = 0.4

export class Aim {
  readonly property: Property
  readonly evidence = new Evidence()
  /** The property as the runs check it. */
  checked: Property
  readonly #interests: Interests
  readonly #generator: RecipeGenerator
  readonly #kept: Array<Kept> = []
  readonly #joins = new Set<string>()

  constructor(property: Property) {
    this.property = property
    // The built-in callbacks keep objects in tables, in which a proxy would not be found.
    const isObservable = !isBuiltIn(property) && callbacksOf(property) !== undefined
    this.checked = isObservable ? observed(property, this.evidence) : property
    this.#interests = new Interests(property)
    this.#generator = new RecipeGenerator(this.#interests, () => this.evidence.constants.keys())
  }

  get isObserved(): boolean {
    return this.checked !== this.property
  }

  /** Call it if a callback behaves differently with proxies, as one that calls `structuredClone` does. */
  stopObserving(): void {
    this.checked = this.property
  }

  newRecipe(random: Random): Recipe {
    return this.#generator.generate(random)
  }

  /** Prefers the kept recipes that meet the premise, are cheap, and have had few variations. */
  variedRecipe(random: Random): Recipe {
    if (this.#kept.length === 0) return this.newRecipe(random)
    const parent = random.weighted(
      this.#kept,
      ({ cost, meetsPremise, variations }) => (meetsPremise ? 1 : 0.1) / (3 + variations) / Math.max(usualCost, cost)
    )
    parent.variations++
    return this.#generator.vary(parent.recipe, random)
  }

  /** Returns true if the run has shown the property something new. */
  endRun(source: string, premises: number, cost: number, recipe: Recipe | undefined): boolean {
    if (!this.isObserved) this.evidence.addUnobserved(source, premises)
    const gain = this.evidence.endRun(premises)
    if (gain.values > 0) this.#interests.addFields(this.evidence.constants.keys())
    const isProgress = gain.cases + gain.values > 0
    const meetsPremise = premises > 0
    if (recipe !== undefined) this.#interests.addRun(Object.keys(recipe.features), meetsPremise)
    if (recipe !== undefined && ((meetsPremise && this.#addJoins(recipe)) || isProgress)) {
      this.#kept.push({ recipe, meetsPremise, cost, variations: 0 })
    }
    return isProgress
  }

  /** Returns true if the recipe is the first to join its kind of workload with one of the property's interests. */
  #addJoins({ features: own, happenings, kind }: Recipe): boolean {
    const ofActions = happenings.flatMap((happening) => (happening.type === "action" ? happening.name : []))
    const names = [...Object.keys(own), ...ofActions].filter((name) => {
      const entry = features[name] ?? actions[name]
      return entry !== undefined && this.#interests.ofEntry(entry) >= interest_min
    })
    const { size } = this.#joins
    for (const name of ["", ...names]) this.#joins.add(`${kind} ${name}`)
    return this.#joins.size > size
  }

  totals(): PropertyTotals {
    return this.evidence.totals(this.isObserved)
  }
}
