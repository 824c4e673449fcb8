/** The columns of a table in their order, each with a number that survives a rename, as in PostgreSQL's catalog. */
import type { ColumnEdit } from "../binlog/column-edits.ts";

export interface NumberedColumn {
  readonly name: string;
  /** It is given once, and says nothing about the order. */
  readonly position: number;
  /** Known once the catalog or a row has shown the column. */
  readonly isKey?: true;
}

export interface TableLayout {
  /** The numbers of columns are only comparable between layouts with the same id. */
  readonly id: number;
  readonly columns: readonly NumberedColumn[];
  readonly nextPosition: number;
}

export interface EditedLayout {
  readonly layout: TableLayout;
  /** By their new names, the names that renamed columns had before. */
  readonly renamed: ReadonlyMap<string, string>;
  /** False if a rename does not fit, because the layout is from another time than the statement. */
  readonly isExact: boolean;
}

export const createLayout = (id: number, names: readonly string[]): TableLayout => ({
  id,
  columns: names.map((name, position) => ({ name, position })),
  nextPosition: names.length,
});

/** The server ignores the case of a column's name. */
export const isSameName = (a: string, b: string): boolean => a === b || a.toUpperCase() === b.toUpperCase();

export const hasSameNames = (a: readonly { name: string }[], b: readonly { name: string }[]): boolean =>
  a.length === b.length && a.every(({ name }, at) => isSameName(name, b[at]?.name ?? ""));

/** As in the server, DROP and CHANGE take the names from before the statement, and AFTER takes those from after it. */
export function applyColumnEdits(before: TableLayout, edits: readonly ColumnEdit[]): EditedLayout {
  const find = (list: readonly NumberedColumn[], name: string) => list.find((each) => isSameName(each.name, name));
  const changes = edits.filter((edit) => edit.type === "change");
  const changeOf = (column: NumberedColumn) => changes.find(({ name }) => isSameName(name, column.name));
  const kept = before.columns.filter(({ name }) => !edits.some((e) => e.type === "drop" && isSameName(e.name, name)));
  const unmoved = kept.filter((column) => changeOf(column)?.to === undefined);
  const renamed = new Map<string, string>();
  let [nextPosition, isExact] = [before.nextPosition, true];
  let columns = kept.flatMap((column) => {
    const to = changeOf(column)?.to;
    if (to === undefined) return column;
    const namesake = find(unmoved, to);
    renamed.set(namesake?.name ?? to, column.name);
    isExact &&= namesake === undefined;
    return namesake === undefined ? { ...column, name: to } : [];
  });
  for (const edit of edits) {
    if (edit.type === "drop") continue;
    const source = edit.type === "change" ? find(kept, edit.name) : undefined;
    const name = (edit.type === "change" && edit.to) || edit.name;
    const present = find(columns, name);
    if (edit.type === "add" && present !== undefined) continue;
    if (edit.type === "change" && source === undefined) {
      if (edit.isOptional || edit.to === undefined) continue;
      renamed.set(present?.name ?? name, edit.name);
      isExact = false;
    }
    const column = present ?? { name, position: nextPosition++ };
    const { place } = edit;
    if (present !== undefined && place === undefined) continue;
    columns = columns.filter((each) => each !== column);
    const previous = typeof place === "object" ? find(columns, place.after) : undefined;
    columns.splice(place === "first" ? 0 : previous ? columns.indexOf(previous) + 1 : columns.length, 0, column);
  }
  return { layout: { id: before.id, columns, nextPosition }, renamed, isExact };
}
