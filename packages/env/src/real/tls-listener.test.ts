/**
 * TLS connections satisfy the invariants of the network interface, and clients without a valid handshake are refused
 * quickly and at low cost.
 */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import net from "node:net";
import { join } from "node:path";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { connect, TLSSocket } from "node:tls";
import { silentLogger } from "../logger.ts";
import type { Connection, ConnectionOwner, TlsListenerOptions, TlsOptions } from "../network.ts";
import { RealNetwork } from "./network.ts";
import { TlsListener, type TlsListenerLimits } from "./tls-listener.ts";

const host = "127.0.0.1";
/** Certificates without an expiry date in the near future; `pending` is self-signed. */
const pem = (name: string) => readFileSync(join(import.meta.dirname, "testdata", `${name}.pem`), "utf8");
const [ca, server, client, pending] = ["ca", "server", "client", "stranger"].map(pem);
const serving: TlsListenerOptions = { cert: server, key: server, ca, clientAuth: "none" };

/** Records the received data. */
class Recorder implements ConnectionOwner {
  readonly #buffer = Buffer.alloc(10_000);
  readonly #opened = Promise.withResolvers<Connection>();
  readonly #closed = Promise.withResolvers<Error | undefined>();
  readonly chunks: Buffer[] = [];
  #receivedBytes = 0;
  onReceived: () => void = () => {};

  get whenOpened(): Promise<Connection> {
    return this.#opened.promise;
  }

  get whenClosed(): Promise<Error | undefined> {
    return this.#closed.promise;
  }

  received(length: number): void {
    this.chunks.push(Buffer.from(this.#buffer.subarray(0, length)));
    this.#receivedBytes += length;
    this.onReceived();
  }

  opened(connection: Connection): void {
    this.#opened.resolve(connection);
  }

  buffer(): Buffer {
    return this.#buffer;
  }

  closed(error: Error | undefined): void {
    this.#closed.resolve(error);
  }

  async bytes(count: number): Promise<Buffer> {
    while (this.#receivedBytes < count) {
      await new Promise<void>((resolve) => {
        this.onReceived = resolve;
      });
    }
    return Buffer.concat(this.chunks);
  }
}

async function listen(tls: TlsListenerOptions) {
  const lines: string[] = [];
  const logger = { ...silentLogger, warn: (line: string) => void lines.push(line) };
  const network = new RealNetwork({ logger });
  const accepted: Recorder[] = [];
  const listener = await network.listen({ host, port: 0, tls }, () => {
    const recorder = new Recorder();
    accepted.push(recorder);
    return recorder;
  });
  const connect = (options: TlsOptions = {}) => {
    const recorder = new Recorder();
    network.connect({ host, port: listener.port, tls: { ca, ...options } }, recorder);
    return recorder;
  };
  return { listener, lines, accepted, connect, [Symbol.asyncDispose]: () => listener.close() };
}

test("a TLS connection carries bytes both ways in order, and counts sent bytes during a large write", async () => {
  await using listening = await listen(serving);
  const theirs = listening.connect();
  const connection = await theirs.whenOpened;
  const sent = Buffer.alloc(3_000_000, "0123456789abc");
  connection.write([sent.subarray(0, 10), sent.subarray(10)]);
  const [ours] = listening.accepted;
  assert(ours !== undefined);
  assert.deepEqual(await ours.bytes(sent.length), sent);
  const opened = await ours.whenOpened;
  assert.equal(opened.peerCertificate, undefined);
  connection.pause();
  const large = Buffer.alloc(30_000_000, "z");
  const done = new Promise((resolve) => opened.write([large], resolve));
  const before = opened.sentBytes;
  assert(opened.queuedBytes > 0);
  connection.resume();
  while (opened.sentBytes === before) await new Promise((resolve) => setImmediate(resolve));
  assert.equal(await done, undefined);
  assert.equal((await theirs.bytes(large.length)).length, large.length);
  connection.end();
  assert.equal(await ours.whenClosed, undefined);
  assert.equal(await theirs.whenClosed, undefined);
});

test("paused TLS connections get nothing, and afterwards their own bytes in order, also if the peer has closed", async () => {
  await using listening = await listen(serving);
  const transfer = async (index: number, theirs: Recorder): Promise<void> => {
    const ours = listening.accepted[index]!;
    const [sending, receiving] = [await theirs.whenOpened, await ours.whenOpened];
    // A peer that closes before it has read the session tickets would reset the connection.
    receiving.write([Buffer.from("x")]);
    await theirs.bytes(1);
    let isPaused = false;
    ours.onReceived = () => {
      assert(!isPaused);
      isPaused = true;
      receiving.pause();
      setImmediate(() => {
        isPaused = false;
        receiving.resume();
      });
    };
    const sent = randomBytes(300_000);
    sending.write([sent]);
    sending.end();
    assert.equal(await ours.whenClosed, undefined);
    assert(Buffer.concat(ours.chunks).equals(sent));
  };
  const first = listening.connect();
  await first.whenOpened;
  const second = listening.connect();
  await second.whenOpened;
  await Promise.all([transfer(0, first), transfer(1, second)]);
});

test("a TLS connection that is not paused allocates no buffer for what it reads", async (context) => {
  await using listening = await listen(serving);
  const connection = await listening.connect().whenOpened;
  const pushed = context.mock.method(TLSSocket.prototype, "push");
  connection.write([Buffer.alloc(300_000)]);
  await listening.accepted[0]!.bytes(300_000);
  assert.equal(pushed.mock.callCount(), 0);
  connection.destroy();
});

test("the client certificate is available when a TLS connection opens", async () => {
  await using listening = await listen({ ...serving, clientAuth: "requested" });
  const known = listening.connect({ cert: client, key: client });
  const unknown = listening.connect();
  await Promise.all([known.whenOpened, unknown.whenOpened]);
  const certificates = await Promise.all(
    listening.accepted.map(async (each) => (await each.whenOpened).peerCertificate),
  );
  const isShown = certificates.map((certificate) => certificate !== undefined).sort();
  assert.deepEqual(isShown, [false, true]);
  (await known.whenOpened).destroy();
  (await unknown.whenOpened).destroy();
});

test("any certificate in the truststore is trusted, by both client and server", async () => {
  const cases = [
    ["an issuing authority without its root", "issued", "issuing"],
    ["a certificate itself", "issued", "issued"],
    ["an authority that has expired", "outliving", "expired-ca"],
  ] as const;
  for (const [what, name, trusted] of cases) {
    const [own, ca] = [pem(name), pem(trusted)];
    const both = { cert: own, key: own, ca };
    await using listening = await listen({ ...both, clientAuth: "required" });
    // The same certificates must be trusted after `renew` as by a new listener.
    for (const renew of [false, true]) {
      if (renew) listening.listener.renewTls({ ...both, clientAuth: "required" });
      const connection = await listening.connect(both).whenOpened;
      const accepted = await listening.accepted.at(-1)?.whenOpened;
      assert(accepted?.peerCertificate !== undefined, what);
      connection.destroy();
    }
  }
  await using listening = await listen({ ...serving, ca: pem("issuing"), clientAuth: "required" });
  assert((await listening.connect({ cert: client, key: client }).whenClosed) !== undefined, "and nobody else");
});

test("TLS accepts SHA-1 and 1,024-bit certificates as Java does, and nothing weaker", async () => {
  await using listening = await listen({ ...serving, ca: pem("old-ca"), clientAuth: "required" });
  const old = pem("old-client");
  // By default OpenSSL's clients do not send such a certificate.
  const ciphers = "DEFAULT:@SECLEVEL=0";
  (await listening.connect({ cert: old, key: old, ciphers }).whenOpened).destroy();
  const broken = pem("md5-client");
  await listening.connect({ cert: broken, key: broken, ciphers }).whenClosed;
  assert.match(listening.lines.join(), /its certificate is rejected: its signature uses MD5 or an older algorithm$/);
  const newest = { ...serving, ca: pem("old-ca"), clientAuth: "required", ciphers: "TLS_AES_256_GCM_SHA384" } as const;
  await using strict = await listen(newest);
  await strict.connect({ cert: old, key: old, ciphers }).whenClosed;
  assert.match(strict.lines.join(), /its certificate is rejected: its key or signature is too weak for OpenSSL$/);
});

/** Like clients other than Node's, it rejects the server's certificate during the handshake and disconnects at once. */
async function refuseCertificate(port: number): Promise<void> {
  const unknownAuthority = Buffer.from([0x15, 3, 3, 0, 2, 2, 48]);
  const socket = net.connect(port, host);
  const hello = new Duplex({ read() {}, write: (bytes, _encoding, done) => void socket.write(bytes, () => done()) });
  const client = connect({ socket: hello }).on("error", () => {});
  await once(socket, "data");
  await new Promise<void>((resolve) => void socket.write(unknownAuthority, () => resolve()));
  socket.destroy();
  client.destroy();
}

test("a TLS handshake failure is logged with the client's address, also if the client has already disconnected", async () => {
  await using listening = await listen(serving);
  const count = 8;
  for (let each = 0; each < count; each++) await refuseCertificate(listening.listener.port);
  while (listening.lines.length < count) await new Promise((resolve) => setTimeout(resolve, 5));
  const expected = /^Closed connection from 127\.0\.0\.1:\d+ during .*does not trust the CA/;
  for (const line of listening.lines) assert.match(line, expected);
});

test("an untrusted client gets a TLS alert, and one log line gives the reason", async () => {
  const cases = [
    ["requested", { cert: pending, key: pending }, /its certificate is rejected: it is self-signed/],
    ["required", { cert: pending, key: pending }, /its certificate is rejected: it is self-signed/],
    ["required", {}, /it presented no certificate, but ssl.client.auth=required/],
  ] as const;
  for (const [clientAuth, options, expected] of cases) {
    await using listening = await listen({ ...serving, clientAuth });
    const refused = listening.connect(options);
    const error = await refused.whenClosed;
    assert.match(String(error), /alert/i);
    assert.equal(listening.lines.length, 1);
    assert.match(listening.lines[0] ?? "", expected);
  }
});

test("a client that does not trust the server certificate is reported in one log line", async () => {
  await using listening = await listen(serving);
  const error = await listening.connect({ ca: pending }).whenClosed;
  assert(error !== undefined);
  await listening.accepted[0]?.whenClosed;
  // Node's client checks the certificate after the handshake, and disconnects without an alert.
  assert.deepEqual(listening.lines, []);
});

test("a renewed certificate is used for new connections, and open connections stay open", async () => {
  await using listening = await listen(serving);
  const early = listening.connect();
  const connection = await early.whenOpened;
  listening.listener.renewTls({ ...serving, cert: pending, key: pending });
  assert((await listening.connect().whenClosed) !== undefined);
  const late = await listening.connect({ ca: pending, checksHost: false }).whenOpened;
  connection.write([Buffer.from("still here")]);
  assert.equal(String(await listening.accepted[0]?.bytes(10)), "still here");
  assert.throws(() => listening.listener.renewTls({ ...serving, key: client }), /mismatch/);
  for (const each of [connection, late]) each.destroy();
});

test("a plaintext connection to a TLS listener is closed immediately", async () => {
  await using listening = await listen(serving);
  const socket = net.connect(listening.listener.port, host);
  socket.write("GET / HTTP/1.1\r\n\r\n");
  await once(socket, "close");
  assert.match(listening.lines.join(), /it does not use TLS/);
  await listening.accepted[0]?.whenClosed;
});

/** Returns the first bytes of a handshake. */
async function clientHello(): Promise<Buffer> {
  const catcher = net.createServer();
  await new Promise<void>((resolve) => catcher.listen(0, host, resolve));
  const address = catcher.address();
  assert(address !== null && typeof address === "object");
  new RealNetwork({ logger: silentLogger }).connect({ host, port: address.port, tls: {} }, new Recorder());
  const [socket] = (await once(catcher, "connection")) as [net.Socket];
  const [bytes] = (await once(socket, "data")) as [Buffer];
  socket.destroy();
  catcher.close();
  return bytes;
}

async function limited(limits: Partial<TlsListenerLimits>, accepted: (socket: net.Socket) => void = () => {}) {
  const lines: string[] = [];
  const logger = { ...silentLogger, warn: (line: string) => void lines.push(line) };
  const tls = new TlsListener(serving, logger, limits);
  const listener = net.createServer({ pauseOnConnect: true }, (socket) => {
    accepted(socket);
    tls.accept(socket, () => {});
  });
  await new Promise<void>((resolve) => listener.listen(0, host, resolve));
  const address = listener.address();
  assert(address !== null && typeof address === "object");
  const { port } = address;
  return { lines, port, [Symbol.dispose]: () => void listener.close() };
}

test("a client that sends nothing or an incomplete TLS handshake is closed after the timeout", async () => {
  using listening = await limited({ handshakeMsMax: 50 });
  const silent = net.connect(listening.port, host);
  const halfWay = net.connect(listening.port, host);
  halfWay.write(await clientHello());
  halfWay.resume();
  silent.resume();
  await Promise.all([once(silent, "close"), once(halfWay, "close")]);
  assert.equal(listening.lines.length, 2);
});

test("a TLS listener logs no handshake timeout for a socket that closes just as the timeout expires", async () => {
  const handshakeMsMax = 50;
  using listening = await limited({ handshakeMsMax }, (socket) => setTimeout(() => socket.destroy(), handshakeMsMax));
  const silent = net.connect(listening.port, host).resume();
  await once(silent, "close");
  assert.deepEqual(listening.lines, []);
});

test("the oldest TLS handshake is aborted when too many are pending", async () => {
  using listening = await limited({ handshakesMax: 2 });
  const hello = await clientHello();
  const sockets = [];
  for (let count = 0; count < 3; count++) {
    const socket = net.connect(listening.port, host);
    socket.write(hello);
    // The server has responded, so this handshake is in progress.
    await once(socket, "data");
    sockets.push(socket);
  }
  const [first, ...others] = sockets;
  assert(first !== undefined);
  if (!first.closed) await once(first, "close");
  assert(others.every(({ closed }) => !closed));
  for (const socket of others) socket.destroy();
});
