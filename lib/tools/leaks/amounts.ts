/** Formats sizes, counts and durations for `gyre leaks`. */
import type { Usage } from "../process/machine.ts";

/** The singular noun for the unit of each resource. */
export const NOUNS = {
  bytes: "byte",
  threads: "thread",
  files: "open file",
} as const;

export const HOUR_MS = 3_600_000;

/** A unit for displaying a value. */
interface Unit {
  name: string;
  /** The number of bytes or milliseconds in one unit. */
  size: number;
  /** The smallest value that is shown in this unit. */
  from: number;
}

const BYTE_UNITS: readonly Unit[] = [
  { name: "kB", size: 1e3, from: 1e4 },
  { name: "MB", size: 1e6, from: 1e6 },
  { name: "GB", size: 1e9, from: 1e9 },
];
const SECOND: Unit = { name: "second", size: 1000, from: 0 };
const LONGER_UNITS: readonly Unit[] = [
  { name: "minute", size: 60_000, from: 120_000 },
  { name: "hour", size: HOUR_MS, from: 2 * HOUR_MS },
];

/** Formats an amount of a resource, such as "51 MB" or "2 threads". */
export function amount(resource: keyof Usage, value: number): string {
  const units = resource === "bytes" ? BYTE_UNITS : [];
  const unit = units.findLast(({ from }) => value >= from);
  if (unit) return `${rounded(value / unit.size, 2)} ${unit.name}`;
  // A small amount is often an average, whose fraction matters.
  return counted(value < 10 ? value : Math.round(value), NOUNS[resource]);
}

/** Formats a span of virtual time, such as "4 virtual minutes". */
export function duration(ms: number): string {
  const unit = LONGER_UNITS.findLast(({ from }) => ms >= from) ?? SECOND;
  return counted(Math.round(ms / unit.size), `virtual ${unit.name}`);
}

/** Formats a rounded number with its noun, such as "1,230 rounds". */
export function counted(count: number, noun: string): string {
  const text = rounded(count, count < 10 ? 2 : 3);
  return text === "1" ? `1 ${noun}` : `${text} ${noun}s`;
}

/**
 * Formats a number with few significant digits, and with commas between
 * thousands.
 *
 * @param digits The number of significant digits.
 */
export function rounded(value: number, digits = 3): string {
  return value.toLocaleString("en", { maximumSignificantDigits: digits });
}
