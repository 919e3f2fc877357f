/** A report has no part of a secret, wherever a node prints it in a long text. */
import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";
import { assert, assertStringIncludes } from "@std/assert";
import { startInvocation } from "../../../../lib/tools/report/invocation.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";
import { test } from "../../../support/permissions.ts";
import type { FakeNode, Fields } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { reportOf } from "../../../support/report/reports.ts";

/** No other text of a report has one of its letters. */
const SECRET = "ЖЗИЙЛПФ";
const NEVER = new Promise<Fields>(() => {});

/** The ways in which a text can leave a node. */
const OUTLETS: Record<string, (text: string, node: FakeNode) => Fields> = {
  "a field of a reply": (echo) => ({ echo }),
  "an item of a list": (text) => ({ echo: [{ [text]: text }] }),
  "the text of an error": (text) => ({ type: "error", code: 13, text }),
  "the type of a reply": (type) => ({ type }),
  "a line that is no message": (
    text,
    node,
  ) => (node.options.onLine(text), NEVER),
  "a crash": (text, node) => (node.crash(`Error: ${text}`), NEVER),
};

async function reportAbout(text: string, outlet: typeof OUTLETS[string]) {
  const invocation = startInvocation("gyre", undefined, {
    env: [["KEY", SECRET]],
  });
  const { result, options, ...summary } = await testProgram(
    "1 --time-limit 0.1",
    (node) => () => outlet(text, node),
  );
  const logs = new TimedLogs([{ atMs: 1, node: "n0", text: `error: ${text}` }]);
  const page = await reportOf(
    { result, options, summary },
    { invocation, logs },
  );
  const [, recording = ""] = /id="recording">([^<]*)/.exec(page) ?? [];
  return page + (recording && gunzipSync(Buffer.from(recording, "base64")));
}

for (const [name, outlet] of Object.entries(OUTLETS)) {
  test(`a report has no part of a secret in ${name}`, async () => {
    // Each cut falls at each position of some copy, in one of these texts.
    for (let shift = 0; shift <= SECRET.length; shift++) {
      const copies = `${SECRET}-`.repeat(300);
      const text = "a".repeat(shift) + copies + "b".repeat(shift);
      const report = await reportAbout(text, outlet);
      assertStringIncludes(report, "[hidden]");
      const leak = RegExp(`.{0,60}[${SECRET}].{0,20}`).exec(report);
      assert(leak === null, leak?.[0]);
    }
  });
}
