/** Writes the messages of a small Raft cluster by hand. */
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { SendEvent } from "../../../lib/testing/trace/known_event.ts";
import { type Delivery, LOST, Run } from "./scripted_run.ts";

/** A log is written as the terms of its entries. Indexes count from 1. */
export type Log = readonly number[];

export interface AppendOptions extends Delivery {
  /** The previous index. */
  after?: number;
  commit?: number;
  /** Further fields, or others in place of the usual ones. */
  fields?: object;
}

/** A run of n0, n1 and n2. Each message takes no time, and is followed by 1 ms. */
export class RaftRun extends Run {
  /** The commands by their position, such as "2.1" for index 1 in term 2. Any other entry has its position as its command. */
  readonly commands = new Map<string, unknown>();

  requestVote(
    src: string,
    dest: string,
    term: number,
    log: Log = [],
    fields: object = {},
  ): SendEvent {
    return this.wait(1).ask(src, dest, {
      type: "request_vote",
      term,
      last_log_index: log.length,
      last_log_term: log.at(-1) ?? 0,
      ...fields,
    });
  }

  grant(request: SendEvent, fields: object = {}): SendEvent {
    const { term } = request.body;
    return this.wait(1).reply(request, { term, vote_granted: true, ...fields });
  }

  /** Lets a candidate get one vote, and send a heartbeat to both peers, which is lost. */
  elect(leader: string, voter: string, term: number, log: Log = []): this {
    this.grant(this.requestVote(leader, voter, term, log));
    return this.lead(leader, term, log);
  }

  /** Sends a heartbeat to both peers, which is lost. */
  lead(leader: string, term: number, log: Log = [], commit = 0): this {
    for (const peer of ["n0", "n1", "n2"].filter((id) => id !== leader)) {
      this.append(leader, peer, term, log, {
        after: log.length,
        commit,
        ...LOST,
      });
    }
    return this;
  }

  append(
    src: string,
    dest: string,
    term: number,
    log: Log,
    { after = 0, commit = 0, fields, ...delivery }: AppendOptions = {},
  ): SendEvent {
    const entries = log.map((term, i) => {
      const position = `${term}.${i + 1}`;
      return { term, op: this.commands.get(position) ?? position };
    });
    return this.wait(1).ask(src, dest, {
      type: "append_entries",
      term,
      prev_log_index: after,
      prev_log_term: log[after - 1] ?? 0,
      entries: entries.slice(after),
      leader_commit: commit,
      ...fields,
    }, delivery);
  }

  accept(append: SendEvent, fields: object = {}): SendEvent {
    const { term } = append.body;
    return this.wait(1).reply(append, { term, success: true, ...fields });
  }

  /** Lets n0 lead term 1, and commit a log that only n1 has accepted. */
  commitAtN0(log: Log = [1]): this {
    this.elect("n0", "n1", 1).accept(this.append("n0", "n1", 1, log));
    return this.lead("n0", 1, log, log.length);
  }

  /** Lets a client write a value to key 1. It becomes the entry at `position`, which `replicate` sends. */
  write(
    node: string,
    value: number,
    position: string,
    replicate: () => unknown,
  ): HistoryEntry {
    this.commands.set(position, { type: "write", key: 1, value });
    return this.wait(1).operation(
      { f: "write", node, key: 1, value },
      replicate,
    );
  }

  /** Lets a client read key 1. */
  read(node: string, result: number | null = null): HistoryEntry {
    return this.wait(1).operation({ f: "read", node, key: 1, result });
  }

  restart(node: string): this {
    this.wait(1).fault("crash", node);
    return this.wait(1);
  }
}

/** Some steps of a cluster. */
export type RaftScript = (run: RaftRun) => unknown;

/** Returns a new run with some steps. */
export function playScript(script: RaftScript): RaftRun {
  const run = new RaftRun();
  run.dataKind = "registers";
  script(run);
  return run;
}
