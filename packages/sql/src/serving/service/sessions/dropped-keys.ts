/**
 * Decides what DROP CONSTRAINT of a PRIMARY KEY does. Outside a transaction the table loses its key, as described in
 * `drop-primary-key.ts`. In a transaction, migration tools drop a key in order to add the next one, and dumps drop it
 * before its table. So a transaction only notes each dropped key, and its COMMIT fails if the table still has that key.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { type Catalogue, queriesUsingSource, upstreamNamesOf } from "../../../engine/catalogue/catalogue.ts";
import { isKeyName, visibleKeyOf } from "../../../engine/catalogue/constraints/define-constraint.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { type DataSource, hasJsonFields } from "../../../language/sources/source.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import type { Session } from "../engine.ts";
import { stateOfSession } from "./session-state.ts";

/** Whether the statement only drops constraints, among them a PRIMARY KEY that its table can lose now. */
export function removesKey(statement: AlterTable, catalogue: Catalogue, session: Session): boolean {
  const { changes, constraints = [], properties } = statement;
  const table = catalogue.sources.get(statement.name.name);
  if (table?.kind !== "TABLE" || stateOfSession(session).transaction !== undefined) return false;
  if (changes.length > 0 || properties !== undefined || constraints.some(({ type }) => type !== "drop")) return false;
  if (!table.ownsTopic || !hasJsonFields(table) || visibleKeyOf(table).length === 0) return false;
  const { readers, writers } = queriesUsingSource(table, catalogue);
  // The views stop, and a REFRESH must give them all their rows again.
  const canRefresh = ({ plan, reads, replacement }: PersistentQuery): boolean =>
    "relation" in plan &&
    replacement === undefined &&
    upstreamNamesOf(reads, catalogue).every((name) => catalogue.sources.get(name)?.kind === "TABLE");
  const dropsKey = constraints.some((each) => each.type === "drop" && isKeyName(each.name, table));
  return dropsKey && writers.length === 0 && readers.every(canRefresh);
}

/** Throws if the statement needs the key to be gone, and neither it nor a later statement can achieve that. */
export function noteDroppedKey(statement: AlterTable, catalogue: Catalogue, session: Session): void {
  const { changes, constraints = [] } = statement;
  const table = catalogue.sources.get(statement.name.name);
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
    if (key.every(dropsColumn) || removesKey(statement, catalogue, session)) return;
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
    `${defaultSpelling(name)} cannot lose its PRIMARY KEY here. That needs a statement of its own outside a transaction, and a table with its own topic in JSON that only views of tables use. Otherwise ADD the next PRIMARY KEY or DROP the table in the same transaction, or create another table and fill it with INSERT … SELECT.`,
  );
