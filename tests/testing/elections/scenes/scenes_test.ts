/** The situations that the scenes bring about. `tests/end_to_end/raft/` shows that they expose mistakes. */
import { assert, assertEquals, assertMatch } from "@std/assert";
import { PlanWriter } from "../../../../lib/testing/elections/plan_writer.ts";
import {
  addLongAbsence,
  addShortAbsence,
} from "../../../../lib/testing/elections/scenes/absence.ts";
import { addLostAnswer } from "../../../../lib/testing/elections/scenes/lost_answer.ts";
import { addOldEntry } from "../../../../lib/testing/elections/scenes/old_entry.ts";
import { addRivals } from "../../../../lib/testing/elections/scenes/rivals.ts";
import { addOldReplies } from "../../../../lib/testing/elections/scenes/old_replies.ts";
import {
  addForgottenEntry,
  addForgottenTerm,
  addForgottenVote,
} from "../../../../lib/testing/elections/scenes/restarts.ts";
import { addReign } from "../../../../lib/testing/elections/scenes/reign.ts";
import { Random } from "../../../../lib/util/random.ts";
import { ELECTION_MS, play } from "../ideal_cluster.ts";

const SEEDS = Array.from({ length: 10 }, (_, seed) => seed);

/** Plays a scene in a cluster whose first leader is "a". */
function playScene(add: (writer: PlanWriter) => void, seed = 1) {
  const writer = new PlanWriter(new Random(seed, "scene"), ELECTION_MS);
  add(writer);
  const played = play(writer.plan.steps, { hasAnswers: true });
  const story = played.events.filter((event) => event !== "delay").join(", ");
  return { ...played, story, writer };
}

Deno.test("reigns end with a cut, and have writes and reads at new and at deposed leaders", () => {
  const writer = new PlanWriter(new Random(1, "scene"), ELECTION_MS);
  for (let i = 0; i < 100; i++) {
    addReign(writer, 0);
    assertEquals(writer.plan.steps.at(-1)?.kind, "cut");
  }
  addReign(writer, 100);
  const requests = writer.plan.steps.flatMap((step) =>
    step.kind === "request" ? `${step.request.kind} at ${step.to}` : []
  );
  assertEquals(
    new Set(requests),
    new Set([
      "write at leader",
      "write at any",
      "write at cut-off",
      "read at leader",
      "read at cut-off",
    ]),
  );
});

Deno.test("rivals: an election is tied, and its winner and the next leader both get a write", () => {
  const { story, writer } = playScene(addRivals);
  assertMatch(story, /cut a, cut b, write b, write a$/);
  const tie = writer.plan.steps.find((step) =>
    step.kind === "cut" && step.isolates === "leader"
  );
  assert(tie?.kind === "cut" && tie.tiesElection);
});

Deno.test("an old entry: two leaders keep a write each, and the first returns without a new one", () => {
  assertMatch(
    playScene(addOldEntry).story,
    /cut a, write a, cut b, write b, cut a, write b$/,
  );
});

Deno.test("a lost answer: the node that got a write is cut off, and another node replaces the value", () => {
  const receivers = new Set<string>();
  for (const seed of SEEDS) {
    const { story, requests } = playScene(addLostAnswer, seed);
    const [, receiver = "", other] =
      /^write a, (?:overwrite|cas) (\w), cut \1, cas (\w), .*read \w$/
        .exec(story) ?? [];
    assert(receiver !== "" && receiver !== other, story);
    receivers.add(receiver);
    const [, write, cas] = requests;
    const value = write?.kind === "cas"
      ? write.to
      : write?.kind === "overwrite" && write.value;
    assert(cas?.kind === "cas" && cas.from === value);
  }
  assert(receivers.has("a") && receivers.size > 1, "leaders and followers");
});

Deno.test("after a lost answer, the leader sometimes stays for seconds, so that a timeout can cause a retry", () => {
  const calmMs = SEEDS.map((seed) => playScene(addLostAnswer, seed))
    .filter(({ story }) => !story.includes("cut a"))
    .map(({ times }) => times.at(-1)! - times[0]!);
  assert(calmMs.length > 0 && calmMs.every((ms) => ms > ELECTION_MS));
});

Deno.test("old replies: the old leader gets two reads of a key that the new leader has written", () => {
  const { story, requests } = playScene(addOldReplies);
  assertMatch(story, /cut a, write b, read a, read a$/);
  assertEquals(new Set(requests.slice(-3).map(({ key }) => key)).size, 1);
});

Deno.test("an absence: a follower misses many writes, and returns when the leader is cut off", () => {
  for (const add of [addLongAbsence, addShortAbsence]) {
    for (const seed of SEEDS) {
      const { story, writer } = playScene(add, seed);
      assertMatch(
        story,
        /^write a, cut [bc], (write a, ){100,}(cas a, )*cut a(, write b)+$/,
      );
      assert(writer.checkedKeys.length < 30, "the final reads stay few");
    }
  }
});

Deno.test("a long absence ends with a refused cas that would succeed after the next one", () => {
  const [refused, accepted] = playScene(addLongAbsence).requests
    .filter((request) => request.kind === "cas");
  assertEquals([accepted?.from, accepted?.to], [accepted?.key, refused?.from]);
});

Deno.test("a forgotten entry: the only follower that confirms a write restarts, and the leader is cut off", () => {
  assertMatch(
    playScene(addForgottenEntry).story,
    /(cut b, write a, restart c|cut c, write a, restart b), cut a$/,
  );
});

Deno.test("a forgotten term: a voter restarts, and its new leader is cut off in place of the old one", () => {
  assertMatch(
    playScene(addForgottenTerm).story,
    /cut a, write a, restart c, cut b, write b$/,
  );
});

Deno.test("a forgotten vote: the leader restarts, then the voters, and two nodes get a write", () => {
  assertMatch(
    playScene(addForgottenVote).story,
    /restart a, restart [bc], restart [bc], cut a, write a, write b$/,
  );
});
