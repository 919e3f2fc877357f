/** Process groups and limits on Linux and macOS. */
import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { basename } from "node:path";
import { text } from "node:stream/consumers";
import { posix } from "../../../lib/tools/system/posix.ts";
import { outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";

const ignore = Deno.build.os === "windows";

test(
  "a process tree lists its leader and the leader's child, and no other process",
  { ignore },
  async () => {
    // Each shell prints its id when it runs, and then waits for input.
    const inner = "echo $$; read _";
    const script = `/bin/sh -c '${inner}'; :`;
    const { child: leader, streams } = posix.spawn(
      "/bin/sh",
      ["-c", script],
      {},
    );
    const tree = posix.treeOf(leader);
    const [child] = await once(streams.stdout, "data");
    const programs = new Map(tree.programs());
    streams.stdin.end();
    streams.stderr.resume();
    await once(leader, "close");
    assertEquals(
      new Set(programs.keys()),
      new Set([leader.pid!, Number(String(child))]),
    );
    for (const path of programs.values()) {
      assertEquals(
        basename(path).slice(-2),
        "sh",
      );
    }
    assertEquals(tree.programs(), []);
    await tree.release();
  },
);

test(
  "a signal to a process tree also reaches the leader's child",
  { ignore },
  async () => {
    // The child prints a line when it is ready, and another at the signal.
    const inner = 'trap "echo signalled; exit" TERM; echo ready; read _';
    const script = `trap : TERM; /bin/sh -c '${inner}'; :`;
    const { child: leader, streams } = posix.spawn(
      "/bin/sh",
      ["-c", script],
      {},
    );
    const tree = posix.treeOf(leader);
    const closed = once(leader, "close");
    await once(streams.stdout, "data");
    const output = text(streams.stdout);
    tree.signal("SIGTERM");
    streams.stdin.end(); // without the signal, the child ends silently
    streams.stderr.resume();
    await closed;
    await tree.release();
    assertEquals(await output, "signalled\n");
  },
);

test(
  "the limit on open files is that of the process",
  { ignore },
  async () => {
    const module = import.meta.resolve("../../../lib/tools/system/posix.ts");
    const code =
      `import { posix } from "${module}"; console.log(posix.maxOpenFiles())`;
    const { stdout, stderr } = await outcome(
      [
        "sh",
        "-c",
        'ulimit -n 200; exec "$@"',
        "sh",
        Deno.execPath(),
        "eval",
        code,
      ],
    );
    assertEquals(stdout, "200\n", stderr);
  },
);

test(
  "the guard's shell has ended once the last process group is released",
  { ignore: Deno.build.os !== "linux" },
  async () => {
    const module = import.meta.resolve("../../../lib/tools/system/guard.ts");
    const code = `import { guard, release } from "${module}";
const hasChild = () => Deno.readTextFileSync("/proc/thread-self/children") !== "";
const group = 5_000_000; // above the highest process id
guard(group);
const before = hasChild();
await release(group);
console.log(JSON.stringify([before, hasChild()]));`;
    const { stdout, stderr } = await outcome([Deno.execPath(), "eval", code]);
    assertEquals(stdout, "[true,false]\n", stderr);
  },
);
