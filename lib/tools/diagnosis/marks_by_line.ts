/**
 * Corrects the marks of a run once the lines that sent its messages are known.
 *
 * A mark highlights one message in a timeline, and may also stand for similar
 * messages (`alike`). Messages that looked similar may turn out to come from
 * different source lines.
 */
import { isLost } from "../../testing/causes/messages/message.ts";
import type { Mark } from "../../testing/causes/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import { lookUpSenderStack, type Senders } from "./analysis/source_lines.ts";
import type { Examination } from "./examine.ts";
import { LOST } from "./marks.ts";

/** The largest number of further lines that get a mark for their lost messages. */
const MAX_OTHER_LINES = 2;
/** The messages whose sender is unknown count as coming from one line. */
const UNKNOWN_LINE = "unknown";

/**
 * Restricts each mark to the messages from its own source line. Lost messages
 * from another line get a new mark, because that line may be the one that gave
 * up retrying.
 */
export function splitMarksByLine<Run extends Examination>(
  run: Run,
  senders: Senders,
): Run {
  const lineThatSent = (m: number) => {
    const [call] = lookUpSenderStack(m, senders);
    if (call?.file === undefined && call?.line === undefined) {
      return UNKNOWN_LINE;
    }
    return `${call.file}:${call.line}`;
  };
  const marked = new Set(run.marks.map(({ m }) => m));
  const marks: Mark[] = [];
  for (const mark of run.marks) {
    const { m, role, alike = [] } = mark;
    const alikeByLine = groupBy(alike, lineThatSent);
    const ownLine = lineThatSent(m);
    marks.push({ ...mark, alike: alikeByLine.get(ownLine) });
    alikeByLine.delete(ownLine);

    const message = run.table.at(m);
    if (!message || !isLost(message)) continue;
    const otherLines = [...alikeByLine.values()].slice(-MAX_OTHER_LINES);
    for (const [first, ...rest] of otherLines) {
      if (marked.has(first)) continue;
      marked.add(first);
      marks.push({ m: first, role, labels: [LOST], alike: rest });
    }
  }
  return { ...run, marks };
}
