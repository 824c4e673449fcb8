/**
 * The same rule for every way in: from a given address, the console, the SQL server and the metrics allow no more than
 * Kafka's own ports.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { mock, test } from "node:test";
import { Kafka } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { startNode } from "samsa";
import { validateServerProperties } from "samsa/server-properties";
import { findListenerForUsers } from "./login-listener.ts";
import { metricsRequireToken } from "./open-listener.ts";

const standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
const { random } = createSimulation({ seed: 7 }).world("drawing");
const oneOf = <T>(...choices: readonly T[]): T => choices[random.integer(choices.length)] as T;

interface Listener {
  readonly name: string;
  readonly host: string;
  readonly protocol: string;
  readonly clientAuth: string;
}

function drawNode() {
  const listeners: Listener[] = ["INTERNAL", "USERS", "PARTNERS"].slice(0, 1 + random.integer(3)).map((name) => ({
    name,
    host: oneOf("127.0.0.1", ""),
    protocol: oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"),
    clientAuth: oneOf("none", "required"),
  }));
  const superUsers = oneOf(undefined, "User:node", "User:node;User:ANONYMOUS");
  const allowsWithoutAcl = oneOf(true, false);
  const mechanism = oneOf("SCRAM-SHA-512", "PLAIN");
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="1" user_node="1";`;
  const properties = {
    "node.id": "1",
    "process.roles": "broker",
    "controller.quorum.bootstrap.servers": "127.0.0.1:9000",
    "controller.listener.names": "CONTROLLER",
    listeners: listeners.map(({ name, host }, at) => `${name}://${host}:${9001 + at}`).join(),
    "inter.broker.listener.name": "INTERNAL",
    "listener.security.protocol.map": [...listeners, { name: "CONTROLLER", protocol: "PLAINTEXT" }]
      .map(({ name, protocol }) => `${name}:${protocol}`)
      .join(),
    "sasl.enabled.mechanisms": mechanism,
    "sasl.mechanism.inter.broker.protocol": mechanism,
    ...Object.fromEntries(
      listeners.flatMap(({ name, clientAuth }) => [
        [`listener.name.${name.toLowerCase()}.ssl.client.auth`, clientAuth],
        [
          `listener.name.${name.toLowerCase()}.${mechanism.toLowerCase()}.sasl.jaas.config`,
          mechanism === "PLAIN" ? login : login.replace("plain.Plain", "scram.Scram"),
        ],
      ]),
    ),
    ...(superUsers === undefined
      ? {}
      : {
          "authorizer.class.name": standardAuthorizer,
          "super.users": superUsers,
          "allow.everyone.if.no.acl.found": `${allowsWithoutAcl}`,
        }),
  };
  return {
    listeners,
    superUsers,
    allowsWithoutAcl,
    config: validateServerProperties(new Map(Object.entries(properties))).config,
  };
}

test("the console and metrics admit anonymous clients exactly when the Kafka listeners do", () => {
  const seen = new Set<string>();
  for (let round = 0; round < 500; round++) {
    const { listeners, superUsers, allowsWithoutAcl, config } = drawNode();
    const isConsoleOpen = oneOf(true, false);
    const host = isConsoleOpen ? "0.0.0.0" : "127.0.0.1";
    const skipsCertificate = ({ protocol, clientAuth }: Listener) =>
      !protocol.endsWith("SSL") || clientAuth !== "required";
    const reached = listeners.filter((listener) => !isConsoleOpen || listener.host === "");
    // Only the console is open to other machines, and the start logs a warning.
    if (reached.length === 0) continue;
    const isLetIn = reached.some((each) => !each.protocol.startsWith("SASL") && skipsCertificate(each));
    const mayDoAll = superUsers === undefined || superUsers.endsWith("ANONYMOUS");
    const sessions = findListenerForUsers(config, host);
    const what = JSON.stringify({ listeners, superUsers, allowsWithoutAcl, host });
    const signsIn = listeners.some((each) => each.protocol.startsWith("SASL") && skipsCertificate(each));
    // Without a login, ACLs for single hosts cannot be applied, so the console is only served to this machine.
    const allowsAnonymousClients = !signsIn && isLetIn && (mayDoAll || allowsWithoutAcl || !isConsoleOpen);
    assert.deepEqual([sessions?.requiresLogin], [signsIn ? true : allowsAnonymousClients ? false : undefined], what);
    assert.equal(metricsRequireToken(config, host), !(isLetIn && mayDoAll), what);
    seen.add(`${sessions?.requiresLogin} ${isLetIn} ${mayDoAll}`);
  }
  assert.equal(seen.size, 9, "each case comes up");
});

/** Makes requests from another loopback address of this machine. */
async function from<T>(localAddress: string, work: () => Promise<T>): Promise<T> {
  const { connect } = Socket.prototype;
  const mocked = mock.method(Socket.prototype, "connect", function (this: Socket, address: object) {
    return connect.call(this, { ...address, localAddress } as never);
  });
  try {
    return await work();
  } finally {
    mocked.mock.restore();
  }
}

async function post(url: URL, input: object, { localAddress, cookie = "" }: { localAddress: string; cookie?: string }) {
  const headers = { "content-type": "application/json", origin: url.origin, cookie };
  const requested = request(url, { method: "POST", headers, agent: false, localAddress }).end(JSON.stringify(input));
  const [response] = (await once(requested, "response")) as [IncomingMessage];
  return { result: JSON.parse(await text(response)).result, cookie: response.headers["set-cookie"]?.[0] };
}

test("a console user has the same permissions as on the Kafka listener from the same address", async () => {
  const users = { admin: "0", anna: "1", ben: "2" };
  const addresses = ["127.0.0.1", "127.0.0.9"];
  const topics = Array.from({ length: 12 }, (_, index) => `${oneOf("orders", "payroll", "stock")}-${index}`);
  await using node = await startNode({
    users,
    consolePort: 0,
    topics: Object.fromEntries(topics.map((name) => [name, 1])),
    properties: { "authorizer.class.name": standardAuthorizer, "super.users": "User:admin;User:samsa-node" },
  });
  await using admin = new Kafka(node.clientOptions);
  const rules = Array.from(
    { length: 25 },
    () =>
      ({
        principal: oneOf("User:anna", "User:ben", "User:*"),
        host: oneOf("*", ...addresses),
        operation: oneOf("READ", "DESCRIBE", "ALL"),
        permissionType: oneOf("ALLOW", "ALLOW", "DENY"),
        resourceType: "TOPIC",
        ...oneOf(
          { resourceName: oneOf(...topics), patternType: "LITERAL" as const },
          { resourceName: oneOf("orders", "payroll", "stock-1"), patternType: "PREFIXED" as const },
        ),
      }) as const,
  );
  for (const { error } of await admin.admin().acls.create(rules)) assert.equal(error, undefined);
  const seen = new Set<string>();
  for (const [name, password] of Object.entries(users)) {
    for (const localAddress of addresses) {
      const atKafka = await from(localAddress, async () => {
        await using kafka = new Kafka({
          ...node.clientOptions,
          sasl: { mechanism: "PLAIN", username: name, password },
        });
        return (await kafka.admin().topics.list()).map((topic) => topic.name).sort();
      });
      const loggedIn = await post(new URL("/api/signIn", node.consoleAddress), { name, password }, { localAddress });
      assert.deepEqual(loggedIn.result, { refusal: null });
      const cookie = loggedIn.cookie ?? "";
      const { result } = await post(new URL("/api/listTopics", node.consoleAddress), {}, { localAddress, cookie });
      const atConsole = (result as readonly { readonly name: string }[]).map((topic) => topic.name).sort();
      assert.deepEqual(atConsole, atKafka, `${name} from ${localAddress}`);
      seen.add(atKafka.join());
    }
  }
  assert(seen.size >= 4, "the rules make a difference by user and by address");
});
