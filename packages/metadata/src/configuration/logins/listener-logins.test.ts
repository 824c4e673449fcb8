/** Logins are configured by a broker's keys; errors never contain a secret. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BrokerConfig } from "../broker-config.ts";
import { brokerConfigError } from "../broker-config-check.ts";
import { readListeners } from "../listeners.ts";
import { readInterNodeLogins, readListenerSaslConfig } from "./listener-logins.ts";

const plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const scram = "org.apache.kafka.common.security.scram.ScramLoginModule required";
const jaasKey = "listener.name.clients.plain.sasl.jaas.config";

function configOf(settings: Readonly<Record<string, string>>): BrokerConfig {
  return BrokerConfig.ofFile(
    new Map(
      Object.entries({
        "node.id": "1",
        "process.roles": "broker,controller",
        "controller.quorum.voters": "1@localhost:9093",
        listeners: "CLIENTS://localhost:9092,CONTROLLER://localhost:9093",
        "controller.listener.names": "CONTROLLER",
        "listener.security.protocol.map": "CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
        "inter.broker.listener.name": "CLIENTS",
        "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-512",
        "sasl.mechanism.inter.broker.protocol": "PLAIN",
        [jaasKey]: `${plain} username="node" password="n" user_node="n" user_shop="secret";`,
        ...settings,
      }),
    ),
  );
}

test("a SASL key with a mechanism prefix overrides one with a listener prefix, which overrides the plain key", () => {
  const config = configOf({
    "listener.name.clients.sasl.enabled.mechanisms": "SCRAM-SHA-256,PLAIN",
    "connections.max.reauth.ms": "1",
    "listener.name.clients.connections.max.reauth.ms": "2",
    "listener.name.clients.plain.connections.max.reauth.ms": "3",
  });
  assert.equal(brokerConfigError(config), undefined);
  assert.deepEqual(readListenerSaslConfig(config, "CLIENTS"), {
    mechanisms: ["SCRAM-SHA-256", "PLAIN"],
    passwords: new Map([
      ["node", "n"],
      ["shop", "secret"],
    ]),
    tokens: undefined,
    reauthMsMax: new Map([
      ["SCRAM-SHA-256", 2],
      ["PLAIN", 3],
    ]),
  });
  const atBrokers = { mechanism: "PLAIN", username: "node", password: "n" };
  assert.deepEqual(readInterNodeLogins(config, readListeners(config)), { atBrokers, atControllers: undefined });
});

test("an invalid SASL config is reported with the valid choices and without the secret", () => {
  const errors = [
    [
      { "sasl.enabled.mechanisms": "GSSAPI" },
      /^SASL mechanism GSSAPI is not supported yet; .*PLAIN, SCRAM-SHA-256, SCRAM/,
    ],
    [{ "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER" }, /is required to validate tokens/],
    [{ [jaasKey]: `${plain} user_shop=7secret;` }, /^listener\.name\.clients\.plain\.sasl\.jaas\.config .* line 1, ch/],
    [{ [jaasKey]: `${scram} user_shop=secret;` }, /^listener\.name\.clients\.plain.* must use the login module/],
    [{ "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-256" }, /must be included in sasl\.enabled\.mechanisms/],
    [{ "listener.name.clients.connections.max.reauth.ms": "x" }, /^Invalid value x for .*connections\.max\.reauth\.ms/],
  ] as const;
  for (const [settings, expected] of errors) {
    const error = brokerConfigError(configOf(settings as Record<string, string>)) ?? "";
    assert.match(error, expected);
    assert(!error.includes("secret"), error);
  }
});

test("a node with a SASL listener does not start without configured users and its own credentials", () => {
  const start = (settings: Record<string, string>) => {
    const config = configOf(settings);
    assert.equal(brokerConfigError(config), undefined);
    return readInterNodeLogins(config, readListeners(config));
  };
  assert.throws(() => start({ [jaasKey]: `${plain} user_shop="secret";` }), /has no username and password/);
  const elsewhere = { "listener.security.protocol.map": "CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT" };
  assert.throws(
    () => start(elsewhere),
    /^ConfigurationError: listener\.name\.controller\.plain\.sasl\.jaas\.config is not set/,
  );
});

test("a listener without SASL requires no SASL settings", () => {
  const map = { "listener.security.protocol.map": "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT" };
  assert.equal(brokerConfigError(configOf({ ...map, [jaasKey]: "x", "sasl.enabled.mechanisms": "GSSAPI" })), undefined);
});
