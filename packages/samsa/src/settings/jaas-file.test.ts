/** The JAAS file named in KAFKA_OPTS provides logins that the settings do not. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { withJaasFileSettings } from "./jaas-file.ts";
import { oneNodeSettings } from "./one-node-defaults.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-jaas-"));
after(() => rmSync(directory, { recursive: true }));

const modules = "org.apache.kafka.common.security";
const settings = new Map([
  ...oneNodeSettings,
  ["listeners", "A://:1,B://:2,C://:3,CONTROLLER://:4"],
  ["inter.broker.listener.name", "C"],
  ["listener.security.protocol.map", "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:PLAINTEXT,CONTROLLER:PLAINTEXT"],
  ["listener.name.b.scram-sha-256.sasl.jaas.config", "as it is"],
]);

function added(text: string): ReadonlyMap<string, string> {
  const file = join(directory, "server.conf");
  writeFileSync(file, text);
  const all = withJaasFileSettings(settings, `-Xmx1G -Djava.security.auth.login.config=${file} -Dx=y`);
  return new Map([...all].filter(([key]) => key.startsWith("listener.name.")));
}

test("a listener's JAAS section overrides KafkaServer, and sasl.jaas.config overrides both sections", () => {
  const scram = `"${modules}.scram.ScramLoginModule" required;`;
  const keys = added(`
    KafkaServer { ${modules}.scram.ScramLoginModule required; };
    a.KafkaServer { ${modules}.plain.PlainLoginModule required user_shop="se\\"cret"; };`);
  assert.deepEqual(
    keys,
    new Map([
      [
        "listener.name.a.plain.sasl.jaas.config",
        `"${modules}.plain.PlainLoginModule" required "user_shop"="se\\"cret";`,
      ],
      ["listener.name.b.scram-sha-256.sasl.jaas.config", "as it is"],
      ["listener.name.b.scram-sha-512.sasl.jaas.config", scram],
    ]),
  );
  assert.equal(withJaasFileSettings(settings, "-Xmx1G"), settings);
});

test("an invalid JAAS file is reported with its name and the position, but without secrets", () => {
  const message = /^StartError: The JAAS file .*server\.conf.* at line 2, character 12$/;
  assert.throws(
    () => added("KafkaServer { a.B required\n  password=7secret; };"),
    (error) => message.test(String(error)) && !String(error).includes("secret"),
  );
  assert.throws(
    () => withJaasFileSettings(settings, "-Djava.security.auth.login.config=/nowhere"),
    /\/nowhere.* cannot be read/,
  );
});
