/** Several groups break no rule, however they are named, and harmless fields hide no broken rule. */
import { assert, assertEquals } from "@std/assert";
import { findBrokenRule } from "../../../../../lib/testing/causes/detectors/raft/find_broken_rule.ts";
import type { TracedMessage } from "../../../../../lib/testing/causes/messages/message.ts";
import { MessageTable } from "../../../../../lib/testing/causes/messages/table.ts";
import type {
  TracedBody,
  TraceEvent,
} from "../../../../../lib/testing/trace/event.ts";
import { Random } from "../../../../../lib/util/random.ts";
import {
  drawVariant,
  type Mistake,
  PLAIN,
  playRaft,
} from "../../../../support/explain/raft_model.ts";
import {
  playScript,
  type RaftScript,
} from "../../../../support/explain/raft_run.ts";
import { tell, upTo } from "../../../../support/explain/scripted_run.ts";
import { byForm, seed } from "../../../../support/form.ts";

const RUNS = byForm(1, 100);

/** Returns the body of a message, as it is written in a group. */
type Naming = (message: TracedMessage, group: number) => object;

function adding(fields: Naming): Naming {
  return (message, group) => ({ ...message.body, ...fields(message, group) });
}

const GROUP_NAMES: Record<string, Naming> = {
  "gid": adding((_, gid) => ({ gid })),
  "id": adding((_, group) => ({ id: group + 1 })),
  "index": adding((_, index) => ({ index })),
  "shard": adding((_, shard) => ({ shard })),
  "a string": adding((_, group) => ({ ring: `ring ${group}` })),
  "a node's name": adding((_, group) => ({ home: `n${group}` })),
  "no zero": adding((_, part) => part === 0 ? {} : { part }),
  "a list": adding((_, group) => ({ keys: [10 * group, 10 * group + 9] })),
  "a header with a clock": adding(({ sentMs }, g) => ({
    header: { g, sentMs },
  })),
  "an envelope"({ src, body: { msg_id, in_reply_to, ...inner } }, id) {
    return {
      type: "raft",
      msg_id,
      in_reply_to,
      id,
      inner: { ...inner, id: src },
    };
  },
  "the type": adding(({ body }, group) => ({ type: `${body.type}_${group}` })),
  "a wrapper"({ body: { type, msg_id, in_reply_to, ...inner } }, group) {
    return { type, msg_id, in_reply_to, [`g${group}`]: inner };
  },
};

const HARMLESS_FIELDS: Record<string, Naming> = {
  "a counter": adding(({ m }) => ({ rpc_id: m })),
  "a random id": adding(({ m }) => ({ id: new Random(m, "id").fraction() })),
  "a timestamp": adding(({ sentMs }) => ({ sent: sentMs })),
  "a coarse timestamp": adding(({ sentMs }) => ({
    time: Math.ceil(sentMs / 20),
  })),
  "a candidate's id": adding(({ src, body }) =>
    body.type === "request_vote" ? { candidate_id: src } : {}
  ),
  "the sender's name": adding(({ src }) => ({ id: src })),
  "the sender's number": adding(({ src }) => ({ id: Number(src.slice(1)) })),
  "the receiver's number": adding(({ dest }) => ({
    to: Number(dest.slice(1)),
  })),
  "a constant": adding(() => ({ gid: 1 })),
  "a flag of heartbeats": adding(({ body: { entries } }) => ({
    idle: Array.isArray(entries) && entries.length === 0,
  })),
  "a type for heartbeats": adding(({ body: { entries } }) =>
    Array.isArray(entries) && entries.length === 0 ? { type: "heartbeat" } : {}
  ),
};

/** Lets the groups of some runs take place at the same time. */
function combine(
  groups: readonly MessageTable[],
  naming: Naming,
): MessageTable {
  const sends = groups
    .flatMap(({ messages }, group) =>
      messages.map((message) => ({ message, group }))
    )
    .sort((a, b) => a.message.sentMs - b.message.sentMs);
  const events = sends.flatMap(({ message, group }, m): TraceEvent[] => {
    const { src, dest, sentMs, arrivedMs, againMs = [] } = message;
    const body = naming(message, group) as TracedBody;
    const arrivals = [arrivedMs, ...againMs].filter(Number.isFinite);
    return [
      { t: sentMs, e: "send", m, src, dest, body },
      ...arrivals.map((t) => ({ t, e: "recv", m })),
    ];
  });
  return new MessageTable(events, { dataKind: "registers" });
}

Deno.test("correct groups break no rule, whatever names them", () => {
  for (const runSeed of upTo(RUNS).map((run) => seed + run)) {
    const random = new Random(runSeed, "groups");
    const variant = { ...drawVariant(random), hasRestarts: false };
    const groups = upTo(random.pick([2, 2, 3, 5]))
      .map((group) =>
        playRaft(runSeed + 1000 * group, variant, (fields) => fields)
      );
    for (const [name, naming] of Object.entries(GROUP_NAMES)) {
      const found = findBrokenRule(combine(groups, naming));
      assertEquals(tell(found), undefined, `${name}, run ${runSeed}`);
    }
  }
});

Deno.test("ids, timestamps and flags hide no broken rule", () => {
  const mistakes: Mistake[] = ["votes twice", "ignores logs"];
  for (const mistake of mistakes) {
    const play = (runSeed: number) =>
      playRaft(runSeed, PLAIN, (fields) => fields, mistake);
    const runSeed = upTo(1000).find((one) => findBrokenRule(play(one)));
    assert(runSeed !== undefined, mistake);
    const table = play(runSeed);
    for (const [name, naming] of Object.entries(HARMLESS_FIELDS)) {
      const found = findBrokenRule(combine([table], naming));
      assertEquals(
        found?.kind,
        findBrokenRule(table)?.kind,
        `${mistake}, ${name}`,
      );
    }
  }
});

/** Returns the names of groups with which some short runs break a rule. */
function listMisread(...groups: RaftScript[]): string[] {
  const tables = groups.map((script) => playScript(script).table());
  return Object.entries(GROUP_NAMES)
    .filter(([, naming]) => findBrokenRule(combine(tables, naming)))
    .map(([name]) => name);
}

Deno.test("groups break no rule if each keeps its first leader", () => {
  const ledBy = (leader: string): RaftScript => (run) =>
    run.elect(leader, "n2", 1);
  assertEquals(listMisread(ledBy("n1"), ledBy("n0")), []);
});

Deno.test("groups break no rule if they start with fixed leaders", () => {
  assertEquals(
    listMisread((run) => run.lead("n1", 1), (run) => run.lead("n0", 1)),
    [],
  );
});

Deno.test("a vote in a group that has no leader yet is no second vote", () => {
  const misread = listMisread(
    (run) => run.wait(5).elect("n2", "n1", 1),
    (run) => run.grant(run.requestVote("n0", "n1", 1)),
  );
  assertEquals(misread, []);
});

Deno.test("groups without common nodes break no rule", () => {
  const run = playScript((run) => {
    run.elect("n0", "n1", 1).append("n3", "n4", 1, []);
  });
  assertEquals(tell(findBrokenRule(run.table())), undefined);
});

Deno.test("a group with a fixed leader breaks no rule beside one that elects its leader", () => {
  const misread = listMisread(
    (run) => run.lead("n1", 1),
    (run) => run.wait(5).elect("n0", "n2", 1),
  );
  assertEquals(misread, []);
});
