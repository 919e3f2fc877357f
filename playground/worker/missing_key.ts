/** Notices nodes that ask a store for a key again and again, although nobody creates it. */
import { isClient } from "../../lib/testing/causes/messages/message.ts";
import { STORED_REPLY_TYPE } from "../../lib/testing/maelstrom/services.ts";
import { ErrorCode } from "../../lib/util/errors.ts";
import type { Failure } from "../failure.ts";
import { findCalls, findOnlyCall } from "./script_lines.ts";
import { isSharedStore, parseEvent, type SendEvent } from "./trace_event.ts";

/** The number of the latest trace lines to look at. */
const SEARCHED_LINES = 2000;
/**
 * After a store has answered "key does not exist" this often, a node is
 * unlikely to stop asking.
 */
const MANY_REFUSALS = 100;
/** If a node passes these refusals on to clients, this many are enough. */
const MANY_PASSED_ON = 5;

/**
 * Reports a key that stays missing, with the likely fix.
 *
 * @param options.clientsChooseKeys Whether clients name keys, so that a refusal may be the right reply to them.
 */
export function findMissingKey(
  trace: readonly string[],
  script: string,
  { clientsChooseKeys }: { clientsChooseKeys: boolean },
): Failure | undefined {
  const traceLines = trace.slice(-SEARCHED_LINES);
  const store = findRefusingStore(
    listRelevantReplies(traceLines),
    clientsChooseKeys,
  );
  if (store === undefined) return undefined;
  const { fix, line } = suggestFix(store, traceLines, script);
  return {
    message:
      `${store} says again and again that a key doesn't exist, and nobody creates it. ${fix}`,
    line,
  };
}

/** Returns the store that keeps answering "key does not exist", if nothing is stored meanwhile. */
function findRefusingStore(
  replies: readonly SendEvent[],
  clientsChooseKeys: boolean,
): string | undefined {
  const hasStored = replies.some(({ src, body }) =>
    isSharedStore(src) && STORED_REPLY_TYPE.test(body.type)
  );
  if (hasStored) return undefined;

  const refusals = replies.filter(({ body }) =>
    body.code === ErrorCode.keyDoesNotExist
  );
  const byStores = refusals.filter(({ src }) => isSharedStore(src));
  const passedOn = refusals.filter(({ src, dest }) =>
    !isSharedStore(src) && isClient(dest)
  );
  const keepsAsking = byStores.length >= MANY_REFUSALS;
  const keepsFailing = !clientsChooseKeys && passedOn.length >= MANY_PASSED_ON;
  return keepsAsking || keepsFailing ? byStores.at(-1)?.src : undefined;
}

/** Returns the errors and the replies of stores. Other lines aren't parsed, to save time. */
function listRelevantReplies(traceLines: readonly string[]): SendEvent[] {
  return traceLines
    .filter((line) =>
      line.includes('"in_reply_to"') &&
      (line.includes('"error"') || line.includes("-kv"))
    )
    .map(parseEvent)
    .filter((event) => event.e === "send");
}

/** Guesses the mistake from the script's calls, and returns a fix with its source line. */
function suggestFix(
  store: string,
  traceLines: readonly string[],
  script: string,
): { fix: string; line: number | undefined } {
  const [casLine] = findCalls("cas", script);
  const hasSentCas = traceLines.some((line) =>
    line.includes(`"dest":"${store}"`) && line.includes('"type":"cas"')
  );
  if (hasSentCas && casLine !== undefined) {
    return {
      fix: "kv.cas never does: call kv.createIfNotExists(key, 0) before it",
      line: casLine,
    };
  }
  if (findCalls("update", script).length > 0) {
    return {
      fix: "The function of update must return the new value",
      line: findOnlyCall("update", script),
    };
  }
  return {
    fix: "Use kv.readOr(key, 0), which returns 0 for a missing key",
    line: findCalls("read", script)[0],
  };
}
