/** The requests that a timeline needs for its calls to services. */
import { assertEquals } from "@std/assert";
import { findServedRequests } from "../../../lib/tools/diagnosis/served_requests.ts";
import { Run, upTo } from "../../support/explain/scripted_run.ts";

const request = (run: Run, key: number, node = "n0") =>
  run.ask("c1", node, { type: "send", key, msg: 99 });
const call = (run: Run, key = "lock", node = "n0") =>
  run.ask(node, "lin-kv", { type: "cas", key });
const addedTo = (run: Run, ...shown: { m: number }[]) =>
  findServedRequests(new Set(shown.map(({ m }) => m)), run.table());

Deno.test("served requests: a call brings the open requests of its node", () => {
  const run = new Run();
  run.reply(request(run, 1));
  const [first, second] = [request(run, 1), request(run, 2)];
  request(run, 3, "n1");
  const cas = call(run);
  request(run, 4);
  assertEquals(addedTo(run, cas), [first.m, second.m]);
  assertEquals(addedTo(run, cas, first), [second.m]);
});

Deno.test("served requests: a key rules out the requests that lack it, if another has it", () => {
  const run = new Run();
  const [first, second] = [request(run, 1), request(run, 2)];
  assertEquals(addedTo(run, call(run, "log 2")), [second.m]);
  assertEquals(addedTo(run, call(run, "log 3")), [first.m, second.m]);
});

Deno.test("served requests: a call to a peer, or of a type that a timer sends, brings none", () => {
  const run = new Run();
  call(run);
  request(run, 1);
  assertEquals(addedTo(run, call(run), run.ask("n0", "n1")), []);
});

Deno.test("served requests: a call that may serve many requests brings none", () => {
  const run = new Run();
  for (const key of upTo(20)) request(run, key);
  assertEquals(addedTo(run, call(run)), []);
});

Deno.test("served requests: once a timeline is full, only a call without any request brings more", () => {
  const run = new Run();
  const requests = upTo(9).map((key) => request(run, key));
  const calls = upTo(9).map((key) => call(run, `log ${key}`));
  const shown = request(run, 1, "n1");
  request(run, 2, "n1");
  assertEquals(
    addedTo(run, ...calls, shown, call(run, "lock", "n1")),
    requests.map(({ m }) => m),
  );
});
