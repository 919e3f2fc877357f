/** Selects the last inputs of a node that may have shaped its wrong result. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { Mark } from "../../../testing/explain/pointers.ts";
import { mark } from "../../../testing/explain/causes/marks.ts";
import { findWrongValues } from "../../../testing/explain/messages/focus.ts";
import {
  byArrival,
  isBetweenNodes,
  isClient,
  isStore,
  type TracedMessage,
} from "../../../testing/explain/messages/message.ts";
import {
  containsUnderKey,
  hasData,
} from "../../../testing/explain/messages/relevance.ts";
import type { MessageTable } from "../../../testing/explain/messages/table.ts";
import type { Subject } from "../../../testing/explain/messages/subject.ts";

/** The largest number of sources whose last message is marked. */
const MAX_SOURCES = 3;
/** The operations that write what another one reads, by the name of that one. */
const WRITES: Readonly<Record<string, string>> = {
  poll: "send",
  committed: "commit",
};

export interface InputMarks {
  /** The last messages from peers that had a wrong value. */
  withValue: Mark[];
  /** The last message of each source. If the problem has a key, only messages with that key count. */
  latest: Mark[];
}

export function inputMarks(entry: HistoryEntry, subject: Subject): InputMarks {
  const { table, problem: { kind, keys: [key] = [] } } = subject;
  const { m: last, request, sentMs, body: reply } = table.replyTo(entry)!;
  const inputs = table.messages.filter((one) =>
    one.m < last && one.dest === entry.node && one.arrivedMs <= sentMs &&
    one.body.type !== "error" && hasData(one)
  ).sort(byArrival);
  const fromPeers = inputs.filter(isBetweenNodes);
  const marksOf = (input: TracedMessage | undefined): Mark[] => {
    if (input === undefined) return [];
    const isFromPeer = isBetweenNodes(input);
    return [
      ...mark(input, isFromPeer ? "input" : "context"),
      // The line of an acknowledgement is in the handler that took the input.
      ...mark(table.at(input.reply), "receipt"),
    ];
  };
  // A node that asks a store during the operation need not remember anything.
  const usesMemory = !table.internal.some(({ m, src, dest }) =>
    request! < m && m < last && src === entry.node && isStore(dest)
  );
  if (key === undefined) {
    const fromStores = inputs.filter(({ src }) => usesMemory && isStore(src));
    const sources = groupBy(
      [...preferRequests(fromPeers, table), ...fromStores],
      (one) => `${one.src} ${table.at(one.request)?.body["key"]}`,
    );
    const recent = [...sources.values()]
      .sort((a, b) => byArrival(b.at(-1)!, a.at(-1)!)).slice(0, MAX_SOURCES);
    // Two messages of one source show what it repeats.
    const latest = [...recent.map((all) => all.at(-1)), recent[0]?.at(-2)];
    return { withValue: [], latest: latest.flatMap(marksOf) };
  }
  // Other problems name the writes that they contradict.
  const needsWrite = usesMemory &&
    (kind === "stale-read" || subject.operations.length === 1);
  const writes = inputs.filter((one) =>
    needsWrite && isClient(one.src) && one.m !== request &&
    table.operationOf(one)?.f === (WRITES[entry.f] ?? entry.f)
  );
  // The reply has such a value, or should have had it.
  const values = findWrongValues(subject).filter((value) =>
    kind !== "disagreement" || containsUnderKey(reply, key, value)
  );
  const hasKey = ({ body }: TracedMessage) => containsUnderKey(body, key);
  return {
    withValue: values.flatMap((value) =>
      marksOf(
        fromPeers.findLast(({ body }) => containsUnderKey(body, key, value)),
      )
    ),
    latest: [fromPeers, writes].flatMap((all) => marksOf(all.findLast(hasKey))),
  };
}

/** If peers send data on their own, their replies are probably acknowledgements, whatever fields those have. */
function preferRequests(
  messages: readonly TracedMessage[],
  table: MessageTable,
): readonly TracedMessage[] {
  const requests = messages.filter((message) =>
    !table.isAcknowledgement(message)
  );
  const hasPayload = requests.some((request) => table.hasPayload(request));
  return hasPayload ? requests : messages;
}
