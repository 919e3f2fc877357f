/** The menu of the selected node, link or message. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect } from "preact/hooks";
import type { Frame, NodeView } from "../frame.ts";
import {
  details,
  menuOpen,
  recipe,
  type Selected,
  tab,
  textFrame,
} from "../page/model.ts";
import { hold, refreshPanels, release } from "../page/run.ts";
import { isReplicated } from "../runs.ts";
import { MenuBox } from "./menu_box.tsx";
import {
  linkChoices,
  linkEntries,
  messageEntries,
  nodeEntries,
} from "./menu_entries.ts";
import { withBreakableFields } from "./unbroken.ts";

/**
 * Matches the fields of Raft's messages that the menu leaves out to save space.
 * “Details” shows them.
 */
const RAFT_DETAILS =
  /"(?:from|to)":"n\d+\/\w+",|"(?:preVote|transfer)":false,/g;

/** Shows the menu for the kind of object that `target` is. */
export function Menu({ target }: { target: Selected }): VNode | null {
  const frame = textFrame.value;
  if (frame === undefined) return null;
  switch (target.kind) {
    case "node":
      return <NodeMenu id={target.id} frame={frame} />;
    case "message":
      return <MessageMenu m={target.m} frame={frame} />;
    case "link":
      return (
        <MenuBox
          target={target}
          name={`${target.src} – ${target.dest}`}
          entries={linkEntries(target, frame)}
        />
      );
  }
}

function NodeMenu({ id, frame }: { id: string; frame: Frame }): VNode | null {
  /**
   * Whether the menu lists the node's links, for users who can't click a thin
   * line.
   */
  const listsLinks = useSignal(false);
  const node = frame.nodes.find((other) => other.id === id);
  if (node === undefined) return null;
  const listLinks = () => {
    listsLinks.value = true;
    menuOpen.value = true; // choosing an entry has closed the menu
  };
  const entries = listsLinks.value ? linkChoices(id, frame) : [
    ...nodeEntries(node, frame),
    { name: "Cut the line to…", action: listLinks },
  ];
  const openForm = () => {
    // The Raft logs have the form too, so they can stay open.
    if (tab.value !== "logs") tab.value = "nodes";
    revealDetails();
  };
  return (
    <MenuBox
      key={listsLinks.value}
      target={{ kind: "node", id }}
      name={id}
      subtitle={describeRole(node)}
      entries={[...entries, { name: "Send a request…", action: openForm }]}
    />
  );
}

function describeRole({ state, role, term }: NodeView): string | undefined {
  if (state !== "up") return state;
  return role && term !== undefined ? `${role}, term ${term}` : role;
}

function MessageMenu({ m, frame }: { m: number; frame: Frame }): VNode | null {
  useEffect(() => {
    // Pause while the menu is open, or the message would arrive before the user
    // has chosen.
    hold();
    return release;
  }, []);
  const message = details.value;
  if (message === undefined) return null;
  const isFlying = frame.flying.some((flying) => flying.m === m);
  const entries = isFlying ? messageEntries(m) : [];
  const openDetails = () => {
    tab.value = "messages";
    revealDetails();
  };
  const body = isReplicated(recipe.value)
    ? message.body.replace(RAFT_DETAILS, "")
    : message.body;
  return (
    <MenuBox
      target={{ kind: "message", m }}
      name={message.type}
      subtitle={`${message.src} → ${message.dest}`}
      entries={[...entries, { name: "Details", action: openDetails }]}
    >
      <code>{withBreakableFields(body)}</code>
      {!isFlying && <p>It is not on its way any more.</p>}
    </MenuBox>
  );
}

/**
 * Updates the side panel, and scrolls to it, because on a phone it is below the
 * network.
 */
function revealDetails(): void {
  refreshPanels();
  requestAnimationFrame(() => {
    const element = document.querySelector("#node-title, .panel form") ??
      document.querySelector(".panel");
    element?.scrollIntoView();
  });
}
