/**
 * Parses the CREATE statement that a materialized view's query keeps as text, and compares it with a new statement for
 * OR REPLACE and IF NOT EXISTS. Also reads ALLOW_HISTORY_LOSS, with which a user agrees to compute a view again
 * although its topics have lost records.
 */

import { scanTokens } from "../../common/parser/lexer.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import type { WithClauseProperty } from "../../common/parser/tree.ts";
import { StatementError } from "../../common/statement-error.ts";
import { dialectOf } from "../../language/settings/statement-version.ts";
import { isNamed } from "../../language/sources/source-properties.ts";
import type { CreateView } from "../../language/statements/views.ts";
import type { Catalogue } from "./catalogue.ts";
import { type PersistentQuery, parseStoredStatement } from "./persistent-query.ts";
import { versionsOfView } from "./view-versions.ts";

export const historyLossProperty = "ALLOW_HISTORY_LOSS";

export function allowsHistoryLoss(
  properties: readonly WithClauseProperty[],
  { isRefresh }: { readonly isRefresh: boolean },
): boolean {
  const other = properties.find((property) => !isNamed(property, historyLossProperty));
  if (isRefresh && other !== undefined) throw new StatementError(other, `REFRESH takes only ${historyLossProperty}.`);
  const given = properties.findLast((each) => isNamed(each, historyLossProperty))?.value;
  if (given === undefined) return false;
  const text = "value" in given ? String(given.value).toLowerCase() : "";
  if (text !== "true" && text !== "false")
    throw new StatementError(given, `${historyLossProperty} must be true or false.`);
  return text === "true";
}

export function withoutReplacing(create: CreateView): CreateView {
  return {
    ...create,
    isReplacing: false,
    properties: create.properties.filter((each) => !isNamed(each, historyLossProperty)),
  };
}

/** The query must be that of a view. */
export function storedDefinitionOf(query: PersistentQuery): CreateView {
  return parseStoredStatement(query) as CreateView;
}

/** Spaces, comments and the case of keywords do not count. */
export function hasSameQuery(create: CreateView, query: PersistentQuery): boolean {
  const textOf = ({ queryText, columns, emit }: CreateView): string =>
    JSON.stringify([
      Array.from(
        scanTokens(queryText, () => dialectOf(query)),
        ({ kind, value }) => [kind, value],
      ),
      columns.map(({ name }) => name),
      emit === "FINAL",
    ]);
  try {
    return textOf(create) === textOf(storedDefinitionOf(query));
  } catch (error) {
    // The text is of another dialect.
    if (error instanceof SqlError) return false;
    throw error;
  }
}

export function changedDefinitionWarnings(create: CreateView, catalogue: Catalogue): string[] {
  const { current, next = current } = versionsOfView(create.name.name, catalogue);
  if (next === undefined || hasSameQuery(create, next)) return [];
  return [
    `${next.into} has another query than this statement, and keeps it. Use CREATE OR REPLACE MATERIALIZED VIEW to change it.`,
  ];
}
