/** Decodes the entries of a store for a SELECT. For a stored table, only the needed columns are decoded. */

import { newRow } from "../../../common/values/new-row.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { RowDecoder } from "../../../engine/views/task/result-snapshot.ts";
import { rowBytesTypeTags as tags } from "../../../storage/formats/row-bytes-form.ts";
import { readSharedValue } from "../../../storage/formats/shared-texts.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";

/** How the `TableEntry` of a table's copy becomes a row. */
export interface TableLayout {
  /** For each column of the result, its position in the stored row, or -1. */
  readonly positions: readonly number[];
  /** The column with the timestamp. The column with the partition follows it. */
  readonly timeAt: number;
  readonly rowOf: (entry: StoreEntry) => Row;
  /** By position, the values for a row that was stored before its table got a column. */
  readonly missing?: Row;
}

/** A `TableEntry` begins with the tag of an array and its length. */
const [entryHeaderBytes, valuesBeforeRow] = [2, 3];
/** Up to this width, no list of notes ends with the byte of NULL. */
const narrowColumnsMax = 250;

export function wholeDecoder(rowOf: TableLayout["rowOf"]): RowDecoder {
  return { fromBytes: (reader) => rowOf(["", reader.value() as Row]), fromEntry: rowOf };
}

/** The decoded rows may have NULL in every column that is not in `columns`. */
export function tableDecoder(
  { positions, timeAt, rowOf, missing }: TableLayout,
  columns: readonly number[],
): RowDecoder {
  const whole = wholeDecoder(rowOf);
  if (columns.includes(timeAt) || columns.includes(timeAt + 1)) return whole;
  const stored = columns.filter((column, at) => (positions[column] as number) >= 0 && columns.indexOf(column) === at);
  stored.sort((one, other) => (positions[one] as number) - (positions[other] as number));
  const fromBytes: RowDecoder["fromBytes"] = (reader, end) => {
    const { bytes, at: start } = reader;
    reader.at = reader.endOfValues(start + entryHeaderBytes, valuesBeforeRow);
    const count = reader.enterArray() - 1;
    const row = newRow(positions.length);
    let next = 0;
    for (let at = 0; at < stored.length; at++) {
      const column = stored[at] as number;
      const position = positions[column] as number;
      if (position >= count) {
        row[column] = missing?.[position] ?? null;
        continue;
      }
      reader.at = reader.endOfValues(reader.at, position - next);
      row[column] = readSharedValue(reader);
      next = position + 1;
    }
    const notesAt = count <= narrowColumnsMax ? end - 1 : reader.endOfValues(reader.at, count - next);
    if (bytes[notesAt] === tags.null) return row;
    // The row can have a bad value, and the error names its key.
    reader.at = start;
    return whole.fromBytes(reader, end);
  };
  return { fromBytes, fromEntry: rowOf };
}
