/** The table formats of Kafka's tools, whose columns scripts parse. */

/** Cells are padded to the width of their column, except the last one. Longer cells are not truncated. */
export function formatColumns(widths: readonly number[], rows: readonly (readonly (string | number)[])[]): string {
  return joinLines(rows.map((cells) => cells.map((cell, at) => String(cell).padEnd(widths[at] ?? 0)).join(" ")));
}

/** Separates the columns with tabs, also after the last one, and pads each cell to the widest of its column. */
export function formatTabSeparated(titles: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const all = [titles, ...rows];
  const widths = titles.map((_, at) => Math.max(...all.map((cells) => String(cells[at]).length)));
  return joinLines(all.map((cells) => cells.map((cell, at) => `${String(cell).padEnd(widths[at] ?? 0)}\t`).join("")));
}

export function joinLines(all: readonly string[]): string {
  return all.map((line) => `${line}\n`).join("");
}
