/** Rust. */
import type { Runtime } from "../runtime.ts";
import { atLocks } from "../shared/blind_spots.ts";
import { textOf } from "../shared/folders.ts";
import { mutexSites } from "../shared/machine_code.ts";
import { LIBRARY } from "../shared/native_frames.ts";
import { compiler } from "./build.ts";
import { leakyLibrary } from "./leaky_library.ts";
import { observer } from "./observer.ts";
import { FOREIGN } from "./stacks.ts";
import { pathsOf } from "./symbols.ts";

/** The locks of the standard library and of `parking_lot`, and the semaphore in those of Tokio. */
const LOCK =
  /(Mutex|RwLock)\$LT\$\S*\$GT\$(4lock|4read|5write)17h|_(5Mutex|6RwLock)\w*E(4lock|4read|5write)|batch_semaphore.*Acquire.*4poll/;
const LIBRARY_CRATE = /^(std|core|alloc|tokio|parking_lot(_core)?)(::|$)/;
/** The modules whose locks are their own. The user's code may be inlined in any other, such as Tokio's tasks. */
const OWN_LOCKS =
  /^(std|core|alloc)(::\w+)*?::(sync|stdio|panic)|^parking_lot(_core)?::|^tokio::(?!(.*::)?task)/;
const PANIC = /^thread '.*panicked at/;
const PANIC_PLACE = /panicked at (.+\.rs):(\d+):\d+:$/;
/** The id differs in each run, so equal errors would look different. */
const THREAD_ID = / \(\d+\)(?= panicked at)/;

export const rust: Runtime = {
  name: "Rust",
  recognizes: ({ has }) => has("/rustc/") || has("RUST_BACKTRACE"),
  // Safe Rust has no data races.
  blindSpots: (search) => [
    ...atLocks(search),
    ...search.hasThreads
      ? [{
        bugs: "races between atomic operations",
        step: "look for a load followed by a store, in place of fetch_add",
      }]
      : [],
  ],
  compiler,
  sourcesOf(path) {
    const stem = path.replace(/\.(exe|wasm)$/, "");
    // Cargo writes a rule for Make beside each program.
    const words = textOf(`${stem}.d`).match(/(\\ |\S)+/g) ?? [];
    return [
      `${stem}.rs`,
      ...words.slice(1).map((one) => one.replaceAll("\\ ", " ")),
    ];
  },
  errors: {
    // Later panics mostly follow from the first, through a poisoned lock or a join.
    find(log) {
      const at = log.findIndex((line) => PANIC.test(line));
      if (at === -1) return [];
      // The first line has the place, and the next one the message.
      const lines = log.slice(at, at + (log[at]!.endsWith(":") ? 2 : 1));
      const text = lines.join(" ").trim().replace(THREAD_ID, "");
      const [, file, line] = PANIC_PLACE.exec(log[at]!) ?? [];
      const isOwn = !LIBRARY.test(file!) && !FOREIGN.test(`/${file}`);
      const places = file ? [{ file, line: Number(line), isOwn }] : [];
      return [{ at, text, places }];
    },
    stackLine: /^(\d+: |stack backtrace:|note: )/,
    inThread: PANIC,
  },
  lockSites: (elf) => mutexSites(elf, LOCK, hasOwnLocks),
  probe: {
    leakyLibrary,
    condition:
      "unless they are linked statically, or have their own #[global_allocator]",
  },
  observer,
  advice: { launcher: "cargo run" },
};

/** Whether a function belongs to a library, and contains none of the user's code. */
export function hasOwnLocks(symbol: string): boolean {
  const [path, trait] = pathsOf(symbol);
  return OWN_LOCKS.test(path) && (!trait || LIBRARY_CRATE.test(trait));
}
