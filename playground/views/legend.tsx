/** The legend below the network. It explains only what the picture contains. */
import { useRef } from "preact/hooks";
import type { Flying } from "../frame.ts";
import {
  busy,
  interventions,
  panels,
  recipe,
  types,
  words,
} from "../page/model.ts";
import { theme } from "../page/theme.ts";
import { colourOf, DARK, LIGHT, termColours } from "./colours.ts";
import { groups } from "./groups.ts";

type ErrorKind = NonNullable<Flying["error"]>;

/** Explains types whose names are abbreviations. */
const MEANINGS: Readonly<Record<string, string>> = {
  cas: "cas (compare and set)",
};
const ERRORS: Readonly<Record<ErrorKind, string>> = {
  refused: "error: not done",
  failed: "error: maybe done",
};
/** The maximum number of message types. */
const MOST_TYPES = 5;

export function Legend() {
  const palette = theme.value === "dark" ? DARK : LIGHT;
  const nodes = words.value?.nodes ?? [];
  const hasTerms = nodes.some(({ term }) => term !== undefined);
  const hasTimers = nodes.some(({ timers }) => timers !== undefined);
  const hasCallbacks = !hasTimers &&
    nodes.some(({ counts }) => counts.pending + counts.replied > 0);
  const known = types.value;
  const errors = useRef({ run: recipe.value, kinds: new Set<ErrorKind>() });
  if (errors.current.run !== recipe.value) {
    errors.current = { run: recipe.value, kinds: new Set() };
  }
  for (const { error } of busy.value ? [] : words.value?.flying ?? []) {
    if (error !== undefined) errors.current.kinds.add(error);
  }
  const dot = (colour: string, isReply = false) => (
    <span class={isReply ? "dot reply" : "dot"} style={{ "--of": colour }} />
  );
  const ring = (colour: string) => (
    <span class="ring" style={{ "--of": colour }} />
  );
  const colour = (type: string) =>
    colourOf({ type, error: undefined, term: undefined }, known, palette);
  const cuts = words.value?.cuts ?? [];
  const isOneWay = cuts.some(({ src, dest }) =>
    !cuts.some((other) => other.src === dest && other.dest === src)
  );
  const hasLosses = cuts.length > 0 || interventions.value.length > 0 ||
    (panels.value?.faults.length ?? 0) > 0;
  return (
    <ul class="legend" aria-label="Legend">
      {hasTerms || known.length === 0
        ? <li>{dot(palette.ink)} message</li>
        : known.slice(0, MOST_TYPES).map((type) => (
          <li key={type}>{dot(colour(type))} {MEANINGS[type] ?? type}</li>
        ))}
      <li>{dot(palette.soft, true)} reply</li>
      {(words.value?.clients.length ?? 0) > 0 && (
        <li>
          <span class="dot square" style={{ "--of": palette.soft }} />{" "}
          to or from a client
        </li>
      )}
      {hasLosses && (
        <li>
          <b class="error">✕</b> lost{cuts.length > 0 && " (pale: soon lost)"}
        </li>
      )}
      {isOneWay && (
        <li>
          <b class="error">┃</b> cut towards the nearer node
        </li>
      )}
      {(words.value?.unanswered.length ?? 0) > 0 && (
        <li>
          <span class="client silent">
            c1<sup>✗</sup>
          </span>{" "}
          got no reply
        </li>
      )}
      {groups.value.length > 1 && <li>clients reach all groups</li>}
      {[...errors.current.kinds].map((error) => (
        <li key={error}>
          {dot(
            colourOf({ type: "", error, term: undefined }, [], palette),
            true,
          )} {ERRORS[error]}
        </li>
      ))}
      {(words.value?.clients.length ?? 0) > 1 && (
        <li>
          <span class="client">c1</span> client, orange if it waits for long
        </li>
      )}
      {hasTerms && (
        <li>
          {[1, 2].map((term) => dot(termColours(term, palette.isDark).strong))}
          {" "}
          one colour per term
        </li>
      )}
      {hasTimers && (
        <li>
          {ring(palette.timer)}
          {hasTerms ? "time until an election" : "timer"}
        </li>
      )}
      {hasCallbacks && (
        <>
          <li>{ring(palette.waiting)} request waiting</li>
          <li>{ring(palette.how.replied)} answered</li>
          <li>{ring(palette.how.reaped)} timed out</li>
        </>
      )}
    </ul>
  );
}
