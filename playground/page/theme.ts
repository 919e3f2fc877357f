/**
 * The colour theme. It follows the system's setting until the user chooses a
 * theme.
 */
import { signal } from "@preact/signals";
import { isInReport, store, stored } from "./storage.ts";

type Theme = "light" | "dark";

const prefersDark = matchMedia("(prefers-color-scheme: dark)");
// The player in a report shares the playground's storage, but ignores the
// stored theme, because it must match the report.
let chosen = isInReport() ? undefined : stored<Theme>("theme");

export const theme = signal<Theme>(
  chosen ?? (prefersDark.matches ? "dark" : "light"),
);
prefersDark.addEventListener("change", ({ matches }) => {
  if (chosen === undefined) theme.value = matches ? "dark" : "light";
});
theme.subscribe((value) => document.documentElement.dataset["theme"] = value);

/** Switches between light and dark. */
export function toggleTheme(): void {
  chosen = theme.value === "dark" ? "light" : "dark";
  theme.value = chosen;
  store("theme", chosen);
}
