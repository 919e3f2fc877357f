import { assert, assertEquals } from "@std/assert";
import { Progress } from "../../../lib/protocols/raft/progress.ts";

const SNAPSHOT = { index: 9, term: 1, members: [], data: "" };

function replicating() {
  const progress = new Progress(5, 2);
  progress.recordMatch(4);
  return progress;
}

Deno.test("progress: a probe is sent alone, until the next heartbeat", () => {
  const progress = new Progress(5, 2);
  progress.recordSent(6);
  assertEquals(
    [progress.maySend, progress.nextIndex, progress.active],
    [false, 5, true],
  );
  progress.allowNextProbe();
  assert(progress.maySend);
});

Deno.test("progress: in replication, only an acknowledgement makes room for a message", () => {
  const progress = replicating();
  progress.recordSent(5);
  progress.recordSent(6);
  progress.allowNextProbe();
  progress.recordMatch(3);
  assertEquals(
    [progress.maySend, progress.matchIndex, progress.nextIndex],
    [false, 4, 7],
  );
  progress.recordMatch(5);
  assert(progress.maySend);
});

Deno.test("progress: a refusal counts only beyond the match, and only for the latest probe", () => {
  const progress = replicating();
  const counted = () => [4, 5, 6].filter((index) => !progress.isStale(index));
  assertEquals(counted(), [5, 6]);
  progress.probe(7);
  assertEquals(counted(), [6]);
  progress.becomeSnapshot(SNAPSHOT);
  assertEquals(counted(), []);
});

Deno.test("progress: a probe starts afresh, but never before the match", () => {
  const progress = replicating();
  progress.becomeSnapshot(SNAPSHOT);
  progress.recordSent(5);
  progress.probe(1);
  assertEquals(
    [progress.nextIndex, progress.maySend, progress.snapshot],
    [5, true, undefined],
  );
});

Deno.test("progress: no entries are sent until the whole snapshot is acknowledged", () => {
  const progress = replicating();
  progress.offset = 30;
  progress.becomeSnapshot(SNAPSHOT);
  progress.recordMatch(8);
  assertEquals([progress.maySend, progress.offset], [false, 0]);
  progress.recordMatch(9);
  assertEquals([progress.maySend, progress.snapshot], [true, undefined]);
});
