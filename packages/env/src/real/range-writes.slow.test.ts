/** Real connections send file ranges with `sendfile` or encrypted in steps, in order with their buffers. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import tls from "node:tls";
import * as fc from "fast-check";
import type { FileRange } from "../file-system.ts";
import { silentLogger } from "../logger.ts";
import type { BufferOrFileRange, Connection } from "../network.ts";
import { stepBytes } from "./encrypted-steps.ts";
import { RealNetwork } from "./network.ts";
import { loadZeroCopySystemCalls } from "./system-calls.ts";
import { createRealWorld } from "./world.ts";

const { files } = createRealWorld({ logger: silentLogger });

const megabyte = 1024 * 1024;
/** More than the buffers of two sockets hold. */
const content = randomBytes(24 * megabyte);

function fileOf(context: TestContext, directory = tmpdir()) {
  const folder = fs.mkdtempSync(join(directory, "samsa-range-"));
  const path = join(folder, "segment");
  fs.writeFileSync(path, content);
  const file = files.openNow(path, "write");
  context.after(async () => {
    await file.close();
    fs.rmSync(folder, { recursive: true });
  });
  const failures: string[] = [];
  const range = (position = 0, length = content.length): FileRange =>
    file.range(position, length, ({ code }) => failures.push(code)) ?? assert.fail("no range");
  return { path, file, range, failures };
}

const securities = ["plain text", "TLS"] as const;
const pem = (name: string): string => fs.readFileSync(join(import.meta.dirname, "testdata", `${name}.pem`), "utf8");

/** Runs the test in plain text, and again over TLS. */
function testBoth(title: string, run: (context: TestContext, security: (typeof securities)[number]) => Promise<void>) {
  for (const security of securities) test(`${title} (${security})`, (context) => run(context, security));
}

/** The peer reads nothing until the test does. */
async function connected(security: (typeof securities)[number] = "plain text") {
  const serving = { cert: pem("server"), key: pem("server"), clientAuth: "none" } as const;
  const address = { host: "127.0.0.1", port: 0, tls: security === "TLS" ? serving : undefined };
  const opened = Promise.withResolvers<Connection>();
  const closed = Promise.withResolvers<Error | undefined>();
  const events: string[] = [];
  const listener = await new RealNetwork({ logger: silentLogger }).listen(address, () => ({
    opened: opened.resolve,
    buffer: () => Buffer.alloc(100),
    received() {},
    drained: () => events.push("drained"),
    closed(error) {
      events.push("closed");
      closed.resolve(error);
    },
  }));
  const socket = net.connect({ port: listener.port, host: "127.0.0.1", allowHalfOpen: true });
  const peer = security === "TLS" ? tls.connect({ socket, host: "127.0.0.1", ca: pem("ca") }) : socket;
  const connection = await opened.promise;
  await listener.close();
  assert.equal(connection.sendsRanges, true);
  const write = (...parts: BufferOrFileRange[]): void =>
    connection.write(parts, (error) => {
      events.push(error === undefined ? "sent" : "failed");
      for (const part of parts) if (!Buffer.isBuffer(part)) part.release();
    });
  const readAll = (): Promise<Buffer> => buffer(peer).finally(() => peer.destroy());
  return { connection, socket, peer, events, write, readAll, closed: closed.promise };
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

testBoth(
  "random socket writes of buffers and file ranges arrive complete and in order, and their bytes are counted",
  async (context, security) => {
    const { range } = fileOf(context);
    const length = fc.oneof(fc.integer({ min: 1, max: 9000 }), fc.integer({ min: 1, max: 3 * megabyte }));
    const part = fc.record({ isRange: fc.boolean(), position: fc.nat(20 * megabyte), length });
    const property = fc.property(fc.array(fc.array(part, { maxLength: 4 }), { maxLength: 5 }), async (writes) => {
      const { connection, events, write, readAll, closed } = await connected(security);
      const bytesOf = ({ position, length }: { position: number; length: number }) =>
        content.subarray(position, position + length);
      for (const parts of writes)
        write(...parts.map((each) => (each.isRange ? range(each.position, each.length) : bytesOf(each))));
      const expected = Buffer.concat(writes.flat().map(bytesOf));
      const reading = readAll();
      await until(() => events.filter((event) => event === "sent").length === writes.length);
      assert.equal(connection.queuedBytes, 0);
      if (security === "TLS") assert(connection.sentBytes >= expected.length);
      else assert.equal(connection.sentBytes, expected.length);
      connection.end();
      assert((await reading).equals(expected));
      assert.equal(await closed, undefined);
    });
    await fc.assert(property, { numRuns: 15 });
  },
);

test("a large response over TLS waits for a slow reader in one step's memory, which the next response reuses", async (context) => {
  const { range } = fileOf(context);
  const allocations = context.mock.method(Buffer, "allocUnsafeSlow");
  const { connection, events, write, readAll } = await connected("TLS");
  const handedOver = context.mock.method(tls.TLSSocket.prototype, "write");
  write(range());
  write(content);
  connection.end();
  assert((await readAll()).equals(Buffer.concat([content, content])));
  assert.deepEqual(events.slice(0, 2), ["sent", "sent"]);
  const written = handedOver.mock.calls.map((call) => call.arguments[0] as Buffer);
  assert.deepEqual(new Set(written.map(({ length }) => length)), new Set([stepBytes]));
  assert(allocations.mock.calls.filter((call) => call.arguments[0] >= stepBytes).length <= 1);
});

test("a file range sent with sendfile waits for a slow reader without being copied, and end() waits for the range", async (context) => {
  const whole = fileOf(context).range();
  const { connection, events, write, readAll, closed } = await connected();
  write(Buffer.from("head"), whole, Buffer.from("tail"));
  connection.end();
  await until(() => whole.zeroCopyBytes > 0);
  assert(connection.queuedBytes > megabyte);
  assert((await readAll()).equals(Buffer.concat([Buffer.from("head"), content, Buffer.from("tail")])));
  await closed;
  assert(whole.zeroCopyBytes > content.length * 0.9, `${whole.zeroCopyBytes} bytes without a copy`);
  assert.deepEqual(events, ["sent", "drained", "closed"]);
});

testBoth("a peer that has half-closed its connection still gets the whole file range", async (context, security) => {
  const { peer, write, readAll, closed } = await connected(security);
  write(fileOf(context).range());
  peer.end();
  assert((await readAll()).equals(content));
  await closed;
});

testBoth(
  "a deleted file is closed even if a peer stalls during its range, and the peer still gets all bytes",
  async (context, security) => {
    const { path, file, range } = fileOf(context);
    const { connection, write, readAll } = await connected(security);
    const [first, second] = [range(), range(5, 100_000)];
    write(first);
    write(second);
    connection.end();
    await until(() => connection.queuedBytes < content.length);
    file.closeNow();
    fs.rmSync(path);
    await file.close();
    const targetOf = (link: string): string => (fs.existsSync(link) ? fs.readlinkSync(link) : "");
    const open = fs.readdirSync("/proc/self/fd").map((descriptor) => targetOf(`/proc/self/fd/${descriptor}`));
    assert(!open.some((target) => target.startsWith(path)));
    assert((await readAll()).equals(Buffer.concat([content, content.subarray(5, 100_005)])));
  },
);

testBoth(
  "closing hundreds of files with pending ranges leaves few descriptors open, and all bytes still arrive",
  async (context, security) => {
    const { path } = fileOf(context);
    const { connection, write, readAll } = await connected(security);
    const descriptors = (): number => fs.readdirSync("/proc/self/fd").length;
    const before = descriptors();
    const ranges = Array.from({ length: 300 }, (_, index) => {
      const file = files.openNow(path, "write");
      const range = file.range(index * 1000, 1000, assert.fail);
      file.closeNow();
      return range ?? assert.fail("no range");
    });
    const kept = descriptors() - before;
    write(...ranges);
    connection.end();
    assert((await readAll()).equals(content.subarray(0, 300_000)));
    assert(kept <= 16, `${kept} descriptors`);
  },
);

testBoth("a file range that is not in the page cache is read ahead on the thread pool", async (context, security) => {
  // The system's temporary directory may be in memory.
  const { path, file, range } = fileOf(context, "/var/tmp");
  const cached = Buffer.alloc(5000);
  assert.equal(file.readCached(cached, 7), cached.length);
  assert(cached.equals(content.subarray(7, 5007)));
  await new Promise((resolve) => file.sync(resolve));
  execFileSync("dd", [`if=${path}`, "iflag=nocache", "count=0", "status=none"]);
  assert.equal(file.readCached(Buffer.alloc(content.length / 2), content.length / 2), undefined);
  const reads = context.mock.method(file, "read");
  // A read that must not wait makes the kernel read ahead, which a quick disk can do in time for every step.
  if (security === "TLS") context.mock.method(file, "readCached", () => undefined, { times: 3 });
  const { connection, write, readAll } = await connected(security);
  const whole = range();
  write(whole);
  connection.end();
  assert((await readAll()).equals(content));
  assert(reads.mock.callCount() > 0);
  assert.equal(whole.zeroCopyBytes > content.length * 0.9, security === "plain text");
});

test("the highest position that was sent with sendfile is still known after the file is reopened", (context) => {
  const { path, range } = fileOf(context, "/var/tmp");
  for (const each of [range(100, 5000), range(0, 10)]) each.release();
  assert.equal(sentUpToOf(path), 5100);
});

function sentUpToOf(path: string): number {
  const again = files.openNow(path, "write");
  const position = again.sentUpTo();
  again.closeNow();
  return position;
}

test("a file counts as fully sent with sendfile if the attribute that records the sent position is unreadable", (context) => {
  const [sent, unsent] = [fileOf(context), fileOf(context)];
  sent.range(100, 5000).release();
  const program = `const { files } = (await import(${JSON.stringify(import.meta.resolve("./world.ts"))})).createRealWorld({});
    console.log(process.argv.slice(1).map((path) => files.openNow(path, "write").sentUpTo()).join())`;
  const withoutFfi = ["--no-experimental-ffi", "--input-type=module", "--eval", program, sent.path, unsent.path];
  assert.equal(String(execFileSync(process.execPath, withoutFfi)), `${content.length},0\n`);

  const failing = context.mock.method(loadZeroCopySystemCalls() ?? assert.fail(), "sentAttribute", () => undefined);
  assert.deepEqual([sentUpToOf(sent.path), sentUpToOf(unsent.path)], [content.length, 0]);
  const again = files.openNow(sent.path, "write");
  again.range(0, 9000, assert.ifError)?.release();
  again.closeNow();
  failing.mock.restore();
  assert.equal(sentUpToOf(sent.path), content.length);
});

test("sendfile is not used on a file system without extended attributes or the sticky bit", (context) => {
  const { path, file } = fileOf(context);
  const refusing = context.mock.method(loadZeroCopySystemCalls() ?? assert.fail(), "setSentAttribute", () => false);
  assert.equal(file.range(0, 5000, assert.ifError), undefined);
  assert.deepEqual([file.sentUpTo(), sentUpToOf(path)], [0, 0]);
  refusing.mock.restore();
  context.mock.method(fs, "fchmodSync", () => {});
  for (const length of [5000, 10]) assert.equal(file.range(0, length, assert.ifError), undefined);
});

testBoth(
  "a range of a file that another program has truncated fails and closes the connection",
  async (context, security) => {
    const { path, range, failures } = fileOf(context);
    const { events, write, readAll, closed } = await connected(security);
    fs.truncateSync(path, 3 * megabyte);
    write(range(), Buffer.from("tail"));
    assert((await readAll()).length <= 3 * megabyte);
    assert.match(String(await closed), /ENODATA/);
    assert.deepEqual([failures, events], [["ENODATA"], ["failed", "closed"]]);
  },
);

for (const closer of ["owner", "peer"] as const) {
  testBoth(
    `unsent file ranges fail once, before the closed event, when the ${closer} closes the connection`,
    async (context, security) => {
      const { range, failures } = fileOf(context);
      const { connection, socket, peer, events, write, closed } = await connected(security);
      write(range());
      write(Buffer.from("later"));
      await once(peer, "readable");
      if (closer === "owner") connection.destroy();
      else socket.resetAndDestroy();
      await closed;
      peer.destroy();
      assert.deepEqual([failures, events, connection.queuedBytes], [[], ["failed", "failed", "closed"], 0]);
    },
  );
}

test("loading sendfile through node:ffi prints no warning, and a Node without node:ffi works without sendfile", () => {
  const module = JSON.stringify(import.meta.resolve("./system-calls.ts"));
  const program = `console.log(typeof (await import(${module})).loadZeroCopySystemCalls())`;
  const run = (...flags: string[]): string => {
    const { stdout, stderr } = spawnSync(process.execPath, [...flags, "--input-type=module", "--eval", program]);
    return `${stdout}${stderr}`;
  };
  assert.equal(run(), "object\n");
  assert.equal(run("--no-experimental-ffi"), "undefined\n");
  assert.equal(run("--permission", "--allow-fs-read=*"), "undefined\n");
});
