/** Tells the worker which data the open tab of the side panel needs. */
import type { PanelQuery } from "../../panels.ts";
import { diagramClients, diagramWidth, filter, lesson, tab } from "../model.ts";

/** The number of events in the diagram. */
const DIAGRAM_EVENTS = 120;

/**
 * Returns the query for the open tab. The worker computes only what is asked
 * for.
 */
export function createPanelQuery(): PanelQuery {
  const query: PanelQuery = {
    messages: tab.value === "messages" ? filter.value : undefined,
    log: tab.value === "log" || tab.value === "code",
    logs: tab.value === "logs",
    chart: tab.value === "nodes",
    made: lesson.value !== undefined,
  };
  if (tab.value === "diagram") {
    query.drawing = {
      most: DIAGRAM_EVENTS,
      width: diagramWidth.value,
      clients: diagramClients.value,
    };
  }
  return query;
}
