/**
 * Logins at a node (SASL): which clients are authenticated as whom, what unauthenticated clients may send, and what
 * they learn.
 */

import assert from "node:assert";
import { createHash, createHmac, pbkdf2Sync } from "node:crypto";
import { test } from "node:test";
import {
  ConnectionPool,
  createSaslAuthenticator,
  KafkaError,
  type PasswordLogin,
  signForwardedFor,
} from "@samsa/client/connections";
import { sleep } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import { unknownGroups } from "@samsa/protocol/acl-codes";
import { alterUserScramCredentialsRequest } from "@samsa/protocol/messages/alter-user-scram-credentials-request";
import { alterUserScramCredentialsResponse } from "@samsa/protocol/messages/alter-user-scram-credentials-response";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { createDelegationTokenRequest } from "@samsa/protocol/messages/create-delegation-token-request";
import { createDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import { createTopicsRequest } from "@samsa/protocol/messages/create-topics-request";
import { createTopicsResponse } from "@samsa/protocol/messages/create-topics-response";
import { fetchRequest } from "@samsa/protocol/messages/fetch-request";
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { listGroupsResponse } from "@samsa/protocol/messages/list-groups-response";
import { saslAuthenticateRequest } from "@samsa/protocol/messages/sasl-authenticate-request";
import { saslAuthenticateResponse } from "@samsa/protocol/messages/sasl-authenticate-response";
import { saslHandshakeRequest } from "@samsa/protocol/messages/sasl-handshake-request";
import { saslHandshakeResponse } from "@samsa/protocol/messages/sasl-handshake-response";
import type { Authorizer, Principal } from "../authorization/authorizer.ts";
import { authenticationTimeoutMs } from "../limits.ts";
import { type TestClient, type TestNode, testNodeConfig, testNodeHost, withTestNode } from "../node/test-node.ts";
import { simulatedClientPort } from "../simulated/index.ts";

const plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const shop = { mechanism: "PLAIN", username: "shop", password: "secret" } as const;

/** The clients' listener requires authentication; the controller's does not. */
function withLogins(
  body: (node: TestNode) => Promise<void>,
  { authorizer, settings = {} }: { authorizer?: Authorizer; settings?: Record<string, string> } = {},
): Promise<void> {
  const properties = new Map([
    ...testNodeConfig.properties,
    ["listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"],
    ["sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"],
    ["sasl.mechanism.inter.broker.protocol", "PLAIN"],
    ["listener.name.plaintext.plain.sasl.jaas.config", `${plain} username=a password=b user_shop="secret";`],
    ...Object.entries(settings),
  ]);
  const listeners = testNodeConfig.listeners.map((listener) =>
    listener.name === "PLAINTEXT" ? ({ ...listener, securityProtocol: "SASL_PLAINTEXT" } as const) : listener,
  );
  return withTestNode(body, { config: { listeners, properties }, ...(authorizer === undefined ? {} : { authorizer }) });
}

/** Lists the groups as that user. */
async function logIn({ simulation }: TestNode, login: PasswordLogin): Promise<void> {
  const connections = new ConnectionPool(simulation.world("client"), {
    clientId: "test",
    connectTimeoutMs: 1000,
    requestTimeoutMs: 1000,
    tls: undefined,
    authenticate: createSaslAuthenticator(login),
  });
  try {
    const connection = await connections.to({ host: testNodeHost, port: simulatedClientPort });
    await connection.call({ request: listGroupsRequest, response: listGroupsResponse }, () => ({}));
  } finally {
    await connections.close();
  }
}

async function refusal(work: Promise<void>): Promise<string> {
  try {
    await work;
  } catch (error) {
    if (KafkaError.is(error)) return error.message;
    throw error;
  }
  return assert.fail("it was let in");
}

test("the broker trusts a forwarded client IP address only if one of the node's own HTTP servers sent it", async () => {
  const seen = new Set<string>();
  const authorizer: Authorizer = { allows: ({ remoteAddress }) => seen.add(remoteAddress) !== undefined };
  await withLogins(
    async (node) => {
      const incarnationId = node.node.inspect()?.image.cluster.broker(1)?.incarnationId ?? assert.fail();
      const at = (nodeId: number, id: string, username = "shop") =>
        signForwardedFor({ nodeId, incarnationId: id }, { username, address: "::ffff:10.0.0.7" });
      await logIn(node, { ...shop, forwardedFor: at(1, incarnationId) });
      assert.deepStrictEqual([...seen], ["10.0.0.7"]);
      for (const forged of [at(1, "guessed"), at(2, incarnationId), at(1, incarnationId, "other"), "10.0.0.7", ""])
        assert.match(await refusal(logIn(node, { ...shop, forwardedFor: forged })), /Authentication failed/, forged);
      assert.deepStrictEqual([...seen], ["10.0.0.7"]);
    },
    { authorizer },
  );
});

async function addScramUser({ connect }: TestNode, name: string, password: string): Promise<void> {
  const controller = await connect("controller");
  const salt = Buffer.from("a salt of some length");
  const upsertions = ([1, 2] as const).map((mechanism) => {
    const [bytes, digest] = mechanism === 1 ? [32, "sha256"] : [64, "sha512"];
    return { name, mechanism, iterations: 4096, salt, saltedPassword: pbkdf2Sync(password, salt, 4096, bytes, digest) };
  });
  for (const upsertion of upsertions) {
    const request = { upsertions: [upsertion], deletions: [] };
    const response = await controller.call(
      alterUserScramCredentialsRequest,
      alterUserScramCredentialsResponse,
      0,
      request,
    );
    assert.deepStrictEqual(response.results, [{ user: name, errorCode: 0, errorMessage: null }]);
  }
  controller.frames.close();
}

const handshake = (client: TestClient, mechanism: string, version = 1) =>
  client.call(saslHandshakeRequest, saslHandshakeResponse, version, { mechanism });
const send = (client: TestClient, text: string) =>
  client.call(saslAuthenticateRequest, saslAuthenticateResponse, 2, { authBytes: Buffer.from(text) });
const requestVersions = (client: TestClient, version = 3) => {
  const software = { clientSoftwareName: "test", clientSoftwareVersion: "1" };
  return client.call(apiVersionsRequest, apiVersionsResponse, version, version < 3 ? {} : software);
};

test("valid credentials authenticate the user, and a wrong password and an unknown user get the same error", () => {
  const seen = new Set<string>();
  const authorizer: Authorizer = {
    allows({ principal }: { principal: Principal }) {
      seen.add(`${principal.type}:${principal.name}`);
      return true;
    },
  };
  return withLogins(
    async (node) => {
      await logIn(node, shop);
      const wrong = await refusal(logIn(node, { ...shop, password: "guess" }));
      assert.match(wrong, /Authentication failed: Invalid username or password/);
      assert.strictEqual(wrong, await refusal(logIn(node, { ...shop, username: "guess" })));
      assert.deepStrictEqual([...seen], ["User:shop"]);
      const refused = "Login from 10.0.0.2 failed on listener PLAINTEXT:";
      assert.deepStrictEqual(node.lines, [`${refused} wrong password for shop`, `${refused} unknown user`]);
    },
    { authorizer },
  );
});

test("SCRAM gives an unknown user a stable salt, and fails only in the second round", () =>
  withLogins(async (node) => {
    await addScramUser(node, "mia", "pencil");
    const offers = new Map<string, string>();
    for (const name of ["mia", "joe", "zoe", "joe"]) {
      const client = await node.connect();
      await handshake(client, "SCRAM-SHA-256");
      const first = await send(client, `n,,n=${name},r=nonce`);
      assert.strictEqual(first.errorCode, errorCode.NONE);
      const [, nonce = "", salt = "", iterations = ""] =
        /^r=(.*),s=(.*),i=(.*)$/.exec(first.authBytes.toString()) ?? [];
      assert.deepStrictEqual([Buffer.from(salt, "base64").length, iterations], [21, "4096"]);
      assert.strictEqual(offers.get(name) ?? salt, salt);
      offers.set(name, salt);
      const proof = Buffer.alloc(32).toString("base64");
      assert.strictEqual(
        (await send(client, `c=biws,r=${nonce},p=${proof}`)).errorCode,
        errorCode.SASL_AUTHENTICATION_FAILED,
      );
      await client.frames.over;
    }
    assert.strictEqual(new Set(offers.values()).size, 3);
  }));

test("an unauthenticated client may send ApiVersions once and log in; any other request closes its connection", () =>
  withLogins(async ({ connect, lines }) => {
    const client = await connect();
    assert.strictEqual((await requestVersions(client, 0)).errorCode, errorCode.NONE);
    await assert.rejects(requestVersions(client));
    const other = await connect();
    await assert.rejects(other.call(listGroupsRequest, listGroupsResponse, 0, {}));
    const third = await connect();
    assert.deepStrictEqual(await handshake(third, "GSSAPI"), {
      errorCode: errorCode.UNSUPPORTED_SASL_MECHANISM,
      mechanisms: ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"],
    });
    await third.frames.over;
    const fourth = await connect();
    fourth.frames.sendRaw([Buffer.from([0, 8, 0, 1])]);
    await fourth.frames.over;
    assert.match(
      lines.join("\n"),
      /API key 18 before authentication.*\n.*API key 16 before.*\n.*mechanism; supported are PLAIN, SCRAM/,
    );
    assert.match(lines.join("\n"), /above the limit of 524288 \(sasl.server.max.receive.size\)/);
  }));

test("ApiVersions or SaslHandshake during a login gets ILLEGAL_SASL_STATE, and then the connection is closed", () =>
  withLogins(async ({ connect }) => {
    for (const request of [requestVersions, (client: TestClient) => handshake(client, "PLAIN")]) {
      const client = await connect();
      await handshake(client, "PLAIN");
      assert.strictEqual((await request(client)).errorCode, errorCode.ILLEGAL_SASL_STATE);
      await assert.rejects(send(client, "\0shop\0secret"));
    }
  }));

test("a disconnected client's request behind its login is handled only if the login succeeds", () =>
  withLogins(async ({ connect, simulation, node }) => {
    for (const password of ["secret", "wrong"]) {
      const client = await connect();
      await handshake(client, "PLAIN");
      const topics = [{ name: password, numPartitions: 1, replicationFactor: 1 }];
      const create = (validateOnly: boolean) =>
        client.call(createTopicsRequest, createTopicsResponse, 7, { topics, timeoutMs: 1000, validateOnly });
      const responses = Promise.allSettled([send(client, `\0shop\0${password}`), create(true), create(false)]);
      client.frames.close();
      await responses;
    }
    await sleep(simulation.world("client").clock, 1000);
    assert.deepStrictEqual([...(node.inspect()?.image.topics.byName.keys() ?? [])], ["secret"]);
  }));

test("an unauthenticated client that is idle or sends slowly is disconnected after a timeout", () =>
  withLogins(async ({ connect, simulation }) => {
    const startedMs = simulation.nowMs;
    const [silent, slow] = [await connect(), await connect()];
    slow.frames.sendRaw([Buffer.from([0, 7, 0, 0, 1])]);
    await Promise.all([silent.frames.over, slow.frames.over]);
    const waitedMs = simulation.nowMs - startedMs;
    assert(waitedMs >= authenticationTimeoutMs && waitedMs < authenticationTimeoutMs + 1000, String(waitedMs));
  }));

test("hundreds of unauthenticated connections time out, and authenticated clients are unaffected", () =>
  withLogins(async ({ connect, simulation }) => {
    const client = await connect();
    await handshake(client, "PLAIN");
    await send(client, "\0shop\0secret");
    const startedMs = simulation.nowMs;
    const unauthenticated = await Promise.all(Array.from({ length: 200 }, () => connect()));
    await client.call(listGroupsRequest, listGroupsResponse, 0, {});
    await Promise.all(unauthenticated.map(({ frames }) => frames.over));
    const waitedMs = simulation.nowMs - startedMs;
    assert(waitedMs >= authenticationTimeoutMs && waitedMs < authenticationTimeoutMs + 1000, String(waitedMs));
    await client.call(listGroupsRequest, listGroupsResponse, 0, {});
  }));

test("SASL messages without request headers are accepted, as in Kafka 0.10", () =>
  withLogins(async ({ connect }) => {
    const client = await connect();
    assert.strictEqual((await handshake(client, "PLAIN", 0)).errorCode, errorCode.NONE);
    const token = Buffer.from("\0shop\0secret");
    client.frames.sendRaw([Buffer.from([0, 0, 0, token.length]), token]);
    // The empty response has no correlation id, so this client closes the connection.
    assert.match(String(await client.frames.over), /correlation id does not match the oldest pending request/);
  }));

test("a SASL session expires unless the same user re-authenticates in time", () =>
  withLogins(
    async ({ connect, simulation, lines }) => {
      const client = await connect();
      const wait = (ms: number) => sleep(simulation.world("client").clock, ms);
      const list = () => client.call(listGroupsRequest, listGroupsResponse, 0, {});
      await handshake(client, "PLAIN");
      assert.strictEqual((await send(client, "\0shop\0secret")).sessionLifetimeMs, 3000);
      assert.strictEqual((await handshake(client, "PLAIN")).errorCode, errorCode.ILLEGAL_SASL_STATE);
      await wait(2000);
      await handshake(client, "PLAIN");
      assert.strictEqual((await send(client, "\0shop\0secret")).errorCode, errorCode.NONE);
      await wait(2000);
      await list();
      await wait(2000);
      await assert.rejects(list());
      assert.match(lines.join("\n"), /a request after its session had expired/);
      const changed = await connect();
      await handshake(changed, "PLAIN");
      await send(changed, "\0shop\0secret");
      await wait(2000);
      await handshake(changed, "SCRAM-SHA-256");
      assert.match(String((await send(changed, "n,,n=shop,r=x")).errorMessage), /not supported for re-authentication/);
      await changed.frames.over;
    },
    { settings: { "listener.name.plaintext.plain.connections.max.reauth.ms": "3000" } },
  ));

const tokens = "org.apache.kafka.common.security.oauthbearer";
const unsignedTokens = {
  "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER",
  "listener.name.plaintext.oauthbearer.sasl.server.callback.handler.class": `${tokens}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
};

for (const [optional, expected] of [
  ["", [unknownGroups]],
  ["true", []],
] as const)
  test(`a new token without the claim replaces a connection's groups with [${expected}] if samsa.oauthbearer.groups.claim.optional is "${optional}"`, () => {
    let seen: Principal | undefined;
    const authorizer: Authorizer = {
      allows({ principal }) {
        seen = principal;
        return true;
      },
    };
    const claim = { "samsa.oauthbearer.groups.claim": "groups", "samsa.oauthbearer.groups.claim.optional": optional };
    return withLogins(
      async ({ connect, simulation }) => {
        const { clock } = simulation.world("client");
        const client = await connect();
        const groupsWith = async (claims: object) => {
          const [header, body] = [{ alg: "none" }, { sub: "mia", exp: clock.nowMs() / 1000 + 60, ...claims }].map(
            (part) => Buffer.from(JSON.stringify(part)).toString("base64url"),
          );
          await handshake(client, "OAUTHBEARER");
          await send(client, `n,,\x01auth=Bearer ${header}.${body}.\x01\x01`);
          await client.call(listGroupsRequest, listGroupsResponse, 0, {});
          return seen?.groups;
        };
        assert.deepStrictEqual(await groupsWith({ groups: ["guests"] }), new Set(["Group:guests"]));
        await sleep(clock, 2000);
        assert.deepStrictEqual(await groupsWith({}), new Set(expected));
      },
      { authorizer, settings: { ...unsignedTokens, ...claim } },
    );
  });

test("an OAUTHBEARER session ends when its token expires, unless the same user re-authenticates with a new token", () =>
  withLogins(
    async ({ connect, simulation, lines }) => {
      const { clock } = simulation.world("client");
      const wait = (ms: number) => sleep(clock, ms);
      const token = (sub: string, forSeconds: number) => {
        const [header = "", claims = ""] = [{ alg: "none" }, { sub, exp: clock.nowMs() / 1000 + forSeconds }].map(
          (part) => Buffer.from(JSON.stringify(part)).toString("base64url"),
        );
        return `n,,\x01auth=Bearer ${header}.${claims}.\x01\x01`;
      };
      const logIn = async (client: TestClient, sub: string, forSeconds: number) => {
        assert.strictEqual((await handshake(client, "OAUTHBEARER")).errorCode, errorCode.NONE);
        return send(client, token(sub, forSeconds));
      };
      const client = await connect();
      const list = () => client.call(listGroupsRequest, listGroupsResponse, 0, {});
      const { sessionLifetimeMs } = await logIn(client, "shop", 3);
      assert(sessionLifetimeMs > 2900 && sessionLifetimeMs <= 3000, String(sessionLifetimeMs));
      await wait(2000);
      assert.strictEqual((await logIn(client, "shop", 60)).sessionLifetimeMs, 5000);
      await wait(4000);
      await list();
      await wait(2000);
      await assert.rejects(list());
      const changed = await connect();
      await logIn(changed, "shop", 60);
      await wait(1000);
      const other = await logIn(changed, "mia", 60);
      assert.match(
        String(other.errorMessage),
        /Cannot change principals during re-authentication from User.shop: User.mia/,
      );
      await changed.frames.over;
      const late = await connect();
      const refused = await logIn(late, "shop", -1);
      assert.deepStrictEqual(
        [refused.errorCode, refused.errorMessage],
        [errorCode.SASL_AUTHENTICATION_FAILED, '{"status":"invalid_token"}'],
      );
      await late.frames.over;
      assert.match(
        lines.join("\n"),
        /a request after its session had expired.*\n.*the user changed during re-authentication\n.*the token has expired$/,
      );
    },
    { settings: { ...unsignedTokens, "listener.name.plaintext.oauthbearer.connections.max.reauth.ms": "5000" } },
  ));

test("a request in progress gets its response although its SASL session expires", () =>
  withLogins(
    async ({ connect, simulation }) => {
      const client = await connect();
      await handshake(client, "PLAIN");
      await send(client, "\0shop\0secret");
      const topic = { name: "t", numPartitions: 1, replicationFactor: 1 };
      await client.call(createTopicsRequest, createTopicsResponse, 7, { topics: [topic], timeoutMs: 1000 });
      const startedMs = simulation.nowMs;
      const { responses } = await client.call(fetchRequest, fetchResponse, 12, {
        maxWaitMs: 3000,
        minBytes: 1,
        maxBytes: 1024,
        sessionEpoch: -1,
        topics: [{ topic: "t", partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1024 }] }],
      });
      assert.strictEqual(responses[0]?.partitions[0]?.errorCode, errorCode.NONE);
      assert(simulation.nowMs - startedMs > 2000);
      await assert.rejects(client.call(listGroupsRequest, listGroupsResponse, 0, {}));
    },
    { settings: { "connections.max.reauth.ms": "2000" } },
  ));

/** Logs in with SCRAM-SHA-256. `prefix` is sent before the nonce of the last message. */
async function connectWithScram(
  node: TestNode,
  name: string,
  password: string,
  { prefix = "", extensions = "" } = {},
): Promise<TestClient> {
  const client = await node.connect();
  await handshake(client, "SCRAM-SHA-256");
  const first = `n=${name},r=own${extensions}`;
  const offer = (await send(client, `n,,${first}`)).authBytes.toString();
  const [, nonce, salt = ""] = /^r=(.*),s=(.*),i=/.exec(offer) ?? [];
  const last = `c=biws,r=${prefix}${nonce}`;
  const hmac = (secret: Buffer, text: string): Buffer => createHmac("sha256", secret).update(text).digest();
  const key = hmac(pbkdf2Sync(password, Buffer.from(salt, "base64"), 4096, 32, "sha256"), "Client Key");
  const signature = hmac(createHash("sha256").update(key).digest(), `${first},${offer},${last}`);
  const proof = Buffer.from(key.map((byte, at) => byte ^ signature.readUInt8(at))).toString("base64");
  const { errorMessage } = await send(client, `${last},p=${proof}`);
  if (errorMessage !== null) throw new Error(errorMessage);
  return client;
}

async function deleteCredentials({ connect }: TestNode, name: string, mechanisms: readonly number[]): Promise<void> {
  const controller = await connect("controller");
  for (const mechanism of mechanisms)
    await controller.call(alterUserScramCredentialsRequest, alterUserScramCredentialsResponse, 0, {
      upsertions: [],
      deletions: [{ name, mechanism }],
    });
}

test("SCRAM accepts the repeated nonce of librdkafka before 2.6.1, but no other prefix", () =>
  withLogins(async (node) => {
    await addScramUser(node, "mia", "pencil");
    await connectWithScram(node, "mia", "pencil", { prefix: "own" });
    await assert.rejects(connectWithScram(node, "mia", "pencil", { prefix: "other" }), /invalid credentials/);
    await assert.rejects(connectWithScram(node, "mia", "guess", { prefix: "own" }), /invalid credentials/);
  }));

test("the connection of a token's owner without a password is closed only after the owner has been removed", () =>
  withLogins(
    async (node) => {
      const { clock } = node.simulation.world("client");
      await addScramUser(node, "admin", "secret");
      const admin = await connectWithScram(node, "admin", "secret");
      const clients: [string, TestClient][] = [];
      for (const name of ["removed", "kept"]) {
        const { tokenId, hmac } = await admin.call(createDelegationTokenRequest, createDelegationTokenResponse, 3, {
          ownerPrincipalType: "User",
          ownerPrincipalName: name,
          renewers: [],
          maxLifetimeMs: -1,
        });
        const extensions = ",tokenauth=true";
        clients.push([name, await connectWithScram(node, tokenId, hmac.toString("base64"), { extensions })]);
      }
      await addScramUser(node, "removed", "temporary");
      await deleteCredentials(node, "removed", [1, 2]);
      await sleep(clock, 55_000);
      const closed: string[] = [];
      for (const [name, client] of clients)
        await client.call(listGroupsRequest, listGroupsResponse, 0, {}).catch(() => closed.push(name));
      assert.deepStrictEqual(closed, ["removed"]);
    },
    { settings: { "delegation.token.secret.key": "key" } },
  ));

test("a removed user loses connections and tokens, but not a user with a new password or mechanism", () =>
  withLogins(
    async (node) => {
      const { clock } = node.simulation.world("client");
      const createToken = (client: TestClient) =>
        client.call(createDelegationTokenRequest, createDelegationTokenResponse, 2, {
          renewers: [],
          maxLifetimeMs: -1,
        });
      const clients: [string, TestClient][] = [];
      for (const name of ["removed", "changed", "moved", "replaced"]) {
        await addScramUser(node, name, "old");
        const client = await connectWithScram(node, name, "old");
        const { tokenId, hmac } = await createToken(client);
        const byToken = await connectWithScram(node, tokenId, hmac.toString("base64"), {
          extensions: ",tokenauth=true",
        });
        clients.push([name, client], [name, byToken]);
      }
      const late = await connectWithScram(node, "removed", "old");
      await deleteCredentials(node, "removed", [1, 2]);
      await addScramUser(node, "changed", "new");
      await deleteCredentials(node, "moved", [1]);
      await deleteCredentials(node, "replaced", [1, 2]);
      await assert.rejects(createToken(late));
      await sleep(clock, 25_000);
      await addScramUser(node, "replaced", "new");
      await sleep(clock, 30_000);
      const closed: string[] = [];
      for (const [name, client] of clients)
        await client.call(listGroupsRequest, listGroupsResponse, 0, {}).catch(() => closed.push(name));
      assert.deepStrictEqual(closed, ["removed", "removed"]);
      const tokens = node.node.inspect()?.image.security.delegationTokens.values() ?? [];
      assert.deepStrictEqual(Array.from(tokens, ({ owner }) => owner).sort(), ["User:changed", "User:moved"]);
    },
    { settings: { "delegation.token.secret.key": "key" } },
  ));
