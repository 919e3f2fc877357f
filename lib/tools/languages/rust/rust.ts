/**
 * Gyre's support for Rust: building, reading panics, and finding locks in the
 * machine code.
 */
import { anyOf } from "../../util/any_of.ts";
import type { BlindSpot, Crash, Runtime } from "../runtime.ts";
import { atLocks } from "../shared/blind_spots.ts";
import { textOf } from "../shared/folders.ts";
import { mutexSites } from "../shared/machine_code.ts";
import { LIBRARY } from "../shared/native_frames.ts";
import { compiler } from "./build.ts";
import { leakyLibrary } from "./leaky_library.ts";
import { observer } from "./observer.ts";
import { FOREIGN } from "./stacks.ts";
import { pathsOf } from "./symbols.ts";

/** Matches the methods that lock a `Mutex` or an `RwLock`, in the legacy mangling. */
const LEGACY_LOCK = /(Mutex|RwLock)\$LT\$\S*\$GT\$(4lock|4read|5write)17h/;
/** Matches the same methods in the v0 mangling. */
const V0_LOCK = /_(5Mutex|6RwLock)\w*E(4lock|4read|5write)/;
/** Matches the method that polls for a permit of Tokio's semaphore. */
const TOKIO_SEMAPHORE = /batch_semaphore.*Acquire.*4poll/;
/**
 * Matches the mangled symbols of the locks in the standard library and
 * `parking_lot`, and of the semaphore inside Tokio's locks.
 */
const LOCK = anyOf([LEGACY_LOCK, V0_LOCK, TOKIO_SEMAPHORE]);
const LIBRARY_CRATE = /^(std|core|alloc|tokio|parking_lot(_core)?)(::|$)/;
/** Matches the standard modules for synchronization, stdio and panics. */
const PURE_STANDARD_MODULE = /^(std|core|alloc)(::\w+)*?::(sync|stdio|panic)/;
/** Matches all modules of `parking_lot`. */
const PARKING_LOT_MODULE = /^parking_lot(_core)?::/;
/** Matches the modules of Tokio, except for those of tasks. */
const PURE_TOKIO_MODULE = /^tokio::(?!(.*::)?task)/;
/**
 * Matches the library modules that contain none of the user's code. The user's
 * code may be inlined in any other module, such as Tokio's tasks.
 */
const PURE_LIBRARY_MODULE = anyOf([
  PURE_STANDARD_MODULE,
  PARKING_LOT_MODULE,
  PURE_TOKIO_MODULE,
]);
/** A word of a Make rule, in which a backslash escapes a space. */
const MAKE_WORD = /(\\ |\S)+/g;
const PANIC = /^thread '.*panicked at/;
/** The end of a heading such as "thread 'main' panicked at src/main.rs:3:5:". */
const PANIC_PLACE = /panicked at (.+\.rs):(\d+):\d+:$/;
/**
 * Matches the thread's id in a panic. It differs in each run, so equal errors
 * would look different.
 */
const THREAD_ID = / \(\d+\)(?= panicked at)/;

const ATOMIC_RACES: BlindSpot = {
  bugs: "races between atomic operations",
  step: "look for a load followed by a store, in place of fetch_add",
};

/** The runtime for Rust. */
export const rust: Runtime = {
  name: "Rust",
  sources: { endings: ["rs"], isCompiled: true },
  recognizes: ({ has }) => has("/rustc/") || has("RUST_BACKTRACE"),
  // Safe Rust has no data races.
  blindSpots: (search) =>
    search.hasThreads ? [...atLocks(search), ATOMIC_RACES] : [],
  compiler,
  sourcesOf,
  errors: {
    find: findPanic,
    stackLine: /^(\d+: |stack backtrace:|note: )/,
    inThread: PANIC,
  },
  lockSites: (elf) => mutexSites(elf, { lock: LOCK, isLibrary: hasOwnLocks }),
  probe: {
    leakyLibrary,
    condition:
      "unless they are linked statically, or have their own #[global_allocator]",
  },
  observer,
  advice: { launcher: "cargo run" },
};

/**
 * Returns the source files of a built program. Cargo lists them in a Make rule
 * beside the program. A program from plain `rustc` is named after its file.
 */
function sourcesOf(path: string): string[] {
  const stem = path.replace(/\.(exe|wasm)$/, "");
  const [_target, ...words] = textOf(`${stem}.d`).match(MAKE_WORD) ?? [];
  return [`${stem}.rs`, ...words.map((word) => word.replaceAll("\\ ", " "))];
}

/** Finds the first panic. Later ones mostly follow from it, through a poisoned lock or a join. */
function findPanic(log: readonly string[]): Crash[] {
  const at = log.findIndex((line) => PANIC.test(line));
  const heading = log[at];
  if (heading === undefined) return [];
  // Since Rust 1.73, the heading ends with the place, and the message has its own line.
  const lines = log.slice(at, at + (heading.endsWith(":") ? 2 : 1));
  const text = lines.join(" ").trim().replace(THREAD_ID, "");
  const [, file, line] = PANIC_PLACE.exec(heading) ?? [];
  if (file === undefined) return [{ at, text, places: [] }];
  const isOwn = !LIBRARY.test(file) && !FOREIGN.test(`/${file}`);
  return [{ at, text, places: [{ file, line: Number(line), isOwn }] }];
}

/** Whether a function belongs to a library, and contains none of the user's code. */
export function hasOwnLocks(symbol: string): boolean {
  const [path, trait] = pathsOf(symbol);
  return PURE_LIBRARY_MODULE.test(path) &&
    (!trait || LIBRARY_CRATE.test(trait));
}
