/** Short notation for operations on the log "k". */
import type { Step } from "./history.ts";

export function send(
  value: string,
  offset: unknown,
  more?: Partial<Step>,
): Step {
  return { f: "send", key: "k", value, result: offset, ...more };
}

export function poll(
  from: number,
  records: unknown,
  more?: Partial<Step>,
): Step {
  return { f: "poll", value: { k: from }, result: { k: records }, ...more };
}

export function commit(offset: number, more?: Partial<Step>): Step {
  return { f: "commit", value: { k: offset }, ...more };
}

/** Lists the committed offset. Without one, the reply leaves the log out. */
export function list(offset: unknown, more?: Partial<Step>): Step {
  const result = offset === undefined ? {} : { k: offset };
  return { f: "committed", value: ["k"], result, ...more };
}

export const FINAL = { final: true };
export const LOST = { status: "info", result: undefined } as const;
export const REFUSED = {
  status: "fail",
  result: undefined,
  error: "11: busy",
} as const;
