import { existsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assert, assertEquals } from "@std/assert";
import { reopenRun } from "../../../../lib/tools/report/secrets/private_files.ts";
import { createStore } from "../../../../lib/tools/report/store/store.ts";
import { folderWith, posixTest } from "../../../support/languages/fakes.ts";

const modeOf = (...path: string[]) => statSync(join(...path)).mode & 0o777;

posixTest(
  "other users can't read a log with a secret, neither during the run nor after it",
  () => {
    const env = { KEY: "sesame" };
    const { directory } = createStore("echo", folderWith(), env);
    const logs = join(directory, "node-logs");
    writeFileSync(join(logs, "n0.log"), "open sesame");
    writeFileSync(join(logs, "n1.log"), "open");
    const usual = modeOf(logs, "n1.log");
    assertEquals(modeOf(directory), 0o700);
    reopenRun(directory, env);
    assertEquals(
      [modeOf(directory), modeOf(logs, "n0.log"), modeOf(logs, "n1.log")],
      [modeOf(logs), 0o600, usual],
    );
  },
);

posixTest(
  "a short value doesn't close a run, and a run without variables has no env.json",
  () => {
    const { directory } = createStore("echo", folderWith(), { DEBUG: "1" });
    assertEquals(modeOf(directory), modeOf(directory, "node-logs"));
    const plain = createStore("echo", folderWith());
    assert(!existsSync(join(plain.directory, "env.json")));
  },
);
