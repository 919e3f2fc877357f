/** Finds out from the source whether a thread waits for a lock that it holds itself. */
import type { Frame } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import { ANY_NEWLINE } from "../shared/line_breaks.ts";

/** Captures the only expression of a statement such as "with self.lock:". */
const WITH = /^with ([\w.]+):/;
/** Matches the first line of a function, without its indentation. */
export const FUNCTION_START = /^(async )?def /;

/** A source line without its indentation. */
interface Statement {
  line: number;
  code: string;
}

/**
 * Returns the `with` statement that has taken the lock for which a thread waits.
 *
 * @param stack The thread's frames in the user's code. The first one waits.
 */
export function findOwnHold(stack: readonly Frame[]): Frame | undefined {
  const [waiting] = stack;
  if (waiting === undefined) return undefined;
  const [wait, ...aroundWait] = listEnclosing(waiting);
  const lock = lockOf(wait);
  if (lock === undefined || !isPlainLock(lock, waiting)) return undefined;
  // In another file or class, the same words may name another lock.
  for (const frame of stack.filter(({ file }) => file === waiting.file)) {
    const [_call, ...blocks] = listEnclosing(frame);
    if (lock.startsWith("self.") && classOf(blocks) !== classOf(aroundWait)) {
      continue;
    }
    // The blocks around a function are not part of its calls.
    const hold = blocks.find((block) =>
      lockOf(block) === lock || FUNCTION_START.test(block.code)
    );
    if (hold && lockOf(hold)) return { ...frame, line: hold.line };
  }
  return undefined;
}

/** Whether the file creates a lock as a `Lock`. A thread may take an `RLock` twice. */
function isPlainLock(lock: string, { file = "" }: Frame): boolean {
  const name = lock.split(".").at(-1);
  return RegExp(`\\b${name}\\b.*= *(threading\\.)?Lock\\(\\)`).test(
    textOf(file),
  );
}

function lockOf(statement: Statement | undefined): string | undefined {
  return WITH.exec(statement?.code ?? "")?.[1];
}

function classOf(blocks: readonly Statement[]): number | undefined {
  return blocks.find(({ code }) => code.startsWith("class "))?.line;
}

/** Returns a frame's line, and then the first line of each block around it. */
function listEnclosing({ file = "", line = 0 }: Frame): Statement[] {
  const upwards = [...textOf(file).split(ANY_NEWLINE).slice(0, line).entries()]
    .reverse();
  const statements: Statement[] = [];
  let indentation = Infinity;
  for (const [i, text] of upwards) {
    const start = text.search(/\S/);
    const isCode = start !== -1 && text[start] !== "#";
    if (!isCode || start >= indentation) continue;
    indentation = start;
    statements.push({ line: i + 1, code: text.trim() });
  }
  return statements;
}
