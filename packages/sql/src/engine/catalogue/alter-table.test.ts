/** The errors of ALTER TABLE, which defines a table again from its declaration. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlStateOf } from "../../common/parser/sql-state.ts";
import { postgresqlVersion } from "../../language/settings/statement-version.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";

test("an error in the new declaration keeps its SQLSTATE", () => {
  const service = openTestService();
  service.version = postgresqlVersion;
  runStatements(service, "CREATE TABLE t (id int PRIMARY KEY, a int, b int)");
  for (const change of ["ADD COLUMN a text", "RENAME COLUMN a TO b"])
    assert.throws(
      () => runStatements(service, `ALTER TABLE t ${change}`),
      (error) => sqlStateOf(error) === "42701",
    );
});
