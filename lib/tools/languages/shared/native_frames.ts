/**
 * Creates the stack frames of programs in C, C++ and Rust, and tells the user's
 * frames from those of libraries.
 */
import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import { anyOf } from "../../util/any_of.ts";
import type { Frame } from "../runtime.ts";

/** Matches the paths of the system's headers and libraries, and of the headers of C++. */
const SYSTEM_PATH = /^\/usr\/(include|lib(64)?)\/|\/include\/c\+\+\//;
/** Matches the paths under which Rust's own libraries were compiled. */
const RUST_BUILD_PATH = /^\/(rustc|rust\/deps|cargo\/registry)\/|^library\//;
/** Matches the paths of the sources that rustup and Cargo have downloaded. */
const INSTALLED_RUST_PATH = /\/(rustlib|registry\/src|git\/checkouts)\//;
/** Matches the paths of the sanitizers of GCC and Clang. */
const SANITIZER_PATH = /libsanitizer|compiler-rt/;
/** Matches a shared library, such as "libc.so.6". */
const SHARED_OBJECT = /\.so(\.\d+)*$/;
/** Matches the paths of system libraries, of Rust's own, and of downloaded crates. */
export const LIBRARY: RegExp = anyOf([
  SYSTEM_PATH,
  RUST_BUILD_PATH,
  INSTALLED_RUST_PATH,
  SANITIZER_PATH,
  SHARED_OBJECT,
]);
/** Matches the functions of those libraries, for frames without a path. */
const STANDARD =
  /^(<?(std|core|alloc|tokio|lock_api|parking_lot\w*)::|__|pthread_|<null>|\?\?)/;
/** A place in the output of `addr2line`. An unknown one is "??:0" or "??:?". */
const PLACE = /^(.+):([1-9]\d*)/;
const ADDR2LINE_FLAGS = [
  "--addresses",
  "--functions",
  "--inlines",
  "--demangle",
];
const MAX_OUTPUT_BYTES = 1 << 26;

/** Creates a frame from the texts that a tool has printed for it. */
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
 * @returns The frames of each address, inlined ones first. The map is empty if
 * the tool is missing or fails.
 */
export async function framesAt(
  program: string,
  addresses: readonly number[],
): Promise<Map<number, Frame[]>> {
  const hex = [...new Set(addresses)].map((address) => address.toString(16));
  // Frames only add detail to a report, so no failure of the tool may end it.
  const { stdout } = await promisify(execFile)(
    "addr2line",
    [...ADDR2LINE_FLAGS, "-e", program, ...hex],
    { env: process.env, maxBuffer: MAX_OUTPUT_BYTES },
  ).catch(() => ({ stdout: "" }));
  return parseAddr2line(stdout);
}

/**
 * Parses the output of `addr2line`. Each address is followed by two lines for each
 * frame: its function and its place.
 */
export function parseAddr2line(output: string): Map<number, Frame[]> {
  const framesByAddress = new Map<number, Frame[]>();
  for (const block of output.split(/^0x/m).slice(1)) {
    const [address = "", ...lines] = block.trimEnd().split("\n");
    const signatures = lines.filter((_, i) => i % 2 === 0);
    const frames = signatures.map((signature, i) => {
      const [, file, line] = PLACE.exec(lines[2 * i + 1] ?? "") ?? [];
      return nativeFrame(signature, file, line);
    });
    framesByAddress.set(parseInt(address, 16), frames);
  }
  return framesByAddress;
}

/** Removes the types from a signature of C++, so that "int Node::get<int>(int) const" becomes "Node::get". */
function withoutTypes(signature: string): string {
  const innermostBrackets = /\b(?<!operator)(<[^<>]*>|\([^()]*\))/g;
  const shorter = signature.replace(innermostBrackets, "");
  if (shorter !== signature) return withoutTypes(shorter);
  // The parameters of `operator()` follow its own parentheses.
  const suffix = /(?<=\(\))\(.*| const$/;
  const resultType = /^[\w:*& ]*(?<!operator) /;
  return signature.replace(suffix, "").replace(resultType, "");
}
