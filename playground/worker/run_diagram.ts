/** Chooses the lanes and the lines for the diagram of a simulated run. */
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import type { DrawingWanted } from "../panels.ts";
import { draw } from "./diagram.ts";
import type { FirstBreak } from "./first_break.ts";
import { othersOf } from "./frame_of.ts";
import type { Recorder } from "./recorder.ts";
import { withPreVote } from "./trace_event.ts";

/** The types of Raft's messages. They have the same colours in all runs. */
const RAFT = [
  "requestVote",
  "preVote",
  "appendEntries",
  "installSnapshot",
  "raft_request",
  "raft_hello",
  "raft_welcome",
];

/** Returns the diagram of the last events before a state, as SVG. */
export function diagramOf(
  state: Snapshot,
  { recorder, firstBreak, isReplicated }: {
    recorder: Recorder;
    firstBreak: FirstBreak | undefined;
    isReplicated: boolean;
  },
  { most, width, clients }: DrawingWanted,
): string {
  const { events } = state;
  const { lines, fromMs } = recorder.last(events, most);
  const since = firstBreak && events - firstBreak.broken.event;
  if (since !== undefined && 0 < since && since <= most) {
    lines.splice(lines.length - since + 1, 0, lineOf(firstBreak!));
  }
  const nodes = state.nodes.map(({ id }) => id);
  const ends = recorder.ends(events);
  const askers = state.clients.map(({ id }) => id).filter((id) => ends.has(id));
  const others = othersOf(state, ends);
  const there = nodes.filter((id) => ends.has(id));
  if (there.length === 0) return "";
  const lanes = [...clients ? askers : [], ...there, ...others];
  const types = recorder.types(events);
  if (isReplicated) types.unshift(...RAFT);
  return draw(
    { lines: lines.map(withPreVote), fromMs },
    [...new Set(types)],
    lanes,
    width,
  );
}

/** Formats a failure as a trace line. */
function lineOf({ broken: { atMs, check, said: text } }: FirstBreak): string {
  return JSON.stringify({ t: atMs, e: "violation", check, text });
}
