/** Plays a recorded run: the session of a worker without a simulation. */
import { isClient } from "../../lib/testing/explain/messages/message.ts";
import { isSetUpClient } from "../../lib/testing/maelstrom/clients.ts";
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
import type { Flying, Frame, NodeView } from "../frame.ts";
import { type LogLine, MOST_LOG_LINES } from "../log_line.ts";
import type { MessageDetails, PanelQuery, Panels } from "../panels.ts";
import type { Intervened, Point, Session } from "../protocol.ts";
import { draw } from "../worker/diagram.ts";
import { errorOf } from "../worker/error_of.ts";
import { countsOf, termOf } from "../worker/frame_of.ts";
import { Recorder, ROWS } from "../worker/recorder.ts";
import type { TraceEvent } from "../worker/trace_event.ts";
import type { Recording } from "./recording.ts";

/** The shortest time for which a message is shown on its way, in ms: without latency, it would not be seen. */
const MIN_FLIGHT_MS = 40;
/** The largest number of clients in the diagram. */
const MAX_CLIENTS = 20;
/** The diagram of a cluster with more nodes has only the lanes involved in the problem. */
const MAX_LANES = 8;
/** The width of a letter in the name of a lane, in px. */
const LETTER = 9;

/** A message in the picture. */
interface ShownMessage extends Flying {
  /** The time at which it disappears, in ms. A lost message disappears halfway. */
  untilMs: number;
}

/** A fault, with the time at which it ended. */
interface PastFault extends TraceEvent {
  untilMs: number;
}

const NO_COUNTS = countsOf(undefined);

/** A session that shows a recording. Nothing can be done to it. */
export class RecordedSession implements Session {
  readonly #recording: Recording;
  readonly #recorder: Recorder;
  readonly #times: readonly number[];
  readonly #messages: ShownMessage[] = [];
  readonly #faults: PastFault[] = [];
  readonly #clients: readonly string[];
  readonly #services: readonly string[];
  readonly #hasPeers: boolean;
  /** The node of each box of clients, by the box's id: that of its first client. */
  readonly #homes: Record<string, string> = {};
  /** The id of each client's box. */
  readonly #boxes: Map<string, string> = new Map();
  /** The requests from each box, in the order of time. */
  readonly #requests: Map<string, ShownMessage[]> = new Map();
  #longestMs = MIN_FLIGHT_MS;
  #step = 0;
  #nowMs = 0;
  /** The number of trace lines of the last frame. */
  #since = 0;

  constructor(recording: Recording) {
    this.#recording = recording;
    const { nodes, trace } = recording;
    this.#recorder = new Recorder(trace);
    this.#times = trace.map((line) => this.#read(JSON.parse(line)));
    const others = [...this.#recorder.ends(trace.length)]
      .filter((id) => !nodes.includes(id) && !isSetUpClient(id));
    this.#clients = others.filter(isClient)
      .sort((a, b) => Number(a.slice(1)) - Number(b.slice(1)))
      .slice(0, MAX_CLIENTS);
    this.#services = others.filter((id) => !isClient(id)).sort();
    this.#hasPeers = this.#messages
      .some(({ src, dest }) => !isClient(src) && !isClient(dest));
  }

  /** Adds a client's request to its box. A test replaces a client after each timeout, so a box for each would crowd the picture. */
  #addRequest(request: ShownMessage): void {
    const { src, dest } = request;
    const box = this.#boxes.get(src) ??
      Object.keys(this.#homes).find((id) => this.#homes[id] === dest) ?? src;
    this.#boxes.set(src, box);
    this.#homes[box] ??= dest;
    if (!this.#requests.has(box)) this.#requests.set(box, []);
    this.#requests.get(box)!.push(request);
  }

  /** Returns a message that starts or ends at the box of its client. */
  #boxed<T extends Pick<Flying, "src" | "dest">>(message: T): T {
    const [src, dest] = [message.src, message.dest]
      .map((id) => this.#boxes.get(id) ?? id);
    return { ...message, src, dest };
  }

  /** Takes in an event, and returns its time. */
  #read(event: TraceEvent): number {
    const { t, e, m, src, dest, body, fault } = event;
    if (e === "send") {
      this.#messages[m!] = {
        m: m!,
        src: src!,
        dest: dest!,
        type: body!.type,
        sentMs: t,
        arrivesMs: t + MIN_FLIGHT_MS,
        untilMs: t + MIN_FLIGHT_MS,
        isReply: looksLikeReply(body!),
        error: errorOf(body!),
        term: termOf(body!),
      };
      if (isClient(src!) && !isSetUpClient(src!)) {
        this.#addRequest(this.#messages[m!]!);
      }
    } else if (e === "recv") {
      const message = this.#messages[m!]!;
      message.arrivesMs = message.untilMs = Math.max(t, message.arrivesMs);
      const tookMs = message.arrivesMs - message.sentMs;
      this.#longestMs = Math.max(this.#longestMs, tookMs);
    } else if (e === "lost") {
      this.#messages[m!]!.arrivesMs += MIN_FLIGHT_MS;
    } else if (e === "fault") {
      this.#faults.push({ ...event, untilMs: Infinity });
    } else if (e === "heal") {
      this.#faults.find((one) => one.fault === fault)!.untilMs = t;
    }
    return t;
  }

  load(): Promise<Frame> {
    return this.seek({ atMs: this.#recording.startMs });
  }

  extended(run: LinkedRun): Promise<LinkedRun> {
    return Promise.resolve(run);
  }

  advance(toMs: number): Promise<Frame> {
    return this.seek({ atMs: Math.max(toMs, this.#nowMs) });
  }

  seek(to: Point): Promise<Frame> {
    const times = this.#times;
    if ("atMs" in to) {
      this.#nowMs = Math.min(to.atMs, this.#endMs);
      this.#step = countUntil(times, this.#nowMs);
    } else {
      this.#step = Math.min(to.step, times.length);
      this.#nowMs = times[this.#step - 1] ?? 0;
    }
    return Promise.resolve(this.#frame());
  }

  step(): Promise<Frame> {
    return this.seek({ step: this.#step + 1 });
  }

  back(): Promise<Frame> {
    return this.seek({ step: Math.max(0, this.#step - 1) });
  }

  goToBreak(): Promise<Frame> {
    return Promise.resolve(this.#frame());
  }

  intervene(): Promise<Intervened> {
    return Promise.reject(new Error("A recorded run can't be changed"));
  }

  survey(): Promise<Frame> {
    return this.seek({ step: 0 });
  }

  hash(): Promise<string> {
    return Promise.resolve("");
  }

  prepare(): Promise<boolean> {
    return Promise.resolve(false);
  }

  message(m: number): Promise<MessageDetails | undefined> {
    return Promise.resolve(this.#recorder.message(this.#step, m));
  }

  cause(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  panels({ messages, drawing, log }: PanelQuery): Promise<Panels> {
    return Promise.resolve({
      messages: messages === undefined
        ? undefined
        : this.#recorder.messages(this.#step, messages, ROWS),
      log: log ? this.#log() : undefined,
      logs: undefined,
      chart: undefined,
      faults: this.#recorder.faults(),
      verdicts: [],
      remark: undefined,
      isCheckDue: false,
      breaks: false,
      diagram: drawing && this.#diagram(drawing),
      types: this.#recorder.types(this.#times.length),
      nodeTypes: this.#recorder.nodeTypes(this.#times.length),
      hasLosses: this.#recorder.hasLosses(this.#times.length),
      interventions: [],
      changed: [],
      asked: [],
      codeError: undefined,
    });
  }

  /** Returns the latest log lines up to the current moment. */
  #log(): LogLine[] {
    const { logs = [] } = this.#recording;
    return logs.filter(({ atMs }) => atMs <= this.#nowMs)
      .slice(-MOST_LOG_LINES)
      .map((one) => ({ ...one, level: "info", isOwn: true, line: undefined }));
  }

  /** The time at which the last message disappears, and the last line has been logged. */
  get #endMs(): number {
    const loggedMs = this.#recording.logs?.at(-1)?.atMs ?? 0;
    return Math.max((this.#times.at(-1) ?? 0) + MIN_FLIGHT_MS, loggedMs);
  }

  #frame(): Frame {
    const nowMs = this.#nowMs;
    const since = Math.min(this.#since, this.#step);
    this.#since = this.#step;
    const active = this.#faults.filter(({ t, untilMs }) =>
      t <= nowMs && nowMs < untilMs
    );
    return {
      nowMs,
      step: this.#step,
      events: this.#step,
      endMs: this.#endMs,
      nextMs: this.#times[this.#step],
      ended: nowMs >= this.#endMs,
      nodes: this.#recording.nodes.map((id) => viewOf(id, active)),
      clients: Object.keys(this.#homes),
      homes: this.#homes,
      recorded: {
        hasLog: (this.#recording.logs?.length ?? 0) > 0,
        hasPeers: this.#hasPeers,
        senders: Object.fromEntries(
          Array.from(this.#requests, ([box, requests]) => [
            box,
            requests.findLast(({ sentMs }) => sentMs <= nowMs)?.src,
          ]),
        ),
      },
      waitingClients: [],
      unanswered: [],
      services: this.#services,
      flying: this.#flying(),
      lost: this.#recorder.lost(since, this.#step, nowMs).map((one) =>
        this.#boxed(one)
      ),
      callbacksEnded: [],
      cuts: active.flatMap(({ drops = {} }) =>
        Object.entries(drops).flatMap(([dest, senders]) =>
          senders.map((src) => ({ src, dest }))
        )
      ),
      broken: [],
      hasError: false,
    };
  }

  /** The messages on their way. */
  #flying(): Flying[] {
    const nowMs = this.#nowMs;
    const flying: Flying[] = [];
    const last = this.#messages.findLastIndex(({ sentMs }) => sentMs <= nowMs);
    for (let m = last; m >= 0; m--) {
      const message = this.#messages[m]!;
      if (message.sentMs < nowMs - this.#longestMs) break;
      if (nowMs < message.untilMs) flying.push(this.#boxed(message));
    }
    return flying;
  }

  /** Returns all lanes. In a large cluster, they are those involved, and their clients. */
  #lanes(): string[] {
    const { nodes, involved = [] } = this.#recording;
    if (nodes.length <= MAX_LANES || involved.length < 2) {
      return [...this.#clients, ...nodes, ...this.#services];
    }
    const clients = this.#messages
      .filter(({ src, dest }) => isClient(src) && involved.includes(dest))
      .map(({ src }) => src);
    return [...new Set([...involved, ...clients])];
  }

  #diagram(
    { most, width, clients }: Required<PanelQuery>["drawing"],
  ): string {
    const last = this.#recorder.last(this.#step, most);
    const seen = this.#recorder.ends(this.#step);
    const lanes = this.#lanes()
      .filter((id) => seen.has(id) && (clients || !isClient(id)));
    if (lanes.length === 0) return "";
    const types = this.#recorder.types(this.#times.length);
    // The diagram orders the nodes by number if their processes have a start.
    const starts = this.#recording.nodes
      .map((node) => JSON.stringify({ t: 0, e: "start", node }));
    const lines = [...starts, ...last.lines];
    // The name of the last lane has room beside it.
    const letters = lanes.slice(0, -1).map(({ length }) => length);
    const minGap = LETTER * (1 + Math.max(2, ...letters));
    return draw({ ...last, lines }, types, lanes, width, minGap);
  }
}

/** Counts the sorted times up to a time. */
function countUntil(times: readonly number[], until: number): number {
  let [from, to] = [0, times.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (times[middle]! <= until) from = middle + 1;
    else to = middle;
  }
  return from;
}

function viewOf(id: string, faults: readonly PastFault[]): NodeView {
  const kinds = faults.filter(({ node }) => node === id).map(({ kind }) =>
    kind
  );
  return {
    id,
    state: kinds.includes("crash")
      ? "down"
      : kinds.includes("pause")
      ? "paused"
      : "up",
    rate: 1,
    wallAheadMs: 0,
    waiting: [],
    pending: 0,
    left: undefined,
    reaperMs: undefined,
    counts: NO_COUNTS,
    role: undefined,
    term: undefined,
    timers: undefined,
    shown: undefined,
    alert: false,
  };
}
