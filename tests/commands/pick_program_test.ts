/** The programs of a repository, and the challenges that their names stand for. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { pickProgram } from "../../lib/commands/challenges/pick_program.ts";
import { programsIn } from "../../lib/runtimes/programs.ts";
import { GO, inFolder, PYTHON } from "./folder.ts";

Deno.test("a name picks a program only if it leaves no doubt", () => {
  // The programs, then the pick of some challenges. ? lists candidates, and - is none.
  for (
    const [names, expected] of Object.entries({
      "cmd/1-echo cmd/03A_x cmd/6bc-y": "1=0 2=- 3a=1 3b=- 6a=- 6b=2 6c=2",
      "1echo 2uid ch4 5C1-Kafka 5C2-Kafka": "1=0 2=1 4=2 5c=? 5b=-",
      "src/bin/guids.rs gCounter.js txn.py": "1=- 2=0 4=1 6a=2 6c=2",
      "broadcast/a broadcast-b kafka/3/c": "3a=0 3b=1 3c=-",
      "broadcast.go broadcast_d.go broadcast_e.go": "3a=0 3c=0 3d=1 3e=2",
      "broadcast-3a broadcast-3b broadcast": "3b=1 3c=2",
      "kafka kafka-5b": "5a=0 5b=1 5c=?",
      "broadcast/single broadcast/efficient-part-2": "2=- 3a=0 3b=- 3d=- 3e=1",
      "txn-uncommitted txn-read-committed": "6a=- 6b=0 6c=1",
      "counter-cas counter-crdt": "4=?",
      "g_counter.py pn_counter.py lib/g_counter.py": "4=0",
      "challenge-6-raft txn-datomic test_echo.py old/2": "1=? 2=? 6a=?",
      "3d_broadcast/tree.py": "3d=?",
      "03-broadcast 04-broadcast 05-gossip 06-counter": "3a=? 4=3 5a=? 6a=-",
      "v2 tool4 guide build": "2=- 4=-",
      "echo-and-kafka": "1=?",
    })
  ) {
    const programs = names.split(" ");
    const picks = expected.replace(/(\w+)=\S+/g, (_, id) => {
      const { program, candidates: [first] } = pickProgram(id, ".", programs);
      return `${id}=${program ? programs.indexOf(program) : first ? "?" : "-"}`;
    });
    assertEquals(picks, expected, names);
  }
});

Deno.test("the programs of a folder are those with a main part, outside other people's code", () =>
  inFolder({
    "cmd/echo/main.go": GO,
    "cmd/echo/more.go": "package main\n",
    "files/a.go": GO,
    "files/main.go": GO,
    "library/main.go": "package library\n\nfunc main() {}\n",
    "crate/src/main.rs": "#[tokio::main]\nasync fn main() {}\n",
    "crate/src/lib.rs": "pub fn run() {}\n",
    "py/main.py": PYTHON,
    "py/node.py": "class Node:\n    def run(self):\n        main()\n",
    "js/echo.js": "new Node().run();\n",
    "test.sh": "#!/usr/bin/env bash\nmaelstrom test\n",
    "vendor/x/main.go": GO,
    "maelstrom/demo/python/echo.py": PYTHON,
    ".venv/echo.py": PYTHON,
  }, (folder) =>
    assertEquals(
      programsIn(folder),
      "cmd/echo crate files/a.go files/main.go js/echo.js py/main.py"
        .split(" ").map((name) => join(folder, name)),
    )));
