/**
 * Gyre's support for C and C++. A native program in an unknown language is
 * treated like a C program.
 */
import type { BlindSpot, Coverage, Frame, Runtime } from "./runtime.ts";
import { atLocks } from "./shared/blind_spots.ts";
import { ANY_NEWLINE } from "./shared/line_breaks.ts";
import { mutexSites } from "./shared/machine_code.ts";
import { LIBRARY, nativeFrame } from "./shared/native_frames.ts";

/**
 * A frame of ThreadSanitizer, such as "    #0 add(int) /src/node.cc:12:3 (node+0x4a1)".
 * Without debug information, "<null>" takes the place of the file and the line.
 */
const FRAME =
  /^\s+#\d+ (.+?) (?:(\/.+?|\S+?):(\d+)(?::\d+)?|\S+) \((.+?)\+0x\w+\)/;

const DATA_RACES: BlindSpot = {
  kind: "data-races",
  bugs: "data races",
  step: "build with -g -fsanitize=thread",
};

/** The runtime for C and C++. It accepts any ELF file. */
export const c: Runtime = {
  name: "C and C++",
  sources: {
    endings: ["c", "cc", "cpp", "h", "hpp"],
    isCompiled: true,
    lineBreak: ANY_NEWLINE,
  },
  recognizes: ({ has }) => has("\x7fELF"),
  blindSpots,
  races: {
    heading: "WARNING: ThreadSanitizer: data race",
    framesOf: parseRaceFrames,
    forLines: "build with -g",
  },
  lockSites: (elf) => mutexSites(elf),
};

/** Returns the kinds of bugs that a search could not have found. */
function blindSpots(search: Coverage): BlindSpot[] {
  const mayHideRaces = search.hasThreads && !search.detectsRaces;
  return mayHideRaces ? [DATA_RACES, ...atLocks(search)] : atLocks(search);
}

/** Parses the frames in a report of ThreadSanitizer. */
function parseRaceFrames(lines: readonly string[]): Frame[] {
  return lines.flatMap((text) => {
    const [, signature, file, line, module] = FRAME.exec(text) ?? [];
    if (signature === undefined || module === undefined) return [];
    const frame = nativeFrame(signature, file, line);
    return { ...frame, isOwn: frame.isOwn && !LIBRARY.test(module) };
  });
}
