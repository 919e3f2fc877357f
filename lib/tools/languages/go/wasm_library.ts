/** Adapts Go's standard library for WebAssembly, so that a program behaves as its native build does. */
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join, sep } from "node:path";
import { EMBEDDED } from "../../util/embedded.ts";
import { workFolder } from "../shared/cache.ts";
import { textOf } from "../shared/folders.ts";
import { BuildFailure } from "../shared/toolchain.ts";

/**
 * The statements to insert at the start of functions, by file and function
 * name. They go on the function's first line, so that all line numbers stay the
 * same.
 */
const STATEMENTS: Readonly<Record<string, Record<string, string>>> = {
  "syscall/syscall_wasip1.go": { Getpid: "return int(gyreGetpid())" },
  "syscall/env_unix.go": {
    Getenv: "gyreLoad(key, Setenv)",
    Setenv: "gyreLoaded[key] = true",
    Unsetenv: "gyreLoaded[key] = true",
  },
  "os/executable.go": { Executable: 'return "/" + Args[0], nil' },
  // Report four CPUs, as in native virtual time. A pool with a single worker
  // may block itself.
  "runtime/debug.go": { NumCPU: "return 4" },
  // Go polls stdin only when no goroutine can run, so a loop that yields must also sleep.
  "runtime/proc.go": {
    Gosched:
      "if isSweepDone() { if gyreYields++; gyreYields > 100 { gyreSleep(gyreYields * 1e4) } }",
  },
  "runtime/lock_wasip1.go": {
    beforeIdle: "gyreYields = 0",
    // signal.Notify and the profiler wait here, usually forever.
    notetsleepg:
      "if ns < 0 { Gosched(); for pause := int64(1e6); n.key == 0; pause *= 2 { gyreSleep(pause) } }",
  },
  // Generators of ids ask for the machine's addresses.
  "net/interface_stub.go": {
    interfaceTable:
      'return []Interface{{Index: 1, MTU: 1500, Name: "eth0", HardwareAddr: HardwareAddr{2, 0, 0, 0, 0, 1}, Flags: FlagUp}}, nil',
    interfaceAddrTable:
      "return []Addr{&IPNet{IP: IPv4(10, 0, 0, 1), Mask: CIDRMask(8, 32)}}, nil",
  },
  "net/dial.go": { DialContext: "syscall.GyreDial(address)" },
};

/** The files to add to the standard library, by their paths. */
const NEW_FILES: Readonly<Record<string, string>> = {
  "syscall/gyre.go": EMBEDDED["go/host/host.go"],
  "runtime/gyre.go": `package runtime
var gyreYields int64
//go:yeswritebarrierrec
func gyreSleep(ns int64) { timeSleep(ns) }`,
};

/** Functions that compile for WebAssembly, but don't work there. */
const MISSING: readonly string[] = [
  "os.StartProcess",
  "os.Pipe",
  "os.Environ",
  "os.Symlink",
  "os.Chtimes",
  "os.Chown",
  "syscall.Dup",
  "syscall.Dup2",
  "syscall.Kill",
];

/**
 * Returns a GOROOT whose files an overlay may replace. Go forbids overlays in
 * the module cache, where it keeps downloaded toolchains. For such a toolchain,
 * this creates a link outside the cache.
 */
export function replaceableRoot(root: string, moduleCache: string): string {
  if (!root.startsWith(join(moduleCache, sep))) return root;
  const link = join(workFolder("go", root), "root");
  try {
    symlinkSync(root, link, "junction");
  } catch (error) {
    if (!existsSync(link)) throw error;
  }
  return link;
}

/**
 * Returns the new texts of the library's files, by their paths.
 *
 * @throws {BuildFailure} This version of Go has other functions.
 */
export function libraryFiles(root: string): Map<string, string> {
  const pathOf = (file: string) => join(root, "src", file);
  const files = new Map(
    Object.entries(NEW_FILES).map(([file, text]) => [pathOf(file), text]),
  );
  for (const [file, statements] of Object.entries(STATEMENTS)) {
    let text = textOf(pathOf(file));
    for (const [name, statement] of Object.entries(statements)) {
      const start = RegExp(`^func (\\(.*?\\) )?${name}\\(.*\\{$`, "m");
      if (!start.test(text)) {
        throw new BuildFailure(
          "go",
          `this version of Go has no ${name} in ${file}`,
        );
      }
      text = text.replace(start, `$& ${statement};`);
    }
    files.set(pathOf(file), text);
  }
  return files;
}

/**
 * Returns the name of a function that a built program may call, although it
 * doesn't work in WebAssembly. The linker drops the names of unused functions.
 */
export function missingFunction(path: string): string | undefined {
  const text = readFileSync(path, "latin1");
  return MISSING.find((name) => text.includes(`\0${name}\0`));
}
