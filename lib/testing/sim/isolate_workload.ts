/** Keeps a workload's data apart from a run's. */
import { copyData } from "../../util/copy_data.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { requireSync } from "../../util/require_sync.ts";
import { isTrusted } from "../../util/trusted.ts";
import type { HistoryEntry } from "../checkers/history.ts";
import type { BuiltInMembers } from "../maelstrom/built_in.ts";
import {
  usesClient,
  type Workload,
  type WorkloadClient,
} from "../maelstrom/workload.ts";
import * as WORKLOADS from "./workloads.ts";

const BUILT_IN_WORKLOADS: ReadonlySet<unknown> = new Set(
  Object.values(WORKLOADS),
);

/** The name of a member that a user's workload may have. */
export type PublicMember = Exclude<keyof Workload, keyof BuiltInMembers>;

/** All those members, so that the compiler reports one that is missing. */
type Members = { [Name in PublicMember]: Workload[Name] };

/** Calls the method `name` of a workload. */
export type Invoke = <Result>(name: string, call: () => Result) => Result;

/**
 * Wraps a user's workload for one run. Each method gets copies of its arguments, and
 * its result is copied. A checker can thus sort the history in place, and `generate`
 * can reuse an object. A method that is async throws a `TypeError`.
 *
 * @param invoke Makes each call, and may limit it or check its result.
 */
export function isolateWorkload(
  workload: Workload,
  invoke: Invoke = (_, call) => call(),
): Workload {
  // The copies would slow down a run of `echo` or `kafka` by a quarter.
  if (BUILT_IN_WORKLOADS.has(workload) || isTrusted(workload)) return workload;
  const copyClient = createClientCopier();

  /** Copies only the method's result. */
  function guard<Args extends unknown[], Result>(
    name: string,
    method: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return (...args) =>
      invoke(
        name,
        () =>
          copyData(
            requireSync(method.apply(workload, args), `workload.${name}`),
          ),
      );
  }

  /** Copies the arguments and the result of a method, if the workload has it. */
  function isolate<Name extends keyof Workload>(name: Name): Workload[Name] {
    const member: unknown = workload[name];
    if (typeof member !== "function") return workload[name];
    const method = guard(name, member as (...args: unknown[]) => unknown);
    const isolated = (...args: unknown[]) => method(...copyData(args));
    return isolated as Workload[Name];
  }

  const generate = guard("generate", workload.generate);
  const followUp = workload.followUp && guard("followUp", workload.followUp);
  const { leakLoad } = workload;
  const members: Members = {
    // The number of parameters tells the simulation when to call `generate`.
    generate: usesClient(workload)
      ? (random, index, nodes, client) =>
        generate(random, index, [...nodes], client && copyClient(client))
      : (random, index, nodes) => generate(random, index, [...nodes]),
    followUp: followUp &&
      ((entry, client) => followUp(copyData(entry), copyClient(client))),
    request: isolate("request"),
    result: isolate("result"),
    timeoutMs: isolate("timeoutMs"),
    prepare: isolate("prepare"),
    probe: isolate("probe"),
    final: isolate("final"),
    latencies: isolate("latencies"),
    check: isolate("check"),
    checkStored: isolate("checkStored"),
    checkForHints: isolate("checkForHints"),
    replies: copyData(workload.replies),
    keepsClients: workload.keepsClients,
    repeatsFinal: workload.repeatsFinal,
    needsAllNodes: workload.needsAllNodes,
    dataKind: workload.dataKind,
    leakLoad: leakLoad && {
      ...copyData(leakLoad),
      createUpdate: guard(
        "leakLoad.createUpdate",
        (index) => leakLoad.createUpdate(index),
      ),
    },
  };
  return members as Workload; // a member that is `undefined` counts as absent
}

/**
 * Returns a function that copies a client. Each entry of a client's history is copied
 * only once, or a run would take quadratic time.
 */
function createClientCopier(): (client: WorkloadClient) => WorkloadClient {
  const entriesByClient = new Map<string, HistoryEntry[]>();
  return ({ id, node, history }) => {
    const entries = getOrInsert(entriesByClient, id, () => []);
    for (const entry of history.slice(entries.length)) {
      entries.push(copyData(entry));
    }
    return { id, node, history: [...entries] };
  };
}
