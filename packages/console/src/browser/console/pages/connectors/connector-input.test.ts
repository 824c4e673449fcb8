/** What the form of a connector sends, and the command that it shows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildConnectorRequest, connectorToFormValues } from "./connector-input.ts";
import type { ConnectorSetting } from "./setting-field.tsx";

const known = [{ name: "url", type: "PASSWORD" }] as unknown as readonly ConnectorSetting[];
const secretUrl = { prefix: "url=", variable: "SECRET_URL" };
const form = { name: " shop ", plugin: "redis", values: { topics: "orders" }, others: "" };

test("the connector form sends all settings, and the equivalent CLI command that it shows omits passwords", () => {
  const values = { ...form.values, url: "redis://:secret@db" };
  const { input, command, problem } = buildConnectorRequest({ ...form, values, others: "transforms = a\n\n" }, known);
  const settings = { topics: "orders", transforms: "a" };
  assert.deepEqual(input, { connector: "shop", plugin: "redis", settings, passwords: { url: "redis://:secret@db" } });
  assert.deepEqual(command, ["connect", "add", "shop", "redis", "topics=orders", secretUrl, "transforms=a"]);
  assert.equal(problem, undefined);
});

test("the connector form does not mask a config provider reference, and rejects a line that is not a setting", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how secrets are written
  const url = "${env:URL}";
  const { command, problem } = buildConnectorRequest({ ...form, values: { url }, others: "oops" }, known);
  assert.equal(command[4], `url=${url}`);
  assert.match(problem ?? "", /“oops” is not a setting/);
});

test("connector settings survive a round trip through the form, and passwords are kept unless retyped", () => {
  const settings = { "key.prefix": "a", "transforms.route.regex": "a=b" };
  const edited = { connector: "shop", plugin: "redis", settings, kept: ["url"] };
  const fields = [...known, { name: "key.prefix", type: "STRING" }] as unknown as readonly ConnectorSetting[];
  const start = connectorToFormValues(edited, fields);
  assert.deepEqual(start, { name: "shop", values: { "key.prefix": "a" }, others: "transforms.route.regex=a=b" });
  const { input, command } = buildConnectorRequest({ ...start, plugin: "redis", kept: edited.kept }, fields);
  assert.deepEqual(input, { ...edited, passwords: {} });
  assert.deepEqual(command.at(-1), secretUrl);
  const typed = { ...start, plugin: "redis", values: { url: "redis://db" }, kept: edited.kept };
  assert.deepEqual(buildConnectorRequest(typed, fields).input.kept, []);
});

test("the connector form keeps unedited settings that are empty, or have outer spaces or line breaks", () => {
  const texts = ["", " ", " a ", "SELECT * FROM t\nWHERE paid = true", "a\r\nb", "\t"];
  const fields = texts.map((_, index) => ({
    name: `known${index}`,
    type: "STRING",
  })) as unknown as readonly ConnectorSetting[];
  const settings = Object.fromEntries([
    ...texts.flatMap((text, index) => [`known${index}`, `other${index}`].map((name) => [name, text])),
    ["a=b", "c"],
  ]);
  const edited = { connector: "shop", plugin: "jdbc", settings, kept: [] };
  const form = { ...connectorToFormValues(edited, fields), plugin: "jdbc", kept: [] };
  assert.deepEqual(buildConnectorRequest(form, fields).input.settings, settings);
});

test("the connector form does not trim the name of an existing connector", () => {
  assert.equal(buildConnectorRequest({ ...form, kept: [] }, known).input.connector, " shop ");
});
