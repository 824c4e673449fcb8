/** The statements that store and delete rows. Each gets its rows as one JSON parameter. */
import { printJson, printUnquotedJson } from "@samsa/values";
import type { TransactionSql } from "postgres";
import { quoteIdentifier, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { Row, TypedColumnValue } from "../row-changes/row-change.ts";
import { ambiguousDecimalsWarning } from "../row-changes/typed-text.ts";
import { isValueReplaced, replacedValuesWarning } from "./coercions.ts";
import {
  canColumnRoundValues,
  ignoredTimeZonesWarning,
  isDecimalGuessed,
  isRoundedByColumn,
  isTimeZoneIgnored,
  roundedValuesWarning,
  uncheckedFieldsWarning,
} from "./rounding.ts";
import { toPostgresValue } from "./sql-value.ts";
import type { TargetColumn, TargetColumns } from "./target-columns.ts";

/** JSON goes as text, because JSON's null would become SQL's NULL, and `json` would lose its spelling. */
const transferTypes: Readonly<Record<string, string>> = {
  json: "text",
  jsonb: "text",
  _json: "text[]",
  _jsonb: "text[]",
};

const list = (names: readonly string[], write: (quoted: string) => string = String, separator = ", "): string =>
  names
    .map(quoteIdentifier)
    .map((quoted) => write(quoted))
    .join(separator);

/** Returns the condition for the row's key. IS NOT DISTINCT FROM can use an index only with a literal NULL. */
function equal(key: readonly string[], row: Row): string {
  const conditions = key.map((name) => {
    const isNull = (row.get(name)?.value ?? null) === null;
    return `t.${quoteIdentifier(name)} ${isNull ? "IS NOT DISTINCT FROM NULL" : `= k.${quoteIdentifier(name)}`}`;
  });
  return conditions.join(" AND ");
}

/** Without ROW, the cast would keep the column's collation, and drop the trailing spaces of a `bpchar`. */
const sameText = (key: readonly string[]): string =>
  `ROW(${list(key, (name) => `t.${name}`)})::text = ROW(${list(key, (name) => `k.${name}`)})::text`;

const equalKeysWarning = (table: string): string =>
  `${table} treats different keys of the records as equal, such as 1 and 1.0, or a and A, so rows can be merged or lost. If these are different rows, give the key a type and a collation that distinguish them. If a row's key has changed, use a topic with one partition. Then copy the table again.`;

export class RowWriteStatements {
  readonly #sql: TransactionSql;
  readonly #table: string;
  readonly #columns: TargetColumns;
  readonly #report: (problem: string) => void;

  constructor(sql: TransactionSql, table: TableName, columns: TargetColumns, report: (problem: string) => void) {
    this.#report = report;
    this.#sql = sql;
    this.#table = quoteTableName(table);
    this.#columns = columns;
  }

  async insert(names: readonly string[], rows: readonly Row[]): Promise<void> {
    if (names.length > 0) await this.#run(names, rows, (given) => this.#insertion(names, given));
    else if (rows.length > 0)
      await this.#sql.unsafe(`INSERT INTO ${this.#table} SELECT FROM generate_series(1, ${rows.length})`);
  }

  /** `key` must be the primary key, and the rows must have all required columns. */
  async upsert(key: readonly string[], names: readonly string[], rows: readonly Row[]): Promise<void> {
    const updates = list(this.#updated(key, names), (name) => `${name} = excluded.${name}`);
    const action = updates === "" ? "NOTHING" : `UPDATE SET ${updates}`;
    await this.#run(names, rows, (given) => `${this.#insertion(names, given)} ON CONFLICT (${list(key)}) DO ${action}`);
  }

  /** Needs no constraint, and checks NOT NULL only for new rows. Returns how many are new. */
  async updateOrInsert(key: readonly string[], names: readonly string[], rows: readonly Row[]): Promise<number> {
    const updates = list(this.#updated(key, names), (name) => `${name} = k.${name}`);
    const all = [...new Set([...names, ...key])];
    let inserted = 0;
    for (const [isEqual, group] of Map.groupBy(rows, (row) => equal(key, row))) {
      if (updates !== "")
        await this.#run(all, group, (given) => `UPDATE ${this.#table} t SET ${updates} FROM ${given} WHERE ${isEqual}`);
      const isNew = `NOT EXISTS (SELECT FROM ${this.#table} t WHERE ${isEqual})`;
      inserted += await this.#run(all, group, (given) => `${this.#insertion(names, given)} WHERE ${isNew}`);
    }
    return inserted;
  }

  async delete(key: readonly string[], rows: readonly Row[]): Promise<void> {
    const isExact = this.#isExactKey(key);
    for (const [isEqual, group] of Map.groupBy(rows, (row) => equal(key, row))) {
      const deletion = (given: string): string => `DELETE FROM ${this.#table} t USING ${given} WHERE ${isEqual}`;
      if (!isExact) await this.#run(key, group, (given) => `${deletion(given)} AND ${sameText(key)}`);
      if ((await this.#run(key, group, deletion)) > 0 && !isExact) this.#report(equalKeysWarning(this.#table));
    }
  }

  /** Reports if one of the written rows has updated that of an equal key with another text. */
  async verifyStoredKeys(key: readonly string[], rows: readonly Row[]): Promise<void> {
    if (this.#isExactKey(key) || key.some((name) => this.#column(name).isGenerated)) return;
    for (const [isEqual, group] of Map.groupBy(rows, (row) => equal(key, row))) {
      const differs = `${isEqual} AND NOT ${sameText(key)}`;
      if ((await this.#run(key, group, (given) => `SELECT FROM ${this.#table} t, ${given} WHERE ${differs}`)) > 0)
        this.#report(equalKeysWarning(this.#table));
    }
  }

  /** Whether PostgreSQL finds some of the keys equal, such as 1 and "1", or UUIDs in upper and lower case. */
  async hasEqualKeys(key: readonly string[], rows: readonly Row[]): Promise<boolean> {
    return (
      (await this.#run(key, rows, (given) => `SELECT FROM ${given} GROUP BY ${list(key)} HAVING count(*) > 1`)) > 0
    );
  }

  /** Deletes one of the rows that equal this one. Values are compared as text, since `json` and others have no `=`. */
  async deleteOne(names: readonly string[], row: Row): Promise<void> {
    const isSame = names.map((name) => {
      if ((row.get(name)?.value ?? null) === null) return `t.${quoteIdentifier(name)}::text IS NULL`;
      return this.#isExactKey([name]) ? equal([name], row) : sameText([name]);
    });
    // Rows of different partitions can have the same ctid.
    await this.#run(
      names,
      [row],
      (given) => `DELETE FROM ${this.#table} d
      USING (SELECT t.tableoid AS id, t.ctid AS place FROM ${this.#table} t, ${given} WHERE ${isSame.join(" AND ")} LIMIT 1) f
      WHERE d.tableoid = f.id AND d.ctid = f.place`,
    );
  }

  /** TRUNCATE would block readers, and needs another privilege. */
  async deleteAll(): Promise<void> {
    await this.#sql.unsafe(`DELETE FROM ${this.#table}`);
  }

  #insertion(names: readonly string[], given: string): string {
    return `INSERT INTO ${this.#table} (${list(names)}) OVERRIDING SYSTEM VALUE SELECT ${list(names)} FROM ${given}`;
  }

  /** Whether only keys with the same text are equal. */
  #isExactKey(key: readonly string[]): boolean {
    const columns = key.map((name) => this.#column(name));
    return columns.every((column) => comparable.test(column.name) && !column.hasNondeterministicCollation);
  }

  #updated(key: readonly string[], names: readonly string[]): string[] {
    return names.filter((name) => !key.includes(name) && !this.#column(name).isAlwaysIdentity);
  }

  #column(name: string): TargetColumn {
    const column = this.#columns.get(name);
    if (column === undefined) throw new Error(`${this.#table} has no column ${name}`);
    return column;
  }

  /** Whether a type such as `interval day` or `interval(0)` omits a part of a value. */
  async #cutsIntervals({ typeText }: TargetColumn, values: readonly unknown[]): Promise<boolean> {
    if (!/^interval[ (]/.test(typeText)) return false;
    const whole = typeText.endsWith("[]") ? "interval[]" : "interval";
    const cut = await this.#sql.unsafe(
      `SELECT FROM jsonb_to_recordset($1::text::jsonb) AS r (v ${whole}) WHERE v <> v::${typeText} LIMIT 1`,
      [printJson(values.map((v) => ({ v })))],
    );
    return cut.length > 0;
  }

  /** Whether the column returns one of the values in another form. `written`: the results of `toPostgresValue`. */
  async #replacesValues(
    column: TargetColumn,
    given: readonly (TypedColumnValue | undefined)[],
    written: readonly unknown[],
  ): Promise<boolean> {
    const unlisted = { items: [], wholes: [] };
    if (given.some((value, at) => value && isValueReplaced(value, written[at], column, unlisted))) return true;
    const { typeText } = column;
    for (const [type, values] of [
      [typeText, unlisted.wholes],
      [typeText.replace(/(?:\[\])+$/, ""), unlisted.items],
    ] as const) {
      if (values.length === 0) continue;
      const differing = await this.#sql.unsafe(
        `SELECT FROM jsonb_to_recordset($1::text::jsonb) AS r (v ${type}, t text) WHERE format('%s', v) <> t LIMIT 1`,
        [printJson(values.map((v) => ({ v, t: printUnquotedJson(v) })))],
      );
      if (differing.length > 0) return true;
    }
    return false;
  }

  /** Reports what the column does not store as it was written. */
  async #checkColumn(
    name: string,
    own: TargetColumn,
    given: readonly (TypedColumnValue | undefined)[],
    written: readonly unknown[],
  ): Promise<void> {
    const column = { ...own, typeText: own.baseTypeText };
    if (given.some((value) => isDecimalGuessed(value, column)))
      this.#report(ambiguousDecimalsWarning(name, this.#table));
    if (column.isComposite) {
      if (given.some((value, at) => written[at] !== null && !value?.sourceType))
        return this.#report(uncheckedFieldsWarning(this.#table, name, column));
    } else if (canColumnRoundValues(column)) {
      const isRounded = given.some((value, at) => value && isRoundedByColumn(value, written[at], column));
      if (isRounded || (await this.#cutsIntervals(column, written)))
        return this.#report(roundedValuesWarning(this.#table, name, column));
      if (written.some((value) => isTimeZoneIgnored(value, column)))
        return this.#report(ignoredTimeZonesWarning(this.#table, name, column));
    }
    if (await this.#replacesValues(column, given, written))
      this.#report(replacedValuesWarning(this.#table, name, column));
  }

  /** `statement` gets the SQL of a table `k` with the rows. Returns the number of affected rows. */
  async #run(names: readonly string[], rows: readonly Row[], statement: (given: string) => string): Promise<number> {
    if (rows.length === 0) return 0;
    const columns = names.map((name) => ({ name, quoted: quoteIdentifier(name), column: this.#column(name) }));
    const definitions = columns.map(
      ({ quoted, column }) => `${quoted} ${transferTypes[column.name] ?? column.typeText}`,
    );
    const values = columns.map(({ quoted, column }) =>
      column.name in transferTypes ? `${quoted}::${column.typeText}` : quoted,
    );
    const given = `(SELECT ${values.join(", ")} FROM jsonb_to_recordset($1::text::jsonb) AS r (${definitions.join(", ")})) k`;
    const objects = rows.map((row) =>
      Object.fromEntries(
        columns.map(({ name, column }) => {
          const value = row.get(name);
          return [name, value === undefined ? null : toPostgresValue(value, column, name)];
        }),
      ),
    );
    const { count } = await this.#sql.unsafe(statement(given), [printJson(objects)]);
    for (const { name, column } of columns) {
      const written = objects.map((object) => object[name]);
      await this.#checkColumn(
        name,
        column,
        rows.map((row) => row.get(name)),
        written,
      );
    }
    return count;
  }
}

/** Types whose `=` distinguishes all values, so an index of the target can be used. */
const comparable = /^(?:int[248]|text|varchar|uuid|date|timestamp|timestamptz|bool|bytea)$/;
