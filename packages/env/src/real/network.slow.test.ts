/** The real network satisfies the invariants of the network interface, with both ways of reading. */
import assert from "node:assert";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { networkInterfaces } from "node:os";
import { test } from "node:test";
import * as fc from "fast-check";
import { silentLogger } from "../logger.ts";
import type { Connection, ConnectionOwner, Listener } from "../network.ts";
import { RealNetwork } from "./network.ts";
import { detachSocketHandle } from "./socket-handle.ts";

const host = "127.0.0.1";

/** Records all calls in order, and lets tests wait for them. */
class Recorder implements ConnectionOwner {
  readonly events: string[] = [];
  readonly chunks: Buffer[] = [];
  connection: Connection | undefined;
  error: Error | undefined;
  onReceived: (length: number) => void = () => {};
  onOpened: () => void = () => {};
  bufferBytes: () => number = () => 65536;
  #buffer: Buffer = Buffer.alloc(0);
  readonly #waiting: { condition: () => boolean; resolve: () => void }[] = [];

  get receivedBytes(): number {
    return this.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  }

  get text(): string {
    return Buffer.concat(this.chunks).toString("latin1");
  }

  opened(connection: Connection): void {
    this.connection = connection;
    this.#onEvent("opened");
    this.onOpened();
  }

  buffer(): Buffer {
    this.#buffer = Buffer.alloc(this.bufferBytes());
    return this.#buffer;
  }

  received(length: number): void {
    assert(length > 0 && length <= this.#buffer.length);
    this.chunks.push(Buffer.from(this.#buffer.subarray(0, length)));
    this.onReceived(length);
    this.#onEvent("received");
  }

  drained(): void {
    this.#onEvent("drained");
  }

  closed(error: Error | undefined): void {
    this.error = error;
    this.#onEvent("closed");
  }

  until(condition: () => boolean): Promise<void> {
    if (condition()) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push({ condition, resolve }));
  }

  untilReceived(what: string): Promise<void> {
    return this.until(() => this.events.includes(what));
  }

  #onEvent(what: string): void {
    if (this.events.at(-1) !== what) this.events.push(what);
    for (const waiter of this.#waiting) if (waiter.condition()) waiter.resolve();
  }

  get open(): Connection {
    assert(this.connection !== undefined);
    return this.connection;
  }
}

function errorCode(error: Error | undefined): unknown {
  return error !== undefined && "code" in error ? error.code : undefined;
}

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

async function accepting(network: RealNetwork): Promise<{ listener: Listener; server: Recorder }> {
  const server = new Recorder();
  const listener = await network.listen({ host, port: 0 }, () => server);
  return { listener, server };
}

for (const reading of ["fast", "copying"] as const) {
  const network = new RealNetwork({ logger: silentLogger, reading });
  const named = (name: string): string => `${name} (${reading} reads)`;

  test(named("a TCP connection delivers all bytes in order, for any sizes of read buffers and writes"), async () => {
    const sizes = fc.array(fc.integer({ min: 0, max: 70_000 }), { maxLength: 30, size: "max" });
    const buffers = fc.array(fc.integer({ min: 1, max: 40_000 }), { minLength: 1, maxLength: 8 });
    await fc.assert(
      fc.property(sizes, buffers, async (partSizes, bufferSizes) => {
        const { listener, server } = await accepting(network);
        let sent = 0;
        server.bufferBytes = () => bufferSizes[sent++ % bufferSizes.length] ?? 1;
        const parts = partSizes.map((size, index) => Buffer.alloc(size, index + 1));
        const client = new Recorder();
        const connection = network.connect({ host, port: listener.port }, client);
        connection.write(parts);
        connection.end();
        await Promise.all([server.untilReceived("closed"), client.untilReceived("closed")]);
        await listener.close();
        assert.ok(Buffer.concat(server.chunks).equals(Buffer.concat(parts)));
        assert.equal(server.error, undefined);
      }),
      { numRuns: 40 },
    );
  });

  test(named("a TCP connection emits opened first and closed last and once, and reports its addresses"), async () => {
    const { listener, server } = await accepting(network);
    const client = new Recorder();
    const connection = network.connect({ host, port: listener.port }, client);
    assert.deepEqual(client.events, []);
    await client.untilReceived("opened");
    connection.write([Buffer.from("question")]);
    await server.until(() => server.text === "question");
    assert.equal(server.open.remotePort, connection.localPort);
    assert.equal(server.open.localPort, listener.port);
    assert.equal(server.open.remoteAddress, host);
    assert.equal(connection.remotePort, listener.port);
    assert.notEqual(server.open.id, connection.id);
    connection.destroy();
    connection.destroy();
    await Promise.all([client.untilReceived("closed"), server.untilReceived("closed")]);
    assert.deepEqual(client.events, ["opened", "drained", "closed"]);
    assert.deepEqual(server.events, ["opened", "received", "closed"]);
    await listener.close();
  });

  test(named("a TCP write of more buffers than one system call accepts arrives complete"), async () => {
    const { listener, server } = await accepting(network);
    const connection = network.connect({ host, port: listener.port }, new Recorder());
    const parts = Array.from({ length: 5000 }, (_, index) => Buffer.from(`${index},`));
    const failed = await new Promise((resolve) => connection.write(parts, resolve));
    assert.equal(failed, undefined);
    connection.end();
    await server.untilReceived("closed");
    assert.equal(server.text, parts.join(""));
    await listener.close();
  });

  test(named("an empty TCP write calls its completion callback"), async () => {
    const { listener } = await accepting(network);
    const connection = network.connect({ host, port: listener.port }, new Recorder());
    assert.equal(await new Promise((resolve) => connection.write([], resolve)), undefined);
    assert.equal(await new Promise((resolve) => connection.write([Buffer.alloc(0)], resolve)), undefined);
    connection.destroy();
    await listener.close();
  });

  test(
    named("small TCP writes that overflow the socket buffer arrive in order, and complete once in order"),
    async () => {
      const { listener, server } = await accepting(network);
      server.onOpened = () => server.open.pause();
      const client = new Recorder();
      const connection = network.connect({ host, port: listener.port }, client);
      await client.untilReceived("opened");
      const count = 4000;
      const reported: number[] = [];
      const sent: Buffer[] = [];
      for (let index = 0; index < count; index++) {
        const bytes = Buffer.alloc(1 + ((index * 37) % 6000), index);
        sent.push(bytes);
        connection.write([bytes], (error) => {
          assert.equal(error, undefined);
          reported.push(index);
        });
        if (index % 100 === 0) await turn();
      }
      assert(reported.length < count, "the peer takes nothing, so not all can have left");
      server.open.resume();
      connection.end();
      await server.untilReceived("closed");
      await client.untilReceived("closed");
      assert.deepEqual(reported, [...sent.keys()]);
      assert.equal(connection.sentBytes, Buffer.concat(sent).length);
      assert.ok(Buffer.concat(server.chunks).equals(Buffer.concat(sent)));
      await listener.close();
    },
  );

  test(named("a TCP write just before destroy gets its callback before the closed event"), async () => {
    const { listener, server } = await accepting(network);
    const client = new Recorder();
    const connection = network.connect({ host, port: listener.port }, client);
    await client.untilReceived("opened");
    const events: string[] = [];
    // Called from an immediate, so that the socket is closed before the next steps.
    await turn();
    connection.write([Buffer.from("last words")], () => events.push(client.events.join()));
    connection.destroy();
    assert.deepEqual(events, []);
    await client.untilReceived("closed");
    assert.deepEqual(events, ["opened"]);
    await server.untilReceived("closed");
    await listener.close();
  });

  test(named("a reset by the peer closes a TCP connection with ECONNRESET"), async () => {
    const { listener, server } = await accepting(network);
    const peer = net.connect(listener.port, host);
    await server.untilReceived("opened");
    peer.resetAndDestroy();
    await server.untilReceived("closed");
    assert.equal(errorCode(server.error), "ECONNRESET");
    await listener.close();
  });

  test(named("a refused TCP connection emits closed with ECONNREFUSED, and never opened"), async () => {
    const { listener } = await accepting(network);
    await listener.close();
    const client = new Recorder();
    const connection = network.connect({ host, port: listener.port }, client);
    const failed = new Promise<Error | undefined>((resolve) => connection.write([Buffer.from("x")], resolve));
    await client.untilReceived("closed");
    assert.deepEqual(client.events, ["closed"]);
    assert.equal(errorCode(client.error), "ECONNREFUSED");
    assert.ok((await failed) instanceof Error);
  });

  test(named("destroying a TCP connection fails each pending write before the closed event"), async () => {
    const { listener, server } = await accepting(network);
    const peer = net.connect({ port: listener.port, host, onread: { buffer: Buffer.alloc(1), callback: () => false } });
    peer.on("error", () => {});
    await server.untilReceived("opened");
    const outcomes: string[] = [];
    for (let count = 0; count < 4; count++) {
      server.open.write([Buffer.alloc(4 << 20), Buffer.alloc(4 << 20)], (error) => {
        outcomes.push(`${error === undefined ? "sent" : "failed"}${server.events.includes("closed") ? " late" : ""}`);
      });
    }
    await turn();
    assert.ok(server.open.queuedBytes > 8 << 20);
    server.open.destroy();
    await server.untilReceived("closed");
    assert.deepEqual(outcomes, ["failed", "failed", "failed", "failed"]);
    peer.destroy();
    await listener.close();
  });

  test(named("a TCP connection that is destroyed in its data callback emits only closed"), async () => {
    const { listener, server } = await accepting(network);
    server.bufferBytes = () => 10;
    server.onReceived = () => {
      if (server.receivedBytes > 100) server.open.destroy(new Error("enough"));
    };
    const client = new Recorder();
    network.connect({ host, port: listener.port }, client).write([Buffer.alloc(100_000)]);
    await server.untilReceived("closed");
    assert.ok(server.receivedBytes <= 110);
    assert.equal(server.error?.message, "enough");
    await client.untilReceived("closed");
    await listener.close();
  });

  test(named("a TCP connection that is paused in its data callback delivers no data until it resumes"), async () => {
    const { listener, server } = await accepting(network);
    server.bufferBytes = () => 10;
    let pausedAt = 0;
    server.onReceived = () => {
      assert.ok(pausedAt === 0 || server.receivedBytes > pausedAt);
      if (pausedAt > 0 || server.receivedBytes < 50) return;
      pausedAt = server.receivedBytes;
      server.open.pause();
    };
    const client = new Recorder();
    const connection = network.connect({ host, port: listener.port }, client);
    connection.write([Buffer.alloc(10_000)]);
    await client.untilReceived("drained");
    for (let count = 0; count < 20; count++) await turn();
    assert.equal(server.receivedBytes, pausedAt);
    connection.end();
    server.open.resume();
    await server.untilReceived("closed");
    assert.equal(server.receivedBytes, 10_000);
    await listener.close();
  });

  test(named("a TCP connection that is paused when it opens delivers no data until it resumes"), async () => {
    const { listener, server } = await accepting(network);
    server.onOpened = () => server.open.pause();
    const client = new Recorder();
    network.connect({ host, port: listener.port }, client).write([Buffer.from("early")]);
    await client.untilReceived("drained");
    for (let count = 0; count < 20; count++) await turn();
    assert.equal(server.text, "");
    server.open.resume();
    await server.until(() => server.text === "early");
    server.open.destroy();
    await listener.close();
  });

  test(named("a peer that has half-closed its TCP connection still gets the response"), async () => {
    const { listener, server } = await accepting(network);
    const response = Buffer.alloc(3 << 20, 7);
    server.onReceived = () => server.open.write([response]);
    const peer = net.connect({ port: listener.port, host, allowHalfOpen: true });
    peer.end("q");
    let bytes = 0;
    for await (const chunk of peer) bytes += chunk.length;
    assert.equal(bytes, response.length);
    await server.untilReceived("closed");
    assert.equal(server.error, undefined);
    await listener.close();
  });

  test(named("ending a TCP connection sends the queued data first"), async () => {
    const { listener, server } = await accepting(network);
    const client = new Recorder();
    network.connect({ host, port: listener.port }, client);
    await server.untilReceived("opened");
    server.open.write([Buffer.alloc(3 << 20), Buffer.alloc(3 << 20)]);
    server.open.end();
    await Promise.all([client.untilReceived("closed"), server.untilReceived("closed")]);
    assert.equal(client.receivedBytes, 6 << 20);
    await listener.close();
  });

  test(named("a write to an ended TCP connection fails"), async () => {
    const { listener } = await accepting(network);
    const client = new Recorder();
    const connection = network.connect({ host, port: listener.port }, client);
    await client.untilReceived("opened");
    connection.end();
    assert.ok((await new Promise((resolve) => connection.write([Buffer.from("late")], resolve))) instanceof Error);
    await client.untilReceived("closed");
    assert.ok((await new Promise((resolve) => connection.write([Buffer.from("later")], resolve))) instanceof Error);
    await listener.close();
  });

  test(named("a closed TCP listener frees its port, and its accepted connections stay open"), async () => {
    const { listener, server } = await accepting(network);
    const client = new Recorder();
    network.connect({ host, port: listener.port }, client);
    await Promise.all([client.untilReceived("opened"), server.untilReceived("opened")]);
    await listener.close();
    await listener.close();
    const again = await network.listen({ host, port: listener.port }, () => new Recorder());
    await again.close();
    server.open.write([Buffer.from("still here")]);
    await client.until(() => client.text === "still here");
    client.open.destroy();
    await server.untilReceived("closed");
  });

  test(named("listening on a port that is in use fails with EADDRINUSE"), async () => {
    const { listener } = await accepting(network);
    const { port } = listener;
    await assert.rejects(
      network.listen({ host, port }, () => new Recorder()),
      { code: "EADDRINUSE" },
    );
    await listener.close();
  });

  test(named("closed TCP connections and listeners leave no open handle"), async () => {
    const servers: Recorder[] = [];
    const listener = await network.listen({ host, port: 0 }, () => {
      servers.push(new Recorder());
      return servers.at(-1) ?? new Recorder();
    });
    const clients = Array.from({ length: 50 }, () => new Recorder());
    for (const client of clients) {
      const connection = network.connect({ host, port: listener.port }, client);
      await client.untilReceived("opened");
      connection.end();
    }
    await Promise.all(clients.map((client) => client.untilReceived("closed")));
    await Promise.all(servers.map((server) => server.untilReceived("closed")));
    await listener.close();
    await turn(); // The listener's own handle is closed at the end of a turn.
    const sockets = process.getActiveResourcesInfo().filter((name) => name.startsWith("TCP"));
    assert.deepEqual(sockets, []);
  });
}

test("an exception in a connection's received callback does not block later deferred callbacks", () => {
  const script = `
    import net from "node:net";
    import { silentLogger } from ${JSON.stringify(new URL("../logger.ts", import.meta.url).href)};
    import { realClock } from ${JSON.stringify(new URL("clock.ts", import.meta.url).href)};
    import { RealNetwork } from ${JSON.stringify(new URL("network.ts", import.meta.url).href)};
    process.on("uncaughtException", ({ message }) =>
      setImmediate(() => realClock.defer(() => {
        console.log("deferred after " + message);
        process.exit();
      })));
    const owner = {
      buffer: () => Buffer.alloc(16),
      received() {
        throw new Error("a mistake");
      },
      closed() {},
    };
    const { host, port } = await new RealNetwork({ logger: silentLogger, reading: "fast" })
      .listen({ host: "127.0.0.1", port: 0 }, () => owner);
    net.connect(port, host).on("error", () => {}).write("hello");`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", script], {
    encoding: "utf8",
    timeout: 30_000,
  });
  assert.equal(stdout, "deferred after a mistake\n", stderr);
});

test("the running Node version supports reading accepted sockets into a shared buffer", async () => {
  const server = net.createServer({ pauseOnConnect: true });
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  const address = server.address();
  assert(address !== null && typeof address === "object");
  const peer = net.connect(address.port, host);
  const handle = await new Promise<object | undefined>((resolve) =>
    server.on("connection", (socket) => resolve(detachSocketHandle(socket))),
  );
  assert(handle !== undefined && "close" in handle && typeof handle.close === "function");
  // The server no longer counts the socket whose handle was taken.
  assert.equal(await new Promise((resolve) => server.getConnections((_, count) => resolve(count))), 0);
  handle.close();
  peer.destroy();
  await new Promise((resolve) => server.close(resolve));
});

test("detachSocketHandle leaves a socket with an unknown handle type unchanged", () => {
  const socket = new net.Socket();
  assert.equal(detachSocketHandle(socket), undefined);
  assert.equal(socket.destroyed, false);
  socket.destroy();
});

test("a wildcard listener accepts IPv4 and IPv6, and a dual-stack host name resolves to IPv4", async (context) => {
  const network = new RealNetwork({ logger: silentLogger });
  assert.strictEqual(await network.addressOf("localhost"), "127.0.0.1");
  await assert.rejects(network.addressOf("nohost.invalid"), { syscall: "getaddrinfo", hostname: "nohost.invalid" });
  const listener = await network.listen({ host: "0.0.0.0", port: 0 }, () => new Recorder());
  context.after(() => listener.close());
  const hasIpV6 = Object.values(networkInterfaces()).some((addresses) =>
    addresses?.some(({ address }) => address === "::1"),
  );
  for (const address of hasIpV6 ? ["127.0.0.1", "::1"] : ["127.0.0.1"]) {
    const client = net.connect(listener.port, address);
    await once(client, "connect");
    client.destroy();
  }
});
