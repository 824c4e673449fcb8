/** Compares the changes of a table with its definition, for targets whose columns have types. */
import { isIntegerKind, parseType, type Type } from "@samsa/values";
import { memoize } from "../../connector/memoize.ts";
import type { Row, RowChange, TypedColumnValue } from "../../connector/rows/row-change.ts";
import {
  type ColumnDefinition,
  isSameKey,
  outdatedColumnsOf,
  type TableDefinition,
} from "../../connector/rows/table-definition.ts";
import { inferPostgresColumnType } from "../postgresql-sink/column-type.ts";
import { fitsColumnType } from "../postgresql-sink/widening.ts";

/** Leaves out what a later snapshot replaces, and the columns that the source has dropped. */
export function withoutOutdated(
  changes: readonly RowChange[],
  definitions: ReadonlyMap<string, TableDefinition>,
): readonly RowChange[] {
  if (definitions.size === 0) return changes;
  return changes.flatMap((change) => {
    const definition = definitions.get(change.topic);
    if (definition === undefined || change.isTruncate) return change;
    return memoize(filters, definition, () => createFilter(definition))(change) ?? [];
  });
}

type Filter = (change: RowChange) => RowChange | undefined;

const filters = new WeakMap<TableDefinition, Filter>();

function createFilter(definition: TableDefinition): Filter {
  const { columns, formerColumns, formerKeys } = definition;
  const outdated = outdatedColumnsOf(definition);
  const retypedKey = columns.filter(
    ({ name }) => definition.key.includes(name) && outdated.some((each) => each.name === name),
  );
  const dropped = formerColumns.map(({ name }) => name).filter((name) => columns.every((each) => each.name !== name));
  const withoutDropped = (row: Row | undefined): Row | undefined =>
    row && new Map([...row].filter(([name]) => !dropped.includes(name)));
  return (change) => {
    const { key, row, before } = change;
    const values = row ?? before;
    if (formerKeys.some((former) => isSameKey(former, [...(key?.keys() ?? [])]))) return undefined;
    if (values === undefined)
      return retypedKey.every((each) => canBeKey(key?.get(each.name), each)) ? change : undefined;
    if (outdated.some((each) => hasType(values.get(each.name), each))) return undefined;
    if (!dropped.some((name) => values.has(name))) return change;
    return { ...change, row: withoutDropped(row), before: withoutDropped(before) };
  };
}

const hasType = (value: TypedColumnValue | undefined, { sqlType }: ColumnDefinition): boolean =>
  value?.sourceType !== undefined && inferPostgresColumnType(value) === sqlType;

const familyOf = ({ kind }: Type): string => (isIntegerKind(kind) ? "integer" : kind);

/** A tombstone does not name its SQL types, and has no types at all if its key is text. */
function canBeKey(key: TypedColumnValue | undefined, { type, sqlType }: ColumnDefinition): boolean {
  if (key?.type !== undefined && familyOf(key.type) !== familyOf(parseType(type))) return false;
  return sqlType === "uuid" ? /^[\da-f-]{36}$/i.test(String(key?.value)) : fitsColumnType(key?.value, sqlType);
}
