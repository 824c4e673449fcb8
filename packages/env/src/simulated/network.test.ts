/** Simulated hosts satisfy the invariants of the network interface, and every fault occurs. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Connection, ConnectionOwner, Listener } from "../network.ts";
import { createSimulation, type Simulation } from "./index.ts";

const eventsMax = 200_000;

class Recorder implements ConnectionOwner {
  readonly events: string[] = [];
  readonly chunks: Buffer[] = [];
  connection: Connection | undefined;
  error: Error | undefined;
  bufferBytes = 65_536;
  onReceived: (connection: Connection) => void = () => {};
  onOpened: (connection: Connection) => void = () => {};
  #buffer = Buffer.alloc(0);

  get bytes(): Buffer {
    return Buffer.concat(this.chunks);
  }

  get code(): unknown {
    return this.error !== undefined && "code" in this.error ? this.error.code : undefined;
  }

  get open(): Connection {
    assert(this.connection !== undefined);
    return this.connection;
  }

  opened(connection: Connection): void {
    this.connection = connection;
    this.#onEvent("opened");
    this.onOpened(connection);
  }

  buffer(): Buffer {
    this.#buffer = Buffer.alloc(this.bufferBytes);
    return this.#buffer;
  }

  received(length: number): void {
    this.chunks.push(this.#buffer.subarray(0, length));
    this.#onEvent("received");
    this.onReceived(this.open);
  }

  drained(): void {
    this.#onEvent("drained");
  }

  closed(error: Error | undefined): void {
    this.error = error;
    this.#onEvent("closed");
  }

  #onEvent(what: string): void {
    assert(this.events.at(-1) !== "closed", "nothing is heard after closed");
    if (this.events.at(-1) !== what) this.events.push(what);
  }
}

interface Pair {
  readonly simulation: Simulation;
  readonly listener: Listener;
  readonly server: Recorder;
  readonly client: Recorder;
  readonly connection: Connection;
  run(options?: { forMs?: number }): Promise<unknown>;
}

/** Creates the hosts `server`, which listens on port 9092, and `client`, which connects to it. */
async function connected(options: { seed?: number; server?: Recorder; client?: Recorder } = {}): Promise<Pair> {
  const simulation = createSimulation({ seed: options.seed ?? 1 });
  const [server, client] = [options.server ?? new Recorder(), options.client ?? new Recorder()];
  const listener = await simulation.world("server").network.listen({ host: "0.0.0.0", port: 9092 }, () => server);
  const connection = simulation.world("client").network.connect({ host: "server", port: 9092 }, client);
  const run = (runOptions?: { forMs?: number }): Promise<unknown> => simulation.run({ eventsMax, ...runOptions });
  return { simulation, listener, server, client, connection, run };
}

test("a simulated connection delivers all bytes in order for any buffer size, window and fragmentation", async () => {
  const sizes = fc.array(fc.integer({ min: 0, max: 20_000 }), { maxLength: 6 });
  const shape = fc.record({
    seed: fc.nat(),
    bufferBytes: fc.integer({ min: 50, max: 10_000 }),
    windowBytes: fc.integer({ min: 500, max: 100_000 }),
    splitProbability: fc.constantFrom(0, 0.5, 1),
    delayProbability: fc.constantFrom(0, 0.3),
  });
  await fc.assert(
    fc.property(sizes, shape, async (partSizes, { seed, bufferBytes, ...conditions }) => {
      const { simulation, server, client, connection, run } = await connected({ seed });
      Object.assign(simulation.network.conditions, conditions);
      server.bufferBytes = bufferBytes;
      const parts = partSizes.map((size, index) => Buffer.alloc(size, index + 1));
      let outcome: unknown = "not done";
      connection.write(parts, (error) => {
        outcome = error;
      });
      await run();
      assert.equal(outcome, undefined);
      assert.equal(connection.queuedBytes, 0);
      connection.end();
      await run();
      assert.ok(server.bytes.equals(Buffer.concat(parts)));
      assert.deepEqual([client.events.at(-1), server.events.at(-1)], ["closed", "closed"]);
      assert.deepEqual([client.error, server.error], [undefined, undefined]);
    }),
    { numRuns: 50 },
  );
});

test("a simulated connection emits opened first and closed last and once, never synchronously", async () => {
  const { server, client, connection, run } = await connected();
  connection.write([Buffer.from("question")], () => client.events.push("sent"));
  assert.deepEqual(client.events, []);
  await run();
  assert.equal(server.open.remotePort, connection.localPort);
  assert.equal(server.open.remoteAddress, connection.localAddress);
  assert.equal(server.open.localPort, 9092);
  assert.equal(connection.remoteAddress, server.open.localAddress);
  assert.deepEqual([connection.id, server.open.id], [1, 1]);
  connection.destroy(new Error("own choice"));
  connection.destroy();
  assert.equal(client.events.includes("closed"), false);
  await run();
  assert.deepEqual(client.events, ["opened", "sent", "drained", "closed"]);
  assert.deepEqual(server.events, ["opened", "received", "closed"]);
  assert.deepEqual([client.error?.message, server.error], ["own choice", undefined]);
});

test("simulated hosts are reachable by name and address, and loopback listeners only from their own host", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { network } = simulation.world("one");
  const other = simulation.world("two").network;
  await network.listen({ host: "127.0.0.1", port: 1000 }, () => new Recorder());
  const any = await network.listen({ host: "one", port: 0 }, () => new Recorder());
  const outcome = async (from: typeof network, host: string, port: number): Promise<unknown> => {
    const owner = new Recorder();
    from.connect({ host, port }, owner);
    await simulation.run({ eventsMax });
    return owner.code ?? owner.events.join();
  };
  for (const host of ["one", "10.0.0.1", "127.0.0.1", "localhost"]) {
    assert.equal(await outcome(network, host, any.port), "opened");
    assert.equal(await outcome(network, host, 1000), "opened");
  }
  assert.equal(await outcome(other, "10.0.0.1", any.port), "opened");
  assert.equal(await outcome(other, "one", 1000), "ECONNREFUSED");
  assert.equal(await outcome(other, "localhost", any.port), "ECONNREFUSED");
  assert.equal(await outcome(other, "nobody", 1000), "ENOTFOUND");
  await assert.rejects(
    other.listen({ host: "one", port: 1 }, () => new Recorder()),
    { code: "EADDRNOTAVAIL" },
  );
  await assert.rejects(
    network.listen({ host: "", port: 1000 }, () => new Recorder()),
    { code: "EADDRINUSE" },
  );
});

test("a closed simulated listener refuses connections, keeps accepted connections open and frees its port", async () => {
  const { simulation, listener, server, connection, run } = await connected();
  await run();
  await listener.close();
  const late = new Recorder();
  simulation.world("client").network.connect({ host: "server", port: 9092 }, late);
  connection.write([Buffer.from("still here")]);
  await run();
  assert.equal(late.code, "ECONNREFUSED");
  assert.deepEqual(late.events, ["closed"]);
  assert.equal(server.bytes.toString(), "still here");
  await simulation.world("server").network.listen({ host: "", port: 9092 }, () => new Recorder());
});

test("a simulated write waits while the peer does not read, and destroy fails pending writes before the closed event", async () => {
  const server = new Recorder();
  server.onOpened = (opened) => opened.pause();
  const { simulation, client, connection, run } = await connected({ server });
  const outcomes: string[] = [];
  for (let count = 0; count < 3; count++) {
    connection.write([Buffer.alloc(200_000)], (error) => {
      outcomes.push(`${error === undefined ? "sent" : "failed"}${client.events.includes("closed") ? " late" : ""}`);
    });
  }
  await run();
  assert.deepEqual(outcomes, ["sent"]);
  assert.equal(connection.queuedBytes, 600_000 - 262_144);
  assert.ok(simulation.faultCounts["network-backpressure"] > 0);
  connection.destroy();
  await run();
  assert.deepEqual(outcomes, ["sent", "failed", "failed"]);
  assert.equal(server.events.includes("received"), false);
  server.open.resume();
  await run();
  assert.deepEqual(server.events, ["opened", "received", "closed"]);
});

test("a simulated connection that is paused in its data callback delivers nothing until it resumes", async () => {
  const server = new Recorder();
  server.bufferBytes = 10;
  server.onReceived = (open) => {
    if (server.chunks.length === 5) open.pause();
  };
  const { connection, run } = await connected({ server });
  connection.write([Buffer.alloc(1000)]);
  await run();
  assert.equal(server.bytes.length, 50);
  server.open.resume();
  assert.equal(server.bytes.length, 50);
  await run();
  assert.equal(server.bytes.length, 1000);
});

test("destroying a simulated connection with unread data stops delivery, and the peer gets ECONNRESET", async () => {
  const server = new Recorder();
  server.bufferBytes = 10;
  server.onReceived = (open) => {
    if (server.chunks.length === 5) open.destroy();
  };
  const { client, connection, run } = await connected({ server });
  connection.write([Buffer.alloc(1000)]);
  await run();
  assert.equal(server.bytes.length, 50);
  assert.equal(server.events.at(-1), "closed");
  assert.equal(client.code, "ECONNRESET");
});

test("ending a simulated connection sends queued data first, also after the peer has half-closed", async () => {
  const server = new Recorder();
  server.onOpened = (open) => open.write([Buffer.alloc(1_000_000)]);
  const { client, connection, run } = await connected({ server });
  server.onReceived = (open) => {
    open.write([Buffer.from("!")]);
    open.end();
  };
  connection.write([Buffer.from("?")]);
  await run();
  assert.equal(client.bytes.length, 1_000_001);
  assert.deepEqual([client.events.at(-1), server.events.at(-1)], ["closed", "closed"]);
  assert.deepEqual([client.error, server.error], [undefined, undefined]);
  let outcome: Error | undefined;
  connection.write([Buffer.from("late")], (error) => {
    outcome = error;
  });
  assert.equal(outcome, undefined);
  await run();
  assert.ok(Error.isError(outcome));
});

test("a dropped simulated connection delivers earlier data, stalls, and then fails at both ends", async () => {
  const { simulation, server, client, connection, run } = await connected();
  await run();
  connection.write([Buffer.from("before")]);
  await run();
  simulation.network.conditions.dropProbability = 1;
  connection.write([Buffer.from("lost")]);
  await run({ forMs: 100 });
  simulation.network.conditions.dropProbability = 0;
  connection.write([Buffer.from("after")]);
  await run({ forMs: 90 });
  assert.deepEqual([client.events.at(-1), server.events.at(-1)], ["drained", "received"]);
  await run();
  assert.equal(server.bytes.toString(), "before");
  assert.deepEqual([client.code, server.code], ["ETIMEDOUT", "ECONNRESET"]);
  assert.equal(simulation.faultCounts["network-drop"], 1);
});

test("the simulated network refuses connections once or with a probability", async () => {
  const { simulation, client, run } = await connected();
  simulation.network.refuseNext("server");
  await run();
  assert.equal(client.code, "ECONNREFUSED");
  simulation.network.conditions.refuseProbability = 0.5;
  const owners = Array.from({ length: 40 }, () => new Recorder());
  for (const owner of owners) simulation.world("client").network.connect({ host: "server", port: 9092 }, owner);
  await run();
  const refused = owners.filter((owner) => owner.code === "ECONNREFUSED").length;
  assert.ok(refused > 5 && refused < 35);
  assert.equal(simulation.faultCounts["network-refuse"], refused + 1);
});

test("simulated delays reorder data across connections, but not within a connection", async () => {
  const simulation = createSimulation({ seed: 5 });
  const arrivals: string[] = [];
  await simulation.world("server").network.listen({ host: "", port: 1 }, () => {
    const owner = new Recorder();
    owner.onReceived = () => arrivals.push(owner.chunks.at(-1)?.toString() ?? "");
    return owner;
  });
  const connections = ["a", "b", "c"].map((name) => ({
    name,
    connection: simulation.world("client").network.connect({ host: "server", port: 1 }, new Recorder()),
  }));
  await simulation.run({ eventsMax });
  simulation.network.conditions.delayProbability = 0.3;
  for (let number = 0; number < 5; number++) {
    for (const { name, connection } of connections) connection.write([Buffer.from(`${name}${number}`)]);
  }
  await simulation.run({ eventsMax });
  const sent = [0, 1, 2, 3, 4].flatMap((number) => [`a${number}`, `b${number}`, `c${number}`]);
  assert.notDeepEqual(arrivals, sent);
  for (const name of ["a", "b", "c"]) {
    const own = arrivals.filter((text) => text.startsWith(name));
    assert.deepEqual(
      own,
      [0, 1, 2, 3, 4].map((number) => `${name}${number}`),
    );
  }
  assert.ok(simulation.faultCounts["network-delay"] > 0);
  assert.ok(simulation.faultCounts["network-reorder"] > 0);
});

test("data sent during a simulated network partition arrives if the partition heals in time", async () => {
  const { simulation, server, client, connection, run } = await connected();
  await run();
  simulation.network.partition("client", "server");
  connection.write([Buffer.from("one ")]);
  connection.write([Buffer.from("two")]);
  server.open.write([Buffer.from("back")]);
  await run({ forMs: 10_000 });
  assert.deepEqual([server.bytes.length, client.bytes.length], [0, 0]);
  simulation.network.heal("server", "client");
  await run();
  assert.deepEqual([server.bytes.toString(), client.bytes.toString()], ["one two", "back"]);
  assert.equal(simulation.faultCounts["network-partition"], 2);
});

test("a one-way simulated network partition leaves the other direction working", async () => {
  const { simulation, server, client, connection, run } = await connected();
  await run();
  simulation.network.partition("client", "server", { oneWay: true });
  connection.write([Buffer.from("held")]);
  server.open.write([Buffer.from("through")]);
  await run({ forMs: 1000 });
  assert.deepEqual([server.bytes.toString(), client.bytes.toString()], ["", "through"]);
});

test("a long simulated network partition times out the sender, and the peer notices later", async () => {
  const { simulation, server, client, connection, run } = await connected();
  await run();
  simulation.network.isolate("server");
  connection.write([Buffer.from("never")]);
  const attempt = new Recorder();
  simulation.world("client").network.connect({ host: "server", port: 9092 }, attempt);
  await run({ forMs: 60_000 });
  assert.deepEqual([client.code, attempt.code], ["ETIMEDOUT", "ETIMEDOUT"]);
  assert.deepEqual(server.events, ["opened"]);
  simulation.network.healAll();
  await run();
  assert.equal(server.code, "ECONNRESET");
  assert.equal(server.bytes.length, 0);
});

test("a simulated kill resets peers, and connections are refused until the next process listens", async () => {
  const { simulation, client, server, run } = await connected();
  await run();
  simulation.kill("server");
  await run();
  assert.equal(client.code, "ECONNRESET");
  assert.deepEqual(server.events, ["opened"]);
  const refused = new Recorder();
  simulation.world("client").network.connect({ host: "server", port: 9092 }, refused);
  await run();
  assert.equal(refused.code, "ECONNREFUSED");
  const world = simulation.restart("server");
  await world.network.listen({ host: "", port: 9092 }, () => new Recorder());
  const accepted = new Recorder();
  simulation.world("client").network.connect({ host: "server", port: 9092 }, accepted);
  await run();
  assert.deepEqual(accepted.events, ["opened"]);
});

test("after a simulated crash, peers notice nothing until they send to the restarted host", async () => {
  const { simulation, client, connection, run } = await connected();
  await run();
  simulation.crash("server");
  connection.write([Buffer.from("anybody?")]);
  await run({ forMs: 5000 });
  assert.deepEqual(client.events, ["opened", "drained"]);
  simulation.restart("server");
  await run();
  assert.equal(client.code, "ECONNRESET");
});

test("an observer of the simulated network sees data in flight, delayed and delivered, and does not change the trace", async () => {
  const hashes: string[] = [];
  const seen: string[] = [];
  for (const isObserved of [false, true]) {
    const { simulation, connection, run } = await connected();
    await run();
    if (isObserved) {
      simulation.network.observe({
        sent: ({ kind }, { from, to, toPort }) => seen.push(`${kind} ${from} → ${to}:${toPort}`),
        held: ({ kind }) => seen.push(`${kind} held`),
        over: ({ kind }) => seen.push(`${kind} over`),
      });
    }
    simulation.network.partition("client", "server");
    connection.write([Buffer.from("word")]);
    await run({ forMs: 1000 });
    simulation.network.healAll();
    await run();
    hashes.push(simulation.traceHash());
  }
  assert.deepEqual(seen, ["data client → server:9092", "data held", "data client → server:9092", "data over"]);
  assert.equal(hashes[0], hashes[1]);
});

test("a forgotten connection carries nothing, its sender fails after 15 minutes, and a new connection works", async () => {
  const { simulation, server, client, connection, run } = await connected();
  await run();
  simulation.network.forgetConnections("client");
  connection.write([Buffer.from("lost")]);
  await run({ forMs: 900_000 });
  assert.equal(client.error, undefined);
  await run();
  assert.equal(client.code, "ETIMEDOUT");
  assert.deepEqual(server.events, ["opened"]);

  simulation
    .world("client")
    .network.connect({ host: "server", port: 9092 }, new Recorder())
    .write([Buffer.from("new")]);
  await run();
  assert.equal(server.bytes.toString(), "new");
});

test("a forgotten connection hides the end of its peer, and connections with other hosts continue", async () => {
  const { simulation, server, client, connection, run } = await connected();
  await run();
  simulation.network.forgetConnections("server", "another");
  connection.write([Buffer.from("kept")]);
  await run();
  assert.equal(server.bytes.toString(), "kept");
  simulation.network.forgetConnections("server", "client");
  simulation.kill("server");
  await run();
  assert(!client.events.includes("closed"));
});
