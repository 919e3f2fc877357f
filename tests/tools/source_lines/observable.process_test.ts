/** The programs and failures whose lines Gyre looks for, and what it records for them. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { go } from "../../../lib/tools/languages/go/go.ts";
import { c } from "../../../lib/tools/languages/c.ts";
import { jvm } from "../../../lib/tools/languages/jvm/jvm.ts";
import type { Coverage } from "../../../lib/tools/languages/runtime.ts";
import { RUNTIMES } from "../../../lib/tools/languages/runtimes.ts";
import { mentionsType } from "../../../lib/tools/source_lines/dispatch.ts";
import {
  type FailedRun,
  keepsProof,
} from "../../../lib/tools/source_lines/repeat.ts";
import { findLines } from "../../../lib/tools/source_lines/find_lines.ts";
import {
  lackOfObserver,
  listObservableRuntimes,
  showsNoObserver,
} from "../../../lib/tools/source_lines/observable.ts";
import type { Repeat } from "../../../lib/tools/source_lines/failed_repeat.ts";
import {
  folderWith,
  posixTest,
  sourceIn,
} from "../../support/languages/fakes.ts";

const PROGRAMS = {
  "python3": "\x7fELF",
  "in_rust": "\x7fELF RUST_BACKTRACE",
  "in_c": "\x7fELF",
  "unknown": "",
  "sh": "\x7fELF",
  "wrapper": "#!/bin/sh",
  "a.py": "#!/usr/bin/python3",
  "a.rb": "#!/usr/bin/ruby",
};

posixTest(
  "a program is observed in its own language, and a shell in all",
  () => {
    const folder = folderWith(PROGRAMS);
    const languagesOf = (name: string, source?: FailedRun["source"]) =>
      listObservableRuntimes(join(folder, name), source).map(({ name }) => name)
        .join();
    const all = RUNTIMES.filter(({ observer }) => observer).map(({ name }) =>
      name
    ).join();
    assertEquals(Object.keys(PROGRAMS).map((name) => languagesOf(name)), [
      "Python",
      "Rust",
      "",
      "",
      all,
      all,
      "Python",
      "",
    ]);
    assertEquals(languagesOf("sh", sourceIn(folder, go.compiler!)), "Go");
  },
);

posixTest(
  "a language without an observer has no lines, and Rust needs its source",
  async () => {
    const folder = folderWith(PROGRAMS);
    assertEquals(
      [
        await lackOfObserver(join(folder, "in_c"), undefined),
        await lackOfObserver(join(folder, "in_rust"), undefined),
        await lackOfObserver(
          join(folder, "in_c"),
          sourceIn(folder, go.compiler!),
        ),
      ],
      [{ kind: "language" }, { kind: "source" }, undefined],
    );
  },
);

posixTest(
  "a compiled program's wait for a lock needs the source",
  async () => {
    const failed = {
      first: { symptoms: { waitsForLock: true }, result: { rejections: [] } },
      options: {
        bin: join(folderWith({ in_go: "\x7fELF go:buildid" }), "in_go"),
      },
    } as unknown as FailedRun;
    const { lines } = await findLines(failed, new AbortController().signal);
    assertEquals(
      [lines.lack, lines.isRealTime],
      [{ kind: "source" }, undefined],
    );
  },
);

const JAVA: Coverage = {
  runtime: jvm.name,
  hasObserver: false,
  machine: "traced",
  detectsRaces: false,
  hasThreads: true,
  locks: "none-found",
};

posixTest(
  "a script that has started only Java gets no second run",
  async () => {
    const failed = {
      first: {
        symptoms: {},
        result: { rejections: [], coverage: [JAVA, JAVA] },
      },
      options: { bin: join(folderWith(PROGRAMS), "wrapper") },
    } as unknown as FailedRun;
    const { lines } = await findLines(failed, new AbortController().signal);
    assertEquals(lines.lack, { kind: "language" });
  },
);

Deno.test("a run rules out an observer only if it does so for each node", () => {
  const doubtful: (Coverage | undefined)[] = [
    undefined,
    { ...JAVA, hasObserver: true },
    { ...JAVA, hasObserver: undefined },
    { ...JAVA, runtime: undefined },
    { ...JAVA, runtime: c.name },
  ];
  for (const node of doubtful) {
    assertEquals(showsNoObserver({ coverage: [JAVA, node] }), false);
  }
  assertEquals(showsNoObserver({}), false);
});

Deno.test("a repeat must prove a cause only if the failed run does", () => {
  const withNotes = (...labels: string[]) =>
    ({ notes: labels.map((label) => ({ label })) }) as unknown as Repeat;
  const [proves, hints] = [withNotes("Hint", "Cause"), withNotes("Hint")];
  assertEquals(
    [
      keepsProof(proves, proves),
      keepsProof(proves, hints),
      keepsProof(hints, hints),
    ],
    [true, false, true],
  );
});

Deno.test("a type is recognized in any spelling, also with a word that marks a handler", () => {
  const names = [
    '"commit_offsets"',
    "commit-offsets",
    "handleCommitOffsets",
    "MsgTypeCommitOffsets",
    "commitOffsetsHandler",
    "commit_offsets_ok",
    "commit",
  ];
  assertEquals(names.filter((name) => !mentionsType(name, "commit_offsets")), [
    "commit_offsets_ok",
    "commit",
  ]);
});
