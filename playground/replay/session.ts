/**
 * Plays a recorded run. The page talks to this session as it does to a
 * simulation, but the frames come from a fixed trace.
 */
import { isClient } from "../../lib/testing/causes/messages/message.ts";
import { isSetUpClient } from "../../lib/testing/maelstrom/clients.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import type { Blamed, Frame, NodeState, NodeView } from "../frame.ts";
import { type LogLine, MAX_LOG_LINES } from "../log_line.ts";
import type { MessageDetails, PanelQuery, Panels } from "../panels.ts";
import type { Intervened, Point, Repeated, Session } from "../protocol.ts";
import { drawDiagram } from "../worker/diagram.ts";
import { countsOf } from "../worker/node_view.ts";
import { MAX_ROWS, Recorder } from "../worker/recorder.ts";
import { ClientBoxes } from "./client_boxes.ts";
import type { Recording } from "./recording.ts";
import { MIN_FLIGHT_MS, Timeline } from "./timeline.ts";

/** The largest number of clients in the diagram. */
const MAX_CLIENTS = 20;
/**
 * If a cluster has more nodes than this, the diagram shows only those that are
 * involved in the problem.
 */
const MAX_LANES = 8;
/** The width of a letter in the name of a lane, in px. */
const LETTER_WIDTH = 9;

const NO_COUNTS = countsOf(undefined);

/**
 * A session that shows a recording. The functions that would change or check
 * the run have no effect.
 */
export class RecordedSession implements Session {
  readonly #recording: Recording;
  readonly #recorder: Recorder;
  readonly #timeline: Timeline;
  /** The boxes in the picture. All clients of a node share one. */
  readonly #boxes = new ClientBoxes();
  readonly #clients: readonly string[];
  readonly #services: readonly string[];
  /** Whether any message involves no client. */
  readonly #hasPeers: boolean;
  readonly #blamed: readonly Blamed[];
  #step = 0;
  #nowMs = 0;
  /**
   * The step of the previous frame. The next frame shows the messages that were
   * lost since that step.
   */
  #previousStep = 0;

  constructor(recording: Recording) {
    this.#recording = recording;
    const { nodes, trace, labels = new Map() } = recording;
    this.#recorder = new Recorder(trace);
    this.#timeline = new Timeline(trace);
    this.#blamed = this.#timeline.listBlamed(labels);
    for (const message of this.#timeline.messages) {
      const isRequest = isClient(message.src) && !isSetUpClient(message.src);
      if (isRequest) this.#boxes.addRequest(message);
    }
    const others = [...this.#recorder.endpoints(trace.length)]
      .filter((id) => !nodes.includes(id) && !isSetUpClient(id));
    this.#clients = others.filter(isClient)
      .sort((a, b) => clientNumber(a) - clientNumber(b))
      .slice(0, MAX_CLIENTS);
    this.#services = others.filter((id) => !isClient(id)).sort();
    this.#hasPeers = this.#timeline.messages
      .some(({ src, dest }) => !isClient(src) && !isClient(dest));
  }

  load(): Promise<Frame> {
    return this.seek({ atMs: this.#recording.startMs });
  }

  repeated(): Promise<Repeated> {
    return Promise.resolve({ interventions: [], leftOut: [] });
  }

  extended(run: LinkedRun): Promise<LinkedRun> {
    return Promise.resolve(run);
  }

  advance(toMs: number): Promise<Frame> {
    return this.seek({ atMs: Math.max(toMs, this.#nowMs) });
  }

  seek(to: Point): Promise<Frame> {
    const { times } = this.#timeline;
    if ("atMs" in to) {
      this.#nowMs = Math.min(to.atMs, this.#endMs);
      this.#step = this.#timeline.countUntil(this.#nowMs);
    } else {
      this.#step = Math.min(to.step, times.length);
      this.#nowMs = times[this.#step - 1] ?? 0;
    }
    return Promise.resolve(this.#nextFrame());
  }

  step(): Promise<Frame> {
    return this.seek({ step: this.#step + 1 });
  }

  back(): Promise<Frame> {
    return this.seek({ step: Math.max(0, this.#step - 1) });
  }

  goToBreak(): Promise<Frame> {
    return Promise.resolve(this.#nextFrame());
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
    // The filter also finds messages that are yet to be sent.
    return Promise.resolve(
      this.#recorder.message(this.#step, m) ??
        this.#recorder.message(this.#lastStep, m),
    );
  }

  cause(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  panels({ messages, drawing, log }: PanelQuery): Promise<Panels> {
    // The legend and the colours are those of the whole recording.
    const lastStep = this.#lastStep;
    return Promise.resolve({
      messages: messages === undefined ? undefined : this.#messages(messages),
      log: log ? this.#log() : undefined,
      logs: undefined,
      chart: undefined,
      faults: this.#recorder.faults(),
      verdicts: [],
      remark: undefined,
      isCheckDue: false,
      breaks: false,
      diagram: drawing && this.#diagram(drawing),
      types: this.#recorder.types(lastStep),
      nodeTypes: this.#recorder.nodeTypes(lastStep),
      hasLosses: this.#recorder.hasLosses(lastStep),
      interventions: [],
      changed: [],
      asked: [],
      codeError: undefined,
    });
  }

  /** Returns the messages so far or, with a filter, the matches in the whole recording. */
  #messages(filter: string): Panels["messages"] {
    const lineCount = filter.trim() === "" ? this.#step : this.#lastStep;
    return this.#recorder.messages(lineCount, filter, MAX_ROWS, {
      nearLine: this.#step,
      labels: this.#recording.labels,
    });
  }

  get #lastStep(): number {
    return this.#timeline.times.length;
  }

  /** Returns the latest log lines up to the current moment. */
  #log(): LogLine[] {
    const { logs = [] } = this.#recording;
    return logs.filter(({ atMs }) => atMs <= this.#nowMs)
      .slice(-MAX_LOG_LINES)
      .map((entry) => ({
        ...entry,
        level: "info",
        isOwn: true,
        line: undefined,
      }));
  }

  /** The time at which the last message disappears, and the last line has been logged. */
  get #endMs(): number {
    const loggedMs = this.#recording.logs?.at(-1)?.atMs ?? 0;
    return Math.max(
      (this.#timeline.times.at(-1) ?? 0) + MIN_FLIGHT_MS,
      loggedMs,
    );
  }

  /**
   * Builds the current frame, and remembers its step for the next frame's lost
   * messages.
   */
  #nextFrame(): Frame {
    const nowMs = this.#nowMs;
    const lost = this.#recorder.lost(
      Math.min(this.#previousStep, this.#step),
      this.#step,
      nowMs,
    );
    this.#previousStep = this.#step;
    return {
      nowMs,
      step: this.#step,
      events: this.#step,
      endMs: this.#endMs,
      nextMs: this.#timeline.times[this.#step],
      ended: nowMs >= this.#endMs,
      nodes: this.#recording.nodes.map((id) =>
        nodeView(id, this.#timeline.stateAt(id, nowMs))
      ),
      clients: Object.keys(this.#boxes.homes),
      homes: this.#boxes.homes,
      recorded: {
        hasLog: (this.#recording.logs?.length ?? 0) > 0,
        hasPeers: this.#hasPeers,
        blamed: this.#blamed,
        senders: this.#boxes.sendersAt(nowMs),
      },
      waitingClients: [],
      unanswered: [],
      services: this.#services,
      flying: this.#timeline.flyingAt(nowMs).map((message) =>
        this.#boxes.redirect(message)
      ),
      lost: lost.map((message) => this.#boxes.redirect(message)),
      callbacksEnded: [],
      cuts: this.#timeline.cutsAt(nowMs),
      broken: [],
      hasError: false,
    };
  }

  /**
   * Returns the ids that get a lane in the diagram. In a large cluster, these
   * are only the ids involved in the problem, and their clients.
   */
  #lanes(): string[] {
    const { nodes, involved = [] } = this.#recording;
    // A single lane couldn't show any message.
    if (nodes.length <= MAX_LANES || involved.length < 2) {
      return [...this.#clients, ...nodes, ...this.#services];
    }
    const clients = this.#timeline.messages
      .filter(({ src, dest }) => isClient(src) && involved.includes(dest))
      .map(({ src }) => src);
    return [...new Set([...involved, ...clients])];
  }

  #diagram(
    { most, width, clients: showsClients }: Required<PanelQuery>["drawing"],
  ): string {
    const excerpt = this.#recorder.excerpt(this.#step, most);
    const seen = this.#recorder.endpoints(this.#step);
    const lanes = this.#lanes()
      .filter((id) => seen.has(id) && (showsClients || !isClient(id)));
    if (lanes.length === 0) return "";
    const types = this.#recorder.types(this.#lastStep);
    // Add a start event for each node, which makes the diagram order the nodes
    // by number.
    const starts = this.#recording.nodes
      .map((node) => JSON.stringify({ t: 0, e: "start", node }));
    const lines = [...starts, ...excerpt.lines];
    const minGap = minLaneGap(lanes);
    return drawDiagram({ ...excerpt, lines }, types, lanes, width, minGap);
  }
}

/** Returns 12 for "c12". */
function clientNumber(id: string): number {
  return Number(id.slice(1));
}

/** Returns the distance that lanes need for their names, in px. */
function minLaneGap(lanes: readonly string[]): number {
  // The last name doesn't count, because it has free room on its right.
  const nameLengths = lanes.slice(0, -1).map(({ length }) => length);
  const longestName = Math.max("n0".length, ...nameLengths);
  return LETTER_WIDTH * (longestName + 1);
}

/** Returns the view of a node. A recording knows nothing of its clocks and callbacks. */
function nodeView(id: string, state: NodeState): NodeView {
  return {
    id,
    state,
    rate: 1,
    wallAheadMs: 0,
    waiting: [],
    pending: 0,
    reaperMs: undefined,
    counts: NO_COUNTS,
    role: undefined,
    term: undefined,
    timers: undefined,
    shown: undefined,
    alert: false,
  };
}
