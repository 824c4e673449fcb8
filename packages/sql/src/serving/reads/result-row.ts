/** A row of the result of a one-off or push query. */
import type { Row } from "../../common/values/sql-value.ts";

export interface ResultRow {
  readonly columns: Row;
  /** The row of a table was deleted. Only the key columns have values. */
  readonly isDeletion?: true;
}
