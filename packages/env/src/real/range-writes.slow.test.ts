/** Real connections send file ranges with `sendfile`, in order with their buffers. */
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
import * as fc from "fast-check";
import type { FileRange } from "../file-system.ts";
import { silentLogger } from "../logger.ts";
import type { BufferOrFileRange, Connection } from "../network.ts";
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

/** The peer reads nothing until the test does. */
async function connected() {
  const opened = Promise.withResolvers<Connection>();
  const closed = Promise.withResolvers<Error | undefined>();
  const events: string[] = [];
  const listener = await new RealNetwork({ logger: silentLogger }).listen({ host: "127.0.0.1", port: 0 }, () => ({
    opened: opened.resolve,
    buffer: () => Buffer.alloc(100),
    received() {},
    drained: () => events.push("drained"),
    closed(error) {
      events.push("closed");
      closed.resolve(error);
    },
  }));
  const peer = net.connect({ port: listener.port, host: "127.0.0.1", allowHalfOpen: true });
  const connection = await opened.promise;
  await listener.close();
  assert.equal(connection.sendsRanges, true);
  const write = (...parts: BufferOrFileRange[]): void =>
    connection.write(parts, (error) => {
      events.push(error === undefined ? "sent" : "failed");
      for (const part of parts) if (!Buffer.isBuffer(part)) part.release();
    });
  const readAll = (): Promise<Buffer> => buffer(peer).finally(() => peer.destroy());
  return { connection, peer, events, write, readAll, closed: closed.promise };
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

test("random socket writes of buffers and file ranges arrive complete and in order, and their bytes are counted", async (context) => {
  const { range } = fileOf(context);
  const length = fc.oneof(fc.integer({ min: 1, max: 9000 }), fc.integer({ min: 1, max: 3 * megabyte }));
  const part = fc.record({ isRange: fc.boolean(), position: fc.nat(20 * megabyte), length });
  const property = fc.property(fc.array(fc.array(part, { maxLength: 4 }), { maxLength: 5 }), async (writes) => {
    const { connection, events, write, readAll, closed } = await connected();
    const bytesOf = ({ position, length }: { position: number; length: number }) =>
      content.subarray(position, position + length);
    for (const parts of writes)
      write(...parts.map((each) => (each.isRange ? range(each.position, each.length) : bytesOf(each))));
    const expected = Buffer.concat(writes.flat().map(bytesOf));
    const reading = readAll();
    await until(() => events.filter((event) => event === "sent").length === writes.length);
    assert.deepEqual([connection.sentBytes, connection.queuedBytes], [expected.length, 0]);
    connection.end();
    assert((await reading).equals(expected));
    assert.equal(await closed, undefined);
  });
  await fc.assert(property, { numRuns: 25 });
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

test("a peer that has half-closed its connection still gets the whole file range", async (context) => {
  const { peer, write, readAll, closed } = await connected();
  write(fileOf(context).range());
  peer.end();
  assert((await readAll()).equals(content));
  await closed;
});

test("a deleted file is closed even if a peer stalls during its sendfile, and the peer still gets all bytes", async (context) => {
  const { path, file, range } = fileOf(context);
  const { connection, write, readAll } = await connected();
  const [first, second] = [range(), range(5, 100_000)];
  write(first);
  write(second);
  connection.end();
  await until(() => first.zeroCopyBytes > 0);
  file.closeNow();
  fs.rmSync(path);
  await file.close();
  const targetOf = (link: string): string => (fs.existsSync(link) ? fs.readlinkSync(link) : "");
  const open = fs.readdirSync("/proc/self/fd").map((descriptor) => targetOf(`/proc/self/fd/${descriptor}`));
  assert(!open.some((target) => target.startsWith(path)));
  assert((await readAll()).equals(Buffer.concat([content, content.subarray(5, 100_005)])));
});

test("closing hundreds of files with pending sendfile ranges leaves few descriptors open, and all bytes still arrive", async (context) => {
  const { path } = fileOf(context);
  const { connection, write, readAll } = await connected();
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
});

test("a file range that is not in the page cache is read ahead on the thread pool", async (context) => {
  // The system's temporary directory may be in memory.
  const { path, file, range } = fileOf(context, "/var/tmp");
  const cached = Buffer.alloc(5000);
  assert.equal(file.readCached(cached, 7), cached.length);
  assert(cached.equals(content.subarray(7, 5007)));
  await new Promise((resolve) => file.sync(resolve));
  execFileSync("dd", [`if=${path}`, "iflag=nocache", "count=0", "status=none"]);
  assert.equal(file.readCached(Buffer.alloc(content.length / 2), content.length / 2), undefined);
  const reads = context.mock.method(file, "read");
  const { connection, write, readAll } = await connected();
  const whole = range();
  write(whole);
  connection.end();
  assert((await readAll()).equals(content));
  assert(reads.mock.callCount() > 0);
  assert(whole.zeroCopyBytes > content.length * 0.9);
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

test("sendfile of a file that another program has truncated fails and closes the connection", async (context) => {
  const { path, range, failures } = fileOf(context);
  const { events, write, readAll, closed } = await connected();
  fs.truncateSync(path, 3 * megabyte);
  write(range(), Buffer.from("tail"));
  assert((await readAll()).length <= 3 * megabyte);
  assert.match(String(await closed), /ENODATA/);
  assert.deepEqual([failures, events], [["ENODATA"], ["failed", "closed"]]);
});

for (const closer of ["owner", "peer"] as const) {
  test(`unsent file ranges fail once, before the closed event, when the ${closer} closes the connection`, async (context) => {
    const { range, failures } = fileOf(context);
    const { connection, peer, events, write, closed } = await connected();
    write(range());
    write(Buffer.from("later"));
    await once(peer, "readable");
    if (closer === "owner") connection.destroy();
    else peer.resetAndDestroy();
    await closed;
    peer.destroy();
    assert.deepEqual([failures, events, connection.queuedBytes], [[], ["failed", "failed", "closed"], 0]);
  });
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
