/**
 * Describes a known leak in the crate `maelstrom-node`: a call stays in the
 * crate's table forever if its reply is lost.
 */
import { EMBEDDED } from "../../util/embedded.ts";
import type { LeakyLibrary } from "../runtime.ts";

/** The patterns that recognize the leak, and the texts that explain its fix. */
export const leakyLibrary: LeakyLibrary = {
  language: "Rust",
  // The crate's panics name this file, and the linker keeps them only if the program makes calls.
  mark: "maelstrom-node-0.1.6/src/rpc.rs",
  calls: /^maelstrom::(?:.*::)?(\w+)$/,
  cause(call) {
    const cause =
      "the crate maelstrom-node removes a call from its table only when the reply comes";
    return call === "call_async" ? `${cause}, even one of call_async` : cause;
  },
  fix:
    "replace its calls with a helper that has its own table. A context's timeout doesn't remove the call",
  details: [
    EMBEDDED["rust/fix/fix.md"],
    "```rust",
    EMBEDDED["rust/fix/calls.rs"] + "```\n",
  ].join("\n"),
};
