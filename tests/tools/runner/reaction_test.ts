/** Questions to a single node. */
import { assertEquals } from "@std/assert";
import { detectExerciseRole } from "../../../lib/tools/runner/exercise_role.ts";
import {
  hasSucceeded,
  LoneNode,
  type Reaction,
} from "../../../lib/tools/runner/reaction.ts";
import {
  fakeMachine,
  type FakeProgram,
} from "../../support/runner/fake_machine.ts";
import { optionsOf } from "../../support/runner/records.ts";

const NEVER = new Promise<never>(() => {});

async function react(
  program: FakeProgram,
  { lingers = false, signal = new AbortController().signal } = {},
) {
  const steps: string[] = [];
  const machine = {
    ...fakeMachine(program),
    close: () => steps.push("closed"),
  };
  const question = { request: { type: "echo" }, timeoutMs: 500, lingers };
  const reaction = await new LoneNode(optionsOf("1"), machine).react(
    question,
    signal,
    () => steps.push("started"),
  );
  assertEquals(steps, ["started", "closed"]);
  return { ...reaction, ms: machine.time.nowUs() / 1000 };
}

Deno.test("a reaction has the reply, the log and the messages to services, but none from before the request", async () => {
  const reaction = await react((node) => {
    node.options.onLog!("starting");
    return async () => {
      await node.call("lin-kv", { type: "read", key: 1 });
      node.sleep(29).then(() => node.options.onLog!("replied"));
      return {};
    };
  });
  assertEquals<unknown>(reaction, {
    exitCode: undefined,
    type: "echo",
    reply: { type: "echo_ok", in_reply_to: 1 },
    hasExited: false,
    lines: ["replied"],
    sent: new Set(["read"]),
    ms: 63,
  });
  assertEquals(hasSucceeded(reaction), true);
});

Deno.test("a reaction keeps 200 lines of the log, and a rejected line", async () => {
  const { lines, reply, ms } = await react((node) => () => {
    for (let i = 0; i < 300; i++) node.options.onLog!("a");
    node.options.onLine("text");
    return {};
  });
  assertEquals(
    [lines.length, lines.at(-1), reply, ms],
    [201, "text", undefined, 561],
  );
});

Deno.test("a question that lingers watches the log until its timeout", async () => {
  const logsLate: FakeProgram = (node) => () => {
    node.sleep(400).then(() => node.options.onLog!("late"));
    return {};
  };
  assertEquals((await react(logsLate)).lines, []);
  assertEquals((await react(logsLate, { lingers: true })).lines, ["late"]);
});

Deno.test("a node that fails init gets no request", async () => {
  const reaction = await react((node) => {
    node.print = () => {};
    return () => ({});
  });
  assertEquals([reaction.type, reaction.ms], ["init", 10_030]);
});

Deno.test("an exit or an interruption ends the wait for a reply", async () => {
  const exited = await react(
    (node) => () => (node.exit(3), NEVER),
  );
  assertEquals([exited.hasExited, exited.exitCode, exited.ms], [true, 3, 62]);
  const controller = new AbortController();
  const aborted = await react(
    () => () => (controller.abort(), NEVER),
    controller,
  );
  assertEquals([aborted.hasExited, aborted.ms], [false, 62]);
});

function roleOf(
  answer: (type: string) => object | undefined,
  sendsFor?: string,
) {
  return detectExerciseRole(({ type }) => {
    const fields = answer(type);
    const reply = fields && { type: `${type}_ok`, ...fields };
    const sent = new Set(type === sendsFor ? ["read"] : []);
    return Promise.resolve<Reaction>({
      type,
      reply,
      sent,
      hasExited: false,
      lines: [],
    });
  });
}

Deno.test("a program solves the exercise if it counts, and doesn't just acknowledge every type", async () => {
  assertEquals(await roleOf(() => undefined), "none");
  assertEquals(await roleOf(() => ({ count: 0 })), "none");
  assertEquals(
    await roleOf((type) => type === "pending_count" ? { count: 0 } : {}),
    "only",
  );
  assertEquals(
    await roleOf((type) => type === "pending_count" ? {} : undefined),
    "only",
  );
});

Deno.test("data, an error of a store or a message to a service shows another workload", async () => {
  const roleWith = (other: string, fields?: object, sendsFor?: string) =>
    roleOf(
      (type) => ({ pending_count: { count: 0 }, [other]: fields })[type],
      sendsFor,
    );
  const replies = [
    ["generate", "id"],
    ["read", "messages"],
    ["read", "value"],
    ["send", "offset"],
    ["txn", "txn"],
  ] as const;
  for (const [type, field] of replies) {
    assertEquals(await roleWith(type, { [field]: 0 }), "also");
  }
  assertEquals(await roleWith("read", { code: 20 }), "also");
  assertEquals(await roleWith("read", { code: 11 }), "also");
  assertEquals(await roleWith("read", { code: 10 }), "only");
  assertEquals(await roleWith("read", undefined, "send"), "also");
});
