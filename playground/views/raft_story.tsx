/**
 * The commentary above a Raft run. It says what has happened to the leader, and
 * offers the user a next change.
 */
import type { VNode } from "preact";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { plural } from "../../lib/util/plural.ts";
import type { Frame, NodeView } from "../frame.ts";
import { changeInterventions } from "../page/intervene.ts";
import { type Stuck, votesNeeded } from "../page/voters.ts";
import { changesUntil, interventions, playing, recipe } from "../page/model.ts";
import { firstLeader, type RaftSituation } from "../page/raft_demo.ts";
import { InlineButton, Play } from "./inline_buttons.tsx";
import {
  AfterElection,
  Connect,
  Crash,
  Mend,
  Next,
  rewindAndWrite,
  UndoCrash,
} from "./raft_offers.tsx";
import {
  describeElection,
  describeHealing,
  inWords,
  isCatchingUp,
  lastWriter,
  type Step,
  votesInWords,
} from "./raft_text.ts";

/** Shows the commentary for the cluster's current situation. */
export function RaftStory(
  { situation, frame }: { situation: RaftSituation; frame: Frame },
): VNode {
  const starting = frame.nodes.find(({ state }) => state === "starting");
  const isBeginning = situation.step === "start" || situation.step === "crash";
  if (starting !== undefined && !isBeginning) {
    return (
      <p>
        {starting.id}{" "}
        starts, which takes a moment. Until then, it answers nobody. <Play />
      </p>
    );
  }
  switch (situation.step) {
    case "start":
      return <p>Five nodes elect a leader.</p>;
    case "crash":
      return <Introduction leader={situation.leader} frame={frame} />;
    case "hasty":
      return <Hasty {...situation} />;
    case "deposed":
      return <Deposed {...situation} />;
    case "majority":
      return <Majority {...situation} />;
    case "election":
      return (
        <p>
          {describeElection(situation, frame)} <Play />
        </p>
      );
    case "elected":
      return <Elected {...situation} frame={frame} />;
    case "healed":
      return (
        <p>
          {describeHealing(situation, frame)}{" "}
          {isCatchingUp(frame) && !playing.value ? <Play /> : <Next />}
        </p>
      );
    case "restarted":
      return <Restarted {...situation} />;
    default:
      return <Obstacle stuck={situation} frame={frame} />;
  }
}

/** Says why no leader can be elected, and offers to remove the obstacle. */
function Obstacle({ stuck, frame }: { stuck: Stuck; frame: Frame }): VNode {
  const needed = votesInWords(votesNeeded(frame));
  switch (stuck.step) {
    case "too few":
      return <TooFew left={stuck.left} needed={needed} />;
    case "stopped":
      return (
        <p>
          A leader needs {needed}, and too few nodes can vote.{" "}
          <Mend lost={stuck.nodes} />
        </p>
      );
    case "split":
      return (
        <p>
          A leader needs {needed}, and no group has enough nodes that can vote.
          {" "}
          <Connect />
        </p>
      );
    case "cut":
      return (
        <p>
          A leader needs {needed}. With these lines cut, no node gets them.{" "}
          <Connect />
        </p>
      );
  }
}

/** Introduces the cluster of the Raft demo. */
function Introduction(
  { leader, frame }: { leader: string; frame: Frame },
): VNode {
  const past = changesUntil(frame.nowMs);
  const hasComingChanges = past.length < interventions.value.length;
  return (
    <p>
      Five simulated servers, or nodes, keep a client’s data. {leader}{" "}
      leads them. {hasComingChanges
        ? (
          <>
            Your earlier changes will be repeated.{" "}
            <InlineButton onClick={() => changeInterventions(past)}>
              Remove them
            </InlineButton>
          </>
        )
        : <Crash node={leader}>Crash the leader.</Crash>}
    </p>
  );
}

/** Points out a node whose fast clock will make it the first candidate. */
function Hasty({ node, leader }: Step<"hasty">): VNode {
  return (
    <p>
      The clock of {node}{" "}
      is fast, so its ring runs out first once the leader is silent.{" "}
      <Crash node={leader}>Crash {leader}</Crash>
    </p>
  );
}

function Deposed({ leader, hasHeard }: Step<"deposed">): VNode {
  return (
    <p>
      A node has come back with a later term, so {leader}{" "}
      {hasHeard ? "has stopped leading" : "will stop leading"}. That node wins
      if it has missed no entries that most nodes have. If not, another one
      does. <Play />
    </p>
  );
}

/**
 * Says that the leader has kept its majority. `ahead` lists the nodes that are
 * in later terms than the leader.
 */
function Majority({ leader, lost, ahead }: Step<"majority">): VNode {
  if (ahead !== undefined) {
    return (
      <p>
        {leader} still leads most nodes. {joinWithAnd(ahead)} can’t hear it, and
        {" "}
        {ahead.length === 1 ? "starts" : "start"}{" "}
        one election after another, each in a new term. <Connect />
      </p>
    );
  }
  return (
    <p>
      {lost && `${lost.node} is ${lost.how}. `}
      {leader} still reaches most nodes, so it stays the leader.{" "}
      {lost ? <Mend lost={[lost]} /> : <Connect />}
      {firstLeader.value && (
        <>
          {" or "}
          <Crash node={firstLeader.value}>crash the leader</Crash>
        </>
      )}
    </p>
  );
}

function Elected(
  { leader, term, lost, frame }: Step<"elected"> & { frame: Frame },
): VNode {
  const oldLeader = frame.nodes.find(({ id }) => id === lost?.node);
  let next = <Next />;
  if (oldLeader && lost?.how === "cut off") {
    next = <CutOffLeader node={oldLeader} frame={frame} />;
  } else if (lost) {
    next = <AfterElection lost={lost} />;
  }
  return (
    <p>
      {leader} got {inWords(votesNeeded(frame))} of{" "}
      {votesInWords(frame.nodes.length)}, enough to lead in term {term}. {next}
    </p>
  );
}

/** Says what has happened to a former leader that is cut off. */
function CutOffLeader(
  { node, frame }: { node: NodeView; frame: Frame },
): VNode {
  const { id, role } = node;
  const believesItLeads = role === "leader";
  const writer = lastWriter(id, frame);
  if (writer !== undefined) {
    const belief = believesItLeads
      ? "still believes that it leads"
      : "has stopped leading";
    return (
      <>
        {id} {belief}. Most nodes haven’t got the write of{" "}
        {writer}, so it isn’t committed. <Connect />
      </>
    );
  }
  return (
    <>
      {believesItLeads
        ? `${id} still believes that it leads. `
        : `${id} has stopped leading, as most nodes didn’t answer. `}
      <WriteOffer node={node} frame={frame} />
      <Connect />
    </>
  );
}

/**
 * Offers to send a write to a leader just after the user has cut it off. Only
 * the workload "lin-kv" has such writes.
 */
function WriteOffer(
  { node: { id, replica }, frame }: { node: NodeView; frame: Frame },
): VNode | null {
  const cut = changesUntil(frame.nowMs).findLast(({ kind }) =>
    kind === "partition" || kind === "cut"
  );
  if (cut === undefined || recipe.value.workload !== "lin-kv") return null;
  const { atMs: cutMs = 0 } = cut; // a change without a time is made at the start
  const hasUncommittedWrite = replica !== undefined &&
    replica.lastIndex > replica.commitIndex;
  return (
    <>
      <InlineButton onClick={() => rewindAndWrite(id, cutMs, frame)}>
        What if {id} had got {hasUncommittedWrite ? "another" : "a"} write?
      </InlineButton>
      {" (That rewinds the run.) Or: "}
    </>
  );
}

function Restarted({ node, leader }: Step<"restarted">): VNode {
  const text = recipe.value.hasDisks
    ? `${node} has read its data from its disk, and follows ${leader}, which sends it what it has missed.`
    : `${node} keeps nothing on disk, so it has lost its memory. It joins as a follower, and gets the data from ${leader}.`;
  return (
    <p>
      {text} <Next />
    </p>
  );
}

function TooFew({ left, needed }: { left: number; needed: string }): VNode {
  return (
    <p>
      {left === 0 ? "No node" : `Only ${plural(left, "node")}`}{" "}
      can vote, and a leader needs{" "}
      {needed}. The others have lost their memory, as they keep nothing on disk.
      {" "}
      <UndoCrash />
    </p>
  );
}
