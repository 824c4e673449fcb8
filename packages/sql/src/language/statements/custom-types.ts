/**
 * Parses and prints the statements for named types. The last two are only in the dialect `postgresql`.
 *
 *     CREATE TYPE [IF NOT EXISTS] name AS type          DROP TYPE [IF EXISTS] name [CASCADE | RESTRICT]
 *     CREATE DOMAIN name [AS] type [NOT NULL] [CHECK (…)]
 *     ALTER TYPE name RENAME TO name | ADD VALUE [IF NOT EXISTS] 'label' [BEFORE | AFTER 'label']
 */

import { type DataType, printDataType, readDataType } from "../../common/parser/data-types.ts";
import { printAsWritten, printIdentifier, readTextLiteral } from "../../common/parser/names.ts";
import { readPostgresqlType } from "../../common/parser/postgresql-types.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, TextLiteral, WithoutTextRange } from "../../common/parser/tree.ts";
import { refuseUnsupported } from "../postgresql/parser/words.ts";
import type { CheckConstraint, Domain } from "../sources/constraints.ts";
import { printConstraint, readConstraintName, tryReadConstraint } from "./postgresql/constraints.ts";
import { isAtStatementEnd, readCatalogueName, readNewName, takeCascade } from "./postgresql/parts.ts";

export interface CreateType extends SyntaxNode {
  readonly type: "create type";
  readonly isIfNotExists: boolean;
  readonly name: Identifier;
  readonly dataType: DataType;
  /** Set for CREATE DOMAIN. */
  readonly domain?: Omit<Domain, "name">;
  /** CREATE OR REPLACE DOMAIN, which gives an existing domain other constraints. */
  readonly isReplacing?: boolean;
}

export interface DropType extends SyntaxNode {
  readonly type: "drop type";
  readonly isIfExists: boolean;
  readonly name: Identifier;
}

/** Parses what follows CREATE TYPE. */
export function readCreateType(reader: TokenReader): WithoutTextRange<CreateType> {
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const name = readNewName(reader);
  reader.expectWord("AS");
  if (reader.dialect.hasPostgresqlTypeNames && reader.symbolAhead(0) === "(")
    reader.refuse("a composite type is not supported. Use STRUCT<name type, …>");
  return {
    type: "create type",
    isIfNotExists,
    name,
    dataType: reader.dialect.hasPostgresqlTypeNames ? readPostgresqlType(reader) : readDataType(reader),
  };
}

/** Parses what follows CREATE DOMAIN. */
export function readCreateDomain(reader: TokenReader): WithoutTextRange<CreateType> {
  const name = readNewName(reader);
  reader.takeWord("AS");
  const dataType = readPostgresqlType(reader);
  const checks: CheckConstraint[] = [];
  let isNotNull = false;
  while (!isAtStatementEnd(reader)) {
    refuseUnsupported(reader, ["DEFAULT", "COLLATE", "UNIQUE", "REFERENCES"], " of a domain");
    const check = tryReadConstraint(reader, reader.takePhrase("CONSTRAINT") ? readConstraintName(reader) : "");
    if (check?.kind === "check") checks.push(check);
    else if (check !== undefined) reader.refuse("a domain can only have CHECK and NOT NULL", check.at.start);
    else if (reader.takeWord("NOT", "NULL")) isNotNull = true;
    else reader.expectWord("NULL");
  }
  return { type: "create type", isIfNotExists: false, name, dataType, domain: { isNotNull, checks } };
}

export function printCreateType({ isIfNotExists, isReplacing, name, dataType, domain }: CreateType): string {
  const definition = `${printAsWritten(name)} AS ${printDataType(dataType)}`;
  if (domain === undefined) return `CREATE TYPE ${isIfNotExists ? "IF NOT EXISTS " : ""}${definition}`;
  const constraints = [...(domain.isNotNull ? ["NOT NULL"] : []), ...domain.checks.map(printConstraint)];
  return [`CREATE ${isReplacing ? "OR REPLACE " : ""}DOMAIN ${definition}`, ...constraints].join(" ");
}

/** Parses what follows DROP TYPE. */
export function readDropType(reader: TokenReader): WithoutTextRange<DropType> {
  const isIfExists = reader.takeWord("IF", "EXISTS");
  const name = readCatalogueName(reader);
  // A type that a column has is refused in either case, because CASCADE would drop that column.
  if (reader.dialect.hasStandardDdl) takeCascade(reader);
  return { type: "drop type", isIfExists, name };
}

export function printDropType({ isIfExists, name }: DropType): string {
  return `DROP TYPE ${isIfExists ? "IF EXISTS " : ""}${printIdentifier(name)}`;
}

export interface AlterType extends SyntaxNode {
  readonly type: "alter type";
  readonly name: Identifier;
  readonly change: Identifier | AddedLabel;
  readonly text: string;
}

export interface AddedLabel {
  readonly isIfNotExists: boolean;
  readonly label: TextLiteral;
  readonly before: TextLiteral | undefined;
  readonly after: TextLiteral | undefined;
}

export function readAlterType(reader: TokenReader): WithoutTextRange<AlterType> {
  const [parts, text] = reader.withText(() => {
    const name = readCatalogueName(reader);
    refuseUnsupported(reader, ["RENAME VALUE", "OWNER"], " in ALTER TYPE");
    return { name, change: reader.takeWord("RENAME", "TO") ? readNewName(reader) : readAddedLabel(reader) };
  });
  return { type: "alter type", ...parts, text: `ALTER TYPE ${text}` };
}

function readAddedLabel(reader: TokenReader): AddedLabel {
  const labelAfter = (word: string) => (reader.takeWord(word) ? readTextLiteral(reader) : undefined);
  reader.expectWord("ADD", "VALUE");
  const isIfNotExists = reader.takeWord("IF", "NOT", "EXISTS");
  const [label, before] = [readTextLiteral(reader), labelAfter("BEFORE")];
  return { isIfNotExists, label, before, after: before ? undefined : labelAfter("AFTER") };
}
