/** The log of the nodes, and the output of the user's code. */
import type { VNode } from "preact";
import { type LogLine, MAX_LOG_LINES } from "../log_line.ts";
import { formatMs } from "../page/format_ms.ts";

/** Lists log lines with their times and nodes, or a hint if there are none. */
export function Log({ lines, isOwnOnly = false }: {
  /** The lines, or `undefined` while they are loading. */
  lines: readonly LogLine[] | undefined;
  /** Whether to show only the output of the user's code. */
  isOwnOnly?: boolean;
}): VNode | null {
  if (lines === undefined) return null;
  const shown = isOwnOnly ? lines.filter(({ isOwn }) => isOwn) : lines;
  if (shown.length === 0) {
    return (
      <p class="empty">
        Nothing yet. <code>console.log</code>{" "}
        in your JavaScript or TypeScript writes here.
      </p>
    );
  }
  return (
    <div class="lines">
      <ol class="log" aria-label="Log" tabIndex={0}>
        {lines.length === MAX_LOG_LINES && (
          <li class="soft">
            Only the latest lines are here. Go back in time to see earlier ones.
          </li>
        )}
        {shown.map(({ atMs, node, level, text, isOwn, line }, index) => (
          <li key={index} class={isOwn ? `${level} own` : level}>
            <span class="soft">{formatMs(atMs)}</span> <b>{node}</b>{" "}
            {line !== undefined && `line ${line}: `}
            {isOwn ? text : <span class="library">Gyre: {text}</span>}
          </li>
        ))}
      </ol>
    </div>
  );
}
