import { assert, assertEquals } from "@std/assert";
import { LateMessages } from "../../../lib/testing/elections/late_messages.ts";
import { ManualTime } from "./manual_time.ts";

const MANY = 200;
/** Enough repeats of a move to release every message that waits for it. */
const ENOUGH_MOVES = 40;

function networkWith(share: number, { hasLeader = true, cutOff = "" } = {}) {
  const time = new ManualTime();
  const state = { hasLeader, cutOff };
  const messages = new LateMessages(time, {
    isCutOff: (node) => node === state.cutOff,
    hasLeader: () => state.hasLeader,
  });
  messages.share = share;
  let arrived = 0;
  /** Returns the number of messages that arrive because of an action. */
  const arrivalsOf = (action: () => void) => {
    arrived = 0;
    action();
    time.pass(60_000);
    return arrived;
  };
  const send = (src: string, dest: string) =>
    arrivalsOf(() => {
      for (let i = 0; i < MANY; i++) {
        messages.send({ src, dest, type: "x", deliver: () => arrived++ });
      }
    });
  const move = (node: string, move: "campaign" | "takeover", times = 1) =>
    arrivalsOf(() => {
      for (let i = 0; i < times; i++) messages.onMove(node, move);
    });
  const cut = (tiesElection = false) =>
    arrivalsOf(() => messages.beforeCut({ seed: 1, tiesElection }));
  return { state, send, move, cut, messages, arrivalsOf };
}

Deno.test("without delays, every message arrives, even in a tied election", () => {
  const { send, move, cut } = networkWith(0, { hasLeader: false, cutOff: "c" });
  cut(true);
  move("a", "campaign");
  assertEquals([send("a", "b"), send("a", "c")], [MANY, MANY]);
});

Deno.test("under a leader, a held message arrives once: at its receiver's takeover, or before the next cut", () => {
  const { send, move, cut } = networkWith(1);
  assertEquals(send("a", "b"), 0);
  assertEquals(move("b", "campaign", ENOUGH_MOVES), 0);
  assertEquals(move("a", "takeover", ENOUGH_MOVES), 0);
  const atTakeovers = move("b", "takeover", ENOUGH_MOVES);
  assert(atTakeovers > 0 && atTakeovers < MANY);
  assertEquals([cut(), cut()], [MANY - atTakeovers, 0]);
});

Deno.test("the messages of an election are spread over their receiver's later campaigns", () => {
  const { send, move, cut } = networkWith(1, { hasLeader: false });
  send("a", "b");
  assertEquals([cut(), move("b", "takeover", ENOUGH_MOVES)], [0, 0]);
  const first = move("b", "campaign");
  assert(first > 0 && first < MANY);
  assertEquals(move("b", "campaign", ENOUGH_MOVES), MANY - first);
});

Deno.test("a message to or from a node that is cut off is held more often, and until the node returns", () => {
  for (const [src, dest] of ["ac", "ca"]) {
    const { state, send, move, cut } = networkWith(1e-9, { cutOff: "c" });
    assertEquals(send("a", "b"), MANY);
    const held = MANY - send(src!, dest!);
    assert(held > MANY / 4);
    const releaseAll = () => cut() + move(dest!, "takeover", ENOUGH_MOVES);
    assertEquals(releaseAll(), 0);
    state.cutOff = "";
    assertEquals(releaseAll(), held);
  }
});

Deno.test("in a tied election, the first candidate is heard only once it has a rival", () => {
  const { send, move, cut } = networkWith(1e-9, {
    hasLeader: false,
    cutOff: "c",
  });
  cut(true);
  move("a", "campaign");
  assertEquals([send("a", "b"), send("b", "a")], [0, MANY]);
  assertEquals(move("b", "campaign"), MANY);
  assertEquals([send("a", "b"), send("b", "a")], [MANY, MANY]);
});

Deno.test("a leader's broadcast starts no tie, and a cut ends one", () => {
  const { state, send, move, cut } = networkWith(1e-9);
  cut(true);
  move("a", "campaign");
  assertEquals(send("a", "b"), MANY);
  state.hasLeader = false;
  move("a", "campaign");
  cut();
  move("b", "takeover");
  assertEquals(send("a", "b"), MANY);
});

Deno.test("brief delays all end before the next cut", () => {
  const { send, cut, messages } = networkWith(1);
  messages.areBrief = true;
  assertEquals([send("a", "b"), cut()], [0, MANY]);
});

Deno.test("a cut can keep the messages in flight to an isolated node until that node returns", () => {
  for (const keepsInFlight of [true, false]) {
    const { state, messages, arrivalsOf } = networkWith(1e-9);
    const old: string[] = [];
    const send = (src: string, dest: string, name: string) =>
      messages.send({ src, dest, type: "x", deliver: () => old.push(name) });
    arrivalsOf(() => {
      for (let i = 0; i < MANY; i++) send("a", "c", "in flight");
      send("c", "a", "from it");
      state.cutOff = "c";
      messages.afterCut({ keepsInFlight });
    });
    arrivalsOf(() => send("a", "c", "later"));
    old.length = 0;
    messages.afterCut({ keepsInFlight: false });
    assertEquals(old, [], "the node is still cut off");
    state.cutOff = "";
    messages.afterCut({ keepsInFlight: false });
    assertEquals(old, Array(keepsInFlight ? MANY : 0).fill("in flight"));
  }
});

Deno.test("the messages to a node that restarts arrive when it is ready", () => {
  const { send, messages, arrivalsOf } = networkWith(1e-9);
  messages.onCrash("b");
  assertEquals([send("a", "b"), send("a", "c")], [0, MANY]);
  assertEquals(arrivalsOf(() => messages.onReady("c")), 0);
  assertEquals(arrivalsOf(() => messages.onReady("b")), MANY);
  assertEquals(send("a", "b"), MANY);
});

Deno.test("a tie can last beyond the rival's campaign, until the voter has restarted", () => {
  const { send, move, messages, arrivalsOf } = networkWith(1e-9, {
    hasLeader: false,
  });
  messages.tieUntilRestart();
  move("a", "campaign");
  assertEquals([send("a", "c"), move("b", "campaign")], [0, 0]);
  assertEquals(arrivalsOf(() => messages.onReady("c")), MANY);
});

Deno.test("all held messages can be released at once", () => {
  const { send, messages, arrivalsOf } = networkWith(1);
  send("a", "b");
  assertEquals(arrivalsOf(() => messages.releaseAll()), MANY);
});
