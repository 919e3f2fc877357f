/**
 * Reads and writes the "view" at the end of a playground link, which says how
 * the page shows the run.
 *
 * For example, `@1500..0.25..2..1..830` has the time in ms, the speed, the
 * index of the tab, the sum of the flags, and the number of steps. Without a
 * number of steps, zeros at the end are left out. Code that only reads a link's
 * run skips this part.
 */
import { type PanelTab, SPEEDS } from "./model.ts";

const VIEW = /@([\d.]*)$/;
const SEPARATOR = "..";
const FLAGS = { isClosed: 1, hasClients: 2, isBroken: 4 };
/** The tabs by their numbers in links. */
const TABS: readonly PanelTab[] = [
  "nodes",
  "messages",
  "diagram",
  "logs",
  "log",
  "code",
];
/** Stands for full speed, because a link can't contain `Infinity`. */
const FULL_SPEED = 0;

/** The view in a link. */
export interface LinkView {
  /** The time to show, in ms. */
  atMs: number | undefined;
  /**
   * The step to stop at if several steps happen at `atMs`. It is `Infinity` for
   * the last of them.
   */
  step: number;
  speed: number | undefined;
  tab: PanelTab | undefined;
  /** Whether the lesson of the run stays closed. */
  isClosed: boolean;
  /** Whether the diagram contains clients. */
  hasClients: boolean;
  /** Whether the page shows the notice about a violation of a check. */
  isBroken: boolean;
}

/** Reads the view at the end of a link. A speed or tab that the page doesn't have is `undefined`. */
export function parseLinkView(link: string): LinkView {
  const [, text = ""] = VIEW.exec(link) ?? [];
  // Released links leave out the time if they show the start of the run.
  const isStart = text.startsWith(SEPARATOR);
  const [atMs, speed, tab = 0, flags = 0, step] = text
    .split(SEPARATOR)
    .map((number) => number === "" ? undefined : parseFloat(number));
  const wantedSpeed = speed === FULL_SPEED ? Infinity : speed;
  return {
    atMs: isStart ? 0 : atMs,
    step: step ?? (isStart ? 0 : Infinity),
    speed: SPEEDS.find((offered) => offered === wantedSpeed),
    tab: TABS[tab],
    isClosed: (flags & FLAGS.isClosed) !== 0,
    hasClients: (flags & FLAGS.hasClients) !== 0,
    isBroken: (flags & FLAGS.isBroken) !== 0,
  };
}

/** Formats the view at the end of a link, starting with the `@`. */
export function formatLinkView(
  view: LinkView & { atMs: number; speed: number; tab: PanelTab },
): string {
  const time = Math.round(view.atMs * 1000) / 1000; // to the simulator's µs
  const speed = view.speed === Infinity ? FULL_SPEED : view.speed;
  const flags = (view.isClosed ? FLAGS.isClosed : 0) +
    (view.hasClients ? FLAGS.hasClients : 0) +
    (view.isBroken ? FLAGS.isBroken : 0);
  const optional = [TABS.indexOf(view.tab), flags];
  if (view.step !== Infinity) optional.push(view.step);
  else while (optional.at(-1) === 0) optional.pop();
  return `@${[time, speed, ...optional].join(SEPARATOR)}`;
}
