/**
 * The colour theme. It follows the system's setting until the user chooses a
 * theme.
 */
import { signal } from "@preact/signals";
import { isInReport, store, stored } from "./storage.ts";

type Theme = "light" | "dark";

const system = matchMedia("(prefers-color-scheme: dark)");
// The player in a report shares the playground's storage, but ignores the
// stored theme, because it must match the report.
let chosen = isInReport() ? undefined : stored<Theme>("theme");

export const theme = signal<Theme>(
  chosen ?? (system.matches ? "dark" : "light"),
);
system.addEventListener("change", ({ matches }) => {
  if (chosen === undefined) theme.value = matches ? "dark" : "light";
});
theme.subscribe((value) => document.documentElement.dataset["theme"] = value);

/** Switches between light and dark. */
export function toggleTheme(): void {
  chosen = theme.value = theme.value === "dark" ? "light" : "dark";
  store("theme", chosen);
}
