/** Which of a node's listeners the users of the console and of the SQL server log in at. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { validateServerProperties } from "samsa/server-properties";
import { findListenerForBrowsers, findListenerForUsers } from "./login-listener.ts";

const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";';

/** `protocols`: the security protocol of each listener by name; the first one is the inter-broker listener. */
function configOf(protocols: Readonly<Record<string, string>>, settings: Readonly<Record<string, string>> = {}) {
  const names = Object.keys(protocols);
  const map = Object.entries({ ...protocols, CONTROLLER: "PLAINTEXT" }).map((each) => each.join(":"));
  const properties = {
    "node.id": "1",
    "process.roles": "broker,controller",
    "controller.quorum.voters": "1@127.0.0.1:9093",
    "controller.listener.names": "CONTROLLER",
    listeners: [...names, "CONTROLLER"].map((name, at) => `${name}://127.0.0.1:${9000 + at}`).join(),
    "inter.broker.listener.name": names[0] ?? "",
    "listener.security.protocol.map": map.join(),
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.inter.broker.protocol": "PLAIN",
    ...Object.fromEntries(names.map((name) => [`listener.name.${name.toLowerCase()}.plain.sasl.jaas.config`, plain])),
    ...settings,
  };
  return validateServerProperties(new Map(Object.entries(properties))).config;
}

const forUsers = (...node: Parameters<typeof configOf>) => findListenerForUsers(configOf(...node), "127.0.0.1");
const forBrowsers = (...node: Parameters<typeof configOf>) => findListenerForBrowsers(configOf(...node), "127.0.0.1");

test("a client listener is preferred to the inter-broker listener for user logins", () => {
  const own = { name: "CLIENTS", requiresLogin: true, isEncrypted: false, withCertificate: "NODES" };
  assert.deepEqual(forUsers({ NODES: "SSL", CLIENTS: "SASL_PLAINTEXT" }), own);
  assert.equal(forUsers({ NODES: "SASL_SSL", CLIENTS: "SASL_SSL" })?.name, "CLIENTS");
  assert.equal(forUsers({ NODES: "SASL_SSL", CLIENTS: "SSL" })?.name, "NODES");
});

test("on a node without authentication, HTTP users reach Kafka through the inter-broker listener", () => {
  const open = { name: "NODES", requiresLogin: false, isEncrypted: false, withCertificate: undefined };
  assert.deepEqual(forUsers({ NODES: "PLAINTEXT" }), open);
  assert.equal(forUsers({ NODES: "SSL" })?.requiresLogin, false);
});

test("listeners that need certificates or tokens are not used for password logins", () => {
  assert.equal(forUsers({ NODES: "SSL" }, { "ssl.client.auth": "required" }), undefined);
  assert.equal(forUsers({ NODES: "SASL_SSL" }, { "listener.name.nodes.ssl.client.auth": "required" }), undefined);
  assert.equal(forUsers({ NODES: "SASL_SSL" }, { "ssl.client.auth": "required" })?.name, "NODES");
});

test("browser clients can use a token listener, but not a listener that requires a client certificate", () => {
  const tokens = {
    "listener.name.clients.sasl.enabled.mechanisms": "OAUTHBEARER",
    "listener.name.clients.oauthbearer.sasl.server.callback.handler.class":
      "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
    "sasl.oauthbearer.jwks.endpoint.url": "https://login.example/keys",
    "sasl.oauthbearer.expected.issuer": "https://login.example",
    "sasl.oauthbearer.expected.audience": "kafka",
    "org.apache.kafka.sasl.oauthbearer.allowed.urls": "https://login.example/keys",
  };
  const listeners = { NODES: "SSL", CLIENTS: "SASL_SSL" };
  const onlyCertificates = { "listener.name.nodes.ssl.client.auth": "required" };
  assert.equal(forBrowsers(listeners, { ...tokens, ...onlyCertificates })?.name, "CLIENTS");
  assert.equal(forUsers(listeners, { ...tokens, ...onlyCertificates }), undefined);
  assert.equal(forBrowsers({ NODES: "SSL" }, onlyCertificates), undefined);
  assert.equal(forBrowsers({ NODES: "SASL_SSL" }, onlyCertificates), undefined);
});
