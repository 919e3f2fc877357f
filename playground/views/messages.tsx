/** The table of messages, and the selected message. */
import { isClient } from "../../lib/testing/explain/messages/message.ts";
import { plural } from "../../lib/util/plural.ts";
import { goToMessage } from "../page/causes.ts";
import {
  details,
  filter,
  ms,
  panels,
  recorded,
  select,
  selected,
  types,
  words,
} from "../page/model.ts";
import { lookUpSelected, refreshPanels } from "../page/run.ts";
import type { MessageRow } from "../panels.ts";
import { RaftMessages } from "./raft_messages.tsx";

export function Messages() {
  const found = panels.value?.messages;
  return (
    <div class="fill">
      <RaftMessages />
      <Selected />
      <label class="stacked">
        Filter
        <input
          type="search"
          placeholder={`Words to find, such as: ${
            recorded.value ? types.value[0] ?? "init" : "n1 lost"
          }`}
          value={filter}
          onInput={(event) => {
            filter.value = event.currentTarget.value;
            refreshPanels();
          }}
        />
      </label>
      {found !== undefined && (found.rows.length === 0
        ? (
          <p class="empty">
            {found.all === 0
              ? "No messages yet."
              : "No message contains all of these words."}
          </p>
        )
        : (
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
                  {found.rows.map((row) => <Row key={row.m} row={row} />)}
                </tbody>
              </table>
            </div>
            <p class="soft">
              {found.found < found.all && `${found.found} of `}
              {plural(found.all, "message")}
              {!recorded.value && found.rows.slice(0, 12).some(isHidden) &&
                ". Clients that aren’t in the picture only start the nodes and test them at the end."}
            </p>
          </>
        ))}
    </div>
  );
}

/** Whether a message belongs to a client that the simulator has added. */
function isHidden({ src, dest }: MessageRow): boolean {
  return [src, dest].some((id) =>
    isClient(id) && !words.value?.clients.includes(id)
  );
}

/** Describes the state of a message. */
function stateOf({ fate, why }: Pick<MessageRow, "fate" | "why">): string {
  return why ? `${fate} (${why})` : fate;
}

/** A long type. A narrow column breaks it before its last part, such as "Reply". */
const LONG = /^(.{9,})([A-Z_].*)$/;

function Row({ row }: { row: MessageRow }) {
  const { m, atMs, src, dest, type, fate } = row;
  const [, start = type, end] = LONG.exec(type) ?? [];
  const isSelected = selected.value?.kind === "message" &&
    selected.value.m === m;
  return (
    <tr class={isSelected ? "selected" : ""}>
      <td class="number">{ms(atMs)}</td>
      <td>{src} → {dest}</td>
      <td>
        <button
          type="button"
          class="link"
          aria-label={`${type}, message ${m}, ${src} → ${dest}`}
          onClick={() => {
            select({ kind: "message", m }, fate === "on its way");
            lookUpSelected();
          }}
        >
          {start}
          <wbr />
          {end}
        </button>
      </td>
      <td class={fate === "lost" || fate === "garbled" ? "error" : "soft"}>
        {stateOf(row)}
      </td>
    </tr>
  );
}

/** The selected message with its body. */
function Selected() {
  const message = details.value;
  if (message === undefined) return null;
  const { type, src, dest, atMs, body } = message;
  return (
    <section class="selected-message" aria-label="Message">
      <p>
        <strong>{type}</strong> {src} → {dest}{" "}
        <span class="soft">{ms(atMs)}, {stateOf(message)}</span>{" "}
        {message.endedMs !== undefined &&
          message.endedMs < words.value!.nowMs && (
          <button
            type="button"
            class="link"
            onClick={() => goToMessage(message)}
          >
            Go to that moment
          </button>
        )}
      </p>
      <pre tabIndex={0}>{pretty(body)}</pre>
    </section>
  );
}

function pretty(body: string): string {
  try {
    // Short lists stay on one line.
    return JSON.stringify(JSON.parse(body), null, 2)
      .replace(/\[[^[\]{}]*\]/g, (list) => list.replace(/\s+/g, " "));
  } catch {
    return body;
  }
}
