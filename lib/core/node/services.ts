/** The services that Maelstrom runs beside the nodes. */
export const SERVICES: ReadonlySet<string> = new Set([
  "lin-kv",
  "seq-kv",
  "lww-kv",
  "lin-tso",
]);
