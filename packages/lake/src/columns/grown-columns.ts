/**
 * Adds columns for fields that a table does not have yet. The first records with a field decide about its type; within
 * one commit a column of whole numbers can still become one of fractions, later it cannot (Iceberg's rule).
 */
import { typeOfJson } from "./cells.ts";
import { type Column, type ColumnType, isRecordColumn, nameKey, recordColumns } from "./column.ts";
import { type DecodedRecord, Unfit } from "./decoded-record.ts";

/** Records whose keys are data, such as user names, would otherwise create columns without end. */
export const columnsMax = 500;
const nameLengthMax = 200;
/** If a commit has more new fields than there is room for, only those in this share of its records get columns. */
const commonShare = 0.01;

export interface GrownColumns {
  /** The fields of the records, then those that every table has. */
  readonly columns: readonly Column[];
  readonly lastId: number;
}

interface NewField {
  readonly name: string;
  type: ColumnType;
  /** The records that have it. */
  records: number;
}

export function grownColumns(current: GrownColumns, records: readonly DecodedRecord[]): GrownColumns {
  const room = columnsMax - current.columns.length;
  if (room <= 0) return current;
  const fields = newFields(current.columns, records);
  // Generated keys must not take the room of the fields that come later.
  const common =
    fields.length <= room ? fields : fields.filter((field) => field.records >= records.length * commonShare);
  const added = common.slice(0, room);
  if (added.length === 0) return current;
  let { lastId } = current;
  const columns = added.map(({ name, type }): Column => ({ id: ++lastId, name, required: false, type }));
  const [own, ofRecords] = [
    current.columns.filter((column) => !isRecordColumn(column)),
    current.columns.filter(isRecordColumn),
  ];
  return { columns: [...own, ...columns, ...ofRecords], lastId };
}

function newFields(columns: readonly Column[], records: readonly DecodedRecord[]): readonly NewField[] {
  const known = new Set(columns.map(({ name }) => nameKey(name)));
  const found = new Map<string, NewField>();
  for (const { fields, types, expected } of records) {
    for (const name in fields) {
      const value = fields[name];
      const declared = types?.get(name);
      if (known.has(name) && declared === undefined) continue;
      const key = nameKey(name);
      if (known.has(key)) continue;
      const hasType = value !== null && !(value instanceof Unfit);
      const type = declared ?? (hasType ? (expected?.get(name) ?? typeOfJson(value)) : undefined);
      if (type === undefined || !isColumnName(name)) continue;
      const field = found.get(key) ?? { name, type, records: 0 };
      field.type = widerType(field.type, type);
      if (field.records++ === 0) found.set(key, field);
    }
  }
  return [...found.values()];
}

/** Engines cannot read a table whose metadata has a null character or half of a surrogate pair. */
function isColumnName(name: string): boolean {
  return name !== "" && name.length <= nameLengthMax && name.isWellFormed() && !name.includes("\0");
}

export const firstColumns: GrownColumns = { columns: recordColumns, lastId: recordColumns.length };

function widerType(one: ColumnType, other: ColumnType): ColumnType {
  const numbers: readonly ColumnType[] = ["int", "long", "double"];
  const [first, second] = [numbers.indexOf(one), numbers.indexOf(other)];
  return first < 0 || second < 0 ? one : (numbers[Math.max(first, second)] ?? one);
}
