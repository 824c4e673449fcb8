/** The schemas that each release has stored keep their ids, and the streams that took their columns from them continue. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { Registry } from "@samsa/registry";
import { openSql } from "@samsa/sql/program";
import { openStoredNode, readValues, releasesSince } from "../testing/stored-releases.ts";

/** The compiled Protobuf schema of testdata/defaults/schemas.sh. 0.4 has stored another text for it than today's. */
const compiled =
  "IkgKAU0SFAoBdBgBIAMoCzIJLk0uVEVudHJ5GigKBlRFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBGgMKAUdiBnByb3RvMw==";

for (const release of releasesSince("0.4"))
  test(`a registry continues with the schemas of ${release}`, async (context) => {
    await using stored = await openStoredNode(`defaults/${release}`, { registry: true });
    const { node, kafka, folder } = stored;
    const url = node.registryAddress ?? "";
    const call = async (path: string, body?: object): Promise<unknown> => {
      const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
      return (await fetch(url + path, body && post)).json();
    };

    await context.test("subjects keep their versions, ids and compatibility", async () => {
      assert.deepEqual(await call("/subjects"), ["notes-value", "readings-value", "tags-value"]);
      assert.partialDeepStrictEqual(await call("/subjects?deleted=true"), ["removed-value"]);
      assert.partialDeepStrictEqual(await call("/subjects/readings-value/versions/latest"), { id: 2, version: 2 });
      assert.partialDeepStrictEqual(await call("/schemas/ids/3"), {
        schemaType: "JSON",
        schema: '{"type":"object","properties":{"text":{"type":"string"}}}',
      });
      assert.deepEqual(await call("/config/readings-value"), { compatibilityLevel: "FULL" });
    });

    await context.test("a lookup finds a compiled Protobuf schema", async () => {
      const found = await call("/subjects/tags-value", { schemaType: "PROTOBUF", schema: compiled });
      assert.partialDeepStrictEqual(found, { id: 4, version: 1 });
    });

    await context.test("a new schema gets the next id, unless it is incompatible", async () => {
      const schema = '"int"';
      assert.partialDeepStrictEqual(await call("/subjects/readings-value/versions", { schema }), { error_code: 409 });
      assert.partialDeepStrictEqual(await call("/subjects/counts-value/versions", { schema }), { id: 6 });
    });

    await context.test("a query keeps the columns that it has inferred from a schema", async (inner) => {
      const stateDirectory = join(folder, "samsa-sql");
      await using _db = await openSql({
        ...node.clientOptions,
        stateDirectory,
        registry: { url },
        dialect: "ksqldb",
        logger: silentLogger,
      });
      const [storedRecord] = await readValues(kafka, "LEVELS");
      const value = await new Registry({ url, logger: silentLogger }).avro("readings-value");
      const readings = kafka.consumer({ topics: "readings", from: "earliest", until: "end", value });
      // The consumer could also deliver a record that is sent while it runs.
      const read = [];
      for await (const record of readings) read.push(record.value);
      assert.partialDeepStrictEqual(read, [{ id: "00000000-0000-4000-8000-000000000001", level: 7 }]);
      for (const reading of read) await kafka.producer({ value }).send("readings", { value: reading });
      const isRepeated = async () => assert.deepEqual(await readValues(kafka, "LEVELS"), [storedRecord, storedRecord]);
      await inner.waitFor(isRepeated, { timeout: 120_000, interval: 200 });
    });
  });
