import { assert, assertEquals } from "@std/assert";
import { findUselessReply } from "../../../../lib/testing/causes/detectors/useless_reply.ts";
import { type Handler, timeOut } from "../../../support/explain/timeout.ts";
import {
  errorBody,
  LOST,
  present,
  Run,
  tell,
} from "../../../support/explain/scripted_run.ts";

const describe = (handle: Handler) => tell(findUselessReply(timeOut(handle)));
const REPLY = { type: "read_ok", in_reply_to: 1 };
const SLOW = 'n0 replied to "read" only after 990 ms';

Deno.test("a late reply is slow, unless it is an error, is lost, or a fault delayed it", () => {
  const subject = timeOut((run, request) => run.at(1000).reply(request));
  assertEquals(present(findUselessReply(subject), subject), {
    words: SLOW,
    marks: ["reply: n0>c1 read_ok"],
    blame: {},
  });
  assert(!describe((run, request) => run.reply(request, errorBody(11))));
  assert(!describe((run, request) => run.reply(request, {}, LOST)));
  assert(
    !describe((
      run,
      request,
    ) => {
      run.fault("pause", "n0");
      run.wait(5).reply(request);
    }),
  );
});

Deno.test("a reply was buffered if it came within 400 ms after its node's input was closed", () => {
  const after = (event: object) =>
    describe((run, request) => {
      run.at(1000).event({ e: "eof", node: "n0", ...event });
      run.reply(request);
    });
  for (const t of [601, 1000]) {
    assertEquals(
      after({ t }),
      'n0 printed its reply to "read" only when its input was closed',
    );
  }
  for (
    const event of [{ t: 600 }, { t: 1001 }, { node: "n1" }, { e: "exit" }]
  ) assertEquals(after(event), SLOW);
});

Deno.test("a message to the client has a wrong id, unless it belongs to another request", () => {
  assertEquals(
    describe((run) => {
      run.ask("n0", "n1");
      run.send("n0", "c1");
    }),
    `n0's reply to "read" has no 'in_reply_to', but the request's 'msg_id' is 1`,
  );
  assertEquals(
    describe((run) => run.send("n0", "c1", { in_reply_to: "1" })),
    `n0's reply to "read" has the 'in_reply_to' "1", but the request's 'msg_id' is 1`,
  );
  assert(
    !describe((run) => {
      run.ask("c1", "n0");
      run.send("n0", "c1");
    }),
  );
  const run = new Run();
  const earlier = run.ask("c1", "n0");
  assert(!findUselessReply(timeOut(() => run.reply(earlier), run)));
});

Deno.test("a correct body is misaddressed if it goes to the node, or to the client of the set-up", () => {
  const send = (src: string, dest: string, change = {}) =>
    describe((run) => run.send(src, dest, { ...REPLY, ...change }));
  assertEquals(
    send("c1", "n0"),
    "n0's reply to c1 has the 'src' c1 and the 'dest' n0",
  );
  assert(send("n0", "n0"));
  assert(send("n0", "c0"));
  assertEquals(
    [send("n0", "n1"), send("n1", "n0"), send("c1", "n1"), send("n1", "c1")]
      .filter(Boolean),
    [],
  );
  assert(!send("n0", "n0", { in_reply_to: 2 }));
  assert(!send("n0", "n0", { type: "add_ok" }));
});

Deno.test("the node's unfinished line needs a line break if it looks like a message", () => {
  const print = (text: string, change = {}) =>
    describe((run) =>
      run.event({ e: "unfinished", node: "n0", text, ...change })
    );
  assertEquals(print("{}"), "n0 printed no line break after {} [end-line]");
  assertEquals(print("hi"), "n0 printed no line break after hi");
  assert(!print("{}", { node: "n1" }));
  assert(!print("{}", { e: "exit" }));
});
