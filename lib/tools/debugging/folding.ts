/**
 * Shortens the output of `gyre replay`, which feeds a node the messages that it
 * received in a stored run. Lines far from the run's failure are "folded": a
 * single line that counts them is printed in their place.
 */
import { plural } from "../../util/plural.ts";
import type { Input, NodeScript } from "./node_script.ts";

/**
 * The numbers of inputs to show before and after each message that is part of
 * the failure.
 */
const INPUTS_BEFORE = 5;
const INPUTS_AFTER = 2;
/** The number of messages that are shown after one input. A ticker may send many more. */
const MAX_SENT = 30;
/**
 * The number of hidden lines to buffer. A gap of at most this many lines is
 * printed rather than folded. The buffer also gives context when something
 * unexpected happens.
 */
const MAX_BUFFERED = 12;

/** Prints the lines near the failure, and replaces each long run of other lines with their number. */
export class Folding {
  readonly #print: (line: string) => void;
  /** The inputs near the failure; `undefined` if nothing is folded. */
  readonly #near: ReadonlySet<Input> | undefined;
  #isNear = true;
  #sentCount = 0;
  #hiddenCount = 0;
  #buffered: string[] = [];

  constructor(
    script: NodeScript,
    print: (line: string) => void,
    { showsAll }: { showsAll: boolean },
  ) {
    this.#print = print;
    this.#near = showsAll ? undefined : findInputsNearFailure(script);
  }

  /**
   * Moves on to the next input, which decides whether the following lines are
   * shown.
   */
  moveTo(input: Input): void {
    this.#isNear = this.#near?.has(input) ?? true;
    this.#sentCount = 0;
  }

  /** Prints a line if it is near the failure. */
  add(line: string): void {
    if (this.#isNear) this.show(line);
    else this.#hide(line);
  }

  /** Like {@linkcode add}, but also hides the messages beyond the first few after an input. */
  addSent(line: string): void {
    this.#sentCount++;
    const isFolding = this.#near !== undefined;
    if (isFolding && this.#sentCount > MAX_SENT) this.#hide(line);
    else this.add(line);
  }

  /**
   * Prints a line even if it is far from the failure. The hidden lines before
   * it are printed too if they all fit into the buffer, and are folded
   * otherwise.
   */
  show(line: string): void {
    if (this.#hiddenCount > MAX_BUFFERED) this.#buffered = [];
    this.reveal();
    this.#print(line);
  }

  /** Prints how many lines were folded, and then the buffered lines. */
  reveal(): void {
    const folded = this.#hiddenCount - this.#buffered.length;
    if (folded > 0) {
      this.#print(
        `        …  ${plural(folded, "line")} folded; --all prints them`,
      );
    }
    for (const line of this.#buffered) this.#print(line);
    this.#hiddenCount = 0;
    this.#buffered = [];
  }

  #hide(line: string): void {
    this.#hiddenCount++;
    this.#buffered.push(line);
    if (this.#buffered.length > MAX_BUFFERED) this.#buffered.shift();
  }
}

/**
 * Returns the inputs around the moment of the failure and around each message
 * that is part of it, or `undefined` if the run has no failure.
 */
function findInputsNearFailure(
  { node, inputs, marked, blame }: NodeScript,
): Set<Input> | undefined {
  if (blame === undefined) return undefined;
  const lastInputUntil = (ms: number) =>
    inputs.findLastIndex(({ atMs }) => atMs <= ms);
  const positions = [...marked].map((message) =>
    message.src === node
      ? lastInputUntil(message.t)
      : inputs.findIndex((input) => input.message === message)
  );
  // The position -1 stands for a moment before the first input.
  const inputsAround = (position: number) =>
    inputs.slice(
      Math.max(0, position - INPUTS_BEFORE),
      position + INPUTS_AFTER + 1,
    );
  return new Set(
    [lastInputUntil(blame.atMs), ...positions].flatMap(inputsAround),
  );
}
