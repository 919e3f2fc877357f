/** Makes this process a round of the watch that has started it. */
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import {
  interruptAll,
  onInterrupt,
  outlastInterrupts,
} from "../../../tools/system/interrupt.ts";
import {
  recordFolders,
  type Round,
  ROUND_VARIABLE,
} from "../../shared/round/round.ts";

/**
 * Reads the round's instructions from stdin. Returns `undefined` if the watch ends first.
 * From then on, the end of stdin or Ctrl-C cancels the round, and silences its output.
 */
export async function joinRound(): Promise<Round | undefined> {
  // Nodes must get the same variables as without a watch, or a seed may give another run.
  delete process.env[ROUND_VARIABLE];
  const cancel = () => {
    console.log = console.error = () => {};
    interruptAll();
  };
  onInterrupt(cancel);
  outlastInterrupts(); // the watch kills a round that takes too long
  const lines = createInterface({ input: process.stdin }).on("close", cancel);
  const [text] = await Promise.race([
    once(lines, "line"),
    once(lines, "close"),
  ]);
  if (text === undefined) return undefined;
  const round: Round = JSON.parse(text);
  recordFolders(round);
  return round;
}
