/** OAUTHBEARER logins by a broker's keys: how tokens are validated, and where the broker gets its own. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BrokerConfig } from "../broker-config.ts";
import { brokerConfigError } from "../broker-config-check.ts";
import { readListeners } from "../listeners.ts";
import { findUnsupportedFeatures } from "../unsupported-features.ts";
import { readInterNodeLogins, readListenerSaslConfig } from "./listener-logins.ts";

const classes = "org.apache.kafka.common.security.oauthbearer";
const atListener = "listener.name.clients.oauthbearer";
const handlerKey = `${atListener}.sasl.server.callback.handler.class`;
const jaasKey = `${atListener}.sasl.jaas.config`;
const allowed = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
const module = `${classes}.OAuthBearerLoginModule required`;
const keysUrl = "https://login.example.org/keys";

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
        "sasl.enabled.mechanisms": "OAUTHBEARER",
        "sasl.mechanism.inter.broker.protocol": "OAUTHBEARER",
        [allowed]: `${keysUrl}, https://login.example.org/token`,
        ...settings,
      }),
    ),
  );
}

const signed = {
  [handlerKey]: `${classes}.OAuthBearerValidatorCallbackHandler`,
  "sasl.oauthbearer.jwks.endpoint.url": keysUrl,
  "sasl.oauthbearer.expected.issuer": "https://login.example.org",
};

test("a listener's OAUTHBEARER settings are parsed into JWKS URL, issuer, audiences and clock skew", () => {
  const config = configOf({
    ...signed,
    [`${atListener}.sasl.oauthbearer.expected.audience`]: "kafka,all",
    "sasl.oauthbearer.clock.skew.seconds": "5",
    [jaasKey]: `${module} ssl.truststore.location="/ca.pem";`,
  });
  assert.equal(brokerConfigError(config), undefined);
  assert.deepEqual(findUnsupportedFeatures(config), []);
  assert.deepEqual(readListenerSaslConfig(config, "CLIENTS").tokens, {
    kind: "signed",
    keys: {
      url: keysUrl,
      tls: new Map([["ssl.truststore.location", "/ca.pem"]]),
      refreshMs: 3_600_000,
      retryBackoffMs: 100,
      retryBackoffMsMax: 10_000,
    },
    issuer: "https://login.example.org",
    audiences: ["kafka", "all"],
    clockSkewMs: 5000,
    scopeClaim: "scope",
    subjectClaim: "sub",
  });
});

test("signed tokens need an expected issuer, unless any issuer is allowed explicitly", () => {
  const without = { ...signed, "sasl.oauthbearer.expected.issuer": "" };
  assert.match(
    brokerConfigError(configOf(without)) ?? "",
    /^Listener CLIENTS needs sasl\.oauthbearer\.expected\.issuer/,
  );
  for (const key of [
    "sasl.oauthbearer.allow.unverified.issuer",
    `${atListener}.sasl.oauthbearer.allow.unverified.issuer`,
  ])
    assert.equal(brokerConfigError(configOf({ ...without, [key]: "true" })), undefined);
});

test("unsigned OAUTHBEARER tokens are accepted only if the unsecured validator is configured", () => {
  assert.match(
    brokerConfigError(configOf({})) ?? "",
    /^listener\.name\.clients\.oauthbearer\.sasl\.server\.callback\.handler\.class is required to validate tokens/,
  );
  const config = configOf({
    [handlerKey]: `${classes}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
    [jaasKey]: `${module} unsecuredValidatorRequiredScope="a b" unsecuredValidatorAllowableClockSkewMs="7";`,
  });
  assert.equal(brokerConfigError(config), undefined);
  assert.deepEqual(readListenerSaslConfig(config, "CLIENTS").tokens, {
    kind: "unsigned",
    clockSkewMs: 7,
    scopeClaim: "scope",
    requiredScopes: ["a", "b"],
    subjectClaim: "sub",
  });
});

test("an invalid OAUTHBEARER config is reported, and a URL that is not allowed is not echoed", () => {
  const errors = [
    [
      { ...signed, "sasl.oauthbearer.jwks.endpoint.url": "" },
      /^sasl\.oauthbearer\.jwks\.endpoint\.url is not set, but OAUTHBEARER requires it$/,
    ],
    [{ ...signed, "sasl.oauthbearer.jwks.endpoint.url": "ftp://a:secret@b" }, /must start with https/],
    [
      { ...signed, "sasl.oauthbearer.jwks.endpoint.url": "https://a:secret@b" },
      /not an allowed address: add it to org\.apache/,
    ],
    [{ ...signed, "sasl.oauthbearer.clock.skew.seconds": "-1" }, /must be at least 0/],
    [{ ...signed, "sasl.oauthbearer.jwt.validator.class": "a.B" }, /Java plug-in classes cannot be loaded/],
  ] as const;
  for (const [settings, expected] of errors) {
    const error = brokerConfigError(configOf(settings as Record<string, string>)) ?? "";
    assert.match(error, expected);
    assert(!error.includes("secret"), error);
  }
  const [unsupported] = findUnsupportedFeatures(configOf({ [handlerKey]: "a.B" }));
  assert.equal(unsupported?.key, handlerKey);
});

test("a node's OAUTHBEARER token comes from a token endpoint or a file, or is unsigned", () => {
  const own = (settings: Readonly<Record<string, string>>) => {
    const config = configOf({ ...signed, ...settings });
    const login = readInterNodeLogins(config, readListeners(config)).atBrokers;
    return login?.mechanism === "OAUTHBEARER" ? login.source : undefined;
  };
  const handler = { [`${atListener}.sasl.login.callback.handler.class`]: `${classes}.OAuthBearerLoginCallbackHandler` };
  const url = "https://login.example.org/token";
  const server = { ...handler, "sasl.oauthbearer.token.endpoint.url": url };
  assert.deepEqual(
    own({ ...server, [jaasKey]: `${module} clientId=node clientSecret=secret scope=kafka extension_team="a";` }),
    {
      kind: "server",
      url,
      clientId: "node",
      clientSecret: "secret",
      scope: "kafka",
      encodesHeader: false,
      connectTimeoutMs: undefined,
      readTimeoutMs: undefined,
      tls: new Map(),
      extensions: new Map([["team", "a"]]),
    },
  );
  assert.throws(() => own(server), /client\.credentials\.client\.id is not set/);
  assert.throws(() => own({ ...server, "sasl.oauthbearer.assertion.file": "/a" }), /assertion\.file is not supported/);
  const file = { "sasl.oauthbearer.token.endpoint.url": "file:///token", [allowed]: `${keysUrl},file:///token` };
  assert.deepEqual(own({ ...handler, ...file }), { kind: "file", url: "file:///token", extensions: new Map() });
  const claims = `unsecuredLoginStringClaim_sub="node" unsecuredLoginNumberClaim_a="1" unsecuredLoginListClaim_b="|x|y"`;
  assert.deepEqual(own({ [jaasKey]: `${module} ${claims};` }), {
    kind: "unsigned",
    claims: new Map<string, unknown>([
      ["sub", "node"],
      ["a", 1],
      ["b", ["x", "y"]],
    ]),
    lifetimeSeconds: 3600,
    extensions: new Map(),
  });
  assert.throws(() => own({}), /no unsecuredLoginStringClaim_sub, which is the user name/);
});

test("a dynamic config cannot extend the allowed OAUTHBEARER URLs", () => {
  const { layers } = configOf(signed);
  const other = "https://elsewhere.example.org/keys";
  const perBroker = new Map([
    [`${atListener}.sasl.oauthbearer.jwks.endpoint.url`, other],
    [allowed, other],
  ]);
  assert.match(brokerConfigError(new BrokerConfig({ ...layers, perBroker })) ?? "", /is not an allowed address/);
});
