/** Corrects the marks of a run once the lines that sent its messages are known. */
import { isLost } from "../../testing/explain/messages/message.ts";
import type { Mark } from "../../testing/explain/pointers.ts";
import { groupBy } from "../../util/group_by.ts";
import type { Senders } from "./analysis/source_lines.ts";
import type { Examination } from "./examine.ts";
import { LOST } from "./marks.ts";

/** The largest number of further lines that get a mark for their lost messages. */
const MAX_OTHER_LINES = 2;

/**
 * Lets each mark stand only for messages from its own line. Lost messages from
 * another line get their own mark, because that line may be the one that gave up.
 */
export function splitMarksByLine<Run extends Examination>(
  run: Run,
  { stacks, byMessage }: Senders,
): Run {
  const lineThatSent = (m: number) => {
    const { file, line } = stacks[byMessage[m] ?? -1]?.[0] ?? {};
    return `${file}:${line}`;
  };
  const marked = new Set(run.marks.map(({ m }) => m));
  const marks = run.marks.flatMap((mark): Mark[] => {
    const { m, role, alike = [] } = mark;
    const byLine = groupBy(alike, lineThatSent);
    const own = { ...mark, alike: byLine.get(lineThatSent(m)) };
    byLine.delete(lineThatSent(m));
    const message = run.table.at(m);
    if (!message || !isLost(message)) return [own];
    const others = [...byLine.values()].slice(-MAX_OTHER_LINES)
      .flatMap(([first, ...rest]) => {
        if (first === undefined || marked.has(first)) return [];
        marked.add(first);
        return { m: first, role, labels: [LOST], alike: rest };
      });
    return [own, ...others];
  });
  return { ...run, marks };
}
