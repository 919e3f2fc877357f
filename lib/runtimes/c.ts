/** C and C++. Any other native program is treated like them. */
import type { Frame, Runtime } from "./runtime.ts";
import { atLocks } from "./shared/blind_spots.ts";
import { mutexSites } from "./shared/machine_code.ts";

const FRAME =
  /^\s+#\d+ (.+?) (?:(\/.+?|\S+?):(\d+)(?::\d+)?|\S+) \((.+?)\+0x\w+\)/;
const LIBRARY =
  /^\/usr\/(include|lib(64)?)\/|\/include\/c\+\+\/|^\/rustc\/|libsanitizer|compiler-rt|\.so(\.\d+)*$/;
const STANDARD = /^(std::|__|<null>)/;

export const c: Runtime = {
  name: "C and C++",
  recognizes: ({ has }) => has("\x7fELF"),
  blindSpots: (search) => [
    ...search.hasThreads && !search.detectsRaces
      ? [{ bugs: "data races", step: "build with -g -fsanitize=thread" }]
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
    const name = withoutTypes(signature);
    const isOwn = !STANDARD.test(name) && !LIBRARY.test(file ?? "") &&
      !LIBRARY.test(module!);
    return { name, file, line: line ? Number(line) : undefined, isOwn };
  });
}

/** Removes the types of the result, of templates and of parameters from a function of C++. */
function withoutTypes(signature: string): string {
  const shorter = signature.replace(
    /\b(?<!operator)(<[^<>]*>|\([^()]*\))/g,
    "",
  );
  if (shorter !== signature) return withoutTypes(shorter);
  return signature.replace(/(?<=\(\))\(.*| const$/, "")
    .replace(/^[\w:*& ]*(?<!operator) /, "");
}
