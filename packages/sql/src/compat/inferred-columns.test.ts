/** With the compatibility 0.4, statements infer the columns that this release has inferred from the same schemas. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { substituteVariables } from "../serving/service/variables.ts";
import { executeStatements, openTestService } from "../testing/open-test-service.ts";
import { registerTestSerializer } from "../testing/schema-records.ts";
import recorded from "./testdata/columns-0.4.json" with { type: "json" };

for (const { format, type, schema, columns } of recorded)
  test(`a statement of version 2 infers the ${format} columns of 0.4, and no key`, async (context) => {
    const service = openTestService();
    context.after(() => service.close());
    service.version = 2;
    for (const subject of ["t-key", "t-value"]) await registerTestSerializer(service, subject, type as "AVRO", schema);
    const properties = `WITH (KAFKA_TOPIC = 't', FORMAT = '${format}')`;
    await executeStatements(
      service,
      `CREATE STREAM inferred ${properties}; CREATE STREAM listed (${columns}) ${properties};`,
    );
    const { sources } = service.catalogue;
    assert.deepEqual(sources.get("INFERRED")!.columns, sources.get("LISTED")!.columns);
  });

test("without escapes, a dollar sign before a variable stays", () => {
  assert.equal(substituteVariables(`over $\${n}`, new Map([["N", "5"]]), { hasEscapes: false }), "over $5");
});
