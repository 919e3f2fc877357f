/** Notices nodes that ask a store for a key again and again, although nobody creates it. */
import { isClient } from "../../lib/testing/explain/messages/message.ts";
import { STORED_REPLY_TYPE } from "../../lib/testing/maelstrom/services.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import type { Failure } from "../failure.ts";
import { callLine, updateLine } from "./own_handlers.ts";
import { STORE, type TraceEvent } from "./trace_event.ts";

/** The number of the latest trace lines to look at. */
export const LINES = 2000;
/** The number of refusals from which a node will hardly stop by itself. */
const MANY = 100;
/** The same for refusals that a node passes on to clients. */
const MANY_PASSED_ON = 5;

/**
 * Returns the problem, if there is one.
 *
 * @param trace The latest {@linkcode LINES} lines of the trace.
 * @param asksForKeys Whether clients ask for keys, so that they may get such refusals.
 */
export function missingKeyIn(
  trace: readonly string[],
  asksForKeys: boolean,
  script: string,
): Failure | undefined {
  let refused = 0;
  let passedOn = 0;
  let store = "";
  for (const line of trace) {
    if (!line.includes('"in_reply_to"')) continue;
    if (!line.includes('"error"') && !line.includes("-kv")) continue;
    const { e, src, dest, body }: TraceEvent = JSON.parse(line);
    if (e !== "send") continue;
    const isStore = STORE.test(src!);
    if (isStore && STORED_REPLY_TYPE.test(body!.type)) return undefined;
    if (body!.code !== ErrorCode.keyDoesNotExist) continue;
    if (isStore) {
      refused++;
      store = src!;
    } else if (!asksForKeys && isClient(dest!)) passedOn++;
  }
  const isStuck = refused >= MANY ||
    store !== "" && passedOn >= MANY_PASSED_ON;
  if (!isStuck) return undefined;
  const said =
    `${store} says again and again that a key doesn't exist, and nobody creates it.`;
  const asked = trace.findLast((line) =>
    line.includes(`"dest":"${store}"`) && line.includes('"type":"cas"')
  );
  if (asked !== undefined && callLine("cas", script) !== undefined) {
    return {
      message:
        `${said} kv.cas never does: call kv.createIfNotExists(key, 0) before it`,
      line: callLine("cas", script),
    };
  }
  return script.includes(".update(")
    ? {
      message: `${said} The function of update must return the new value`,
      line: updateLine(script),
    }
    : {
      message:
        `${said} Use kv.readOr(key, 0), which returns 0 for a missing key`,
      line: callLine("read", script),
    };
}
