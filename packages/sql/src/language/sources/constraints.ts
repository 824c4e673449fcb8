/**
 * The constraints of tables and domains, as the parser and the catalogue have them: CHECK, UNIQUE, FOREIGN KEY and the
 * name of the PRIMARY KEY. Columns and tables have their names in the catalogue, and expressions are kept as text. The
 * table with a foreign key is the *child*, and the table that it refers to is the *parent*.
 */

import type { SyntaxNode } from "../../common/parser/tree.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import { type FormatColumn, fieldNameOf } from "../../storage/formats/row-format.ts";

interface CommonParts extends SyntaxNode {
  /** As PostgreSQL spells it. The parser leaves it empty if the statement has none. */
  readonly name: string;
  /** With `not valid`, rows from before the constraint may break it. */
  readonly state: "valid" | "not valid" | "not enforced";
  /** A `deferred` constraint is checked at COMMIT. */
  readonly timing: "immediate" | "deferrable" | "deferred";
  /** The zone of the declaring session. Undefined for UTC. */
  readonly timeZone?: string | undefined;
}

export interface CheckConstraint extends CommonParts {
  readonly kind: "check";
  readonly condition: string;
}

export type UniqueItem = { readonly column: string } | { readonly expression: string };

export interface UniqueConstraint extends CommonParts {
  readonly kind: "unique";
  readonly items: readonly UniqueItem[];
  readonly areNullsEqual: boolean;
  /** True for CREATE UNIQUE INDEX. Only such an index can have expressions or a condition. */
  readonly isIndex: boolean;
  readonly condition?: string | undefined;
}

export type ReferentialAction = "NO ACTION" | "RESTRICT" | "CASCADE" | "SET NULL" | "SET DEFAULT";

export interface ForeignKey extends CommonParts {
  readonly kind: "foreign key";
  readonly columns: readonly string[];
  readonly parent: string;
  /** The parser leaves it empty for the PRIMARY KEY. */
  readonly parentColumns: readonly string[];
  readonly isMatchFull: boolean;
  readonly onDelete: ReferentialAction;
  /** The columns that ON DELETE sets. Empty for all columns of the key. */
  readonly setColumns: readonly string[];
  readonly onUpdate: ReferentialAction;
}

/** The columns say which are the key, so this has only its name. */
interface KeyName extends CommonParts {
  readonly kind: "primary key";
}

export type Constraint = CheckConstraint | UniqueConstraint | ForeignKey | KeyName;

export interface Domain {
  readonly name: string;
  readonly isNotNull: boolean;
  /** Their conditions call the value VALUE. */
  readonly checks: readonly CheckConstraint[];
}

/** What one row must fulfil by itself. A foreign key is such a rule if it has MATCH FULL. */
export type RowRule =
  | CheckConstraint
  | ForeignKey
  | { readonly kind: "not null"; readonly column: string }
  // Only for the existing rows of a column that becomes an enum. A write checks the label when it assigns the value.
  | { readonly kind: "enum"; readonly column: string }
  | { readonly kind: "domain"; readonly column: string; readonly domain: Domain };

/** What writes enforce, besides the PRIMARY KEY and the NOT NULL of stored columns. */
export interface EnforcedConstraints {
  readonly rowRules: readonly RowRule[];
  readonly uniques: readonly UniqueConstraint[];
  readonly foreignKeys: readonly ForeignKey[];
  /** The foreign keys that refer to the table, with the names of their tables. */
  readonly references: readonly { readonly child: string; readonly key: ForeignKey }[];
}

/** Whether a write to the table depends on other rows than those with its keys. */
export function isGuarded({ constraints }: ConstrainedTable): boolean {
  if (constraints === undefined) return false;
  return constraints.uniques.length + constraints.foreignKeys.length + constraints.references.length > 0;
}

interface ConstrainedColumn extends FormatColumn {
  readonly role: unknown;
  readonly isNotNull?: boolean;
  readonly default?: unknown;
}

interface ConstrainedTable {
  readonly constraints?: EnforcedConstraints | undefined;
  readonly columns: readonly ConstrainedColumn[];
  readonly missingFields?: ReadonlyMap<string, string> | undefined;
}

/** Whether rows that were computed and checked for the old version of a table are also right for the present one. */
export function hasSameConstraints(now: ConstrainedTable, old: ConstrainedTable): boolean {
  const asksMore = (column: ConstrainedColumn): boolean => {
    const before = earlierColumnOf(column, old);
    if ((column.role === "key") !== (before?.role === "key")) return true;
    // The rows would lack a default such as `gen_random_uuid()`.
    if (before === undefined) return column.default !== undefined && !now.missingFields?.has(fieldNameOf(column));
    return (column.isNotNull === true && !before.isNotNull) || needsLabelCheck(before.type, column.type);
  };
  return now.constraints === old.constraints && (now.columns === old.columns || !now.columns.some(asksMore));
}

/** A renamed column keeps its field, and a converted column keeps its name. */
export function earlierColumnOf<Column extends FormatColumn>(
  column: FormatColumn,
  { columns }: { readonly columns: readonly Column[] },
): Column | undefined {
  return (
    columns.find((each) => fieldNameOf(each) === fieldNameOf(column)) ??
    columns.find(({ name }) => name === column.name)
  );
}

/** Returns the type itself, or that of an array's items, if that is an enum. */
export function enumOf(type: SqlType): SqlType | undefined {
  return type.kind === "ARRAY" ? enumOf(type.items) : type.variant === "enum" ? type : undefined;
}

/** Whether the new type is an enum that may lack the label of an old value. */
export function needsLabelCheck(from: SqlType, to: SqlType): boolean {
  const [old, labels] = [enumOf(from)?.labels, enumOf(to)?.labels];
  return labels !== undefined && old?.every((label) => labels.includes(label)) !== true;
}

export const isUniqueIndex = (constraint: Constraint): constraint is UniqueConstraint =>
  constraint.kind === "unique" && constraint.isIndex;

/** Undefined if it has an expression or a condition. */
export function plainColumnsOf({ items, condition }: UniqueConstraint): string[] | undefined {
  const columns = items.flatMap((item) => ("column" in item ? item.column : []));
  return condition === undefined && columns.length === items.length ? columns : undefined;
}

export const haveSameNames = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && one.every((name) => other.includes(name));
