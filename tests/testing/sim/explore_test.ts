import { assertEquals, assertThrows } from "@std/assert";
import {
  type Explorable,
  explore,
  Random,
  replay,
} from "../../../lib/testing/sim/mod.ts";
import { walk } from "./explore/walk.ts";

/** Returns a system that spells words of up to three letters, one of which is a problem. */
function speller(badWord?: string, words: string[] = []): () => Explorable {
  return () => {
    let word = "";
    return {
      actions: () => word.length < 3 ? ["a", "b"] : [],
      act: (letter) => {
        word += letter;
        words.push(word);
      },
      state: () => word,
      problem: () => word === badWord ? "bad word" : undefined,
    };
  };
}

Deno.test("explore: reports each depth, and knows when it is complete", () => {
  const states: number[] = [];
  const result = explore({
    start: speller(),
    maxMs: 1e6,
    onDepth: (soFar) => states.push(soFar.states),
  });
  assertEquals(states, [3, 7, 15]);
  assertEquals(result, {
    states: 15,
    seenAgain: 0,
    depth: 3,
    complete: true,
    counterexample: undefined,
  });
});

Deno.test("explore: the first state counts as seen", () => {
  const { states, seenAgain } = explore({
    start: () => ({ ...speller()(), state: () => "same" }),
  });
  assertEquals([states, seenAgain], [1, 2]);
});

Deno.test("explore and replay find a problem of the first state", () => {
  assertEquals(explore({ start: speller("") }).counterexample, {
    schedule: [],
    problem: "bad word",
  });
  assertEquals(
    [replay(speller(""), []), replay(speller(""), ["a"])],
    ["bad word", "bad word"],
  );
});

Deno.test("replay: announces each possible action, and lists them for an impossible one", () => {
  const announced: string[] = [];
  assertThrows(
    () => replay(speller(), ["a", "c"], (action) => announced.push(action)),
    Error,
    "Action 2, 'c', is not possible. Possible actions: a, b",
  );
  assertEquals(announced, ["a"]);
});

Deno.test("walk: each walk has the next seed, and ends at `length`", () => {
  const words: string[] = [];
  const result = walk({
    start: speller(undefined, words),
    seed: 10,
    walks: 8,
    length: 1,
  });
  assertEquals(result, { walks: 8, counterexample: undefined });
  assertEquals(
    words,
    Array.from(
      { length: 8 },
      (_, i) => new Random(10 + i, "walk").pick(["a", "b"]),
    ),
  );
});

Deno.test("walk: returns the first schedule with a problem, and the number of walks", () => {
  const words: string[] = [];
  const { walks, counterexample } = walk({
    start: speller("bab", words),
    seed: 1,
  });
  assertEquals(counterexample, {
    schedule: ["b", "a", "b"],
    problem: "bad word",
  });
  assertEquals(walks, words.length / 3);
});

Deno.test("walk: starts no walk after `maxMs`", () => {
  assertEquals(walk({ start: speller("a"), seed: 1, maxMs: 0 }), {
    walks: 0,
    counterexample: undefined,
  });
});
