/** Delegation tokens over the wire: who may create them, who sees them, and a login with one. */

import assert from "node:assert/strict";
import { createHash, createHmac, pbkdf2Sync } from "node:crypto";
import { test } from "node:test";
import { ConnectionPool, createSaslAuthenticator, type PasswordLogin } from "@samsa/client/connections";
import { sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { createDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import { createDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import { describeDelegationTokenRequest } from "@samsa/protocol/messages/describe-delegation-token-request";
import { describeDelegationTokenResponse } from "@samsa/protocol/messages/describe-delegation-token-response";
import { expireDelegationTokenRequest } from "@samsa/protocol/messages/expire-delegation-token-request";
import { expireDelegationTokenResponse } from "@samsa/protocol/messages/expire-delegation-token-response";
import { renewDelegationTokenRequest } from "@samsa/protocol/messages/renew-delegation-token-request";
import { renewDelegationTokenResponse } from "@samsa/protocol/messages/renew-delegation-token-response";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { saslHandshakeResponse } from "@samsa/protocol/messages/sasl-handshake-response";
import type { Authorizer } from "../../authorization/authorizer.ts";
import { type TestNode, testNodeConfig, testNodeHost, withTestNode } from "../../node/test-node.ts";
import { simulatedClientPort } from "../../simulated/index.ts";

const createApi = { request: createDelegationTokenRequest, response: createDelegationTokenResponse };
const renewApi = { request: renewDelegationTokenRequest, response: renewDelegationTokenResponse };
const expireApi = { request: expireDelegationTokenRequest, response: expireDelegationTokenResponse };
const describeApi = { request: describeDelegationTokenRequest, response: describeDelegationTokenResponse };

const mia = { mechanism: "PLAIN", username: "mia", password: "a" } as const;
const joe = { mechanism: "PLAIN", username: "joe", password: "b" } as const;
const forMe = { renewers: [], maxLifetimeMs: -1 };
const forJoe = { ...forMe, ownerPrincipalType: "User", ownerPrincipalName: "joe" };

/** Clients authenticate; the controller's listener needs no authentication. */
function withTokens(body: (node: TestNode) => Promise<void>, authorizer?: Authorizer): Promise<void> {
  const properties = new Map([
    ...testNodeConfig.properties,
    ["listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"],
    ["sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"],
    ["sasl.mechanism.inter.broker.protocol", "PLAIN"],
    [
      "listener.name.plaintext.plain.sasl.jaas.config",
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b user_mia=a user_joe=b;",
    ],
    ["delegation.token.secret.key", "the key of the tests"],
  ]);
  const listeners = testNodeConfig.listeners.map((listener) =>
    listener.name === "PLAINTEXT" ? ({ ...listener, securityProtocol: "SASL_PLAINTEXT" } as const) : listener,
  );
  return withTestNode(body, { config: { listeners, properties }, ...(authorizer === undefined ? {} : { authorizer }) });
}

/** Sends a request as that user, on a connection of its own. */
async function as<Result>(
  { simulation }: TestNode,
  login: PasswordLogin,
  send: (connection: Awaited<ReturnType<ConnectionPool["to"]>>) => Promise<Result>,
): Promise<Result> {
  const connections = new ConnectionPool(simulation.world("client"), {
    clientId: "test",
    connectTimeoutMs: 1000,
    requestTimeoutMs: 1000,
    tls: undefined,
    authenticate: createSaslAuthenticator(login),
  });
  try {
    return await send(await connections.to({ host: testNodeHost, port: simulatedClientPort }));
  } finally {
    await connections.close();
  }
}

interface Token {
  readonly tokenId: string;
  readonly hmac: Buffer;
}

/** With SCRAM and `tokenauth=true`, step by step: a simulated world does not wait for the thread pool. */
async function logInByToken({ connect }: TestNode, { tokenId, hmac }: Token, extension = ",tokenauth=true") {
  const client = await connect();
  const send = (text: string) =>
    client.call(saslAuthenticateRequest, saslAuthenticateResponse, 2, { authBytes: Buffer.from(text) });
  const sign = (key: Buffer, text: string) => createHmac("sha256", key).update(text).digest();
  await client.call(saslHandshakeRequest, saslHandshakeResponse, 1, { mechanism: "SCRAM-SHA-256" });
  const first = `n=${tokenId},r=nonce${extension}`;
  const offer = (await send(`n,,${first}`)).authBytes.toString();
  const [, nonce = "", salt = "", iterations = ""] = /^r=(.*),s=(.*),i=(.*)$/.exec(offer) ?? [];
  const salted = pbkdf2Sync(hmac.toString("base64"), Buffer.from(salt, "base64"), Number(iterations), 32, "sha256");
  const clientKey = sign(salted, "Client Key");
  const unproved = `c=biws,r=${nonce}`;
  const signature = sign(createHash("sha256").update(clientKey).digest(), `${first},${offer},${unproved}`);
  const proof = Buffer.from(clientKey.map((byte, index) => byte ^ (signature[index] ?? 0))).toString("base64");
  return { client, ...(await send(`${unproved},p=${proof}`)) };
}

test("a delegation token authenticates as its owner, and cannot be used to create another token", () =>
  withTokens(async (node) => {
    const token = await as(node, mia, (connection) => connection.call(createApi, () => forMe));
    const { client, errorCode: code, sessionLifetimeMs } = await logInByToken(node, token);
    assert.deepEqual([code, Number(sessionLifetimeMs) > 86_000_000], [errorCode.NONE, true]);
    const again = await client.call(createApi.request, createApi.response, 1, forMe);
    const seen = await client.call(describeApi.request, describeApi.response, 1, { owners: null });
    const refused = errorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    assert.deepEqual([again.errorCode, again.principalName, seen.errorCode], [refused, "mia", refused]);
    const failed = errorCode.SASL_AUTHENTICATION_FAILED;
    assert.equal((await logInByToken(node, { ...token, hmac: Buffer.from("guess") })).errorCode, failed);
    assert.equal((await logInByToken(node, token, "")).errorCode, failed);
    const ended = { hmac: token.hmac, expiryTimePeriodMs: -1 };
    assert.equal((await as(node, mia, (connection) => connection.call(expireApi, () => ended))).errorCode, 0);
    assert.equal((await logInByToken(node, token)).errorCode, failed);
    assert(!node.lines.join("\n").includes(token.hmac.toString("base64")));
  }));

test("a session authenticated with a delegation token expires with the token", () =>
  withTokens(async (node) => {
    const short = { ...forMe, maxLifetimeMs: 5000 };
    const token = await as(node, mia, (connection) => connection.call(createApi, () => short));
    const { client, sessionLifetimeMs } = await logInByToken(node, token);
    assert(Number(sessionLifetimeMs) <= 5000);
    const { clock } = node.simulation.world("client");
    await sleep(clock, 5001);
    await assert.rejects(client.call(describeApi.request, describeApi.response, 3, { owners: null }));
    assert.equal((await logInByToken(node, token)).errorCode, errorCode.SASL_AUTHENTICATION_FAILED);
    assert.match(node.lines.join("\n"), /a request after its session had expired.*\n.*delegation token .* has expired/);
  }));

test("delegation token requests require an authenticated client, and access to other users' tokens requires ACLs", () => {
  const requested: string[] = [];
  let isAllowed = false;
  const authorizer: Authorizer = {
    allows({ principal }, operation, { type, name }) {
      if (principal.name === "ANONYMOUS") return true;
      requested.push(`${operation} ${type} ${name}`);
      return isAllowed;
    },
  };
  return withTokens(async (node) => {
    const open = await node.connect("controller");
    const notAllowed = errorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    const created = await open.call(createApi.request, createApi.response, 3, forMe);
    const renewed = await open.call(renewApi.request, renewApi.response, 2, { hmac: Buffer.alloc(0) });
    const described = await open.call(describeApi.request, describeApi.response, 3, { owners: null });
    assert.deepEqual(
      [created, renewed, described].map(({ errorCode: code }) => code),
      [notAllowed, notAllowed, notAllowed],
    );
    assert.equal(created.maxTimestampMs, -1);
    await as(node, mia, async (connection) => {
      const refused = await connection.call(createApi, () => forJoe);
      assert.equal(refused.errorCode, errorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
      assert.deepEqual([refused.principalName, refused.tokenRequesterPrincipalName], ["joe", "mia"]);
      isAllowed = true;
      const { tokenId } = await connection.call(createApi, () => forJoe);
      const owners = async (names: string[] | null) => {
        const requested = names?.map((name) => ({ principalType: "User", principalName: name })) ?? null;
        const { tokens } = await connection.call(describeApi, () => ({ owners: requested }));
        return tokens.map(({ principalName }) => principalName);
      };
      assert.deepEqual([await owners(null), await owners([]), await owners(["mia"])], [["joe"], [], []]);
      isAllowed = false;
      requested.length = 0;
      assert.deepEqual(await owners(null), []);
      assert.deepEqual(requested, [`DESCRIBE DELEGATION_TOKEN ${tokenId}`, "DESCRIBE_TOKENS USER User:joe"]);
    });
    const own = await as(node, joe, (connection) => connection.call(describeApi, () => ({ owners: null })));
    assert.deepEqual(
      own.tokens.map(({ tokenRequesterPrincipalName: requester }) => requester),
      ["mia"],
    );
  }, authorizer);
});
