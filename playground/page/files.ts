/**
 * The files with the user's code, which are kept in the browser's local
 * storage.
 *
 * Every edit is stored at once, and no edit ever overwrites other work. Editing
 * an "original" (the code of a lesson or a link), or a file that another tab
 * has changed, creates a copy.
 */
import { batch, computed, effect, signal } from "@preact/signals";
import { shortHash } from "../hash.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { findLessonWith } from "../lessons/of_run.ts";
import { baseWorkload } from "../runs.ts";
import { exampleOf } from "../views/examples.ts";
import { notice, recipe } from "./model.ts";
import { onStored, store, stored } from "./storage.ts";

/** A file with the code of a node. */
export interface File {
  /** A unique key, such as "own echo" or "lesson leak". */
  id: string;
  name: string;
  /** The workload that the node is written for. */
  workload: string;
  code: string;
  /**
   * An earlier version of the code. If present, the editor highlights the
   * differences.
   */
  before?: string;
  /** The id of the lesson from which the code was copied. */
  lesson?: string;
}

/** The maximum number of stored files. Those that were edited longest ago are removed first. */
const MAX_FILES = 60;
/** The prefix of the file name for code that came from a link. */
const LINK_PREFIX = "From a link: ";

type FilesById = Readonly<Record<string, File>>;

/** The files as the browser's storage has them. */
const savedFiles = signal<FilesById>(stored("files") ?? {});
/**
 * The files that the user has edited. They are ordered by their last edit,
 * oldest first.
 */
const files = signal(savedFiles.value);
onStored("files", takeFromOtherTab);
/** The files whose latest code the browser has refused to store. */
export const unsavedFiles = computed(() =>
  Object.values(files.value)
    .filter(({ id, code }) => savedFiles.value[id]?.code !== code)
);
// The browser asks before it closes a page that has the only copy of some code.
addEventListener("beforeunload", (event) => {
  if (unsavedFiles.value.length > 0) event.preventDefault();
});
/** The file that the user has edited last. */
export const lastFile = computed(() => Object.values(files.value).at(-1));
/** The file in the editor. */
export const file = signal<File>(
  lastFile.value ?? fileFor("echo"), // echo is the simplest workload
);

/**
 * The originals that the user has opened. They never change, because the user
 * edits a copy.
 */
export const originals = signal<readonly File[]>([]);

/** All files, for a menu. The file in the editor is listed only once. */
export const allFiles = computed(() => {
  const all = [...originals.value, file.value, ...Object.values(files.value)];
  return Object.values(byId(all));
});

/** Opens the code of a lesson or link. */
function openOriginal(original: File): void {
  const others = originals.value.filter(({ id }) => id !== original.id);
  originals.value = [...others, original];
  file.value = original;
}

/** Whether the file in the editor is stored, so that the user can rename and delete it. */
export const isOwn = computed(() => isStored(file.value.id));

function isNameTaken(name: string): boolean {
  return allFiles.value.some((other) => other.name === name);
}

/** Returns a name that no file has, by adding a number such as " (2)" if necessary. */
function uniqueName(name: string): string {
  let candidate = name;
  for (let number = 2; isNameTaken(candidate); number++) {
    candidate = `${name} (${number})`;
  }
  return candidate;
}

function createCopyId(): string {
  return `copy ${Date.now()}`;
}

/** The id of the file whose code was run last. */
export const ranId = signal<string | undefined>(undefined);
effect(() => {
  if (recipe.value.source === file.value.code) ranId.value = file.value.id;
});

/**
 * The state of the file in the editor: the run uses its code ("running"), an
 * earlier version of it ("changed"), or other code ("not running").
 */
export const runState = computed(() => {
  const { source } = recipe.value;
  if (source === undefined) return "not running";
  if (source === file.value.code) return "running";
  return ranId.value === file.value.id ? "changed" : "not running";
});

function lessonName({ id }: Lesson): string {
  return `Lesson ${LESSONS.findIndex((lesson) => lesson.id === id) + 1}`;
}

/** Returns a name for the running code, to display to the user. */
export function describeSource(source: string): string {
  const { workload } = recipe.value;
  const match = [file.value, ...allFiles.value, fileFor(workload)]
    .find(({ code }) => code === source);
  if (match !== undefined) return match.name;
  if (runState.value === "changed" && isOwn.value) {
    return `${file.value.name}, before your changes`;
  }
  if (source === exampleOf(workload)) return `the example for ${workload}`;
  const lesson = findLessonWith(source);
  return lesson ? lessonName(lesson) : "your code, before the last changes";
}

/** Returns the user's file for a workload, or a new one with an example. */
export function fileFor(workload: string): File {
  const id = `own ${baseWorkload(workload)}`;
  return files.value[id] ?? {
    id,
    name: `My ${baseWorkload(workload)} node`,
    workload,
    code: exampleOf(workload),
  };
}

/**
 * Returns a new file with the example for a workload. If the user already has a
 * file for that workload, the new one gets another id and name.
 */
export function newFile(workload: string): File {
  const first = fileFor(workload);
  if (!isStored(first.id)) return first;
  return {
    ...first,
    id: createCopyId(),
    name: uniqueName(first.name),
    code: exampleOf(workload),
  };
}

/** Opens the file with this id, if it exists. */
export function reopenFile(id: string): void {
  const match = allFiles.value.find((other) => other.id === id);
  if (match !== undefined) file.value = match;
}

/** Whether a file is stored. */
export function isStored(id: string | undefined): boolean {
  return id !== undefined && id in files.value;
}

/** Opens a file in the editor. A stored version takes precedence over `next`. */
export function openFile(next: File): void {
  file.value = files.value[next.id] ?? next;
}

/**
 * Opens a file, and assigns it to `workload` if it was for another one. That
 * change is stored.
 */
export function openForWorkload(next: File, workload: string): void {
  openFile(next);
  if (baseWorkload(file.value.workload) === baseWorkload(workload)) return;
  file.value = { ...file.value, workload };
  storeFiles([...otherFiles(), file.value]);
}

/**
 * Opens the code of the current run: the user's file with that code if there is
 * one, and otherwise a new original.
 */
export function openSource(source: string, workload: string): void {
  const match = [fileFor(workload), ...Object.values(files.value)]
    .find(({ code }) => code === source);
  if (match !== undefined) {
    file.value = match;
    return;
  }
  const lesson = findLessonWith(source);
  if (lesson === undefined) {
    const id = `link ${shortHash(source)}`;
    openOriginal({ id, name: LINK_PREFIX + workload, workload, code: source });
  } else if (lesson.better === source) {
    openBetter(lesson);
  } else {
    openOriginal({
      id: `lesson ${lesson.id}`,
      name: lessonName(lesson),
      workload,
      code: source,
      lesson: lesson.id,
    });
  }
}

/** Opens a lesson's "better" code, which fixes the lesson's mistake, if it has any. */
export function openBetter(lesson: Lesson): void {
  const { id, run: { workload, source }, better } = lesson;
  if (better === undefined || source === undefined) return;
  openOriginal({
    id: `better ${id}`,
    name: `${lessonName(lesson)}, better`,
    workload,
    code: better,
    before: source,
    lesson: id,
  });
}

/**
 * Replaces the code of the open file, and stores the file.
 *
 * @returns The id of the file that has the new code, which may be a new copy.
 */
export function edit(code: string): string {
  const { id, name, workload, lesson } = file.value;
  if (code === file.value.code) return id;
  const isOriginal = originals.value.some((original) => original.id === id);
  const hasConflict = isChangedInOtherTab(file.value);
  if (hasConflict) {
    notice.value = {
      tone: "plain",
      text:
        `Another tab has changed “${name}”, too. Your version is now a copy.`,
    };
  }
  const identity = isOriginal || hasConflict
    ? createCopyIdentity(name)
    : { id, name };
  // `before` is left out, so an edit ends the highlighting of differences.
  const edited: File = { ...identity, workload, code };
  if (lesson !== undefined) edited.lesson = lesson;
  const hasRun = ranId.value === id;
  file.value = edited;
  if (hasRun) ranId.value = edited.id;
  storeFiles([...otherFiles(), edited].slice(-MAX_FILES));
  return edited.id;
}

function isChangedInOtherTab({ id, code }: File): boolean {
  const storedFile = files.value[id];
  return storedFile !== undefined && storedFile.code !== code;
}

/** Returns the id and name for a copy of the file with this name. */
function createCopyIdentity(name: string): Pick<File, "id" | "name"> {
  const plainName = name.replace(LINK_PREFIX, "");
  return { id: createCopyId(), name: uniqueName(`My copy of ${plainName}`) };
}

/** Renames the file in the editor, unless the name is empty or taken. */
export function rename(name: string): void {
  const next = name.trim();
  if (next === "" || isNameTaken(next)) return;
  // Another tab may have changed the code.
  const latest = files.value[file.value.id] ?? file.value;
  file.value = { ...latest, name: next };
  storeFiles([...otherFiles(), file.value]);
}

/** Deletes the file in the editor, and opens the one that was edited before. */
export function remove(): void {
  const others = otherFiles();
  storeFiles(others);
  file.value = others.at(-1) ?? fileFor(file.value.workload);
}

/** Returns all stored files except the one in the editor. */
function otherFiles(): File[] {
  return Object.values(files.value).filter(({ id }) => id !== file.value.id);
}

function storeFiles(all: readonly File[]): void {
  const next = byId(all);
  batch(() => {
    files.value = next;
    if (store("files", next)) savedFiles.value = next;
  });
}

/**
 * Adopts the files that another tab has stored, and keeps this tab's unsaved
 * ones. An unsaved file that the other tab has changed too becomes a copy.
 */
function takeFromOtherTab(theirs: FilesById): void {
  const kept = unsavedFiles.value.map((mine): File => {
    if (theirs[mine.id]?.code === savedFiles.value[mine.id]?.code) return mine;
    const { id, name } = createCopyIdentity(mine.name);
    // Copies that are made in the same ms need different ids.
    const copy = { ...mine, id: `${id} of ${mine.id}`, name };
    if (file.value.id === mine.id) file.value = copy;
    return copy;
  });
  batch(() => {
    savedFiles.value = theirs;
    files.value = { ...theirs, ...byId(kept) };
  });
}

function byId(all: readonly File[]): FilesById {
  return Object.fromEntries(all.map((entry) => [entry.id, entry]));
}
