/** The checks that `samsa connect copy` requests before it changes anything. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { startNode } from "samsa";
import { source } from "../connector/index.ts";
import { icebergTablesSetting } from "../connectors/debezium/common-settings.ts";
import { openTestWorker } from "../testing/open-worker.ts";

const connectors = { database: source({ config: { "iceberg.tables": icebergTablesSetting }, async *read() {} }) };

test("the check of a copy's targets refuses iceberg.tables only if no broker writes tables", async () => {
  for (const tables of [false, true]) {
    await using node = await startNode({ tables });
    await using opened = await openTestWorker(node.bootstrapServers, { connectors });
    const config = { name: "shop", "connector.class": "database", "iceberg.tables": "true" };
    const { errors } = await opened.worker.validate(config, { checksTargets: true });
    assert.deepEqual(
      errors.map(({ setting }) => setting),
      tables ? [] : ["iceberg.tables"],
    );
  }
});
