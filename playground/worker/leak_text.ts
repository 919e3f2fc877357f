/** Describes the result of the check for leaks. */
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { plural } from "../../lib/util/plural.ts";
import type { Leaking } from "../frame.ts";
import { type Leak, OVERDUE_MS } from "./leaks.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** Describes the certain leaks, or else the possible ones. Returns `undefined` if there are none. */
export function describeLeaks(all: readonly Leak[]): Leaking | undefined {
  const isCertain = all.some((leak) => leak.isCertain);
  const leaks = all.filter((leak) => leak.isCertain === isCertain);
  if (leaks.length === 0) return undefined;
  const nodes = leaks.map(({ node }) => node);
  const names = joinWithAnd(nodes);
  const timeout = formatTimeout(
    Math.min(...leaks.map(({ timeoutMs }) => timeoutMs)),
  );
  if (!isCertain) {
    const seconds = OVERDUE_MS / 1000;
    const said =
      `Requests pile up at ${names}: they have waited for over ${seconds} s, and their timeout is ${timeout}`;
    return { nodes, isCertain, said };
  }
  const subject = nodes.length === 1
    ? `${names} leaks: it keeps`
    : `${names} leak: they keep`;
  const said =
    `${subject} requests in memory for ${timeout}, although no reply comes`;
  return { nodes, isCertain, said };
}

/** Formats a long time in whole hours, or else in minutes. */
function formatTimeout(ms: number): string {
  const isInHours = ms % HOUR_MS === 0 || ms > 10 * HOUR_MS;
  return isInHours
    ? plural(Math.floor(ms / HOUR_MS), "hour")
    : plural(Math.floor(ms / MINUTE_MS), "minute");
}
