/** Puts remedies into words. */
import type { Remedy } from "../../../testing/causes/detectors/cause.ts";
import { CALLBACK_FIXES } from "./callback_fixes.ts";
import type { Note } from "./note.ts";
import { isAboutSending, sendingFixText } from "./sending_fixes.ts";

/**
 * Returns the text after "Fix:", without a full stop.
 *
 * @param options.usesLibrary Whether the node is written with Gyre's library.
 */
export function fixText(
  remedy: Remedy,
  { usesLibrary = false }: { usesLibrary?: boolean } = {},
): string {
  if (isAboutSending(remedy)) return sendingFixText(remedy);
  switch (remedy.kind) {
    case "reply-first":
      return "reply to the client first, and pass the value on in the background";
    case "keep-numbers":
      return "return the values as numbers";
    case "share-counts":
      return "keep one count per node, and let each node send its own to all others again and again";
    case "use-cas":
      return "replace that write with a cas from the value that was read, and start again if it fails";
    case "repeat-cas":
      return "acknowledge an addition only when a cas from the current value has succeeded, however many tries that takes";
    case "check-from":
      return "'from' must equal the key's current value, also in its type. If the key is a lock, release it on every path";
    case "sync":
      return usesLibrary
        ? "seq-kv may return old values: read with { sync: true }"
        : "seq-kv may return old values: before each read, write a value that no node has written before to a spare key, such as the node's id with a counter";
    case "use-lin-kv":
      return "lww-kv loses writes: use lin-kv";
    case "start-empty":
      return "error 20 only says that a key has no value yet: continue with an empty one, such as 0";
    case "create-key": {
      const advice = usesLibrary
        ? "use kv.update, or kv.createIfNotExists"
        : "set 'create_if_not_exists', or with Gyre's library use kv.update";
      return `a cas got error 20, because its key has no value yet: ${advice}`;
    }
    case "vote-once":
      return "vote for one candidate in each term, counting the node itself, and forget that vote only when the term rises";
    case "count-votes":
      return "lead only with the votes of a majority of all nodes. Count each node once, and only if its vote is for the current term";
    case "compare-logs":
      return "vote only for a candidate whose last entry has a higher term than the voter's, or the same term and at least the same index";
    case "count-copies":
      return "commit an entry only when a majority has it. Take a follower's progress from the request that it has accepted, and ignore replies from earlier terms";
    case "commit-own-term":
      return "count copies only for an entry of the leader's own term, which then commits the earlier entries, too (figure 8 of Raft's paper)";
    case "check-previous":
      return "refuse entries unless the log has an entry with both the previous index and the previous term";
    case "store-raft-state":
      return "Raft survives a restart only if a node stores its term, its vote and its log before it replies. Without a disk, test without crashes";
    case "own-ids":
      return `different nodes make the same ids: build each id from the 'node_id' from "init", a separator and a counter, as in "n1-7"`;
    case "id-as-string":
      return "return the id as a string";
    case "new-msg-id":
      return "give each request a new 'msg_id'";
    case "copy-msg-id":
      return "'in_reply_to' must be the request's 'msg_id'";
    case "add-in-reply-to":
      return `the reply "${remedy.type}" has no 'in_reply_to': set that to the 'msg_id' of its request`;
    case "handle-reply":
      return `the reply to a message without a 'msg_id' goes to a handler: add one for "${remedy.type}" that does nothing`;
    case "swap-addresses":
      return "swap the request's 'src' and 'dest'";
    case "mend-reaper":
      return CALLBACK_FIXES[remedy.mistake];
    case "skip-removed":
      return `${remedy.msgId} is the 'msg_id' of an RPC that a reply or the reaper may have removed already. Remove an RPC from all tables in one step, under one lock if there are threads, and skip it if it is gone`;
    case "add-type":
      return "put a 'type' into the body of each message";
    case "answer-at-once":
      return "answer each line at once. Either the program doesn't flush stdout after each line, or it waits for the end of stdin";
    case "end-line":
      return "end each message with a line break";
    case "read-unbuffered":
      return "that line came together with another, so it may have waited in a buffer, where select() and poll() don't see it. If you use those, read stdin without a buffer";
  }
}

/** Returns the note "Fix", if there is a remedy. */
export function fixNotes(
  remedy: Remedy | undefined,
  { usesLibrary = false }: { usesLibrary?: boolean } = {},
): Note[] {
  if (remedy === undefined) return [];
  const text = `${fixText(remedy, { usesLibrary })}.`;
  return [{ label: "Fix", kind: remedy.kind, text }];
}
