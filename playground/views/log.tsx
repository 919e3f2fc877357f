/** The log of the nodes, and the output of the user's code. */
import { type LogLine, MOST_LOG_LINES } from "../log_line.ts";
import { ms } from "../page/model.ts";

/** @param isOwn Whether to show only the output of the user's code. */
export function Log({ all, isOwn: isOwnOnly = false }: {
  all: readonly LogLine[] | undefined;
  isOwn?: boolean;
}) {
  const lines = isOwnOnly ? all?.filter(({ isOwn }) => isOwn) : all;
  if (lines === undefined) return null;
  if (lines.length === 0) {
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
        {all!.length === MOST_LOG_LINES && (
          <li class="soft">
            Only the latest lines are here. Go back in time to see earlier ones.
          </li>
        )}
        {lines.map(({ atMs, node, level, text, isOwn, line }, i) => (
          <li key={i} class={`${level}${isOwn ? " own" : ""}`}>
            <span class="soft">{ms(atMs)}</span> <b>{node}</b>{" "}
            {line !== undefined && `line ${line}: `}
            {isOwn ? text : <span class="library">Gyre: {text}</span>}
          </li>
        ))}
      </ol>
    </div>
  );
}
