/** Shows the progress of a table's rows on stderr. */
import process from "node:process";
import { StatusLine } from "../../tools/report/terminal/status_line.ts";
import {
  type Paint,
  paintFor,
} from "../../tools/report/terminal/verdict_colour.ts";
import { describeProgram } from "../picking/words.ts";
import { hasEnded, type Row, shadeOfRow, summaryOfRow } from "./row.ts";
import { mergeEmptyRows, withLabels } from "./row_labels.ts";

/** The shortest time between two updates for progress, in ms. */
const UPDATE_MS = 200;

/** The display of a table while its rows are running. */
export interface TableView {
  /**
   * Calls `write` to print permanent output, which progress updates won't
   * overwrite.
   */
  print(write: () => void): void;
  /**
   * Shows that a row has started to run.
   *
   * @param logMs The time between progress lines if stderr is not a terminal.
   */
  began(row: Row, logMs?: number): void;
  progress(row: Row, text: string): void;
  /**
   * Called when a row has its result, or has failed and will be repeated alone.
   */
  ended(row: Row): void;
  /** Erases the progress display. */
  close(): void;
}

/** Returns the view that suits stderr. */
export function createView(rows: readonly Row[]): TableView {
  const { stderr, env } = process;
  return stderr.isTTY && env["TERM"] !== "dumb"
    ? new LiveTable(rows, stderr, paintFor(stderr, env))
    : new TableLog();
}

/** The state of a row that has failed while other rows were running. */
const WILL_REPEAT = "did not pass beside others, so it will run again alone";

/**
 * The view for files and pipes. It prints a line when a row starts, and another
 * when it ends.
 */
class TableLog implements TableView {
  readonly #statusLines = new Map<Row, StatusLine>();

  print(write: () => void): void {
    write();
  }

  began(row: Row, logMs?: number): void {
    const { id, unconfirmed } = row;
    const again = unconfirmed ? ", again and alone" : "";
    console.error(`== Challenge ${id}: ${describeProgram(row)}${again}`);
    this.#statusLines.set(row, new StatusLine(logMs));
  }

  progress(row: Row, text: string): void {
    this.#statusLines.get(row)?.show(`${row.id}: ${text}`);
  }

  ended(row: Row): void {
    this.#statusLines.get(row)?.end();
    const text = hasEnded(row) ? summaryOfRow(row) : WILL_REPEAT;
    console.error(`${row.id}: ${text}`);
  }

  close(): void {}
}

type Terminal = Pick<NodeJS.WriteStream, "columns" | "rows"> & {
  write(text: string): unknown;
};

/** The view for terminals. It redraws the whole table in place. */
export class LiveTable implements TableView {
  readonly #rows: readonly Row[];
  readonly #terminal: Terminal;
  readonly #paint: Paint;
  /** The progress of the rows that run. */
  readonly #progressByRow = new Map<Row, string>();
  /** The number of lines on the screen. */
  #drawnHeight = 0;
  #drawnAt = -Infinity;

  constructor(rows: readonly Row[], terminal: Terminal, paint: Paint) {
    this.#rows = rows;
    this.#terminal = terminal;
    this.#paint = paint;
  }

  print(write: () => void): void {
    this.close();
    write();
    this.#draw();
  }

  began(row: Row): void {
    this.#progressByRow.set(row, "starting");
    this.#draw();
  }

  progress(row: Row, text: string): void {
    this.#progressByRow.set(row, text);
    if (performance.now() - this.#drawnAt >= UPDATE_MS) this.#draw();
  }

  ended(row: Row): void {
    this.#progressByRow.delete(row);
    this.#draw();
  }

  close(): void {
    this.#replace([]);
  }

  #draw(): void {
    // The cursor can't return to a line that has wrapped or has scrolled away.
    const width = (this.#terminal.columns || 80) - 1;
    const height = Math.max((this.#terminal.rows || 24) - 1, 1);
    const rows = mergeEmptyRows(this.#rows);
    const lines = withLabels(rows, width)
      .map(({ row, label }) => this.#formatRow(row, label, width));
    const start = findFirstVisible(rows, height);
    this.#replace(lines.slice(start, start + height));
    this.#drawnAt = performance.now();
  }

  #formatRow(row: Row, label: string, width: number): string {
    const line = printable(label + this.#describeState(row)).slice(0, width);
    if (!hasEnded(row) || row.isOptional) return line;
    const summary = line.slice(label.length);
    return line.slice(0, label.length) + this.#paint(summary, shadeOfRow(row));
  }

  #describeState(row: Row): string {
    if (hasEnded(row)) return summaryOfRow(row);
    const idleText = row.unconfirmed ? WILL_REPEAT : "waiting";
    return this.#progressByRow.get(row) ?? idleText;
  }

  /** Moves the cursor up to the first line of the table, and writes the new lines over the old ones. */
  #replace(lines: readonly string[]): void {
    const up = this.#drawnHeight > 0 ? `\x1b[${this.#drawnHeight}A` : "";
    // Overwrite line by line. If the screen were cleared first, some terminals
    // would copy it to their scrollback.
    const text = lines.map((line) => `${line}\x1b[K\n`).join("");
    this.#terminal.write(`\r${up}${text}\x1b[J`);
    this.#drawnHeight = lines.length;
  }
}

/**
 * Returns the index of the topmost row on the screen. A table that is too high scrolls
 * down as far as its first row without a result.
 */
function findFirstVisible(rows: readonly Row[], height: number): number {
  const firstOpen = rows.findIndex((row) => !hasEnded(row));
  if (firstOpen === -1) return 0;
  const hiddenCount = Math.max(0, rows.length - height);
  return Math.min(firstOpen, hiddenCount);
}

/**
 * Replaces all but Latin, Greek and Cyrillic letters and their punctuation. That
 * covers control characters and wide characters, which would break the
 * layout. They can occur because a summary may quote a node's output.
 */
function printable(text: string): string {
  return text.replace(/[^ -~\u00a0-\u052f…]/gu, "?");
}
