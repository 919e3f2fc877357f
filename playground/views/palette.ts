/** The colours of the page's current theme. */
import { computed, type ReadonlySignal } from "@preact/signals";
import { theme } from "../page/theme.ts";
import { DARK, LIGHT, type Palette } from "./colours.ts";

export const palette: ReadonlySignal<Palette> = computed(() =>
  theme.value === "dark" ? DARK : LIGHT
);
