/** The checks for clients that poll and commit in one operation. */
import { assertEquals } from "@std/assert";
import { checkPolls } from "../../../../lib/testing/checkers/kafka/polls.ts";
import {
  commit,
  FINAL,
  LOST,
  poll,
  REFUSED,
  send,
} from "../../../support/checkers/kafka_steps.ts";
import { historyOf, type Step } from "../../../support/checkers/history.ts";
import {
  assertNoProblems,
  assertProblems,
  passTexts,
} from "../../../support/checkers/problems.ts";

const check = (...steps: Step[]) => checkPolls(historyOf(steps));
const pollOne = (offset: number, more?: Partial<Step>) =>
  poll(offset, [[offset, "a"]], more);
const refusedCommit = (follows: number) => commit(0, { ...REFUSED, follows });

Deno.test("polls: a refused commit between two successful polls makes the client skip messages", () => {
  assertProblems(
    check(
      pollOne(0),
      pollOne(1),
      refusedCommit(1),
      pollOne(2),
      refusedCommit(3),
      pollOne(3),
    ),
    'refused-commit: unavailable, operations [2,5], keys ["k"]',
    'n0 refused operation 2, "commit_offsets", with error 11: busy. That fails the poll before it, so the client skips those messages of key "k" in operation 5',
  );
  assertEquals(
    passTexts(
      check(
        pollOne(0),
        pollOne(1),
        commit(1, { follows: 1 }),
        pollOne(2),
        pollOne(3, LOST),
      ),
    ),
    ["refused-commit: 3 polls", "unseen: 3 polls"],
  );
});

Deno.test("polls: nothing is skipped by a client that starts over, or next to an empty poll", () => {
  const start = [pollOne(0), pollOne(1), refusedCommit(1)];
  assertNoProblems(check(...start, pollOne(0)));
  assertNoProblems(check(...start, pollOne(2, { process: "c2.0" })));
  assertNoProblems(check(...start, poll(2, []), pollOne(2)));
  assertNoProblems(check(pollOne(0), refusedCommit(0), pollOne(1)));
  assertNoProblems(
    check(pollOne(0), poll(1, []), refusedCommit(1), pollOne(1)),
  );
});

Deno.test("polls: an acknowledged message that no poll returned is shown with the last poll of its log", () => {
  assertNoProblems(check(send("a", 0), send("b", 1, LOST), pollOne(0)));
  const start =
    'no poll returned 1 acknowledged message, for example a of key "k", at offset 0.';
  assertProblems(
    check(send("a", 0), poll(0, [], { value: {} }), pollOne(0, LOST)),
    'unseen: missing-values, operations [0], keys ["k"], values ["a"]',
    `${start} No poll asked for that key`,
  );
  const replies = {
    "nothing": [],
    "offset 1": [[1, "b"]],
    "offsets 1 to 3": [[1, "b"], [2, "c"], [3, "d"]],
  };
  for (const [got, records] of Object.entries(replies)) {
    assertProblems(
      check(send("a", 0), poll(1, records, FINAL)),
      'unseen: missing-values, operations [0,1], keys ["k"], values ["a"]',
      `${start} The last poll of that key, operation 1, asked n0 for offset 1 and got ${got}`,
    );
  }
});

Deno.test("polls: the messages of a poll whose commit failed are unseen", () => {
  for (
    const [got, outcome] of Object.entries({
      "no reply": LOST,
      '"11: busy"': REFUSED,
    })
  ) {
    assertProblems(
      check(
        send("a", 0),
        pollOne(0),
        commit(0, { ...outcome, ...FINAL, follows: 1 }),
      ),
      'unseen: missing-values, operations [2,0], keys ["k"], values ["a"]',
      `no successful poll returned 1 acknowledged message, for example a of key "k". Among the last polls and their commits, operation 2, "commit", got ${got}`,
    );
  }
});
