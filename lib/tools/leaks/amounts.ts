/** Formats sizes, counts and durations for `gyre leaks`. */
import type { Usage } from "../process/machine.ts";

export const NOUNS = {
  bytes: "byte",
  threads: "thread",
  files: "open file",
} as const;

/** Formats an amount of a resource, such as "51 MB" or "2 threads". */
export function amount(resource: keyof Usage, value: number): string {
  if (resource !== "bytes" || value < 1e4) {
    return counted(value < 10 ? value : Math.round(value), NOUNS[resource]);
  }
  const [unit, size] = value < 1e6
    ? ["kB", 1e3]
    : value < 1e9
    ? ["MB", 1e6]
    : ["GB", 1e9];
  return `${rounded(value / size, 2)} ${unit}`;
}

export function duration(ms: number): string {
  const [unit, size] = ms < 120e3
    ? ["second", 1e3]
    : ms < 7.2e6
    ? ["minute", 60e3]
    : ["hour", 3.6e6];
  return counted(Math.round(ms / size), `virtual ${unit}`);
}

export function counted(count: number, noun: string): string {
  const text = rounded(count, count < 10 ? 2 : 3);
  return `${text} ${noun}${text === "1" ? "" : "s"}`;
}

export function rounded(value: number, digits = 3): string {
  return value.toLocaleString("en", { maximumSignificantDigits: digits });
}
