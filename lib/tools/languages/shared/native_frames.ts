/** The frames of programs in C, C++ and Rust. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Frame } from "../runtime.ts";

/** Matches the paths of system libraries, of Rust's own, and of downloaded crates. */
export const LIBRARY =
  /^\/usr\/(include|lib(64)?)\/|\/include\/c\+\+\/|^\/rust(c|\/deps)\/|^library\/|\/(rustlib|registry\/src|git\/checkouts)\/|libsanitizer|compiler-rt|\.so(\.\d+)*$/;
/** Matches the functions of those libraries, for frames without a path. */
const STANDARD =
  /^(<?(std|core|alloc|tokio|lock_api|parking_lot\w*)::|__|pthread_|<null>|\?\?)/;
const MAX_OUTPUT_BYTES = 1 << 26;

export function nativeFrame(
  signature: string,
  file: string | undefined,
  line: string | undefined,
): Frame {
  const name = withoutTypes(signature);
  const isOwn = !STANDARD.test(name) && !LIBRARY.test(file ?? "");
  return { name, file, line: line ? Number(line) : undefined, isOwn };
}

/**
 * Looks up addresses with `addr2line`, which is installed with the linker.
 *
 * @returns The frames of each address, inlined ones first. It is empty if the tool is missing or fails.
 */
export async function framesAt(
  program: string,
  addresses: readonly number[],
): Promise<Map<number, Frame[]>> {
  const hex = [...new Set(addresses)].map((one) => one.toString(16));
  const { stdout } = await promisify(execFile)(
    "addr2line",
    [
      "--addresses",
      "--functions",
      "--inlines",
      "--demangle",
      "-e",
      program,
      ...hex,
    ],
    { maxBuffer: MAX_OUTPUT_BYTES },
  ).catch(() => ({ stdout: "" }));
  // Each address is followed by two lines for each frame: its function and its place.
  return new Map(
    stdout.split(/^0x/m).slice(1).map((part) => {
      const [address, ...lines] = part.trimEnd().split("\n");
      const frames = lines.flatMap((signature, i) => {
        if (i % 2 === 1) return [];
        const [, file, line] = /^(.+):([1-9]\d*)/.exec(lines[i + 1]!) ?? [];
        return nativeFrame(signature, file, line);
      });
      return [parseInt(address!, 16), frames];
    }),
  );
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
