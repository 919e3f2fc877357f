/** The node, the message and the tab that the user has selected. */
import { type PanelTab, selected, tab } from "../page/model.ts";
import { refreshPanels } from "../page/run.ts";

/** Returns the id of the selected node, if a node is selected. */
export function selectedNode(): string | undefined {
  return selected.value?.kind === "node" ? selected.value.id : undefined;
}

/** Returns the number of the selected message, if a message is selected. */
export function selectedMessage(): number | undefined {
  return selected.value?.kind === "message" ? selected.value.m : undefined;
}

/** Opens a tab, and asks the worker for its contents. */
export function chooseTab(next: PanelTab): void {
  tab.value = next;
  refreshPanels();
}
