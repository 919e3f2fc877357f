/** The diagram of the last events: time runs downwards. */
import { useEffect, useRef } from "preact/hooks";
import { drawingOf } from "../page/drawing.ts";
import {
  details,
  diagramClients,
  diagramWidth,
  panels,
  recorded,
  select,
  selected,
  words,
} from "../page/model.ts";
import { lookUpSelected, refreshPanels } from "../page/run.ts";
import { RaftMessages } from "./raft_messages.tsx";

/** The width of the scrollbar, in px. */
const SCROLLBAR = 18;

export function Diagram() {
  const box = useRef<HTMLDivElement>(null);
  const lanes = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLDivElement>(null);
  const svg = panels.value?.diagram ?? "";
  const chosen = selected.value;
  const message = details.value;
  const isHidden = message !== undefined && !diagramClients.value &&
    words.value?.clients.some((id) =>
      id === message.src || id === message.dest
    );
  const hasChoice = recorded.value === undefined ||
    recorded.value.hasPeers && words.value!.clients.length > 0;
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const width = Math.round(entry!.contentRect.width) - SCROLLBAR;
      if (width === diagramWidth.value) return;
      diagramWidth.value = width;
      refreshPanels();
    });
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  useEffect(() => {
    const drawing = box.current!.querySelector(".drawing")!;
    const drawn = drawingOf(svg);
    drawing.replaceChildren(drawn ?? "");
    lanes.current!.replaceChildren(...headings(drawing));
    // The legend stays visible, too, and leaves no gap at the top.
    const explained = drawn?.querySelector("[data-legend]");
    legend.current!.replaceChildren(explained ?? "");
    const height = explained?.getAttribute("height") ?? 0;
    if (drawn) drawn.style.marginTop = `-${height}px`;
    // The background must be below all of them.
    lanes.current!.style.width = `${drawn?.getAttribute("width") ?? 0}px`;
    box.current!.scrollTop = box.current!.scrollHeight;
  }, [svg]);
  useEffect(() => {
    const { current } = box;
    for (const old of current!.querySelectorAll(".selected")) {
      old.classList.remove("selected");
    }
    if (chosen?.kind === "node") {
      [...lanes.current!.children].find(({ textContent }) =>
        textContent === chosen.id
      )?.classList.add("selected");
    }
    if (chosen?.kind !== "message") return;
    for (const arrow of current!.querySelectorAll(`[data-m="${chosen.m}"]`)) {
      arrow.classList.add("selected");
      const { top, height } = arrow.getBoundingClientRect();
      const { top: from, height: room } = current!.getBoundingClientRect();
      if (top < from + 30 || top + height > from + room) {
        current!.scrollTop += top - from - room / 2;
      }
    }
  }, [svg, chosen]);
  return (
    <div class="fill">
      <p class="row">
        <span class="soft">
          {chosen?.kind === "message" && message && !isHidden
            ? `${message.type} ${message.src} → ${message.dest}, ${message.fate}`
            : "Time runs downwards, but not to scale."}
        </span>
        {hasChoice && (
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
        )}
      </p>
      <RaftMessages />
      <div
        class="spacetime"
        ref={box}
        tabIndex={0}
        role="group"
        aria-label="Diagram of the last events: each node has a lane, and each message is an arrow. The messages are also in a table."
        onClick={(event) => {
          const target = event.target as Element;
          const m = arrowAt(event)?.getAttribute("data-m");
          if (m != null) {
            select({ kind: "message", m: Number(m) });
            lookUpSelected();
          }
          const lane = target.closest(".lanes > span")?.textContent;
          const node = words.value?.nodes.find(({ id }) => id === lane);
          if (node) select({ kind: "node", id: node.id });
        }}
      >
        <div class="lanes" ref={lanes} aria-hidden="true" />
        <div class="drawing" />
        <div class="legend" ref={legend} aria-hidden="true" />
        {!svg.includes("data-m=") && (
          <p class="empty">
            {panels.value?.diagram === undefined
              ? "Loading…"
              : diagramClients.value
              ? "No messages yet."
              : "No messages between nodes. Tick “with clients” to see others."}
          </p>
        )}
      </div>
    </div>
  );
}

/** Returns the arrow at a position, or near it: arrows are thin. */
function arrowAt({ clientX, clientY }: MouseEvent): Element | undefined {
  for (const away of [0, 2, 4, 7]) {
    for (const [x, y] of [[0, -1], [0, 1], [-1, 0], [1, 0]] as const) {
      const arrow = document.elementFromPoint(
        clientX + x * away,
        clientY + y * away,
      )?.closest("[data-m]");
      if (arrow) return arrow;
    }
  }
}

/** Removes the lanes' names from a diagram, and returns them. They stay visible while the diagram is scrolled. */
function headings(drawing: Element): Element[] {
  const headings = new Map<string, Element>();
  for (const text of drawing.querySelectorAll<SVGElement>("[data-lane]")) {
    const heading = document.createElement("span");
    heading.textContent = text.dataset["lane"]!;
    heading.style.left = `${text.getAttribute("x")}px`;
    // A long name begins at its lane, where it doesn't cover the one before.
    if (heading.textContent.length > 3) heading.className = "long";
    headings.set(heading.textContent, heading);
    text.remove();
  }
  return [...headings.values()];
}
