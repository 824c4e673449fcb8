/** Which changes of a key's type give a row a second document. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseType } from "@samsa/values";
import type { MongoWriteTarget } from "./collection-writes.ts";
import { IdTypeTracker } from "./id-types.ts";
import type { DocumentWrite } from "./row-documents.ts";

const uuid = "123e4567-e89b-42d3-a456-426614174000";

async function isReported(...keys: (readonly [value: unknown, type: string])[]): Promise<boolean> {
  const database = { collection: () => ({ findOne: () => null }), command: () => ({}) };
  const writes = keys.map(([value, type]) => ({
    idColumns: new Map([["id", { value, type: parseType(type) }]]),
    document: new Map(),
  }));
  const problems: string[] = [];
  const tracker = new IdTypeTracker("state", (problem) => problems.push(...problem.details));
  await tracker.check(
    { database, collection: "a" } as unknown as MongoWriteTarget,
    writes as unknown as DocumentWrite[],
  );
  return problems.length > 0;
}

test("a changed type of a key is reported if an equal key gets another _id", async () => {
  assert.equal(await isReported([uuid, "string"], [uuid, "uuid"]), true);
  assert.equal(await isReported([1, "int32"], [1, "date"]), true);
  assert.equal(await isReported([0.1, "float64"], [0.1, "decimal(5,1)"]), true);
  assert.equal(await isReported(["1", "string"], ["1", "decimal(5,0)"]), true);
});

test("a changed type of a key is not reported if no row can get a second document", async () => {
  assert.equal(await isReported(["a", "string"], [uuid, "uuid"]), false);
  assert.equal(await isReported([1, "int32"], [1, "decimal(5,1)"], [1.5, "decimal(5,1)"]), false);
});
