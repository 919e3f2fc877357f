/**
 * The picture of the network: a canvas with the moving parts, overlaid with
 * buttons for the nodes and boxes for the clients and services.
 */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import type { Frame, WaitingClient } from "../frame.ts";
import {
  interventions,
  isOff,
  menuOpen,
  panels,
  playing,
  recorded,
  select,
  type Selected,
  selected,
  textFrame,
} from "../page/model.ts";
import { isReplaced } from "../page/replaced_changes.ts";
import { refreshSelectedMessage } from "../page/run.ts";
import { Bubble } from "./bubble.tsx";
import { Canvas } from "./canvas.tsx";
import { describeChange } from "./change_text.ts";
import { DropAreas } from "./drop_areas.tsx";
import { classNames, elementOf, useResize } from "./elements.ts";
import type { Point } from "./geometry.ts";
import { objectAt } from "./object_at.ts";
import { Legend } from "./legend.tsx";
import { Menu } from "./menu.tsx";
import { NodeButton } from "./node_button.tsx";
import { pointedAt } from "./pointed.ts";
import { layout, size, things } from "./stage.ts";
import { onlyClient } from "./things.ts";
import { findLongWait } from "./waiting_client.ts";

/**
 * The picture, with the description of the last step and the legend below it.
 */
export function Network(): VNode {
  return (
    <section class="network" aria-label="Network">
      <Stage />
      <p class="step" role="status">
        {playing.value ? "" : <StepText />}
      </p>
      <Legend />
    </section>
  );
}

/** Says what happened in a single step, and what the user changed after it. */
function StepText(): VNode | null {
  const { stepText, decision, step } = textFrame.value ?? {};
  if (stepText === undefined) return null;
  const changes = interventions.value;
  const sentences = [stepText];
  for (const [index, change] of changes.entries()) {
    if (change.step !== step) continue;
    if (isReplaced(change, changes[index + 1])) continue;
    // If the change dropped or delayed a message, the panels describe that message.
    const message = panels.value?.changed[index];
    sentences.push(`Then: ${describeChange(change, message)}.`);
  }
  return (
    <>
      <b>{decision}</b> {sentences.join(" ")}
    </>
  );
}

/** The interactive picture, without its caption and legend. */
export function Stage(): VNode {
  const stage = useRef<HTMLDivElement>(null);
  const isOverObject = useSignal(false);
  /**
   * The object that was under the pointer when it was pressed. By the time of
   * the click, a message has moved on.
   */
  const pressed = useRef<Selected | undefined>(undefined);
  useResize(stage, (next) => size.value = next);

  const toStagePoint = ({ clientX, clientY }: MouseEvent): Point => {
    const { left, top } = elementOf(stage).getBoundingClientRect();
    return { x: clientX - left, y: clientY - top };
  };
  const onPointerMove = (event: PointerEvent) => {
    const place = toStagePoint(event);
    const object = isOnCanvas(event) ? objectAt(place) : undefined;
    isOverObject.value = object !== undefined;
    // Pointing at a message shows its bubble, unless a menu is open.
    const showsBubble = object?.kind === "message" && !menuOpen.value;
    pointedAt.value = showsBubble ? { m: object.m, at: place } : undefined;
  };
  const onPointerLeave = () => {
    isOverObject.value = false;
    pointedAt.value = undefined;
  };
  const onClick = (event: MouseEvent) => {
    if (!isOnCanvas(event)) return;
    pointedAt.value = undefined;
    select(pressed.current, { opensMenu: true });
    refreshSelectedMessage();
  };
  return (
    <div
      class={classNames({ stage: true, off: isOff.value })}
      ref={stage}
      style={{ cursor: isOverObject.value ? "pointer" : "default" }}
      onPointerMove={onPointerMove}
      onPointerLeave={onPointerLeave}
      onPointerDown={(event) => pressed.current = objectAt(toStagePoint(event))}
      onClick={onClick}
    >
      <Canvas />
      <NodesAndBoxes />
      <DropAreas />
      <Bubble />
      {menuOpen.value && selected.value && (
        <Menu target={selected.value} key={JSON.stringify(selected.value)} />
      )}
    </div>
  );
}

/** Whether an event hit the canvas, and not a button or a menu above it. */
function isOnCanvas({ target }: Event): boolean {
  return target instanceof HTMLCanvasElement;
}

/** The buttons for nodes, and the boxes of clients and services. */
function NodesAndBoxes(): VNode {
  const { clients, services } = things.value;
  const { places } = layout.value;
  return (
    <>
      {textFrame.value?.nodes.map((node) => {
        const place = places.get(node.id);
        return place && <NodeButton key={node.id} node={node} place={place} />;
      })}
      {[...clients, ...services].map((id) => {
        const place = places.get(id);
        return place && <Box key={id} id={id} place={place} />;
      })}
    </>
  );
}

/** The box of a client or a service. */
function Box({ id, place }: { id: string; place: Point }): VNode {
  const shown = textFrame.value;
  const isService = things.value.services.includes(id);
  const isOnlyClient = onlyClient(things.value) === id;
  // The user watches a client after sending a request through it.
  const isWatched = interventions.value
    .some((change) => change.kind === "ask" && change.client === id);
  const request = shown && findShownRequest(id, shown, isWatched);
  // In a recording, clients may share a box, which shows the latest sender.
  const name = recorded.value?.senders[id] ?? id;
  const gaveUp = shown?.unanswered.includes(id) === true;
  return (
    <span
      class={classNames({
        thing: true,
        service: isService,
        client: !isService,
        waits: request !== undefined,
        silent: request === undefined && gaveUp,
      })}
      style={{ left: `${place.x}px`, top: `${place.y}px` }}
    >
      {isOnlyClient ? `client ${id}` : name}
      {shown?.unknownIds?.includes(id) && <small>(doesn’t exist)</small>}
      {shown?.stored?.store === id && (
        <small>
          {shown.stored.key} = <b>{shown.stored.value}</b>
        </small>
      )}
      {request && (isOnlyClient || isWatched) && describeWait(request)}
      {gaveUp && <sup>✗</sup>}
    </span>
  );
}

/**
 * Returns the request that a client is shown to wait for. A watched client shows
 * it at once, and any other only after a long wait.
 */
function findShownRequest(
  client: string,
  frame: Frame,
  isWatched: boolean,
): WaitingClient | undefined {
  return isWatched
    ? findLongWait(client, frame, 0)
    : findLongWait(client, frame);
}

function describeWait({ node, isLost }: WaitingClient): string {
  return ` waits for ${node}${isLost ? ", which has restarted" : ""}`;
}
