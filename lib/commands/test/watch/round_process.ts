/** The process of one round. It can start before the user saves, so that Gyre's code is loaded by then. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import type { Writable } from "node:stream";
import type { Self } from "../../commands.ts";
import { type Round, ROUND_VARIABLE } from "../../shared/round/round.ts";

/** A cancelled round gets this long to end its nodes, in ms. Then it is killed, and they end with it. */
const CANCEL_MS = 2000;

/** A child process that runs `gyre test` once. It waits for its instructions on stdin. */
export class RoundProcess {
  readonly #child: ChildProcessByStdio<Writable, null, null>;
  readonly #exit: Promise<unknown>;

  constructor({ file, args }: Self) {
    this.#child = spawn(file, [...args, "test"], {
      stdio: ["pipe", "inherit", "inherit"],
      env: { ...process.env, [ROUND_VARIABLE]: "1" },
    });
    // Writing fails if the process has already ended, which `#exit` reports.
    this.#child.stdin.on("error", () => {});
    this.#exit = once(this.#child, "exit");
  }

  /** Runs a round, and cancels it when `cancellation` resolves. Returns whether it ran to its end. */
  async play(round: Round, cancellation: Promise<unknown>): Promise<boolean> {
    this.#child.stdin.write(`${JSON.stringify(round)}\n`);
    const isWhole = await Promise.race([
      this.#exit.then(() => true),
      cancellation.then(() => false),
    ]);
    await this.end();
    return isWhole;
  }

  /** Cancels the round by closing its stdin, and waits for the process to end. */
  async end(): Promise<void> {
    this.#child.stdin.end();
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), CANCEL_MS);
    await this.#exit;
    clearTimeout(timer);
  }
}
