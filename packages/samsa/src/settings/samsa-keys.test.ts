/** Samsa's own configuration keys are accepted beside Kafka's, validated at the start, and applied to the node. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { loadStartSettings } from "../start/start-settings.ts";
import { buildNodeConfig } from "./node-config.ts";
import { oneNodeSettings } from "./one-node-defaults.ts";
import { auditLogLevelOf } from "./samsa-keys.ts";
import { validateServerProperties } from "./server-properties.ts";
import { writeProperties } from "./write-properties.ts";

const settings = (own: Record<string, string>) => new Map([...oneNodeSettings, ...Object.entries(own)]);

test("log scrubbing is enabled at a low rate by default", () => {
  const scrubOf = (own: Record<string, string>) => {
    const { config, warnings } = validateServerProperties(settings(own), { unknownKeys: "refused" });
    assert.deepEqual(warnings, []);
    return buildNodeConfig(config).logs.scrub;
  };
  assert.deepEqual(scrubOf({}), { intervalMs: 604_800_000, bytesPerSecondMax: 4_194_304 });
  assert.deepEqual(
    scrubOf({ "samsa.log.scrub.interval.ms": "1000", "samsa.log.scrub.max.bytes.per.second": "100000" }),
    { intervalMs: 1000, bytesPerSecondMax: 100_000 },
  );
  assert.equal(scrubOf({ "samsa.log.scrub.interval.ms": "-1" }).intervalMs, Number.POSITIVE_INFINITY);
});

test("an out-of-range value and a misspelled samsa.* key are rejected by name", () => {
  for (const value of ["often", "-2", "1.5", ""])
    assert.throws(
      () => validateServerProperties(settings({ "samsa.log.scrub.interval.ms": value })),
      /samsa\.log\.scrub\.interval\.ms/,
    );
  assert.throws(
    () => validateServerProperties(settings({ "samsa.log.scrub.max.bytes.per.second": "0" })),
    /at least 1/,
  );
  const { warnings } = validateServerProperties(settings({ "samsa.log.scrub.intervall.ms": "5" }));
  assert.match(warnings[0] ?? "", /did you mean samsa\.log\.scrub\.interval\.ms\?/);
});

test("the audit log's level can be set separately from the node's log level", () => {
  const levelOf = (own: Record<string, string>) => {
    const { config } = validateServerProperties(settings(own), { unknownKeys: "refused" });
    return auditLogLevelOf(config.layers.fixed);
  };
  assert.deepEqual([levelOf({}), levelOf({ "samsa.audit.level": "DEBUG" })], [undefined, "debug"]);
  assert.throws(
    () => levelOf({ "samsa.audit.level": "all" }),
    /samsa\.audit\.level: expected one of debug, info, warn, error/,
  );
});

test("samsa.tables.place is an alias of samsa.tables.location in files, environment variables and overrides", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-keys-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const old = settings({ "samsa.tables.place": "/file" });
  const file = join(directory, "server.properties");
  await writeProperties(file, "", new Map([...old].filter(([key]) => key !== "samsa.tables.location")));
  const folderOf = async (request: Partial<Parameters<typeof loadStartSettings>[0]>) => {
    const { config, warnings } = await loadStartSettings({
      file: undefined,
      overrides: [],
      environment: undefined,
      ...request,
    });
    assert.deepEqual(warnings, []);
    return buildNodeConfig(config).tablesFolder;
  };
  const environment = { KAFKA_SAMSA_TABLES_PLACE: "/variable" };
  assert.equal(buildNodeConfig(validateServerProperties(old, { unknownKeys: "refused" }).config).tablesFolder, "/file");
  assert.equal(await folderOf({ file }), "/file");
  assert.equal(await folderOf({ overrides: ["samsa.tables.place=/override"] }), "/override");
  assert.equal(await folderOf({ environment }), "/variable");
  assert.equal(await folderOf({ file, environment: { KAFKA_SAMSA_TABLES_LOCATION: "/variable" } }), "/variable");
  assert.equal(await folderOf({ environment, overrides: ["samsa.tables.location=/override"] }), "/override");
});

test("a node reports its default directory for Iceberg tables to joining nodes", () => {
  const own = settings({});
  own.delete("samsa.tables.location");
  const { tablesFolder, properties } = buildNodeConfig(validateServerProperties(own).config, "host", "/implicit");
  assert.deepEqual([tablesFolder, properties?.get("samsa.tables.location")], ["/implicit", "/implicit"]);
});
