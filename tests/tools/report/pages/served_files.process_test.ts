/** The secrets in the files that `gyre serve` sends. */
import { Buffer } from "node:buffer";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { compressRecording } from "../../../../lib/tools/report/pages/recording.ts";
import { quoted } from "../../../../lib/tools/util/shell.ts";
import { folderWith, posixTest } from "../../../support/languages/fakes.ts";
import { recordingIn, served } from "../../../support/report/served.ts";

const ENV = {
  "run/env.json": '{"KEY":"sesame","MS":"100000","ON":"partition"}',
};

posixTest(
  "the server neither sends nor lists env.json and tables, under any name",
  () => {
    const table = "tables/20261226T043953.123Z.txt";
    const store = folderWith({
      "run/env.json": '{"N":"1"}',
      "upper/ENV.JSON": "{}",
      [table]: "N=1",
    });
    symlinkSync("env.json", join(store, "run/link"));
    for (
      const path of [
        "run/env.json",
        "run/%65nv.json",
        "run/link",
        "upper/ENV.JSON",
        table,
      ]
    ) {
      assertEquals(served(store, `/${path}`).status, 404, path);
    }
    assert(!served(store, "/run").body.includes("env.json"));
  },
);

posixTest(
  "served JSON stays valid, and keeps the numbers that only contain a secret's digits",
  () => {
    const line = (key: string, ms: string) =>
      `{"result":{"key":"${key}","ms":${ms},"t":68.10000000000002}}\n`;
    const store = folderWith({
      ...ENV,
      "run/history.jsonl": line("s\\u0065same", "100000").repeat(2) +
        '{"cut":"sesame',
    });
    assertEquals(
      served(store, "/run/history.jsonl").body,
      line("[hidden]", '"[hidden]"').repeat(2) + '{"cut":"[hidden]',
    );
  },
);

posixTest(
  "a node's files lose their secrets, also in their names, and other bytes stay",
  () => {
    const store = folderWith({
      ...ENV,
      "run/node-files/sesame": "open sesame",
      "run/node-files/a.json": '{"sesame":100000,"kind":"sesame"}',
      "run/node-files/a.html": '<a href="sesame">',
    });
    const bytes = Buffer.from([0xff, 0, 0xc3]);
    writeFileSync(join(store, "run/node-files/data"), bytes);
    assertEquals(served(store, "/run/node-files/sesame").body, "open [hidden]");
    assertEquals(
      served(store, "/run/node-files/a.json").body,
      '{"[hidden]":"[hidden]","kind":"[hidden]"}',
    );
    assertStringIncludes(
      served(store, "/run/node-files/a.html").body,
      '<a href="[hidden]">',
    );
    assertEquals(served(store, "/run/node-files/data").bytes, bytes);
    assert(!served(store, "/run/node-files").body.includes("sesame"));
  },
);

posixTest(
  "a served report loses the secrets in its text and its player, but keeps its styles and faults",
  () => {
    const recording = (text: string) => ({
      messages: [{
        sentUs: 100000,
        dest: "n1",
        line: JSON.stringify({ text }),
      }],
      logs: [{ text }],
      faults: [{ kind: "partition" }],
    });
    const page = (text: string) =>
      `${text}<style>.sesame{}</style><p>${text}</p><script type="text/plain" id="recording">`;
    const data = compressRecording(recording("sesame"));
    const store = folderWith({
      ...ENV,
      "run/index.html": `${page("sesame")}${data}</script>`,
    });
    const { body } = served(store, "/run");
    assertEquals(body.slice(0, page("[hidden]").length), page("[hidden]"));
    assertEquals(JSON.parse(recordingIn(body)), recording("[hidden]"));
  },
);

posixTest(
  "an older run's values are hidden even if its results are damaged or missing",
  () => {
    const header = (value: string) =>
      `{"e":"run","program":{"env":{"N":"${value}"}}}\n{"N":"1"}\n`;
    const results = (word: string) =>
      `{\n  "command": ${JSON.stringify(`gyre test --env ${word}`)},\n  "te`;
    const store = folderWith({
      "damaged/results.json": results('KEY=a"$"b'),
      "missing/messages.jsonl": header("1"),
    });
    assertEquals(
      served(store, "/damaged/results.json").body,
      results(quoted("KEY=[hidden]")),
    );
    assertEquals(
      served(store, "/missing/messages.jsonl").body,
      header("[hidden]"),
    );
  },
);

posixTest(
  "an older run's value is hidden if a timeline has wrapped it around a source line's name",
  () => {
    const results = (start: string, end: string) => {
      const rows = [`  n0 → n1  key ${start}  node.py:14`, `           ${end}`];
      return `{\n  "text": ${JSON.stringify(rows)}\n}\n`;
    };
    const store = folderWith({
      ...ENV,
      "run/results.json": results("ses", "ame"),
    });
    assertEquals(
      served(store, "/run/results.json").body,
      results("[hidden]", "[hidden]"),
    );
  },
);

posixTest(
  "the player of an early version is served without its secrets",
  () => {
    const recording = (echo: string) => ({
      trace: [JSON.stringify({ e: "send", body: { echo } })],
      faults: [{ kind: "partition" }],
    });
    const data = compressRecording(recording("sesame"));
    const store = folderWith({
      ...ENV,
      "run/index.html":
        `<script type="text/plain" id="recording">${data}</script>`,
    });
    assertEquals(
      JSON.parse(recordingIn(served(store, "/run").body)),
      recording("[hidden]"),
    );
  },
);
