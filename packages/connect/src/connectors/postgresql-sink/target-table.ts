/** A table that is written: decides which rows the changes store and delete. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { printJson } from "@samsa/values";
import { RecordRefused } from "../../connector/index.ts";
import {
  defaultKeyColumnName,
  type Row,
  type RowChange,
  type TypedColumnValue,
  withKeyColumns,
  withSourceTypes,
} from "../../connector/rows/row-change.ts";
import { physicalTableFieldName } from "../../connector/rows/source-table.ts";
import { hasSupersededHeader } from "../../connector/rows/superseded-header.ts";
import { formatTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import { QueryCache } from "../postgresql/connections/query-cache.ts";
import type { Queries } from "../postgresql/connections/statements.ts";
import type { PipelinedQueries } from "../postgresql/connections/transaction.ts";
import { missingToastValuesProblem } from "../row-changes/row-settings.ts";
import {
  hasConflictingKeyField,
  mergedRowsProblem,
  missingPrimaryKeyErrorText,
  primaryKeyError,
} from "./key-problem.ts";
import { makeKeyNullable, nullKeyProblem, readKeyKind, storesNullKey } from "./nullable-key.ts";
import { isDecimalGuessed } from "./rounding.ts";
import { missingRowProblem, RowWriteStatements } from "./row-statements.ts";
import { toPostgresValue } from "./sql-value.ts";
import { readTableRules, reportCascadingDeletions } from "./table-rules.ts";
import {
  createOrAlterTable,
  readMoneyColumnNames,
  readTargetColumns,
  type TargetColumns,
  type TargetTableOptions,
} from "./target-columns.ts";

/** What the earlier records have shown. */
interface History {
  hasWritten: boolean;
  hasWiderKeys: boolean;
  /** Whether the last record with a value was an envelope. */
  followsEnvelope: boolean;
}

export class TargetTable {
  readonly name: TableName;
  readonly #options: TargetTableOptions;
  #columns: TargetColumns = new Map();
  #primaryKey: readonly string[] = [];
  readonly #catalog = new QueryCache();
  #history: History = { hasWritten: false, hasWiderKeys: false, followsEnvelope: false };
  #historyBeforeBatch = this.#history;

  constructor(name: TableName, options: TargetTableOptions) {
    this.name = name;
    this.#options = options;
  }

  /**
   * Applies changes in their order. Several changes of one row are written as one, with the same result.
   * `moneyScale`: the decimal places of money in the database's locale.
   */
  async apply(sql: PipelinedQueries, given: readonly RowChange[], moneyScale = 2): Promise<void> {
    // Other tasks and users may have altered the table.
    await this.#catalog.revalidate((query) => sql.expectNoRows(query));
    const catalog = this.#catalog.over(sql);
    await this.#read(catalog);
    const { changes: keyed, mayHaveKey } = await this.#withKeys(given);
    await this.#evolve(sql, keyed, mayHaveKey);
    const changes = await this.#admitNullKeys(sql, keyed);
    if (this.#columns.size === 0) {
      if (changes.some(({ row }) => row !== undefined))
        this.#options.report(
          createProblem(
            "records-skipped",
            formatTableName(this.name),
            `Records with only null values are left out, because ${formatTableName(this.name)} does not exist and they have no types for its columns.`,
          ),
        );
      return;
    }
    const { report } = this.#options;
    if (!this.#history.hasWritten || changes.some(isDeleting))
      await reportCascadingDeletions(catalog, this.name, report);
    this.#history.hasWritten = true;
    const findsRows =
      this.#primaryKey.length > 0 ||
      changes.some((each) => isDeleting(each) || (each.isEnvelope && each.key !== undefined));
    const rules = await readTableRules(catalog, this.name, this.#options, findsRows);
    if (rules.warning !== undefined) report(createProblem("risky-setting", formatTableName(this.name), rules.warning));
    const money = { scale: moneyScale, names: moneyScale === 2 ? [] : await readMoneyColumnNames(catalog, this.name) };
    const statements = new RowWriteStatements(sql, { name: this.name, columns: this.#columns, rules, money }, report);
    const truncatedAt = changes.findLastIndex(({ isTruncate }) => isTruncate);
    if (truncatedAt >= 0) statements.deleteAll();
    for (const run of this.#runsOf(changes.slice(truncatedAt + 1))) {
      if (run.key.length === 0) await this.#applyKeyless(statements, run.changes);
      else await this.#applyKeyed(statements, run.key, run.changes);
    }
  }

  /** `rollBack` returns to the present state. */
  begin(): void {
    this.#historyBeforeBatch = { ...this.#history };
  }

  rollBack(): void {
    this.#history = { ...this.#historyBeforeBatch };
    this.forgetCatalog();
  }

  forgetCatalog(): void {
    this.#catalog.clear();
  }

  async #evolve(sql: Queries, changes: readonly RowChange[], mayHaveKey: boolean): Promise<void> {
    const table = { table: this.name, columns: this.#columns, options: this.#options };
    if (!(await createOrAlterTable(sql, table, changes, mayHaveKey))) return;
    this.forgetCatalog();
    await this.#read(this.#catalog.over(sql));
    // Another task may have created the table first, with the columns of its own records.
    if (table.columns.size === 0 && this.#columns.size > 0) await this.#evolve(sql, changes, mayHaveKey);
  }

  /** Returns the changes that the table's key allows. */
  async #admitNullKeys(sql: Queries, changes: readonly RowChange[]): Promise<readonly RowChange[]> {
    const hasNullKey = (change: RowChange): boolean => storesNullKey(change, this.#primaryKey);
    if (!this.#options.isEvolving || !changes.some(hasNullKey)) return changes;
    const kind = await readKeyKind(this.#catalog.over(sql), this.name);
    if (kind === "fixed") {
      this.#options.report(nullKeyProblem(this.name));
      return changes.filter((change) => !hasNullKey(change));
    }
    // Another task may have replaced the key since the columns were read.
    if (kind === "nullable" && !this.#primaryKey.every((name) => this.#columns.get(name)?.isRequired)) return changes;
    await makeKeyNullable(sql, this.name, this.#primaryKey);
    this.forgetCatalog();
    await this.#read(this.#catalog.over(sql));
    return changes;
  }

  /**
   * The key of a record need not be in its value, as in the results of SQL queries or after the transform `route`. A new
   * table gets its columns. They are its primary key if the records are envelopes, if `route` has added its default field, or
   * if the topic is compacted. Other topics have events, and each of these is a row.
   */
  async #withKeys(changes: readonly RowChange[]): Promise<{ changes: readonly RowChange[]; mayHaveKey: boolean }> {
    const { decodesKeys, isCompacted } = this.#options;
    if (!decodesKeys) return { changes, mayHaveKey: true };
    const adding = (isAdded: (name: string) => boolean): RowChange[] =>
      changes.map((each) => ([...(each.key?.keys() ?? [])].every(isAdded) ? withKeyColumns(each) : each));
    if (this.#columns.size > 0) return { changes: adding((name) => this.#columns.has(name)), mayHaveKey: true };
    const first = changes.find((each) => withKeyColumns(each) !== each || hasConflictingKeyField(each));
    if (first === undefined) return { changes, mayHaveKey: true };
    const isOfTable = first.isEnvelope || first.key?.has(physicalTableFieldName) === true;
    const mayHaveKey = isOfTable || (await isCompacted(first.record.originalTopic));
    return { changes: adding((name) => mayHaveKey || name !== defaultKeyColumnName), mayHaveKey };
  }

  /** Consecutive changes whose rows are found by the same columns. */
  #runsOf(changes: readonly RowChange[]): { readonly key: readonly string[]; readonly changes: RowChange[] }[] {
    const runs: { readonly key: readonly string[]; readonly changes: RowChange[] }[] = [];
    for (const given of changes) {
      const isTombstone = !given.isEnvelope && given.row === undefined;
      if (!isTombstone) this.#history.followsEnvelope = given.isEnvelope;
      const isOfEnvelopes = this.#history.followsEnvelope || given.source !== undefined;
      // Only an envelope says that its key is an interval, bytes or money.
      const untyped = isTombstone && isOfEnvelopes ? given.key : undefined;
      const change = untyped
        ? { ...given, key: withSourceTypes(untyped, (name) => this.#columns.get(name)?.baseTypeText) }
        : given;
      // The envelope before it has deleted its row, and the primary key could match another one.
      if (isTombstone && this.#isWiderKey([...(change.key?.keys() ?? [])]) && this.#history.hasWiderKeys) continue;
      const key = this.#keyOf(change);
      // The tombstone after an envelope has nothing more to delete.
      if (isTombstone && !isOfEnvelopes && key.length === 0)
        this.#options.report(
          createProblem(
            "key-missing",
            formatTableName(this.name),
            missingPrimaryKeyErrorText(formatTableName(this.name)),
          ),
        );
      this.#history.hasWiderKeys ||= key !== this.#primaryKey;
      const last = runs.at(-1);
      if (last?.key.join("\0") === key.join("\0")) last.changes.push(change);
      else runs.push({ key, changes: [change] });
    }
    return runs;
  }

  /** Whether the key has the columns of the primary key and more. */
  #isWiderKey(key: readonly string[]): boolean {
    const primary = this.#primaryKey;
    return (
      key.length > primary.length &&
      primary.every((name) => key.includes(name)) &&
      key.every((name) => this.#columns.has(name))
    );
  }

  /** The source's key counts if the table's own would merge different rows. The key of a plain record may mean anything. */
  #keyOf(change: RowChange): readonly string[] {
    const problem = primaryKeyError(change, this.#primaryKey, this.#columns, formatTableName(this.name));
    if (problem !== undefined)
      this.#options.report(
        createProblem(
          this.#primaryKey.length === 0 ? "key-missing" : "keys-collide",
          formatTableName(this.name),
          problem,
        ),
      );
    const own = change.isEnvelope ? [...(change.key?.keys() ?? [])] : [];
    return this.#isWiderKey(own) ? own : this.#primaryKey;
  }

  async #applyKeyed(
    statements: RowWriteStatements,
    key: readonly string[],
    changes: readonly RowChange[],
  ): Promise<void> {
    const newest = new Map<string, { readonly key: Row; readonly row: Row | undefined }>();
    /** The record key of each row's last deletion. */
    const deleted = new Map<string, Row | undefined>();
    /** New rows whose placeholders must not stand for the values of the deleted row with their key. */
    const replaced = new Set<string>();
    /** Rows that a later record deletes. */
    const superseded = new Set<string>();
    /** The keys of rows from a source without a key, which no stored row should have. */
    const added: Row[] = [];
    const put = (change: RowChange, candidates: readonly (Row | undefined)[], row: Row | undefined): void => {
      const values = this.#keyValues(change, key, candidates);
      const identity = printJson(
        [...values].map(([name, value]) =>
          toPostgresValue(value, this.#columns.get(name) ?? { name: "text", length: undefined }, name),
        ),
      );
      const before = newest.get(identity)?.row;
      if (row !== undefined && change.isEnvelope && change.key === undefined && (change.before || !change.altersRow)) {
        if (before !== undefined) this.#options.report(mergedRowsProblem(formatTableName(this.name)));
        else if (!newest.has(identity)) added.push(values);
      }
      newest.delete(identity);
      if (hasSupersededHeader(change.record)) superseded.add(identity);
      else superseded.delete(identity);
      if (change.row === undefined) deleted.set(identity, change.key);
      // If only the source's key has changed, the stored row is still the same one.
      else if (deleted.has(identity) && before === undefined && row !== undefined && this.#hasPlaceholder(row))
        if (printKey(deleted.get(identity)) === printKey(change.key)) replaced.add(identity);
      // The key of a plain record may have columns that its value lacks.
      const whole = row && (key.every((name) => row.has(name)) ? row : new Map([...values, ...row]));
      newest.set(identity, { key: values, row: whole && this.#withKnownValues(whole, before, change) });
    };
    for (const change of changes) {
      // The source has no key, so the update may have changed that of this table.
      if (change.before !== undefined) put(change, [change.before], undefined);
      const literalKey = this.#literalKeyOf(change);
      if (literalKey !== undefined) put(change, [literalKey], undefined);
      // The value of a plain record decides which row is written, whatever its key has.
      const candidates = change.isEnvelope ? [change.key, change.row] : [change.row, change.key];
      if (change.row !== undefined || change.before === undefined) put(change, candidates, change.row);
    }
    // The statements below change the order of different keys.
    const keys = Array.from(newest.values(), (each) => each.key);
    if (changes.length > 1 && keys.length > 1 && (await statements.hasEqualKeys(key, keys))) {
      const half = Math.ceil(changes.length / 2);
      await this.#applyKeyed(statements, key, changes.slice(0, half));
      return this.#applyKeyed(statements, key, changes.slice(half));
    }
    statements.reportStoredKey(key, added, mergedRowsProblem(formatTableName(this.name)));
    // An envelope has all columns of its source, and a deletion could cascade.
    const isComplete = changes.some(({ isEnvelope }) => isEnvelope);
    // A row that returns after its deletion must not keep the old values of the columns that an update leaves.
    const keepsOldValues = (row: Row): boolean =>
      !this.#hasPlaceholder(row) &&
      [...this.#columns].some(([name, { isGenerated, isAlwaysIdentity }]) =>
        row.has(name) ? isAlwaysIdentity && !key.includes(name) : !isGenerated && !isComplete,
      );
    await statements.delete(
      key,
      [...newest].flatMap(([identity, { key, row }]) =>
        row === undefined || replaced.has(identity) || (deleted.has(identity) && keepsOldValues(row)) ? [key] : [],
      ),
    );
    const rows = [...newest.values()].flatMap(({ row }) => (row === undefined ? [] : [row]));
    const canUpsert = key === this.#primaryKey && !this.#columns.get(key[0] ?? "")?.isKeyDeferrable;
    const nullable = key.filter((name) => this.#columns.get(name)?.isRequired === false);
    const temporary = new Set([...newest].flatMap(([identity, { row }]) => (superseded.has(identity) ? [row] : [])));
    for (const [text, group] of Map.groupBy(rows, (row) => JSON.stringify([this.#namesIn(row), temporary.has(row)]))) {
      const [names, isTemporary] = JSON.parse(text) as [string[], boolean];
      const isPartial = group.some((row) => this.#hasPlaceholder(row));
      const omitsRequired = [...this.#columns].some(([name, { isRequired }]) => isRequired && !names.includes(name));
      // NULL never conflicts.
      const hasNullKey = group.some((row) => nullable.some((name) => row.get(name)?.value === null));
      if (canUpsert && !isPartial && !omitsRequired && !hasNullKey) statements.upsert(key, names, group);
      else {
        const problem = isPartial && !isTemporary ? missingToastValuesProblem(formatTableName(this.name)) : undefined;
        await statements.updateOrInsert(key, names, group, problem);
        if (problem !== undefined) this.#checkUnchangedValues(statements, key, group, problem);
      }
      statements.verifyIdentities(key, names, group);
    }
    statements.verifyStoredKeys(key, rows);
  }

  /** A placeholder never stands for NULL. A stored row lacks the value if its earlier records had no such field. */
  #checkUnchangedValues(
    statements: RowWriteStatements,
    key: readonly string[],
    rows: readonly Row[],
    problem: Problem,
  ): void {
    for (const name of new Set(rows.flatMap((row) => [...row.keys()]))) {
      const partial = rows.filter((row) => this.#isPlaceholder(row.get(name)?.value));
      if (partial.length === 0) continue;
      const column = this.#columns.get(name);
      if (column === undefined) this.#options.report(problem);
      else if (column.isReadable) statements.reportStoredNull(key, name, partial, problem);
    }
  }

  /** A tombstone does not show whether a text column has its key as a decimal or as an object, so it deletes both. */
  #literalKeyOf({ key, row, isEnvelope }: RowChange): Row | undefined {
    if (key === undefined || row !== undefined || isEnvelope) return undefined;
    const objects = [...key].flatMap(([name, value]): [string, TypedColumnValue][] => {
      const column = this.#columns.get(name);
      if (column === undefined || !/text|char/.test(column.name)) return [];
      if (!isDecimalGuessed({ ...value, isFromDebezium: false }, column)) return [];
      // A longer text would fail the statement. PostgreSQL prints the object with three spaces.
      const lengthMax = Number(/\((\d+)\)/.exec(column.baseTypeText)?.[1] ?? Infinity);
      return printJson(value.value).length + 3 > lengthMax ? [] : [[name, { ...value, type: { kind: "json" } }]];
    });
    return objects.length === 0 ? undefined : new Map([...key, ...objects]);
  }

  #keyValues({ record, before }: RowChange, key: readonly string[], candidates: readonly (Row | undefined)[]): Row {
    return new Map(
      key.map((name) => {
        const value = candidates.find((row) => row?.has(name))?.get(name);
        if (value !== undefined && (value.value !== null || before === undefined || key !== this.#primaryKey))
          return [name, value];
        const hint =
          value === undefined
            ? "If the source has renamed the column or changed its key, do the same in the target"
            : "The replica identity of the source table must contain it";
        throw new RecordRefused(
          record,
          `the record has no value for the key ${name} of ${formatTableName(this.name)}. ${hint}`,
        );
      }),
    );
  }

  /** A column or a large value that this change left out may be in the one before. */
  #withKnownValues(row: Row, before: Row | undefined, { record }: RowChange): Row {
    if (before === undefined) return row;
    const merged = new Map(before);
    for (const [name, value] of row) {
      if (!this.#isPlaceholder(value.value) || !before.has(name)) merged.set(name, value);
      else if (before.get(name)?.value === null && !hasSupersededHeader(record))
        this.#options.report(missingToastValuesProblem(formatTableName(this.name)));
    }
    return merged;
  }

  /** Consecutive inserts share a statement. */
  async #applyKeyless(statements: RowWriteStatements, changes: readonly RowChange[]): Promise<void> {
    let names: readonly string[] = [];
    let rows: Row[] = [];
    for (const { key, before, row, altersRow } of changes) {
      if (altersRow && key === undefined && before === undefined)
        this.#options.report(missingRowProblem(formatTableName(this.name)));
      const next = row === undefined ? names : this.#namesIn(row);
      if (before !== undefined || next.join("\0") !== names.join("\0")) {
        statements.insert(names, rows);
        rows = [];
        names = next;
      }
      if (before !== undefined) await statements.deleteOne(this.#namesIn(before), before);
      if (row === undefined) continue;
      if (this.#hasPlaceholder(row)) this.#options.report(missingToastValuesProblem(formatTableName(this.name)));
      rows.push(row);
    }
    statements.insert(names, rows);
  }

  /** The columns that are written. A column is missing in the table while all its values were null and had no type. */
  #namesIn(row: Row): string[] {
    return [...row].flatMap(([name, { value }]) =>
      this.#columns.get(name)?.isGenerated === false && !this.#isPlaceholder(value) ? [name] : [],
    );
  }

  #hasPlaceholder(row: Row): boolean {
    return [...row.values()].some(({ value }) => this.#isPlaceholder(value));
  }

  #isPlaceholder(value: unknown): boolean {
    return this.#options.isPlaceholder(value);
  }

  async #read(sql: Queries): Promise<void> {
    this.#columns = await readTargetColumns(sql, this.name);
    this.#primaryKey = [...this.#columns].filter(([, { isKey }]) => isKey).map(([name]) => name);
  }
}

const isDeleting = ({ row, before }: RowChange): boolean => row === undefined || before !== undefined;

function printKey(key: Row | undefined): string {
  return printJson(Array.from(key?.values() ?? [], ({ value }) => value));
}
