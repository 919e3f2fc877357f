/** A machine in virtual time whose nodes are functions, for tests that need no other program. */
import type {
  ClockFault,
  Machine,
  NodeProcess,
  ProcessExit,
  ProcessOptions,
} from "../../../lib/tools/process/machine.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { parseExact, stringifyExact } from "../../../lib/util/exact_json.ts";

/** The time for which a node is busy before it handles a message, in ms. */
const BUSY_MS = 1;

// deno-lint-ignore no-explicit-any
export type Fields = Record<string, any>;

/** The means of a fake node. */
export interface FakeNode {
  id: string;
  peers: string[];
  clock: ClockFault;
  options: ProcessOptions;
  /** Never resolves if the request or its reply is lost. */
  call(dest: string, body: Fields): Promise<Fields>;
  /** Sends a message without a `msg_id`. */
  send(dest: string, body: Fields): void;
  sleep(ms: number): Promise<void>;
  /** Writes a message to stdout. A program may replace it. */
  print(message: Fields): void;
  /** The output after the last line break. */
  unfinished: string;
  /** Called when the input ends. */
  onEnd?(): void;
  /** Ends the program, after an error in its log. */
  crash(error: string): void;
  /** Ends the program with an exit code. */
  exit(code: number): void;
}

/** Starts a node. Returns its handler, which returns the fields of the reply. */
export type FakeProgram = (
  node: FakeNode,
) => (body: Fields, src: string) => Fields | Promise<Fields>;

export function fakeMachine(program: FakeProgram): Machine {
  const time = new VirtualTime();
  return {
    time,
    start: (options) => Promise.resolve(start(program, options, time)),
    close() {},
  };
}

function start(
  program: FakeProgram,
  options: ProcessOptions,
  time: VirtualTime,
): NodeProcess {
  const killed = { code: null, signal: "SIGKILL" };
  const exit = Promise.withResolvers<ProcessExit>();
  const calls: ((body: Fields) => void)[] = [];
  let paused: PromiseWithResolvers<void> | undefined;
  let isOver = false;
  const send = (dest: string, body: Fields) =>
    isOver || node.print({ src: node.id, dest, body });
  const log: string[] = [];
  const node: FakeNode = {
    id: "",
    peers: [],
    clock: { rate: 1, offsetMs: 0 },
    options,
    call: (dest, body) =>
      new Promise((resolve) => {
        const { msg_id = calls.length + 1 } = body;
        calls[msg_id - 1] = resolve;
        send(dest, { ...body, msg_id });
      }),
    send,
    print: (message) => options.onLine(stringifyExact(message)),
    unfinished: "",
    crash(error) {
      log.push(error);
      options.onLog?.(error);
      isOver = true;
      options.onExit?.({ code: 1, signal: null });
    },
    exit(code) {
      isOver = true;
      exit.resolve({ code, signal: null });
      options.onExit?.({ code, signal: null });
    },
    sleep: (ms) => time.sleep(ms),
  };
  const handle = program(node);
  const receive = async ({ src, body }: Fields) => {
    await time.sleep(BUSY_MS);
    await paused?.promise;
    if (body.in_reply_to) return calls[Number(body.in_reply_to) - 1]?.(body);
    if (body.type === "init") {
      node.id = body.node_id;
      node.peers = body.node_ids.filter((id: string) => id !== node.id);
    }
    const isSetUp = ["init", "topology"].includes(body.type);
    const fields = isSetUp ? {} : await handle(body, src);
    send(src, { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id });
  };
  const stop = () => {
    isOver = true;
    exit.resolve(killed);
    return exit.promise;
  };
  return {
    exited: exit.promise,
    log,
    get unfinished() {
      return node.unfinished;
    },
    send: (line) => void receive(parseExact(line) as Fields),
    endInput: () => node.onEnd?.(),
    signal(name) {
      if (name === "SIGKILL") {
        if (node.unfinished !== "") options.onLine(node.unfinished);
        stop();
      } else if (name === "SIGSTOP") paused ??= Promise.withResolvers();
      else {
        paused?.resolve();
        paused = undefined;
      }
    },
    setClock: (fault) => node.clock = fault,
    stop,
  };
}
