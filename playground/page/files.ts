/** The user's code. Each file is stored with each change, and none is ever overwritten by another. */
import { computed, effect, signal } from "@preact/signals";
import { hashOf } from "../hash.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { baseOf } from "../runs.ts";
import { exampleOf } from "../views/examples.ts";
import { notice, recipe } from "./model.ts";
import { onStored, store, stored } from "./storage.ts";

/** A file with the code of a node. */
export interface File {
  /** Identifies it. */
  id: string;
  name: string;
  /** The requests that its clients send. */
  workload: string;
  code: string;
  /** An earlier version. The editor highlights the changes. */
  before?: string;
  /** The id of the lesson whose code it was at first. */
  lesson?: string;
}

/** The maximum number of files. The oldest ones without changes are removed first. */
const MOST_FILES = 60;
/** The start of the name of code from a link. */
const LINKED = "From a link: ";

/** The files that the user has changed, by id. The last one was edited last. */
const files = signal<Readonly<Record<string, File>>>(
  stored("files") ?? {},
);
onStored<Record<string, File>>("files", (changed) => files.value = changed);
/** The file that the user has edited last. */
export const lastFile = computed(() => Object.values(files.value).at(-1));
/** The file in the editor. */
export const file = signal<File>(
  lastFile.value ?? fileFor("echo"), // the simplest one
);

/** The code of lessons and links that was opened. It never changes: the user edits a copy. */
const originals = signal<readonly File[]>([]);

/** All files, for a menu. */
export const allFiles = computed(() => {
  const all = new Map<string, File>();
  for (const one of [...originals.value, file.value]) all.set(one.id, one);
  for (const one of Object.values(files.value)) all.set(one.id, one);
  return [...all.values()];
});

/** Opens the code of a lesson or link. */
function openOriginal(original: File): void {
  const others = originals.value.filter(({ id }) => id !== original.id);
  originals.value = [...others, original];
  file.value = original;
}

/** Whether the file in the editor is stored, so that the user can rename and delete it. */
export const isOwn = computed(() => file.value.id in files.value);

/** Returns a name that no other file has. */
function unused(name: string): string {
  const names = allFiles.value.map((one) => one.name);
  let number = 1;
  while (names.includes(number === 1 ? name : `${name} (${number})`)) number++;
  return number === 1 ? name : `${name} (${number})`;
}

/** The id of the file whose code was run last. */
export const ranId = signal<string | undefined>(undefined);
effect(() => {
  if (recipe.value.source === file.value.code) ranId.value = file.value.id;
});

/** Whether the run uses the code in the editor, or an earlier version of it. */
export const runState = computed(() => {
  const { source } = recipe.value;
  if (source === undefined) return "not running";
  if (source === file.value.code) return "running";
  return ranId.value === file.value.id ? "changed" : "not running";
});

/** Returns the index of the lesson with the code; -1 if there is none. */
function lessonWith(source: string): number {
  return LESSONS.findIndex(({ run, better }) =>
    run.source === source || better === source
  );
}

/** Returns the name of the code that is running. */
export function sourceNameOf(source: string): string {
  const { workload } = recipe.value;
  const known = [file.value, ...allFiles.value, fileFor(workload)]
    .find(({ code }) => code === source);
  if (known !== undefined) return known.name;
  if (runState.value === "changed" && isOwn.value) {
    return `${file.value.name}, before your changes`;
  }
  if (source === exampleOf(workload)) return `the example for ${workload}`;
  const lesson = lessonWith(source);
  return lesson === -1
    ? "your code, before the last changes"
    : `Lesson ${lesson + 1}`;
}

/** Returns the user's file for a workload, or a new one with an example. */
export function fileFor(workload: string): File {
  const id = `own ${baseOf(workload)}`;
  return files.value[id] ?? {
    id,
    name: `My ${baseOf(workload)} node`,
    workload,
    code: exampleOf(workload),
  };
}

/** Returns a new file with the example for a workload. */
export function newFile(workload: string): File {
  const first = fileFor(workload);
  return !isStored(first.id) ? first : {
    ...first,
    id: `copy ${Date.now()}`,
    name: unused(first.name),
    code: exampleOf(workload),
  };
}

/** Opens a file again, if it is known. */
export function reopenFile(id: string): void {
  const known = allFiles.value.find((one) => one.id === id);
  if (known !== undefined) file.value = known;
}

/** Whether a file is stored. */
export function isStored(id: string | undefined): boolean {
  return id !== undefined && id in files.value;
}

/** Opens a file in the editor. */
export function openFile(next: File): void {
  file.value = files.value[next.id] ?? next;
}

/** Opens a file whose node gets other requests from now on. */
export function openFor(next: File, workload: string): void {
  openFile(next);
  if (baseOf(file.value.workload) === baseOf(workload)) return;
  file.value = { ...file.value, workload };
  storeFiles([...otherFiles(), [file.value.id, file.value]]);
}

/** Opens the code of the current run, unless a file contains it already. */
export function openSource(source: string, workload: string): void {
  const known = [fileFor(workload), ...Object.values(files.value)]
    .find(({ code }) => code === source);
  if (known !== undefined) return void (file.value = known);
  const lesson = lessonWith(source);
  const whole = LESSONS[lesson];
  if (whole?.better === source) return openBetter(whole);
  const id = lesson === -1
    ? `link ${hashOf(source)}`
    : `lesson ${LESSONS[lesson]!.id}`;
  const name = lesson === -1 ? `${LINKED}${workload}` : `Lesson ${lesson + 1}`;
  openOriginal({
    ...{ id, name, workload, code: source },
    ...whole && { lesson: whole.id },
  });
}

/** Opens the improved code of a lesson. */
export function openBetter({ id, run, better }: Lesson): void {
  const number = LESSONS.findIndex((lesson) => lesson.id === id) + 1;
  openOriginal({
    id: `better ${id}`,
    name: `Lesson ${number}, better`,
    workload: run.workload,
    code: better!,
    before: run.source!,
    lesson: id,
  });
}

/**
 * Replaces the code in the editor, and stores it.
 *
 * @returns The id of the file that contains it, which may be a new copy.
 */
export function edit(code: string): string {
  if (code === file.value.code) return file.value.id;
  const { id, name, workload, lesson } = file.value;
  const from = lesson === undefined ? {} : { lesson };
  const isOriginal = originals.value.some((one) => one.id === id);
  // Another tab may have changed the same file.
  const latest = files.value[id]?.code ?? file.value.code;
  const hasRun = ranId.value === id;
  const isElsewhere = latest !== file.value.code;
  if (isElsewhere) {
    notice.value = {
      tone: "plain",
      text:
        `Another tab has changed “${name}”, too. Your version is now a copy.`,
    };
  }
  file.value = isOriginal || isElsewhere
    ? {
      id: `copy ${Date.now()}`,
      name: unused(`My copy of ${name.replace(LINKED, "")}`),
      workload,
      code,
      ...from,
    }
    : { id, name, workload, code, ...from };
  if (hasRun) ranId.value = file.value.id;
  const others = otherFiles().slice(1 - MOST_FILES);
  storeFiles([...others, [file.value.id, file.value]]);
  return file.value.id;
}

/** Renames the file in the editor, unless the name is empty or taken. */
export function rename(name: string): void {
  const next = name.trim();
  if (next === "" || unused(next) !== next) return;
  // Another tab may have changed the code.
  file.value = { ...files.value[file.value.id] ?? file.value, name: next };
  storeFiles([...otherFiles(), [file.value.id, file.value]]);
}

/** Deletes the file in the editor, and opens the one that was edited before. */
export function remove(): void {
  const others = otherFiles();
  storeFiles(others);
  file.value = others.at(-1)?.[1] ?? fileFor(file.value.workload);
}

/** Returns all stored files except the one in the editor. */
function otherFiles(): [id: string, file: File][] {
  return Object.entries(files.value).filter(([id]) => id !== file.value.id);
}

function storeFiles(all: readonly [id: string, file: File][]): void {
  files.value = Object.fromEntries(all);
  store("files", files.value);
}
