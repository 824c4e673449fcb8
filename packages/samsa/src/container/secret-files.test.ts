/** Keystores, truststores and passwords in the files of a container. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { loadStartSettings } from "../start/start-settings.ts";
import { settingsFromEnvironment } from "./environment-settings.ts";
import { secretFileSettings } from "./secret-files.ts";

test("environment variables name the keystore and truststore files and their password files", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-secrets-"));
  context.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "node.jks"), Buffer.of(0xfe, 0xed));
  writeFileSync(join(directory, "creds"), "sec\\ret\n");
  const environment = {
    KAFKA_LISTENERS: "SSL://:9092,CONTROLLER://:9093",
    KAFKA_SSL_KEYSTORE_FILENAME: "node.jks",
    KAFKA_SSL_KEYSTORE_CREDENTIALS: "creds",
    KAFKA_SSL_KEY_CREDENTIALS: "creds",
    KAFKA_SSL_CLIENT_AUTH: "required",
    KAFKA_SSL_TRUSTSTORE_FILENAME: "",
  };
  assert.deepEqual(secretFileSettings(environment, directory), [
    ["ssl.keystore.location", join(directory, "node.jks")],
    ["ssl.keystore.password", "sec\\ret"],
    ["ssl.key.password", "sec\\ret"],
  ]);
  const settings = settingsFromEnvironment(environment);
  assert.deepEqual(
    [...settings.keys()].filter((key) => key.startsWith("ssl.")),
    ["ssl.client.auth"],
  );
  assert.throws(() => secretFileSettings({ KAFKA_SSL_KEY_CREDENTIALS: "none" }, directory), {
    message: /^KAFKA_SSL_KEY_CREDENTIALS: \S+none cannot be read: ENOENT/,
  });
});

test("keystore file variables are read only if a listener uses TLS", async () => {
  const start = (listeners: string) => {
    const environment = { KAFKA_ADVERTISED_LISTENERS: listeners, KAFKA_SSL_KEYSTORE_FILENAME: "samsa-none" };
    return loadStartSettings({ file: undefined, overrides: [], environment });
  };
  await start("PLAINTEXT://localhost:9092");
  await assert.rejects(start("SSL://localhost:9092"), /: \/etc\/kafka\/secrets\/samsa-none cannot be read/);
});
