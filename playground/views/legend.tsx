/** The legend below the network. It explains only what the picture has contained. */
import { useRef } from "preact/hooks";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { busy, panels, recipe, types, words } from "../page/model.ts";
import { theme } from "../page/theme.ts";
import { colourOf, DARK, LIGHT, type Palette, termColours } from "./colours.ts";
import { groupOf, groups } from "./groups.ts";
import { waitsLong } from "./waiting_client.ts";

/** Explains types whose names are abbreviations. */
const MEANINGS: Readonly<Record<string, string>> = {
  cas: "cas (compare and set)",
};
/** The maximum number of message types. */
const MOST_TYPES = 5;

/** Whether a condition has held at some time in this run. Entries that come and go would be hard to read. */
export function useSeen(holds: boolean): boolean {
  const run = useRef<unknown>(undefined);
  if (holds && !busy.value) run.current = recipe.value;
  return run.current === recipe.value;
}

/** Returns the symbol of a message, or of a node. */
export function dot(colour: string, kind: string = "") {
  return <span class={`dot ${kind}`} style={{ "--of": colour }} />;
}

/** The entries for the messages that nodes send. */
export function TypeEntries(
  { palette, hasTerms }: { palette: Palette; hasTerms?: boolean },
) {
  const { nodeTypes = [] } = panels.value ?? {};
  const colour = (type: string) =>
    colourOf({ type, term: undefined }, types.value, palette);
  return (
    <>
      {hasTerms || nodeTypes.length === 0
        ? <li>{dot(palette.soft)} message</li>
        : nodeTypes.slice(0, MOST_TYPES).map((type) => (
          <li key={type}>{dot(colour(type))} {MEANINGS[type] ?? type}</li>
        ))}
      <li>{dot(palette.soft, "reply")} reply</li>
    </>
  );
}

export function Legend() {
  const palette = theme.value === "dark" ? DARK : LIGHT;
  const at = words.value;
  const { nodes = [], cuts = [], clients = [], services = [], flying = [] } =
    at ?? {};
  const { hasLosses = false } = panels.value ?? {};
  const hasTerms = nodes.some(({ term }) => term !== undefined);
  const hasTimers = nodes.some(({ timers }) => timers !== undefined);
  const hasLimits = useSeen(
    nodes.some(({ timers }) => timers?.some(({ isRequest }) => isRequest)),
  );
  const hasCallbacks = !hasTimers &&
    nodes.some(({ counts }) => counts.pending + counts.replied > 0);
  const hasErrors = useSeen(flying.some(({ error }) => error !== undefined));
  const hasWaited = useSeen(
    clients.length > 1 && clients.some((id) => waitsLong(id, at!)),
  );
  const hasGivenUp = useSeen((at?.unanswered.length ?? 0) > 0);
  const hasTrial = nodes.some(({ role }) => role?.endsWith("candidate"));
  const isLineCut = cuts.some(({ src, dest }) =>
    groupOf(src) === groupOf(dest)
  );
  const ring = (colour: string) => (
    <span class="ring" style={{ "--of": colour }} />
  );
  return (
    <ul class="legend" aria-label="Legend">
      <TypeEntries palette={palette} hasTerms={hasTerms} />
      {clients.length > 0 && (
        <li>
          {dot(palette.soft, "square")}
          {dot(palette.soft, "square reply")} client ↔ any node
        </li>
      )}
      {hasErrors && <li>{dot(palette.cut, "reply")} error</li>}
      {hasLosses && (
        <li>
          <b class="error">✕</b> lost
        </li>
      )}
      {cuts.length > 0 && <li>{dot(palette.soft, "pale")} will be lost</li>}
      {isLineCut && (
        <li>
          <b class="error">┃</b> cut line: a partition between two nodes
        </li>
      )}
      {groups.value.length > 1 && (
        <li>
          <b>┆</b> partition: {joinWithAnd(["clients", ...services])}{" "}
          still reach all nodes
        </li>
      )}
      {hasWaited && (
        <li>
          <span class="client waits">c1</span> a client waits
        </li>
      )}
      {hasGivenUp && (
        <li>
          <span class="client silent">
            c1<sup>✗</sup>
          </span>{" "}
          got no reply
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
          {ring(hasLimits ? palette.waiting : palette.timer)}
          {hasLimits
            ? "request waiting"
            : hasTerms
            ? "time until an election"
            : "timer"}
        </li>
      )}
      {hasTrial && (
        <li>
          {dot(palette.soft, "reply dashed")} wants to lead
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
