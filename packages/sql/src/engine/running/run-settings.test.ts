/** The defaults of a persistent query are those of the statement that has created or replaced it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { watermarksSetting } from "../../language/settings/settings.ts";
import type { SqlSemanticsVersion } from "../../language/settings/statement-version.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";
import { toStreamsRunOptions } from "./run-settings.ts";

const create = "CREATE OR REPLACE STREAM c AS SELECT * FROM s";

function settingsAfter(...statements: (readonly [SqlSemanticsVersion, string])[]): string {
  const service = openTestService();
  service.properties.clear();
  for (const name of ["s", "t"])
    runStatements(service, `CREATE STREAM ${name} (n INT) WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON')`);
  for (const [version, text] of statements) {
    service.version = version;
    runStatements(service, text);
  }
  const [query = assert.fail()] = service.catalogue.queries.values();
  const { guarantee } = toStreamsRunOptions(query, false);
  return [guarantee, watermarksSetting(query.properties) ? "watermarks" : "none", query.offsetReset].join(" ");
}

test("a new query is exactly-once and has watermarks, and in PostgreSQL's dialect it reads the existing rows", () => {
  for (const text of [create, "INSERT INTO t SELECT * FROM s"]) {
    assert.equal(settingsAfter([5, text]), "exactly-once watermarks latest");
    assert.equal(settingsAfter([6, text]), "exactly-once watermarks earliest");
  }
});

test("a query of an earlier release keeps its defaults until it is replaced, and then its position", () => {
  for (const version of [1, 2, 3, 4] as const)
    assert.equal(settingsAfter([version, create]), "at-least-once none latest");
  assert.equal(settingsAfter([3, create], [5, create]), "exactly-once watermarks latest");
  assert.equal(settingsAfter([4, create], [6, create]), "exactly-once watermarks latest");
});

test("a session's own settings have precedence, also with a prefix", () => {
  const settings = "SET 'ksql.streams.auto.offset.reset' = 'latest'; SET 'processing.guarantee' = 'at_least_once'";
  assert.equal(settingsAfter([6, `${settings}; ${create}`]), "at-least-once watermarks latest");
});
