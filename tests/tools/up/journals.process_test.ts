/** The changes that `gyre up` makes to a node's journal before its start. */
import {
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { join } from "node:path";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { clusterNameOf } from "../../../lib/protocols/raft/identity.ts";
import { describeWait, Recovery } from "../../../lib/tools/up/recovery.ts";
import { reserveJournal } from "../../../lib/tools/up/reserve_journal.ts";
import { test } from "../../support/permissions.ts";
import { folderWith } from "../../support/languages/fakes.ts";
import { announced } from "../../support/up/announcements.ts";

const nodeIds = ["n1", "n2", "n3"];
const BLANK = { waiting: "no data", pendingRpcs: 0, ageMs: 0 };

/** Returns a folder with a recorded journal. */
function recorded(id: string) {
  const journal = Deno.readFileSync(new URL(`recorded/${id}`, import.meta.url));
  return folderWith({ [id]: journal });
}

/** Prepares a node with `--recover n1@CLUSTER`. `others` gets the node's own announcement. */
function recovering(
  id: string,
  directory: string,
  cluster: string,
  others: (own: Presence) => Presence[] = () => [],
) {
  const source = { id: "n1", cluster, number: 1 };
  const printed: string[] = [];
  const recovery: Recovery = new Recovery({
    ...{ id, directory, nodeIds, source },
    print: (text) => printed.push(text),
    running() {
      const own = { ...announced({ ids: id })[0], source, ...recovery.state };
      return [own, ...others(own)];
    },
  });
  return { recovery, printed };
}

/** Reads the name of the recorded cluster from the message about another one. */
async function oldCluster() {
  const { recovery, printed } = recovering("n1", recorded("n1"), "other");
  await recovery.prepare();
  return /^--recover has no effect, as the journal is of cluster (\w+), not other$/
    .exec(printed.join())![1]!;
}

function blank(ids: string) {
  return announced({ ids }).map((node) => ({ ...node, replica: BLANK }));
}

test("--recover: the source continues under a new id, and only once", async () => {
  const [directory, old] = [recorded("n1"), await oldCluster()];
  const { recovery, printed } = recovering(
    "n1",
    directory,
    old,
    () => blank("n2,n3"),
  );
  await recovery.prepare();
  assertStringIncludes(
    printed.at(-1)!,
    "warning: the cluster continues from this journal",
  );
  assertEquals(printed.join().includes("is newer"), false);
  assertEquals(clusterNameOf(recovery.state.journal!.cluster) === old, false);
  const again = recovering("n1", directory, old);
  await again.recovery.prepare();
  assertStringIncludes(
    again.printed.join(),
    `not ${old}: the recovery is done, so leave it out`,
  );
});

test("--recover: an old member sets its journal aside for the successor, and a stranger is told how to", async () => {
  const [directory, old] = [recorded("n2"), await oldCluster()];
  const stranger = recovering("n2", directory, "other");
  await stranger.recovery.prepare();
  assertStringIncludes(
    stranger.printed.join(),
    "to give up its data for that of n1, start n2 with a new directory",
  );
  const { recovery } = recovering(
    "n2",
    directory,
    old,
    () => announced({ ids: "n1", cluster: "new", from: old }),
  );
  await recovery.prepare();
  assertEquals(recovery.state.journal, undefined);
  const empty = recovering("n2", directory, "other");
  await empty.recovery.prepare();
  assertEquals(empty.printed, []);
});

test("--recover: a source without data fails, unless a cluster runs", async () => {
  const prepare = async (others: Presence[]) => {
    const { recovery, printed } = recovering(
      "n1",
      folderWith(),
      "old",
      () => others,
    );
    await recovery.prepare();
    return printed;
  };
  await assertRejects(
    () => prepare(blank("n2,n3")),
    Error,
    "--recover finds no data of n1 in ",
  );
  assertEquals(await prepare(announced({ ids: "n2", cluster: "new" })), [
    "--recover has no effect, as the cluster has a new id: leave it out",
  ]);
  assertEquals(await prepare(announced({ ids: "n2,n3", cluster: "old" })), [
    "--recover has no effect, as the running nodes can elect a leader: leave it out",
  ]);
});

test("a journal keeps its workload, unless it is about to be set aside or doesn't exist", () => {
  const directory = join(folderWith(), "journals");
  const label = (workload: string, isNew = false) => {
    const user = { cluster: "gyre", nodeIds, workload, isNew };
    reserveJournal(directory, "n1", user)();
    return Deno.readTextFileSync(join(directory, "n1.workload"));
  };
  assertEquals([label("a"), label("b")], ["a\n", "b\n"]);
  Deno.writeTextFileSync(join(directory, "n1"), "");
  assertThrows(() => label("c"), Error, "has the data of b, not of c");
  assertEquals([label("b"), label("c", true)], ["b\n", "c\n"]);
  Deno.removeSync(join(directory, "n1.workload"));
  assertEquals(label("d"), "d\n");
});

test("a directory that can't be created is refused with the option that chooses another", () => {
  const directory = join(folderWith({ file: "" }), "file", "journals");
  const user = { cluster: "gyre", nodeIds, isNew: false };
  assertThrows(
    () => reserveJournal(directory, "n1", user),
    Error,
    "--journals DIR",
  );
});

test("a journal of other nodes is refused, unless it is about to be set aside", () => {
  const directory = recorded("n1");
  const reserve = (nodeIds: string[], isNew = false) =>
    reserveJournal(directory, "n1", { cluster: "gyre", nodeIds, isNew })();
  reserve(["n3", "n2", "n1"]);
  assertThrows(
    () => reserve(["n1", "n2"]),
    Error,
    "has the data of the nodes n1,n2,n3, not of n1,n2",
  );
  reserve(["n1", "n2"], true);
  Deno.writeTextFileSync(join(directory, "n1"), "damaged");
  reserve(["n1", "n2"]); // the node reports that, and the others run
});

test("--recover: a wait names the nodes that must start, and those that run another cluster", () => {
  const awaited = ["n2", "n3"];
  assertEquals([
    describeWait({ missing: 1, awaited, strangers: [] }),
    describeWait({ missing: 2, awaited, strangers: awaited }),
  ], [
    "waits for 1 more of n2,n3 to start with the same --recover",
    "waits for n2,n3 to start with the same --recover. Another cluster runs on n2 and n3: to give up its data, stop it, then use new directories there",
  ]);
});

test("--recover: a journal that has lost its end is no source, and its node claims no data", async () => {
  const [directory, old] = [folderWith(), await oldCluster()];
  for (const id of ["n1", "n2"]) {
    const [first, ...rest] = new FileJournal(join(recorded(id), id)).read();
    const journal = new FileJournal(join(directory, id));
    journal.replace(first!);
    for (const line of rest) journal.append(line);
    journal.append("{}");
    journal.unlock();
    const path = join(directory, id);
    Deno.truncateSync(path, Deno.statSync(path).size - "{}\n".length);
  }
  assertThrows(() => recovering("n1", directory, old), Error, "is damaged");
  const { state } = recovering("n2", directory, old).recovery;
  assertEquals(state.journal, undefined);
});

test("--recover: only the source fails at once for a damaged journal", () => {
  const directory = folderWith({ "n1/file": "", "n2/file": "" });
  assertThrows(() => recovering("n1", directory, "old"));
  assertEquals(recovering("n2", directory, "old").recovery.state, {});
});
