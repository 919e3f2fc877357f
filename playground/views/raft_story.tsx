/** The sentence about the leader in a run of Gyre's Raft, and what to do next. */
import type { InterventionAction } from "../../lib/sim/mod.ts";
import { listed } from "../../lib/util/listed.ts";
import { plural } from "../../lib/util/plural.ts";
import { fileFor, openFile } from "../page/files.ts";
import { type Loss, votesNeeded } from "../page/leadership.ts";
import {
  changesUntil,
  interventions,
  panels,
  playing,
  recipe,
  tab,
  words,
} from "../page/model.ts";
import { closedFor, firstLeader, type Opening } from "../page/opening.ts";
import { changeInterventions, intervene, togglePlay } from "../page/run.ts";
import { Do, NextLesson, nextLesson } from "./do.tsx";

export function RaftStory({ at }: { at: Opening }) {
  const { nowMs } = words.value!;
  const coming = interventions.value.length - changesUntil(nowMs).length;
  switch (at.step) {
    case "start":
      return <p>Five nodes elect a leader.</p>;
    case "crash":
      return (
        <p>
          Five nodes keep the data of one client. {at.leader} leads them.{" "}
          {coming > 0
            ? (
              <>
                Your earlier changes will be repeated.{" "}
                <Do act={() => changeInterventions(changesUntil(nowMs))}>
                  Remove them
                </Do>
              </>
            )
            : <Crash />}
        </p>
      );
    case "majority":
      return (
        <p>
          {at.lost && `${at.lost.node} is ${at.lost.how}. `}
          {at.leader} still reaches most nodes, so there is no election.{" "}
          {at.lost ? <Mend lost={at.lost} /> : <Connect />}
          {firstLeader.value && (
            <>
              {" or "}
              <Crash text="crash the leader" />
            </>
          )}
        </p>
      );
    case "election":
      return (
        <p>
          {electionText(at)}
          {!playing.value && (
            <>
              {" "}
              <Do act={togglePlay}>Play</Do>
            </>
          )}
        </p>
      );
    case "too few":
      return (
        <p>
          {at.left === 0 ? "No node" : `Only ${plural(at.left, "node")}`}{" "}
          can vote, and a leader needs {neededVotes()}{" "}
          votes. The others have lost their memory, as they keep nothing on
          disk. <Do act={undoLastCrash}>Undo the last crash</Do>
        </p>
      );
    case "paused":
      return (
        <p>
          A leader needs {neededVotes()} votes, and too few nodes can vote.{" "}
          <Do act={() => resume(at.nodes)}>Resume {listed(at.nodes)}</Do>
        </p>
      );
    case "split":
      return (
        <p>
          A leader needs {neededVotes()}{" "}
          votes, and no group has enough nodes that can vote. <Connect />
        </p>
      );
    case "cut":
      return (
        <p>
          A leader needs {neededVotes()}{" "}
          votes. With these lines cut, no node gets them. <Connect />
        </p>
      );
    case "healed":
      return (
        <p>
          {at.old !== undefined
            ? `${at.old} still believes that it leads, until it hears from ${at.leader}, the leader of term ${at.term}.`
            : at.isNew
            ? `${at.leader} leads now, and the others take over its log. Entries that differ are replaced, and recent requests are sent again.`
            : `${at.leader} still leads, and sends the others what they have missed.`}
          {" "}
          <Next />
        </p>
      );
    case "restarted":
      return (
        <p>
          {at.node}{" "}
          keeps nothing on disk, so it has lost its memory. It joins as a
          follower, and gets the data from {at.leader}. <Next />
        </p>
      );
    case "elected":
      return (
        <p>
          {at.leader} got {neededVotes()} votes, and leads now, in term{" "}
          {at.term}. {at.lost ? <Offers lost={at.lost} /> : <Next />}
        </p>
      );
  }
}

function electionText(
  { candidates, preCandidates, lost }: Opening & { step: "election" },
): string {
  if (candidates.length > 0) {
    return `${
      ask(candidates)
    } the others for their votes. A leader needs ${neededVotes()}.`;
  }
  if (preCandidates.length > 0) {
    const whom = preCandidates.length === 1 ? "it" : "them";
    return `${ask(preCandidates)} whether the others would vote for ${whom}.`;
  }
  if (lost?.how === "slow") {
    return `${lost.node} is slow, so its messages come late. If an orange ring runs out before one arrives, there is an election.`;
  }
  const cause = lost === undefined
    ? "Nobody leads"
    : lost.how === "cut off"
    ? "The leader is cut off"
    : `${lost.node} is ${lost.how}`;
  return `${cause}. The orange rings run out. Whose is the first to end?`;
}

function ask(nodes: readonly string[]): string {
  return `${listed(nodes)} ${nodes.length === 1 ? "asks" : "ask"}`;
}

const NUMBERS = ["no", "one", "two", "three", "four", "five", "six", "seven"];

/** Returns the number of votes that a leader needs, as a word. */
function neededVotes(): string {
  const count = votesNeeded(words.value!);
  return NUMBERS[count] ?? String(count);
}

/** Continues several nodes. */
async function resume(nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await intervene({ kind: "resume", node });
  if (!playing.value) togglePlay();
}

/** Makes an intervention, and plays, so that its effect is visible. */
async function change(action: InterventionAction): Promise<void> {
  if (await intervene(action) && !playing.value) togglePlay();
}

/** Removes the last crash, and the restarts of its node after it. */
function undoLastCrash(): void {
  const list = interventions.value;
  const outcomes = panels.value?.interventions ?? [];
  const last = list.findLastIndex(({ kind }, i) =>
    kind === "crash" && outcomes[i]?.outcome === "done"
  );
  if (last < 0) return; // the panels are not there yet
  const { node } = list[last] as { node: string };
  changeInterventions(
    list.filter((one, i) =>
      i !== last && !(i > last && one.kind === "restart" && one.node === node)
    ),
  );
}

/** Crashes the first leader. */
function Crash({ text = "Crash the leader." }: { text?: string }) {
  return (
    <Do act={() => change({ kind: "crash", node: firstLeader.value! })}>
      {text}
    </Do>
  );
}

/** Leads on to the first exercise, or else to the lessons. */
function Next() {
  return firstLeader.value ? <Crash /> : <NextLesson />;
}

/** Connects all nodes. */
function Connect() {
  const nodes = words.value!.nodes.map(({ id }) => id);
  return (
    <Do act={() => change({ kind: "partition", groups: [nodes] })}>
      Connect all nodes
    </Do>
  );
}

/** Brings a node back. */
function Mend({ lost: { node, how } }: { lost: Loss }) {
  if (how === "cut off") return <Connect />;
  const [name, action]: [string, InterventionAction] = how === "down"
    ? ["Restart", { kind: "restart", node }]
    : how === "paused"
    ? ["Resume", { kind: "resume", node }]
    : ["Speed up", { kind: "slow", node, messageMs: 0 }];
  return <Do act={() => change(action)}>{name} {node}</Do>;
}

/** The ways to go on after an election. */
function Offers({ lost }: { lost: Loss }) {
  const write = () => {
    closedFor.value = recipe.value;
    openFile(fileFor("echo"));
    tab.value = "code";
  };
  return (
    <>
      <Mend lost={lost} />
      {nextLesson.value && ", "}
      <NextLesson isInside />
      {" or "}
      <span class="kept">
        <Do act={write}>write your own node</Do>.
      </span>
    </>
  );
}
