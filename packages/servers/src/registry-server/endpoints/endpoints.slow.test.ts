/** Paths, parameters, contexts and settings of the registry's endpoints. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Registry } from "@samsa/registry";
import { FakeSchemasTopic, openTestRegistry } from "@samsa/registry/testing";
import { createAuthenticator } from "../login.ts";
import { createRegistryServer } from "../server.ts";

async function start(context: TestContext) {
  const topic = new FakeSchemasTopic();
  const registry = await openTestRegistry(topic);
  const server = createRegistryServer({ registry, authenticate: createAuthenticator(undefined, "_schemas") });
  context.after(async () => {
    await server.close();
    await registry[Symbol.asyncDispose]();
  });
  const url = await server.listen({ host: "127.0.0.1", port: 0 });
  const request = async (method: string, path: string, body?: object): Promise<unknown> =>
    (await fetch(url + path, { method, ...(body && { body: JSON.stringify(body) }) })).json();
  return { url, request, topic };
}

const record = (name: string, fields: Readonly<Record<string, string>>) => ({
  type: "record",
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

test("the registry's REST API accepts trailing slashes, repeated parameters and unknown formats, and resolves references", async (context) => {
  const { url, request } = await start(context);
  const client = new Registry({ url });
  const inner = record("Inner", { id: "int" });
  await client.avro("a", inner);
  await client.avro("b", ["Inner"], { references: [{ name: "Inner", subject: "a", version: 1 }] });
  assert.deepEqual(await request("GET", "/subjects/"), ["a", "b"]);
  assert.deepEqual(await request("GET", "/subjects/a/versions/?deleted=true&deleted=true"), [1]);
  assert.deepEqual(await request("GET", "/schemas/ids/2/schema?format=resolved"), [inner]);
  assert.deepEqual(await request("GET", "/schemas/ids/2/schema?format=other"), ["Inner"]);
});

test("a subject inherits the global compatibility level and the global normalize setting independently", async (context) => {
  const { request } = await start(context);
  await request("PUT", "/config/a", { normalize: false });
  await request("PUT", "/config/b", { compatibility: "NONE" });
  await request("PUT", "/config", { compatibility: "FULL_TRANSITIVE", normalize: true });
  assert.deepEqual(await request("GET", "/config/a"), { compatibilityLevel: "FULL_TRANSITIVE", normalize: false });
  assert.deepEqual(await request("GET", "/config/b"), { compatibilityLevel: "NONE", normalize: true });
});

test("a registry client keeps schema ids and references separate for each context", async (context) => {
  const { url } = await start(context);
  const client = new Registry({ url });
  const plain = await client.avro("a-value", record("R", { cents: "int", count: "int" }));
  const team = await client.avro(":.team:b-value", record("R", { count: "int", cents: "int" }));
  const value = { cents: 500, count: 1 };
  for (const type of [plain, team])
    assert.deepEqual({ ...(type.decode(Buffer.from(type.encode(value) as Uint8Array)) as object) }, value);

  const other = new Registry({ url });
  await other.avro(":.team:note", record("Note", { text: "string" }));
  const references = [{ name: "Note", subject: "note", version: 1 }];
  const newer = await other.avro(":.team:c-value", record("R", { note: "Note", cents: "int", count: "int" }), {
    references,
  });
  const bytes = Buffer.from(newer.encode({ ...value, note: { text: "x" } }) as Uint8Array);
  await team.prepare?.(bytes);
  assert.deepEqual(team.decode(bytes), value);
});

test("a subject whose name has the default context twice does not replace a version of another subject", async (context) => {
  const { request } = await start(context);
  await request("POST", "/subjects/a/versions", { schema: '"int"' });
  for (const path of ["/subjects/:.::.:a", "/contexts/.::/subjects/.:a"])
    await request("POST", `${path}/versions`, { schema: '"string"' });
  assert.equal(await request("GET", "/schemas/ids/1/schema"), "int");
});

test("the settings of the default context have the record keys of the global ones", async (context) => {
  const { request, topic } = await start(context);
  assert.deepEqual(await request("GET", "/contexts/:.:/config"), { compatibilityLevel: "BACKWARD" });
  const key = '{"keytype":"CONFIG","subject":"","magic":0}';
  topic.add([{ key, value: '{"compatibilityLevel":"NONE"}' }]);
  await request("DELETE", "/config");
  assert.equal(topic.records.findLast((each) => each.key === key)?.value, null);
});

test("lists of subjects, schemas and versions in a context have only those of that context", async (context) => {
  const { request } = await start(context);
  for (const name of ["a", ":.team:ab"]) await request("POST", `/subjects/${name}/versions`, { schema: '"int"' });
  assert.deepEqual(await request("GET", "/contexts/.team/subjects?subjectPrefix=a"), [":.team:ab"]);
  assert.equal(((await request("GET", "/contexts/.team/schemas")) as unknown[]).length, 1);
  for (const path of ["/schemas/ids/1/subjects?subject=:.team:", "/contexts/.team/schemas/ids/1/subjects?subject=ab"])
    assert.deepEqual(await request("GET", path), [":.team:ab"]);
});

test("a subject prefix selects only the default context if it names it, and all contexts after :*:", async (context) => {
  const { request } = await start(context);
  for (const name of ["a", "b", ":.team:ab"]) await request("POST", `/subjects/${name}/versions`, { schema: '"int"' });
  for (const path of ["/subjects?subjectPrefix=:.:", "/contexts/:.:/subjects"])
    assert.deepEqual(await request("GET", path), ["a", "b"]);
  assert.deepEqual(await request("GET", "/subjects?subjectPrefix=:*:a"), [":.team:ab", "a"]);
  assert.deepEqual(await request("GET", "/subjects"), [":.team:ab", "a", "b"]);
});

test("a deletion also removes the records whose keys name the default context", async (context) => {
  const { request, topic } = await start(context);
  const stored = [
    { key: '{"keytype":"CONFIG","subject":":.:","magic":0}', value: '{"compatibilityLevel":"NONE"}' },
    { key: '{"keytype":"SCHEMA","subject":":.:a","version":1,"magic":1}', value: '{"id":1,"schema":"\\"int\\""}' },
  ];
  topic.add(stored);
  for (const path of ["/config", "/subjects/a", "/subjects/a?permanent=true"]) await request("DELETE", path);
  for (const { key } of stored) assert.equal(topic.records.findLast((each) => each.key === key)?.value, null);
});
