/** C#, and the other languages of .NET. */
import type { Crash, Runtime, Variables, VirtualRun } from "./runtime.ts";
import { betweenThreads } from "./shared/blind_spots.ts";
import { findExceptions } from "./shared/stacks.ts";

/** Only the user's frames have a place, as libraries come without debug information. */
const PLACE = /^\s+at .*?\) in (.+):line (\d+)$/;

export const dotnet: Runtime = {
  name: ".NET",
  recognizes: ({ name, has }) => name === "dotnet" || has("hostfxr_main"),
  blindSpots: (search) => betweenThreads(search, "n++"),
  scripts: {
    files: /\.dll$/,
    interpreter: ["dotnet"],
    forMaelstrom: "the program of the same name beside it",
  },
  variables,
  errors: { find: (log) => findExceptions(log, (_, below) => placesIn(below)) },
};

function variables(env: Variables, virtual?: VirtualRun): Variables {
  if (virtual === undefined) return env;
  // With diagnostics, the runtime would wait for a debugger on a named pipe.
  const defaults: Record<string, string> = { DOTNET_EnableDiagnostics: "0" };
  // The size of the youngest generation is in hexadecimal: 4 MiB.
  if (virtual.collectsEarly) defaults["DOTNET_GCgen0size"] = "400000";
  return { ...defaults, ...env };
}

function placesIn(stack: readonly string[]): Crash["places"] {
  return stack.flatMap((text) => {
    const [, file, line] = PLACE.exec(text) ?? [];
    return file ? { text: `${file}:${line}`, isOwn: true } : [];
  });
}
