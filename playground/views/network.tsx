/** The network: a canvas with moving parts, and buttons above it. */
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import {
  frame,
  interventions,
  isOff,
  isReplaced,
  menuOpen,
  panels,
  playing,
  recorded,
  select,
  selected,
  speed,
  words,
} from "../page/model.ts";
import { hasFinger } from "../page/pointer.ts";
import { lookUpSelected } from "../page/run.ts";
import { Bubble } from "./bubble.tsx";
import { Canvas } from "./canvas.tsx";
import { textOf } from "./changes.tsx";
import { DropAreas } from "./drop_areas.tsx";
import { distance, type Point } from "./geometry.ts";
import { Legend } from "./legend.tsx";
import { Menu } from "./menu.tsx";
import { NodeButton } from "./node_button.tsx";
import { MOST_LINKED } from "./links.ts";
import { messageAt } from "./message_place.ts";
import { pointedAt } from "./pointed.ts";
import { layout, pictureMs, size, things } from "./stage.ts";
import { waitsLong } from "./waiting_client.ts";

export function Network() {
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
function StepText() {
  const { stepText, decision, step } = words.value ?? {};
  if (stepText === undefined) return null;
  const changes = interventions.value.flatMap((one, i) =>
    one.step === step && !isReplaced(one, interventions.value[i + 1])
      ? textOf(one, panels.value?.changed[i])
      : []
  );
  return (
    <>
      <b>{decision}</b>{" "}
      {[stepText, ...changes.map((text) => `Then: ${text}.`)].join(" ")}
    </>
  );
}

export function Stage() {
  const stage = useRef<HTMLDivElement>(null);
  const over = useSignal<"link" | "message" | undefined>(undefined);
  /** The object below the pointer when it was pressed. Until the click, a message moves on. */
  const pressed = useRef<ReturnType<typeof objectAt>>(undefined);

  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const { width, height } = entry!.contentRect;
      size.value = { width: Math.round(width), height: Math.round(height) };
    });
    observer.observe(stage.current!);
    return () => observer.disconnect();
  }, []);

  const placeOn = (event: PointerEvent | MouseEvent): Point => {
    const { left, top } = stage.current!.getBoundingClientRect();
    return { x: event.clientX - left, y: event.clientY - top };
  };
  return (
    <div
      class={isOff.value ? "stage off" : "stage"}
      ref={stage}
      style={{ cursor: over.value ? "pointer" : "default" }}
      onPointerMove={(event) => {
        const place = placeOn(event);
        const isFree = (event.target as HTMLElement).tagName === "CANVAS";
        const what = isFree ? objectAt(place) : undefined;
        over.value = what?.kind;
        pointedAt.value = what?.kind === "message" && !menuOpen.value
          ? { m: what.m, at: place }
          : undefined;
      }}
      onPointerLeave={() => {
        over.value = undefined;
        pointedAt.value = undefined;
      }}
      onPointerDown={(event) => pressed.current = objectAt(placeOn(event))}
      onClick={(event) => {
        if ((event.target as HTMLElement).tagName !== "CANVAS") return;
        pointedAt.value = undefined;
        select(pressed.current, true);
        lookUpSelected();
      }}
    >
      <Canvas />
      <Things />
      <DropAreas />
      <Bubble />
      {menuOpen.value && selected.value && (
        <Menu what={selected.value} key={JSON.stringify(selected.value)} />
      )}
    </div>
  );
}

/** The distance from which a pointer hits a message, in px. A finger is less exact. */
const REACH = 12;
const FINGER_REACH = 20;
/** The time that passes between aiming at a moving message and hitting it, in ms. */
const AIM_MS = 300;
/** Hit radius of a link, in px. Messages are smaller, and they move. */
const LINE_REACH = 9;

/** Returns the message or link at a position. */
function objectAt(place: Point) {
  const at = frame.value;
  if (at === undefined) return undefined;
  const shown = { frame: at, shownMs: pictureMs(), layout: layout.value };
  const message = messageAt(
    place,
    hasFinger() ? FINGER_REACH : REACH,
    shown,
    playing.value && speed.value < Infinity ? AIM_MS * speed.value : 0,
  );
  if (message) return { kind: "message", m: message.m } as const;
  const link = linkAt(place);
  return link && { kind: "link", ...link } as const;
}

/** Returns the nearest link to a position, if one is less than {@linkcode LINE_REACH} away. */
function linkAt(
  place: Point,
): { src: string; dest: string } | undefined {
  const { nodes } = things.value;
  if (nodes.length > MOST_LINKED || recorded.value) return undefined;
  const { places } = layout.value;
  let nearest: { src: string; dest: string } | undefined;
  let least = LINE_REACH;
  for (const [i, src] of nodes.entries()) {
    for (const dest of nodes.slice(i + 1)) {
      const away = distance(place, places.get(src)!, places.get(dest)!);
      if (away < least) [nearest, least] = [{ src, dest }, away];
    }
  }
  return nearest;
}

/** The buttons for nodes, and the names of clients and services. */
function Things() {
  const { clients, services, homes = {} } = things.value;
  const own = clients.filter((id) => !(id in homes));
  const { places } = layout.value;
  const at = words.value;
  return (
    <>
      {at?.nodes.map((node) =>
        places.has(node.id) && <NodeButton key={node.id} node={node} />
      )}
      {[...clients, ...services].map((id) => {
        const place = places.get(id);
        // The user watches a client that they have made ask.
        const isWatched = interventions.value.some((one) =>
          one.kind === "ask" && one.client === id
        );
        const waits = at && waitsLong(id, at, isWatched ? 0 : undefined);
        const isOnly = own.length === 1 && own[0] === id;
        const gaveUp = at?.unanswered.includes(id) === true;
        return place && (
          <span
            key={id}
            class={`thing ${services.includes(id) ? "service" : "client"}${
              waits ? " waits" : gaveUp ? " silent" : ""
            }`}
            style={{ left: `${place.x}px`, top: `${place.y}px` }}
          >
            {isOnly ? `client ${id}` : recorded.value?.senders[id] ?? id}
            {at?.stored?.store === id && (
              <small>
                {at.stored.key} = <b>{at.stored.value}</b>
              </small>
            )}
            {waits && (isOnly || isWatched) &&
              (waits.isLost
                ? ` waits for ${waits.node}, which has restarted`
                : ` waits for ${waits.node}`)}
            {gaveUp && <sup>✗</sup>}
          </span>
        );
      })}
    </>
  );
}
