/**
 * Finds the code that handles a type of message by its counts: in each node, it
 * has run once for each such message, and at the times of those messages. That
 * works however the program dispatches its messages.
 */
import {
  isClient,
  type TracedMessage,
} from "../../testing/causes/messages/message.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { REACTION_MS } from "../../testing/causes/messages/timing.ts";
import { groupBy } from "../../util/group_by.ts";
import type { LineCount } from "../languages/shared/observer.ts";
import type { Place } from "../languages/shared/place.ts";
import type { ProcessCounts, RunCounts } from "./run_counts.ts";

/** The messages of one type that have reached a node, and the node's counts. */
interface Inputs {
  counts: ProcessCounts;
  /** The times of all arrivals in order, including those of duplicates. */
  arrivedMs: readonly number[];
  /** The number of arrivals that the node has had time to handle. */
  settled: number;
}

/** Returns the lines that ran once for each message with the type of `message`, in the order of their files. */
export function findLinesRunFor(
  message: TracedMessage,
  table: MessageTable,
  counts: RunCounts,
): Place[] {
  // A node reads its first request only after its start, which may take long.
  const fits = isSetUpRequest(message, table) ? fitsCount : fitsCountAndTime;
  const nodes = listInputs(message, table, counts);
  const busiest =
    nodes.toSorted((a, b) => b.arrivedMs.length - a.arrivedMs.length)[0];
  return [...busiest?.counts ?? []].flatMap(([file, lines]) =>
    [...lines.values()]
      .filter(({ line, count }) =>
        count > 0 &&
        nodes.every((node) => fits(node.counts.get(file)?.get(line), node))
      )
      .map(({ line }) => ({ file, line }))
  );
}

/** Lists the nodes that have counts for the whole run. A restart resets the counts. */
function listInputs(
  { body }: TracedMessage,
  { messages }: MessageTable,
  { byProcess }: RunCounts,
): Inputs[] {
  const similar = messages.filter((other) =>
    other.body.type === body.type && other.arrivals > 0
  );
  const byNode = groupBy(similar, ({ dest }) => dest);
  const settledUntilMs = (messages.at(-1)?.sentMs ?? 0) - REACTION_MS;
  const starts = groupBy([...byProcess], ([{ node }]) => node);
  return [...starts].flatMap(([node, [[, counts], restart]]) => {
    if (restart) return [];
    const received = byNode.get(node) ?? [];
    const arrivedMs = received
      .flatMap(({ arrivedMs, againMs = [] }) => [arrivedMs, ...againMs])
      .sort((a, b) => a - b);
    const unsettled = received.filter(({ arrivedMs, reply }) =>
      reply === undefined && arrivedMs > settledUntilMs
    );
    return { counts, arrivedMs, settled: arrivedMs.length - unsettled.length };
  });
}

/** Returns one request of each type that clients have sent after the set-up. */
export function listOperationRequests(table: MessageTable): TracedMessage[] {
  const requests = table.history.flatMap((entry) =>
    table.requestOf(entry) ?? []
  );
  return [...groupBy(requests, ({ body }) => body.type).values()]
    .map(([first]) => first);
}

/** Whether a message is a request such as `init`, which is no client's operation. */
export function isSetUpRequest(
  message: TracedMessage,
  table: MessageTable,
): boolean {
  return isClient(message.src) && table.operationOf(message) === undefined;
}

/** Whether a line ran once for each of a node's inputs. */
function fitsCount(
  line: LineCount | undefined,
  { arrivedMs, settled }: Inputs,
): boolean {
  const count = line?.count ?? 0;
  return settled <= count && count <= arrivedMs.length;
}

/** Whether a line also started to run when the first of those inputs arrived. */
function fitsCountAndTime(
  line: LineCount | undefined,
  inputs: Inputs,
): boolean {
  if (!fitsCount(line, inputs)) return false;
  const { count = 0, firstMs } = line ?? {};
  const [firstArrivalMs] = inputs.arrivedMs;
  if (count === 0 || firstArrivalMs === undefined) return true;
  // Much other code runs once, too, so only its time can tell it apart.
  if (firstMs === undefined) return count > 1;
  return firstMs >= 0 && Math.abs(firstMs - firstArrivalMs) <= REACTION_MS;
}
