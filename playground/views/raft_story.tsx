/** The sentence about the leader in a run of Gyre's Raft, and what to do next. */
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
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
import { changeInterventions, intervene } from "../page/intervene.ts";
import { seek, togglePlay } from "../page/run.ts";
import { newClient } from "../lessons/lesson.ts";
import { newValue } from "./requests.ts";
import { Do, NextLesson, nextLesson } from "./do.tsx";

/** The time within which nodes that are back have usually caught up, in ms. */
const CATCH_UP_MS = 2000;

export function RaftStory({ at }: { at: Opening }) {
  const { nowMs, nodes } = words.value!;
  const coming = interventions.value.length - changesUntil(nowMs).length;
  const starting = nodes.find(({ state }) => state === "starting");
  if (starting !== undefined && at.step !== "start" && at.step !== "crash") {
    return (
      <p>
        {starting.id}{" "}
        starts, which takes a moment. Until then, it answers nobody. <Play />
      </p>
    );
  }
  switch (at.step) {
    case "start":
      return <p>Five nodes elect a leader.</p>;
    case "crash":
      return (
        <p>
          Five simulated servers, or nodes, keep a client’s data. {at.leader}
          {" "}
          leads them. {coming > 0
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
    case "hasty":
      return (
        <p>
          The clock of {at.node}{" "}
          is fast, so its ring runs out first once the leader is silent.{" "}
          <Do act={() => change({ kind: "crash", node: at.leader })}>
            Crash {at.leader}
          </Do>
        </p>
      );
    case "deposed":
      return (
        <p>
          A node has come back with a later term, so {at.leader}{" "}
          {at.hasHeard ? "has stopped leading" : "will stop leading"}. That node
          wins if it has missed no entries that most nodes have. If not, another
          one does. <Play />
        </p>
      );
    case "majority":
      if (at.ahead !== undefined) {
        return (
          <p>
            {at.leader} still leads most nodes. {joinWithAnd(at.ahead)}{" "}
            can’t hear it, and {at.ahead.length === 1 ? "starts" : "start"}{" "}
            one election after another, each in a new term. <Connect />
          </p>
        );
      }
      return (
        <p>
          {at.lost && `${at.lost.node} is ${at.lost.how}. `}
          {at.leader} still reaches most nodes, so it stays the leader.{" "}
          {at.lost ? <Mend lost={[at.lost]} /> : <Connect />}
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
          {electionText(at)} <Play />
        </p>
      );
    case "too few":
      return (
        <p>
          {at.left === 0 ? "No node" : `Only ${plural(at.left, "node")}`}{" "}
          can vote, and a leader needs{" "}
          {neededVotes()}. The others have lost their memory, as they keep
          nothing on disk. <Do act={undoLastCrash}>Undo the last crash</Do>
        </p>
      );
    case "stopped":
      return (
        <p>
          A leader needs {neededVotes()}, and too few nodes can vote.{" "}
          <Mend lost={at.nodes} />
        </p>
      );
    case "split":
      return (
        <p>
          A leader needs{" "}
          {neededVotes()}, and no group has enough nodes that can vote.{" "}
          <Connect />
        </p>
      );
    case "cut":
      return (
        <p>
          A leader needs{" "}
          {neededVotes()}. With these lines cut, no node gets them. <Connect />
        </p>
      );
    case "healed": {
      const write = panels.value?.asked.findLast(({ f, node }) =>
        f === "write" && node !== at.leader
      );
      const isRecent = nowMs - changesUntil(nowMs).at(-1)!.atMs! < CATCH_UP_MS;
      return (
        <p>
          {at.old !== undefined
            ? `${at.old} still believes that it leads, until any message tells it of term ${at.term}, in which ${at.leader} leads.`
            : at.isNew && write?.isPassedOn
            ? `Gyre retries requests: ${write.node} has passed the write of ${write.client} on to ${at.leader}. So it happens after all${
              write.outcome === "answered" ? "" : ": no answer doesn’t mean no"
            }.`
            : at.isNew && write && write.outcome !== "answered" && !isRecent
            ? `The write of ${write.client} was never committed, and is lost.`
            : !isRecent
            ? `${at.leader} leads, and has brought the others up to date.`
            : at.isNew
            ? `${at.leader} leads now, and its log replaces what differs in the others’.`
            : `${at.leader} still leads, and sends the others what they have missed.`}
          {" "}
          {isRecent && !playing.value ? <Play /> : <Next />}
        </p>
      );
    }
    case "restarted":
      return (
        <p>
          {recipe.value.hasDisks
            ? `${at.node} has read its data from its disk, and follows ${at.leader}, which sends it what it has missed.`
            : `${at.node} keeps nothing on disk, so it has lost its memory. It joins as a follower, and gets the data from ${at.leader}.`}
          {" "}
          <Next />
        </p>
      );
    case "elected":
      return (
        <p>
          {at.leader} got {inWords(votesNeeded(words.value!))} of{" "}
          {votesInWords(words.value!.nodes.length)}, enough to lead in term{" "}
          {at.term}. {at.lost === undefined
            ? <Next />
            : at.lost.how === "cut off"
            ? <OldLeader node={at.lost.node} />
            : <Offers lost={at.lost} />}
        </p>
      );
  }
}

/** Returns the client whose write to a node is the user's last change. */
function writerAt(node: string): string | undefined {
  const last = changesUntil(words.value!.nowMs).at(-1);
  return last?.kind === "ask" && last.node === node &&
      last.operation.f === "write"
    ? last.client
    : undefined;
}

/** Says what has become of a leader that is cut off. */
function OldLeader({ node }: { node: string }) {
  const { role, replica } = words.value!.nodes.find(({ id }) => id === node)!;
  const { value: list } = interventions;
  const last = changesUntil(words.value!.nowMs).findLast(({ kind }) =>
    kind === "partition" || kind === "cut"
  );
  // Only at that moment does the node still take a write into its log.
  const write = async () => {
    const value = Number(
      newValue(recipe.value.options.operations ?? 100, list),
    );
    const operation = { f: "write", key: 0, value };
    const client = newClient(words.value!);
    const ask = { kind: "ask", client, node, operation } as const;
    tab.value = "logs";
    await seek({ atMs: last!.atMs! + 1 });
    if (await intervene(ask)) togglePlay();
  };
  const canWrite = recipe.value.workload === "lin-kv" && last !== undefined;
  const hasWrite = replica !== undefined &&
    replica.lastIndex > replica.commitIndex;
  const writer = writerAt(node);
  if (writer !== undefined) {
    return (
      <>
        {node} {role === "leader"
          ? "still believes that it leads"
          : "has stopped leading"}. Most nodes haven’t got the write of{" "}
        {writer}, so it isn’t committed. <Connect />
      </>
    );
  }
  return (
    <>
      {role === "leader"
        ? `${node} still believes that it leads. `
        : `${node} has stopped leading, as most nodes didn’t answer. `}
      {canWrite && (
        <>
          <Do act={write}>
            What if {node} had got {hasWrite ? "another" : "a"} write?
          </Do>
          {" (That rewinds the run.) Or: "}
        </>
      )}
      <Connect />
    </>
  );
}

function electionText(
  { candidates, preCandidates, lost }: Opening & { step: "election" },
): string {
  if (candidates.length > 0) {
    return `${ask(candidates)} the others for their votes. A leader needs ${
      inWords(votesNeeded(words.value!))
    }.${
      candidates.length > 1 ? " If the votes are split, they try again." : ""
    }`;
  }
  if (preCandidates.length > 0) {
    const whom = preCandidates.length === 1 ? "it" : "them";
    return `${ask(preCandidates)} whether the others would vote for ${whom}.`;
  }
  const writer = lost?.how === "cut off" && writerAt(lost.node);
  if (writer) {
    return `A client, ${writer}, sends ${lost.node} a write. But ${lost.node} can’t reach most nodes.`;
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
  return `${joinWithAnd(nodes)} ${nodes.length === 1 ? "asks" : "ask"}`;
}

const NUMBERS = ["no", "one", "two", "three", "four", "five", "six", "seven"];

/** Returns the number of votes that a leader needs, as a word. */
function neededVotes(): string {
  return votesInWords(votesNeeded(words.value!));
}

function votesInWords(count: number): string {
  return plural(count, "vote").replace(/\d+/, inWords(count));
}

function inWords(count: number): string {
  return NUMBERS[count] ?? String(count);
}

/** Makes interventions, and plays, so that their effect is visible. Logs would change too soon to be seen. */
async function change(...actions: InterventionAction[]): Promise<void> {
  for (const action of actions) if (!await intervene(action)) return;
  if (!playing.value && tab.value !== "logs") togglePlay();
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

/** Plays, if the run is paused. */
function Play() {
  return playing.value ? null : <Do act={togglePlay}>Play</Do>;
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

/** Brings nodes back. */
function Mend({ lost }: { lost: readonly Loss[] }) {
  if (lost[0]!.how === "cut off") return <Connect />;
  const actions = lost.map(({ node, how }): InterventionAction =>
    how === "slow"
      ? { kind: "slow", node, messageMs: 0 }
      : { kind: how === "down" ? "restart" : "resume", node }
  );
  const [kind, other] = new Set(actions.map(({ kind }) => kind));
  return (
    <Do act={() => change(...actions)}>
      {other ? "Bring back" : VERBS[kind!]}{" "}
      {joinWithAnd(lost.map(({ node }) => node))}
    </Do>
  );
}

const VERBS: Readonly<Record<string, string>> = {
  restart: "Restart",
  resume: "Resume",
  slow: "Speed up",
};

/** The ways to go on after an election. */
function Offers({ lost }: { lost: Loss }) {
  const write = () => {
    closedFor.value = recipe.value;
    openFile(fileFor("echo"));
    tab.value = "code";
  };
  return (
    <>
      <Mend lost={[lost]} />
      {nextLesson.value && ", "}
      <NextLesson isInside />
      {" or "}
      <span class="kept">
        <Do act={write}>write your own node</Do>.
      </span>
    </>
  );
}
