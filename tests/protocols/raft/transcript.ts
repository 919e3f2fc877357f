/**
 * Transcripts: commands for a cluster and its output, as text. A file has blocks: a
 * command, a line of dashes, and the expected output.
 * `UPDATE=1` in the environment rewrites the files with the current output. Check the diff.
 */
import type {
  Entry,
  Member,
  RaftMessage,
} from "../../../lib/protocols/raft/messages.ts";
import { Raft } from "../../../lib/protocols/raft/raft.ts";

const ELECTION_TICKS = 10;

/** Returns a member by its number. "1" is "n1/a", the first incarnation of n1. */
function memberOf(number: string): Member {
  return number.includes("/") ? `n${number}` : `n${number}/a`;
}

function shortOf(member: Member): string {
  return member.endsWith("/a") ? member.slice(1, -2) : member.slice(1);
}

function showEntry(entry: Entry, index: number): string {
  const what = entry.members
    ? ` {${entry.members.map(shortOf)}}`
    : entry.command === undefined
    ? ""
    : ` ${entry.command}`;
  return `${index}:${entry.term}${what}`;
}

function showMessage(message: RaftMessage): string {
  const { from, to, term, type } = message;
  const what = () => {
    switch (message.type) {
      case "requestVote":
        return `${message.preVote ? " pre" : ""}${
          message.transfer ? " transfer" : ""
        } last ${message.lastLogIndex}:${message.lastLogTerm}`;
      case "requestVoteReply":
        return `${message.preVote ? " pre" : ""} ${
          message.voteGranted ? "granted" : "refused"
        }`;
      case "appendEntries":
        return ` after ${message.prevLogIndex}:${message.prevLogTerm} [${
          message.entries.map((entry, i) =>
            showEntry(entry, message.prevLogIndex + 1 + i)
          ).join(", ")
        }] commit ${message.leaderCommit}${
          message.round ? ` round ${message.round}` : ""
        }`;
      case "appendEntriesReply":
        return message.success
          ? ` up to ${message.matchIndex}${
            message.round ? ` round ${message.round}` : ""
          }`
          : ` refused after ${message.prevLogIndex}, conflict ${message.conflictIndex}:${message.conflictTerm}`;
      case "installSnapshot":
        return ` ${message.lastIncludedIndex}:${message.lastIncludedTerm} {${
          message.members.map(shortOf)
        }} from ${message.offset} ${JSON.stringify(message.data)}${
          message.done ? " done" : ""
        }`;
      case "installSnapshotReply":
        return ` ${message.lastIncludedIndex} at ${message.offset}, up to ${message.matchIndex}`;
      case "timeoutNow":
        return "";
    }
  };
  return `${shortOf(from)}→${shortOf(to)} term ${term} ${type}${what()}`;
}

/** A cluster that is controlled by commands. */
class Transcript {
  readonly #rafts: Map<Member, Raft> = new Map();
  readonly #machines: Map<Member, string[]> = new Map();
  #members: Member[] = [];
  #messages: RaftMessage[] = [];
  #held: RaftMessage[] = [];
  /** Members that can't send or receive messages. */
  readonly #isolated: Set<Member> = new Set();
  #lines: string[] = [];
  #plainElections = false;

  run(command: string): string {
    this.#lines = [];
    const [name, ...args] = command.split(" ") as [string, ...string[]];
    const id = memberOf(args[0] ?? "");
    switch (name) {
      case "plain": // later members have plain elections
        this.#plainElections = true;
        break;
      case "lead": // creates a cluster of these members, led by the first one
        this.#members = args.map(memberOf);
        for (const member of this.#members) this.#add(member);
        this.#raft(id).campaign();
        while (this.#raft(id).role !== "leader") {
          this.#flush();
          this.#deliver();
        }
        this.#lines = [];
        break;
      case "start": // adds a member without a log
        this.#add(id);
        break;
      case "tick":
        for (let i = 0; i < Number(args[1] ?? 1); i++) this.#raft(id).tick();
        break;
      case "campaign": { // advances its time until it starts an election
        const raft = this.#raft(id);
        const { currentTerm } = raft;
        while (
          raft.role !== "preCandidate" && raft.currentTerm === currentTerm
        ) raft.tick();
        break;
      }
      case "forget": // advances the time of members until they would vote
        for (const arg of args) {
          for (let i = 0; i < ELECTION_TICKS; i++) {
            if (this.#raft(memberOf(arg)).role === "follower") {
              this.#raft(memberOf(arg)).tick();
            }
          }
        }
        break;
      case "propose":
        for (const command of args.slice(1)) {
          const index = this.#raft(id).propose(command);
          if (index === undefined) this.#say(`${args[0]} refuses ${command}`);
        }
        break;
      case "read": {
        const read = this.#raft(id).read();
        if (read === undefined) this.#say(`${args[0]} refuses`);
        break;
      }
      case "transfer":
        this.#raft(id).transferLeadership(memberOf(args[1]!));
        break;
      case "admit":
        this.#raft(id).admit(memberOf(args[1]!));
        break;
      case "compact":
        this.#raft(id).compact(
          JSON.stringify(this.#machines.get(id)),
          Number(args[1] ?? 0),
        );
        break;
      case "isolate":
        for (const arg of args) this.#isolated.add(memberOf(arg));
        break;
      case "heal":
        this.#isolated.clear();
        break;
      case "deliver": // all messages and the replies to them, or only those in flight to one member
        this.#flush();
        if (args[0] !== undefined) this.#deliverTo(id);
        else while (this.#messages.length > 0) this.#deliver();
        break;
      case "hold": // delays the messages in flight to a member until "release"
        this.#flush();
        this.#held = this.#messages.filter(({ to }) => to === id);
        this.#messages = this.#messages.filter(({ to }) => to !== id);
        break;
      case "release":
        this.#messages.unshift(...this.#held);
        break;
      case "drop": // the messages to one member, or all
        this.#messages = args[0] === undefined
          ? []
          : this.#messages.filter(({ to }) => to !== id);
        break;
      case "status":
        for (const [member, raft] of this.#rafts) {
          const { currentTerm, role, commitIndex, log } = raft;
          const entries = log.slice(log.firstIndex).map((entry, i) =>
            showEntry(entry, log.firstIndex + i)
          );
          const snapshot = log.firstIndex > 1 ? "… " : "";
          this.#say(
            `${
              shortOf(member)
            } ${role}, term ${currentTerm}, commit ${commitIndex}, log ${snapshot}${
              entries.join(", ")
            }; applied ${this.#machines.get(member)}`,
          );
        }
        break;
      default:
        throw new Error(`Cannot '${name}': no such command`);
    }
    this.#flush();
    return this.#lines.join("\n");
  }

  #raft(id: Member): Raft {
    const raft = this.#rafts.get(id);
    if (raft === undefined) throw new Error(`Cannot do it: no member ${id}`);
    return raft;
  }

  #add(id: Member): void {
    const raft = new Raft({
      id,
      members: this.#members,
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: 1,
      random: () => 0.5,
      maxMessageSize: 40,
      plainElections: this.#plainElections,
    });
    this.#rafts.set(id, raft);
    this.#machines.set(id, []);
  }

  #say(line: string): void {
    this.#lines.push(line);
  }

  #deliverTo(id: Member): void {
    const due = this.#messages.filter(({ to }) => to === id);
    this.#messages = this.#messages.filter(({ to }) => to !== id);
    for (const message of due) this.#step(message);
  }

  #deliver(): void {
    const due = this.#messages;
    this.#messages = [];
    for (const message of due) this.#step(message);
  }

  #step(message: RaftMessage): void {
    const { from, to } = message;
    const lost = this.#isolated.has(from) || this.#isolated.has(to) ||
      !this.#rafts.has(to);
    this.#say(showMessage(message) + (lost ? " ✗" : ""));
    if (lost) return;
    const raft = this.#raft(to);
    const before = `${raft.role} ${raft.currentTerm}`;
    raft.step(message);
    const after = `${raft.role} ${raft.currentTerm}`;
    if (before !== after) {
      this.#say(`  ${shortOf(to)} is ${raft.role} in term ${raft.currentTerm}`);
    }
    this.#flush();
  }

  /** Handles what the members have ready: messages, committed entries and reads. */
  #flush(): void {
    for (const [id, raft] of this.#rafts) {
      const { snapshot, committed, reads, messages } = raft.ready();
      if (snapshot) {
        this.#machines.set(id, JSON.parse(snapshot.data));
        this.#say(`  ${shortOf(id)} restores ${snapshot.data}`);
      }
      for (const { index, entry } of committed) {
        if (typeof entry.command === "string") {
          this.#machines.get(id)!.push(entry.command);
        }
        this.#say(`  ${shortOf(id)} applies ${showEntry(entry, index)}`);
      }
      for (const read of reads) {
        this.#say(`  ${shortOf(id)} answers read ${read}`);
      }
      this.#messages.push(...messages);
    }
  }
}

/**
 * Runs the commands of a transcript.
 *
 * @param text The transcript.
 * @returns The transcript with the current output.
 */
export function transcribe(text: string): string {
  const cluster = new Transcript();
  return text.trimEnd().split("\n\n").map((block) => {
    const lines = block.split("\n");
    const dashes = lines.indexOf("----");
    const head = dashes < 0 ? lines : lines.slice(0, dashes);
    const command = head.find((line) => line !== "" && !line.startsWith("#"));
    if (command === undefined) return head.join("\n");
    const said = cluster.run(command);
    return [...head, "----", ...said === "" ? [] : [said]].join("\n");
  }).join("\n\n") + "\n";
}
