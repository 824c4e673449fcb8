/**
 * A node's directories are deleted after a backup under load. On other ports, Java's consumer logs in and continues at
 * its offset, and old records are decoded with their schema.
 */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { Registry } from "@samsa/registry";
import { startNode } from "samsa";
import { run } from "../processes.ts";
import { kafkaTool, samsaCommand } from "../targets.ts";

const admin = { username: "admin", password: "admin-secret" };
const schema = { type: "record", name: "Order", fields: [{ name: "city", type: "string" }] };

function clientProperties(directory: string, user: string, password: string): string {
  const file = join(directory, `${user}.properties`);
  const module = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${password}";`;
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${module}\n`);
  return file;
}

test("after all directories are lost and a backup is restored, Java's consumer continues, old records decode and users log in", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-lost-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const location = join(directory, "backups");
  const options = { users: { admin: admin.password }, registry: true };
  const samsa = (brokers: string, ...args: string[]) => {
    const config = clientProperties(directory, admin.username, admin.password);
    return run(...samsaCommand([...args, "--bootstrap-server", brokers, "--command-config", config]));
  };
  const readByJava = async (brokers: string, count: number) => {
    const { stdout } = await kafkaTool("org.apache.kafka.tools.consumer.ConsoleConsumer", [
      ...["--bootstrap-server", brokers, "--command-config", clientProperties(directory, "mia", "mia-secret")],
      ...["--topic", "numbers", "--group", "billing", "--from-beginning", "--max-messages", String(count)],
    ]);
    return stdout.toString().trim().split("\n").map(Number);
  };
  const registryOf = ({ registryAddress }: { registryAddress: string | undefined }) =>
    new Registry({ url: `http://${admin.username}:${admin.password}@${registryAddress?.replace("http://", "")}` });

  await using old = await startNode({ ...options, topics: { numbers: 1, orders: 1 } });
  await using kafka = new Kafka(old.clientOptions);
  await kafka.admin().users.alter([{ name: "mia", mechanism: "SCRAM-SHA-256", password: "mia-secret" }]);
  const order = await registryOf(old).avro<{ city: string }>("orders-value", schema);
  await kafka.producer({ value: order }).send("orders", { value: { city: "Oslo" } });
  let acknowledged = 0;
  let isRunning = true;
  const load = (async () => {
    const producer = kafka.producer({ compression: "gzip" });
    for (; isRunning; acknowledged += 10)
      await producer.send(
        "numbers",
        Array.from({ length: 10 }, (_, index) => ({ value: String(acknowledged + index) })),
      );
  })();
  // The consumer stops in the middle of a batch.
  assert.equal((await readByJava(old.bootstrapServers, 25)).at(-1), 24);
  await samsa(old.bootstrapServers, "backup", location);
  const acknowledgedBefore = acknowledged;
  await samsa(old.bootstrapServers, "backup", location, "--keep", "1");
  isRunning = false;
  await load;
  await kafka.close();

  await using restored = await startNode(options);
  await old.stop();
  assert(!existsSync(old.directory));
  await samsa(restored.bootstrapServers, "restore", location);
  const expected = Array.from({ length: acknowledgedBefore - 25 }, (_, index) => 25 + index);
  assert.deepEqual(await readByJava(restored.bootstrapServers, expected.length), expected);
  await using client = new Kafka(restored.clientOptions);
  // Another schema must not get the id of the old one.
  await registryOf(restored).avro("other-value", { type: "string" });
  const value = await registryOf(restored).avro<{ city: string }>("copies-value", schema);
  for await (const record of client.consumer({ topics: "orders", from: "earliest", value })) {
    assert.equal(record.value.city, "Oslo");
    break;
  }
});
