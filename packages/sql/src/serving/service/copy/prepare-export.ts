/** COPY TO: a prepared SELECT whose rows are encoded as they arrive. */

import type { Query } from "../../../common/parser/query-tree.ts";
import { withSqlErrors } from "../../../common/statement-error.ts";
import type { CopyStatement } from "../../../language/statements/postgresql/copy.ts";
import { copyFormatOf } from "../../copy/copy-format.ts";
import { createCopyEncoder } from "../../copy/encode-rows.ts";
import type { PreparedStatement } from "../engine.ts";
import { PreparedSelect, type PreparedSelectContext } from "../selects/prepared-select.ts";

export async function prepareExport(
  statement: CopyStatement,
  query: Query,
  context: PreparedSelectContext,
): Promise<PreparedStatement> {
  const { text: queryText, at } = statement;
  const select = await PreparedSelect.create({ type: "standard select", query, queryText, at }, [], {
    ...context,
    readsTablesInPasses: true,
  });
  const { columns, parameterTypes } = select;
  const names = columns.map(({ name }) => name);
  const format = withSqlErrors(context.text, () => copyFormatOf(statement, names));
  return {
    parameterTypes,
    columns: undefined,
    copy: { direction: "out", isBinary: format.name === "binary", columnCount: columns.length },
    async *run(values, options) {
      const encoder = createCopyEncoder(format, columns);
      // The header waits for the first rows, so that a refused query writes nothing.
      let pieces = encoder.header === undefined ? [] : [[encoder.header]];
      let count = 0;
      for await (const rows of select.run(values, options)) {
        yield [...pieces, ...rows.map((row) => [encoder.row(row)])];
        pieces = [];
        count += rows.length;
      }
      const end = encoder.end();
      yield end === undefined ? pieces : [[end]];
      return `COPY ${count}`;
    },
  };
}
