/**
 * The "Messages" tab: a table of the run's messages, and the body of the
 * selected message.
 */
import type { VNode } from "preact";
import { isClient } from "../../lib/testing/causes/messages/message.ts";
import { parseVerbatim } from "../../lib/util/exact_json.ts";
import { plural } from "../../lib/util/plural.ts";
import { describeEnds, describeFate } from "../message_words.ts";
import { goToMessage } from "../page/causes.ts";
import { formatMs } from "../page/format_ms.ts";
import {
  details,
  filter,
  panels,
  recorded,
  select,
  textFrame,
  types,
} from "../page/model.ts";
import { refreshPanels, refreshSelectedMessage } from "../page/run.ts";
import type { MessageDetails, MessageRow, Panels } from "../panels.ts";
import { listBlamed } from "./blamed.ts";
import { RaftMessages } from "./raft_messages.tsx";
import { selectedMessage } from "./selection.ts";

/** The number of rows that are visible without scrolling. */
const ROWS_IN_VIEW = 12;

/**
 * Splits a long message type before its last word, such as "appendEntries" and
 * "Reply", so that a narrow column can wrap it there.
 */
const LONG_TYPE = /^(.{9,})([A-Z_].*)$/;

/**
 * Matches an array in indented JSON that has no arrays or objects inside it.
 * No match starts inside a string, because strings contain no line breaks.
 */
const FLAT_ARRAY = /\[\n(?:"(?:\\.|[^"\\])*"|[^"[\]{}])*\]/g;

/**
 * Shows the selected message, a filter, and the messages that match the filter.
 */
export function Messages(): VNode {
  const messages = panels.value?.messages;

  return (
    <div class="fill">
      <RaftMessages />
      {details.value && <SelectedMessage message={details.value} />}
      <label class="stacked">
        Filter
        <input
          type="search"
          placeholder={suggestFilter()}
          value={filter}
          onInput={(event) => {
            filter.value = event.currentTarget.value;
            refreshPanels();
          }}
        />
      </label>
      {messages && <Table {...messages} />}
    </div>
  );
}

/** Returns a hint with an example of a filter. For a recording, it is a type that occurs there. */
function suggestFilter(): string {
  const [firstType = "init"] = types.value;
  return recorded.value
    ? `Search the whole run, such as: ${firstType}`
    : "Words to find, such as: n1 lost";
}

function Table({ rows, found, all }: NonNullable<Panels["messages"]>): VNode {
  if (rows.length === 0) {
    return (
      <p class="empty">
        {all === 0
          ? "No messages yet."
          : "No message contains all of these words."}
      </p>
    );
  }
  const showsHiddenClient = !recorded.value &&
    rows.slice(0, ROWS_IN_VIEW).some(hasHiddenClient);
  return (
    <>
      <div class="table messages" tabIndex={0}>
        <table>
          <caption class="hidden">Messages, newest first</caption>
          <thead>
            <tr>
              <th scope="col">sent</th>
              <th scope="col">from → to</th>
              <th scope="col">type</th>
              <th scope="col">state</th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => <Row key={row.m} row={row} />)}
          </tbody>
        </table>
      </div>
      <p class="soft">
        {found < all && `${found} of `}
        {plural(all, "message")}
        {recorded.value && rows.length < found &&
          `. The table has the ${rows.length} nearest to this moment.`}
        {showsHiddenClient &&
          ". Clients that aren’t in the picture only start the nodes and test them at the end."}
      </p>
    </>
  );
}

/**
 * Whether a message is from or to a client that the simulator has added, and
 * that the picture doesn't show.
 */
function hasHiddenClient({ src, dest }: MessageRow): boolean {
  return [src, dest].some((id) =>
    isClient(id) && !textFrame.value?.clients.includes(id)
  );
}

/** Whether a message is yet to be sent. Only a recording knows such messages. */
function isAhead({ atMs }: MessageRow): boolean {
  return recorded.value !== undefined && atMs > (textFrame.value?.nowMs ?? 0);
}

function Row({ row }: { row: MessageRow }): VNode {
  const { m, atMs, type, fate } = row;
  const blamed = listBlamed().find((other) => other.m === m);
  const [, typeStart = type, typeEnd] = LONG_TYPE.exec(type) ?? [];
  const selectRow = () => {
    // Only a message in flight can still be changed through its menu.
    select({ kind: "message", m }, { opensMenu: fate === "on its way" });
    refreshSelectedMessage();
  };
  const classes = [
    selectedMessage() === m && "selected",
    blamed && "blamed",
    isAhead(row) && "ahead",
  ];
  return (
    <tr class={classes.filter(Boolean).join(" ")}>
      <td class="number">{formatMs(atMs)}</td>
      <td>{describeEnds(row)}</td>
      <td>
        <button
          type="button"
          class="link"
          aria-label={`${type}, message ${m}, ${describeEnds(row)}`}
          onClick={selectRow}
        >
          {typeStart}
          <wbr />
          {typeEnd}
        </button>
      </td>
      <td class={fate === "lost" || fate === "garbled" ? "error" : "soft"}>
        {describeFate(row)}
        {blamed && blamed.label !== fate && <b>{blamed.label}</b>}
      </td>
    </tr>
  );
}

/** Shows a message with its body. */
export function SelectedMessage(
  { message }: { message: MessageDetails },
): VNode {
  const { type, atMs, endedMs = Infinity, body } = message;
  const hasEnded = endedMs < (textFrame.value?.nowMs ?? 0);
  return (
    <section class="selected-message" aria-label="Message">
      <p>
        <strong>{type}</strong> {describeEnds(message)}{" "}
        <span class="soft">{formatMs(atMs)}, {describeFate(message)}</span>{" "}
        {(hasEnded || isAhead(message)) && (
          <button
            type="button"
            class="link"
            onClick={() => goToMessage(message)}
          >
            Go to that moment
          </button>
        )}
      </p>
      <pre tabIndex={0}>{indent(body)}</pre>
    </section>
  );
}

/** Indents JSON, with each flat array on one line. A garbled body stays as it is. */
function indent(body: string): string {
  try {
    return JSON.stringify(parseVerbatim(body), null, 2)
      .replace(FLAT_ARRAY, (array) => array.replace(/\n\s*/g, " "));
  } catch {
    return body;
  }
}
