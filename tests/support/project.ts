/** A project in a temporary directory, without access to JSR. */
import { dirname } from "node:path";
import { documented } from "./documented.ts";
import { type Outcome, outcome } from "./outcome.ts";
import { root } from "./root.ts";

/** A temporary directory in which Deno runs. */
export class Project implements AsyncDisposable {
  /** The real path: on macOS, a link leads to the temporary folder. */
  readonly dir: string = Deno.realPathSync(
    Deno.makeTempDirSync({ prefix: "gyre-project-" }),
  );

  /** Writes a file. */
  write(name: string, text: string): void {
    Deno.mkdirSync(dirname(`${this.dir}/${name}`), { recursive: true });
    Deno.writeTextFileSync(`${this.dir}/${name}`, text);
  }

  /** Reads a file. */
  read(name: string): string {
    return Deno.readTextFileSync(`${this.dir}/${name}`);
  }

  /** Runs Deno in the directory, or in one below it. */
  deno(
    args: string[],
    { input = "", below = "." } = {},
  ): Promise<Outcome> {
    return outcome([Deno.execPath(), ...args], {
      cwd: `${this.dir}/${below}`,
      // The task that runs the tests sets these variables. Override them.
      env: { JSR_URL: "http://127.0.0.1:1/", INIT_CWD: this.dir },
      input,
    });
  }

  /** Runs one of Gyre's scripts. */
  script(name: string, ...args: string[]): Promise<Outcome> {
    const path = new URL(`scripts/${name}`, root).href;
    return this.deno(["run", "--no-config", "--quiet", "-A", path, ...args]);
  }

  /** Runs the set-up of a copy of the checkout, which its `main.ts` needs. */
  setUpCopy(folder: string): Promise<Outcome> {
    const script = `${folder}/scripts/setup.ts`;
    return this.deno(["run", "--no-config", "--quiet", "-A", script]);
  }

  /** Runs `gyre new` of the checkout, with the registry that its set-up has used. */
  create(...args: string[]): Promise<Outcome> {
    const main = new URL("main.ts", root).href;
    return outcome(
      [Deno.execPath(), "run", "--quiet", "-A", main, "new", ...args],
      { cwd: this.dir, env: { INIT_CWD: this.dir } },
    );
  }

  /** Adds the counter of the docs to a project that `gyre new` made. */
  addCounter(below: string): void {
    this.write(
      `${below}/counter.ts`,
      documented("docs/nodes/recipes.md", "// counter.ts\n"),
    );
    this.write(
      `${below}/main.ts`,
      documented("lib/commands/new/embedded/deno/README.md", "#!/usr/bin/env"),
    );
  }

  /**
   * Writes the files of docs/nodes/first-node.md to a project that `gyre new`
   * made, and removes its other test. Returns their names.
   */
  addGettingStarted(below: string): string[] {
    const page = new URL("docs/nodes/first-node.md", root);
    const blocks = Deno.readTextFileSync(page)
      .matchAll(/^```ts(?: ignore)?\n\/\/ (\S+\.ts)\n(.*?)^```$/gms);
    const names = Array.from(blocks, ([, name, code]) => {
      this.write(`${below}/${name}`, code!);
      return name!;
    });
    Deno.removeSync(`${this.dir}/${below}/sim_test.ts`);
    return names;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.dir, { recursive: true });
  }
}
