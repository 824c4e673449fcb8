/**
 * Parses and prints the statement that creates a stream or table, over a topic or from a query:
 *
 *     CREATE [OR REPLACE] [SOURCE] STREAM | TABLE [IF NOT EXISTS] name [(columns)] [WITH (…)] [AS SELECT …]
 *
 * SOURCE makes the stream or table read-only.
 *
 * With the trait `hasStandardDdl`, the columns and constraints have PostgreSQL's syntax, and
 * KAFKA_TOPIC is optional. A table without KAFKA_TOPIC *owns* its topic, so DROP deletes its rows.
 */

import { orderedKeyOf, printColumnDefinition, readColumnDefinition } from "../../common/parser/columns.ts";
import { printAsWritten, printIdentifier, printProperties, readProperties } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, WithClauseProperty, WithoutTextRange } from "../../common/parser/tree.ts";
import { printSelect, readSelect, type SelectStatement, standardStreamQuery } from "../ksqldb/parser/select.ts";
import { refuseUnsupported } from "../postgresql/parser/words.ts";
import { type Constraint, isUniqueIndex } from "../sources/constraints.ts";
import type { SourceDeclaration, SourceKind } from "../sources/declaration.ts";
import { booleanOf, isNamed } from "../sources/source-properties.ts";
import {
  printDatabaseUnique,
  readColumn,
  tryReadDatabaseUnique,
  tryReadTableConstraint,
  withKeyOrder,
  withPrimaryKey,
} from "./postgresql/columns.ts";
import { printConstraint } from "./postgresql/constraints.ts";
import { inOwnDialect, isAtStatementEnd, readNewName, readNewTableName } from "./postgresql/parts.ts";
import { storageReason } from "./postgresql/without-effect.ts";
import { printWatermark, tryReadWatermark } from "./watermark.ts";

export interface CreateSource extends SourceDeclaration {
  readonly query?: SelectStatement;
}

export function readSourceKind(reader: TokenReader): SourceKind {
  if (reader.takeWord("STREAM")) return "STREAM";
  reader.expectWord("TABLE");
  return "TABLE";
}

/** The storage parameters of PostgreSQL's tables, which a dump has. */
const storageParameter = /^(?:fillfactor|autovacuum_\w+|toast_tuple_target|parallel_workers)$/i;

/** Parses what follows CREATE. */
export function readCreateSource(reader: TokenReader): WithoutTextRange<CreateSource> {
  const isReplacing = reader.takeWord("OR", "REPLACE");
  const isReadOnly = reader.takeWord("SOURCE");
  const isUnlogged = reader.dialect.hasStandardDdl && reader.takePhrase("UNLOGGED");
  const kind = readSourceKind(reader);
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = kind === "TABLE" && !isReadOnly ? readNewTableName(reader) : readNewName(reader);
  const hasElements = reader.isSymbol("(");
  if (name.schema !== undefined && !hasElements) reader.refuse("a table in a schema other than public needs columns");
  const { key = [], ...elements }: ReturnType<typeof readElements> = hasElements
    ? inOwnDialect(reader, (own) => readElements(own, kind))
    : { columns: [] };
  if (reader.dialect.hasStandardDdl) refuseUnsupported(reader, ["PARTITION BY", "PARTITION OF", "INHERITS"]);
  const all = readProperties(reader);
  const adoption = reader.dialect.hasStandardDdl ? all.find((each) => isNamed(each, "ADOPT_TOPIC")) : undefined;
  const given = all.filter((each) => each !== adoption);
  const properties = given.filter(({ name }) => !reader.dialect.hasStandardDdl || !storageParameter.test(name.name));
  const notices =
    isUnlogged || properties.length < given.length
      ? [`UNLOGGED or a storage parameter has no effect: ${storageReason}.`]
      : [];
  const isQuery = !hasElements && !isReadOnly && reader.takeWord("AS");
  if (isQuery && kind === "TABLE" && reader.dialect.hasStandardDdl) requireEmit(reader);
  const query = isQuery ? { query: readQuery(reader, kind) } : {};
  const create: WithoutTextRange<CreateSource> = {
    type: "create source",
    kind,
    isReplacing,
    isReadOnly,
    isIfNotExists,
    name,
    ...elements,
    columns: withKeyOrder(elements.columns, key),
    ...(notices.length > 0 && { notices }),
    ...(adoption && booleanOf(adoption) && { adoptsTopic: true }),
    properties,
    ...query,
  };
  const complete = reader.dialect.hasStandardDdl && !isQuery ? withDefaultTopic(create) : create;
  if (adoption && (isQuery || complete.properties.some((each) => isNamed(each, "KAFKA_TOPIC"))))
    reader.refuse("only a table with columns and no KAFKA_TOPIC can have ADOPT_TOPIC", adoption.at.start);
  return complete;
}

/** Tries standard SQL first. The catalogue accepts ksqlDB's reading only for a query that exists already. */
function readQuery(reader: TokenReader, kind: SourceKind): SelectStatement {
  if (kind === "TABLE" || !reader.dialect.hasStandardStreamQueries) return readSelect(reader);
  // ksqlDB would take the word for a column.
  if (reader.wordAhead(1) === "DISTINCT") return reader.firstOf(standardStreamQuery);
  const readWhole = (own: TokenReader): SelectStatement => {
    const select = readSelect(own);
    return isAtStatementEnd(own) ? select : own.fail();
  };
  return reader.firstOf(standardStreamQuery, { read: readWhole });
}

/** Only a declaration with STORED keeps the order of its PRIMARY KEY. The logged text of the others must not change. */
export const hasStoredProperty = (properties: readonly WithClauseProperty[]): boolean =>
  properties.some((each) => isNamed(each, "STORED"));

/** PostgreSQL would copy the rows once. Only EMIT shows that ksqlDB's statement is meant. */
function requireEmit(reader: TokenReader): void {
  for (let ahead = 0; reader.wordAhead(ahead) !== "EMIT"; ahead++)
    if (reader.peek(ahead).kind === "end")
      reader.refuse("CREATE TABLE … AS is not supported. Use CREATE MATERIALIZED VIEW");
}

/** Adds a KAFKA_TOPIC with the source's name. A writable table with columns gets none, because it owns its topic. */
function withDefaultTopic(create: WithoutTextRange<CreateSource>): WithoutTextRange<CreateSource> {
  const { kind, columns, isReadOnly, properties } = create;
  const isDeclared = columns.length > 0 && !isReadOnly;
  if ((kind === "TABLE" && isDeclared) || properties.some((each) => isNamed(each, "KAFKA_TOPIC"))) return create;
  const { name, written: value = name, at } = create.name;
  const topic: WithClauseProperty = { name: { name: "KAFKA_TOPIC", at }, value: { type: "text", value, at }, at };
  return { ...create, properties: [topic, ...properties], createsTopic: isDeclared };
}

function readElements(
  reader: TokenReader,
  kind: SourceKind,
): Pick<CreateSource, "columns" | "watermark" | "uniqueKeys" | "constraints"> & {
  readonly key?: readonly Identifier[];
} {
  const constraints: Constraint[] = [];
  const readElement = () =>
    reader.dialect.hasStandardDdl
      ? (tryReadDatabaseUnique(reader) ??
        tryReadTableConstraint(reader, constraints) ??
        readColumn(reader, constraints))
      : readColumnDefinition(reader);
  const elements = reader.inParentheses(() => reader.list(() => tryReadWatermark(reader) ?? readElement()));
  const [watermark, second] = elements.filter((element) => "delayMs" in element);
  if (watermark !== undefined && kind === "TABLE")
    reader.refuse("only a stream can have a WATERMARK", watermark.at.start);
  if (second !== undefined) reader.refuse("a stream can have only one WATERMARK", second.at.start);
  let columns = elements.filter((element) => "dataType" in element);
  const keys = elements.filter((element): element is Identifier[] => Array.isArray(element) && element.length > 0);
  for (const key of keys) {
    if (columns.some(({ role }) => role === "PRIMARY KEY"))
      reader.refuse("a table can have only one PRIMARY KEY", key[0]?.at.start);
    columns = withPrimaryKey(columns, key, ({ at }, reason) => reader.refuse(reason, at.start));
  }
  const uniqueKeys = elements.flatMap((element) => ("unique" in element ? [element.unique] : []));
  return {
    columns,
    key: keys[0] ?? [],
    ...(watermark && { watermark }),
    ...(uniqueKeys.length > 0 && { uniqueKeys }),
    ...(constraints.length > 0 && { constraints }),
  };
}

export function printCreateSource(create: CreateSource): string {
  const constraints = create.constraints?.filter((each) => !isUniqueIndex(each)) ?? [];
  const keyName = constraints.find(({ kind }) => kind === "primary key");
  const key = orderedKeyOf(create.columns) ?? (keyName && create.columns.filter(({ role }) => role === "PRIMARY KEY"));
  const keyColumns = key?.map(({ name }) => name.token ?? printIdentifier(name)).join(", ");
  const elements = [
    ...create.columns.map((each) => printColumnDefinition(key?.includes(each) ? { ...each, role: undefined } : each)),
    ...(keyColumns ? [`${keyName ? printConstraint(keyName) : "PRIMARY KEY"} (${keyColumns})`] : []),
    ...constraints.filter(({ kind }) => kind !== "primary key").map(printConstraint),
    ...(create.uniqueKeys ?? []).map(printDatabaseUnique),
  ];
  if (create.watermark !== undefined) elements.push(printWatermark(create.watermark));
  return [
    "CREATE ",
    create.isReplacing ? "OR REPLACE " : "",
    create.isReadOnly ? "SOURCE " : "",
    `${create.kind} `,
    create.isIfNotExists ? "IF NOT EXISTS " : "",
    printAsWritten(create.name),
    elements.length === 0 ? "" : ` (${elements.join(", ")})`,
    printProperties(create.properties),
    create.query === undefined ? "" : ` AS ${printSelect(create.query)}`,
  ].join("");
}
