/** A machine in virtual time whose nodes are functions, for tests that need no other program. */
import type {
  ClockFault,
  Machine,
  NodeProcess,
  ProcessOptions,
} from "../../lib/process/machine.ts";
import { VirtualTime } from "../../lib/process/virtual_time.ts";
import { deferred } from "../../lib/util/deferred.ts";
import { parseExact, stringifyExact } from "../../lib/util/exact_json.ts";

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
  sleep(ms: number): Promise<void>;
}

/** Starts a node. Returns its handler, which returns the fields of the reply. */
export type FakeProgram = (
  node: FakeNode,
) => (body: Fields) => Fields | Promise<Fields>;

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
  const exit = deferred<typeof killed>();
  const calls: ((body: Fields) => void)[] = [];
  let resumed = deferred<void>();
  let isOver = false;
  const send = (dest: string, body: Fields) =>
    isOver || options.onLine(stringifyExact({ src: node.id, dest, body }));
  const node: FakeNode = {
    id: "",
    peers: [],
    clock: { rate: 1, offsetMs: 0 },
    options,
    call: (dest, body) =>
      new Promise((resolve) =>
        send(dest, { ...body, msg_id: calls.push(resolve) })
      ),
    sleep: (ms) => time.sleep(ms),
  };
  const handle = program(node);
  const receive = async ({ src, body }: Fields) => {
    await time.sleep(BUSY_MS);
    await resumed.promise;
    if (body.in_reply_to) return calls[Number(body.in_reply_to) - 1]?.(body);
    if (body.type === "init") {
      node.id = body.node_id;
      node.peers = body.node_ids.filter((id: string) => id !== node.id);
    }
    const isSetUp = ["init", "topology"].includes(body.type);
    const fields = isSetUp ? {} : await handle(body);
    send(src, { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id });
  };
  const stop = () => {
    isOver = true;
    exit.resolve(killed);
    return exit.promise;
  };
  resumed.resolve();
  return {
    exited: exit.promise,
    log: [],
    unfinished: "",
    send: (line) => void receive(parseExact(line) as Fields),
    endInput() {},
    signal(name) {
      if (name === "SIGKILL") stop();
      else if (name === "SIGSTOP") resumed = deferred();
      else resumed.resolve();
    },
    setClock: (fault) => node.clock = fault,
    stop,
  };
}
