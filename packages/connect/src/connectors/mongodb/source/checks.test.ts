/** The check of server versions that the tests with a real server do not start. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MongoConnection } from "../connection.ts";
import { mongoTopologyError } from "./checks.ts";

test("the MongoDB source refuses MongoDB 6.0, whose change streams omit writes, and accepts 7.0", async () => {
  const errorOf = (maxWireVersion: number) => {
    const client = { db: () => ({ command: async () => ({ setName: "rs0", maxWireVersion }) }) };
    return mongoTopologyError({ client } as unknown as MongoConnection);
  };
  assert.deepEqual([await errorOf(17), await errorOf(21)], ["The server must be MongoDB 7.0 or later.", undefined]);
});
