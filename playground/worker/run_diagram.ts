/**
 * Chooses the participants ("lanes") and the trace lines for the space-time
 * diagram of a simulated run.
 */
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import type { Broken } from "../frame.ts";
import type { DrawingWanted } from "../panels.ts";
import { drawDiagram } from "./diagram.ts";
import { listServices } from "./frame_of.ts";
import type { LoadedRun } from "./loaded_run.ts";
import { withPreVote } from "./trace_event.ts";

/** The types of Raft's messages. They come first, so that they have the same colours in all runs. */
const RAFT_TYPES = [
  "requestVote",
  "preVote",
  "appendEntries",
  "installSnapshot",
  "raft_request",
  "raft_hello",
  "raft_welcome",
];

/**
 * Returns the diagram of the last events up to a state as SVG, or "" before the
 * first message.
 */
export function drawRun(
  { recorder, checker: { firstBreak }, isReplicated }: LoadedRun,
  state: Snapshot,
  wanted: DrawingWanted,
): string {
  const { events } = state;
  const endpoints = recorder.endpoints(events);
  const listActive = (candidates: readonly { id: string }[]) =>
    candidates.map(({ id }) => id).filter((id) => endpoints.has(id));
  const nodes = listActive(state.nodes);
  if (nodes.length === 0) return "";
  const clients = wanted.clients ? listActive(state.clients) : [];
  const lanes = [...clients, ...nodes, ...listServices(state, endpoints)];

  const { lines, fromMs } = recorder.excerpt(events, wanted.most);
  if (firstBreak) {
    // The checker's failure was found afterwards, so the trace lacks it. Insert
    // it after the line of its event, counting from the end.
    const { broken } = firstBreak;
    const linesSince = events - broken.event;
    if (0 < linesSince && linesSince <= wanted.most) {
      lines.splice(lines.length - linesSince + 1, 0, toTraceLine(broken));
    }
  }
  const fixedTypes = isReplicated ? RAFT_TYPES : [];
  const types = [...new Set([...fixedTypes, ...recorder.types(events)])];
  const excerpt = { lines: lines.map(withPreVote), fromMs };
  return drawDiagram(excerpt, types, lanes, wanted.width);
}

function toTraceLine({ atMs, check, said }: Broken): string {
  return JSON.stringify({ t: atMs, e: "violation", check, text: said });
}
