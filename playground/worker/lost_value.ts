/** Explains a value that a node lacks: it has restarted, the message was lost, or the handler that got it has stopped. */
import type { Finding, HistoryEntry } from "../../lib/sim/mod.ts";
import type { TraceEvent } from "./trace_event.ts";

/** The first value that a node lacks, and the node, in the text of a check. */
const LACKS =
  / contains (\S+), but (n\d+)'s|^(n\d+)'s .*is missing \d+ of \d+ \w+: ([^,]+)/;
/** The error of a handler whose request to another node had no reply. */
const TIMEOUT = /no reply from n\d+ within [\d.]+ ms/;

/** A hint, and the number of the lost message that it is about. */
export interface LostValue {
  text: string;
  lost?: number;
}

/**
 * Returns the hint; `undefined` if nothing is known.
 *
 * @param finding The failed check.
 * @param history The clients' operations.
 * @param trace The lines of the trace.
 */
export function lostValueIn(
  { text }: Pick<Finding, "text">,
  history: readonly HistoryEntry[],
  trace: readonly string[],
): LostValue | undefined {
  const [, one, there, here, other] = LACKS.exec(text) ?? [];
  const [element, node] = [one ?? other, there ?? here];
  if (element === undefined) return undefined;
  const { invokedAt = 0 } =
    history.find(({ f, value }) =>
      f === "add" && JSON.stringify(value) === element
    ) ?? {};
  const restartMs = restartOf(node!, trace);
  if (restartMs !== undefined && restartMs > invokedAt) {
    return {
      text: `${node} restarted at ${
        Math.round(restartMs)
      } ms, and forgot ${element}. The others must send it again. No client repeats earlier requests such as topology`,
    };
  }
  const message = lostWith(element, node!, trace);
  if (message !== undefined) {
    const { src, m: lost, why, body } = message;
    const where = why === "partition" ? " in a partition" : "";
    return {
      text:
        `${src} sent the value ${element} to ${node}, but that message was lost${where}. ${
          body!.msg_id === undefined
            ? "node.send never tells you that. Use node.rpc instead, and repeat it until it gets an answer"
            : `Keep sending it until ${node} answers, however long that takes`
        }, but don't let the client wait for that`,
      lost: lost!,
    };
  }
  const entry = history.find(({ f, value, error = "" }) =>
    f === "add" && JSON.stringify(value) === element && TIMEOUT.test(error)
  );
  return entry &&
    {
      text:
        `${entry.node} got ${element}, but its handler stopped at an error: ${
          TIMEOUT.exec(entry.error!)![0]
        }. So its later lines didn't run. Catch the error, and try again`,
    };
}

/** Returns the time of a node's last restart, in ms. */
function restartOf(node: string, trace: readonly string[]): number | undefined {
  const starts = trace.filter((line) =>
    line.includes('"e":"start"') && line.includes(`"node":"${node}"`)
  );
  return starts.length < 2
    ? undefined
    : (JSON.parse(starts.at(-1)!) as TraceEvent).t;
}

/** Returns the first message with a value that has not reached a node, and the reason. */
function lostWith(
  element: string,
  node: string,
  trace: readonly string[],
): TraceEvent | undefined {
  const lost = new Map(
    trace.filter((line) => line.includes('"e":"lost"'))
      .map((line): TraceEvent => JSON.parse(line)).map((
        { m, why },
      ) => [m, why!]),
  );
  const value = new RegExp(`[:[,]${RegExp.escape(element)}[\\],}]`);
  for (const line of trace) {
    if (!line.includes(`"dest":"${node}"`) || !value.test(line)) continue;
    const event: TraceEvent = JSON.parse(line);
    const { e, m, src, body } = event;
    const isNews = e === "send" && /^n\d/.test(src!) && lost.has(m) &&
      Object.entries(body!).some(([name, field]) =>
        !/^(msg_id|in_reply_to)$/.test(name) &&
        value.test(`[${JSON.stringify(field)}]`)
      );
    if (isNews) return { ...event, why: lost.get(m)! };
  }
  return undefined;
}
