/** Formats lists of numbers for flags such as `--only-ops`. */

/** Joins ascending numbers into ranges, such as "0-2,4", or returns "none". */
export function rangesText(numbers: readonly number[]): string {
  if (numbers.length === 0) return "none";
  const ranges: { from: number; to: number }[] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last && number === last.to + 1) last.to = number;
    else ranges.push({ from: number, to: number });
  }
  return ranges.map(({ from, to }) => from === to ? `${from}` : `${from}-${to}`)
    .join(",");
}
