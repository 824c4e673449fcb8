/** A statement counts as keeping the rows of its tables only if its form is listed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseBinlogStatement, parseForeignKeys } from "./statements.ts";

/** The tables whose rows the statement may change. */
function changedTables(sql: string): string[] {
  const statement = parseBinlogStatement(sql, "shop", "mariadb");
  if (statement.type === "harmless" || (statement.type === "alter" && statement.keepsRows)) return [];
  return "tables" in statement ? statement.tables.map(({ table }) => table) : [statement.type];
}

test("the usual actions of ALTER TABLE count as keeping all rows", () => {
  for (const actions of [
    "ADD a int, ADD COLUMN `b` varchar(5) CHARACTER SET utf8mb4 DEFAULT NULL COMMENT 'it''s, NOT NULL' AFTER a",
    "ADD at timestamp(3) NULL DEFAULT NULL, ADD e enum('a', 'b'), ADD d decimal(5, 2) unsigned, ALGORITHM=INSTANT",
    "ADD a integer UNSIGNED NULL CHECK (a >= 0), ADD b char(36) BINARY UNIQUE KEY, ADD c real ZEROFILL, ADD p point",
    "ADD UNIQUE KEY `k` (a, b(3)) USING BTREE, ADD INDEX ((a + 1)), DROP INDEX i, RENAME KEY a TO b, LOCK = NONE",
    "DROP FOREIGN KEY `f`, ADD CONSTRAINT `_f` FOREIGN KEY (`a`) REFERENCES `shop`.`u` (`id`) ON DELETE RESTRICT",
    "NOWAIT DROP COLUMN IF EXISTS a, DROP b, ALTER c SET DEFAULT -1.5, ALTER COLUMN d DROP DEFAULT",
    "AUTO_INCREMENT=7 COMMENT 'a\\'b' DEFAULT CHARSET=utf8mb4 COLLATE utf8mb4_bin, ROW_FORMAT=DYNAMIC, FORCE",
    "ADD PARTITION (PARTITION p VALUES LESS THAN (TO_DAYS('2027-01-01')), PARTITION q VALUES LESS THAN MAXVALUE)",
    "MODIFY a bigint NOT NULL DEFAULT 0, CHANGE COLUMN `b` `b` enum('x', 'y') AFTER a",
    "CHANGE a b int, RENAME COLUMN c TO d",
    "OPTIMIZE PARTITION p, q",
    "DISABLE KEYS */",
  ])
    assert.deepEqual(changedTables(`ALTER /* tool */ TABLE t ${actions}`), [], actions);
});

test("any other action of ALTER TABLE counts as changing rows, also behind a harmless one", () => {
  for (const action of [
    ...["ADD a int NOT NULL", "ADD a int DEFAULT 7", "ADD a serial", "ADD a timestamp", "ADD a int AS (id)"],
    ...["ADD a int KEY", "ADD PRIMARY KEY (a)", "ADD CONSTRAINT PRIMARY KEY (a)", "DROP PRIMARY KEY"],
    ...["MODIFY a int AS (b)", "MODIFY a int PRIMARY KEY", "CONVERT TO CHARACTER SET utf8mb4"],
    ...["ENGINE = InnoDB", "COMMENT 'a' ENGINE BLACKHOLE", "UNION = (a)", "SEQUENCE = 1", "DROP SYSTEM VERSIONING"],
    ...["DROP PARTITION p", "TRUNCATE PARTITION p, q", "REPAIR PARTITION p", "IMPORT TABLESPACE", "FUTURE ACTION"],
    "REORGANIZE PARTITION p INTO (PARTITION p VALUES IN (1))",
    "REORGANIZE PARTITION p INTO (PARTITION p VALUES LESS THAN (5), PARTITION q VALUES LESS THAN MAXVALUE)",
    "ADD a int, ALTER a SET DEFAULT 5",
    // With NO_BACKSLASH_ESCAPES.
    String.raw`ADD INDEX (a) COMMENT 'C:\', MODIFY b tinyint COMMENT 'b'`,
  ])
    for (const actions of [action, `ADD z int, ${action}`])
      assert.deepEqual(changedTables(`ALTER TABLE t ${actions}`), ["t"], actions);
});

test("ALTER TABLE keeps the other columns only if it fills new columns that are no key", () => {
  function filledColumns(actions: string): readonly string[] | undefined {
    const statement = parseBinlogStatement(`ALTER TABLE t ${actions}`, "shop", "mariadb");
    return statement.type === "alter" && statement.keepsOtherColumns ? statement.columns.ADD : undefined;
  }
  for (const actions of [
    "ADD a int NOT NULL, ADD COLUMN `b` varchar(5) DEFAULT 'x, y' AFTER a, ALGORITHM=INSTANT",
    "ADD a timestamp(3) DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3), ADD INDEX (a), ADD b json DEFAULT ('[]')",
    "ADD a decimal(5, 2) DEFAULT -1.5, DROP c, ADD IF NOT EXISTS b int, ALTER b SET DEFAULT 5",
  ])
    assert.deepEqual(filledColumns(actions), ["A", "B"], actions);
  for (const action of [
    ...["ADD b serial", "ADD b int KEY", "ADD b int NOT NULL UNIQUE", "ADD PRIMARY KEY (a)", "ADD (b int DEFAULT 1)"],
    ...["ADD SYSTEM VERSIONING", "ADD b int WITH SYSTEM VERSIONING", "ADD b int PARTITION BY HASH (b)"],
    ...["MODIFY b int AS (a)", "CONVERT TO CHARACTER SET utf8mb4"],
  ])
    assert.equal(filledColumns(`ADD a int DEFAULT 1, ${action}`), undefined, action);
});

test("statements that can change rows without row events name their tables", () => {
  for (const [sql, ...tables] of [
    ["ALTER IGNORE TABLE t ADD UNIQUE (a)", "t"],
    ["ALTER TABLE t EXCHANGE PARTITION p WITH TABLE u", "t", "u"],
    ["REPAIR TABLE t, shop.u QUICK USE_FRM", "t", "u"],
    ["CREATE OR REPLACE SEQUENCE t", "t"],
    ["OPTIMIZE TABLE t, u"],
    ["CREATE UNIQUE INDEX i ON t (a)"],
    ["CREATE OR REPLACE SPATIAL REFERENCE SYSTEM 4120 NAME 'a'"],
  ] as const)
    assert.deepEqual(changedTables(sql), tables, sql);
});

test("comments, spaces and names end where the server ends them", () => {
  for (const [sql, flavor, database, table] of [
    ["--\n-- Clean up\n--\nTRUNCATE t", "mysql", "shop", "t"],
    ["TRUNCATE --\u0001 u\nt", "mysql", "shop", "t"],
    ["TRUNCATE /*M! u */ t", "mysql", "shop", "t"],
    ["TRUNCATE /*M! u */", "mariadb", "shop", "u"],
    ["TRUNCATE .t", "mariadb", "shop", "t"],
    ["TRUNCATE table.t", "mysql", "table", "t"],
    ["TRUNCATE \u3000t", "mysql", "shop", "\u3000t"],
  ] as const)
    assert.deepEqual(parseBinlogStatement(sql, "shop", flavor), { type: "truncate", table: { database, table } }, sql);
  assert.deepEqual(changedTables("ALTER TABLE t ADD a int --\n NOT NULL"), ["t"]);
  assert.deepEqual(changedTables("ALTER TABLE t RENAME = u"), ["t", "u"]);
  assert.deepEqual(changedTables("UPDATE order.t SET a = 1"), ["t"]);
});

test("a table's definition has its foreign keys with their actions", () => {
  const definition = `CREATE TABLE "c" (
    "foreign" int COMMENT 'FOREIGN KEY (a) REFERENCES b (c) ON DELETE CASCADE',
    PRIMARY KEY ("z" DESC, "x"), KEY "short" ("x", "y,"(3)), UNIQUE KEY "k" ("x", "y,", "z"),
    CONSTRAINT "a" FOREIGN KEY ("x", "y,") REFERENCES "other"."p" ("a", "b") ON DELETE SET NULL ON UPDATE CASCADE,
    CONSTRAINT "b" FOREIGN KEY ("z") REFERENCES "c" ("id") ON DELETE NO ACTION ON UPDATE SET NULL
  )`.replaceAll('"', "`");
  assert.deepEqual(parseForeignKeys(definition, "shop"), [
    {
      index: "k",
      columns: ["x", "y,"],
      parent: { database: "other", table: "p" },
      parentColumns: ["a", "b"],
      onDelete: "set null",
      onUpdate: "cascade",
    },
    {
      index: "PRIMARY",
      columns: ["z"],
      parent: { database: "shop", table: "c" },
      parentColumns: ["id"],
      onDelete: undefined,
      onUpdate: "set null",
    },
  ]);
});
