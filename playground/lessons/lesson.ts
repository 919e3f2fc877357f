/**
 * The types that describe a lesson of the playground, and helpers for writing
 * lessons. A lesson asks the user to guess an outcome, and then to change a
 * simulated run until the picture shows the answer.
 */
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import type { Flying, Frame, NodeCounts, NodeView, Scene } from "../frame.ts";
import { isNodeId } from "../ids.ts";
import type { MadeChange, Panels } from "../panels.ts";

/** The state of the page, from which a lesson decides whether it is done. */
export interface LessonState {
  frame: Frame;
  panels: Panels;
}

/** A question to guess before the run shows the answer. */
export interface Question {
  text: string;
  answers: readonly string[];
  /** The index of the right answer. */
  right: number;
}

/** A button inside the text of a task. */
export interface Control {
  text: string;
  /**
   * Returns the change that the button makes, or `undefined` if the change is
   * not possible yet. In that case, the run plays until it is.
   */
  act(frame: Frame): InterventionAction | undefined;
  /**
   * Whether the run pauses after the change, so that the user has time for the
   * next control.
   */
  pauses?: boolean;
  /** Whether the run pauses as soon as the change becomes possible. */
  isAwaited?: boolean;
  /** Whether the change has been made, by this button or in another way. */
  isOver?(frame: Frame): boolean;
}

/** The nodes whose text shows a mistake, and a sentence about it. */
export interface Mistake {
  nodes: readonly string[];
  text: string;
}

/** A lesson: one idea, a question, an action, and a picture that shows the answer. */
export interface Lesson {
  /** Identifies the lesson in the page and in tests. */
  id: string;
  title: string;
  run: LinkedRun;
  /**
   * The time at which the lesson starts to show the run, in ms. It is chosen so
   * that the picture contains what the text describes.
   */
  fromMs?: number;
  /** The speed, in simulated ms per ms. */
  speed: number;
  /** The introduction, which describes what the picture shows. */
  idea: string;
  question: Question;
  /** The user's task, as text with buttons. */
  task: readonly (string | Control)[];
  /**
   * Whether the run shows the answer, as the effect of the task's action. The run
   * pauses then.
   */
  isDone(seen: LessonState): boolean;
  /** Returns the mistake that the picture shows, for lessons whose code can't notice it. */
  mistake?: (frame: Frame) => Mistake | undefined;
  /** Explains the picture. */
  answer: string;
  /** A better version of the nodes' code. */
  better?: string;
  /** The outcome of the same run with the better code. */
  fixed?: {
    /**
     * The time until the outcome is visible, in ms. It counts from the user's
     * action or, if the task has none, from the moment of the mistake.
     */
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
      const next = flying.find((message) =>
        message.type === type && isNodeId(message.src) && isNodeId(message.dest)
      );
      return next && action(next);
    },
  };
}

/** Returns the leader of the latest term, if it is not down. */
export function findLeader({ nodes }: Scene): NodeView | undefined {
  const leaders = nodes.filter(({ role, state }) =>
    role === "leader" && state !== "down"
  );
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0];
}

/**
 * A lesson leaves the leader alone for this many ms, so that the user first
 * sees normal operation.
 */
const INTRO_MS = 400;

/**
 * Returns the leader, but only after {@linkcode INTRO_MS} and once all nodes
 * have joined the cluster.
 */
export function findSettledLeader(frame: Frame): NodeView | undefined {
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

/** Whether no message of a node reaches another node. */
export function isIsolated(id: string, { nodes, cuts }: Scene): boolean {
  return cuts.filter(({ src }) => src === id).length === nodes.length - 1;
}

/** Returns a node of a scene. */
export function nodeOf(id: string, { nodes }: Scene): NodeView | undefined {
  return nodes.find((node) => node.id === id);
}

/** Returns how much a counter of a node has grown from one scene to a later one. */
export function growthOf(
  id: string,
  name: keyof NodeCounts,
  { before, after }: { before: Scene; after: Scene },
): number {
  const count = (scene: Scene) => nodeOf(id, scene)?.counts[name] ?? 0;
  return count(after) - count(before);
}

/** Returns the user's changes of the given kinds that have taken effect. */
export function changesOf(
  { panels: { made = [] } }: LessonState,
  ...kinds: InterventionAction["kind"][]
): MadeChange[] {
  return made.filter(({ change }) => kinds.includes(change.kind));
}

/** Returns the message that a change has dropped, delayed or copied. */
export function messageOf({ change, before }: MadeChange): Flying | undefined {
  return before.flying.find(({ m }) =>
    "message" in change && m === change.message
  );
}

/**
 * Returns the node that was waiting for a changed message or its reply, if that
 * request has timed out since.
 */
export function findTimedOut(
  made: MadeChange,
  after: Scene,
): string | undefined {
  const message = messageOf(made);
  if (message === undefined) return undefined;
  const { src, dest, isReply } = message;
  const [asker, peer] = isReply ? [dest, src] : [src, dest];
  const { before } = made;
  const waitingIn = (scene: Scene) =>
    nodeOf(asker, scene)?.waiting.filter(({ dest }) => dest === peer) ?? [];
  const ids = new Set(waitingIn(before).map(({ id }) => id));
  const haveEnded = ids.size > 0 &&
    waitingIn(after).every(({ id }) => !ids.has(id));
  const hasTimedOut = growthOf(asker, "reaped", { before, after }) > 0;
  return haveEnded && hasTimedOut ? asker : undefined;
}

/** Whether the check with this name has failed. */
export function hasFailed({ frame }: LessonState, name: string): boolean {
  return frame.broken.some(({ check }) => check === name);
}

/** Returns an unused client id, such as "c4" if there are three clients. */
export function newClientId({ clients }: Pick<Frame, "clients">): string {
  const numbers = clients.map((id) => Number(id.slice(1)));
  return `c${Math.max(0, ...numbers) + 1}`;
}
