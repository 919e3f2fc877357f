/** A machine in virtual time whose nodes are functions with an imagined heap, and a probe that reports it. */
import type {
  Machine,
  NodeProcess,
  ProcessOptions,
} from "../../../lib/tools/process/machine.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import type { Site } from "../../../lib/tools/languages/runtime.ts";
import { PROBE_MARK } from "../../../lib/tools/languages/shared/probe.ts";
import type { Random } from "../../../lib/util/random.ts";
import type { Fields } from "../runner/fake_machine.ts";

/** V8's profiler samples one byte in so many. */
const SAMPLING_BYTES = 256;
/** The memory that a node has from its start, as in a small program in JavaScript. */
const PROGRAM_BYTES = 8000;

export class Heap {
  readonly #sites = new Map<Site, [objects: number, bytes: number]>();

  /** @param sampler Makes the probe sample, as that of JavaScript does. */
  constructor(readonly sampler?: Random) {
    this.allocate({ file: "node.go", name: "main" }, PROGRAM_BYTES);
  }

  /** Returns a function that frees the object. */
  allocate(site: Site, size: number): () => void {
    const held = this.#sites.get(site) ?? [0, 0];
    this.#sites.set(site, held);
    const chance = 1 - Math.exp(-size / SAMPLING_BYTES);
    const [objects, bytes] = !this.sampler || site.unit
      ? [1, size]
      : [0, this.sampler.chance(chance) ? Math.round(size / chance) : 0];
    const add = (sign: number) => {
      held[0] += sign * objects;
      held[1] += sign * bytes;
    };
    add(1);
    return () => add(-1);
  }

  /** Returns a function that makes room for a number of entries. The table doubles, and never shrinks. */
  table(site: Site, entryBytes: number): (entries: number) => void {
    let [capacity, free] = [0, () => {}];
    return (entries) => {
      if (entries <= capacity) return;
      capacity = Math.max(entries, 2 * capacity);
      free();
      free = this.allocate(site, capacity * entryBytes);
    };
  }

  report(): string[] {
    return [...this.#sites].map(([site, held]) =>
      PROBE_MARK + [
        ...held,
        ...[site.file, site.line, site.name, site.calls, site.unit],
      ].join("\t")
    ).concat(`${PROBE_MARK}end\tFake`);
  }
}

/** The means of a fake node. */
export interface Host {
  id: string;
  peers: string[];
  heap: Heap;
  usage: { bytes: number; threads: number; files: number };
  nowMs(): number;
  send(dest: string, body: Fields): void;
  log(line: string): void;
  /** A timer that is due while the node is stopped fires when it goes on. */
  after(ms: number, action: () => void): void;
  every(ms: number, action: () => void): void;
}

/** Called after `init`. Returns the handler of all messages. */
export type Program = (host: Host) => (body: Fields, src: string) => void;

/** @param onRun Called whenever a node handles a message or a timer. */
export function fakeMachine(
  program: Program,
  newHeap: () => Heap,
  onRun: () => void,
): Machine {
  const time = new VirtualTime();
  return {
    time,
    start: (options) =>
      Promise.resolve(start(program, newHeap(), options, time, onRun)),
    close() {},
  };
}

function start(
  program: Program,
  heap: Heap,
  options: ProcessOptions,
  time: VirtualTime,
  onRun: () => void,
): NodeProcess {
  const exited = Promise.resolve({ code: null, signal: "SIGKILL" });
  let waiting: (() => void)[] | undefined;
  const run = (action: () => void, hasInput: boolean) => {
    if (waiting) return void waiting.push(() => run(action, hasInput));
    onRun();
    options.onRun?.(1, hasInput);
    action();
  };
  const host: Host = {
    id: "",
    peers: [],
    heap,
    usage: { bytes: 0, threads: 1, files: 3 },
    nowMs: () => time.nowUs() / 1000,
    send: (dest, body) =>
      options.onLine(JSON.stringify({ src: host.id, dest, body })),
    log: (line) => options.onLog!(line),
    after: (ms, action) =>
      time.schedule(time.nowUs() + ms * 1000, () => run(action, false)),
    every: (ms, action) =>
      host.after(ms, () => {
        action();
        host.every(ms, action);
      }),
  };
  let handle: ReturnType<Program>;
  const receive = ({ src, body }: Fields) => {
    if (body.type === "init") {
      host.id = body.node_id;
      host.peers = body.node_ids.filter((id: string) => id !== host.id);
      handle = program(host);
    }
    if (!["init", "topology"].includes(body.type)) return handle(body, src);
    host.send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id });
  };
  return {
    exited,
    log: [],
    unfinished: "",
    send: (line) =>
      queueMicrotask(() => run(() => receive(JSON.parse(line)), true)),
    endInput() {},
    signal(name) {
      const due = waiting ?? [];
      waiting = name === "SIGCONT" ? undefined : [];
      for (const action of due) action();
    },
    usage: () => host.usage,
    askProbe: () => heap.report().forEach((line) => options.probe!.takes(line)),
    stop: () => exited,
  };
}
