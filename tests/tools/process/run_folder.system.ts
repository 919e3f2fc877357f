/** The temporary folder of each run. Needs Python and Java. */
import { assert, assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { readdirSync } from "node:fs";
import { GYRE } from "../../support/gyre.ts";
import { Project } from "../../support/source_project.ts";

/** Keeps a set in a file that is named after its parent, and notes the file's size at each start. */
const NODE = `#!/usr/bin/python3 -S
import json, os, sys
assert os.path.samefile(".", os.environ["TMPDIR"])
journal = open(f"{os.environ['TMPDIR']}/set-{os.getppid()}", "a+", buffering=1)
print(journal.tell(), file=open(sys.path[0] + "/starts", "a"), flush=True)
for line in sys.stdin:
    message = json.loads(line); body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    while body["type"] == os.environ.get("HANGS_AT"): pass
    if body["type"] == "add": print(body["element"], file=journal)
    if body["type"] == "read": journal.seek(0); reply["value"] = list(map(int, journal))
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)`;
const SET = "-w g-set --bin set.py --node-count 1 --seed 1";
const TEST = `test ${SET} --time-limit 1 --rate 20 --recovery-time 0`;

function setProject(): Project {
  return new Project({ "set.py": NODE, "tmp/mine": "" });
}

/** Leaves out the cache that Deno keeps there for a compiled binary. */
function filesIn(folder: string): string[] {
  return readdirSync(folder).filter((name) =>
    !name.startsWith("deno-compile-")
  );
}

/** Runs a command that must pass, and leave no files. Returns the sizes at the node's starts. */
async function sizesIn(project: Project, line: string): Promise<number[]> {
  project.write({ starts: "" });
  const TMPDIR = `${project.folder}/tmp`;
  const { code, stdout, stderr } = await project.gyre(line, { TMPDIR });
  assertEquals(code, 0, stdout + stderr);
  assertEquals(filesIn(TMPDIR), ["mine"]);
  return project.read("starts").trim().split("\n").map(parseFloat);
}

Deno.test("run folder: each run starts with an empty one, which is removed", async () => {
  using project = setProject();
  for (
    const line of [
      `sim ${SET} --seeds 3`,
      `${TEST} --test-count 2`,
      "replay n0",
    ]
  ) {
    assertEquals(new Set(await sizesIn(project, line)), new Set([0]), line);
  }
});

Deno.test("run folder: a restarted node finds its files, and a seed repeats", async () => {
  using project = setProject();
  const history = async () => {
    const sizes = await sizesIn(
      project,
      `test ${SET} --virtual-time --time-limit 8 --nemesis kill --nemesis-interval 2`,
    );
    assert(sizes[0] === 0 && sizes.at(-1)! > 0, String(sizes));
    return project.read("store/latest/history.jsonl");
  };
  assertEquals(await history(), await history());
});

Deno.test("run folder: a test in real time also works if none can be created", async () => {
  using project = setProject();
  const { code, stdout, stderr } = await project.gyre(
    `test 1 --time-limit 1 --bin ${
      new URL("../../end_to_end/smoke/nodes/node.mjs", import.meta.url).pathname
    }`,
    { TMPDIR: "/proc" },
  );
  assertEquals(code, 0, stdout + stderr);
});

Deno.test("run folder: Ctrl-C removes it", async () => {
  for (const line of [`sim ${SET}`, `sim ${SET} --real-time`]) {
    using project = setProject();
    const TMPDIR = `${project.folder}/tmp`;
    using changes = Deno.watchFs(project.folder, { recursive: false });
    const gyre = new Deno.Command(GYRE[0], {
      args: [...GYRE.slice(1), ...line.split(" ")],
      cwd: project.folder,
      env: { TMPDIR, HANGS_AT: "init" },
      stdout: "null",
      stderr: "null",
    }).spawn();
    const started = async () => {
      for await (const { paths } of changes) {
        if (paths[0]!.endsWith("/starts")) return;
      }
    };
    await Promise.race([started(), gyre.status]);
    gyre.kill("SIGINT");
    await gyre.status;
    assertEquals(filesIn(TMPDIR), ["mine"], line);
  }
});

Deno.test("run folder: Java uses it in virtual time", async () => {
  using project = new Project({
    "node.sh": "#!/bin/sh\nexec java -XshowSettings:properties -version",
  });
  await project.gyre("test 1 --bin node.sh --virtual-time", {
    TMPDIR: project.folder,
  });
  match(
    project.read("store/latest/node-logs/n0.log"),
    /java.io.tmpdir = .*my node\/gyre-run-/,
  );
});
