import { existsSync } from "node:fs";
import process from "node:process";
import { assertEquals, assertThrows } from "@std/assert";
import {
  FileJournal,
  journalsIn,
} from "../../../lib/protocols/raft/file_journal.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const folder = temporaryFolder();

/** Runs a synchronous function while `process` describes another runtime. */
function pretending<T>(runtime: string, platform: string, fn: () => T): T {
  const real = Object.getOwnPropertyDescriptors(process);
  const fake = (value: unknown) => ({ value, configurable: true });
  Object.defineProperties(process, {
    versions: fake({ [runtime]: "1.0.0" }),
    platform: fake(platform),
  });
  try {
    return fn();
  } finally {
    for (const name of ["versions", "platform"]) {
      if (real[name]) Object.defineProperty(process, name, real[name]);
      else Reflect.deleteProperty(process, name);
    }
  }
}

test("Bun on Windows and macOS is refused with the reason, before any file is created", () => {
  const directory = `${folder}/refused`;
  const reasons = { win32: "can't lock a file", darwin: "power cut" };
  for (const [platform, reason] of Object.entries(reasons)) {
    pretending("bun", platform, () => {
      assertThrows(() => journalsIn(directory), Error, reason);
      assertThrows(() => new FileJournal(`${directory}/n1`), Error, reason);
    });
  }
  assertEquals(existsSync(directory), false);
});

test("Bun on Linux, and other runtimes everywhere, may keep journals", () => {
  const allowed = { linux: "bun", win32: "node", darwin: "deno" };
  for (const [platform, runtime] of Object.entries(allowed)) {
    const open = () => new FileJournal(`${folder}/n1`);
    assertEquals(pretending(runtime, platform, open).read(), []);
  }
});
