/** The lines of Rust programs. */
import { assert, assertEquals } from "@std/assert";
import { pathsIn } from "../../../lib/tools/languages/shared/folders.ts";
import { byForm } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";
import {
  assertNeverRan,
  assertTrueSenders,
  linesOf,
  LOSSY,
  marked,
  nodeFile,
} from "./truth.ts";

const SOURCE = nodeFile("node.rs");
const FILES = { "node.rs": SOURCE };
const STUCK = "test 3a --virtual-time --seed 1 --time-limit 2 --bin node.rs --";
const ignore = byForm(true, false);

async function assertLostValue(project: Project) {
  const { sent: [lost], lack } = linesOf(project);
  assertEquals(lost?.role, "lost");
  assert(marked(SOURCE, "forward").includes(lost!.stack[0]!.line!));
  assertNeverRan(project, SOURCE);
  assertEquals(lack, undefined);
  assertEquals(
    pathsIn(project.folder, { recursive: true }).filter((path) =>
      path.endsWith(".profraw")
    ),
    [],
  );
  await assertTrueSenders(project, 3);
}

Deno.test("Rust: each message has its true line, and only the retry never ran", async () => {
  using project = new Project(FILES);
  await project.gyre(`${LOSSY} --bin node.rs`);
  await assertLostValue(project);
});

for (
  const profile of byForm(
    [""],
    ["", 'lto = true\nstrip = true\npanic = "abort"'],
  )
) {
  Deno.test(`Rust: a workspace's library has true lines, and no crate is built again, with the profile ${JSON.stringify(profile)}`, async () => {
    const manifest = (name: string) =>
      `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2024"\n`;
    using project = new Project({
      "Cargo.toml":
        `[workspace]\nresolver = "2"\nmembers = ["app", "node"]\n[profile.release]\n${profile}`,
      "app/Cargo.toml": `${
        manifest("app")
      }[dependencies]\nnode = { path = "../node" }`,
      "app/build.rs": "fn main() {}",
      "app/src/main.rs": "fn main() { node::main() }",
      "node/Cargo.toml": manifest("node"),
      "node/src/lib.rs": SOURCE,
    });
    const libraries = () =>
      pathsIn(project.cache, { recursive: true }).filter((path) =>
        path.endsWith(".rlib")
      ).map(
        (path) => [path, Deno.statSync(path).mtime],
      );
    await project.gyre(`${LOSSY} --bin app -- buffered`);
    await assertLostValue(project);
    if (ignore) return;
    const before = libraries();
    await project.gyre(`${LOSSY} --bin app`);
    assertEquals(libraries(), before);
  });
}

Deno.test(
  "Rust: a thread that prints all messages is not named",
  { ignore },
  async () => {
    using project = new Project(FILES);
    await project.gyre(`${LOSSY} --bin node.rs -- queue`);
    const { sent, lack } = linesOf(project);
    assertEquals([sent, lack], [[], undefined]);
  },
);

Deno.test("Rust: messages through Tokio's stdout have their true lines", {
  ignore,
}, async () => {
  const write =
    `use tokio::io::AsyncWriteExt; static TURN: Mutex<()> = Mutex::new(()); let _turn = TURN.lock();
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap(); let _inside = runtime.enter(); let mut out = tokio::io::stdout();
    let line = format!("{text}\\n"); let mut context = std::task::Context::from_waker(std::task::Waker::noop());
    let _ = tokio::io::AsyncWrite::poll_write(std::pin::Pin::new(&mut out), &mut context, line.as_bytes());
    return runtime.block_on(out.flush()).unwrap();`.replaceAll("\n", "");
  using project = new Project({
    "Cargo.toml":
      '[package]\nname = "node"\nedition = "2024"\n[dependencies]\ntokio = { version = "=1.55.1", features = ["rt", "io-std", "io-util"] }',
    "src/main.rs": SOURCE.replace("let mut out =", `if true { ${write} } $&`),
  });
  await project.gyre(`${LOSSY} --bin .`);
  await assertTrueSenders(project, 3);
});

const WAITS = ["mutex", "rwlock", "full", "reply"];
const LOOPS = ["compute", "log", "clock"];
for (const bug of byForm(["mutex"], [...WAITS, ...LOOPS])) {
  for (const thread of byForm(["main"], ["main", "thread"])) {
    Deno.test(`Rust: a stuck handler is named, and idle threads are not, with "${bug} ${thread}"`, async () => {
      using project = new Project(FILES);
      const { stdout } = await project.gyre(`${STUCK} ${bug} ${thread}`);
      const isRunning = LOOPS.includes(bug);
      // A handler that has started a thread waits for it in the caller's line.
      const hasCaller = thread === "main" || !isRunning;
      const { stuck } = linesOf(project);
      assertEquals(
        new Set(stuck.flatMap(({ stack }) => stack.map(({ line }) => line))),
        new Set([
          ...marked(SOURCE, bug),
          ...hasCaller ? marked(SOURCE, "caller") : [],
        ]),
        stdout,
      );
      assertEquals(stuck[0]!.isRunning, isRunning);
    });
  }
}
