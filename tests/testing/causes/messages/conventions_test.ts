import { assertEquals } from "@std/assert";
import { findAcknowledgementTypes } from "../../../../lib/testing/causes/messages/conventions.ts";
import {
  type Delivery,
  LOST,
  play,
  Run,
  type Script,
  upTo,
} from "../../../support/explain/scripted_run.ts";

/** Returns the types that acknowledge, in a run that starts with a "tell" from n0 to n1. */
function findAcknowledgements(script: Script, delivery?: Delivery): string[] {
  const run = new Run();
  run.send("n0", "n1", {}, delivery);
  script(run);
  return [...findAcknowledgementTypes(run.table().internal)];
}

const acknowledge = (run: Run, node = "n1") =>
  run.send(node, "n0", { type: "got" });

Deno.test("an acknowledgement leaves within 100 ms after its prompt has arrived", () => {
  const sentAt = (ms: number) =>
    findAcknowledgements((run) => acknowledge(run.at(ms)), { travelMs: 1 });
  assertEquals([0, 1, 101, 102].map(sentAt), [[], ["got"], ["got"], []]);
  assertEquals(findAcknowledgements(acknowledge), ["got"]);
});

Deno.test("each acknowledgement needs a prompt of its own, from its receiver", () => {
  for (const node of ["n1", "n2"]) {
    assertEquals(
      findAcknowledgements((run) => {
        acknowledge(run);
        acknowledge(run, node);
      }),
      [],
    );
  }
});

Deno.test("neither a reply nor a request to a service prompts an acknowledgement", () => {
  assertEquals(
    findAcknowledgements((
      run,
    ) => {
      run.send("n0", "n2", { type: "a_ok" });
      acknowledge(run, "n2");
    }),
    [],
  );
  assertEquals(
    findAcknowledgements((
      run,
    ) => {
      run.send("n0", "lin-kv");
      acknowledge(run, "lin-kv");
    }),
    [],
  );
});

function countRequests(script: Script): number {
  const table = play(script).table();
  return table.messages.filter((message) => table.isRequest(message)).length;
}

Deno.test("the id 0 asks for no reply if a node repeats it, and never uses another", () => {
  const zero = (run: Run, src: string) => run.send(src, "n9", { msg_id: 0 });
  assertEquals(
    countRequests((run) => {
      zero(run, "n0");
      zero(run, "n1");
    }),
    2,
  );
  assertEquals(
    countRequests((run) => {
      zero(run, "n0");
      run.ask("n0", "n9");
    }),
    2,
  );
  assertEquals(
    countRequests((run) => {
      zero(run, "n0");
      zero(run, "n0");
      zero(run, "c1");
    }),
    1,
  );
});

Deno.test("a reply makes 0 an id, unless the request has a zero in both id fields", () => {
  const callTwice = (body: object) =>
    countRequests((run) => upTo(2).forEach(() => run.call("n0", "n1", body)));
  assertEquals(callTwice({ msg_id: 0 }), 2);
  assertEquals(callTwice({ msg_id: 0, in_reply_to: 0 }), 0);
});

Deno.test("an id that may be unset doesn't make a message the reply to a lost one", () => {
  const isLinked = (type: string, delivery: Delivery) => {
    const run = new Run();
    run.send("n0", "n1", { msg_id: 0, in_reply_to: 0 }, delivery);
    run.send("n1", "n0", { type, msg_id: 0, in_reply_to: 0 });
    return run.table().internal[1]!.request !== undefined;
  };
  assertEquals(isLinked("state", {}), true);
  assertEquals(isLinked("state", LOST), false);
  // This type is certainly a reply, perhaps to an earlier copy.
  assertEquals(isLinked("tell_ok", LOST), true);
});
