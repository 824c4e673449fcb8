/** A database whose tables get random writes and migrations. */
import { hash } from "node:crypto";
import { type ColumnType, columnTypes, type Dialect, integerType, textType } from "./column-types.ts";

export type Query = (statement: string) => Promise<readonly (readonly unknown[])[]>;
/** Without the key `id`. */
export type Columns = Map<string, ColumnType>;
type Picker = <Item>(items: readonly Item[]) => Item;

const ids = Array.from({ length: 30 }, (_, id) => id);

export function createPicker(seed: string): Picker {
  let count = 0;
  return (items) => items[hash("md5", `${seed} ${count++}`, "buffer").readUInt32BE() % items.length] as never;
}

export class MigratedDatabase {
  readonly tables = new Map<string, Columns>();
  readonly dialect: Dialect;
  readonly query: Query;
  readonly types: readonly ColumnType[];
  /** The number of writes depends on time, so they have their own sequence. */
  readonly #pickForWrite: Picker;
  readonly #pick: Picker;
  readonly #written: string[] = [];
  #names = 0;

  /** `query` must run its statements in order. */
  constructor(dialect: Dialect, query: Query, seed: number) {
    this.dialect = dialect;
    this.query = query;
    this.types = columnTypes.filter((type) => type[dialect] !== undefined);
    this.#pick = createPicker(`${dialect} ${seed}`);
    this.#pickForWrite = createPicker(`writes ${seed}`);
  }

  /** Returns its name. */
  async createTable(types: readonly ColumnType[], { getsWrites = false } = {}): Promise<string> {
    const name = `${this.dialect}_${this.#names++}`;
    const columns: Columns = new Map(types.map((type) => [`c${this.#names++}`, type]));
    const definitions = Array.from(columns, ([column, type]) => `${column} ${type[this.dialect]}`);
    await this.query(`CREATE TABLE ${name} (id int PRIMARY KEY, ${definitions})`);
    this.tables.set(name, columns);
    if (getsWrites) this.#written.push(name);
    return name;
  }

  async write(): Promise<void> {
    const pick = this.#pickForWrite;
    const [table, id] = [pick(this.#written), pick(ids)];
    const row = Array.from(this.tables.get(table) ?? [], ([name, { values }]) => [name, pick([...values, "NULL"])]);
    const deletion = `DELETE FROM ${table} WHERE id = ${id}`;
    const insertion = `${deletion}; INSERT INTO ${table} (id, ${row.map(([name]) => name)}) VALUES (${id}, ${row.map(([, value]) => value)})`;
    await this.query(
      pick([deletion, insertion, insertion, `UPDATE ${table} SET ${pick(row).join(" = ")} WHERE id >= ${id}`]),
    );
  }

  /** Returns what it has done. */
  async migrate(): Promise<string> {
    const kind = this.#pick([
      "add",
      "default",
      "drop",
      "rename",
      "retype",
      "retype",
      "text",
      "truncate",
      "table",
    ] as const);
    if (kind === "table") return `CREATE TABLE ${await this.createTable([integerType, this.#pick(this.types)])}`;
    const table = this.#pick(this.#written);
    const columns = this.tables.get(table) as Columns;
    const [column, former] = this.#pick([...columns]);
    const [name, type] = [`c${this.#names++}`, kind === "text" ? textType : this.#pick(this.types)];
    const [alter, sqlType, value] = [`ALTER TABLE ${table}`, type[this.dialect], this.#pick(type.values)];
    const isMysql = this.dialect === "mysql";
    const retype = isMysql
      ? `${alter} MODIFY ${column} ${sqlType}`
      : `${alter} ALTER ${column} DROP DEFAULT, ALTER ${column} TYPE ${sqlType}`;
    const statement = {
      add: `${alter} ADD ${name} ${sqlType}`,
      default: `${alter} ADD ${name} ${sqlType} DEFAULT (${value})`,
      drop: `${alter} DROP ${column}`,
      rename: `${alter} RENAME COLUMN ${column} TO ${name}`,
      retype: isMysql ? `UPDATE ${table} SET ${column} = NULL; ${retype}` : `${retype} USING ${value}::${sqlType}`,
      text: retype,
      truncate: `TRUNCATE ${table}`,
    }[kind];
    if (kind === "drop" || kind === "rename") columns.delete(column);
    if (kind === "add" || kind === "default" || kind === "rename") columns.set(name, kind === "rename" ? former : type);
    if (kind === "retype" || kind === "text") columns.set(column, type);
    await this.query(statement);
    return `${statement} -- ${column} was ${former[this.dialect]}`;
  }
}
