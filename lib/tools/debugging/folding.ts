/** Hides the lines of a replay that are far from the failure. */
import { plural } from "../../util/plural.ts";
import type { Input, NodeScript } from "./node_script.ts";

/** The number of inputs that are shown before and after each part of the failure. */
const BEFORE = 5;
const AFTER = 2;
/** The number of messages that are shown after one input. A ticker may send many more. */
const MAX_SENT = 30;
/**
 * The number of hidden lines to buffer. A gap of at most this many lines is
 * printed rather than folded. The buffer also gives context when something
 * unexpected happens.
 */
const KEPT = 12;

export class Folding {
  readonly #print: (line: string) => void;
  /** The inputs near the failure; `undefined` if nothing is folded. */
  readonly #near: ReadonlySet<Input> | undefined;
  #isNear = true;
  #sent = 0;
  #hidden = 0;
  #kept: string[] = [];

  constructor(
    script: NodeScript,
    print: (line: string) => void,
    showsAll: boolean,
  ) {
    this.#print = print;
    this.#near = showsAll || !script.blame ? undefined : nearFailure(script);
  }

  /**
   * Moves on to the next input, which decides whether the following lines are
   * shown.
   */
  moveTo(input: Input): void {
    this.#isNear = this.#near?.has(input) ?? true;
    this.#sent = 0;
  }

  /** Prints a line if it is near the failure. */
  add(line: string, isSent = false): void {
    const isSurplus = isSent && this.#near && ++this.#sent > MAX_SENT;
    if (this.#isNear && !isSurplus) return this.show(line);
    this.#hidden++;
    if (this.#kept.push(line) > KEPT) this.#kept.shift();
  }

  /** Prints a line even if it is far from the failure. */
  show(line: string): void {
    if (this.#hidden > KEPT) this.#kept = [];
    this.reveal();
    this.#print(line);
  }

  /** Prints how many lines were folded, and then the buffered lines. */
  reveal(): void {
    const folded = this.#hidden - this.#kept.length;
    if (folded > 0) {
      this.#print(
        `        …  ${plural(folded, "line")} folded; --all prints them`,
      );
    }
    for (const line of this.#kept) this.#print(line);
    [this.#hidden, this.#kept] = [0, []];
  }
}

function nearFailure({ node, inputs, marked, blame }: NodeScript): Set<Input> {
  const lastBefore = (ms: number) =>
    inputs.findLastIndex(({ atMs }) => atMs <= ms);
  const positions = [...marked].map((one) =>
    one.src === node
      ? lastBefore(one.t)
      : inputs.findIndex(({ message }) => message === one)
  );
  return new Set(
    [lastBefore(blame!.atMs), ...positions]
      .flatMap((at) => inputs.slice(Math.max(0, at - BEFORE), at + AFTER + 1)),
  );
}
