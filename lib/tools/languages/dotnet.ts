/** C#, and the other languages of .NET. */
import type { Runtime } from "./runtime.ts";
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
  variables: (env, virtual) => ({
    // It would wait for a debugger, on a named pipe.
    ...virtual && { DOTNET_EnableDiagnostics: "0" },
    ...virtual?.collectsEarly && { DOTNET_GCgen0size: "400000" },
    ...env,
  }),
  errors: {
    find: (log) =>
      findExceptions(log, (_, below) =>
        below.flatMap((text) => {
          const [, file, line] = PLACE.exec(text) ?? [];
          return file ? { text: `${file}:${line}`, isOwn: true } : [];
        })),
  },
};
