/**
 * These tests show the settings that follow from a file and overrides: Kafka's rules for .properties, refusals with
 * reasons, and warnings.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { StartError } from "@samsa/commands/calling";
import { parseProperties } from "@samsa/commands/properties";
import { oneNodeSettings } from "./one-node-defaults.ts";
import { readServerProperties } from "./read-server-properties.ts";
import { parseOverrides, validateServerProperties } from "./server-properties.ts";

const withDefaults = (settings: Record<string, string>) =>
  validateServerProperties(new Map([...oneNodeSettings, ...Object.entries(settings)]));

test("properties files support separators, line continuations, escapes and comments, and the last duplicate wins", () => {
  const text = [
    "# comment",
    "! comment",
    "a=1",
    "b : two words  ",
    "c three",
    "d = one,\\",
    "    two",
    "e\\ f=\\u00e9\\t",
    "a=2",
    "empty=",
  ].join("\n");
  assert.deepEqual(Object.fromEntries(parseProperties(text)), {
    a: "2",
    b: "two words  ",
    c: "three",
    d: "one,two",
    "e f": "é\t",
    empty: "",
  });
});

test("the default settings without a configuration file are valid and cause no warnings", () => {
  assert.deepEqual(withDefaults({}).warnings, []);
});

test("an invalid setting fails the start with its key, its value and the allowed values", () => {
  const refusals = [
    [{ "num.partitions": "0" }, "Invalid value 0 for configuration num.partitions: Value must be at least 1"],
    [
      { "log.message.timestamp.type": "now" },
      "Invalid value now for configuration log.message.timestamp.type: String must be one of: CreateTime, LogAppendTime",
    ],
    [{ "log.retention.ms": "1d" }, "Invalid value 1d for configuration log.retention.ms: Not a number of type LONG"],
  ] as const;
  for (const [settings, message] of refusals)
    assert.throws(() => withDefaults(settings as Record<string, string>), new StartError(message));
});

test("an unsupported setting fails the start with the reason", () => {
  assert.throws(
    () => withDefaults({ "authorizer.class.name": "org.example.Authorizer" }),
    /authorizer\.class\.name=org\.example\.Authorizer is not supported: Java plug-in classes cannot be loaded/,
  );
});

test("authorizer settings are accepted, and super.users must contain principals such as User:name", () => {
  const authorizer = { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
  const settings = { ...authorizer, "super.users": "User:CN=a,O=b; User:c;", "allow.everyone.if.no.acl.found": "true" };
  assert.deepEqual(withDefaults(settings).warnings, []);
  assert.throws(
    () => withDefaults({ ...authorizer, "super.users": "User:a;b" }),
    new StartError("super.users contains b, which is not a principal: expected User:name;User:other"),
  );
});

test("all unsupported settings are reported, one per line, before conflicts between settings", () => {
  assert.throws(
    () =>
      withDefaults({ listeners: "CONTROLLER://:9093", "kafka.metrics.reporters": "y", "authorizer.class.name": "x" }),
    new StartError(
      "authorizer.class.name=x is not supported: Java plug-in classes cannot be loaded; " +
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer is the name that passes.\n" +
        "kafka.metrics.reporters=y is not supported: Java plug-in classes cannot be loaded.",
    ),
  );
});

test("unknown configuration keys cause a warning, except keys of listeners and plug-ins", () => {
  const { warnings } = withDefaults({
    "log.retntion.ms": "5",
    "leader.replication.throttled.rate": "5",
    "listener.name.plaintext.max.connections": "5",
    "rlmm.config.anything": "x",
  });
  assert.deepEqual(
    warnings.map((warning) => warning.split(" ")[0]),
    ["log.retntion.ms", "leader.replication.throttled.rate"],
  );
  const unknown = "log.retntion.ms is not a configuration key of a Kafka 4.3 broker";
  assert.equal(warnings[0], `${unknown}: ignored; did you mean log.retention.ms?`);
  assert(!warnings[1]?.includes("did you mean"));
  const settings = new Map([...oneNodeSettings, ["log.retntion.ms", "5"]]);
  assert.throws(
    () => validateServerProperties(settings, { unknownKeys: "refused" }),
    new StartError(`${unknown}; did you mean log.retention.ms?`),
  );
});

test("a misspelled required configuration key is reported with a suggestion", () => {
  const settings = new Map([...oneNodeSettings].filter(([name]) => name !== "controller.listener.names"));
  settings.set("controller.listener.name", "CONTROLLER");
  assert.throws(() => validateServerProperties(settings), {
    name: "StartError",
    message: /\ncontroller\.listener\.name is not a configuration key .*; did you mean controller\.listener\.names\?$/,
  });
});

test("broker.heartbeat.interval.ms above half of broker.session.timeout.ms causes a warning", () => {
  assert.match(withDefaults({ "broker.heartbeat.interval.ms": "8000" }).warnings[0] ?? "", /more than half/);
});

test("--override takes key=value and overrides the configuration file", async (context) => {
  assert.deepEqual(parseOverrides(["a=b=c", " d =e"]), [
    ["a", "b=c"],
    ["d", "e"],
  ]);
  assert.throws(() => parseOverrides(["=x"]), StartError);
  assert.throws(() => parseOverrides(["x"]), StartError);
  const directory = mkdtempSync(join(tmpdir(), "samsa-properties-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "server.properties");
  writeFileSync(file, [...oneNodeSettings].map(([name, value]) => `${name}=${value}\n`).join(""));
  const { config } = await readServerProperties(file, ["num.partitions=7"]);
  assert.equal(config.number("num.partitions"), 7);
  await assert.rejects(async () => readServerProperties(join(directory, "nothing")), /nothing cannot be read: ENOENT/);
});

test("a configuration file is decoded by its byte-order mark, and may have CRLF line endings", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-marks-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const settings = [...oneNodeSettings, ["broker.rack", "é"], ["log.dirs", "/a,\\\r\n  /b"]];
  const text = settings.map(([name, value]) => `${name}=${value}\r\n`).join("");
  const contents = {
    plain: Buffer.from(text, "latin1"),
    utf8: Buffer.from(`\ufeff${text}`),
    utf16: Buffer.from(`\ufeff${text}`, "utf16le"),
    utf16BigEndian: Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  };
  for (const [name, content] of Object.entries(contents)) {
    const file = join(directory, name);
    writeFileSync(file, content);
    const { config, warnings } = await readServerProperties(file);
    assert.deepEqual([config.string("broker.rack"), config.list("log.dirs"), warnings], ["é", ["/a", "/b"], []], name);
    assert.equal(config.number("node.id"), 1, name);
  }
});
