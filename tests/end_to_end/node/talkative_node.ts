/** A node for console.process_test.ts that calls every `console` method; with `--run` also during set-up. */
import { Node } from "../../../lib/mod.ts";
import { run, serve } from "../../../lib/core/stdio/mod.ts";

const mine: unknown[] = [];
if (Deno.args.includes("--own")) console.info = (text) => mine.push(text);

function talk() {
  console.clear();
  console.log("log %s", "formatted", { a: 1 });
  console.info("info");
  console.debug("debug");
  console.dir({ dir: 1 });
  console.dirxml("dirxml");
  console.table([{ table: 1 }]);
  console.group("group");
  console.groupEnd();
  console.groupCollapsed("group collapsed");
  console.groupEnd();
  console.count("count");
  console.count("count");
  console.countReset("count");
  console.count("count");
  console.time("time");
  console.timeLog("time", "more");
  console.timeEnd("time");
  console.timeEnd("time");
  console.warn("warn");
  console.error("error");
  return { mine };
}

async function runTalkative(): Promise<number> {
  const load = () => {
    console.log("loading");
    return (node: Node) => {
      console.log("setting up");
      node.on("talk", talk);
    };
  };
  return await run({ talkative: { does: "talks", load } }, { args: [] });
}

async function serveTalkative(): Promise<number> {
  const node = new Node();
  node.on("talk", talk);
  return await serve(node);
}

const code = Deno.args.includes("--run")
  ? await runTalkative()
  : await serveTalkative();
console.log('"served"'); // read as JSON, as messages are
Deno.exit(code);
