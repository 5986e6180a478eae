/** Light and dark colours. A page follows the system's setting until the user presses the button. */
import type { JSX } from "preact"
import "#traces/viewer/base.css"

const switchTheme = (): void => {
  const { dataset } = document.documentElement
  const current = dataset["theme"] ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light")
  dataset["theme"] = current === "dark" ? "light" : "dark"
}

export const ThemeButton = (): JSX.Element =>
  <button type="button" aria-label="Switch between light and dark" onClick={switchTheme}>◐</button>
