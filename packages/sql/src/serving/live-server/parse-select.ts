/** Parses the text of a live query, or of a one-off read of a client. */

import type { Token } from "../../common/parser/lexer.ts";
import { type Parameter, parseSqlTemplate } from "../../language/statements/template.ts";
import type { StandardSelect } from "../../language/statements/views.ts";
import { LiveError, type QueryText } from "../../live-client/protocol.ts";

export interface WrittenSelect {
  readonly statement: StandardSelect;
  readonly text: string;
}

export function parseSelect(query: QueryText): WrittenSelect & { readonly tokens: readonly Token[] } {
  if (!("sql" in query)) throw new LiveError("invalid", "A SQL server has no named queries. Use connectSql.");
  const { statements, ...written } = parseSqlTemplate(query.sql, query.values as Parameter[], {
    dialect: "postgresql",
  });
  const [statement, second] = statements;
  if (statement?.type === "standard select" && statement.emit === undefined && second === undefined)
    return { statement, ...written };
  throw new LiveError("invalid", "The query must be one SELECT, without EMIT.");
}
