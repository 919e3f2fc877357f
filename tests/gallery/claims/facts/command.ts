/** Facts about the command, the program, and the limits of a verdict. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Lack } from "../../../../lib/tools/diagnosis/analysis/source_lines.ts";
import { type Facts, parse, says } from "../fact.ts";
import {
  allLogs,
  asked,
  isOk,
  isUnanswered,
  operations,
  rejectedLines,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { itemsOf } from "../texts.ts";
import { hasRoundedIds } from "./results.ts";

/** A reply's time is rounded to whole ms. */
const ROUNDING_MS = 1;

/** Whether a request got its reply after `ms` or later. */
function hasTaken({ t, reply }: Message, ms: number): boolean {
  return reply !== undefined && reply.t - t >= ms - ROUNDING_MS;
}

/** The words for each reason why a repeat has found no lines. */
const LACKS: Readonly<Record<Lack["kind"], RegExp>> = {
  "language": /^Gyre finds them only in /,
  "source": /--bin must name the source$/,
  "virtual-time": /^they need a second run in virtual time/,
  "build": /^the build for a second run failed/,
  "error": /^Gyre could not repeat the run/,
  "passed": / time passed, /,
  "other-failure": /failed in another way$/,
  "no-cause": /failed without this cause/,
  "no-verdict": /had no verdict$/,
  "slow": /took too long$/,
  "interrupted": /was interrupted$/,
  "no-report": /^Gyre could not observe this program/,
};

function isLack(run: Run, reason: string): boolean {
  const { lines, failure } = run.results;
  if (reason === "Gyre found no stack with them in the node's log") {
    return failure !== undefined &&
      !allLogs(run).includes(run.story.program.bin);
  }
  if (!lines) return false;
  const { lack } = lines;
  if (!lack) {
    return reason ===
      "a second run showed no handler or sender of these messages";
  }
  return LACKS[lack.kind].test(reason);
}

function hasLines({ story }: Run): boolean {
  const senders = story.arrows.flatMap((arrow) => arrow.senders);
  return [...story.places, ...story.functions, ...senders].some(({ line }) =>
    line
  );
}

function hasFlag({ results }: Run, flag: string): boolean {
  return results.command.replace("--nodes", "--node-count").split(/[ =]/)
    .includes(flag);
}

function hasFault({ events }: Run, kind: string): boolean {
  return events.some((one) => one.e === "fault" && one.kind === kind);
}

function reachedFrom(
  start: string,
  nodes: readonly string[],
  drops: Record<string, readonly string[]>,
): number {
  const reached = new Set([start]);
  for (const src of reached) {
    nodes.filter((dest) => !drops[dest]?.includes(src))
      .forEach((dest) => reached.add(dest));
  }
  return reached.size;
}

function isGo(run: Run): boolean {
  const { named, bin } = run.story.program;
  return !!named?.bin.endsWith(".go") ||
    run.stacks.flat().some(({ file }) => file?.endsWith(".go")) ||
    run.read(bin).includes("Go buildinf:");
}

function hasNewerNeighbour(file: string): boolean {
  if (file === "" || !existsSync(file)) return false; // Deno 2.7 throws for ""
  const folder = dirname(file);
  return readdirSync(folder).map((name) => statSync(join(folder, name))).some((
    one,
  ) => one.isFile() && one.mtimeMs > statSync(file).mtimeMs);
}

const UNOFFICIAL = says(
  "This run differs from the official challenge in {flags}[. The limits don't apply with {faults}]",
  (run, { flags, faults }) =>
    run.results.challenge &&
    itemsOf(flags).every((flag) => hasFlag(run, flag)) &&
    (!faults || hasFlag(run, "--nemesis")),
);

export const COMMAND = {
  "unofficial": {
    fact: "The command names a challenge, and has each of these options.",
    except: "that their values differ from the challenge's",
    checks: [UNOFFICIAL],
  },
  "unchecked": {
    fact:
      "The run passed, with the clock or the workload that has these limits.",
    except: "the list of the limits",
    checks: [
      says(
        "races, which virtual time can hide[ (in this language, {limit})]",
        (run) => run.results.passed && hasFlag(run, "--virtual-time"),
      ),
      says(
        "{duties}. --verbose lists {number} more",
        ({ results }) => results.passed && results.workload === "callbacks",
      ),
      says(
        "partitions ({reason}: add --nemesis partition)[{others}]",
        (run) =>
          run.results.passed && hasFlag(run, "sim") &&
          !hasFault(run, "partition"),
      ),
      says(
        "[{others} ]leaks",
        (run) =>
          run.results.passed &&
          (hasFlag(run, "sim") || hasFlag(run, "--watch")),
      ),
    ],
  },
  "missing-replies": {
    fact:
      "So many operations got no reply in time, in all and of each named type.",
    checks: [
      says(
        "{count} request[s] got no reply[ in time]: {types}",
        (run, { count, types }) =>
          run.operations.filter(isUnanswered).length === +count &&
          [...types.matchAll(/(\d+) of (\d+) "(\w+)"/g)].every((
            [, part, whole, type],
          ) => {
            const all = operations(run, type!);
            return all.length === +whole! &&
              all.filter(isUnanswered).length === +part!;
          }),
      ),
    ],
  },
  "slow-replies": {
    fact:
      "The run has so many operations, and the replies to all of them, or to so many, took this long.",
    except: "the number of planned requests",
    checks: [
      says(
        "<Each reply|{count} replies> took {ms} ms or more, so Gyre could send only {count2} requests instead of about {count3}. That proves little",
        ({ operations }, { count, ms, count2 }) =>
          operations.length === +count2 &&
          operations.filter((request) => hasTaken(request, +ms)).length ===
            +(count || count2),
      ),
      says(
        "Each reply took {ms} ms or more, so the node's other work may be late, too",
        ({ operations }, { ms }) =>
          operations.length > 0 &&
          operations.every((request) => hasTaken(request, +ms)),
      ),
    ],
  },
  "needless-wait": {
    fact:
      "The workload is that of the exercise, whose requests need no answer from anyone else.",
    checks: [
      says(
        "No reply in this workload has to wait. {advice}",
        ({ results }) => results.workload === "callbacks",
      ),
    ],
  },
  "inflated": {
    fact:
      "The run has this many messages between nodes per operation, and the command changes its length or its rate.",
    except: "the limit, and the direction of that change",
    checks: [
      says(
        "This run had {figure} messages per operation, but the limit of {limit} doesn't apply. {reason}",
        (run, { figure, limit }) =>
          +figure >= +limit &&
          ["--time-limit", "--rate", "--recovery-time"].some((flag) =>
            hasFlag(run, flag)
          ) &&
          (run.messages.filter(({ src, dest }) =>
            !/^c\d/.test(src) && !/^c\d/.test(dest)
          )
            .length / run.operations.length).toFixed(1) === figure,
      ),
    ],
  },
  "no-split": {
    fact:
      "During each partition, all nodes can reach each other through others.",
    checks: [
      says(
        "The partitions always left a path between all nodes, so they may not have needed retries. {advice}",
        ({ events, nodes }) =>
          nodes.length > 1 &&
          (events as readonly { drops?: Record<string, string[]> }[]).every((
            { drops = {} },
          ) =>
            nodes.every((node) =>
              reachedFrom(node, nodes, drops) === nodes.length
            )
          ),
      ),
    ],
  },
  "search": {
    fact:
      "The command is a search, and its stored run has the named faults, clients or options.",
    except:
      "the results of other seeds and the nodes' settings, which are not stored",
    checks: [
      UNOFFICIAL,
      says(
        "This run has {extras}. Challenge {id} has {usual}, and {count} seeds passed that way",
        (run, { extras, id }) =>
          run.results.challenge?.id === id &&
          itemsOf(extras).every((extra) =>
            extra.endsWith(" clients on one node")
              ? run.nodes.some((node) =>
                new Set(
                  run.operations.filter(({ dest }) => dest === node).map((
                    { src },
                  ) => src),
                ).size >= parseInt(extra)
              )
              : hasFault(run, extra.replace("the fault ", ""))
          ),
      ),
      says(
        "The partitions never cut a message, so they had no effect. {advice}",
        (run) =>
          hasFlag(run, "sim") &&
          run.messages.every(({ lost }) => lost !== "partition"),
      ),
      says(
        "To search without added faults: {command}",
        (run, { command }) =>
          hasFlag(run, "--faults") && !command.includes("--faults"),
      ),
      says(
        "<With only partitions, {count} seeds passed|The node also fails with only partitions|Seeds choose among all kinds of faults. Maelstrom's challenges have only partitions>: {command}",
        (run, { command }) =>
          hasFlag(run, "sim") && !run.results.challenge &&
          command.includes("--faults partition"),
      ),
      says(
        "In this run, the nodes had {settings}",
        (run, { settings }) =>
          hasFlag(run, "--node") && itemsOf(settings).every((text) => {
            const setting = parse("{name} {value} (default: {usual})", text);
            return setting && setting.value !== setting.usual;
          }),
      ),
      says(
        "No other check failed in {count} seeds",
        (run) => hasFlag(run, "sim") && /data race/i.test(allLogs(run)),
      ),
      says(
        "A smaller run may exist: --shrink-seconds allows more time",
        (run) => hasFlag(run, "sim") && run.operations.length > 0,
      ),
      says(
        "The error may need a switch between threads. --verbose tests that, which takes longer",
        (run) => hasFlag(run, "sim") && !run.results.threadSwitch,
      ),
      says(
        "Gyre ran out of time while it tested whether the failure needs a thread switch",
        (run) => hasFlag(run, "sim") && !run.results.threadSwitch,
      ),
      says(
        "Gyre also asked for {time} s on a healthy network, in case the nodes need time to start. None succeeded",
        (run) =>
          hasFlag(run, "sim") &&
          run.operations.some(({ body }) =>
            !operations(run, `${body.type}`).some(isOk)
          ),
      ),
    ],
  },
  "no-lines": {
    fact:
      "The story has no source lines, or none from a repeat, for the recorded reason.",
    except: "the outcome of a repeat that is not stored",
    checks: [
      says(
        "No lines of your code: the messages don't show which step of the protocol went wrong",
        ({ story, marks }) =>
          marks.length > 0 && story.functions.length === 0 &&
          story.notes.every(({ label }) => label !== "Cause"),
      ),
      says(
        "No lines of your code: {reason}",
        (run, { reason }) => !hasLines(run) && isLack(run, reason),
      ),
      says(
        "No further lines: {reason}",
        (run, { reason }) => hasLines(run) && isLack(run, reason),
      ),
      says(
        "Gyre has not looked for lines: {advice}",
        ({ results, stacks }) =>
          results.diagnosis.needsLines && !results.lines && stacks.length === 0,
      ),
      says(
        "For the <line|files and lines of a data race>, {advice}",
        ({ story }) => story.places.some(({ line }) => !line),
      ),
    ],
  },
  "no-counts": {
    fact: "No block is marked as unused, for the recorded reason.",
    except: "the reason itself",
    checks: [
      says(
        "Not checked for code that never ran: {reason}",
        (run, { reason }) =>
          isLack(run, reason) &&
          run.story.places.every(({ kind }) => kind !== "never-ran"),
      ),
    ],
  },
  "old-build": {
    fact: "A file beside the program is newer than the program.",
    checks: [
      says(
        "The build is older than its source. {advice}",
        ({ story }) => hasNewerNeighbour(story.program.bin),
      ),
    ],
  },
  "substitute": {
    fact: "The program that ran is the substitute, and not the wanted one.",
    checks: [
      says(
        "Gyre used {used} in place of {wanted}",
        ({ story }, { used, wanted }) =>
          used !== wanted &&
          story.program.bin.toLowerCase().includes(
            used.toLowerCase().replace(/\W.*/, ""),
          ),
      ),
    ],
  },
  "lag": {
    fact:
      "The run was in real time, and has recorded this delay and these requests.",
    except: "the measurement of the delay",
    checks: [
      says(
        "Gyre lacked CPU time: [it sent only {some} of {all} requests, and ]its timers were up to {delay} ms late. That changes the figures",
        (run, { some, delay }) =>
          !hasFlag(run, "--virtual-time") &&
          Number(some.replaceAll(",", "")) <= run.operations.length &&
          Number(delay.replaceAll(",", "")) ===
            Math.round(run.results.late?.longestMs ?? NaN),
      ),
      says(
        "For figures that don't depend on the machine, add --virtual-time if your platform supports it",
        (run) => run.results.late && !hasFlag(run, "--virtual-time"),
      ),
    ],
  },
  "usage": {
    fact: "A node logged its usage, and no operation began.",
    checks: [
      says(
        "To pass arguments or variables, test one challenge at a time: gyre test 1 --bin PROGRAM --env NAME=VALUE -- ARGUMENTS",
        (run) => run.operations.length === 0 && /\busage\b/i.test(allLogs(run)),
      ),
    ],
  },
  "pitfall": {
    fact: "The program is in Go, and its messages show the pitfall.",
    except: "that it uses Maelstrom's library",
    checks: [
      says(
        "Reply in Maelstrom's Go library rounds large numbers",
        (run) => isGo(run) && hasRoundedIds(run),
      ),
      says(
        `Maelstrom's Go library answers "init" by itself, so a handler for it must not reply`,
        (run) =>
          isGo(run) &&
          run.nodes.some((node) =>
            asked(run, node, "init").some(isOk) &&
            rejectedLines(run, node).some((line) => line.includes("init_ok"))
          ),
      ),
    ],
  },
  "known-error": {
    fact: "A node has logged the error that this advice is for.",
    checks: [
      says(
        "that class is not on the class path. {advice}",
        (run) => allLogs(run).includes("ClassNotFoundException"),
      ),
      says(
        "on Windows, select() takes only sockets: {advice}",
        (run) => allLogs(run).includes("WinError 10038"),
      ),
      says(
        "if the loop itself adds or removes items, loop over a copy, {advice}",
        (run) =>
          /during iteration|ConcurrentModification|Collection was modified/
            .test(allLogs(run)),
      ),
      says(
        "lock the same mutex around each use of that map, {advice}",
        (run) => allLogs(run).includes("concurrent map"),
      ),
    ],
  },
  "exit": {
    fact: "The run is a valid test of the workload that has samples.",
    except: "the sample's output and exit, which are not stored",
    checks: [
      says(
        "the program printed the right lines for sample {count}, but {ending}. Gyre doesn't know whether the exercise's site accepts that[. To exit, it must stop its threads and timers, or make them daemons]",
        ({ results }) =>
          results.workload === "callbacks" && results.verdict === "valid",
      ),
    ],
  },
  "leaky-library": {
    fact:
      "The command looks for leaks, and the named file with the fix exists.",
    except: "the leak, because `gyre leaks` stores no story and no messages",
    checks: [
      says(
        "{advice}. The code is in {file}",
        (run, { file }) => hasFlag(run, "leaks") && run.read(file) !== "",
      ),
    ],
  },
} satisfies Facts;
