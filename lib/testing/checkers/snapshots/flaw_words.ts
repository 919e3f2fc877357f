/** Describes a flaw of `save` or `restore`, with the facts that prove it. */
import { plural } from "../../../util/plural.ts";
import {
  describeResults,
  describeValue,
  RULE_OF_RESTORE,
} from "../replicas/divergence.ts";
import type { Difference } from "./experiment.ts";
import type { Doubt, Flaw, Restoration } from "./trial.ts";

const RULE_OF_ROUND_TRIP =
  "'save' must return the whole state as JSON, and 'restore' must rebuild all of it, with the same types";

/** Starts with the method at fault, or with both if either may be. */
export function describeFlaw(flaw: Flaw): string {
  switch (flaw.kind) {
    case "save-fails":
      return `'save' fails after ${firstCommands(flaw)}: ${flaw.error}`;
    case "save-changes": {
      const change = describeChange(flaw.difference, "that call");
      return `'save' changes the state. Gyre called it after ${
        firstCommands(flaw)
      }. ${change}`;
    }
    case "restore-fails":
      return `'restore' fails: ${flaw.error}. ${
        describeRestoration(flaw.restoration)
      }`;
    case "restore-keeps":
      return `'restore' keeps old state. ${
        describeEffect(flaw)
      }. ${RULE_OF_RESTORE}`;
    case "round-trip":
      return `'save' or 'restore' loses state. ${
        describeEffect(flaw)
      }. ${RULE_OF_ROUND_TRIP}`;
  }
}

/** Describes a change of the saved state that has changed no result. */
export function describeDoubt(doubt: Doubt): string {
  return `a snapshot changes what 'save' returns. ${
    describeEffect(doubt)
  }. No result differed, so this may be harmless, like a label or a cache. ${RULE_OF_ROUND_TRIP}`;
}

function firstCommands({ commandCount }: { commandCount: number }): string {
  return commandCount === 1
    ? "the run's first command"
    : `the run's first ${commandCount} commands`;
}

function describeEffect({ restoration, difference }: Doubt): string {
  const change = describeChange(difference, "the snapshot");
  return `${describeRestoration(restoration)}. ${change}`;
}

function describeRestoration(restoration: Restoration): string {
  const { state, appliedCount } = restoration;
  const machine = appliedCount === 0
    ? "a new machine"
    : `a machine that had applied ${plural(appliedCount, "command")}`;
  return `Gyre took the snapshot ${describeValue(state)} after ${
    firstCommands(restoration)
  }, and restored it on ${machine}`;
}

/** Compares a call's results with and without `cause`. */
function describeChange(
  { call, expected, actual, isInOrder }: Difference,
  cause: string,
): string {
  const { subject, outcomes: [after, without] } = describeResults(
    call,
    [actual, expected],
    isInOrder,
  );
  const change = `Then ${subject} ${after}; without ${cause}, it ${without}`;
  return isInOrder
    ? `${change}. The workload's check rejects the new order`
    : change;
}
