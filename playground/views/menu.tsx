/** The menu next to the selected node, link or message. */
import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect } from "preact/hooks";
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { Frame, NodeView } from "../frame.ts";
import {
  details,
  menuOpen,
  playing,
  recipe,
  select,
  type Selected,
  tab,
  words,
} from "../page/model.ts";
import { regroup } from "../page/regroup.ts";
import { intervene } from "../page/intervene.ts";
import { hold, refreshPanels, release, step } from "../page/run.ts";
import { isReplicated } from "../runs.ts";
import { useFocusInside } from "./focus.ts";
import { GROUP_NAMES, groups, MOST_GROUPS } from "./groups.ts";
import type { Point } from "./geometry.ts";
import type { Layout } from "./layout.ts";
import { messagePosition } from "./message_place.ts";
import { spaced } from "./unbroken.ts";
import { layout, pictureMs } from "./stage.ts";

/** The delay of a delayed or duplicated message, in ms. */
const LATER_MS = 1000;
/** The distance between a menu and its object, in px. */
const BESIDE = 14;

/** An entry of a menu. */
interface Entry {
  name: string;
  action: InterventionAction | (() => void);
}

export function Menu({ what }: { what: Selected }) {
  const at = words.value;
  /** Whether the menu of a node lists its lines, for people who can't hit one. */
  const hasLines = useSignal(false);
  useEffect(() => {
    // A message would arrive before the user has read the menu.
    if (what.kind !== "message") return;
    hold();
    return release;
  }, []);
  if (at === undefined) return null;
  switch (what.kind) {
    case "node": {
      const node = at.nodes.find(({ id }) => id === what.id);
      if (node === undefined) return null;
      const { role, term, state } = node;
      const said = state !== "up"
        ? state
        : role && `${role}${term === undefined ? "" : `, term ${term}`}`;
      const entries = hasLines.value
        ? linesOf(node.id, at)
        : [...forNode(node, at), {
          name: "Cut the line to…",
          action: () => {
            hasLines.value = true;
            menuOpen.value = true;
          },
        }];
      return (
        <Box
          key={hasLines.value}
          name={node.id}
          said={said}
          entries={entries}
          what={what}
        />
      );
    }
    case "link": {
      const { src, dest } = what;
      return (
        <Box
          name={`${src} – ${dest}`}
          entries={forLink(src, dest, at)}
          what={what}
        />
      );
    }
    case "message":
      return <MessageMenu m={what.m} what={what} at={at} />;
  }
}

function MessageMenu(
  { m, what, at }: { m: number; what: Selected; at: Frame },
) {
  const message = details.value;
  const isFlying = at.flying.some((one) => one.m === m);
  if (message === undefined) return null;
  const entries: Entry[] = [
    { name: "Drop", action: { kind: "drop", message: m } },
    {
      name: "Delay by 1 s",
      action: { kind: "delay", message: m, ms: LATER_MS },
    },
    {
      name: "Duplicate",
      action: { kind: "duplicate", message: m, ms: LATER_MS / 2 },
    },
    {
      name: "Deliver now",
      // A paused run would stop just before the arrival.
      action: async () => {
        const isDone = await intervene({ kind: "deliver", message: m });
        if (isDone && !playing.value) await step();
      },
    },
  ];
  return (
    <Box
      name={message.type}
      said={`${message.src} → ${message.dest}`}
      entries={isFlying ? entries : []}
      what={what}
    >
      <code>
        {spaced(
          isReplicated(recipe.value)
            ? message.body.replace(RAFT_DETAILS, "")
            : message.body,
        )}
      </code>
      {!isFlying && <p>It is not on its way any more.</p>}
    </Box>
  );
}

/** The fields of Raft's messages that only “Details” shows, so that the others fit. */
const RAFT_DETAILS =
  /"(?:from|to)":"n\d+\/\w+",|"(?:preVote|transfer)":false,/g;

/** Returns the possible changes of a node. */
function forNode(
  { id, state, rate, role }: NodeView,
  { nodes }: Frame,
): Entry[] {
  const isDown = state === "down";
  const group = groups.value.find((group) => group.includes(id));
  const all = nodes.map((node) => node.id);
  const entries: Entry[] = [{
    name: isDown ? "Restart" : "Crash",
    action: { kind: isDown ? "restart" : "crash", node: id },
  }];
  if (groups.value.length > 1) {
    entries.push({
      name: "Reconnect all",
      action: { kind: "partition", groups: [all] },
    });
  }
  for (const [number, other] of groups.value.slice(0, MOST_GROUPS).entries()) {
    if (other === group || group?.length === 1 && groups.value.length === 2) {
      continue;
    }
    entries.push({
      name: `Move to group ${GROUP_NAMES[number]}`,
      action: () => regroup(id, number),
    });
  }
  if (group?.length !== 1 && nodes.length > 1) {
    const number = Math.max(1, groups.value.length);
    entries.push({
      name: "Cut off",
      action: () => regroup(id, number),
    });
  }
  if (isDown) return entries;
  const isPaused = state === "paused";
  const isSlow = state === "slow";
  entries.push({
    name: isPaused ? "Resume" : "Pause",
    action: { kind: isPaused ? "resume" : "pause", node: id },
  }, {
    name: isSlow ? "Full speed" : "Slow down",
    action: isSlow
      ? { kind: "slow", node: id, messageMs: 0 }
      : { kind: "slow", node: id, messageMs: 200, callbackMs: 20 },
  });
  if (!isReplicated(recipe.value) || role === "leader" && rate === 1) {
    return entries;
  }
  // At twice the speed, its longest timeout is as short as the others' shortest.
  entries.push({
    name: rate === 1 ? "Make it time out first" : "Normal timeouts",
    action: { kind: "clock", node: id, rate: rate === 1 ? 2 : 1 },
  });
  return entries;
}

/** Returns entries that open the menus of a node's links. */
function linesOf(src: string, { nodes }: Frame): Entry[] {
  return nodes.filter(({ id }) => id !== src).map(({ id: dest }) => ({
    name: `${src} – ${dest}`,
    action: () => select({ kind: "link", src, dest }, true),
  }));
}

/** Returns the possible changes of a link. */
function forLink(src: string, dest: string, { cuts }: Frame): Entry[] {
  const isCut = (from: string, to: string) =>
    cuts.some((cut) => cut.src === from && cut.dest === to);
  const ways = [[src, dest], [dest, src]] as const;
  const areCut = ways.every(([from, to]) => isCut(from, to));
  return [
    {
      name: areCut ? "Restore" : "Cut",
      action: { kind: areCut ? "mend" : "cut", src, dest },
    },
    ...ways.map(([from, to]): Entry => {
      const isOneCut = isCut(from, to);
      return {
        name: `${isOneCut ? "Restore" : "Cut"} ${from} → ${to}`,
        action: {
          kind: isOneCut ? "mend" : "cut",
          src: from,
          dest: to,
          oneWay: true,
        },
      };
    }),
  ];
}

function Box({ name, said, entries, what, children }: {
  name: string;
  said?: string | undefined;
  entries: readonly Entry[];
  what: Selected;
  children?: ComponentChildren;
}) {
  const box = useFocusInside<HTMLDivElement>();
  const size = useSignal({ width: 190, height: 180 });
  useLayoutEffect(() => {
    const { offsetWidth: width, offsetHeight: height } = box.current!;
    const now = size.peek();
    if (width !== now.width || height !== now.height) {
      size.value = { width, height };
    }
  });
  const { x, y } = besideObject(what, size.value);
  return (
    <div
      class="menu"
      ref={box}
      role="dialog"
      aria-label={`Change ${name}`}
      style={{ left: `${x}px`, top: `${y}px` }}
      onKeyDown={({ key }) => {
        const by = { ArrowDown: 1, ArrowUp: -1 }[key];
        if (by === undefined) return;
        const buttons = [...box.current!.querySelectorAll("button")];
        const at = buttons.findIndex((one) => one === document.activeElement);
        buttons.at((at + by) % buttons.length)!.focus();
      }}
    >
      <p>
        <strong>{name}</strong> {said}
      </p>
      {children}
      {entries.map(({ name, action }) => (
        <button
          key={name}
          type="button"
          onClick={() => {
            menuOpen.value = false;
            if (typeof action === "function") action();
            else intervene(action);
          }}
        >
          {name}
        </button>
      ))}
      {what.kind !== "link" && (
        <button
          type="button"
          onClick={() => {
            menuOpen.value = false;
            if (what.kind === "message") tab.value = "messages";
            else if (tab.value !== "logs") tab.value = "nodes"; // the logs have the form, too
            refreshPanels();
            // On a phone, they are below the network.
            requestAnimationFrame(() =>
              (document.querySelector("#node-title, .panel form") ??
                document.querySelector(".panel"))?.scrollIntoView()
            );
          }}
        >
          {what.kind === "node" ? "Send a request…" : "Details"}
        </button>
      )}
    </div>
  );
}

/** Returns the position of a menu, inside the picture. */
function besideObject(
  what: Selected,
  { width, height }: { width: number; height: number },
): Point {
  const now = layout.value;
  const { at, radius } = placeOfObject(what, now);
  const isRight = at.x + radius + BESIDE + width < now.width;
  const x = isRight ? at.x + radius + BESIDE : at.x - radius - BESIDE - width;
  const clamp = (value: number, most: number) =>
    Math.max(4, Math.min(most - 4, value));
  return {
    x: clamp(x, now.width - width),
    y: clamp(at.y - height / 3, now.height - height),
  };
}

function placeOfObject(
  what: Selected,
  now: Layout,
): { at: Point; radius: number } {
  const middle = { x: now.width / 2, y: now.height / 2 };
  if (what.kind === "node") {
    return { at: now.places.get(what.id) ?? middle, radius: now.nodeRadius };
  }
  if (what.kind === "message") {
    const flying = words.value?.flying.find(({ m }) => m === what.m);
    const at = flying && messagePosition(flying, pictureMs(), now);
    return { at: at ?? middle, radius: 4 };
  }
  const [a, b] = [now.places.get(what.src), now.places.get(what.dest)];
  if (!a || !b) return { at: middle, radius: 0 };
  return { at: { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }, radius: 0 };
}
