/**
 * Describes a known leak in Maelstrom's Go library: the callback of an RPC
 * stays forever if its reply is lost.
 */
import { EMBEDDED } from "../../util/embedded.ts";
import type { LeakyLibrary } from "../runtime.ts";

/** The patterns that recognize the leak, and the texts that explain its fix. */
export const leakyLibrary: LeakyLibrary = {
  language: "Go",
  // The linker keeps this symbol only if the program calls `RPC`.
  mark: "maelstrom/demo/go.(*Node).RPC",
  calls:
    /\/maelstrom\/demo\/go\.\(\*(?:Node|KV)\)\.((?:Sync)?RPC|Read\w*|Write|CompareAndSwap)$/,
  cause: (call = "RPC") =>
    `${call} of Maelstrom's Go library removes its callback only when the reply comes`,
  fix:
    "replace it with a helper that has its own table. A context's timeout doesn't remove the callback",
  details: [
    EMBEDDED["go/fix/fix.md"],
    "```go",
    EMBEDDED["go/fix/call.go"] + "```\n",
  ].join("\n"),
};
