/** The advice for each mistake in the callback exercise. */
import type { CallbackMistake } from "../../../testing/checkers/facts.ts";

/** The text after "Fix:", without a full stop. */
export const CALLBACK_FIXES: Readonly<Record<CallbackMistake, string>> = {
  "unsent":
    "send the request's 'payload' to its 'target', as the body of a new message",
  "no-msg-id":
    "give each RPC a new 'msg_id', and store its callback under that id",
  "unregistered":
    "store a callback and the present time for each RPC, keep them for 2 s, and count them in 'pending' and 'count'",
  "omits-own": "register the callback first, and then count",
  "overcounts":
    "count only the callbacks that are in the table now, and register one for each RPC",
  "extra-reply": "ignore a reply whose 'in_reply_to' is not in the table",
  "expires-early":
    "store each callback and its time under its own RPC's 'msg_id'. Remove it only for its reply, or if now minus that time exceeds 2 s: check the comparison, the unit and the clock",
  "keeps-answered":
    "when any reply comes, even an error, remove the callback that is stored under its 'in_reply_to'. That must be the 'msg_id' of the RPC, not of the client's request",
  "keeps-some":
    "remove each callback when its reply comes, or else 2 s after its RPC",
  "never-reaps":
    "make sure that a scan runs, before each message or every 500 ms. It must remove a callback if now minus its timestamp exceeds 2 s: check the order, the unit and the clock",
  "stops-reaping":
    "keep scanning for as long as the node runs, before each message or every 500 ms. Start a timer again each time, and don't leave the loop when nothing is pending",
  "reaps-late":
    "scan before each message or every 500 ms, and remove all callbacks that are older than 2 s. Look for a larger or rounded threshold, and for a loop that skips entries or ends early",
  "uncalled-on-timeout":
    "when the reaper removes a callback, call it with a timeout error or None",
  "uncalled-on-reply":
    "when a reply removes a callback, call it with that reply, even if it is an error",
  "uncalled-on-late-reply":
    "whichever code removes a callback must call it, with the reply or with a timeout error",
  "called-twice":
    "remove a callback from the table first, and call it once, only if it was still there. With threads, look it up and remove it under one lock",
  "called-early":
    "store the callback, and call it only when its reply comes, or after 2 s",
  "called-late":
    "let each scan call all expired callbacks, without waiting in between. If you catch errors in the scan, log them, because they may end it early",
  "scan-fails":
    "correct the cause of that error. Catching it still skips the rest of the scan",
  "wrong-argument":
    "pass a callback the reply to its own RPC, or a timeout error or None if it has expired",
  "keeps-timestamps":
    "remove the entry in 'callback_times' with its callback, after a reply and after a timeout",
  "wrong-number": "return the number of callbacks that this scan has removed",
};
