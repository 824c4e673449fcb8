/** Which columns of MySQL are copied, and under which former names, after statements and after changes without any. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SourceOffset } from "../../../connector/index.ts";
import type { OffsetReader } from "../../../connector/rows/comparable.ts";
import { isExclusionList } from "../../../connector/rows/table-lists.ts";
import { ColumnExclusions } from "../../debezium/exclusions/column-exclusions.ts";
import { parseBinlogStatement } from "../binlog/statements.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";
import { ColumnHistory } from "./column-history.ts";
import { ColumnRenames } from "./column-renames.ts";
import { layoutChangesOf } from "./layout-changes.ts";

/** Takes names such as `id total:int`. The key is `id`. */
const columnsOf = (text: string): MysqlColumn[] =>
  text.split(" ").map((word) => {
    const [name = "", type = "text"] = word.split(":");
    return { name, type: { text: type, labels: [] }, isNullable: true, keyPosition: name === "id" ? 0 : -1 };
  });

/** A source of the table `s.users`, which does not read the tables that begin with an underscore. */
function openSource(first: string, excluded = ["s.users.hash"]) {
  const offsets = new Map<unknown, SourceOffset>();
  const offsetOf: OffsetReader = ({ samsa }) => offsets.get(samsa);
  let [count, nowMs] = [0, 0];
  function start(included: readonly string[]) {
    const options = { prefix: "p", offsetOf, nowMs: () => (nowMs += 1000), isEnabled: true, readsStatements: true };
    const config = { "column.include.list": included, "column.exclude.list": excluded };
    const exclusions = new ColumnExclusions({ ...options, config });
    const { isIncluded } = exclusions;
    const renames = new ColumnRenames({
      ...options,
      writesFormerNames: true,
      isIncluded,
      keyColumnsOf: () => undefined,
    });
    return { exclusions, renames, history: new ColumnHistory({ ...options, exclusions }) };
  }
  let run = start([]);
  /** Returns the columns that are written. */
  function store(table = "s.users"): string {
    const read = new Set([table]);
    const batches = [...run.exclusions.store(read), ...run.history.store(read), ...run.renames.store(() => true)];
    for (const { partition, offset } of batches) offsets.set(partition?.samsa, offset);
    const columns = run.history.layoutOf(table)?.columns ?? [];
    return columns.flatMap(({ name }) => (run.exclusions.isIncluded(table, name) ? name : [])).join(" ");
  }
  const source = {
    execute(statements: string, table?: string): string {
      for (const sql of statements.split(";")) {
        const changes = layoutChangesOf(parseBinlogStatement(sql, "s", "mariadb"), run.history, (name) => name);
        run.history.noteStatement(String(++count), changes, (name) => !name.includes("._"));
      }
      return store(table);
    },
    /** The catalog has these columns, and no statement follows. */
    show(text: string): string {
      if (!run.history.noteCatalog("s.users", columnsOf(text))) run.history.settle("s.users", columnsOf(text));
      assert(run.history.noteCatalog("s.users", columnsOf(text)));
      return store();
    },
    /** Returns all names of the columns, and what a snapshot must write. */
    survey(catalog?: string): string {
      const layout = run.history.layoutOf("s.users") ?? assert.fail();
      const outdated = run.renames.survey("s.users", layout, catalog ? columnsOf(catalog) : undefined);
      store();
      const names = layout.columns.map(({ name }) => run.renames.allNamesOf("s.users", name).join(">")).join(" ");
      if (outdated === undefined) return names;
      return `${names}, snapshot ${outdated.length === 0 ? "in the background" : `of ${outdated}`}`;
    },
    restart(lists: { excluded?: string[]; included?: string[]; isReset?: true; repeats?: true } = {}) {
      if (lists.isReset) for (const kind of offsets.keys()) if (!isExclusionList(kind)) offsets.delete(kind);
      if (lists.repeats) count--;
      excluded = lists.excluded ?? excluded;
      run = start(lists.included ?? []);
      return run;
    },
  };
  source.show(first);
  return source;
}

test("ALTER TABLE gives the columns their names and their order", () => {
  for (const [actions, columns] of [
    ["CHANGE `a` `x` varchar(5) NOT NULL DEFAULT 'after', RENAME COLUMN B TO y", "id x y"],
    ["CHANGE a b int, CHANGE COLUMN b a int", "id b a"],
    ["NOWAIT ADD x enum('a', 'b') AFTER id, ADD COLUMN (y int, z decimal(5, 2), KEY (y)), DROP a", "id x b y z"],
    ["MODIFY b int FIRST, CHANGE a first int, ADD x int AFTER first", "b id first x"],
    ["ADD UNIQUE (a), ADD CONSTRAINT c CHECK (a > 0), DROP INDEX a, DROP PRIMARY KEY, RENAME KEY a TO b", "id a b"],
    [
      "ADD PERIOD FOR p (a, b), ADD SYSTEM VERSIONING, ADD VECTOR INDEX (a), ADD period int, ADD `key` int",
      "id a b period key",
    ],
    ["ADD IF NOT EXISTS a int FIRST, DROP COLUMN IF EXISTS x, CHANGE IF EXISTS y z int", "id a b"],
  ] as const)
    assert.equal(openSource("id a b", []).execute(`ALTER TABLE users ${actions}`), columns, actions);
});

test("an excluded column stays excluded through any statements, and other columns are copied", () => {
  for (const [statements, written, table] of [
    ["ALTER TABLE users CHANGE hash digest text, ADD age int", "id name age"],
    ["ALTER TABLE users CHANGE hash name text, CHANGE name title text", "id title"],
    ["ALTER TABLE users DROP name; ALTER TABLE users RENAME COLUMN hash TO name", "id"],
    ["ALTER TABLE users CHANGE hash old text, ADD hash text AFTER id", "id name"],
    ["ALTER TABLE users DROP hash, ADD age int", "id name age"],
    ["ALTER TABLE users CHANGE hash pin text, ADD age int, RENAME TO people", "id name age", "s.people"],
    ["RENAME TABLE users TO _a; ALTER TABLE _a CHANGE hash pin text; RENAME TABLE _a TO people", "id name", "s.people"],
    ["DROP TABLE users; CREATE TABLE users (id int, digest text, name text, PRIMARY KEY (id))", "id name"],
    [
      "DROP DATABASE s; CREATE TABLE users (id int, name text); ALTER TABLE users ADD hash text, ADD a int",
      "id name a",
    ],
  ] as const)
    assert.equal(openSource("id hash name").execute(statements, table), written, statements);
});

test("the copies of gh-ost and pt-online-schema-change keep the exclusions, however often they replace the table", () => {
  for (const excluded of ["s.users.hash", ".*[.]hash"])
    for (const isLike of [true, false]) {
      const source = openSource("id hash name", [excluded]);
      const migrate = (definition: string, actions: string): string =>
        source.execute(`CREATE TABLE _new ${isLike ? "LIKE users" : definition}; ALTER TABLE _new ${actions};
          RENAME TABLE users TO _old, _new TO users; DROP TABLE _old`);
      assert.equal(migrate("(id int, hash text, name text)", "DROP name, CHANGE hash name text, ADD a int"), "id a");
      assert.equal(migrate("(id int, name text, a int)", "CHANGE name pin text, ADD b int FIRST"), "b id a");
    }
});

test("a statement that a restart reads again is applied once", () => {
  const source = openSource("id a b", []);
  const swap = "ALTER TABLE users CHANGE a b int, CHANGE b a int";
  source.execute(swap);
  source.restart({ repeats: true });
  assert.equal(source.execute(swap), "id b a");
});

test("a rename that the first catalog already has still excludes the column", () => {
  const source = openSource("id pin name");
  assert.equal(source.execute("ALTER TABLE users CHANGE hash a text; ALTER TABLE users CHANGE a pin text"), "id name");
});

test("changes from before a rename stay without the column if the list has only its new name", () => {
  const { history, exclusions } = openSource("id hash name").restart({ excluded: ["s.users.digest"] });
  assert.equal(history.noteCatalog("s.users", columnsOf("id digest name")), false);
  history.noteRows("s.users", columnsOf("id hash name"));
  assert.equal(exclusions.isIncluded("s.users", "hash"), false);
});

test("without a statement, an appended column is left out, and other changes stop the source until the lists decide", () => {
  assert.equal(openSource("id hash name a").show("id hash name b"), "id name");
  for (const columns of ["id digest name", "id name", "id name hash", "id old hash name"]) {
    const source = openSource("id hash name");
    assert.throws(() => source.show(columns), /does not show which .* column\.include\.list=\.\*,s\.users\./, columns);
    source.restart({ isReset: true });
    assert.throws(() => source.show(columns), /does not show which/, columns);
  }
  const [renamed, confirmed] = [openSource("id hash name"), openSource("id hash name")];
  renamed.restart({ excluded: ["s.users.digest"], isReset: true });
  assert.equal(renamed.show("id digest name"), "id name");
  confirmed.restart({ included: [".*", "s.users.age", "s.users.name"] });
  assert.equal(confirmed.show("id age hash name"), "id age name");
  confirmed.restart();
  assert.equal(confirmed.show("id age hash name"), "id age name");
});

test("SQL waits for no snapshot unless a rename changes a type, a key, or which column a name means", () => {
  function surveyAfter(actions: string, catalog: string): string {
    const source = openSource("id hash a b");
    source.survey("id hash a b");
    source.restart();
    const results: string[] = [];
    for (const action of actions.split(";")) {
      source.execute(`ALTER TABLE users ${action}`);
      results.push(source.survey());
    }
    return results.find((each) => each.includes("snapshot of")) ?? source.survey(catalog);
  }
  for (const [actions, catalog, result] of [
    ["CHANGE a x text; RENAME COLUMN x TO y; ADD z int", "id hash y b z", "id hash a>x>y b z"],
    ["CHANGE hash pin int", "id pin:int a b", "id pin a b"],
    ["CHANGE a x int", "id hash x:int b", "id hash a>x b, snapshot of a,x"],
    ["CHANGE a x text; ADD a int", "", "id hash x b a, snapshot of x,a"],
    ["CHANGE id code int", "", "code hash a b, snapshot of rows"],
    ["DROP b; CHANGE a b text", "", "id hash b, snapshot of rows"],
    ["CHANGE a b text, CHANGE b a text", "", "id hash b a, snapshot of rows"],
  ] as const)
    assert.equal(surveyAfter(actions, catalog), result, actions);
});

test("a rename without a statement gets a snapshot", () => {
  const source = openSource("id a", []);
  source.survey("id a");
  source.show("id b");
  assert.equal(source.survey("id b"), "id b, snapshot of rows");
});
