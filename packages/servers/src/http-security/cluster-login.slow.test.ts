/** Users log in to a node with any mechanism that it supports, over TLS, trusting the node's own certificate. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { startNode } from "samsa";
import { createClusterLogin } from "./cluster-login.ts";

test("users log in with PLAIN and SCRAM, and get the same error for a wrong name and a wrong password", async () => {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (line) => void warnings.push(line), child: () => logger };
  await using node = await startNode({ users: { anna: "secret" }, tls: true, logger });
  const { sasl: _, ...connection } = node.clientOptions;
  const logIn = createClusterLogin(() => connection);
  const { kafka } = await logIn({ name: "anna", password: "secret" });
  await using _closed = kafka;
  const ben = { name: "ben", password: "other" };
  const eva = { name: "eva", password: "third" };
  const added = await kafka.admin().users.alter([
    { ...ben, mechanism: "SCRAM-SHA-256" },
    { ...eva, mechanism: "SCRAM-SHA-512" },
  ]);
  for (const { error } of added) assert.equal(error, undefined);
  const before = await logIn(ben);
  await before.kafka.close();
  await (await logIn(eva)).kafka.close();
  warnings.length = 0;
  await (await logIn(ben, before)).kafka.close();
  assert.deepEqual(warnings, [], "the way that is known is tried first");
  await kafka.admin().users.alter([{ ...ben, mechanism: "SCRAM-SHA-512" }]);
  await kafka.admin().users.delete([{ name: "ben", mechanism: "SCRAM-SHA-256" }]);
  await (await logIn(ben, before)).kafka.close();
  await using afterMove = new Kafka(before.options);
  await afterMove.connect();
  const refusals = [
    { name: "anna", password: "other" },
    { name: "nobody", password: "secret" },
  ].map((credentials) =>
    logIn(credentials).then(
      () => assert.fail("let in"),
      (error: Error) => error.message,
    ),
  );
  const [wrongPassword, wrongName] = await Promise.all(refusals);
  assert.equal(wrongPassword, wrongName);
});
