/**
 * A table cannot lose its PRIMARY KEY, because its records need their keys. But migration tools drop a key in order to
 * add the next one, and dumps drop it before its table. So a transaction notes each dropped key, and its COMMIT fails
 * if the table still has that key.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { isKeyName, visibleKeyOf } from "../../../engine/catalogue/constraints/define-constraint.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import type { Session } from "../engine.ts";
import { stateOfSession } from "./session-state.ts";

/** Throws if the statement needs the key to be gone, and no later statement can replace the key. */
export function noteDroppedKey(statement: AlterTable, { sources }: Catalogue, session: Session): void {
  const { changes, constraints = [] } = statement;
  const table = sources.get(statement.name.name);
  if (table?.kind !== "TABLE") return;
  const { transaction } = stateOfSession(session);
  const others = transaction?.droppedKeys.filter(({ name }) => name !== table.name) ?? [];
  if (changes.some(({ type }) => type === "key")) {
    if (transaction !== undefined) transaction.droppedKeys = others;
    return;
  }
  const dropsColumn = (name: string): boolean =>
    changes.some((each) => each.type === "drop" && each.name.name === name);
  const key = visibleKeyOf(table);
  if (constraints.some((each) => each.type === "drop" && isKeyName(each.name, table))) {
    if (key.every(dropsColumn)) return;
    if (transaction === undefined) throw keptKeyError(table);
    transaction.droppedKeys = [...others, table];
  } else if (others.length === (transaction?.droppedKeys.length ?? 0))
    for (const each of changes)
      if (each.type === "change" && each.to.isNotNull === false && table.ownsTopic && key.includes(each.name.name))
        throw new StatementError(
          each.name,
          `The column ${each.name.token} is in a primary key.`,
          "invalid_table_definition",
        );
}

/** `planned` is the catalogue with the definitions that wait for COMMIT. */
export function requireReplacedKeys(droppedKeys: readonly DataSource[], planned: Catalogue): void {
  for (const old of droppedKeys) {
    const table = planned.sources.get(old.name);
    // ALTER keeps the identity of the declaration's name, so another object means a new table.
    const isSame = table !== undefined && table.declaration?.name === old.declaration?.name;
    if (isSame && visibleKeyOf(table).some((name) => visibleKeyOf(old).includes(name))) throw keptKeyError(table);
  }
}

const keptKeyError = ({ name }: DataSource): Error =>
  conditionError(
    "feature_not_supported",
    `${defaultSpelling(name)} cannot be without its PRIMARY KEY, because its records need their keys. ADD the next PRIMARY KEY in the same transaction, or create another table and fill it with INSERT … SELECT.`,
  );
