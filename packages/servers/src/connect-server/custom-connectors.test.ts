/** Connectors and transforms from folders and npm packages. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { loadCustomPlugins } from "./custom-connectors.ts";

const project = mkdtempSync(join(tmpdir(), "samsa-custom-"));
after(() => rmSync(project, { recursive: true }));

const sink = '{ type: "sink", config: {}, write() {} }';
for (const [path, content] of Object.entries({
  "node_modules/@shop/samsa-connector-bills/package.json": '{"version":"2.1.0","exports":{"import":"./main.mjs"}}',
  "node_modules/@shop/samsa-connector-bills/main.mjs": `export const bills = ${sink}; export default bills; export const helper = 1;
    export const run = { type: "transform", config: {}, apply: (record) => record.headers[0].value(record) };`,
  "node_modules/common/package.json": "\ufeff{}",
  "node_modules/common/index.js": `module.exports = { default: ${sink}, archive: ${sink} };`,
  "node_modules/required/package.json": "{}",
  "node_modules/required/index.js": 'module.exports = require("samsa/connect").transform((record) => record);',
  "node_modules/empty/package.json": "{}",
  "node_modules/empty/index.js": "module.exports = null;",
  "uploads/linked/package.json": "{}",
  "uploads/linked/index.js": `module.exports = ${sink};`,
  "uploads/..data/bills.mjs": `export default ${sink};`,
  "links/package.json": "{}",
  "own/bills.mjs": `export default ${sink};`,
})) {
  mkdirSync(dirname(join(project, path)), { recursive: true });
  writeFileSync(join(project, path), content);
}

const bills = "@shop/samsa-connector-bills";
const warnings: string[] = [];
const load = (names: readonly string[], files: readonly string[] = []) =>
  loadCustomPlugins(
    names.map((name) => join(project, name)),
    files,
    (message) => warnings.push(message),
  );

test("the exports of ES and CommonJS packages become connectors and transforms", async () => {
  const { connectors, transforms } = await load([bills, "common"]);
  assert.deepEqual(
    connectors.map(({ name, version }) => `${name} ${version}`),
    ["bills 2.1.0", "common 1", "archive 1"],
  );
  assert.deepEqual(transforms[0]?.names, ["run"]);
});

test("a CommonJS connector package can require samsa/connect without its own installation of Samsa", async () => {
  assert.deepEqual((await load(["required"])).transforms[0]?.names, ["required"]);
});

test("a connector package is refused if it is missing, exports no connector, is writable by connectors or repeats a name", async () => {
  await assert.rejects(load(["missing"]), /neither a folder nor an installed package.*npm install missing$/);
  await assert.rejects(load(["empty"]), /The package empty does not export source/);
  await assert.rejects(load([bills], [project]), /where every connector can write/);
  await assert.rejects(load(["own", bills]), /Two connectors are called bills/);
});

test("connectors are refused if a symbolic link puts their code into a folder that connectors can write", async () => {
  const uploads = join(project, "uploads");
  symlinkSync(join(uploads, "linked"), join(project, "node_modules/linked"));
  symlinkSync(join(uploads, "..data/bills.mjs"), join(project, "links/bills.mjs"));
  symlinkSync(join(project, "own"), join(project, "alias"));
  for (const source of ["linked", "links", "uploads/..data"])
    await assert.rejects(load([source], [uploads]), /where every connector can write/, source);
  await assert.rejects(load(["own"], [join(project, "alias")]), /where every connector can write/);
  assert.equal((await load(["alias"], [uploads, join(project, "missing")])).connectors.length, 1);
});

test("a connector package is refused if connectors can write to a folder inside it or inside a dependency", async () => {
  symlinkSync(join(project, "uploads/linked"), join(project, "node_modules/workspace"));
  for (const folder of ["uploads/linked/dist", "node_modules/common"])
    await assert.rejects(load(["workspace"], [join(project, folder)]), /where every connector can write/, folder);
});

test("a folder without connector files gives a warning", async () => {
  await load(["node_modules/@shop"]);
  assert.match(warnings.join(), /@shop has no TypeScript or JavaScript files/);
});

test("when a custom transform changes a record's key, sinks get the new key and not the old key's columns", async () => {
  const apply = (await load([bills])).transforms[0]?.create({}, "value", () => 0);
  const key = { value: "a@example.org", columns: { value: { EMAIL: "a@example.org" } } };
  const record = { topic: "t", partition: 0, offset: 0, timestampMs: 0, key, value: { value: null } };
  const hide = (given: typeof record) => Object.assign(given.key, { value: "hidden" }) && given;
  const changed = apply?.({ ...record, headers: [{ key: "", value: hide }] });
  assert.deepEqual([changed?.key.value, changed?.key.columns], ["hidden", undefined]);
});

test("a custom transform gets a copy of the record, drops it only by returning null, and fails on an invalid result", async () => {
  const apply = (await load([bills])).transforms[0]?.create({}, "value", () => 0);
  const schema = { type: "struct", fields: [{ field: "price", type: "int32" }] } as const;
  const value = { schema, value: { price: 1 } };
  const record = { topic: "t", partition: 0, offset: 0, timestampMs: 0, key: { value: "k" }, value };
  const run = (change: (given: typeof record) => unknown) =>
    apply?.({ ...record, headers: [{ key: "", value: change }] });
  const changed = run((given) => Object.assign(given.value.value, { price: 2 }) && given);
  assert.deepEqual([changed?.value.value, value.value], [{ price: 2 }, { price: 1 }]);
  assert.equal(changed?.key, record.key);
  assert.equal(
    run(() => null),
    undefined,
  );
  assert.throws(() => run(() => {}), /The transform run must return a record/);
  assert.throws(() => run(async (given) => given), /cannot be async/);
  assert.throws(() => run((given) => ({ ...given, value: { value: 1, unit: "kg" } })), /not wrapped/);
  assert.throws(() => run((given) => ({ ...given, value: { schema, value: { tax: 1 } } })), /added the field tax/);
});
