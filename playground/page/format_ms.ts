/** Formats a time as "9999 ms", or from 10 s on as "10.00 s". */
export function formatMs(value: number): string {
  return value < 10_000
    ? `${Math.round(value)} ms`
    : `${(value / 1000).toFixed(2)} s`;
}
