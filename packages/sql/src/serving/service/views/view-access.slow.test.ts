/** A SQL server whose own user lacks the permissions for consistent views. */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { openSqlService } from "../open-service.ts";

test("a consistent view is refused with the missing ACLs until they are granted, and a view in stages runs without them", async (t) => {
  const properties = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
  };
  await using node = await startNode({ logger: silentLogger, properties });
  await using kafka = new Kafka(node.clientOptions);
  const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
  t.after(() => rm(stateDirectory, { recursive: true, force: true }));
  const grant = async (user: string, name: string, resourceType: "TOPIC" | "TRANSACTIONAL_ID" = "TOPIC") => {
    const resource = { resourceType, resourceName: name, patternType: "PREFIXED" } as const;
    const [created] = await kafka.admin().acls.create([{ principal: `User:${user}`, operation: "ALL", ...resource }]);
    assert.equal(created?.error, undefined);
  };
  // The first ACL closes the prefix to all others.
  await grant("admin", "_samsa-sql-");
  for (const name of ["-statements", "query_VIEW_"]) await grant("ANONYMOUS", `_samsa-sql-default_${name}`);
  await using service = await openSqlService({ ...node.clientOptions, stateDirectory, logger: silentLogger });
  const session = () => ({ properties: new Map(), variables: new Map() });
  const run = async (text: string): Promise<string> => JSON.stringify(await service.execute(text, session()));
  await run(
    "CREATE STREAM s (n INT) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON', PARTITIONS = 1); INSERT INTO s VALUES (5);",
  );
  const view = (name: string, more = ""): string =>
    `CREATE MATERIALIZED VIEW ${name} ${more} AS SELECT sum(n) AS n FROM s;`;

  for (const properties of ["", "WITH (TASKS = 1)", "WITH (PARTITIONS = 4)"])
    await assert.rejects(
      run(view("refused", properties)),
      /cannot be created, because .* lacks READ, WRITE on the topic \S+_epochs, and .*_status/,
    );
  assert(!(await kafka.admin().topics.list()).some(({ name }) => name === "refused"));
  assert.match(await run(view("staged", "WITH (TASKS = 2)")), /runs in stages/);
  for await (const { value } of kafka.consumer({ topics: "staged", from: "earliest" }))
    if (String(value) === '{"n":5}') break;
  await assert.rejects(run("REFRESH MATERIALIZED VIEW staged;"), /cannot be replaced, because the server's own user/);
  const stored = (name: string): string =>
    `SET 'samsa.sql.dialect' = 'postgresql'; CREATE TABLE ${name} (id int PRIMARY KEY);`;
  await assert.rejects(run(stored("kept")), /cannot be stored, because .* READ, WRITE on \S+ \S+ \S+query_TABLES_/);

  await grant("ANONYMOUS", "_samsa-sql-default_query_");
  await t.waitFor(() => run("REFRESH MATERIALIZED VIEW staged;"), { timeout: 120_000 });
  assert.match(await run("DESCRIBE staged;"), /The view is consistent/);
  assert.doesNotMatch(await run(view("granted")), /lacks/);
  assert.doesNotMatch(await run(stored("kept")), /lacks/);

  const ids = "_samsa-sql-default_query_CSAS_";
  const copy = "CREATE STREAM copy AS SELECT * FROM s;";
  await grant("admin", ids, "TRANSACTIONAL_ID");
  await assert.rejects(run(copy), /query cannot be created, .* lacks WRITE on the transactional ids with the prefix/);
  await grant("ANONYMOUS", ids, "TRANSACTIONAL_ID");
  assert.match(await run(copy), /Created query/);
});
