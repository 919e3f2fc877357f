/**
 * The inline buttons in the commentary on a Raft run. Each offers a next
 * change, such as crashing the leader or reconnecting the nodes.
 */
import type { ComponentChildren, VNode } from "preact";
import { SIMULATION_DEFAULTS } from "../../lib/testing/sim/options.ts";
import type {
  Intervention,
  InterventionAction,
  InterventionOutcome,
} from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { Frame } from "../frame.ts";
import { newClientId } from "../lessons/lesson.ts";
import { fileFor, openFile } from "../page/files.ts";
import { changeInterventions, intervene } from "../page/intervene.ts";
import type { Loss } from "../page/voters.ts";
import {
  interventions,
  panels,
  playing,
  recipe,
  tab,
  textFrame,
} from "../page/model.ts";
import { closedFor, firstLeader } from "../page/raft_demo.ts";
import { seek, togglePlay } from "../page/run.ts";
import { InlineButton, NextLesson, nextLesson } from "./inline_buttons.tsx";
import { newValue } from "./requests.ts";

/**
 * Makes interventions, and then plays so that their effect is visible. The run
 * stays paused on the "Raft logs" tab, where the logs would change too quickly
 * to be read.
 */
async function interveneAndPlay(
  ...actions: InterventionAction[]
): Promise<void> {
  for (const action of actions) {
    if (!await intervene(action)) return;
  }
  if (!playing.value && tab.value !== "logs") togglePlay();
}

/** Offers to crash a node. */
export function Crash(
  { node, children }: { node: string; children: ComponentChildren },
): VNode {
  return (
    <InlineButton onClick={() => interveneAndPlay({ kind: "crash", node })}>
      {children}
    </InlineButton>
  );
}

/** Offers to crash the first leader, or else to take a lesson. */
export function Next(): VNode {
  const leader = firstLeader.value;
  return leader
    ? <Crash node={leader}>Crash the leader.</Crash>
    : <NextLesson />;
}

/** Offers to end the partition. */
export function Connect(): VNode {
  const nodes = textFrame.value?.nodes.map(({ id }) => id) ?? [];
  return (
    <InlineButton
      onClick={() => interveneAndPlay({ kind: "partition", groups: [nodes] })}
    >
      Connect all nodes
    </InlineButton>
  );
}

/**
 * Offers to bring back nodes that are down, paused or slow. If the first node is
 * cut off, it offers to end the partition instead.
 */
export function Mend({ lost }: { lost: readonly Loss[] }): VNode {
  if (lost[0]?.how === "cut off") return <Connect />;
  const remedies = lost.map(remedyFor);
  const firstVerb = remedies[0]?.verb;
  const isOneKind = remedies.every(({ verb }) => verb === firstVerb);
  const verb = isOneKind ? firstVerb : "Bring back";
  return (
    <InlineButton
      onClick={() => interveneAndPlay(...remedies.map(({ action }) => action))}
    >
      {verb} {joinWithAnd(lost.map(({ node }) => node))}
    </InlineButton>
  );
}

function remedyFor(
  { node, how }: Loss,
): { verb: string; action: InterventionAction } {
  if (how === "down") {
    return { verb: "Restart", action: { kind: "restart", node } };
  }
  if (how === "slow") {
    return { verb: "Speed up", action: { kind: "slow", node, messageMs: 0 } };
  }
  return { verb: "Resume", action: { kind: "resume", node } };
}

/** Offers the ways to continue after an election. */
export function AfterElection({ lost }: { lost: Loss }): VNode {
  const openEditor = () => {
    closedFor.value = recipe.value;
    openFile(fileFor("echo"));
    tab.value = "code";
  };
  return (
    <>
      <Mend lost={[lost]} />
      {nextLesson.value && ", "}
      <NextLesson isMidSentence />
      {" or "}
      <span class="kept">
        <InlineButton onClick={openEditor}>write your own node</InlineButton>.
      </span>
    </>
  );
}

/**
 * Offers to remove the last crash that has happened. The button does nothing
 * until the worker has reported the interventions' outcomes.
 */
export function UndoCrash(): VNode {
  const undo = () => {
    const outcomes = panels.value?.interventions ?? [];
    const changes = withoutLastCrash(interventions.value, outcomes);
    if (changes !== undefined) changeInterventions(changes);
  };
  return <InlineButton onClick={undo}>Undo the last crash</InlineButton>;
}

/**
 * Removes the last crash that has happened, and the later restarts of its node.
 * Returns `undefined` if no crash has happened.
 *
 * @param outcomes The outcome of each change, at the same index.
 */
function withoutLastCrash(
  changes: readonly Intervention[],
  outcomes: readonly InterventionOutcome[],
): Intervention[] | undefined {
  const position = changes.findLastIndex(({ kind }, index) =>
    kind === "crash" && outcomes[index]?.outcome === "done"
  );
  const crash = changes[position];
  if (crash?.kind !== "crash") return undefined;
  const restartsNode = (change: Intervention) =>
    change.kind === "restart" && change.node === crash.node;
  const later = changes.slice(position + 1)
    .filter((change) => !restartsNode(change));
  return [...changes.slice(0, position), ...later];
}

/**
 * Goes back to just after a leader was cut off, and sends a write to it. At a
 * later time, the node would have stepped down and would refuse the write.
 */
export async function rewindAndWrite(
  node: string,
  cutMs: number,
  frame: Frame,
): Promise<void> {
  const { operations = SIMULATION_DEFAULTS.operations } = recipe.value.options;
  const value = Number(newValue(operations, interventions.value));
  const operation = { f: "write", key: 0, value };
  const client = newClientId(frame);
  tab.value = "logs";
  await seek({ atMs: cutMs + 1 });
  if (await intervene({ kind: "ask", client, node, operation })) togglePlay();
}
