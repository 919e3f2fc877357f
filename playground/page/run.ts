/** Controls the run: the worker simulates, and the page shows its frames. */
import { deferred } from "../../lib/util/deferred.ts";
import type { Intervention, LinkedRun } from "../../lib/testing/sim/mod.ts";
import type { Failure } from "../failure.ts";
import type { Frame } from "../frame.ts";
import type { MessageDetails } from "../panels.ts";
import { type Point, pointOf } from "../protocol.ts";
import { isReplicated } from "../runs.ts";
import { urlOf } from "./code.ts";
import { scriptOf } from "./editor_module.ts";
import { endOf } from "./end_text.ts";
import { withInterventions, writeAddress, writeAddressSoon } from "./links.ts";
import {
  busy,
  codeError,
  details,
  diagramClients,
  earlier,
  filter,
  frame,
  interventions,
  ms,
  type Notice,
  notice,
  noticeOf,
  panels,
  playing,
  reachedMs,
  recipe,
  selected,
  settings,
  shownMs,
  soughtMs,
  speed,
  tab,
  violations,
  words,
} from "./model.ts";
import { Remote, ReplacedError, SessionError, StuckError } from "./remote.ts";
import { wanted } from "./wanted.ts";

/** The interval of the calls that advance the simulation, in ms. The page moves messages in between. */
const ADVANCE_MS = 25;
/** The intervals at which texts and panels are updated while the run plays, in ms. */
const WORDS_MS = 200;
const PANELS_MS = 500;
/** The time without an action after which a long check may run, in ms. */
const CHECK_MS = 2000;
/** The time that is added to a run when it continues after its end, in ms. */
const EXTENSION_MS = 30_000;

/** The worker. */
export const remote = new Remote(urlOf("worker-code"));
/** Whether a call that advances the simulation is pending. */
let advancing = false;
let advancedAt = 0;
/** The number of the run. Results of earlier runs are ignored. */
let run = 0;
let wordsAt = 0;
let panelsAt = 0;
/** Resolves when the current update of the panels has ended. */
let panelsPending: Promise<void> | undefined;
/** Whether the panels have changed since the pending call. */
let panelsStale = false;
let preparing = false;
/** The last error in the user's code that has paused the run. */
let lastError = "";

/** Returns a function that tells whether no other run has started since. */
export function currentRun(): () => boolean {
  const mine = run;
  return () => mine === run;
}

/** Shows a frame. */
export function show(next: Frame, when: "now" | "soon"): void {
  const at = playing.value ? when : "now"; // the last frame after a pause
  frame.value = next;
  reachedMs.value = Math.max(reachedMs.value, next.nowMs);
  const now = performance.now();
  if (at === "now" || now - wordsAt > WORDS_MS || hasOtherRoles(next)) {
    wordsAt = now;
    words.value = next;
  }
  if (at === "now") shownMs.value = next.nowMs;
  const known = new Set(violations.value.map(({ event }) => event));
  const found = next.broken.filter(({ event }) => !known.has(event));
  if (found.length > 0) {
    violations.value = [...violations.value, ...found]
      .sort((a, b) => a.atMs - b.atMs);
  }
  const broke = found[0];
  if (broke !== undefined) {
    playing.value = false;
    words.value = next;
    // An error in the code that has just paused the run explains more.
    if (!isAboutCode(notice.value)) notice.value = noticeOf(broke);
    diagramClients.value = true; // checks are about the clients' answers
  } else if (next.ended && playing.value) {
    playing.value = false;
    words.value = next;
    notice.value = endOf(next);
  }
  const isDue = now - panelsAt > PANELS_MS || next.hasError;
  if (at === "now" || isDue || !playing.value) refreshPanels();
  if (!playing.value || isDue) writeAddressSoon(interventions.value);
}

/** Whether the labels of the nodes would contradict their colours in a frame. */
function hasOtherRoles({ nodes }: Frame): boolean {
  return nodes.some(({ role, term }, i) => {
    const shown = words.value?.nodes[i];
    return role !== shown?.role || term !== shown?.term;
  });
}

/** Shows an error of the worker. */
export async function failed(error: unknown): Promise<void> {
  playing.value = false;
  busy.value = false;
  if (error instanceof StuckError) return await recover();
  if (!(error instanceof SessionError)) throw error;
  const { message, line, column, printed } = error;
  if (recipe.value.source === undefined) {
    notice.value = { tone: "bad", text: message };
  } else showCodeError({ message, line, column, printed });
}

/** The message about the latest error in the user's code. */
let codeNotice: Notice | undefined;

function isAboutCode(said: Notice | undefined): boolean {
  return said !== undefined && said === codeNotice;
}

function showCodeError(error: Failure): void {
  codeError.value = error;
  const { line, message } = error;
  const text = line === undefined ? message : `Line ${line}: ${message}`;
  const { firstMs } = error;
  notice.value = codeNotice = {
    tone: "bad",
    text,
    ...firstMs !== undefined &&
      { details: ["It was first seen at ", { atMs: firstMs }, "."] },
  };
}

/** Starts the run again in a new worker, shortly before the point where the last one got stuck. */
async function recover(): Promise<void> {
  const at = frame.value;
  const text = at === undefined
    ? "The code doesn't end. Is there an endless loop?"
    : `The run got stuck after ${ms(at.nowMs)}. Is there an endless loop?`;
  if (at !== undefined) await load({ step: at.step });
  codeError.value = { message: text };
  notice.value = { tone: "bad", text };
}

/** Shows a frame once it is available, unless another run has started. */
async function framed(
  promise: Promise<Frame>,
  at: "now" | "soon" = "now",
): Promise<Frame | undefined> {
  const mine = run;
  try {
    const next = await promise;
    if (mine !== run) return undefined;
    show(next, at);
    return next;
  } catch (error) {
    if (mine !== run) return undefined;
    await failed(error);
    refreshPanels(); // with the console's lines before the error
    return undefined;
  }
}

/** The first frame of a run that was opened at the time in its link. */
let openedAt: Frame | undefined;
/** The first frame of the latest run that was loaded. Recorded runs are there without loading. */
let loading: Promise<Frame | undefined> | undefined;

/**
 * Waits until the run has loaded, so that a later call applies to it and not to the
 * one before.
 *
 * @returns Whether there is a run.
 */
export async function isLoaded(): Promise<boolean> {
  await loading;
  return loading === undefined || frame.value !== undefined;
}

/**
 * Starts the run again, and goes to a point of it.
 *
 * @param done The interventions. They are shown once the worker has accepted them.
 * @param isLink Whether the run is opened at the time in its link.
 */
export async function load(
  to: Point = { step: 0 },
  done: readonly Intervention[] = interventions.value,
  isLink = false,
): Promise<Frame | undefined> {
  const mine = ++run;
  // The worker would first finish its work for the run before, which can take long.
  if (busy.value || remote.isBusy) remote.end(new ReplacedError());
  busy.value = true;
  soughtMs.value = "atMs" in to && to.atMs > 0 ? to.atMs : undefined;
  codeError.value = undefined;
  notice.value = undefined;
  violations.value = [];
  reachedMs.value = 0;
  lastError = "";
  loading = framed(loaded(withInterventions(done), to));
  const made = await loading;
  if (mine !== run) return undefined; // another run is loading
  openedAt = isLink ? made : undefined;
  busy.value = false;
  soughtMs.value = undefined;
  if (made !== undefined) interventions.value = done;
  if (made?.ended) notice.value ??= endOf(made);
  await writeAddress(done);
  return made;
}

/** Starts a run in the worker. */
async function loaded(run: LinkedRun, to: Point): Promise<Frame> {
  if (run.source === undefined) return remote.call("load", run, to, undefined);
  const { script, suspect } = await scriptOf(run.source);
  try {
    return await remote.call("load", run, to, script);
  } catch (error) {
    // Browsers don't say where a syntax error is.
    const isSyntax = error instanceof SessionError &&
      error.line === undefined && /^SyntaxError/.test(error.message);
    if (!isSyntax) throw error;
    throw new SessionError({ message: error.message, ...suspect });
  }
}

/** Starts another run. */
export async function begin(
  next: LinkedRun,
  to: Point = { step: 0 },
): Promise<Frame | undefined> {
  playing.value = false;
  if (next.workload !== recipe.value.workload) filter.value = "";
  const { options, ...rest } = next;
  const { interventions: done = [], ...others } = options;
  recipe.value = done.length === 0 && next.options.interventions === undefined
    ? next
    : { ...rest, options: others };
  settings.value = recipe.value;
  interventions.value = [];
  earlier.value = [];
  selected.value = undefined;
  details.value = undefined;
  panels.value = undefined;
  frame.value = undefined;
  if (!isReplicated(recipe.value) && tab.value === "logs") tab.value = "nodes";
  const made = await load(to, done, "atMs" in to);
  // Once the code is right, the next run repeats them.
  if (codeError.value !== undefined) interventions.value = done;
  return made;
}

/** Advances the run while it plays. Called for each animation frame. */
export function tick(elapsedMs: number): void {
  const at = frame.value;
  if (!playing.value || at === undefined || busy.value) return;
  if (speed.value === Infinity) shownMs.value = at.nowMs;
  else {
    // The worker may be slow, so the picture must not get far ahead of it.
    const most = at.nowMs + Math.max(50, 250 * speed.value);
    shownMs.value = Math.min(shownMs.value + elapsedMs * speed.value, most);
  }
  const now = performance.now();
  const isEarly = now - advancedAt < ADVANCE_MS && speed.value !== Infinity;
  if (advancing || isEarly) return;
  advancing = true;
  advancedAt = now;
  const to = speed.value === Infinity ? Infinity : shownMs.value;
  framed(remote.call("advance", to), "soon").finally(() => advancing = false);
}

/** Plays, or pauses. A run that has ended is extended, unless an error has ended it. */
export async function togglePlay(): Promise<void> {
  isHeld = false;
  if (playing.value) return pause();
  if (frame.value === undefined) await loading;
  // After a failure, the panels may still take the run back to its first wrong answer.
  while (panelsPending && frame.value?.ended && violations.value.length > 0) {
    await panelsPending;
  }
  if (frame.value?.ended) {
    const end = endOf(frame.value);
    if (!end.ended) {
      notice.value = end;
      return;
    }
    await extend();
  }
  if (frame.value === undefined || frame.value.ended) return;
  notice.value = undefined;
  playing.value = true;
}

/** Plays at full speed until the run stops. */
export function runToEnd(): void {
  const before = speed.value;
  speed.value = Infinity;
  if (!playing.value) togglePlay();
  const stop = playing.subscribe((isPlaying) => {
    if (isPlaying) return;
    if (speed.value === Infinity) speed.value = before;
    setTimeout(() => stop());
  });
}

/** Pauses. */
export function pause(): void {
  if (!playing.value) return;
  playing.value = false;
  if (frame.value) show(frame.value, "now");
}

/** Whether the run is paused while the user chooses what to change. */
let isHeld = false;

/** Pauses until {@linkcode release}, or until the next intervention. */
export function hold(): void {
  if (!playing.value) return;
  pause();
  isHeld = true;
}

/** Continues after {@linkcode hold}. */
export function release(): void {
  if (isHeld) togglePlay();
}

/** Stops the run for a change. Returns whether it should play again afterwards. */
export function interrupt(): boolean {
  const wasPlaying = playing.value || isHeld;
  playing.value = isHeld = false;
  return wasPlaying;
}

/** Makes the run longer, so that it can continue and be changed. */
export async function extend(): Promise<void> {
  const atMs = frame.value?.nowMs ?? 0;
  const known = violations.value;
  const mine = run;
  const untilMs = atMs + EXTENSION_MS;
  const longer = await remote.call("extended", recipe.value, untilMs);
  if (mine !== run) return;
  recipe.value = longer;
  await load(known.length === 0 ? { atMs } : { atMs: known[0]!.atMs });
  if (known.length === 0) return;
  await framed(remote.call("goToBreak")); // so that it doesn't stop the run again
  await seek({ atMs });
}

/** Pauses, and goes one step forward. */
export function step(): Promise<void> {
  return forward(false);
}

/** Pauses, and goes to the next step in which a node of Gyre's Raft decides something. */
export function stepToDecision(): Promise<void> {
  return forward(isReplicated(recipe.value));
}

async function forward(isDecision: boolean): Promise<void> {
  isHeld = false;
  if (!await isLoaded()) return;
  playing.value = false;
  notice.value = undefined;
  await framed(remote.call("step", isDecision));
  explainStep();
}

/** Shows the message of the violation at the current step, if there is one. */
function explainStep(): void {
  const { broken = [], nowMs } = frame.value ?? {};
  const here = broken.find(({ atMs }) => atMs === nowMs);
  if (here !== undefined) notice.value ??= noticeOf(here);
}

/** Pauses, and goes one step back. */
export function back(): Promise<void> {
  return backward(false);
}

/** Pauses, and goes back to the last decision of a node of Gyre's Raft. */
export function backToDecision(): Promise<void> {
  return backward(isReplicated(recipe.value));
}

async function backward(isDecision: boolean): Promise<void> {
  isHeld = false;
  if (!await isLoaded()) return;
  await seeking; // it may be on its way to an earlier time
  playing.value = false;
  notice.value = undefined;
  await framed(remote.call("back", isDecision));
  explainStep();
}

let sought: Point | undefined;
let seeking: Promise<void> | undefined;

/** Pauses, and goes to a point of the run. A later call replaces a pending one. */
export async function seek(to: Point): Promise<void> {
  isHeld = false;
  if (!await isLoaded()) return;
  playing.value = false;
  notice.value = undefined;
  sought = to;
  soughtMs.value = "atMs" in to ? to.atMs : undefined;
  seeking ??= seekAll();
  await seeking;
}

async function seekAll(): Promise<void> {
  while (sought !== undefined) {
    const next: Point = sought;
    sought = undefined;
    await framed(remote.call("seek", next));
  }
  seeking = undefined;
  soughtMs.value = undefined;
  explainStep();
}

/** Returns the hash of the whole run. */
export async function wholeHash(): Promise<string | undefined> {
  playing.value = false;
  try {
    return await remote.call("hash");
  } catch (error) {
    await failed(error);
    return undefined;
  }
}

/**
 * Looks for a violation in the whole run, and goes to it.
 *
 * @param forMs The time limit, in ms.
 * @returns Whether there is one. If not, the run is at its start.
 */
export async function goToFirstViolation(forMs: number): Promise<boolean> {
  const found = await framed(remote.call("survey", forMs));
  return found !== undefined && found.broken.length > 0;
}

/**
 * Updates the panels.
 *
 * @param mayBeLong Whether the workload's checker may run even if it takes long.
 */
export async function refreshPanels(mayBeLong = false): Promise<void> {
  panelsStale = panelsPending !== undefined;
  if (panelsPending || frame.value === undefined) return;
  const update = deferred<void>();
  panelsPending = update.promise;
  panelsAt = performance.now();
  const mine = run;
  const { step } = frame.value;
  try {
    const next = await remote.call("panels", { ...wanted(), mayBeLong });
    if (mine === run) {
      panels.value = next;
      const { codeError: wrong } = next;
      const key = wrong === undefined ? "" : `${wrong.line} ${wrong.message}`;
      const isNew = wrong !== undefined && key !== lastError;
      lastError = key;
      if (isNew) await stopAt(wrong);
      if (next.breaks) await findBreak();
      await lookUpSelected();
    }
  } catch (error) {
    panelsStale = false;
    if (mine === run) await failed(error);
  }
  panelsPending = undefined;
  update.resolve();
  if (playing.value) return;
  if (panelsStale || frame.value?.step !== step) refreshPanels();
  else await prepare(mine);
}

/** Pauses because of an error in the user's code. At a high speed, the run is past it. */
async function stopAt(wrong: Failure): Promise<void> {
  const { atMs = Infinity } = wrong;
  const isPast = playing.value && atMs < (frame.value?.nowMs ?? 0);
  pause();
  if (isPast) await seek({ atMs });
  showCodeError(wrong);
}

/** Goes back to the first wrong answer, which may take some seconds. A link opens at its own time. */
async function findBreak(): Promise<void> {
  playing.value = false;
  const opened = frame.value === openedAt ? openedAt : undefined;
  const before = notice.value;
  const wrong = panels.value?.verdicts.find(({ isOwn, outcome }) =>
    isOwn && outcome === "broken"
  );
  const search: Notice = {
    tone: "plain",
    text: wrong?.said ?? "Some answers are wrong",
    details: ["Looking for the first wrong answer…"],
  };
  notice.value = search;
  soughtMs.value = opened?.nowMs; // it returns there
  const found = await framed(remote.call("goToBreak"));
  // The run's overshoot depends on the machine.
  if (found !== undefined) reachedMs.value = found.nowMs;
  // An error in the code explains the wrong answer.
  if (notice.value === search || isAboutCode(before)) notice.value = before;
  else codeError.value = undefined; // the run has got stuck later
  if (opened === undefined) return;
  await seek(pointOf(opened));
  if (opened.ended) notice.value ??= endOf(opened);
}

/** Makes going back faster while the page is idle. */
async function prepare(mine: number): Promise<void> {
  if (preparing) return;
  preparing = true;
  let hasWorked = false;
  try {
    while (!playing.value && mine === run && await remote.call("prepare")) {
      hasWorked = true;
    }
  } catch (error) {
    if (mine === run) await failed(error);
  }
  preparing = false;
  if (hasWorked && mine === run && !playing.value) {
    // The panels may be from a moment when the simulation was at another step.
    return await refreshPanels();
  }
  const step = frame.value?.step;
  if (!panels.value?.isCheckDue || playing.value) return;
  setTimeout(() => {
    if (mine !== run || playing.value || frame.value?.step !== step) return;
    refreshPanels(true);
  }, CHECK_MS);
}

/** Gets the selected message with its whole body. */
export async function lookUpSelected(): Promise<void> {
  const what = selected.value;
  if (what?.kind !== "message") return;
  const found = await lookAt(what.m);
  if (selected.value === what) details.value = found;
}

/** Returns a message with its whole body; `undefined` if another run has replaced it. */
export async function lookAt(m: number): Promise<MessageDetails | undefined> {
  try {
    return await remote.call("message", m);
  } catch (error) {
    if (error instanceof ReplacedError) return undefined;
    throw error;
  }
}
