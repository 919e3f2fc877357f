/** Follows a client's write through the messages of Raft. */
import { serverOf } from "../../lib/protocols/raft/messages.ts";
import type { SessionCommand } from "../../lib/protocols/raft/sessions.ts";
import type { HistoryEntry } from "../../lib/testing/sim/mod.ts";
import type { TracedBody, TraceEvent } from "../../lib/testing/trace/event.ts";
import { getOrInsert } from "../../lib/util/get_or_insert.ts";
import { parseJson, stringifyJson } from "../../lib/util/json.ts";

/** A command of Raft that a node has created for a client's write. */
interface TracedCommand {
  /** The time of the first message that contains the command, in ms. */
  firstSentMs: number;
  /** Whether another node has sent it to its followers. */
  isReplicatedByOther: boolean;
}

/**
 * Whether a leader other than the node that was asked has sent a write to its
 * followers.
 *
 * A command doesn't name its client, so identical writes to one node are told
 * apart by time: a command belongs to the latest write that precedes it, and
 * has no command yet.
 *
 * @param repeats The later, identical writes to the same node, in order.
 */
export function isPassedOn(
  write: HistoryEntry,
  repeats: readonly HistoryEntry[],
  trace: readonly string[],
): boolean {
  const commands = traceCommands(write, trace)
    .filter(({ firstSentMs }) => firstSentMs >= write.invokedAt);
  for (const { invokedAt } of repeats.toReversed()) {
    const last = commands.at(-1);
    const belongsToRepeat = last !== undefined && last.firstSentMs >= invokedAt;
    if (belongsToRepeat) commands.pop();
  }
  return commands.some(({ isReplicatedByOther }) => isReplicatedByOther);
}

/** Returns the commands of the write's node that have its key and value, oldest first. */
function traceCommands(
  { node, key, value }: HistoryEntry,
  trace: readonly string[],
): TracedCommand[] {
  const writeText = stringifyJson({ type: "write", key, value });
  const commandsById = new Map<string, TracedCommand>();
  for (const line of trace) {
    // Searching the text is faster than parsing every line of the trace.
    if (!line.includes(writeText)) continue;
    const { t, src, body }: TraceEvent = parseJson(line);
    if (body === undefined) continue;
    for (const { session, number, command } of listCommands(body)) {
      if (serverOf(session) !== node) continue;
      if (stringifyJson(command) !== writeText) continue;
      // Retries and retransmissions keep the session and the number.
      const traced = getOrInsert(commandsById, `${session} ${number}`, () => ({
        firstSentMs: t,
        isReplicatedByOther: false,
      }));
      if (body.type === "appendEntries" && src !== node) {
        traced.isReplicatedByOther = true;
      }
    }
  }
  return [...commandsById.values()];
}

/** Returns the commands that a message forwards to a leader, or replicates. */
function listCommands(body: TracedBody): SessionCommand[] {
  const { type, command, entries } = body;
  if (type === "raft_request") return [command].filter(isSessionCommand);
  if (!Array.isArray(entries)) return [];
  return entries.map((entry) => entry?.command).filter(isSessionCommand);
}

/** The user's own nodes may use the same message types with other contents. */
function isSessionCommand(value: unknown): value is SessionCommand {
  return value instanceof Object && "session" in value &&
    typeof value.session === "string";
}
