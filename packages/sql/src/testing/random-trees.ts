/** Random syntax trees for property tests. All positions are 0, since there is no text. */
import type { Arbitrary } from "fast-check";
import * as fc from "fast-check";
import type { ColumnDefinition } from "../common/parser/columns.ts";
import type { DataType } from "../common/parser/data-types.ts";
import type { Expression, InfixOperator } from "../common/parser/expression-tree.ts";
import { infixPrecedences } from "../common/parser/operators.ts";
import type { Identifier, Literal, TextLiteral, WithClauseProperty } from "../common/parser/tree.ts";
import type { Duration, WindowClause, WithinClause } from "../common/parser/windows.ts";
import type { AliasedSource, JoinClause } from "../language/ksqldb/parser/joins.ts";
import type { OrderByItem, SelectItem, SelectStatement } from "../language/ksqldb/parser/select.ts";
import type { Statement } from "../language/statements/statement.ts";

const at = fc.constant({ start: 0, end: 0 });
const flag = fc.boolean();
const few = { maxLength: 3 };
const some = { minLength: 1, maxLength: 3 };

/** Keywords, names that need quotes, and arbitrary ones. */
const name: Arbitrary<Identifier> = fc.record({
  name: fc.oneof(
    fc.constantFrom("ID", "CITY", "SELECT", "ARRAY", "MAP", "IF", "ALL", "KEY", "VALUES", "TABLES", "SHOW", "NOT"),
    fc.constantFrom("DATE", "OFF", "EXTENDED", "FUNCTION", "lower", "a`b", "*", "(", "ä b", "1ST"),
    fc.string({ minLength: 1, maxLength: 5 }),
  ),
  at,
});

const digits = fc.constantFrom("0", "1", "12", "1.10", ".5", "1.", "1e-3", "9007199254740993");
const wholeNumber = fc.constantFrom("0", "12", "9007199254740993");
const text: Arbitrary<TextLiteral> = fc.record({ type: fc.constant("text"), value: fc.string(few), at });
const literal: Arbitrary<Literal> = fc.oneof(
  text,
  fc.record({ type: fc.constant("null"), at }),
  fc.record({ type: fc.constant("boolean"), value: flag, at }),
  fc.record({ type: fc.constant("number"), digits, at }),
);
const properties: Arbitrary<WithClauseProperty[]> = fc.array(fc.record({ name, value: literal, at }), few);

const { dataType } = fc.letrec<{ dataType: DataType }>((tie) => ({
  dataType: fc.oneof(
    { depthSize: "small" },
    fc.record({
      type: fc.constantFrom("BOOLEAN", "INT", "BIGINT", "DOUBLE", "VARCHAR", "BYTES", "DATE", "TIME", "TIMESTAMP"),
      at,
    }),
    fc.record({ type: fc.constant("own"), name, at }),
    fc.record({ type: fc.constant("DECIMAL"), precision: digits, scale: digits, at }),
    fc.record({ type: fc.constant("ARRAY"), items: tie("dataType"), at }),
    fc.record({ type: fc.constant("MAP"), keys: tie("dataType"), values: tie("dataType"), at }),
    fc.record({
      type: fc.constant("STRUCT"),
      fields: fc.array(fc.record({ name, dataType: tie("dataType"), at }), some),
      at,
    }),
  ),
}));

const infixOperator = fc.constantFrom(...(Object.keys(infixPrecedences) as InfixOperator[]));

const { expression } = fc.letrec<{ expression: Expression }>((tie) => {
  const inner = tie("expression");
  const tested = { value: inner, at };
  const branch = fc.record({ when: inner, result: inner, at });
  return {
    expression: fc.oneof(
      { depthSize: "small" },
      literal,
      optional({ type: fc.constant("column"), name, at }, { source: name }),
      fc.record({ type: fc.constant("prefix"), operator: fc.constantFrom("NOT", "-", "+"), operand: inner, at }),
      fc.record({ type: fc.constant("infix"), operator: infixOperator, left: inner, right: inner, at }),
      fc.record({ type: fc.constant("is null"), ...tested }),
      fc.record({ type: fc.constant("is distinct"), from: inner, ...tested }),
      fc.record({ type: fc.constant("between"), low: inner, high: inner, ...tested }),
      optional({ type: fc.constant("like"), pattern: inner, ...tested }, { escape: fc.string(few) }),
      fc.record({ type: fc.constant("in"), list: fc.array(inner, some), ...tested }),
      fc.record({ type: fc.constant("field"), of: inner, name, at }),
      fc.record({ type: fc.constant("subscript"), of: inner, index: inner, at }),
      fc.record({
        type: fc.constant("call"),
        name,
        arguments: fc.oneof(fc.constant("*" as const), fc.array(inner, few)),
        at,
      }),
      fc.record({ type: fc.constant("cast"), value: inner, to: dataType, at }),
      optional(
        { type: fc.constant("case"), branches: fc.array(branch, some), at },
        { subject: inner, otherwise: inner },
      ),
      fc.record({ type: fc.constant("array"), items: fc.array(inner, few), at }),
      fc.record({
        type: fc.constant("map"),
        entries: fc.array(fc.record({ key: inner, value: inner, at }), few),
        at,
      }),
      fc.record({ type: fc.constant("struct"), fields: fc.array(fc.record({ name, value: inner, at }), few), at }),
      fc.record({ type: fc.constant("lambda"), parameters: fc.array(name, some), body: inner, at }),
    ) as Arbitrary<Expression>,
  };
});

/** A record in which the properties of `sometimes` are optional. */
function optional<Always, Sometimes>(
  always: { [Key in keyof Always]: Arbitrary<Always[Key]> },
  sometimes: { [Key in keyof Sometimes]: Arbitrary<Sometimes[Key]> },
): Arbitrary<Always & Partial<Sometimes>> {
  const both = fc.tuple(fc.record(always), fc.record(sometimes, { requiredKeys: [] }));
  return both.map(([first, second]) => ({ ...first, ...second }) as Always & Partial<Sometimes>);
}

const duration: Arbitrary<Duration> = fc.record({
  count: digits,
  unit: fc.constantFrom("MILLISECOND", "SECOND", "MINUTE", "HOUR", "DAY", "MONTH", "YEAR"),
  at,
});
const limits = { retention: duration, grace: duration };
const window: Arbitrary<WindowClause> = fc.oneof(
  optional({ type: fc.constant("TUMBLING" as const), size: duration, at }, limits),
  optional({ type: fc.constant("HOPPING" as const), size: duration, advanceBy: duration, at }, limits),
  optional({ type: fc.constant("SESSION" as const), gap: duration, at }, limits),
);
const within: Arbitrary<WithinClause> = optional({ before: duration, after: duration, at }, { grace: duration });
const source: Arbitrary<AliasedSource> = optional({ name, at }, { alias: name });
const join: Arbitrary<JoinClause> = optional(
  { kind: fc.constantFrom("INNER", "LEFT", "RIGHT", "FULL"), source, on: expression, at },
  { within },
);
const fieldsOf = fc.record({ type: fc.constant("column" as const), name, at });
const item: Arbitrary<SelectItem> = fc.oneof(
  optional({ type: fc.constant("value" as const), value: expression, at }, { alias: name }),
  optional({ type: fc.constant("all columns" as const), at }, { source: name }),
  fc.record({ type: fc.constant("all fields" as const), of: fieldsOf, at }),
);
const order: Arbitrary<OrderByItem> = fc.record({ by: expression, isDescending: flag, at });

const select: Arbitrary<SelectStatement> = optional(
  {
    type: fc.constant("select"),
    items: fc.array(item, some),
    from: source,
    joins: fc.array(join, few),
    partitionBy: fc.array(expression, few),
    groupBy: fc.array(expression, few),
    orderBy: fc.array(order, few),
    at,
  },
  { window, where: expression, having: expression, emit: fc.constantFrom("CHANGES", "FINAL"), limit: wholeNumber },
);

const kind = fc.constantFrom("STREAM", "TABLE");
const role = fc.oneof(
  fc.constantFrom("KEY", "PRIMARY KEY", "HEADERS"),
  fc.record({ header: fc.string(few) }),
) as Arbitrary<NonNullable<ColumnDefinition["role"]>>;
const column: Arbitrary<ColumnDefinition> = optional({ name, dataType, at }, { role });
const columns = fc.array(column, few);
const created = { isReplacing: flag, isIfNotExists: flag, kind, name, properties, at };

const plainStatement = fc.oneof(
  select,
  fc.record({ type: fc.constant("create source"), isReadOnly: flag, columns, ...created }),
  fc.record({
    type: fc.constant("create source"),
    isReadOnly: fc.constant(false),
    columns: fc.constant([]),
    query: select,
    ...created,
  }),
  fc.record({ type: fc.constant("alter source"), kind, name, addedColumns: fc.array(column, some), at }),
  fc.record({ type: fc.constant("drop source"), kind, name, isIfExists: flag, isTopicDeleted: flag, at }),
  fc.record({ type: fc.constant("create type"), isIfNotExists: flag, name, dataType, at }),
  fc.record({ type: fc.constant("drop type"), isIfExists: flag, name, at }),
  fc.record({
    type: fc.constant("create connector"),
    kind: fc.constantFrom("SOURCE", "SINK"),
    isIfNotExists: flag,
    name,
    properties,
    at,
  }),
  fc.record({ type: fc.constant("drop connector"), isIfExists: flag, name, at }),
  fc.record({ type: fc.constant("insert select"), into: name, properties, query: select, at }),
  fc.record({
    type: fc.constant("insert values"),
    into: name,
    columns: fc.array(name, few),
    values: fc.array(expression, some),
    at,
  }),
  fc.record({
    type: fc.constant("show"),
    what: fc.constantFrom("STREAMS", "QUERIES", "CONNECTORS", "SINK CONNECTORS"),
    isAll: fc.constant(false),
    isExtended: flag,
    at,
  }),
  fc.record({
    type: fc.constant("describe"),
    what: fc.oneof(name, fc.constantFrom("STREAMS", "TABLES")),
    isExtended: flag,
    at,
  }),
  fc.record({ type: fc.constant("describe other"), kind: fc.constantFrom("FUNCTION", "CONNECTOR"), name, at }),
  fc.record({ type: fc.constant("explain"), what: fc.record({ type: fc.constant("query id"), id: name, at }), at }),
  optional(
    { type: fc.constant("print topic"), topic: text, isFromBeginning: flag, at },
    { interval: digits, limit: wholeNumber },
  ),
  fc.record({
    type: fc.constant("control query"),
    action: fc.constantFrom("TERMINATE", "PAUSE", "RESUME"),
    query: fc.oneof(name, fc.constant("ALL")),
    at,
  }),
  fc.record({ type: fc.constant("set"), scope: fc.constantFrom("session", "system"), name: text, value: text, at }),
  fc.record({ type: fc.constant("unset"), name: text, at }),
  fc.record({ type: fc.constant("define"), name, value: text, at }),
  fc.record({ type: fc.constant("undefine"), name, at }),
  optional({ type: fc.constant("assert topic"), isNegated: flag, topic: text, properties, at }, { timeout: duration }),
  optional(
    { type: fc.constant("assert schema"), isNegated: flag, at },
    { subject: text, id: digits, timeout: duration },
  ),
  fc.record({
    type: fc.constant("assert values"),
    isDeletion: flag,
    source: name,
    columns: fc.array(name, few),
    values: fc.array(expression, some),
    at,
  }),
  fc.record({ type: fc.constant("assert source"), kind, name, columns, properties, at }),
  fc.record({ type: fc.constant("run script"), path: text, at }),
  fc.record({ type: fc.constant("spool"), path: fc.oneof(text, fc.constant("OFF")), at }),
) as Arbitrary<Statement>;

export const arbitraryStatement: Arbitrary<Statement> = fc.oneof(
  { weight: 9, arbitrary: plainStatement },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("explain"), what: plainStatement, at }) },
);
