/**
 * Names each kind of claim that Gyre makes about a run. A claim is a note below
 * the verdict, the label of a message, or a marked source line.
 */
import type {
  AnyCause,
  Remedy,
} from "../../../testing/causes/detectors/cause.ts";
import type { Label } from "../../../testing/causes/pointers.ts";

/** The kind of any claim. */
export type ClaimKind =
  | AnyCause["kind"]
  | Remedy["kind"]
  | Label["kind"]
  | PlaceKind
  | NoteKind
  | CaveatKind;

/** The events at a marked source line. */
export type PlaceKind =
  | "thread-switch"
  | "data-race"
  | "held-lock"
  | "crash"
  | "exit-call"
  | "no-catch"
  | "thread-error"
  | "logged-error"
  | "unreleased-lock"
  | "nested-lock"
  | "waits"
  | "runs"
  | "handles"
  | "sent"
  | "frequent"
  | "callback-call"
  | "never-ran"
  | "caller"
  | "growth";

/** The notes that don't come from a rule about the run's messages. */
type NoteKind =
  | "library-warning"
  | "lost-inputs"
  | "deliveries"
  | "refused-calls"
  | "lock-cycle"
  | "never-sent"
  | "never-answered"
  | "null-reads"
  | "beyond-maelstrom"
  | "mutual-wait"
  | "stacks"
  | "stuck"
  | "repeat-error"
  | "unhandled-rejection"
  | "known-error"
  | "lock-both"
  | "pitfall"
  | "needless-wait"
  | "usage"
  | "output"
  | "strict-check"
  | "final-read"
  | "exit"
  | "held-back"
  | "slowed-loop"
  | "unlogged-call"
  | "surplus-call"
  | "replication"
  | "leaky-library";

/** The notes on what a verdict or its source lines can't show. */
type CaveatKind =
  | "unchecked"
  | "innocent-waits"
  | "no-lines"
  | "no-counts"
  | "error-replies"
  | "missing-replies"
  | "slow-replies"
  | "inflated"
  | "no-split"
  | "old-build"
  | "substitute"
  | "lag"
  | "unofficial"
  | "search";
