/**
 * The listener with real sockets: frames arrive complete and in order, limits and idle timeouts close the right
 * connections, and other protocols are refused.
 */
import assert from "node:assert";
import { test } from "node:test";
import {
  type Connection,
  createBufferPool,
  createRealWorld,
  type Logger,
  type SharedBuffer,
  type World,
} from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { ConnectionCounts } from "./connection-admission.ts";
import { connectFrameClient, type FrameClient } from "./frame-client.ts";
import {
  type FrameConnection,
  type FrameListener,
  type FrameListenerOptions,
  openFrameListener,
} from "./frame-listener.ts";
import { connectionBacklogMax } from "./waiting-connections.ts";

interface Lines extends Logger {
  readonly lines: string[];
}

function collectLines(): Lines {
  const lines: string[] = [];
  const logger: Lines = {
    lines,
    debug() {},
    info: (message) => void lines.push(message),
    warn: (message) => void lines.push(message),
    error: (message) => void lines.push(message),
    child: () => logger,
  };
  return logger;
}

const pool = createBufferPool({ bytesMax: 1 << 26, poison: true });

const options: FrameListenerOptions = {
  host: "127.0.0.1",
  port: 0,
  pool,
  frameBytesMax: 1 << 20,
  idleMsMax: Number.POSITIVE_INFINITY,
  limits: {
    connectionsMax: 100,
    listenerConnectionsMax: 100,
    connectionsPerAddressMax: 100,
    connectionsPerAddressOverrides: new Map(),
  },
  counts: new ConnectionCounts(),
  isBetweenBrokers: false,
};

function frameOf(body: Buffer): Buffer[] {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return [length, body];
}

/** Returns each frame unchanged. */
function echo(world: World, changes: Partial<FrameListenerOptions> = {}): Promise<FrameListener> {
  return openFrameListener(world, { ...options, ...changes }, (connection: FrameConnection) => ({
    busy: false,
    growing: () => undefined,
    frame(frame: SharedBuffer) {
      connection.send(frameOf(frame.bytes), () => frame.release());
    },
    drained() {},
    closed() {},
  }));
}

function connect(world: World, port: number) {
  return connectFrameClient(world, {
    host: "127.0.0.1",
    port,
    pool,
    frameBytesMax: 1 << 24,
    inFlightMax: 1000,
  });
}

function request(size: number, fill: number) {
  return (correlationId: number) => {
    const body = Buffer.alloc(size + 4, fill);
    body.writeInt32BE(correlationId);
    return frameOf(body);
  };
}

test("pipelined requests of any size get responses in order, and every buffer returns to the pool", async () => {
  const world = createRealWorld({ logger: collectLines() });
  const listener = await echo(world);
  const client = await connect(world, listener.port);
  const sizes = Array.from({ length: 200 }, (_, index) => (index % 17 === 0 ? 150_000 : index * 7));
  const responses = await Promise.all(sizes.map((size, index) => client.request(request(size, index & 0xff))));
  for (const [index, response] of responses.entries()) {
    assert.strictEqual(response.bytes.length, (sizes[index] ?? 0) + 4);
    assert.ok(response.bytes.subarray(4).every((byte) => byte === (index & 0xff)));
    response.release();
  }
  client.close();
  await client.over;
  await listener.close();
  listener.destroyConnections();
  assert.strictEqual(pool.outstanding, 0);
});

test("the correlation id wraps around after its maximum, and the connection stays usable", async () => {
  const world = { ...createRealWorld({ logger: collectLines() }), countsFrom: 2 ** 31 - 2 };
  const listener = await echo(world);
  const client = await connect(world, listener.port);
  const ids: number[] = [];
  for (let count = 0; count < 4; count++) {
    const response = await client.request((correlationId) => {
      ids.push(correlationId);
      return request(0, 0)(correlationId);
    });
    response.release();
  }
  assert.deepEqual(ids, [2 ** 31 - 2, 2 ** 31 - 1, -(2 ** 31), -(2 ** 31) + 1]);
  client.close();
  await client.over;
  await listener.close();
});

test("an invalid frame closes its connection with one log line, and other connections continue", async () => {
  const logger = collectLines();
  const world = createRealWorld({ logger });
  const listener = await echo(world);
  const bystander = await connect(world, listener.port);
  for (const bytes of [
    Buffer.from("GET / HTTP/1.1\r\n\r\n"),
    Buffer.from([0x16, 3, 1, 0, 5]),
    Buffer.from([0x80, 0, 0, 0]),
  ]) {
    const client = await connect(world, listener.port);
    client.sendRaw([bytes]);
    await client.over;
  }
  assert.strictEqual(logger.lines.length, 3);
  assert.match(logger.lines[0] ?? "", /HTTP/);
  assert.match(logger.lines[1] ?? "", /TLS/);
  assert.match(logger.lines[2] ?? "", /negative/);
  const response = await bystander.request(request(10, 1));
  assert.strictEqual(response.bytes.length, 14);
  response.release();
  bystander.close();
  await bystander.over;
  await listener.close();
});

test("a connection over max.connections.per.ip is closed, and closing another connection frees a slot", async () => {
  const logger = collectLines();
  const world = createRealWorld({ logger });
  const listener = await echo(world, {
    counts: new ConnectionCounts(),
    limits: { ...options.limits, connectionsPerAddressMax: 1 },
  });
  const first = await connect(world, listener.port);
  (await first.request(request(1, 1))).release();
  const second = await connect(world, listener.port);
  await second.over;
  assert.match(logger.lines.join("\n"), /max\.connections\.per\.ip/);
  first.close();
  await first.over;
  const third = await connect(world, listener.port);
  (await third.request(request(1, 1))).release();
  third.close();
  await third.over;
  await listener.close();
});

/** Resolves when the connection is admitted; a waiting one gets no response. */
async function served(client: FrameClient): Promise<void> {
  (await client.request(request(1, 1))).release();
}

test("connections over max.connections wait in arrival order until another connection closes", async () => {
  const world = createRealWorld({ logger: collectLines() });
  const counts = new ConnectionCounts();
  const listener = await echo(world, { counts, limits: { ...options.limits, connectionsMax: 1 } });
  const clients = [];
  const responded: number[] = [];
  for (let index = 0; index < 3; index++) {
    const client = await connect(world, listener.port);
    const response = served(client).then(() => responded.push(index));
    clients.push({ client, response: response });
    if (index === 0) await response;
  }
  for (const { client, response } of clients) {
    await response;
    assert.strictEqual(listener.connectionCount, 1);
    client.close();
    await client.over;
  }
  assert.deepStrictEqual(responded, [0, 1, 2]);
  await until(() => counts.total === 0);
  await listener.close();
});

test("a connection is closed if the queue for max.connections is full, and queued connections close with the listener", async () => {
  const logger = collectLines();
  const world = createRealWorld({ logger });
  const listener = await echo(world, {
    counts: new ConnectionCounts(),
    limits: { ...options.limits, connectionsMax: 0 },
  });
  const waiting = await Promise.all(Array.from({ length: connectionBacklogMax }, () => connect(world, listener.port)));
  await until(() => logger.lines.length === connectionBacklogMax);
  const refused = await connect(world, listener.port);
  await refused.over;
  assert.match(logger.lines.at(-1) ?? "", /^Closed connection from .*max\.connections/);
  await listener.close();
  await Promise.all(waiting.map((client) => client.over));
});

test("listeners share max.connections, and an inter-broker connection evicts the longest idle connection of another listener", async () => {
  const world = createRealWorld({ logger: collectLines() });
  const shared = { counts: new ConnectionCounts(), limits: { ...options.limits, connectionsMax: 2 } };
  const clients = await echo(world, shared);
  const brokers = await echo(world, { ...shared, isBetweenBrokers: true });
  const [idlest, busier, waits] = [
    await connect(world, clients.port),
    await connect(world, clients.port),
    await connect(world, clients.port),
  ];
  await served(idlest);
  const { clock } = world;
  for (const sinceMs = clock.monotonicMs(); clock.monotonicMs() === sinceMs;) await nextTurn();
  await served(busier);
  const response = served(waits);
  const between = await connect(world, brokers.port);
  await served(between);
  await idlest.over;
  assert.strictEqual(clients.connectionCount, 1);
  between.close();
  await response;
  assert.strictEqual(clients.connectionCount, 2);

  // Both lower and higher limits take effect at once.
  clients.setLimits({ ...options.limits, connectionsMax: 1 });
  await busier.over;
  const another = await connect(world, clients.port);
  const later = served(another);
  clients.setLimits({ ...options.limits, connectionsMax: 2 });
  await later;
  for (const client of [waits, another]) {
    client.close();
    await client.over;
  }
  await clients.close();
  await brokers.close();
});

test("lowering max.connections closes only the connections above the new limit", async () => {
  const logger = collectLines();
  const world = createRealWorld({ logger });
  const limits = { ...options.limits, connectionsMax: 4 };
  const shared = { counts: new ConnectionCounts(), limits };
  const [first, second] = [await echo(world, shared), await echo(world, shared)];
  const clients = await Promise.all(Array.from({ length: 4 }, () => connect(world, second.port)));
  await Promise.all(clients.map(served));
  const waiting = await Promise.all(Array.from({ length: 3 }, () => connect(world, second.port)));
  await until(() => logger.lines.length === 3);
  let closed = 0;
  for (const client of [...clients, ...waiting]) void client.over.then(() => closed++);
  for (const listener of [first, second]) listener.setLimits({ ...limits, connectionsMax: 3 });
  await until(() => closed > 0);
  const left = await Promise.allSettled(clients.map(served));
  assert.strictEqual(left.filter(({ status }) => status === "fulfilled").length, 3);
  for (const client of [...clients, ...waiting]) client.close();
  await first.close();
  await second.close();
});

test("an idle connection is closed after connections.max.idle.ms", async () => {
  const world = createRealWorld({ logger: collectLines() });
  const listener = await echo(world, { idleMsMax: 20 });
  const client = await connect(world, listener.port);
  (await client.request(request(1, 1))).release();
  await client.over;
  assert.strictEqual(listener.connectionCount, 0);
  await listener.close();
});

test("a connection that closes in the middle of a frame does not write into a reused buffer", async () => {
  const world = createRealWorld({ logger: collectLines() });
  const connected = Promise.withResolvers<FrameConnection>();
  const listener = await openFrameListener(world, options, (connection) => {
    connected.resolve(connection);
    return { busy: false, growing: () => undefined, frame: (frame) => frame.release(), drained() {}, closed() {} };
  });
  const closed = Promise.withResolvers<void>();
  const slow = world.network.connect(
    { host: "127.0.0.1", port: listener.port },
    {
      opened(opened) {
        opened.pause();
        opened.write([...frameOf(Buffer.alloc(100_000)).slice(0, 1), Buffer.alloc(1000)]);
      },
      buffer: () => Buffer.alloc(65_536),
      received() {},
      closed: () => closed.resolve(),
    },
  );
  const connection = await connected.promise;
  // The ended connection stays open because the client does not read this response.
  connection.send([Buffer.alloc(30 << 20)]);
  await until(() => pool.outstanding === 1);
  connection.end();
  const other = pool.take(100_000);
  const written = Promise.withResolvers<void>();
  slow.write([Buffer.alloc(50_000, 0x42)], () => written.resolve());
  await written.promise;
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  assert.ok(other.bytes.every((byte) => byte === 0xdb));
  other.release();
  slow.resume();
  await closed.promise;
  await until(() => pool.outstanding === 0);
  await listener.close();
});

const idleMsMax = 60_000;
const responseBytes = 20 << 20;

/**
 * A simulated listener that sends a large response on each connection, and a client that does not read it on its own.
 */
async function slowReading(simulation: Simulation) {
  const server = simulation.world("server");
  const handler = {
    busy: true,
    growing: () => undefined,
    frame: (frame: SharedBuffer) => frame.release(),
    drained() {},
    closed() {},
  };
  const listener = await openFrameListener(server, { ...options, host: "server", idleMsMax }, (connection) => {
    connection.send([Buffer.alloc(responseBytes)]);
    return handler;
  });
  const opened = Promise.withResolvers<Connection>();
  const reader = { bytes: 0, sentFrames: 0 };
  simulation.world("client").network.connect(
    { host: "server", port: listener.port },
    {
      opened(connection) {
        connection.pause();
        opened.resolve(connection);
      },
      buffer: () => Buffer.alloc(65_536),
      received(length) {
        reader.bytes += length;
      },
      closed() {},
    },
  );
  return { listener, reader, connection: await opened.promise };
}

function sleep(simulation: Simulation, delayMs: number): Promise<void> {
  return new Promise((resolve) => void simulation.world("server").clock.setTimer(delayMs, resolve));
}

test("the idle timeout closes a client that sends but never reads, and spares a client that reads slowly", async () => {
  const simulation = createSimulation({ seed: 1 });
  const whole = async () => {
    const standing = await slowReading(simulation);
    const frame = Buffer.concat(frameOf(Buffer.alloc(10)));
    for (let sent = 0; sent < 15; sent++) {
      standing.connection.write([frame]);
      await sleep(simulation, 5000);
    }
    assert.strictEqual(standing.listener.connectionCount, 0);

    const slow = await slowReading(simulation);
    while (slow.reader.bytes < responseBytes) {
      assert.strictEqual(slow.listener.connectionCount, 1);
      slow.connection.resume();
      await sleep(simulation, 1);
      slow.connection.pause();
      await sleep(simulation, idleMsMax * 0.7);
    }
    await slow.listener.close();
    await standing.listener.close();
    slow.listener.destroyConnections();
  };
  await simulation.settle(whole(), { eventsMax: 1_000_000 });
  assert.ok(simulation.nowMs > 3 * idleMsMax);
});

test("a connection is closed as stalled when two consecutive checks find that the client has read nothing", async () => {
  const simulation = createSimulation({ seed: 1 });
  const whole = async () => {
    const first = await slowReading(simulation);
    await sleep(simulation, 1000);
    assert.strictEqual(first.listener.closeStalled(500, 1), 0);
    await sleep(simulation, 400);
    assert.strictEqual(first.listener.closeStalled(500, 1), 0);
    await sleep(simulation, 200);
    assert.ok(first.listener.closeStalled(500, 1) > responseBytes / 2);
    assert.strictEqual(first.listener.connectionCount, 0);
    assert.strictEqual(first.listener.closeStalled(500, 1), 0);
    await first.listener.close();
  };
  await simulation.settle(whole(), { eventsMax: 1_000_000 });
});

function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await nextTurn();
}
