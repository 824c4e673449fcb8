/** The login for the source cluster is read as by the clients of Kafka. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type SourceClusterSettings, sourceClusterClientOptions } from "./connection-settings.ts";

const loginOf = (options: string) =>
  sourceClusterClientOptions({
    "source.cluster.security.protocol": "SASL_PLAINTEXT",
    "source.cluster.sasl.mechanism": "SCRAM-SHA-256",
    "source.cluster.sasl.jaas.config": `org.apache.kafka.common.security.scram.ScramLoginModule required ${options};`,
  } as SourceClusterSettings).sasl;

test("the login for the source cluster can have double quotes, single quotes or none", () => {
  const login = { mechanism: "SCRAM-SHA-256", username: "alice", password: `a; "b" 'c'` };
  assert.deepEqual(loginOf(String.raw`username=alice password="a; \"b\" 'c'"`), login);
  assert.deepEqual(loginOf(String.raw`username='alice' password='a; "b" \'c\''`), login);
});

test("the login for the source cluster can be a delegation token", () => {
  assert.deepEqual(loginOf('username="id" password="hmac" tokenauth="true"'), {
    mechanism: "SCRAM-SHA-256",
    username: "id",
    password: "hmac",
    tokenAuth: true,
  });
});
