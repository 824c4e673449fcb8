/** Formats tables that fit into a terminal. If there are too many columns, each row is shown as a list. */
import { escapeControlCharacters } from "../../terminal/readable.ts";
import { displayWidth, truncateToWidth } from "./text-width.ts";

export interface TableColumn {
  readonly title: string;
  /** Numbers are aligned right. */
  readonly isNumeric?: boolean;
}

export const columnGap = "  ";
/** The minimum width of a truncated column. */
export const columnWidthMin = 8;

export class TableLayout {
  readonly #columns: readonly TableColumn[];
  readonly #room: number;
  /** Undefined if rows are shown as lists. */
  readonly #widths: readonly number[] | undefined;

  /** `preferred`: the width of each column's cells, or its maximum. `room`: the width of a line. */
  constructor(columns: readonly TableColumn[], preferred: readonly number[], room: number) {
    this.#columns = columns.map((column) => ({ ...column, title: escapeControlCharacters(column.title) }));
    this.#room = room;
    const wholeWidths = this.#columns.map(({ title }, index) => Math.max(displayWidth(title), preferred[index] ?? 0));
    this.#widths = fit(wholeWidths, room - columnGap.length * (columns.length - 1));
  }

  /** Returns the line of titles; an empty string if rows are shown as lists. */
  head(): string {
    return this.#widths === undefined ? "" : this.#line(this.#columns.map(({ title }) => title));
  }

  row(cells: readonly string[]): string {
    const shown = cells.map(escapeControlCharacters);
    return this.#widths === undefined ? this.#list(shown) : this.#line(shown);
  }

  #line(cells: readonly string[]): string {
    const line = cells.map((cell, index) => {
      const width = this.#widths?.[index] ?? 0;
      const shown = this.#room === Number.POSITIVE_INFINITY ? cell : truncateToWidth(cell, width);
      const blanks = " ".repeat(Math.max(0, width - displayWidth(shown)));
      return this.#columns[index]?.isNumeric === true ? blanks + shown : shown + blanks;
    });
    return `${line.join(columnGap).trimEnd()}\n`;
  }

  #list(cells: readonly string[]): string {
    const titleWidth = Math.min(Math.max(...this.#columns.map(({ title }) => displayWidth(title))), this.#room >> 1);
    const lines = this.#columns.map(({ title }, index) => {
      const shown = truncateToWidth(title, titleWidth);
      const blanks = " ".repeat(titleWidth - displayWidth(shown));
      return `${shown}${blanks}${columnGap}${truncateToWidth(cells[index] ?? "", this.#room - titleWidth - columnGap.length)}`.trimEnd();
    });
    return `${lines.join("\n")}\n\n`;
  }
}

/** Reduces the widest columns first. Returns undefined if the columns do not fit even with their minimum widths. */
function fit(preferred: readonly number[], room: number): readonly number[] | undefined {
  const widths = new Map<number, number>();
  let left = room;
  for (const [index, width] of [...preferred.entries()].sort(([, a], [, b]) => a - b)) {
    const share = Math.floor(left / (preferred.length - widths.size));
    if (share < Math.min(width, columnWidthMin)) return undefined;
    widths.set(index, Math.min(width, share));
    left -= Math.min(width, share);
  }
  return preferred.map((_, index) => widths.get(index) ?? 0);
}

const numberPattern = /^-?\d+(\.\d+)?$/;

/** For a known set of rows: each column is as wide as its widest cell. */
export function layOutTable(
  columns: readonly TableColumn[],
  rows: readonly (readonly string[])[],
  room: number,
): TableLayout {
  const widths = columns.map((_, index) => {
    const cells = rows.map((row) => displayWidth(escapeControlCharacters(row[index] ?? "")));
    return cells.reduce((widest, each) => Math.max(widest, each), 0);
  });
  return new TableLayout(columns, widths, room);
}

/** Formats a complete table. */
export function formatResultTable(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
  room: number,
): string {
  const columns = titles.map((title, index) => ({
    title,
    isNumeric: rows.every((cells) => numberPattern.test(cells[index] ?? "")),
  }));
  const layout = layOutTable(columns, rows, room);
  return layout.head() + rows.map((cells) => layout.row(cells)).join("");
}
