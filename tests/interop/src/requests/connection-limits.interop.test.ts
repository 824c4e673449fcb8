/**
 * Connection limits (`max.connections`, a listener's own, `max.connections.per.ip`) on a broker with two listeners:
 * connections above a limit wait or are closed, the inter-broker listener always has room, and changes apply at once.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { incrementalAlterConfigsRequest } from "@samsa/protocol/messages/incremental-alter-configs-request";
import { incrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import {
  brokerUnderTest,
  freePorts,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { openRawConnection, type RawConnection } from "./raw-connection.ts";

const testOptions = { timeout: 60_000 };
/** More than the node's own connections to its controller. */
const connectionsMax = 12;

let setup: NodeSetup;
let broker: RunningBroker;
let clients: string;
let brokers: string;
let controller: string;
const open = new Set<RawConnection>();

before(async () => {
  const ports = await freePorts(3);
  [clients = "", brokers = "", controller = ""] = ports.map((port) => `127.0.0.1:${port}`);
  setup = await setUpNode({
    properties: {
      listeners: `CLIENTS://${clients},BROKERS://${brokers},CONTROLLER://${controller}`,
      "advertised.listeners": `CLIENTS://${clients},BROKERS://${brokers}`,
      "listener.security.protocol.map": "CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT",
      "inter.broker.listener.name": "BROKERS",
      "controller.quorum.voters": `1@${controller}`,
      "max.connections": String(connectionsMax),
    },
  });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  closeAll();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

function closeAll(): void {
  for (const connection of open) connection.close();
  open.clear();
}

/**
 * Resolves when the broker responds, which it does not while the connection waits for a free slot. Rejects if the
 * connection is closed.
 */
async function send(connection: RawConnection): Promise<void> {
  await connection.request(apiVersionsRequest, 0, {});
}

async function connect(address: string): Promise<RawConnection> {
  const connection = await openRawConnection(address);
  open.add(connection);
  return connection;
}

async function connected(address: string, count: number): Promise<RawConnection[]> {
  const connections: RawConnection[] = [];
  for (let index = 0; index < count; index++) {
    const connection = await connect(address);
    await send(connection);
    connections.push(connection);
  }
  return connections;
}

/** Sets the configuration at the controller's listener, because it has its own connection count. */
async function set(configs: Readonly<Record<string, string>>): Promise<void> {
  const connection = await openRawConnection(controller);
  const set = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value }));
  const resources = [{ resourceType: 4, resourceName: "", configs: set }];
  const body = await connection.request(incrementalAlterConfigsRequest, 1, { resources, validateOnly: false });
  connection.close();
  const { responses } = decodeMessage(incrementalAlterConfigsResponse, 1, body);
  assert.deepEqual(
    responses.map((response) => response.errorCode),
    [errorCode.NONE],
  );
}

/** A broker may apply a change only after it has responded, so the check is repeated until it holds. */
async function eventually(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await sleep(20);
}

/**
 * Opens `count` connections and one more, which sends its request first. If the others get responses and it does not,
 * it is waiting.
 */
async function oneMoreThan(count: number, address: string) {
  const [first, ...others] = await connected(address, count);
  let hasResponse = false;
  const response = send(await connect(address)).then(() => {
    hasResponse = true;
  });
  for (const connection of others) await send(connection);
  return { waits: !hasResponse, response, first };
}

test(
  "a connection above max.connections waits, and is served when another connection closes",
  testOptions,
  async () => {
    const { waits, response, first } = await oneMoreThan(connectionsMax, clients);
    assert.ok(waits);
    first?.close();
    await response;
    closeAll();
  },
);

test(
  "at max.connections, a new inter-broker connection is accepted, and the idlest client connection is closed",
  testOptions,
  async () => {
    const taken = await connected(clients, connectionsMax);
    const closed = Promise.race(taken.map((connection, index) => connection.closed.then(() => index)));
    await connected(brokers, 1);
    assert.equal(await closed, 0, "the one on which nothing has happened for the longest time");
    closeAll();
  },
);

test("a listener's own max.connections limits its connections", testOptions, async () => {
  await set({ "listener.name.clients.max.connections": "6" });
  await eventually(async () => {
    const { waits, response, first } = await oneMoreThan(6, clients);
    await connected(brokers, 3);
    first?.close();
    await response;
    closeAll();
    return waits;
  });
  await set({ "listener.name.clients.max.connections": "100" });
});

test(
  "max.connections.per.ip counts connections of both listeners, and closes those above the limit",
  testOptions,
  async () => {
    await set({ "max.connections.per.ip": "3" });
    const isClosed = async () => {
      closeAll();
      try {
        await connected(clients, 2);
        await connected(brokers, 1);
      } catch {
        // The broker still counts connections that were just closed.
        return false;
      }
      return send(await connect(clients)).then(
        () => false,
        () => true,
      );
    };
    await eventually(isClosed);
    closeAll();
    await set({ "max.connections.per.ip": "100" });
  },
);

test("lowering max.connections closes the excess connections", testOptions, async () => {
  let taken: RawConnection[] = [];
  await eventually(async () => {
    closeAll();
    taken = await connected(clients, 8).catch(() => []);
    return taken.length > 0;
  });
  const closed = new Set<RawConnection>();
  for (const connection of taken) void connection.closed.then(() => closed.add(connection));
  await set({ "max.connections": "6" });
  // Each of Kafka's network threads closes its own connections that were idle the longest, so the test does not expect
  // certain ones, and allows one more to be closed.
  await eventually(async () => closed.size >= 2);
  await send(taken.find((connection) => !closed.has(connection)) as RawConnection);
  closeAll();
});
