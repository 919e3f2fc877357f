/** Facts about errors, waits and races, which logs and stacks show. */
import { basename } from "node:path";
import type { Place } from "../../../../lib/tools/languages/shared/place.ts";
import { isRounded } from "../../stored_run.ts";
import {
  type Check,
  type Claim,
  codeAt,
  type Facts,
  marksLine,
  says,
} from "../fact.ts";
import { asked, hasArrived, isUnanswered, logOf, sent } from "../queries.ts";
import type { Run } from "../run.ts";
import { isAt } from "../texts.ts";

const STACKS = /^goroutine \d+|most recent call first|^\s+at /m;

export function hasLine(
  stack: readonly Place[] | undefined,
  { file, line }: Place,
): boolean {
  return !!stack?.some((one) => one.file === file && one.line === line);
}

export function isInLog(
  { file = "", line }: Place,
  run: Run,
  node: string,
): boolean {
  return RegExp(`${basename(file)}(:|", line )${line}\\b`).test(
    logOf(run, node),
  );
}

function hasLogged(run: Run, node: string, error: string): boolean {
  const log = logOf(run, node);
  const [place = "", file = "", line] = / \(([^()]+):(\d+)\)$/.exec(error) ??
    [];
  if (place && !isInLog({ file, line: Number(line) }, run, node)) return false;
  // A log may spell a path as a URL.
  const pieces = [
    ...error.replace(place, "").split(/…|: /),
    ...file.split(/[… /]/),
  ];
  return pieces.every((piece) => log.includes(piece.trim()));
}

function isUncaughtInRepeat(
  { results }: Run,
  node: string,
  error: string,
): boolean {
  const { uncaught } = results.lines ?? {};
  return uncaught?.node === node &&
    error.split("…").every((piece) => uncaught.text.includes(piece));
}

function leftRequest(run: Run, node: string): boolean {
  return sent(run, { dest: node }).some((one) =>
    one.body.msg_id && !one.request && isUnanswered(one)
  );
}

function isStuckAt(
  place: Place,
  run: Run,
  node: string,
  isRunning: boolean,
): boolean {
  return leftRequest(run, node) &&
    !!run.results.lines?.stuck.some((one) =>
      one.node === node && one.isRunning === isRunning &&
      hasLine(one.stack, place)
    );
}

function hasRace(run: Run, node: string): boolean {
  return /data race/i.test(logOf(run, node));
}

function hasAnyRace(run: Run): boolean {
  return run.nodes.some((node) => hasRace(run, node));
}

function countRaces(run: Run): number {
  return run.nodes.flatMap((node) =>
    logOf(run, node).match(/WARNING.*data race/gi) ?? []
  ).length;
}

/** Whether the log has the race that a note names. */
function hasExample(
  run: Run,
  { node, places }: Record<"node" | "places", string>,
  claim: Claim,
): boolean {
  return hasRace(run, node) &&
    places.split(" and ").every((one) => logOf(run, node).includes(one)) &&
    (!claim.rows?.length || hasTrueRows(run, claim));
}

/** Whether the stack of a read or a write in a detector's report has a place. */
function hasAccess(
  run: Run,
  node: string,
  kind: string,
  { file = "", line }: Place,
): boolean {
  const sections = logOf(run, node).split(
    /^(?=\s*(?:previous )?(?:atomic )?(?:read|write) )/im,
  );
  return sections.some((section) =>
    section.trim().split("\n", 1).join().toLowerCase().includes(`${kind} `) &&
    RegExp(`${basename(file)}:${line}\\b`).test(section)
  );
}

/** Returns a line of the file that has the first marked access. */
function racyLine(run: Run, line: string): string {
  const [place] = run.story.places;
  return place ? codeAt({ ...place, line: +line }, run).trim() : "";
}

/** The rows below a note: operations, messages and stacks. */
const ROWS: readonly Check[] = [
  says(
    "{time} s  operation {op}: {client} sent {type}[ {fields}] to {node}, result: no reply",
    (run, { time, op, client, type, node }) =>
      sent(run, { src: client, dest: node, type }).some((one) =>
        one.op === +op && isAt(time, one) && isUnanswered(one)
      ),
  ),
  says(
    "{time} s  {src} sent {type}[ {fields}] to {dest}[; it was lost ({reason})]",
    (run, parts) =>
      sent(run, parts).some((one) =>
        isAt(parts.time, one) && (one.lost ?? "") === parts.reason
      ),
  ),
  says(
    "The log of {node} <ends with the stacks of its {unit}|has their stacks>",
    (run, { node }) => STACKS.test(logOf(run, node)) || hasRace(run, node),
  ),
  says(
    "{threads} of {node} <waits for a lock|wait for locks>:",
    (run, { node }) => leftRequest(run, node) && STACKS.test(logOf(run, node)),
  ),
  says(
    "<{threads} of |>{node} <is blocked|are blocked|were|was still running>:",
    (run, { node }) => STACKS.test(logOf(run, node)),
  ),
  says(
    "Two accesses in {node} are a data race:",
    (run, { node }) => hasRace(run, node),
  ),
  says(
    "[at |from ]{file}:{count}[ {call}]",
    (run, { file, count }) =>
      run.nodes.some((node) =>
        isInLog({ file: file.trim(), line: +count }, run, node)
      ),
  ),
];

function hasTrueRows(run: Run, { kind, rows = [] }: Claim): boolean {
  return rows.length > 0 &&
    rows.every((row) =>
      ROWS.some((check) => check(run, { kind, text: row.trim() }))
    );
}

export const THREADS = {
  "crash": {
    fact:
      "The run ended because of this node, whose log has the line in a stack.",
    checks: [
      marksLine(
        "{node} crashed here",
        (place, run, { node }) =>
          run.results.failure?.includes(node) && isInLog(place, run, node),
      ),
      marksLine(
        "The error comes from here",
        (place, run) =>
          isInLog(
            place,
            run,
            /\bn\d+/.exec(run.results.failure ?? "")?.[0] ?? "",
          ),
      ),
    ],
  },
  "exit-call": {
    fact:
      "The run ended because of this node, and the repeat's observer saw its exit at this line.",
    except: "the observer's report",
    checks: [
      marksLine(
        "{node} exited here",
        (place, { results: { failure, lines } }, { node }) =>
          failure?.includes(node) && lines?.end?.kind === "exit" &&
          hasLine(lines.end.stack, place),
      ),
    ],
  },
  "no-catch": {
    fact:
      "The repeat's observer saw that the promise of this call was rejected without a handler.",
    except: "the observer's report",
    checks: [
      marksLine(
        "This call's promise was rejected, and has no catch",
        (place, { results: { lines } }) =>
          lines?.end?.kind === "unhandled" && hasLine(lines.end.stack, place),
      ),
    ],
  },
  "unhandled-rejection": {
    fact:
      "The run ended because of this node, and the repeat's observer saw a rejection without a handler.",
    except: "the observer's report",
    checks: [
      says(
        "an unhandled rejection ended {node}: a promise was rejected, and nothing handled that.",
        ({ results: { failure, lines } }, { node }) =>
          failure?.includes(node) && lines?.end?.kind === "unhandled",
      ),
      says(
        "add .catch(…) to the call, or await it inside try and catch.",
        ({ results: { lines } }) => lines?.end?.kind === "unhandled",
      ),
    ],
  },
  "logged-error": {
    fact: "The node's log has this line in a stack.",
    checks: [
      marksLine(
        "{node} logged an error from here",
        (place, run, { node }) => isInLog(place, run, node),
      ),
    ],
  },
  "library-warning": {
    fact: "The node's log has this text as a mistake.",
    checks: [
      says(
        "{node} logged a warning: {text}",
        (run, { node, text }) => hasLogged(run, node, `mistake: ${text}`),
      ),
    ],
  },
  "thread-error": {
    fact:
      "The node's log, or the repeat's observer, has this error, at this time or line.",
    checks: [
      says(
        "a thread or task of {node} had an uncaught error or a panic[ during the set-up| at {time} s]: {error}",
        (run, { node, time, error }) => {
          // A repeat stores no log lines.
          const isOnTime = !time || run.story.run === "repeat" ||
            run.events.some((one) =>
              one.e === "log" && one.node === node &&
              isRounded(time, one.t / 1000)
            );
          return isOnTime && hasLogged(run, node, error);
        },
      ),
      marksLine(
        "{node} had an uncaught error here: {error}",
        (place, run, { node, error }) =>
          hasLogged(run, node, error) && isInLog(place, run, node) ||
          isUncaughtInRepeat(run, node, error) &&
            hasLine(run.results.lines?.uncaught?.stack, place),
      ),
    ],
  },
  "repeat-error": {
    fact: "The repeat's observer has reported this error of the node.",
    except: "the observer's report",
    checks: [
      says(
        "a thread or task of {node} had an uncaught error or a panic: {error}",
        (run, { node, error }) => isUncaughtInRepeat(run, node, error),
      ),
    ],
  },
  "waits": {
    fact:
      "The node left a request open, and a stack has this line; the named call has no delivered reply.",
    except: "the observer's report, and the number of threads",
    checks: [
      marksLine(
        'Waits here: {node} at the end of the run[, after sending "{type}" (Still waits here, after sending "{type}")]',
        (place, run, { node, type }) =>
          isStuckAt(place, run, node, false) &&
          (!type ||
            sent(run, { src: node, type }).some(({ reply }) =>
              !hasArrived(reply)
            )),
      ),
      marksLine(
        "Waits here: {count} {unit} of {node}, in {call}",
        (place, run, { node }) =>
          leftRequest(run, node) && isInLog(place, run, node),
      ),
    ],
  },
  "runs": {
    fact:
      "The node left a request open, and a stack of its log or of the observer has this line.",
    except: "the observer's report",
    checks: [
      marksLine(
        "Still runs here: {node} at the end of the run",
        (place, run, { node }) => isStuckAt(place, run, node, true),
      ),
      marksLine(
        "<Still runs|Was> here: A {unit} of {node}",
        (place, run, { node }) =>
          leftRequest(run, node) && isInLog(place, run, node),
      ),
    ],
  },
  "unreleased-lock": {
    fact: "This line takes a lock, and its node left a request open.",
    except: "the observer's report that no release followed",
    checks: [
      marksLine(
        "Locked here: {node} never released this lock (Took a lock that was never released)",
        (place, run, { node }) =>
          /(?<!un)lock|acquire/i.test(codeAt(place, run)) &&
          leftRequest(run, node),
      ),
    ],
  },
  "nested-lock": {
    fact:
      "Both marked lines have the same `with` statement, and the node left a request open.",
    except: "that one is inside the other",
    checks: [
      says(
        "a thread of {node} waits at {file}:{count} for a lock that it has taken at {file}:{count2}",
        (run, { node, count, count2 }) => {
          const [waiting, holding] = [count, count2].map((line) =>
            run.story.places.find((place) => place.line === +line)
          );
          return waiting && holding && leftRequest(run, node) &&
            codeAt(waiting, run).trim() === codeAt(holding, run).trim();
        },
      ),
      says(
        "a thread can't take a threading.Lock twice. {advice}",
        (run) => run.story.places.some(({ kind }) => kind === "nested-lock"),
      ),
      marksLine(
        "Took the same lock",
        (place, run) => /^\s*with /.test(codeAt(place, run)),
      ),
    ],
  },
  "innocent-waits": {
    fact: "A marked line waits for a lock, and none is marked as its holder.",
    checks: [
      says(
        "The lines that wait for a lock may be correct: they only wait. Gyre doesn't know which line took it",
        (run) =>
          run.story.places.some((place) =>
            place.kind === "waits" &&
            /lock|acquire|with /i.test(codeAt(place, run))
          ) &&
          run.story.places.every(({ kind }) => kind !== "unreleased-lock"),
      ),
    ],
  },
  "stacks": {
    fact: "The node's log has stacks, with each listed line.",
    except: "the number of threads",
    checks: [says("", (run, _, claim) => hasTrueRows(run, claim))],
  },
  "stuck": {
    fact:
      "The node left these requests unanswered, and the rows are in the messages or its log.",
    except: "that no fault disturbed it",
    checks: [
      says(
        '{node} may be stuck, as it left its last [{count} ]"{type}" request[s], [from ]operation {op}[ on], unanswered:',
        (run, { node, count, type, op }, claim) => {
          const last = asked(run, node, type).filter((one) =>
            Number(one.op) >= +op
          );
          return last[0]?.op === +op && last.length === Number(count || 1) &&
            last.every(isUnanswered) && hasTrueRows(run, claim);
        },
      ),
      says(
        "{node} left a request[ and {count} later one[s]] unanswered, although no fault disturbed it:",
        (run, { node, count }, claim) =>
          asked(run, node).filter(isUnanswered).length > +count &&
          hasTrueRows(run, claim),
      ),
      says(
        "{node} may be stuck, as it left a request unanswered. {heading}",
        (run, { node, heading }, claim) =>
          asked(run, node).some(isUnanswered) &&
          hasTrueRows(run, { ...claim, rows: [heading, ...claim.rows ?? []] }),
      ),
    ],
  },
  "held-lock": {
    fact:
      "This line takes a lock, and a marked access follows in the named line.",
    except: "that no other function has released it",
    checks: [
      marksLine(
        "Still held at <line |{file}:>{count}",
        (place, run, { count }) =>
          /Lock\(\)/.test(codeAt(place, run)) &&
          run.story.places.some(({ kind, line }) =>
            kind === "data-race" && line === +count
          ),
      ),
    ],
  },
  "lock-both": {
    fact:
      "The run has a data race, and the named line has that lock or a value receiver.",
    checks: [
      says(
        "hold the same mutex at both accesses[, such as {mutex}, which {file}:{count} takes]",
        (run, { mutex, count }) =>
          hasAnyRace(run) &&
          (!mutex || racyLine(run, count).startsWith(`${mutex}.`)),
      ),
      says(
        "hold the same mutex at both accesses. Both lock {mutex}, but not the same one: create it once, and share a pointer to it",
        (run, { mutex }) =>
          hasAnyRace(run) &&
          run.story.places.some((place) =>
            codeAt(place, run).includes(`${mutex}.`)
          ),
      ),
      says(
        "a write needs Lock, but {file}:{count} takes only RLock, which lets other readers in",
        (run, { count }) =>
          hasAnyRace(run) && racyLine(run, count).includes(".RLock()"),
      ),
      says(
        "the method at {file}:{count} gets a copy of its receiver, and so of a mutex in it: give it a pointer receiver",
        (run, { count }) =>
          hasAnyRace(run) && /^func \(\w+ \w/.test(racyLine(run, count)),
      ),
    ],
  },
  "data-race": {
    fact:
      "The node's log has a detector's report with these lines and kinds of access.",
    except: "the order of the accesses",
    checks: [
      says(
        "two threads used the same memory, at least one of them wrote it, and no lock or channel ordered them. Maelstrom doesn't check for data races, so its test may pass",
        (run, _, claim) =>
          hasAnyRace(run) && (!claim.rows?.length || hasTrueRows(run, claim)),
      ),
      // The logs of a search's other runs are not stored.
      says(
        "[Gyre found {count2} data races, which may be separate bugs. For example, ]{node} has a data race[ at {places}], in seed {count}[, which may be a separate bug]",
        (run, { node }) => run.story.isSearch && run.nodes.includes(node),
      ),
      says(
        "{node} has a data race[ at {places}], which may be a separate bug",
        hasExample,
      ),
      says(
        "Gyre found {count} data races, which may be separate bugs. For example, {node} has a data race[ at {places}]",
        (run, parts, claim) =>
          countRaces(run) >= +parts.count && hasExample(run, parts, claim),
      ),
      says(
        "Gyre found {count} more data race[s]",
        (run, { count }) => countRaces(run) > +count,
      ),
      says(
        "Two accesses in {node} are a data race:",
        (run, { node }, claim) => hasRace(run, node) && hasTrueRows(run, claim),
      ),
      marksLine(
        "Data race[ {count} of {count2}]: The <earlier|later> access in {node}: a {access}[ inside {callee}] (Data race[ {count}]: a {access}[ inside {callee}])",
        (place, run, { node, access }) =>
          hasRace(run, node) && hasAccess(run, node, access, place),
      ),
    ],
  },
  "thread-switch": {
    fact:
      "The run failed, and the search has recorded a wait of that node at this line.",
    except: "that the run passes without the wait",
    checks: [
      says(
        "the failure depends on the order of {unit}s",
        ({ results }, { unit }) =>
          !results.passed && results.threadSwitch?.unit === unit,
      ),
      says(
        "a {unit} of {node} was overtaken <just before it took a lock|just before it used shared state|at a line where Python can switch threads>",
        ({ results }, { node }) => {
          const { place } = results.threadSwitch ?? {};
          return !results.passed && place?.node === node &&
            place.waits.length > 0;
        },
      ),
      marksLine(
        "Overtaken here: The run fails if a {unit} of {node} waits <before|at> this line, and passes if none does",
        (mark, { results }, { node }) => {
          const { place } = results.threadSwitch ?? {};
          return !results.passed && place?.node === node &&
            hasLine(place.frames, mark);
        },
      ),
    ],
  },
} satisfies Facts;
