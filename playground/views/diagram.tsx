/**
 * The "Diagram" tab: a space-time diagram of the latest messages, in which each
 * node has a vertical lane and time runs downwards.
 */
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import {
  details,
  diagramClients,
  diagramWidth,
  panels,
  recorded,
  select,
  selected,
  textFrame,
} from "../page/model.ts";
import { refreshPanels, refreshSelectedMessage } from "../page/run.ts";
import {
  type DiagramParts,
  markSelected,
  messageNear,
  showDiagram,
} from "./diagram_dom.ts";
import { elementOf, useResize } from "./elements.ts";
import { RaftMessages } from "./raft_messages.tsx";
import { selectedMessage } from "./selection.ts";

/** The width of the scrollbar, in px. */
const SCROLLBAR_WIDTH = 18;

/**
 * Shows the worker's diagram, and lets the user select its arrows and lanes.
 */
export function Diagram(): VNode {
  const box = useRef<HTMLDivElement>(null);
  const lanes = useRef<HTMLDivElement>(null);
  const drawing = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLDivElement>(null);
  const parts = (): DiagramParts => ({
    box: elementOf(box),
    lanes: elementOf(lanes),
    drawing: elementOf(drawing),
    legend: elementOf(legend),
  });
  const svg = panels.value?.diagram ?? "";
  const hasArrows = svg.includes("data-m="); // the number of an arrow's message
  const target = selected.value;
  useResize(box, ({ width }) => resizeDiagram(width - SCROLLBAR_WIDTH));
  useEffect(() => showDiagram(parts(), svg), [svg]);
  useEffect(() => markSelected(parts(), target), [svg, target]);
  return (
    <div class="fill">
      <p class="row">
        <span class="soft">{caption()}</span>
        <ClientsChoice />
      </p>
      <RaftMessages />
      <div
        class="spacetime"
        ref={box}
        tabIndex={0}
        role="group"
        aria-label="Diagram of the last events: each node has a lane, and each message is an arrow. The messages are also in a table."
        onClick={selectClicked}
      >
        <div class="lanes" ref={lanes} aria-hidden="true" />
        <div class="drawing" ref={drawing} />
        <div class="legend" ref={legend} aria-hidden="true" />
        {!hasArrows && <p class="empty">{explainEmptyDiagram()}</p>}
      </div>
    </div>
  );
}

function resizeDiagram(width: number): void {
  if (width === diagramWidth.value) return;
  diagramWidth.value = width;
  refreshPanels();
}

/**
 * Describes the selected message. Returns a general caption if there is none, or
 * if it involves a client while clients are hidden.
 */
function caption(): string {
  const general = "Time runs downwards, but not to scale.";
  if (selectedMessage() === undefined || details.value === undefined) {
    return general;
  }
  const { type, src, dest, fate } = details.value;
  const involvesClient = textFrame.value?.clients.some((id) =>
    id === src || id === dest
  );
  if (involvesClient && !diagramClients.value) return general;
  return `${type} ${src} → ${dest}, ${fate}`;
}

function explainEmptyDiagram(): string {
  if (panels.value?.diagram === undefined) return "Loading…";
  if (diagramClients.value) return "No messages yet.";
  return "No messages between nodes. Tick “with clients” to see others.";
}

/**
 * The checkbox that adds lanes for the clients. A recording offers it only if
 * there are messages both between nodes and with clients.
 */
function ClientsChoice(): VNode | null {
  const hasClients = (textFrame.value?.clients.length ?? 0) > 0;
  const recording = recorded.value;
  const isOffered = !recording || (recording.hasPeers && hasClients);
  if (!isOffered) return null;
  return (
    <label class="end">
      <input
        type="checkbox"
        checked={diagramClients}
        onChange={(event) => {
          diagramClients.value = event.currentTarget.checked;
          refreshPanels();
        }}
      />
      with clients
    </label>
  );
}

/** Selects the message of an arrow, or the node of a lane's name. */
function selectClicked(event: MouseEvent): void {
  const m = messageNear(event);
  if (m !== undefined) {
    select({ kind: "message", m });
    refreshSelectedMessage();
  }
  if (!(event.target instanceof Element)) return;
  const lane = event.target.closest(".lanes > span")?.textContent;
  const node = textFrame.value?.nodes.find(({ id }) => id === lane);
  if (node) select({ kind: "node", id: node.id });
}
