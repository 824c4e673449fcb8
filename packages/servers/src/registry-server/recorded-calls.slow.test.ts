/**
 * Calls that were sent to Karapace 3.15.2 get the same responses here. `testdata/karapace-rest.jsonl` has them in
 * order;
 * where Confluent's registry responds in another way, it is followed, and the difference stands below.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { FakeSchemasTopic, openTestRegistry } from "@samsa/registry/testing";
import { createAuthenticator } from "./login.ts";
import { createRegistryServer } from "./server.ts";

interface Recorded {
  readonly method: string;
  readonly path: string;
  readonly body: object | null;
  readonly status: number;
  readonly answer: unknown;
}

/** By "METHOD path": what Confluent's registry responds in place of Karapace. */
const deliberate: Readonly<Record<string, { readonly status: number; readonly answer: unknown }>> = {
  "GET /config/orders-value": {
    status: 404,
    answer: {
      error_code: 40408,
      message: "Subject 'orders-value' does not have subject-level compatibility configured",
    },
  },
  "GET /schemas/ids/1/subjects": { status: 200, answer: ["copy-value", "orders-value"] },
  "GET /contexts": { status: 200, answer: ["."] },
};

/** Schemas are the same if they mean the same, and lists of names have no order. Messages are our own. */
function comparable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(comparable).toSorted();
  if (typeof value !== "object" || value === null) return value;
  const { schema, message: _, ...others } = value as { readonly schema?: string; readonly message?: string };
  if (schema === undefined) return others;
  return { ...others, schema: schema.startsWith("{") ? JSON.parse(schema) : schema.replaceAll(/\s+/g, " ").trim() };
}

const linesOf = (path: string): string[] =>
  readFileSync(new URL(path, import.meta.url), "utf8")
    .trim()
    .split("\n");

test("the schema registry gives the same responses and stores the same record keys as in a recording of Karapace", async (context) => {
  const topic = new FakeSchemasTopic();
  await using registry = await openTestRegistry(topic);
  const server = createRegistryServer({ registry, authenticate: createAuthenticator(undefined, "_schemas") });
  context.after(() => server.close());
  const address = await server.listen({ host: "127.0.0.1", port: 0 });
  const lines = linesOf("./testdata/karapace-rest.jsonl");
  let hadOwnLevel = false;
  for (const line of lines) {
    const { method, path, body, ...recorded } = JSON.parse(line) as Recorded;
    const isBeforeLevel: boolean = !hadOwnLevel || path !== "/config/orders-value";
    const expected: Pick<Recorded, "status" | "answer"> =
      (isBeforeLevel ? deliberate[`${method} ${path}`] : undefined) ?? recorded;
    const response = await fetch(address + path, { method, ...(body && { body: JSON.stringify(body) }) });
    const result: unknown = await response.json();
    const what = `${method} ${path}: ${JSON.stringify(result)}`;
    assert.equal(response.status, expected.status, what);
    assert.equal(response.headers.get("content-type"), "application/vnd.schemaregistry.v1+json", what);
    if (typeof expected.answer === "string") continue;
    assert.partialDeepStrictEqual(comparable(result), comparable(expected.answer), what);
    if (Array.isArray(expected.answer)) assert.deepEqual(comparable(result), comparable(expected.answer), what);
    hadOwnLevel ||= method === "PUT" && path === "/config/orders-value";
  }
  const keys = topic.records.map(({ key }) => key).filter((key) => !key.includes('"NOOP"'));
  const stored = linesOf("../../../registry/src/state/testdata/karapace-topic.jsonl");
  assert.deepEqual(
    keys,
    stored.slice(0, keys.length).map((line) => JSON.parse(line).key),
  );
  assert.equal(keys.length, 10);
});
