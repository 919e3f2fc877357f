/** Gyre's support for C# and the other languages of .NET. */
import type { Crash, Runtime, Variables, VirtualRun } from "./runtime.ts";
import { betweenThreads } from "./shared/blind_spots.ts";
import { changedCollectionFix } from "./shared/changed_collection.ts";
import { findExceptions } from "./shared/stacks.ts";

/**
 * Captures the file and the line in a frame such as "   at Node.Run() in
 * /src/Node.cs:line 12". Only the user's frames have both, because libraries
 * come without debug information.
 */
const PLACE = /^\s+at .*?\) in (.+):line (\d+)$/;

/** The runtime for .NET. */
export const dotnet: Runtime = {
  name: ".NET",
  sources: {
    endings: ["cs", "fs"],
    isCompiled: true,
    lineBreak: /\r\n|[\r\n\u0085\u2028\u2029]/,
  },
  recognizes: ({ name, has }) => name === "dotnet" || has("hostfxr_main"),
  blindSpots: (search) => betweenThreads(search, "n++"),
  scripts: {
    files: /\.dll$/,
    interpreter: ["dotnet"],
    forMaelstrom: "the program of the same name beside it",
  },
  variables,
  errors: { find: (log) => findExceptions(log, (_, below) => placesIn(below)) },
  advice: {
    knownErrors: [{
      error: /InvalidOperationException: Collection was modified/,
      fix: changedCollectionFix("items.ToList()"),
    }],
  },
};

/**
 * Adds the variables that .NET needs in virtual time. The user's own values
 * win.
 */
function variables(env: Variables, virtual?: VirtualRun): Variables {
  if (virtual === undefined) return env;
  // With diagnostics, the runtime would wait for a debugger on a named pipe.
  const defaults: Record<string, string> = { DOTNET_EnableDiagnostics: "0" };
  // A small youngest generation triggers collections early. The value is 4 MiB,
  // in hexadecimal.
  if (virtual.collectsEarly) defaults["DOTNET_GCgen0size"] = "400000";
  return { ...defaults, ...env };
}

function placesIn(stack: readonly string[]): Crash["places"] {
  return stack.flatMap((text) => {
    const [, file, line] = PLACE.exec(text) ?? [];
    return file ? { text: `${file}:${line}`, isOwn: true } : [];
  });
}
