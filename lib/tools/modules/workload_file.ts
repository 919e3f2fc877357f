/** Loads the workload of a user's file, and registers it beside the built-in ones. */
import type { Body } from "../../core/rpc/message.ts";
import { lookUpOperations } from "../../testing/causes/messages/subject.ts";
import { LEGITIMATE_ERRORS } from "../../testing/checkers/final_errors.ts";
import type { Finding, HistoryEntry } from "../../testing/checkers/history.ts";
import {
  resolveWorkload,
  type Workload,
} from "../../testing/maelstrom/workload.ts";
import { addWorkload } from "../../testing/maelstrom/workloads.ts";
import { checkWorkload } from "../../testing/sim/check_options.ts";
import {
  type Invoke,
  isolateWorkload,
} from "../../testing/sim/isolate_workload.ts";
import {
  parseExact,
  parseUnsafeInteger,
  stringifyExact,
} from "../../util/exact_json.ts";
import { requireSync } from "../../util/require_sync.ts";
import { createGuard } from "./guarded_call.ts";
import { limitFollowUps } from "./limit_follow_ups.ts";
import { importUserModule } from "./loadable_url.ts";
import { errorText } from "./own_frames.ts";
import { WorkloadError } from "./workload_error.ts";
import { checkMembers } from "./workload_types.ts";

/** Matches the frames of Gyre's entry point, which awaits the import. */
const AWAITING_FRAMES = /\n +at async .*/g;

/** A file that exports a workload. It is plain data, so that each thread can load it. */
export interface WorkloadFile {
  /** The path, as the user has typed it. */
  path: string;
  /** The workload's name: that of the file, whose extension tells it from a built-in one. */
  name: string;
  /** The URL from which this runtime can load the module. */
  url: string;
}

/**
 * Imports a file, and registers its workload under the file's name. A thread must call this
 * before it plays a run.
 *
 * @param limitMs Replaces the usual time limit of a call.
 * @returns The module's exports.
 * @throws {WorkloadError} The module can't be loaded, or exports no workload.
 */
export async function loadWorkloadFile(
  file: WorkloadFile,
  limitMs?: number,
): Promise<Readonly<Record<string, unknown>>> {
  const module = await importUserModule(file.url).catch((error) => {
    const text = errorText(error).replace(AWAITING_FRAMES, "");
    throw new WorkloadError(`it can't be loaded: ${text}`);
  });
  const { workload: exported } = module;
  if (exported === undefined) {
    throw new WorkloadError(
      "it exports no 'workload': write export const workload = { generate, request, check }",
    );
  }
  const guard = createGuard(limitMs);
  const instantiate = () =>
    guard("workload", () => resolveChecked(exported as Workload));
  const first = instantiate(); // reports a missing member before any program is built
  const create = () =>
    adopt(typeof exported === "function" ? instantiate() : first, guard);
  addWorkload(file.name, {
    create,
    isGyreOnly: true,
    expectedErrors: LEGITIMATE_ERRORS,
  });
  return module;
}

/** Returns the workload that a file exports, or that its function creates. */
function resolveChecked(exported: Workload | (() => Workload)): Workload {
  const workload = requireSync(resolveWorkload(exported), "workload");
  checkWorkload(workload);
  checkMembers(workload);
  return workload;
}

/** Returns the workload of one run, with guards around the methods of the user's. */
function adopt(usersWorkload: Workload, guard: Invoke): Workload {
  const workload = isolateWorkload(usersWorkload, guard);
  const { check, checkForHints, followUp, result } = workload;
  return {
    ...workload,
    // A program may rightly answer after a long partition.
    keepsClients: workload.keepsClients ?? true,
    // The probes of a program begin when all faults have ended.
    needsAllNodes: workload.needsAllNodes ?? true,
    // Nothing says that the user's check can judge the start of a run.
    needsWholeHistory: true,
    result(operation, exactReply) {
      const reply = toPlainNumbers(exactReply);
      return result ? result(operation, reply) : reply["value"];
    },
    ...followUp && { followUp: limitFollowUps(followUp) },
    check: (history) => withNodes(check(history), history),
    checkForHints: (history) =>
      withNodes(checkForHints?.(history) ?? [], history),
  };
}

/** Turns a float such as `1.0` into a number. Only Maelstrom's checks tell it from 1. */
function toPlainNumbers(reply: Body): Body {
  return parseExact(stringifyExact(reply), parseUnsafeInteger) as Body;
}

/** Gives each finding the nodes of its operations, unless it names its own. */
function withNodes(
  findings: readonly Finding[],
  history: readonly HistoryEntry[],
): Finding[] {
  return findings.map((finding) => {
    const entries = lookUpOperations(history, finding.operations);
    const nodes = [...new Set(entries.map(({ node }) => node))];
    return nodes.length > 0 ? { nodes, ...finding } : finding;
  });
}
