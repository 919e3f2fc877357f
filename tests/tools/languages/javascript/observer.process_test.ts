/** The observer, inside a program that uses Gyre's library. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { observer } from "../../../../lib/tools/languages/javascript/observer.ts";
import { translate } from "../../../../lib/tools/languages/javascript/report.ts";
import { outcome } from "../../../support/outcome.ts";
import { folderWith, posixTest } from "../../../support/languages/fakes.ts";

const LIBRARY = import.meta.resolve("../../../../lib/core/node/node.ts");
const INIT = { type: "init", msg_id: 1, node_id: "n1", node_ids: ["n1", "n2"] };

/** Returns the lines of `node.js` behind each message that it has sent, by the message's type. */
async function observe(...statements: string[]) {
  const source = [
    `import "./gyre_observer/main.cjs";`,
    `import { Node } from "${LIBRARY}";`,
    `const node = new Node();`,
    `node.connect({ send() {} });`,
    `node.receive('${JSON.stringify({ src: "c0", dest: "n1", body: INIT })}');`,
    ...statements,
    `process.emit("SIGQUIT"); // asks for the report`,
  ];
  const folder = folderWith({ "node.js": source.join("\n") });
  const program = { bin: "node.js", args: [], source: undefined };
  observer.install!(folder, program);
  const { stderr } = await outcome(
    [Deno.execPath(), "run", "-A", "--no-config", "node.js"],
    { cwd: folder, env: { GYRE_REPORTS: folder } },
  );
  const file = [...Deno.readDirSync(folder)]
    .find(({ name }) => /^\d+\.json$/.test(name));
  if (!file) throw new Error(`There is no report: ${stderr}`);
  const raw = JSON.parse(Deno.readTextFileSync(join(folder, file.name)));
  const { writes, stacks } = translate(raw);
  return Object.fromEntries(writes.map(([stack, text]) => [
    JSON.parse(text).body.type,
    stacks[stack]!.filter(({ file }) => file!.endsWith("node.js"))
      .map(({ line }) => source[line! - 1]),
  ]));
}

posixTest(
  "each message of Gyre's library gets the line that has sent it",
  async () => {
    const senders = {
      tell: `node.send("n2", { type: "tell" });`,
      ask: `node.rpc("n2", { type: "ask" }).catch(() => {});`,
      write: `node.kv("lin-kv").write("key", 1).catch(() => {});`,
    };
    const { init_ok: _, ...observed } = await observe(
      ...Object.values(senders),
    );
    assertEquals(observed, {
      tell: [senders.tell],
      ask: [senders.ask],
      write: [senders.write],
    });
  },
);
