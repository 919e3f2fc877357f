/** The "Failure" tab: a button for each message that the report blames. */
import type { VNode } from "preact";
import { describeEnds } from "../message_words.ts";
import { formatMs } from "../page/format_ms.ts";
import { details } from "../page/model.ts";
import { goToBlamed, listBlamed } from "../views/blamed.ts";
import { SelectedMessage } from "../views/messages.tsx";
import { selectedMessage } from "../views/selection.ts";

/** Lists the blamed messages, oldest first, and shows the selected message below them. */
export function Failure(): VNode {
  return (
    <div class="failure">
      <p class="soft">
        Select a message to go to its moment.
      </p>
      <ol>
        {listBlamed().map((blamed) => (
          <li key={blamed.m}>
            <button
              type="button"
              class="button"
              aria-pressed={selectedMessage() === blamed.m}
              onClick={() => goToBlamed(blamed)}
            >
              <span class="soft">{formatMs(blamed.sentMs)}</span>{" "}
              <span>{blamed.type} {describeEnds(blamed)}</span>{" "}
              <b class="error">{blamed.label}</b>
            </button>
          </li>
        ))}
      </ol>
      {details.value && <SelectedMessage message={details.value} />}
    </div>
  );
}
