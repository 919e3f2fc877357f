/** The parts of a lesson. */
import type {
  InterventionAction,
  LinkedRun,
} from "../../lib/testing/sim/mod.ts";
import type { Flying, Frame, NodeCounts, NodeView } from "../frame.ts";
import { isNodeId } from "../ids.ts";
import type { Panels } from "../panels.ts";

/** The state that a lesson checks. */
export interface Seen {
  frame: Frame;
  panels: Panels;
  /** The current run. Its source may have been changed. */
  run: LinkedRun;
}

/** A question to guess before the run shows the answer. */
export interface Question {
  text: string;
  answers: readonly string[];
  /** The number of the right answer. */
  right: number;
}

/** A control inside the text of a task. */
export interface Control {
  text: string;
  /** Returns the change to make; `undefined` while it is not possible. Then the run plays until it is. */
  act(frame: Frame): InterventionAction | undefined;
  /** Whether the run pauses then, so that the next control can be used in time. */
  pauses?: boolean;
  /** Whether the run pauses when it first becomes possible. */
  isAwaited?: boolean;
  /** Whether it has happened, also if the user did it elsewhere. */
  isOver?(frame: Frame): boolean;
}

/** The nodes whose text shows a mistake, and a sentence about it. */
export interface Mistake {
  nodes: readonly string[];
  text: string;
}

/** A lesson: one idea, a question, an action, and a picture that shows the answer. */
export interface Lesson {
  /** Identifies it in the page and in tests. */
  id: string;
  title: string;
  run: LinkedRun;
  /** The time at which the run begins to be visible, in ms, so that the picture contains what the text describes. */
  fromMs?: number;
  /** The speed, in simulated ms per ms. */
  speed: number;
  idea: string;
  question: Question;
  /** The action: text with controls. */
  task: readonly (string | Control)[];
  /** Whether the picture shows the answer. The run pauses then. */
  isDone(seen: Seen): boolean;
  /** Returns the mistake that the picture shows, for lessons whose code can't notice it. */
  mistake?: (frame: Frame) => Mistake | undefined;
  /** Explains the picture. */
  answer: string;
  /** Improved code. */
  better?: string;
  /** The outcome of the same run with the better code. */
  fixed?: {
    /** The time after the action when it shows, in ms; without an action, after the mistake. */
    afterMs: number;
    text: string;
  };
}

/** Returns a control that changes the next message of a type between two nodes. */
export function onNext(
  text: string,
  type: string,
  action: (message: Flying) => InterventionAction,
): Control {
  return {
    text,
    act({ flying }) {
      const found = flying.find((message) =>
        message.type === type && isNodeId(message.src) && isNodeId(message.dest)
      );
      return found && action(found);
    },
  };
}

/** Returns the leader of the latest term, if it is not down. */
export function findLeader({ nodes }: Frame): NodeView | undefined {
  const leaders = nodes.filter(({ role, state }) =>
    role === "leader" && state !== "down"
  );
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0];
}

/** The time from which a lesson changes the leader, in ms. Before, the user can see how it leads. */
const INTRO_MS = 400;

/** Returns the leader once all nodes have heard of one, and the user could see it. */
export function knownLeader(frame: Frame): NodeView | undefined {
  const areReady = frame.nowMs >= INTRO_MS &&
    frame.nodes.every(({ state }) =>
      state !== "starting" && state !== "joining"
    );
  return areReady ? findLeader(frame) : undefined;
}

/** Returns the groups that separate a node from the others. */
export function isolate(id: string, { nodes }: Frame): string[][] {
  const others = nodes.map((node) => node.id).filter((other) => other !== id);
  return [others, [id]];
}

/** Returns the sum of a counter over all nodes. */
export function sumCounter({ frame }: Seen, name: keyof NodeCounts): number {
  return frame.nodes.reduce((sum, { counts }) => sum + counts[name], 0);
}

/** Whether the user has made an intervention of one of some kinds, and it had an effect. */
export function hasDone(
  { panels }: Seen,
  ...kinds: InterventionAction["kind"][]
): boolean {
  return panels.interventions.some(({ intervention, outcome }) =>
    outcome === "done" && kinds.includes(intervention.kind)
  );
}

/** Whether a check of the exercise has failed. */
export function hasFailedCheck({ panels }: Seen): boolean {
  return panels.verdicts.some(({ isOwn, outcome }) =>
    isOwn && outcome === "broken"
  );
}

/** Whether a node shows that something is wrong. */
export function hasAlert({ frame }: Seen): boolean {
  return frame.nodes.some(({ alert }) => alert);
}

/** Returns an id that no client has. */
export function newClient({ clients }: Pick<Frame, "clients">): string {
  const numbers = clients.map((id) => Number(id.slice(1)));
  return `c${Math.max(0, ...numbers) + 1}`;
}
