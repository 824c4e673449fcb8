/**
 * Samsa's client with a secured Apache Kafka: certificates and every SASL mechanism. Failed logins are reported at once
 * with a clear message, although the timeout is 30 seconds.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Kafka, KafkaError, type KafkaOptions } from "@samsa/client";
import { loginMsMax, type SecureNode, startSecureNode, user } from "./secure-node.ts";

/** How long a refused login may take. Brokers delay the response to a failed login, and the machine may be busy. */
const atOnceMs = 5000;

let node: SecureNode;

before(async () => {
  node = await startSecureNode();
});

after(async () => {
  await node?.stop();
});

/** An unsigned token, which Apache Kafka accepts for tests. */
function token(subject: string, { forMs = 60_000 } = {}): string {
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const nowS = Date.now() / 1000;
  return `${part({ alg: "none" })}.${part({ sub: subject, iat: nowS, exp: nowS + forMs / 1000 })}.`;
}

/** Sends a record and reads it as a member of a group. */
async function works(options: KafkaOptions): Promise<void> {
  await using kafka = new Kafka(options);
  const topic = `topic-${crypto.randomUUID()}`;
  await kafka.producer().send(topic, { value: "let in" });
  for await (const { value } of kafka.consumer({ topics: topic, group: topic, from: "earliest" })) {
    assert.equal(String(value), "let in");
    return;
  }
}

/** Checks that the admin client, the producer and the consumer all fail at once. */
async function isRefused(options: KafkaOptions, expected: RegExp): Promise<void> {
  await using kafka = new Kafka(options);
  const read = async () => {
    for await (const _ of kafka.consumer({ topics: "orders", group: "g" })) return;
  };
  for (const call of [
    () => kafka.admin().cluster.describe(),
    () => kafka.producer({ deliveryTimeoutMs: options.timeoutMs ?? 30_000 }).send("orders", { value: "1" }),
    () => kafka.admin().topics.list(),
    read,
  ]) {
    const startedMs = performance.now();
    const error = await Promise.resolve(call()).then(
      () => assert.fail("it was let in"),
      (reason: unknown) => reason,
    );
    assert(KafkaError.is(error), String(error));
    assert.match(error.message, expected);
    assert(performance.now() - startedMs < atOnceMs, `at once: ${error.message}`);
  }
}

const passwords = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

describe("an authenticated client produces and consumes", () => {
  test("a client authenticates with a certificate", () =>
    works({ brokers: node.addresses.SSL, tls: { ca: node.ca, ...node.client } }));
  for (const mechanism of passwords) {
    test(`a client authenticates with ${mechanism}`, () =>
      works({ brokers: node.addresses.SASL_PLAINTEXT, sasl: { mechanism, ...user } }));
    test(`a client authenticates with ${mechanism} over TLS`, () =>
      works({ brokers: node.addresses.SASL_SSL, tls: { ca: node.ca }, sasl: { mechanism, ...user } }));
  }
  test("a client authenticates with an OAUTHBEARER token", () =>
    works({
      brokers: node.addresses.SASL_SSL,
      tls: { ca: node.ca },
      sasl: { mechanism: "OAUTHBEARER", token: () => token("shop") },
    }));
});

test("a client re-authenticates before its session expires, without errors", async () => {
  await using kafka = new Kafka({
    brokers: node.addresses.SASL_SSL,
    tls: { ca: node.ca },
    sasl: { mechanism: "SCRAM-SHA-512", ...user },
  });
  const producer = kafka.producer();
  const sent = [];
  for (const startedMs = performance.now(); performance.now() - startedMs < 3 * loginMsMax;)
    sent.push((await producer.send("renewed", { value: "1" })).offset);
  assert.deepEqual(sent, [...sent.keys()]);
});

describe("a client that fails to authenticate gets the reason", () => {
  for (const mechanism of passwords) {
    test(`a client with a wrong ${mechanism} password gets an error with the reason`, () =>
      isRefused(
        { brokers: node.addresses.SASL_PLAINTEXT, sasl: { mechanism, ...user, password: "guessed" } },
        new RegExp(`^authentication with ${mechanism} at 127.0.0.1:\\d+ failed with SASL_AUTHENTICATION_FAILED`),
      ));
  }
  test("a client with an expired token gets an error with the reason", () =>
    isRefused(
      {
        brokers: node.addresses.SASL_PLAINTEXT,
        sasl: { mechanism: "OAUTHBEARER", token: () => token("shop", { forMs: -60_000 }) },
      },
      /^authentication with OAUTHBEARER at 127.0.0.1:\d+ failed: .*invalid_token/,
    ));
  test("a client gets an error with the reason if a certificate is from an untrusted CA", () =>
    isRefused(
      { brokers: node.addresses.SASL_SSL, tls: true, sasl: { mechanism: "PLAIN", ...user } },
      /the certificate of 127.0.0.1:\d+ is not signed by a trusted CA/,
    ));
  test("a client without the required certificate gets an error with the reason", () =>
    isRefused({ brokers: node.addresses.SSL, tls: { ca: node.ca } }, /127.0.0.1:\d+.*certificate/));
  test("a client without the required SASL credentials gets an error with the reason", () =>
    isRefused(
      { brokers: node.addresses.SASL_PLAINTEXT, timeoutMs: 1000 },
      /127.0.0.1:\d+.*does it require authentication/,
    ));
});
