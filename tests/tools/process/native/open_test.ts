/** Loading the tracer, and the reasons why that can fail. */
import { match } from "node:assert/strict";
import { assertEquals, assertThrows } from "@std/assert";
import { loadGlibc } from "../../../../lib/tools/process/native/glibc.ts";
import { errno, libc } from "../../../../lib/tools/process/native/libc.ts";
import {
  findLackOfHost,
  tryTracer,
} from "../../../../lib/tools/process/native/open.ts";
import { replaced } from "../../../support/replaced.ts";
import { Kernel } from "../../../support/process/fake_kernel.ts";

Deno.test("native programs need Deno on Linux for x86-64", () => {
  const lack = (change = {}) =>
    findLackOfHost({
      env: {},
      platform: "linux",
      arch: "x64",
      versions: { deno: "2" },
      ...change,
    });
  assertEquals(lack(), undefined);
  assertEquals(lack({ env: { GYRE_NATIVE: "off" } }), {
    reason: "GYRE_NATIVE=off forbids native programs in virtual time",
    step: "unset that variable",
  });
  assertEquals(lack({ arch: "arm64" }), {
    reason: "virtual time can't run native programs on linux arm64",
    step: "use Linux on x86-64, for example in CI",
  });
  match(lack({ platform: "darwin" })!.reason, /on darwin x64$/);
  const { reason, step } = lack({ versions: {} })!;
  assertEquals(reason, "virtual time needs Deno for native programs");
  match(step, /^replace npx gyre with npx -y deno run -A .*gyre\.js/);
});

Deno.test("native programs need FFI, glibc, and a kernel that allows tracing", () => {
  const lack = (error?: Error, refused?: string) =>
    tryTracer({
      loadGlibc() {
        if (error) throw error;
      },
      findRefusedCall: () => refused,
    });
  assertEquals(lack(), undefined);
  assertEquals(lack(new Deno.errors.NotCapable("ffi")), {
    reason: "virtual time needs more permissions for native programs",
    step: "run Deno with -A",
  });
  assertEquals(lack(new Error("no symbol")), {
    reason: "virtual time needs glibc 2.29 or later for native programs",
    step: "use a system that has it, such as Debian 11",
  });
  assertEquals(lack(undefined, "ptrace"), {
    reason:
      "this system refuses ptrace, which virtual time needs for native programs",
    step:
      "in Docker, add --cap-add SYS_PTRACE --security-opt seccomp=unconfined",
  });
});

Deno.test("glibc is loaded with the declarations of C", () => {
  using _restores = new Kernel();
  const declared: string[] = [];
  const fakeFfi = {
    dlopen(library: string, signatures: Record<string, Deno.ForeignFunction>) {
      for (
        const [key, { name = key, parameters, result }] of Object.entries(
          signatures,
        )
      ) {
        declared.push(`${library}: ${result} ${name}(${parameters})`);
      }
      return { symbols: { __errno_location: () => 4n } };
    },
    UnsafePointer: {
      of: (bytes: Uint8Array) => bytes.length,
      value: BigInt,
      create: (at: bigint) => at || null,
    },
    UnsafePointerView: {
      getArrayBuffer: (at: bigint, size: number) =>
        Int32Array.of(Number(at) + size).buffer,
    },
  };
  using _ = replaced<object>(Deno, fakeFfi);
  loadGlibc();
  assertEquals([errno(), libc.addressOf(new Uint8Array(3))], [8, 3]);
  assertThrows(() => libc.memoryAt(0n, 1), Error, "address 0");
  assertEquals(
    declared.filter((line) => /ptrace|syscall|mmap/.test(line)),
    [
      "libc.so.6: i32 ptrace(i32,i32,i64,i64)",
      "libc.so.6: i32 ptrace(i32,i32,i64,buffer)",
      "libc.so.6: i32 syscall(i64,i32,i32,i32)",
      "libc.so.6: i32 syscall(i64,i32,buffer)",
      "libc.so.6: i32 syscall(i64,i32,i32,i32,buffer)",
      "libc.so.6: i32 syscall(i64,i32,buffer,i64)",
      "libc.so.6: i64 mmap(i64,i64,i32,i32,i32,i64)",
    ],
  );
});
