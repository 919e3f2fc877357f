/** The panel beside the network. Its size doesn't depend on its contents. */
import type { ComponentChildren, VNode } from "preact";
import {
  codeError,
  panels,
  type PanelTab,
  recipe,
  tab,
  textFrame,
} from "../page/model.ts";
import { isReplicated } from "../runs.ts";
import { Code } from "./code.tsx";
import { Diagram } from "./diagram.tsx";
import { Log } from "./log.tsx";
import { Messages } from "./messages.tsx";
import { Overview } from "./overview.tsx";
import { RaftLogs } from "./raft_logs.tsx";
import { chooseTab } from "./selection.ts";
import { Tabs } from "./tabs.tsx";

const TABS: readonly (readonly [PanelTab, string])[] = [
  ["nodes", "Overview"],
  ["messages", "Messages"],
  ["diagram", "Diagram"],
  ["logs", "Raft logs"],
  ["log", "Log"],
  ["code", "Code"],
];

/** Shows the tabs that apply to the run, and the contents of the chosen tab. */
export function Panel(): VNode {
  // Offer either "Raft logs" or "Log". Side by side, the two would be confused.
  const unused = isReplicated(recipe.value) ? "log" : "logs";
  const tabs = TABS.filter(([id]) => id !== unused || id === tab.value);
  return (
    <section class="panel" aria-label="Details">
      <Tabs name="Details" tabs={tabs} chosen={tab.value} choose={chooseTab}>
        {tabContents(tab.value)}
      </Tabs>
    </section>
  );
}

function tabContents(chosen: PanelTab): ComponentChildren {
  if (chosen === "code") return <Code />;
  if (textFrame.value === undefined) return <p class="empty">…</p>;
  switch (chosen) {
    case "nodes":
      return <Overview frame={textFrame.value} />;
    case "messages":
      return <Messages />;
    case "diagram":
      return <Diagram />;
    case "log":
      return <Log lines={codeError.value?.printed ?? panels.value?.log} />;
    case "logs":
      return panels.value?.logs && <RaftLogs logs={panels.value.logs} />;
  }
}
