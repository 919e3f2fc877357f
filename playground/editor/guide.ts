/**
 * The guide at the top of the editor's documentation. It shows how to write a
 * node, and which requests a node must answer.
 */
import { EXCHANGES, formatAsCode } from "./exchanges.ts";

const NODE_SECTION = `<h1>Your node</h1>
<pre>export function setUp(node, { show }) {
  let count = 0;
  show(() => count + " echoes");

  node.on("echo", ({ body }) => {
    count++;
    return { echo: body.echo };
  });
}</pre>
<ul>
<li><code>setUp</code> runs when a node starts. Handlers know its id, <code>node.nodeId</code>, and those of all nodes, <code>node.nodeIds</code>. In <code>setUp</code>, both are empty, and the node can't send yet.</li>
<li><code>node.on</code> handles a type of request. The handler gets its <code>body</code>, and its sender as <code>src</code>. The result is the reply; Gyre adds its type.</li>
<li><code>show(fn)</code> displays the result of <code>fn</code> below the node: text, or an object with <code>text</code>, <code>role</code>, <code>term</code>, <code>alert</code> and <code>timers</code>.</li>
<li><code>throw new RpcError(20, "no such key")</code> replies with an error. Import <code>RpcError</code> from <code>@gyre/node</code>.</li>
</ul>`;

/** The workloads whose clients add numbers to a set. */
const SET_WORKLOADS = ["broadcast", "g-set"];
const SET_NOTE =
  "<p>It is normal that the numbers have gaps, and that the last ones are above 1,000,000 and come from extra clients.</p>";

const PEERS_SECTION = `<h2>Other nodes, and a store that all share</h2>
<pre>node.send("n1", { type: "news", value: 7 }); // no answer
node.every(500, () => { /* every 500 ms */ });
// Throws if no answer comes within 2 s.
const reply = await node.rpc("n1", { type: "ask" });

const kv = node.kv("seq-kv"); // or "lin-kv"
await kv.write("key", 1);
await kv.readOr("key", 0); // 0 if it doesn't exist
await kv.readOr("key", 0, { sync: true }); // not an old value
await kv.createIfNotExists("key", 0);
await kv.cas("key", 0, 1); // throws unless it is 0
await kv.update("key", (now = 0) => now + 1);</pre>`;

const CLOSING_NOTE =
  "<p>The rest is the documentation of nodes and stores. Its parts on processes and tests are for projects outside this page.</p>";

/**
 * Returns the guide as HTML. It starts with the requests of `workload`, and
 * ends with the requests of all other workloads.
 */
export function guideFor(workload: string): string {
  const others = Object.keys(EXCHANGES).filter((name) => name !== workload);
  return [
    "<h1>Requests to answer</h1>",
    `<details open>${describeRequests(workload)}</details>`,
    SET_WORKLOADS.includes(workload) ? SET_NOTE : "",
    NODE_SECTION,
    PEERS_SECTION,
    "<h2>Other workloads</h2>",
    ...others.map((name) => `<details>${describeRequests(name)}</details>`),
    CLOSING_NOTE,
  ].join("");
}

function describeRequests(workload: string): string {
  const items = (EXCHANGES[workload] ?? []).map(({ request, reply, task }) => {
    const term = `<dt><code>${formatAsCode(request)}</code></dt>`;
    const answer = `Reply: <code>${formatAsCode(reply)}</code>`;
    return `<div>${term}<dd>${task} ${answer}</dd></div>`;
  });
  return `<summary>${workload}</summary><dl>${items.join("")}</dl>`;
}
