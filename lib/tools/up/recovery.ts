/**
 * `gyre up --recover`: a cluster that can't elect a leader continues from one
 * journal, under a new id. `spent_values.ts` keeps a value from acting later.
 */
import { setTimeout as delay } from "node:timers/promises";
import { journalsIn } from "../../protocols/raft/file_journal.ts";
import {
  openJournalCopy,
  toRaftState,
} from "../../protocols/raft/journal_contents.ts";
import { clusterNameOf } from "../../protocols/raft/identity.ts";
import type { RaftStorage } from "../../protocols/raft/storage.ts";
import {
  buildSuccessorJournal,
  findRecoverySource,
} from "../../protocols/raft/successor.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import {
  clusterOf,
  examineClusters,
  recoverySourceOf,
} from "../../protocols/nats/election.ts";
import type {
  NodeState,
  Presence,
  RecoveryWait,
} from "../../protocols/nats/presence.ts";
import {
  isSpent,
  type RecoverValue,
} from "../../protocols/nats/recover_value.ts";
import type { SpentValuesOptions } from "./spent_values.ts";

/** The time between two looks at the other nodes, in ms. */
const POLL_MS = 100;
/** How long the source waits for further nodes once it has a majority, in ms. Their journals may make a recovery needless. */
const GRACE_MS = 2000;

/** A node that is about to start, and its surroundings. */
export interface RecoveryOptions extends SpentValuesOptions {
  source: RecoverValue;
  nodeIds: readonly string[];
  /** Returns the announcements of all running nodes. */
  running(): readonly Presence[];
}

/** Says what a node with `--recover` waits for. */
export function describeWait(
  { missing, awaited, strangers }: RecoveryWait,
): string {
  const who = missing < awaited.length
    ? `${missing} more of ${awaited}`
    : awaited;
  const text = `waits for ${who} to start with the same --recover`;
  return strangers.length === 0
    ? text
    : `${text}. Another cluster runs on ${
      joinWithAnd(strangers)
    }: to give up its data, stop it, then use new directories there`;
}

/** Examines the old cluster as if the waiting nodes had started with their journals. */
function oldCluster({ cluster }: RecoverValue, running: readonly Presence[]) {
  const started = running.map(({ journal: raft, ...one }) =>
    raft ? { ...one, replica: { raft, pendingRpcs: 0, ageMs: 0 } } : one
  );
  return examineClusters(started).find(({ id }) => id === cluster);
}

/**
 * Decides the next step of a node with `--recover`: one with a journal of the old
 * cluster, or the source without data.
 *
 * @returns "keep": the old cluster can elect a leader. "join": its successor runs.
 * "spent": the value was for an earlier failure.
 * "recover": the source may continue; "soon" if further nodes may still start.
 * "fail": all nodes run, and neither the source's data nor a successor exists.
 */
export function stepOf(
  own: Presence,
  source: RecoverValue,
  running: readonly Presence[],
): "keep" | "join" | "spent" | "recover" | "soon" | "fail" | RecoveryWait {
  const { id, nodeIds, journal } = own;
  const { cluster, number } = source;
  if (oldCluster(source, running)?.canElect) return "keep";
  if (isSpent(source, [own])) return "spent";
  if (running.some((one) => recoverySourceOf(one)?.cluster === cluster)) {
    return "join";
  }
  const without = (holds: (one: Presence) => unknown) =>
    nodeIds.filter((id) => !running.some((one) => one.id === id && holds(one)));
  const unknown = without((one) => one.id === id || one.replica || one.journal);
  const strangers = nodeIds.filter((id) =>
    running.some((one) =>
      one.id === id && (clusterOf(one) ?? cluster) !== cluster
    )
  );
  if (!journal) {
    if (strangers.length > 0) return "join";
    const missing = unknown.length;
    return missing > 0 ? { missing, awaited: unknown, strangers } : "fail";
  }
  const awaited = without((one) =>
    one.journal
      ? one.source?.cluster === cluster && one.source.number === number
      : one.id !== source.id && one.replica?.waiting
  );
  if (awaited.includes(source.id)) {
    return { missing: 1, awaited: [source.id], strangers };
  }
  const missing = awaited.length - Math.floor((nodeIds.length - 1) / 2);
  if (missing > 0) return { missing, awaited, strangers };
  return unknown.length > 0 ? "soon" : "recover";
}

/** Prepares the journal of a node before its start. The others keep theirs until the source has continued. */
export class Recovery {
  /** The fields of the node's announcements. */
  readonly state: Pick<NodeState, "journal" | "recovery"> = {};
  readonly #options: RecoveryOptions;
  readonly #stored: NodeState["journal"];

  /** @throws {Error} The source's journal can't be read. */
  constructor(options: RecoveryOptions) {
    const { id, source } = this.#options = options;
    try {
      this.#stored = toRaftState(this.#read());
    } catch (error) {
      if (id === source.id) throw error; // other nodes report it themselves
    }
    const isOld = clusterNameOf(this.#stored?.cluster) === source.cluster;
    if (isOld) this.state.journal = this.#stored;
  }

  /**
   * Resolves when the node may start.
   *
   * @throws {Error} The source has no data, and no recovered cluster exists.
   */
  async prepare(): Promise<void> {
    const { id, source, directory, running, print } = this.#options;
    const { state } = this;
    const isSource = id === source.id;
    const skip = (why: string) => print(`--recover has no effect, as ${why}`);
    if (this.#stored && !state.journal) {
      const advice =
        findRecoverySource(this.#stored.founders)?.cluster === source.cluster
          ? ": the recovery is done, so leave it out"
          : isSource || isSpent(source, running())
          ? ""
          : `: to give up its data for that of ${source.id}, start ${id} with a new directory and the same --recover`;
      const cluster = clusterNameOf(this.#stored.cluster);
      return skip(
        `the journal is of cluster ${cluster}, not ${source.cluster}${advice}`,
      );
    }
    if (!state.journal && !isSource) return;
    const noData = `--recover finds no data of ${id} in ${directory}`;
    const prefix = state.journal ? "" : `${noData}, and `;
    for (let graceMs = GRACE_MS, logged = "";;) {
      const all = running();
      const own = all.find((one) => one.id === id);
      if (own === undefined) return; // it has been evicted
      const step = stepOf(own, source, all);
      state.recovery = typeof step === "object" ? step : undefined;
      if (typeof step === "object") {
        const text = prefix + describeWait(step);
        if (text !== logged) print(logged = text);
      } else if (step === "fail") {
        const fix = "choose another node or directory, or leave it out";
        throw new Error(`${noData}: ${fix}`);
      } else if (step === "keep") {
        return skip("the running nodes can elect a leader: leave it out");
      } else if (step === "spent") {
        return; // `SpentValues` has logged it
      } else if (step === "join") {
        if (!state.journal) {
          return skip("the cluster has a new id: leave it out");
        }
        state.journal = undefined;
        return journalsIn(directory)(id).setAside(print);
      } else if (isSource && (step === "recover" || (graceMs -= POLL_MS) < 0)) {
        return this.#continue(oldCluster(source, [own, ...all])?.recover);
      }
      await delay(POLL_MS, undefined, { ref: false });
    }
  }

  /** Makes the journal that of the successor. `newest` is the value of `--recover` with the newest journal. */
  #continue(newest: string | undefined): void {
    const { id, directory, nodeIds, print } = this.#options;
    const old = this.#read();
    journalsIn(directory)(id).setAside(
      print,
      buildSuccessorJournal(old, id, nodeIds),
    );
    this.state.journal = toRaftState(this.#read());
    const { lastIndex, lastTerm } = old.stored.log;
    const [other = id] = newest?.split("@") ?? [];
    const newer = other === id ? "" : `, although that of ${other} is newer`;
    print(
      `warning: the cluster continues from this journal, which ends at entry ${lastIndex} of term ${lastTerm}${newer}. Acknowledged writes that only other nodes had are missing, and writes that were never acknowledged may take effect`,
    );
  }

  /** Reads the journal without changing it. */
  #read(): RaftStorage {
    const { id, directory, nodeIds } = this.#options;
    return openJournalCopy(journalsIn(directory)(id).read(), id, nodeIds);
  }
}
