/** A lesson: only a timeout reveals a lost message. */
import { HANDLERS, helloRun, inTurns } from "./hello.ts";
import {
  changesOf,
  findTimedOut,
  type Lesson,
  messageOf,
  onNext,
} from "./lesson.ts";

const ASK = `    node.rpc(next, { type: "hello" }, (error) => {
      if (error) timedOut++;
    }, { timeoutMs: 1500 });`;

const GREETING = `import type { Node } from "@gyre/node";

// The nodes take turns to ask the next one whether it is there.
// They wait 1.5 s for the reply.
export function setUp(node: Node, { show }) {
  let timedOut = 0;
  show(() => ({
    text: timedOut > 1 ? timedOut + " requests timed out" : timedOut ? "a request timed out" : "",
    alert: timedOut > 0,
  }));

${inTurns(900, ASK)}${HANDLERS}`;

export const lostRpc: Lesson = {
  id: "lost-rpc",
  title: "A lost message",
  run: helloRun(GREETING, 400),
  fromMs: 1150,
  speed: 0.25,
  idea:
    "Three nodes check that the others are there. Each sends a request, “hello”: the filled dot. It waits for the reply until its blue ring has run out.",
  question: {
    text: "The network loses a request. What does its sender notice?",
    answers: [
      "An error from the network",
      "Nothing, until its time is up",
      "The receiver complains",
    ],
    right: 1,
  },
  task: [
    onNext("Drop a request", "hello", ({ m }) => ({
      kind: "drop",
      message: m,
    })),
    ", and watch the blue ring of its sender.",
  ],
  isDone: (seen) =>
    changesOf(seen, "drop").some((made) =>
      messageOf(made)?.isReply === false &&
      findTimedOut(made, seen.frame) !== undefined
    ),
  answer:
    "The ring ran out, and turned red: the request has timed out. Nothing else told the sender. That is why every request needs a time limit.",
};
