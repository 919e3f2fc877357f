/** A simulated process's stdin and stdout, which the real inbox and outbox use. */
import { deferred } from "../../../util/deferred.ts";
import type { ServeOptions } from "../../../core/stdio/options.ts";
import type { PipeHost } from "../../../core/stdio/pipe_parts.ts";
import type { BytesOptions, FullBytesOptions } from "./bytes_options.ts";
import type { Envelope } from "./envelope.ts";
import { mayAnswer, type ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Random } from "../../../util/random.ts";
import type { Scheduler } from "../../../util/scheduler.ts";

/** The environment of {@linkcode Pipes}. */
export interface PipesWorld extends Scheduler {
  /** Calls `fn` after a delay in ms on the process's clock. Returns a function that cancels it. */
  setTimer(fn: () => void, delayMs: number): () => void;
  /** Called when there is something to do. */
  wake(): void;
  /** Called when a whole line was read from stdout. */
  carry(envelope: Envelope): void;
  /** Called when bytes were read from stdin, or written to stdout. */
  moved(what: "read" | "write", bytes: number): void;
  /** Reports that lines were lost, changed or reordered. */
  violated(text: string): void;
}

/** Ways to ask a process to end. "broken pipe" means that nobody reads its output any more. */
export const ENDINGS = ["end of input", "SIGTERM", "broken pipe"] as const;

/** One of the {@linkcode ENDINGS}. */
export type Ending = typeof ENDINGS[number];

/** A line in stdin. */
interface Incoming {
  envelope: Envelope;
  /** The expected text: the line, or the start of one that is skipped. */
  text: string;
}

/** An unwritten line. */
interface Outgoing {
  envelope: Envelope;
  bytes: Uint8Array;
  /** The time after which the outbox drops the line. */
  expiresAt: number;
}

/** Kinds of readers of stdout. */
const READERS = ["quick", "piecewise", "halting"] as const;
/** The longest pause of a reader, in µs. */
const HALT_US = 3_000_000;
/** The time in which a process that only waits for handlers must end, in µs: twice their second, because clocks drift, and another one. */
const OVERDUE_US = 3_000_000;
/** The longest pause between the pieces of a line, in µs. */
const PIECE_US = 1000;
/** Up to this `maxLineBytes`, some lines are padded to just reach or exceed the limit. */
const LONG_LINE_BYTES = 100_000;
/** The length of the start of a skipped line that is logged. */
const SHOWN_BYTES = 100;
const BOM = [0xef, 0xbb, 0xbf];

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * The pipes of one process. Lines arrive in stdin in pieces, and the reader of
 * stdout may be slow. The process runs its event loop step by step: first the
 * node gets a line that was read, then reads, writes and timers complete, and
 * finally the callbacks for the next turn run.
 */
export class Pipes {
  /** Returns the number of replies that the outbox has dropped. */
  droppedReplies: () => number = () => 0;
  readonly #world: PipesWorld;
  readonly #random: Random;
  readonly #options: Required<BytesOptions>;
  readonly #reader: typeof READERS[number];
  readonly #carriageReturn: boolean;
  /** The pieces that are in stdin. */
  readonly #pieces: Uint8Array[] = [];
  /** The number of pieces that will arrive, and the time of the last one. */
  #coming = 0;
  #lastComesAtUs = 0;
  /** Whether a line has been written into stdin. */
  #begun = false;
  #ending: Ending | undefined;
  /** The time at which it was asked to end, or noticed that nobody reads its output; and whether it has noticed. */
  #askedAtUs = 0;
  #broken = false;
  readonly #lines: Incoming[] = [];
  readonly #skips: Incoming[] = [];
  #sent: Outgoing[] = [];
  /** The value of `droppedReplies` that `#sent` reflects. */
  #dropped = 0;
  /** The number of bytes of the first unwritten line that have been written. */
  #taken = 0;
  #unwritten = 0;
  /** The same in UTF-16 code units, which the outbox counts. */
  #unwrittenChars = 0;
  #read: { room: Uint8Array; end: (count: number | null) => void } | undefined;
  /** Whether a write has not completed yet. */
  #writes = false;
  #write: { taken: (count: number) => void; fail: () => void } | undefined;
  #handOver: (() => void) | undefined;
  /** Callbacks of completed writes and timers. */
  readonly #ended: (() => void)[] = [];
  readonly #nextTurn: (() => void)[] = [];
  #timers = 0;
  #dead = false;
  readonly #signal = deferred<string>();
  /** The time until which the reader may pause, in µs. */
  readonly #haltsUntilUs: number;

  /**
   * Creates the pipes of a new process.
   *
   * @param random Chooses the pieces of lines, and the kind of reader.
   * @param options The line splitter, and limits.
   * @param haltsUntilUs The time until which the reader may pause, in µs.
   */
  constructor(
    world: PipesWorld,
    random: Random,
    options: FullBytesOptions,
    haltsUntilUs: number,
  ) {
    this.#world = world;
    this.#random = random;
    this.#options = {
      maxLineBytes: 16 * 1024 * 1024,
      maxOutputBytes: 512 * 1024,
      ...options,
    };
    this.#haltsUntilUs = haltsUntilUs;
    this.#reader = random.pick(READERS);
    this.#carriageReturn = random.chance(0.2);
    if (random.chance(0.1)) this.#pieces.push(Uint8Array.from(BOM));
  }

  /** The runtime that the process uses. */
  get runtime(): PipeHost {
    return {
      isSimulated: true,
      stdin: { prompt: true, read: (buffer) => this.#startRead(buffer) },
      stdout: { write: (bytes) => this.#startWrite(bytes) },
      onSignals: () => ({ received: this.#signal.promise, stop: () => {} }),
      eventLoop: {
        now: () => this.#world.nowUs() / 1000,
        settled: (fn) => this.#do(this.#ended, fn),
        soon: (fn) => this.#do(this.#nextTurn, fn),
        setTimer: (fn, delayMs) => this.#setTimer(fn, delayMs),
      },
    };
  }

  /** Options of `serve`. Lines pass one at a time. */
  get serveOptions(): ServeOptions & {
    lines: TransformStream<string, string>;
  } {
    const { lines, ...limits } = this.#options;
    const { writable, readable } = lines();
    const oneByOne = new TransformStream<string, string>({
      transform: async (line, controller) => {
        await new Promise<void>((resolve) => {
          this.#handOver = resolve;
          this.#world.wake();
        });
        controller.enqueue(line);
      },
    });
    return {
      lines: { writable, readable: readable.pipeThrough(oneByOne) },
      ...limits,
    };
  }

  /** The number of unread lines in stdin. */
  get unread(): number {
    return this.#lines.length;
  }

  /** Whether a step is possible. */
  get ready(): boolean {
    return this.isReading || this.#ended.length > 0 ||
      this.#nextTurn.length > 0;
  }

  /** Whether the node can get a line, or input can be read. */
  get isReading(): boolean {
    return this.handsOver ||
      (this.#read !== undefined && (this.#pieces.length > 0 || this.#atEnd));
  }

  /** Whether a line was read that the node has not got yet. */
  get handsOver(): boolean {
    return this.#handOver !== undefined;
  }

  /** Whether the process reads no input because too much output is unwritten. */
  get holdsBack(): boolean {
    return this.#read === undefined && this.isWriting;
  }

  /** Whether the process has unwritten output. */
  get isWriting(): boolean {
    this.#removeDropped();
    return this.#unwritten > 0 || this.#writes;
  }

  /** The way in which the process was asked to end, if it was. */
  get ending(): Ending | undefined {
    return this.#ending;
  }

  /** Whether the process should have ended: it was asked to, and has nothing to wait for. */
  get isOverdue(): boolean {
    this.#removeDropped();
    const broken = this.#ending === "broken pipe";
    return !this.ready && this.#coming === 0 &&
      (broken ? this.#broken : this.#unwritten === 0) &&
      this.#world.nowUs() - this.#askedAtUs > OVERDUE_US;
  }

  get #atEnd(): boolean {
    return this.#ending === "end of input" && this.#coming === 0;
  }

  /** Does one step. Call it only if one is possible. */
  step(): void {
    if (this.#handOver) {
      const handOver = this.#handOver;
      this.#handOver = undefined;
      handOver();
    } else if (this.isReading) this.#endRead();
    else (this.#ended.shift() ?? this.#nextTurn.shift())!();
  }

  /** Checks that an idle process writes its output and reads its input. */
  checkIdle(): void {
    this.#removeDropped();
    if (this.ready || this.#ending !== undefined) return;
    if (this.#sent.length > 0 && this.#write === undefined) {
      this.#world.violated(
        `the idle process doesn't write ${this.#sent.length} pending lines`,
      );
    }
    if (this.#unwritten === 0 && this.#read === undefined) {
      this.#world.violated("the idle process doesn't read its input");
    }
  }

  /**
   * Writes a line into stdin.
   *
   * @param last Whether it is the last line, which has no line end.
   */
  deliver(envelope: Envelope, last = false): void {
    const { maxLineBytes } = this.#options;
    const line = this.#lineOf(envelope, last);
    const skipped = line.length > maxLineBytes || !isUtf8(line);
    const shown = skipped ? line.subarray(0, SHOWN_BYTES) : line;
    const text = decoder.decode(shown).replace(/\r$/, "");
    this.#begun = true;
    if (skipped) this.#skips.push({ envelope, text });
    const end = last ? line.length : line.length + 1;
    const bytes = new Uint8Array(end).fill(10);
    bytes.set(line);
    for (let at = 0; at < end;) {
      const cut = this.#random.chance(0.7)
        ? end
        : at + 1 + this.#random.int(end - at);
      this.#comes(bytes.subarray(at, cut), () => {
        if (cut === end && !skipped) this.#lines.push({ envelope, text });
      });
      at = cut;
    }
  }

  /** A line's bytes. Some lines are too long or not UTF-8. */
  #lineOf(
    { line: text, garbled = false }: Envelope,
    last: boolean,
  ): Uint8Array {
    const { maxLineBytes } = this.#options;
    const random = this.#random;
    const bom = garbled && this.#begun && random.chance(0.2) ? "\ufeff" : "";
    let line = encoder.encode(bom + text);
    if (garbled && random.chance(0.3)) line[random.int(line.length)] = 0xff;
    const end = this.#carriageReturn && !last ? 1 : 0;
    const pads = maxLineBytes <= LONG_LINE_BYTES && this.#begun &&
      random.chance(garbled ? 0.3 : 0.01);
    if (pads || end > 0) {
      const excess = garbled ? 1 + random.int(maxLineBytes) : 0;
      const length = pads
        ? Math.max(line.length, maxLineBytes - end + excess)
        : line.length;
      const longer = new Uint8Array(length + end).fill(32);
      longer.set(line);
      if (end > 0) longer[length] = 13;
      line = longer;
    }
    return line;
  }

  /** Adds a piece to stdin, after all earlier ones. */
  #comes(piece: Uint8Array, arrived: () => void): void {
    const nowUs = this.#world.nowUs();
    const delayUs = this.#random.chance(0.5) ? 0 : this.#random.int(PIECE_US);
    const arrive = () => {
      this.#pieces.push(piece);
      arrived();
      this.#world.wake();
    };
    if (this.#coming === 0 && delayUs === 0) return arrive();
    this.#coming++;
    this.#lastComesAtUs = Math.max(nowUs, this.#lastComesAtUs) + delayUs;
    this.#world.schedule(this.#lastComesAtUs, () => {
      if (this.#dead) return;
      this.#coming--;
      arrive();
    });
  }

  /** Asks the process to end. */
  end(how: Ending): void {
    this.#ending = how;
    this.#askedAtUs = this.#world.nowUs();
    if (how === "SIGTERM") {
      this.#do(this.#ended, () => this.#signal.resolve("SIGTERM"));
    } else if (how === "broken pipe") this.#write?.fail();
    this.#world.wake();
  }

  /** Called when the process is gone. */
  kill(): void {
    this.#dead = true;
  }

  /**
   * Called when the process has read a line.
   *
   * @returns The message that was written.
   */
  received(line: string): Envelope | undefined {
    const incoming = this.#lines.shift();
    if (incoming?.text !== line) {
      this.#world.violated(
        `the node got ${show(line)} from stdin instead of ${
          show(incoming?.text)
        }`,
      );
    }
    return incoming?.envelope;
  }

  /** Called when the process has skipped a line. */
  skipped(start: string): void {
    const text = this.#skips.shift()?.text;
    if (text === undefined || bare(text) !== bare(start)) {
      this.#world.violated(
        `the process skipped ${show(start)} instead of ${show(text)}`,
      );
    }
  }

  /**
   * Called when the node has sent a line.
   *
   * @param expiresAt The time after which the outbox drops it.
   */
  sent(envelope: Envelope, expiresAt = Infinity): void {
    if (this.#ending === "broken pipe") return;
    const bytes = encoder.encode(envelope.line + "\n");
    this.#sent.push({ envelope, bytes, expiresAt });
    this.#unwritten += bytes.length;
    this.#unwrittenChars += envelope.line.length + 1;
    if (this.#unwrittenChars > this.#options.maxOutputBytes) {
      this.#world.violated(
        `${this.#unwrittenChars} characters are unwritten (limit: ${this.#options.maxOutputBytes})`,
      );
    }
  }

  /** Whether stdin contains the reply to an RPC. */
  holdsReplyTo(rpc: ObservedRpc): boolean {
    return this.#lines.some(({ envelope: { src, message } }) =>
      message?.body.in_reply_to === rpc.id && mayAnswer(rpc, src)
    );
  }

  /** Describes lines or timers that are wrongly left after the process has ended. */
  leftOver(): string | undefined {
    this.#removeDropped();
    const lines = this.#lines.length + this.#skips.length;
    if (this.#ending === "end of input" && lines > 0) {
      return `the node had not got ${lines} lines`;
    }
    if (this.#ending !== "broken pipe" && this.#sent.length > 0) {
      return `${this.#sent.length} lines were unwritten`;
    }
    return this.#timers > 0
      ? `${this.#timers} timers were still set`
      : undefined;
  }

  /** Removes the lines that the outbox has dropped: those that expired first. */
  #removeDropped(): void {
    const count = this.droppedReplies() - this.#dropped;
    if (count === 0) return;
    this.#dropped += count;
    const dropped = new Set(
      this.#sent.toSorted((a, b) => a.expiresAt - b.expiresAt).slice(0, count),
    );
    this.#sent = this.#sent.filter((line) => !dropped.has(line));
    for (const { bytes, envelope } of dropped) {
      this.#unwritten -= bytes.length;
      this.#unwrittenChars -= envelope.line.length + 1;
    }
  }

  #do(queue: (() => void)[], fn: () => void): void {
    if (this.#dead) return;
    queue.push(fn);
    this.#world.wake();
  }

  #setTimer(fn: () => void, delayMs: number): () => void {
    this.#timers++;
    let armed = true;
    const disarm = () => {
      if (armed) this.#timers--;
      armed = false;
    };
    const cancel = this.#world.setTimer(() =>
      this.#do(this.#ended, () => {
        if (!armed) return;
        disarm();
        fn();
      }), delayMs);
    return () => {
      disarm();
      cancel();
    };
  }

  #startRead(room: Uint8Array): Promise<number | null> {
    this.#removeDropped();
    const limit = this.#options.maxOutputBytes / 2;
    // Output that nobody reads does not count.
    if (this.#unwritten > limit && this.#ending !== "broken pipe") {
      this.#world.violated(
        `the process reads stdin while ${this.#unwritten} bytes are unwritten (limit: ${limit})`,
      );
    }
    return new Promise((end) => {
      this.#read = { room, end };
      this.#world.wake();
    });
  }

  /** Completes a read with all available bytes that fit. */
  #endRead(): void {
    const { room, end } = this.#read!;
    this.#read = undefined;
    let count = 0;
    while (this.#pieces.length > 0 && count < room.length) {
      const piece = this.#pieces.shift()!;
      const part = piece.subarray(0, room.length - count);
      room.set(part, count);
      count += part.length;
      if (part.length < piece.length) {
        this.#pieces.unshift(piece.subarray(part.length));
      }
    }
    this.#world.moved("read", count);
    end(count === 0 ? null : count);
  }

  #startWrite(bytes: Uint8Array): Promise<number> {
    this.#removeDropped();
    this.#writes = true;
    const end = (fn: () => void) =>
      this.#do(this.#ended, () => {
        this.#writes = false;
        fn();
      });
    return new Promise((resolve, reject) => {
      this.#write = {
        taken: (count) => {
          this.#write = undefined;
          this.#take(bytes.subarray(0, count));
          end(() => resolve(count));
        },
        fail: () => {
          this.#write = undefined;
          this.#broken = true;
          this.#askedAtUs = this.#world.nowUs();
          end(() => reject(new Error("broken pipe")));
        },
      };
      this.#readOutput(bytes.length);
    });
  }

  /** Simulates the reader of stdout, which may take part of the bytes later. */
  #readOutput(bytes: number): void {
    const write = this.#write!;
    if (this.#ending === "broken pipe") return write.fail();
    const nowUs = this.#world.nowUs();
    if (this.#reader === "quick") return write.taken(bytes);
    const piecewise = this.#reader === "piecewise";
    const halts = !piecewise && nowUs < this.#haltsUntilUs &&
      this.#random.chance(0.1);
    const delayUs = this.#random.int(halts ? HALT_US : PIECE_US);
    const count = piecewise ? 1 + this.#random.int(bytes) : bytes;
    this.#world.schedule(nowUs + delayUs, () => {
      if (!this.#dead && this.#write === write) write.taken(count);
    });
  }

  /** Reads bytes from stdout. They must be the lines that were sent, in order. */
  #take(bytes: Uint8Array): void {
    this.#world.moved("write", bytes.length);
    for (let at = 0; at < bytes.length;) {
      const [first] = this.#sent;
      const want = first?.bytes.subarray(
        this.#taken,
        this.#taken + bytes.length - at,
      );
      if (!want?.every((byte, i) => byte === bytes[at + i])) {
        return this.#world.violated(
          `the process wrote ${
            show(decoder.decode(bytes.subarray(at)))
          } instead of ${show(first?.envelope.line)}`,
        );
      }
      at += want.length;
      this.#taken += want.length;
      this.#unwritten -= want.length;
      if (this.#taken < first!.bytes.length) return;
      this.#taken = 0;
      this.#sent.shift();
      this.#unwrittenChars -= first!.envelope.line.length + 1;
      this.#world.carry(first!.envelope);
    }
  }
}

/** Removes the line end, and the byte order mark. */
function bare(line: string): string {
  return line.replace(/^\ufeff|\r$/g, "");
}

function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}

function show(line: string | undefined): string {
  return line === undefined ? "nothing" : JSON.stringify(line.slice(0, 200));
}
