/** A user's folder with source code, in which Gyre runs. */
import { Buffer } from "node:buffer";
import { delimiter, dirname } from "node:path";
import { writeFiles } from "../../lib/tools/process/files.ts";
import { type Outcome, outcome } from "./outcome.ts";
import { GYRE } from "./gyre.ts";

/** Go and Deno keep their caches beside that of Gyre, and new ones would take long to fill. */
const GOCACHE = (await outcome(["go", "env", "GOCACHE"])).stdout.trim();
const DENO_DIR: string =
  JSON.parse((await outcome([Deno.execPath(), "info", "--json"])).stdout)
    .denoDir;
/** Nodes may need Deno, which need not be installed. */
const PATH = Deno.env.get("PATH") + delimiter + dirname(Deno.execPath());

export class Project implements Disposable {
  readonly #root: string = Deno.realPathSync(Deno.makeTempDirSync());
  readonly folder: string = `${this.#root}/my node`;
  readonly cache: string = `${this.#root}/cache`;

  constructor(files: Record<string, string>) {
    this.write(files);
  }

  write(files: Record<string, string>): void {
    const entries = Object.entries(files)
      .map(([path, text]) => [path, Buffer.from(text)] as const);
    writeFiles(this.folder, new Map(entries));
  }

  path(name: string): string {
    return `${this.folder}/${name}`;
  }

  read(name: string): string {
    return Deno.readTextFileSync(this.path(name));
  }

  run(
    command: readonly [string, ...string[]],
    env: Record<string, string> = {},
  ): Promise<Outcome> {
    return outcome(command, {
      cwd: this.folder,
      env: { XDG_CACHE_HOME: this.cache, GOCACHE, DENO_DIR, PATH, ...env },
    });
  }

  /** Leaves out the start of a build, which only a slow machine shows. */
  async gyre(line: string, env?: Record<string, string>): Promise<Outcome> {
    const ended = await this.run([...GYRE, ...line.split(" ")], env);
    return { ...ended, stderr: ended.stderr.replace(/^Building .*\n/gm, "") };
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.#root, { recursive: true });
  }
}

/** Returns a file of the nodes with bugs, such as "go/node.go". */
export function bugsFile(path: string): string {
  return Deno.readTextFileSync(
    new URL(`../fixtures/bugs/${path}`, import.meta.url),
  );
}
