/** Bugs that learners make, each in a small node that also has a corrected version. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export type Language = keyof typeof COMPILERS | "python";

/** A bug. Its source is the file of its name, in the folder of its language. */
export interface Bug {
  name: string;
  language: Language;
  description: string;
  /** The arguments of `gyre test` and `gyre sim` with which it can fail. */
  options: readonly string[];
  /** Whether it needs a thread switch between two locks, which real time rarely has. */
  isAtLocks?: boolean;
  /** Replaces the limits of `deno task verify bugs` if shrinking is known to miss them. */
  limits?: { requests: number; seconds: number };
}

/** A program for `--bin`, and its arguments. */
export interface Program {
  bin: string;
  args: string[];
}

/** Bugs between two locks, with no system call in the gap. Each compiled language has all of them. */
const AT_LOCKS: readonly Omit<Bug, "language">[] = [{
  name: "check-then-act",
  description: "reads a counter in one locked section, and adds 1 in the next",
  options: ["2"],
}, {
  name: "locks-in-both-orders",
  description: "takes two locks in one order to add, and in the other to read",
  options: ["3a"],
}, {
  name: "read-lock-twice",
  description: "takes a read lock that it already holds",
  options: ["3a"],
}];

const OF_ONE_LANGUAGE: readonly Bug[] = [{
  name: "retry-gives-up",
  language: "go",
  description: "stops resending after ten attempts",
  options: ["3c"],
}, {
  name: "lock-held-across-rpc",
  language: "go",
  description: "waits for a peer while it holds the lock that the peer needs",
  options: ["3b", "--availability", "total"],
}, {
  name: "lock-released-across-rpc",
  language: "go",
  description: "releases its lock between reading and updating its total",
  options: ["4", "--concurrency", "2n"],
}, {
  name: "stale-read",
  language: "go",
  description: "trusts a read from seq-kv",
  options: ["4"],
}, {
  name: "ack-clears-too-much",
  language: "rust",
  description: "drops messages that were queued while a batch was in flight",
  options: ["3c"],
}, {
  name: "first-write-races",
  language: "rust",
  description: "creates a missing key with write instead of cas",
  options: ["4"],
}, {
  name: "ids-from-the-clock",
  language: "rust",
  description: "makes ids from its name and the time in ms",
  options: ["2"],
}, {
  name: "lock-per-operation",
  language: "rust",
  description: "locks each operation instead of the transaction",
  options: ["6a", "--consistency-models", "read-committed"],
  isAtLocks: true,
}, {
  name: "retry-counts-twice",
  language: "python",
  description: "applies a resent addition again",
  options: ["4", "--latency", "100"],
}, {
  name: "reply-after-client-left",
  language: "python",
  description: "replies only once all peers have the message",
  options: ["3c"],
}, {
  name: "old-total-wins",
  language: "python",
  description: "lets a resent old total replace a newer one",
  options: ["4"],
}, {
  name: "poll-skips-gap",
  language: "python",
  description: "polls past an offset that is reserved but not yet written",
  options: ["5b"],
  // A send and a poll must overtake another send between its two writes.
  // Removing an earlier request usually upsets that timing, so shrinking uses
  // all its time, and a slower machine keeps more of the 80 requests.
  limits: { requests: 70, seconds: 120 },
}];

/** The commands that compile a language's folder, without the path of the output. */
const COMPILERS = {
  go: ["go", "build", "-buildvcs=false", "-o"],
  rust: ["rustc", "--edition=2021", "-O", "main.rs", "-o"],
  "rust-debug": ["rustc", "--edition=2021", "main.rs", "-o"],
  cpp: ["g++", "-std=c++17", "-O2", "-pthread", "main.cpp", "-o"],
} as const;

export const BUGS: readonly Bug[] = OF_ONE_LANGUAGE.concat(
  (Object.keys(COMPILERS) as Language[])
    .flatMap((language) =>
      AT_LOCKS.map((bug) => ({ ...bug, language, isAtLocks: true }))
    ),
);

/** By file: the locks at which one thread switch causes its bug. A deadlock of two handlers has one in each. */
export const SWITCH_LINES: Readonly<Record<string, readonly number[]>> = {
  "check_then_act.go": [20],
  "check_then_act.rs": [10],
  "lock_per_operation.rs": [24],
  "locks_in_both_orders.go": [14, 27],
  "locks_in_both_orders.rs": [12, 21],
  "read_lock_twice.go": [14],
  "read_lock_twice.rs": [7],
};

/** Returns the program of a bug, or of its corrected version. Builds it if its sources have changed. */
export function programOf(
  { name, language }: Bug,
  version: "buggy" | "fixed" = "buggy",
): Program {
  return {
    bin: build(language),
    args: version === "fixed" ? [name, "fixed"] : [name],
  };
}

/** Returns the folder with a language's source. */
export function folderOf(language: Language): string {
  return fileURLToPath(
    new URL(language.replace("-debug", ""), import.meta.url),
  );
}

function build(language: Language): string {
  const cwd = folderOf(language);
  if (language === "python") return join(cwd, "main.py");
  const bin = join(tmpdir(), `gyre-bugs-${language}-${hashOfFolder(cwd)}`);
  if (existsSync(bin)) return bin;
  const [compiler, ...args] = COMPILERS[language];
  const unfinished = `${bin}-${Deno.pid}`;
  execFileSync(compiler, [...args, unfinished], { cwd });
  Deno.renameSync(unfinished, bin);
  return bin;
}

function hashOfFolder(folder: string): string {
  const hash = createHash("sha256");
  for (const name of readdirSync(folder).sort()) {
    hash.update(Deno.readFileSync(join(folder, name)));
  }
  return hash.digest("hex");
}
