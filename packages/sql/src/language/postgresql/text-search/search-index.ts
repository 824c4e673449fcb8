/**
 * A search index maps *terms* to rows. It takes them from its *documents*, which are the items of CREATE INDEX: the
 * lexemes of `to_tsvector('english', body)`, or the trigrams of `name gin_trgm_ops`. A document is stored as a *shape*
 * with placeholders for its columns and constants. This file defines and prints documents, and finds a row's terms.
 */

import { postgresqlDialect } from "../../../common/dialects.ts";
import type { Expression } from "../../../common/parser/expression-tree.ts";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { TokenReader } from "../../../common/parser/token-reader.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { resolveType } from "../../../common/values/resolve-type.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { FunctionRegistry } from "../../expressions/calls/registry.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { ColumnScope } from "../../expressions/scope.ts";
import { searchConfigurationOf, termSettingsOf } from "../../settings/database-settings.ts";
import { postgresqlVersion } from "../../settings/statement-version.ts";
import type { DataSource, SearchDocument, ViewIndex } from "../../sources/source.ts";
import { compileStandardExpression } from "../expressions/compile.ts";
import { tryEvaluate } from "../expressions/evaluation.ts";
import { readStandardExpression } from "../parser/expressions.ts";
import { allNodes } from "../parser/nodes.ts";
import { documentFormOf, documentFunctions, isOpaque, isPlainText, printDocument } from "./documents.ts";
import { type TermKind, termsOf } from "./terms.ts";

type Columns = Pick<DataSource, "columns" | "database">;

export interface CompiledSearchIndex {
  /** The positions of the columns that it reads. */
  readonly inputs: readonly number[];
  readonly termsOf: (row: Row) => Set<string>;
}

/** It begins the terms of the document at this position in its index. */
export const documentPrefix = (position: number): string => String.fromCharCode(position);

/**
 * A row has this term if the document at this position fails for the row, as for invalid JSON. Such a row must not stop
 * its table, so each search finds the row, and the recheck reports the error as a scan would.
 */
export const failureTerm = (position: number): string => documentPrefix(0x80 + position);

const isSearchable = (kind: TermKind, type: SqlType | null): boolean =>
  kind === "lexemes" ? isOpaque(type, "tsvector") : isPlainText(type) || isOpaque(type, "citext");

/** Takes an item of CREATE INDEX, such as `lower(name) gin_trgm_ops`. Returns the reason if it cannot be indexed. */
export function defineDocument(item: string, source: Columns): SearchDocument<string> | string {
  try {
    const reader = new TokenReader(item, undefined, postgresqlDialect);
    const expression = readStandardExpression(reader);
    const kind = /\bgi(?:n|st)_trgm_ops\b/i.test(item.slice(reader.next.start)) ? "trigrams" : "lexemes";
    const compile = (node: Expression): CompiledExpression => compileOver(node, source);
    if (!isSearchable(kind, compile(expression).type))
      return "a search index takes a tsvector, or a text with gin_trgm_ops";
    const form = documentFormOf(expression, {
      configuration: searchConfigurationOf(source.database),
      typeOf: (node) => compile(node).type,
      columnOf: (node) => source.columns[positionOf(node, source)]?.name,
      constantOf: (node) =>
        allNodes(node).some(({ type }) => type === "column") || !compile(node).isLiteral ? undefined : compile(node),
    });
    const constants = form?.constants.map(({ evaluate }) => evaluate([]));
    // A plain column has the same terms with any settings.
    const settings = form?.shape === "$" ? undefined : termSettingsOf(source.database);
    if (form && constants?.every((value) => typeof value === "string"))
      return { ...form, kind, constants, ...(settings && { settings }) };
    return `a search index takes only columns of texts or integers, constant texts, ||, ->> and the functions ${documentFunctions.join(", ")}`;
  } catch (error) {
    if (error instanceof StatementError)
      return error.message.replace(/^./, (first) => first.toLowerCase()).replace(/\.$/, "");
    throw error;
  }
}

/** Returns the items of CREATE INDEX. */
export function printDocuments(
  { columns, search = [] }: Pick<ViewIndex, "columns" | "search">,
  quote: (column: string) => string,
): string[] {
  return search.map((document) => {
    const text = printDocument({ ...document, columns: document.columns.map((at) => quote(columns[at]?.name ?? "")) });
    return document.kind === "trigrams" ? `${text} gin_trgm_ops` : text;
  });
}

/** Returns undefined if this version of the table lacks a column, or has one of a type that does not fit. */
export function compileSearchIndex(
  { columns, search = [], term: ofKey }: ViewIndex,
  source: Columns,
): CompiledSearchIndex | undefined {
  const inputs = columns.map(({ name }) => source.columns.findIndex((each) => each.name === name));
  if (inputs.includes(-1)) return undefined;
  const renamed = source.columns.map((column, at) => ({ ...column, name: `C${at}` }));
  const documents = search.flatMap(({ kind, settings, ...form }, position) => {
    const numbered = { columns: renamed, ...(settings && { database: settings }) };
    const text = printDocument({ ...form, columns: form.columns.map((at) => `c${inputs[at]}`) });
    if (typeof defineDocument(kind === "trigrams" ? `${text} gin_trgm_ops` : text, numbered) === "string") return [];
    const { evaluate } = compileOver(
      readStandardExpression(new TokenReader(text, undefined, postgresqlDialect)),
      numbered,
    );
    return { kind, evaluate, position };
  });
  if (documents.length < search.length) return undefined;
  return {
    inputs,
    termsOf(row) {
      const terms = new Set<string>();
      const own = ofKey && tryEvaluate((all) => ofKey.of(inputs.map((at) => all[at] ?? null)) ?? null, row);
      if (typeof own === "string") terms.add(own);
      for (const { kind, evaluate, position } of documents) {
        const [value, prefix] = [tryEvaluate(evaluate, row), documentPrefix(position)];
        if (value === undefined) terms.add(failureTerm(position));
        else if (typeof value === "string") for (const term of termsOf(kind, value)) terms.add(prefix + term);
      }
      return terms;
    },
  };
}

function positionOf(node: Expression, { columns }: Columns): number {
  const name = node.type === "column" ? node.name.name.toUpperCase() : undefined;
  return columns.findIndex((each) => each.name.toUpperCase() === name);
}

function compileOver(expression: Expression, source: Columns): CompiledExpression {
  const scope: ColumnScope = {
    known: () => undefined,
    column(node) {
      const index = positionOf(node, source);
      const type = source.columns[index]?.type;
      if (type === undefined) throw new StatementError(node, `There is no column ${defaultSpelling(node.name.name)}.`);
      return { index, type };
    },
  };
  return compileStandardExpression(expression, scope, {
    functions: new FunctionRegistry([]),
    version: postgresqlVersion,
    database: source.database,
    resolveType: (type) => resolveType(type, new Map()),
  });
}
