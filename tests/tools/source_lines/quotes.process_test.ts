import { assertEquals } from "@std/assert";
import { shortName } from "../../../lib/tools/diagnosis/words/place_words.ts";
import type { ObservedRun } from "../../../lib/tools/source_lines/observed_run.ts";
import { quoter } from "../../../lib/tools/source_lines/quoter.ts";
import { matchMessages } from "../../../lib/tools/source_lines/same_run.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { test } from "../../support/permissions.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";

test("quotes: `.await` is quoted with its call", () => {
  const file = Deno.makeTempFileSync();
  Deno.writeTextFileSync(
    file,
    `    let value = self
        .rpc(id, body)
        .await?;
    node.send(
        peer,
    )
    .await;
    done();`,
  );
  const quote = quoter(
    { processes: [] } as unknown as ObservedRun,
    openSourceFiles(),
  );
  assertEquals([3, 7, 8].map((line) => quote({ file, line })), [
    {
      file,
      line: 3,
      firstLine: 1,
      code: "let value = self.rpc(id, body).await?;",
    },
    { file, line: 7, firstLine: 4, code: "node.send(peer).await;" },
    { file, line: 8, code: "done();" },
  ] as unknown);
  Deno.removeSync(file);
});

Deno.test("quotes: a Rust function is named without modules, traits and closures", () => {
  const names = {
    "<a::Handler as b::Node>::process::{closure#0}": "Handler::process",
    "<a::Node<T> as b::Node<(), c::P>>::step::{{closure}}::{{closure}}":
      "Node::step",
    "<kafka::Log>::send::<alloc::string::String>": "Log::send",
    "counter::Server::add": "Server::add",
    "counter::main::{async_block#0}": "main",
  };
  assertEquals(
    Object.keys(names).map((name) => shortName({ name, file: "a.rs" })),
    Object.values(names),
  );
  assertEquals(shortName({ name: "a::f", file: "a.cpp" }), "a::f");
});

Deno.test("a repeat is the same run if only its ids differ", () => {
  const run = (body: object) =>
    ({
      messages: [{ src: "n0", line: JSON.stringify({ src: "n0", body }) }],
    }) as unknown as TestResult;
  const first = run({ msg_id: 5, in_reply_to: 6, value: 1 });
  assertEquals(
    matchMessages(first, run({ msg_id: 71, in_reply_to: 8, value: 1 })),
    [0],
  );
  assertEquals(
    matchMessages(first, run({ msg_id: 5, in_reply_to: 6, value: 2 })),
    undefined,
  );
});
