/** The first users of a node can log in with every mechanism, and nobody else can. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, KafkaError } from "@samsa/client";
import { callCommand } from "@samsa/commands/testing";
import { startNode } from "./start-node.ts";

test("startNode with users accepts every SASL mechanism and rejects a wrong password", async () => {
  const lines: string[] = [];
  const note = (line: string) => void lines.push(line);
  const logger = { debug: note, info: note, warn: note, error: note, child: () => logger };
  const users = { shop: 'se,c"r\\et=', "mia, a=b": "größe" };
  await using node = await startNode({ users, topics: { orders: 1 }, logger });
  {
    await using kafka = new Kafka(node.clientOptions);
    assert.equal((await kafka.producer().send("orders", { value: "1" })).offset, 0);
  }
  for (const mechanism of ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const)
    for (const [username, password] of Object.entries(users)) {
      const brokers = node.bootstrapServers;
      await using kafka = new Kafka({ brokers, sasl: { mechanism, username, password } });
      assert.equal((await kafka.admin().topics.list()).length, 1);
      await using anonymousClient = new Kafka({ brokers, sasl: { mechanism, username, password: `${password}!` } });
      await assert.rejects(anonymousClient.admin().topics.list(), (error) => {
        return KafkaError.is(error) && /^authentication with .* failed/.test(error.message);
      });
    }
  const text = lines.join("\n");
  assert.match(text, /Login from 127.0.0.1 failed on listener SASL_PLAINTEXT: wrong password for shop/);
  for (const password of Object.values(users)) assert(!text.includes(password));
});

test("samsa users adds a user with a password from stdin, and that user can log in, be listed and be removed", async () => {
  await using node = await startNode({ users: { admin: 'ad"min' } });
  const directory = mkdtempSync(join(tmpdir(), "samsa-users-"));
  try {
    const file = join(directory, "client.properties");
    const module = "org.apache.kafka.common.security.plain.PlainLoginModule";
    writeFileSync(
      file,
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${module} required username=admin password='ad"min';\n`,
    );
    const samsa = async (input: string, ...args: readonly string[]) => {
      const { output, stderr } = await callCommand({ brokers: node.bootstrapServers, input }, [
        "users",
        ...args,
        "--command-config",
        file,
      ]);
      return `${output}${stderr}`;
    };
    assert.equal(await samsa("secret\n", "add", "shop"), "shop can log in with SCRAM-SHA-256 and SCRAM-SHA-512.\n");
    const sasl = { mechanism: "SCRAM-SHA-512", username: "shop", password: "secret" } as const;
    await using kafka = new Kafka({ brokers: node.bootstrapServers, sasl });
    await kafka.admin().topics.list();
    assert.equal(
      await samsa("", "remove", "shop", "--mechanism", "SCRAM-SHA-512"),
      "shop can no longer log in with SCRAM-SHA-512.\n",
    );
    assert.match(await samsa(""), /^USER +MECHANISM +ITERATIONS\nadmin .*\nadmin .*\nshop +SCRAM-SHA-256 +4096\n$/);
    assert.match(await samsa("", "remove", "shop"), /tokens are deleted.*certificate.*User:shop stays valid/s);
    assert.match(await samsa("", "remove", "nobody"), /nobody/);
    assert.equal(await samsa("", "add", "shop"), "The password is empty.");
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("startNode rejects users combined with listeners, and an empty users option", async () => {
  await assert.rejects(startNode({ users: { a: "b" }, properties: { listeners: "X://:1" } }), /not both/);
  await assert.rejects(startNode({ users: {} }), /the option users is empty/);
});
