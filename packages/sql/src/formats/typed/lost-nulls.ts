/** Finds the NULLs that a schema cannot keep: readers get the field's default, such as 0 or an empty list. */
import type { AnnotatedField, AnnotatedType } from "@samsa/registry/types";
import type { SqlType } from "../../values/sql-type.ts";
import type { Row, SqlValue } from "../../values/sql-value.ts";
import { fieldsOfColumns } from "./aligned-types.ts";

type Check = (value: SqlValue, report: (misfit: string) => void) => void;

/** `type` is aligned with `column`. Returns undefined if the schema keeps or refuses each NULL. */
export function createNullLossCheck(column: SqlType, type: AnnotatedType, path = ""): Check | undefined {
  if (column.kind === "ARRAY" && type.kind === "list") {
    const check = createNullLossCheck(column.items, type.items, `${path}[]`);
    return check && ofEach(check, (list) => list as Row);
  }
  if (column.kind === "MAP" && type.kind === "map") {
    const entry = type.base?.kind === "list" && type.base.items.kind === "struct" ? type.base.items.fields : [];
    const field = { name: "value", ...entry.find(({ name }) => name === "value"), type: type.values };
    const check = ofField(column.values, field, `${path}[]`);
    return check && ofEach(check, (map) => (map as ReadonlyMap<SqlValue, SqlValue>).values());
  }
  if (column.kind !== "STRUCT" || type.kind !== "struct") return undefined;
  const fields = fieldsOfColumns(type.fields, column.fields);
  const checks = column.fields.flatMap(({ name, type: own }, index) => {
    const field = fields[index];
    const check = field && ofField(own, field, path === "" ? name : `${path}->${name}`);
    return check === undefined ? [] : [{ index, check }];
  });
  if (checks.length === 0) return undefined;
  return (row, report) => {
    if (row !== null) for (const { index, check } of checks) check((row as Row)[index] ?? null, report);
  };
}

function ofEach(check: Check, itemsOf: (value: SqlValue) => Iterable<SqlValue>): Check {
  return (value, report) => {
    if (value !== null) for (const item of itemsOf(value)) check(item, report);
  };
}

function ofField(column: SqlType, { type, hasPresence }: AnnotatedField, path: string): Check | undefined {
  const inner = createNullLossCheck(column, type, path);
  if (hasPresence !== false) return inner;
  const misfit = `${path} is NULL, which its field cannot keep. Readers get its default value.`;
  return (value, report) => (value === null ? report(misfit) : inner?.(value, report));
}
