/** Runs a program to its end with an observer, but without a test. */
import { mkdirSync, readdirSync } from "node:fs";
import type { Observer } from "../../../lib/tools/languages/runtime.ts";
import {
  REAL_TIME_VARIABLE,
  type Report,
  REPORTS_VARIABLE,
} from "../../../lib/tools/languages/shared/observer.ts";
import { Project } from "../../support/source_project.ts";

export function countsFixture(name: string): string {
  return Deno.readTextFileSync(
    new URL(`../../fixtures/counts/${name}`, import.meta.url),
  );
}

/** Runs `source` as the file that ends the command. The counts are those of that file, by line. */
export async function observeProgram(
  observer: Observer,
  command: readonly [string, ...string[]],
  source: string,
) {
  const name = command.at(-1)!;
  using project = new Project({ [name]: source });
  const program = { bin: name, args: [], source: undefined, hasCrashed: true };
  const reports = project.path("../reports");
  mkdirSync(reports);
  const env = observer.install!(project.path(".."), program)!({
    PATH: Deno.env.get("PATH"),
    [REPORTS_VARIABLE]: reports,
    [REAL_TIME_VARIABLE]: "0",
  });
  const outcome = await project.run(command, env as Record<string, string>);
  const path = `${reports}/${readdirSync(reports)[0]}`;
  const raw: Report = JSON.parse(Deno.readTextFileSync(path));
  const report = await observer.translate?.(raw, path, program) ?? raw;
  const lines = report.counts?.[0]?.lines;
  const counts = lines &&
    new Map(lines.map(({ line, count }) => [line, count]));
  return { ...outcome, report, counts };
}
