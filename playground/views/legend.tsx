/**
 * The legend below the network. It lists only the symbols that matter in the
 * current run.
 */
import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { NodeView } from "../frame.ts";
import { busy, panels, recipe, textFrame, types } from "../page/model.ts";
import { termColours, typeColour } from "./colours.ts";
import { groupOf, groups } from "./groups.ts";
import { hasPile, PILE_OPACITY } from "./paint/piles.ts";
import { palette } from "./palette.ts";
import { findLongWait } from "./waiting_client.ts";

/** Explains types whose names are abbreviations. */
const MEANINGS = new Map([["cas", "cas (compare and set)"]]);
/** The maximum number of message types in the legend. */
const MAX_TYPES = 5;

/**
 * Returns whether a condition has held at any time in this run. That keeps
 * entries in the legend, which would be hard to read if they came and went.
 */
function useHasEverHeld(holds: boolean): boolean {
  // The last run in which the condition held. Each run has its own recipe object.
  const seenInRun = useRef<LinkedRun | undefined>(undefined);
  // While a run loads, the frame still belongs to the previous run.
  if (holds && !busy.value) seenInRun.current = recipe.value;
  return seenInRun.current === recipe.value;
}

/** The CSS classes that change the shape of a dot, which is a filled circle by default. */
type DotKind =
  | ""
  | "reply"
  | "reply dashed"
  | "square"
  | "square reply"
  | "pale";

/** The symbol of a message, or of a node. */
export function Dot(
  { colour, kind = "" }: { colour: string; kind?: DotKind },
): VNode {
  return <span class={`dot ${kind}`} style={{ "--of": colour }} />;
}

/** The symbol of a ring around a node or a message. */
export function Ring({ colour }: { colour: string }): VNode {
  return <span class="ring" style={{ "--of": colour }} />;
}

/**
 * The entries for the messages that nodes send. If messages are coloured by
 * Raft term (`hasTerms`), one entry stands for all types.
 */
export function TypeEntries(
  { hasTerms = false }: { hasTerms?: boolean },
): VNode {
  const { nodeTypes = [] } = panels.value ?? {};
  const { soft } = palette.value;
  const colour = (type: string) => typeColour(type, types.value, palette.value);
  const listedTypes = hasTerms ? [] : nodeTypes.slice(0, MAX_TYPES);
  return (
    <>
      {listedTypes.length === 0 && (
        <li>
          <Dot colour={soft} /> message
        </li>
      )}
      {listedTypes.map((type) => (
        <li key={type}>
          <Dot colour={colour(type)} /> {MEANINGS.get(type) ?? type}
        </li>
      ))}
      <li>
        <Dot colour={soft} kind="reply" /> reply
      </li>
    </>
  );
}

/** The entry for the requests of clients, and their replies. */
export function ClientEntry({ text }: { text: string }): VNode {
  const { soft } = palette.value;
  return (
    <li>
      <Dot colour={soft} kind="square" />
      <Dot colour={soft} kind="square reply" /> {text}
    </li>
  );
}

/** The entries for error replies and lost messages. */
export function FailureEntries(): VNode {
  const { flying = [] } = textFrame.value ?? {};
  const hasErrors = useHasEverHeld(
    flying.some(({ error }) => error !== undefined),
  );
  return (
    <>
      {hasErrors && (
        <li>
          <Dot colour={palette.value.error} kind="reply" /> error
        </li>
      )}
      {panels.value?.hasLosses && (
        <li>
          <b class="error">✕</b> lost
        </li>
      )}
    </>
  );
}

/** The entry for the border between groups. */
export function PartitionEntry(): VNode {
  const { services = [] } = textFrame.value ?? {};
  return (
    <li>
      <b>┆</b> partition: {joinWithAnd(["clients", ...services])}{" "}
      still reach all nodes
    </li>
  );
}

/** The whole legend of a simulated run. */
export function Legend(): VNode {
  const { nodes = [], cuts = [], clients = [] } = textFrame.value ?? {};
  const hasTerms = nodes.some(({ term }) => term !== undefined);
  // A cut between two groups is drawn as a border, and any other as a cut line.
  const isLineCut = cuts.some(({ src, dest }) =>
    groupOf(src) === groupOf(dest)
  );
  return (
    <ul class="legend" aria-label="Legend">
      <TypeEntries hasTerms={hasTerms} />
      {clients.length > 0 && <ClientEntry text="client ↔ any node" />}
      <FailureEntries />
      {cuts.length > 0 && (
        <li>
          <Dot colour={palette.value.soft} kind="pale" /> will be lost
        </li>
      )}
      {isLineCut && (
        <li>
          <b class="error">┃</b> cut line: a partition between two nodes
        </li>
      )}
      {groups.value.length > 1 && <PartitionEntry />}
      <WaitingEntries />
      <NodeEntries nodes={nodes} hasTerms={hasTerms} />
    </ul>
  );
}

/** The entries for clients that wait, or have given up. */
function WaitingEntries(): VNode {
  const frame = textFrame.value;
  // A single client needs no entry, because its box says in words that it
  // waits.
  const hasWaited = useHasEverHeld(
    frame !== undefined && frame.clients.length > 1 &&
      frame.clients.some((id) => findLongWait(id, frame)),
  );
  const hasGivenUp = useHasEverHeld((frame?.unanswered.length ?? 0) > 0);
  return (
    <>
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
    </>
  );
}

/** The entries for the colours and rings of nodes. */
function NodeEntries(
  { nodes, hasTerms }: { nodes: readonly NodeView[]; hasTerms: boolean },
): VNode {
  const { soft, waiting, timer } = palette.value;
  const hasTimers = nodes.some(({ timers }) => timers !== undefined);
  const areTimersRequests = useHasEverHeld(
    nodes.some(({ timers }) => timers?.some(({ isRequest }) => isRequest)),
  );
  const timerMeaning = hasTerms ? "time until an election" : "timer";
  // This includes pre-candidates.
  const hasCandidate = nodes.some(({ role }) => role?.endsWith("candidate"));
  // The rings show a node's timers if it has any, and otherwise its requests.
  const hasRequestRings = !hasTimers &&
    nodes.some(({ counts }) => counts.pending + counts.replied > 0);
  return (
    <>
      {hasTerms && (
        <li>
          <Dot colour={termColours(1, palette.value).strong} />
          <Dot colour={termColours(2, palette.value).strong} />{" "}
          one colour per term
        </li>
      )}
      {hasTimers && (
        <li>
          <Ring colour={areTimersRequests ? waiting : timer} />
          {areTimersRequests ? "request waiting" : timerMeaning}
        </li>
      )}
      {hasCandidate && (
        <li>
          <Dot colour={soft} kind="reply dashed" /> wants to lead
        </li>
      )}
      {hasRequestRings && <RequestEntries nodes={nodes} />}
    </>
  );
}

/** The entries for the rings of a node's requests, and for how they end. */
function RequestEntries({ nodes }: { nodes: readonly NodeView[] }): VNode {
  const hasPiles = useHasEverHeld(nodes.some(hasPile));
  const { waiting, rpcOutcome: endings } = palette.value;
  return (
    <>
      <li>
        <Ring colour={waiting} /> request waiting
      </li>
      {hasPiles && (
        <li>
          <span
            class="pile"
            style={{ background: waiting, opacity: PILE_OPACITY }}
          />{" "}
          more requests
        </li>
      )}
      <li>
        <Ring colour={endings.replied} /> answered
      </li>
      <li>
        <Ring colour={endings.reaped} /> timed out
      </li>
    </>
  );
}
