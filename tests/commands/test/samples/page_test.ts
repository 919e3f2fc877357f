/** The end of an input or an output that has no code fence. */
import { assertEquals } from "@std/assert";
import { linesIn } from "../../../../lib/commands/test/samples/lines.ts";
import { samplesOnPage } from "../../../../lib/commands/test/samples/page.ts";

Deno.test("samples: a blank line ends a block before prose, but not before more JSON", () => {
  const page = [
    "Input",
    '{"type":"init"}',
    "",
    '{"type":"echo"}',
    "Expected Output",
    '{"type":"init_ok"}',
    "",
    '{"type":"echo_ok"}',
    "",
    "The node answers both requests.",
  ];
  const [sample] = samplesOnPage(linesIn(page.join("\n"), "task"));
  assertEquals(sample?.input, ['{"type":"init"}', '{"type":"echo"}']);
  assertEquals(sample?.expected, ['{"type":"init_ok"}', '{"type":"echo_ok"}']);
});
