import { assertEquals } from "@std/assert";
import { ReplicaWatch } from "../../../lib/protocols/nats/replica_watch.ts";
import { replaced } from "../../support/replaced.ts";

const RAFT = { member: "n1/a", founders: ["n1/a"], isMember: true, term: 1 };

function watching() {
  const time = { ms: 5000 };
  const events: string[] = [];
  const sent: unknown[] = [];
  const watch = new ReplicaWatch({
    id: "n1",
    isNew: true,
    workload: "kafka",
    send: (line) => sent.push(JSON.parse(line)),
    print: (text) => events.push(text),
    onChange: () => events.push("change"),
  });
  /** Returns the events that a report causes. */
  function report(status: object) {
    watch.handleStatus({ type: "raft_status", pendingRpcs: 2, ...status });
    return events.splice(0);
  }
  const reportRaft = (fields: object) =>
    report({ raft: { ...RAFT, ...fields } });
  return {
    time,
    sent,
    watch,
    report,
    reportRaft,
    ...replaced(performance, { now: () => time.ms }),
  };
}

Deno.test("replica watch: it answers the first report, and keeps the latest with its age", () => {
  using launcher = watching();
  assertEquals(launcher.watch.state, {});
  launcher.report({});
  launcher.report({});
  launcher.time.ms += 30;
  const { replica, pendingRpcs } = launcher.watch.state;
  assertEquals([replica?.ageMs, pendingRpcs], [30, 2]);
  assertEquals(launcher.sent, [{
    src: "gyre-launcher",
    dest: "n1",
    body: { type: "raft_launch", isNew: true, workload: "kafka" },
  }]);
});

Deno.test("replica watch: a reason to wait is logged once, when it has lasted a second", () => {
  using launcher = watching();
  const after = (ms: number, waiting?: string) => {
    launcher.time.ms += ms;
    return launcher.report({ waiting }).join();
  };
  assertEquals(
    [after(0, "a"), after(999, "a"), after(1, "a"), after(1, "a")],
    ["", "", "a", ""],
  );
  assertEquals(
    [after(0, "b"), after(1000, "b"), after(0), after(1000)],
    ["", "b", "", ""],
  );
});

Deno.test("replica watch: each new leader and term is logged", () => {
  using launcher = watching();
  const { reportRaft } = launcher;
  assertEquals(reportRaft({}), ["change"]);
  assertEquals(reportRaft({ leader: "n1/a" }), [
    "change",
    "is elected leader in term 1",
  ]);
  assertEquals(reportRaft({ leader: "n1/a" }), []);
  assertEquals(reportRaft({ term: 2 }), [
    "change",
    "has lost the leader of term 1",
  ]);
  assertEquals(reportRaft({ leader: "n2/a", term: 2 }), [
    "change",
    "follows n2 in term 2",
  ]);
  assertEquals(reportRaft({ leader: "n2/a", term: 3 }), [
    "follows n2 in term 3",
  ]);
});

Deno.test("replica watch: a member that is no founder has rejoined once it has a leader", () => {
  using launcher = watching();
  const rejoins = (fields: object) =>
    launcher.reportRaft({ member: "n1/b", leader: "n2/a", ...fields }).some((
      text,
    ) => text.startsWith("has rejoined the cluster as n1/"));
  const reports = [
    { isMember: false },
    { leader: undefined },
    {},
    {},
  ];
  assertEquals(reports.map(rejoins), [false, false, true, false]);
});

Deno.test("replica watch: only the end of a journal's failure is logged", () => {
  using launcher = watching();
  const failing = { journalError: "full" };
  assertEquals([failing, failing, {}, {}].map(launcher.report), [
    [],
    [],
    ["can use its journal again"],
    [],
  ]);
});
