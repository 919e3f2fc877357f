/**
 * Gives learners advice on the cause of a failed check, with pointers to Gyre's
 * API and to the playground's lessons.
 */
import {
  isAboutSending,
  sendingFixText,
} from "../../lib/tools/diagnosis/words/sending_fixes.ts";
import type { Cause } from "../../lib/testing/sim/mod.ts";
import type { Linked } from "../linked.ts";

const LOST_UPDATES_LESSON = { lesson: "lost-updates" };
const GOSSIP_LESSON = { lesson: "gossip" };
const STALE_READS_LESSON = { lesson: "stale-reads" };

/**
 * Returns the advice on a cause as text and links, or an empty list if there is
 * none.
 */
export function adviceOn(cause: Cause): Linked[] {
  switch (cause.kind) {
    case "value-lost":
      return adviceOnLostValue(cause);
    case "value-forgotten":
      return [
        "The others must send it again. No client repeats earlier requests such as topology",
      ];
    case "value-not-sent":
      return adviceOnUnsentValue(cause);
    case "overwrite":
      return adviceOnOverwrite(cause);
    case "stale-read":
      return adviceOnStaleRead(cause);
    case "ignored-conflict":
      return ["kv.update tries again until it succeeds"];
    case "null-stored":
      return adviceOnStoredNull(cause);
    case "no-messages":
      if (!cause.remedy) return [];
      return [
        "Keep one count per node, and send all counts again and again, like the gossip in ",
        GOSSIP_LESSON,
      ];
    case "conflict":
      return adviceOnConflict(cause);
    default:
      return [];
  }
}

function adviceOnLostValue(
  { node, remedy, messages: [lost] }: Cause,
): Linked[] {
  if (!remedy || !isAboutSending(remedy)) return [];
  if (remedy.kind !== "repeat") return [sendingFixText(remedy)];
  const wasRpc = lost?.body.msg_id !== undefined;
  return [
    wasRpc
      ? `Keep sending it until ${node} answers, however long that takes`
      : "node.send never tells you that. Use node.rpc instead, and repeat it until it gets an answer",
    ", but don't let the client wait for that",
  ];
}

function adviceOnUnsentValue({ operations, crash }: Cause): Linked[] {
  const endedInError = operations?.[0]?.code !== undefined;
  if (endedInError) {
    return [
      "The handler stopped at this error, so its later lines didn't run. Catch the error, and try again",
    ];
  }
  return crash ? ["No client repeats earlier requests such as topology"] : [];
}

/** Advises on a write that replaced a value. `seen` is the value that the node had read. */
function adviceOnOverwrite(
  { seen, crash, remedy }: Cause & { seen?: unknown },
): Linked[] {
  const wroteBlindlyAfterCrash = seen === undefined && crash;
  if (wroteBlindlyAfterCrash) return ["Read the key after a restart"];
  return remedy?.kind === "use-cas" ? ["See ", LOST_UPDATES_LESSON] : [];
}

function adviceOnStaleRead({ remedy }: Cause): Linked[] {
  if (!remedy) return [];
  if (remedy.kind !== "sync") return ["lin-kv always returns the latest value"];
  return [
    "A read from seq-kv may return an old value, as in ",
    STALE_READS_LESSON,
    ". With the option { sync: true }, it is fresh",
  ];
}

function adviceOnStoredNull({ messages: [write] }: Cause): Linked[] {
  const field = write?.body.type === "cas" ? "to" : "value";
  // JSON leaves out a field that is undefined.
  return write?.body[field] === null
    ? []
    : ["Does the function of kv.update return the new value?"];
}

/** Advises on operations that no order explains, if the first should have failed. */
function adviceOnConflict({ node, operations = [] }: Cause): Linked[] {
  const [operation] = operations;
  if (operation?.status !== "ok") return [];
  if (operation.f === "cas") {
    return [
      "A node must refuse such a cas: with error 22, or with error 20 if the key doesn’t exist",
    ];
  }
  // An operation that is wrong on its own has found a key that nobody wrote.
  return operations.length === 1
    ? [`${node} must answer with error 20 if the key doesn't exist`]
    : [];
}
