/** The tables of repositories in Go and Python whose names don't tell everything. */
import { match } from "node:assert/strict";
import { GYRE } from "../../support/gyre.ts";
import { Project } from "../../support/source_project.ts";

const ALL = "test all --bin . --time-limit 0.3";
const SERVE = `import json, sys, uuid
def serve():
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        body.update(in_reply_to=body.pop("msg_id"), type=body["type"] + "_ok")
        if body["type"] == "generate_ok":
            body["id"] = str(uuid.uuid4())
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
`;
const ECHO = `package main
import ("encoding/json"; "os")
func main() {
  for in := json.NewDecoder(os.Stdin); in.More(); {
    var m struct { Src, Dest string; Body map[string]any }
    in.Decode(&m)
    kind := m.Body["type"].(string)
    if kind != "init" && kind != "echo" { return }
    m.Body["type"], m.Body["in_reply_to"] = kind + "_ok", m.Body["msg_id"]
    json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": m.Body})
  }
}`;

Deno.test("tables: Python finds the modules of its project, which hide no standard ones", async () => {
  using project = new Project({
    "shared.py": SERVE,
    "1-echo/main.py": "from shared import serve\nserve()",
    "ids/main.py": "from .loop import serve\nserve()",
    "ids/loop.py": SERVE,
  });
  match((await project.gyre(ALL)).stdout, /^1 .* passed.*\n2 .* passed/);
  project.write({
    "json.py": "raise Exception()",
    "1-echo/main.py": `${SERVE}serve()`,
  });
  match(
    (await project.gyre("test 1 --bin . --time-limit 0.3")).stdout,
    /passed/,
  );
});

Deno.test("tables: the folder's own program gets the open challenges that it knows", async () => {
  using project = new Project({
    "go.mod": "module node\ngo 1.21",
    "main.go": ECHO,
    "ids.py": `${SERVE}serve()`,
  });
  match(
    (await project.gyre(ALL)).stdout,
    /^1 +main\.go +passed.*\n2 +ids\.py +passed.*\n3a +no program/,
  );
  for (const body of ['println("hello")', "broken"]) {
    project.write({ "main.go": `package main\nfunc main() { ${body} }` });
    match((await project.gyre(ALL)).stdout, /^1 +no program\n2 .* passed/);
  }
});

Deno.test("tables: Python gets the project's .venv, and both its own and the user's PYTHONPATH", async () => {
  using project = new Project({
    "shared.py": SERVE,
    "extra/mine.py": "",
    "1-echo/main.py":
      "import sys\nimport mine\nimport shared\nsys.exit('in ' + sys.prefix)",
  });
  await project.run(["python3", "-m", "venv", "--without-pip", ".venv"]);
  const output = async (VIRTUAL_ENV = "") =>
    (await project.run(
      [
        ...GYRE,
        "test",
        "1",
        "--bin=1-echo/main.py",
        "--virtual-time",
        "--env=PYTHONPATH=extra",
      ],
      { VIRTUAL_ENV, CONDA_PREFIX: "" },
    )).stdout;
  match(await output(), / in \/.*\.venv/);
  match(await output("/other"), / in \/(?!.*\.venv)/);
  Deno.removeSync(`${project.folder}/.venv/bin/python`);
  project.write({ ".venv/bin/python": "damaged" });
  match(await output(), / in \/(?!.*\.venv)/);
});
