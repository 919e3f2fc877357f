/** Appends steps to the plan of an election run, and hands out its keys. */
import type { Random } from "../../util/random.ts";
import type { KeyRequest } from "./key_request.ts";
import type {
  ClientStep,
  CutStep,
  ElectionPlan,
  ProbeStep,
  RestartStep,
  Step,
  Timing,
} from "./plan.ts";

/** The chance that the election after a partition has two candidates. */
const TIE_CHANCE = 0.5;

/** The waits before a step. By default, it has none. */
export type Waits = Partial<Pick<Timing, "awaits" | "pauseMs">>;

export const AFTER_REPLIES: Waits = { awaits: "replies" };

type Receiver = ClientStep["to"];
type CutOptions = Partial<Pick<CutStep, "keepsInFlight" | "tiesElection">>;

/** The steps and the keys of a plan so far. */
export class PlanWriter {
  readonly random: Random;
  readonly electionMs: number;
  /** The keys that the final reads ask for. */
  readonly checkedKeys: number[] = [];
  /** The checked keys whose writes have a chance to succeed. */
  readonly likelyKeys: number[] = [];
  readonly #steps: Step[] = [];
  #keyCount = 0;

  constructor(random: Random, electionMs: number) {
    this.random = random;
    this.electionMs = electionMs;
  }

  get plan(): ElectionPlan {
    const { electionMs } = this;
    return { electionMs, keyCount: this.#keyCount, steps: this.#steps };
  }

  /** Writes a new key that the final reads ask for, and returns it. */
  write(to: Receiver, waits: Waits = {}): number {
    const key = this.writeUnchecked(to, waits);
    this.checkedKeys.push(key);
    if (to !== "cut-off") this.likelyKeys.push(key);
    return key;
  }

  /** Writes a new key only to make the log longer, and returns it. */
  writeUnchecked(to: Receiver, waits: Waits = {}): number {
    const key = ++this.#keyCount;
    this.request({ kind: "write", key }, to, waits);
    return key;
  }

  request(request: KeyRequest, to: Receiver, waits: Waits = {}): void {
    this.#add({ kind: "request", request, to, isFinal: false }, waits);
  }

  finalRead(key: number, waits: Waits): void {
    const request: KeyRequest = { kind: "read", key };
    this.#add({ kind: "request", request, to: "leader", isFinal: true }, waits);
  }

  probe(options: Pick<ProbeStep, "needsCatchUp"> = {}): void {
    this.#add({ kind: "probe", ...options }, AFTER_REPLIES);
  }

  cut(
    isolates: CutStep["isolates"],
    waits: Waits = {},
    { keepsInFlight = false, tiesElection = this.random.chance(TIE_CHANCE) }:
      CutOptions = {},
  ): void {
    this.#add({ kind: "cut", isolates, tiesElection, keepsInFlight }, waits);
  }

  delay(share: number, { isBrief = false }: { isBrief?: boolean } = {}): void {
    this.#add({ kind: "delay", share, isBrief }, {});
  }

  restart(victim: RestartStep["victim"], waits: Waits = {}): void {
    this.#add({ kind: "restart", victim }, waits);
  }

  #add(
    action: WithoutTiming<Step>,
    { awaits = "nothing", pauseMs = 0 }: Waits,
  ): void {
    const seed = this.random.int(2 ** 32);
    this.#steps.push({ ...action, awaits, pauseMs, seed });
  }
}

type WithoutTiming<S> = S extends Step ? Omit<S, keyof Timing> : never;
