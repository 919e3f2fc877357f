/** Notices nodes that ask a store for a key again and again, although nobody creates it. */
import { isClient } from "../../lib/testing/explain/messages/message.ts";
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
/** The limit for such errors if a node passes them on to clients. */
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
  const lines = trace.slice(-SEARCHED_LINES);
  const replies = listRelevantReplies(lines);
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
  const isStuck = keepsAsking || keepsFailing;
  const store = byStores.at(-1)?.src;
  if (!isStuck || store === undefined) return undefined;

  const { fix, line } = suggestFix(store, lines, script);
  return {
    message:
      `${store} says again and again that a key doesn't exist, and nobody creates it. ${fix}`,
    line,
  };
}

/** Returns the errors and the replies of stores. Other lines aren't parsed, to save time. */
function listRelevantReplies(lines: readonly string[]): SendEvent[] {
  return lines
    .filter((line) =>
      line.includes('"in_reply_to"') &&
      (line.includes('"error"') || line.includes("-kv"))
    )
    .map(parseEvent)
    .filter((event) => event.e === "send");
}

function suggestFix(
  store: string,
  lines: readonly string[],
  script: string,
): { fix: string; line: number | undefined } {
  const [casLine] = findCalls("cas", script);
  const hasSentCas = lines.some((line) =>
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
