/** The text of `gyre status`. */
import { assertEquals } from "@std/assert";
import { describeStatus } from "../../../lib/commands/status/words.ts";
import type { RaftCluster } from "../../../lib/protocols/nats/election.ts";
import type {
  ClusterStatus,
  NodeStatus,
} from "../../../lib/tools/up/status.ts";

const running = (id: string, more = {}): NodeStatus => ({
  id,
  state: "running",
  ...more,
});
const NODES = ["n1", "n2", "n3"].map((id) => running(id));

function cluster(changes: Partial<RaftCluster> = {}): RaftCluster {
  const facts = { serves: false, canElect: false, needed: 2, votes: {} };
  return { id: "a", nodes: ["n1", "n2"], entries: 7, ...facts, ...changes };
}

const linesFor = (changes: Partial<ClusterStatus>) =>
  describeStatus({ canServe: false, nodes: NODES, ...changes }, "shop").split(
    "\n",
  );

/** Returns the lines below the table of three nodes. */
const adviceFor = (changes: Partial<ClusterStatus>) =>
  linesFor(changes).slice(4);

Deno.test("status: without nodes, it names the cluster", () => {
  assertEquals(linesFor({ nodes: [] }), [
    "no node of the cluster shop is running: gyre up starts them",
  ]);
});

Deno.test("status: the table has only columns with a value, and no control characters", () => {
  const full = {
    host: "h\x1b",
    pendingRpcs: 0,
    dropped: 4,
    cluster: "a",
    role: "leader",
    term: 2,
    lag: 1,
    problem: "slow",
  };
  const nodes = [running("n1", full), running("n2", { dropped: 0 })];
  assertEquals(
    linesFor({ nodes, canServe: true, clusters: [cluster()] }),
    [
      "node  state    host  pending  dropped  role    term  lag  problem",
      "n1    running  h     0        4        leader  2     1    slow",
      "n2    running  -     -        -        -       -     -    -",
      "the cluster can serve requests",
    ],
  );
  assertEquals(
    linesFor({ nodes, clusters: [cluster(), cluster()] })[0],
    "node  state    host  pending  dropped  cluster  role    term  lag  problem",
  );
});

Deno.test("status: an uptime has the largest unit that gives at least 2", () => {
  const uptime = (seconds: number) =>
    linesFor({ nodes: [running("n1", { uptimeMs: seconds * 1000 })] })[1]!
      .replace(/.*running +/, "");
  assertEquals([119.9, 120, 7199, 7200, 172_799, 172_800].map(uptime), [
    "119 s",
    "2 min",
    "119 min",
    "2 h",
    "47 h",
    "2 d",
  ]);
});

Deno.test("status: members that can elect a leader may still be too few to serve", () => {
  const withVotes = (votes: RaftCluster["votes"], nodes = NODES) =>
    linesFor({ nodes, clusters: [cluster({ canElect: true, votes })] }).at(-2);
  assertEquals(
    withVotes({ n1: "able", n2: "able" }),
    "enough members can vote: an election is in progress, or too few nodes reach each other",
  );
  assertEquals(
    withVotes({ n1: "able", n2: "able", n3: "absent" }, [
      ...NODES,
      running("n4"),
    ]),
    "requests need a majority of the 4 nodes, but the only running members are on n1 and n2: start the other nodes",
  );
});

Deno.test("status: without a leader, it names each obstacle and the way out", () => {
  const votes = {
    n1: "able",
    n2: "absent",
    n3: "journalError",
    n4: "blank",
    n5: "otherCluster",
    n6: "otherMember",
  } as const;
  assertEquals(
    adviceFor({ clusters: [cluster({ votes, recover: "n1@a" })] }),
    [
      "cluster a is on n1 and n2: last entry 7",
      "no leader can be elected: it needs 2 votes of n1, n2, n3, n4, n5 and n6, and can get 1",
      "  n2 is not running, or doesn't answer: its journal may be the one to keep",
      "  n3 can't use its journal",
      "  n4 has lost its data, or runs without its journal",
      "  n5 is in another cluster",
      "  n6 is not the member that the others know: it has run with another journal, or with none",
      "if these nodes still have their data, start them with it, and nothing is lost",
      "otherwise restart all nodes with gyre up --recover n1@a: it continues from the newest journal of the running nodes, and loses writes that only others had",
      "the cluster can't serve requests",
    ],
  );
  assertEquals(
    adviceFor({ clusters: [cluster({ votes })] }).at(-2),
    "otherwise restart all nodes with gyre up --new, for an empty cluster: no running node has a journal to continue from",
  );
});

Deno.test("status: a recovery gets no advice", () => {
  const expected = [
    "cluster a is on n1 and n2: last entry 7",
    "the cluster can't serve requests",
  ];
  const clusters = [cluster({ recover: "n1@a", votes: { n1: "blank" } })];
  assertEquals(adviceFor({ clusters, isRecovering: true }), expected);
});

Deno.test("status: several clusters get advice only if none can elect, and one can recover", () => {
  const nodes = [...NODES.slice(0, 2), { id: "n3", state: "frozen" } as const];
  const first = cluster({ recover: "n1@a" });
  assertEquals(
    adviceFor({ nodes, clusters: [first, cluster({ id: "b" })] }),
    [
      "cluster a is on n1 and n2: last entry 7, --recover n1@a",
      "cluster b is on n1 and n2: last entry 7",
      "no leader can be elected: the nodes are in different clusters, and Gyre can't tell which is yours",
      "  n3 is not running, or doesn't answer: its journal may be the one to keep",
      "if nodes still have the data of your cluster, start them with it, and nothing is lost",
      "otherwise stop all nodes, give those of other clusters new directories, and start all with your cluster's --recover: it loses writes that this journal lacks",
      "the cluster can't serve requests",
    ],
  );
  assertEquals(
    adviceFor({ clusters: [first, cluster({ canElect: true })] }).length,
    3,
  );
  assertEquals(adviceFor({ clusters: [cluster(), cluster()] }).length, 3);
});

Deno.test("status: two serving clusters are a mistake, but one beside a stray node is not", () => {
  const serving = cluster({ serves: true, canElect: true });
  assertEquals(
    adviceFor({ canServe: true, clusters: [serving, serving] }),
    [
      "cluster a serves on n1 and n2: last entry 7",
      "cluster a serves on n1 and n2: last entry 7",
      "several clusters serve requests under one name: stop all but one",
    ],
  );
  assertEquals(
    adviceFor({ canServe: true, clusters: [serving, cluster()] }),
    [
      "cluster a serves on n1 and n2: last entry 7",
      "cluster a is on n1 and n2: last entry 7",
      "the cluster can serve requests",
    ],
  );
});
