/** The kinds of all that Gyre claims about a run: its notes, the labels of its messages, and its marked source lines. */
import type {
  AnyCause,
  Remedy,
} from "../../../testing/explain/detectors/cause.ts";
import type { Label } from "../../../testing/explain/pointers.ts";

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
  | "thread-error"
  | "logged-error"
  | "unreleased-lock"
  | "waits"
  | "runs"
  | "handles"
  | "sent"
  | "frequent"
  | "never-ran"
  | "caller"
  | "growth";

/** The notes that no rule for messages makes. */
type NoteKind =
  | "library-warning"
  | "lost-inputs"
  | "never-sent"
  | "never-answered"
  | "null-reads"
  | "mutual-wait"
  | "stacks"
  | "stuck"
  | "repeat-error"
  | "known-error"
  | "lock-both"
  | "pitfall"
  | "usage"
  | "output"
  | "strict-check"
  | "final-read"
  | "exit"
  | "held-back"
  | "slowed-loop"
  | "replication"
  | "leaky-library";

/** The limits of a verdict or of its lines. */
type CaveatKind =
  | "unchecked"
  | "innocent-waits"
  | "no-lines"
  | "no-counts"
  | "error-replies"
  | "missing-replies"
  | "inflated"
  | "no-split"
  | "old-build"
  | "substitute"
  | "lag"
  | "unofficial"
  | "search";
