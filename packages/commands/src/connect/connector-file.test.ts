/** The arguments of `connect add`. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { parseConnectorArguments } from "./connector-file.ts";

test("connect add takes the name and the class from a file, unless the command line has them", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-connector-"));
  const file = join(folder.path, "shop.json");
  writeFileSync(file, JSON.stringify({ name: "shop", config: { "connector.class": "a.Class", x: "1" } }));
  const config = { name: "shop", "connector.class": "a.Class", x: "2" };
  assert.deepEqual(parseConnectorArguments(["x=2"], file), {
    name: "shop",
    config,
    isClassFromFile: true,
    warnings: [],
  });
  assert.deepEqual(parseConnectorArguments(["other", "x=2"], file).config, { ...config, name: "other" });
  assert.match(parseConnectorArguments(["shop", "postgresql"], file).warnings.join(), /replaces the class a.Class/);
  assert.equal(parseConnectorArguments(["shop", "a.Class"], file).isClassFromFile, false);
  assert.throws(() => parseConnectorArguments(["shop"], undefined), /The connector is missing/);
});

test("a connector's .properties keep trailing spaces as in 0.7, with a warning, and lose no-break spaces around keys", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-connector-"));
  const file = join(folder.path, "shop.properties");
  writeFileSync(file, "connector.class=file-source \r\nprefix=Dear \r\ntopic\u00a0=\u00a0orders\r\n");
  const { config, warnings } = parseConnectorArguments(["shop"], file);
  assert.deepEqual(config, { prefix: "Dear ", topic: "orders", "connector.class": "file-source" });
  assert.deepEqual(warnings, ["Warning: a text keeps its trailing spaces. Check prefix."]);
});
