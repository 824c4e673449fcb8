/**
 * Parses and prints constraints other than the PRIMARY KEY and NOT NULL:
 *
 *     CHECK (condition) | UNIQUE [NULLS [NOT] DISTINCT] [(columns)]
 *       | [FOREIGN KEY (columns)] REFERENCES table [(columns)] [MATCH FULL] [ON DELETE action] [ON UPDATE action]
 *     [[NOT] DEFERRABLE] [INITIALLY DEFERRED | IMMEDIATE] [NOT VALID] [[NOT] ENFORCED]
 *
 * A condition is kept as text and parsed later, because a stored statement can have one that is not supported.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import type { TokenReader } from "../../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode } from "../../../common/parser/tree.ts";
import { quoteName, quoteQualifiedName, refuseUnsupported } from "../../postgresql/parser/words.ts";
import type { Constraint, ForeignKey, ReferentialAction, UniqueConstraint } from "../../sources/constraints.ts";
import { readCatalogueName, skipParentheses } from "./parts.ts";

/** PostgreSQL cuts longer names. */
export const constraintNameLengthMax = 63;

const actions: readonly ReferentialAction[] = ["NO ACTION", "RESTRICT", "CASCADE", "SET NULL", "SET DEFAULT"];
const options: readonly (readonly [string, Partial<Pick<Constraint, "state" | "timing">>])[] = [
  ["INITIALLY DEFERRED", { timing: "deferred" }],
  ["NOT ENFORCED", { state: "not enforced" }],
  ["DEFERRABLE", { timing: "deferrable" }],
  ["NOT VALID", { state: "not valid" }],
  ...["NOT DEFERRABLE", "INITIALLY IMMEDIATE", "ENFORCED", "NO INHERIT"].map((phrase) => [phrase, {}] as const),
];

export function readConstraintName(reader: TokenReader): string {
  const { name, written = defaultSpelling(name) } = reader.readLabel();
  return written.slice(0, constraintNameLengthMax);
}

export const plainConstraint = (name: string, { at }: SyntaxNode) =>
  ({ name, state: "valid", timing: "immediate", at }) as const;

const readNames = (reader: TokenReader): string[] =>
  reader.inParentheses(() => reader.list(() => reader.readLabel().name));

/** `column` is set if the constraint follows the type of that column. `name` is empty if it has none. */
export function tryReadConstraint(reader: TokenReader, name: string, column?: Identifier): Constraint | undefined {
  const { start } = reader.next;
  const common = plainConstraint(name, { at: reader.since(start) });
  let constraint: Constraint;
  if (reader.takeWord("CHECK")) {
    const [, text] = reader.withText(() => skipParentheses(reader));
    // A line comment at its end needs its line break.
    constraint = { ...common, kind: "check", condition: text.slice(1, -1).replace(/^\s+|[ \t]+$/g, "") };
  } else if (reader.takeWord("UNIQUE")) constraint = { ...common, ...readUnique(reader, column) };
  else if (column ? reader.isWord("REFERENCES") : reader.takePhrase("FOREIGN KEY"))
    constraint = { ...common, ...readForeignKey(reader, column ? [column.name] : readNames(reader)) };
  else return undefined;
  const taken = new Set<string>();
  while (options.some(([phrase]) => reader.takePhrase(phrase) && taken.add(phrase)));
  // The earlier options of the list win.
  const chosen = options.filter(([phrase]) => taken.has(phrase)).map(([, parts]) => parts);
  return Object.assign({ ...constraint, at: reader.since(start) }, ...chosen.reverse());
}

export const takeNullsNotDistinct = (reader: TokenReader): boolean =>
  !reader.takePhrase("NULLS DISTINCT") && reader.takePhrase("NULLS NOT DISTINCT");

function readUnique(
  reader: TokenReader,
  own: Identifier | undefined,
): Pick<UniqueConstraint, "kind" | "items" | "areNullsEqual" | "isIndex"> {
  const areNullsEqual = takeNullsNotDistinct(reader);
  refuseUnsupported(reader, ["USING INDEX"]);
  const items = (own ? [own.name] : readNames(reader)).map((column) => ({ column }));
  for (const word of ["INCLUDE", "WITH"]) if (reader.takePhrase(word)) skipParentheses(reader);
  return { kind: "unique", items, areNullsEqual, isIndex: false };
}

function readForeignKey(
  reader: TokenReader,
  columns: readonly string[],
): Omit<ForeignKey, keyof ReturnType<typeof plainConstraint>> {
  reader.expectWord("REFERENCES");
  const parent = readCatalogueName(reader).name;
  const readList = (): string[] => (reader.symbolAhead(0) === "(" ? readNames(reader) : []);
  const readAction = (): ReferentialAction =>
    actions.find((action) => reader.takePhrase(action)) ?? reader.fail(actions.join(", "));
  const parentColumns = readList();
  refuseUnsupported(reader, ["MATCH PARTIAL"]);
  const isMatchFull = !reader.takePhrase("MATCH SIMPLE") && reader.takePhrase("MATCH FULL");
  let onDelete: ReferentialAction = "NO ACTION";
  let onUpdate: ReferentialAction = "NO ACTION";
  let setColumns: string[] = [];
  for (;;)
    if (reader.takePhrase("ON UPDATE")) onUpdate = readAction();
    else if (reader.takePhrase("ON DELETE")) {
      onDelete = readAction();
      if (onDelete.startsWith("SET")) setColumns = readList();
    } else return { kind: "foreign key", columns, parent, parentColumns, isMatchFull, onDelete, setColumns, onUpdate };
}

const printName = (name: string): string => quoteName(defaultSpelling(name));
const printNames = (names: readonly string[]): string =>
  names.length > 0 ? ` (${names.map(printName).join(", ")})` : "";

/** Without its name, as `pg_get_constraintdef` has it. A PRIMARY KEY lacks its columns. */
export function printConstraintDefinition(constraint: Constraint): string {
  const { timing, state } = constraint;
  return [
    printBody(constraint),
    timing !== "immediate" && "DEFERRABLE",
    timing === "deferred" && "INITIALLY DEFERRED",
    state !== "valid" && state.toUpperCase(),
  ]
    .filter(Boolean)
    .join(" ");
}

export function printConstraint(constraint: Constraint): string {
  const name = constraint.name && `CONSTRAINT ${quoteName(constraint.name)} `;
  return name + printConstraintDefinition(constraint);
}

function printBody(constraint: Constraint): string {
  switch (constraint.kind) {
    case "primary key":
      return "PRIMARY KEY";
    case "check":
      return `CHECK (${constraint.condition})`;
    case "unique": {
      const { areNullsEqual, items, condition } = constraint;
      const list = items.map((item) => ("column" in item ? printName(item.column) : item.expression)).join(", ");
      return `UNIQUE ${areNullsEqual ? "NULLS NOT DISTINCT " : ""}(${list})${condition ? ` WHERE ${condition}` : ""}`;
    }
    case "foreign key": {
      const { columns, parent, parentColumns, isMatchFull, onUpdate, onDelete, setColumns } = constraint;
      return [
        `FOREIGN KEY${printNames(columns)} REFERENCES ${quoteQualifiedName(defaultSpelling(parent))}`,
        printNames(parentColumns).trimStart(),
        isMatchFull ? " MATCH FULL" : "",
        onUpdate === "NO ACTION" ? "" : ` ON UPDATE ${onUpdate}`,
        onDelete === "NO ACTION" ? "" : ` ON DELETE ${onDelete}${printNames(setColumns)}`,
      ].join("");
    }
  }
}
