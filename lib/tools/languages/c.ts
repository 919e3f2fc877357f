/** C and C++. Any other native program is treated like them. */
import type { Frame, Runtime } from "./runtime.ts";
import { atLocks } from "./shared/blind_spots.ts";
import { mutexSites } from "./shared/machine_code.ts";
import { LIBRARY, nativeFrame } from "./shared/native_frames.ts";

const FRAME =
  /^\s+#\d+ (.+?) (?:(\/.+?|\S+?):(\d+)(?::\d+)?|\S+) \((.+?)\+0x\w+\)/;

export const c: Runtime = {
  name: "C and C++",
  recognizes: ({ has }) => has("\x7fELF"),
  blindSpots: (search) => [
    ...search.hasThreads && !search.detectsRaces
      ? [{
        kind: "data-races" as const,
        bugs: "data races",
        step: "build with -g -fsanitize=thread",
      }]
      : [],
    ...atLocks(search),
  ],
  races: {
    heading: "WARNING: ThreadSanitizer: data race",
    framesOf,
    forLines: "build with -g",
  },
  lockSites: (elf) => mutexSites(elf),
};

function framesOf(lines: readonly string[]): Frame[] {
  return lines.flatMap((text) => {
    const [, signature, file, line, module] = FRAME.exec(text) ?? [];
    if (signature === undefined) return [];
    const frame = nativeFrame(signature, file, line);
    return { ...frame, isOwn: frame.isOwn && !LIBRARY.test(module!) };
  });
}
