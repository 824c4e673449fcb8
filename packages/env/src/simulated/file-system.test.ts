/**
 * The simulated disk, compared with a model: the invariants of the interface, each fault, and the possible results of a
 * crash.
 */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import type { File, FileSystemError } from "../file-system.ts";
import type { World } from "../world.ts";
import { createSimulation, type Simulation } from "./index.ts";

const eventsMax = 100_000;

function oneHost(seed = 1): { simulation: Simulation; world: World; settle: <T>(promise: Promise<T>) => Promise<T> } {
  const simulation = createSimulation({ seed });
  return {
    simulation,
    world: simulation.world("host"),
    settle: (promise) => simulation.settle(promise, { eventsMax }),
  };
}

function write(file: File, content: string, position: number): Promise<FileSystemError | undefined> {
  return new Promise((resolve) => file.write([Buffer.from(content)], position, resolve));
}

function sync(file: File): Promise<FileSystemError | undefined> {
  return new Promise((resolve) => file.sync(resolve));
}

function contentNow(world: World, path: string): string {
  const file = world.files.openNow(path, "read");
  const target = Buffer.alloc(file.sizeNow());
  assert.equal(file.readNow(target, 0), target.length);
  return target.toString("latin1");
}

test("the simulated disk handles open modes, directories and names like a real disk", async () => {
  const { world, settle } = oneHost();
  const { files } = world;
  await assert.rejects(settle(files.open("/a", "read")), { code: "ENOENT", operation: "open", path: "/a" });
  await assert.rejects(settle(files.open("/none/a", "write")), { code: "ENOENT" });
  await settle(files.makeDirectory("/d/e"));
  await settle(files.makeDirectory("/d/e/"));
  for (const name of ["c", "a", "b"]) await settle(files.replace(`/d/e/${name}`, name));
  assert.deepEqual(await settle(files.list("/d/e")), ["a", "b", "c"]);
  await assert.rejects(settle(files.open("/d/e/a", "create")), { code: "EEXIST" });
  await assert.rejects(settle(files.open("/d/e", "write")), { code: "EISDIR" });
  await assert.rejects(settle(files.list("/d/e/a")), { code: "ENOTDIR" });
  await assert.rejects(settle(files.makeDirectory("/d/e/a/x")), { code: "ENOTDIR" });
  await settle(files.rename("/d/e/a", "/d/e/b"));
  assert.equal((await settle(files.readWhole("/d/e/../e/b"))).toString(), "a");
  await settle(files.rename("/d/e", "/d/f"));
  await settle(files.makeDirectory("/d/g"));
  await assert.rejects(settle(files.rename("/d/g", "/d/f")), { code: "ENOTEMPTY" });
  await assert.rejects(settle(files.rename("/d/g", "/d/f/b")), { code: "ENOTDIR" });
  await assert.rejects(settle(files.rename("/d/f/b", "/d/g")), { code: "EISDIR" });
  await assert.rejects(settle(files.rename("/d/x", "/d/y")), { code: "ENOENT" });
  await assert.rejects(settle(files.renameToNew("/d/f/b", "/d/f/c")), { code: "EEXIST" });
  assert.deepEqual(await settle(files.list("/d/f")), ["b", "c"]);
  await settle(files.remove("/d/f/b"));
  await assert.rejects(settle(files.remove("/d/f/b")), { code: "ENOENT" });
  const status = await settle(files.status("/d/f/c"));
  assert.deepEqual([status?.size, status?.isDirectory], [1, false]);
  assert.equal((await settle(files.status("/d")))?.isDirectory, true);
  await settle(files.removeTree("/d"));
  await settle(files.removeTree("/d"));
  assert.equal(await settle(files.status("/d")), undefined);
});

test("simulated files are read, written and truncated, synchronously and on the thread pool", async () => {
  const { simulation, world, settle } = oneHost();
  const file = await settle(world.files.open("/file", "write"));
  file.writeNow([Buffer.from("0123"), Buffer.alloc(0), Buffer.from("456789")], 2);
  assert.equal(await settle(write(file, "end", 12)), undefined);
  assert.equal(file.sizeNow(), 15);
  assert.equal(await settle(file.size()), 15);
  const target = Buffer.alloc(6);
  assert.equal(file.readNow(target, 12), 3);
  assert.equal(target.toString("latin1", 0, 3), "end");
  const bytesRead = new Promise((resolve) => file.read(target, 0, (_, length) => resolve(length)));
  assert.equal(await settle(bytesRead), 6);
  assert.equal(target.toString("latin1"), "\0\x000123");
  file.truncateNow(4);
  await settle(file.truncate(10_000_000));
  assert.equal(contentNow(world, "/file").length, 10_000_000);
  assert.equal(contentNow(world, "/file").slice(0, 6), "\0\x0001\0\0");
  const reader = world.files.openNow("/file", "read");
  assert.throws(() => reader.writeNow([Buffer.from("x")], 0), { code: "EBADF", written: 0 });
  assert.throws(() => reader.truncateNow(0), { code: "EINVAL" });
  const order: string[] = [];
  file.write([Buffer.from("x")], 0, () => order.push("written"));
  file.write([Buffer.from("y")], 0, () => order.push("written again"));
  file.sync(() => order.push("synced"));
  assert.throws(() => file.readNow(target, 0), assert.AssertionError);
  const closed = file.close().then(() => order.push("closed"));
  assert.throws(() => file.sizeNow(), assert.AssertionError);
  assert.deepEqual(order, []);
  await settle(closed);
  assert.deepEqual(order, ["written", "written again", "synced", "closed"]);
  assert.equal(contentNow(world, "/file")[0], "y");
  assert.equal(await simulation.run({ eventsMax }), "idle");
});

test("concurrent calls on a simulated file keep their order under any latency", async () => {
  const step = fc.record({ position: fc.nat(50), length: fc.integer({ min: 1, max: 50 }), isWrite: fc.boolean() });
  await fc.assert(
    fc.property(fc.nat(), fc.array(step, { maxLength: 30, size: "max" }), async (seed, steps) => {
      const { simulation, world, settle } = oneHost(seed);
      simulation.files("host").conditions.slowProbability = 0.3;
      const file = await settle(world.files.open("/file", "write"));
      file.truncateNow(200);
      const model = Buffer.alloc(200);
      for (const [index, { position, length, isWrite }] of steps.entries()) {
        if (isWrite) {
          model.fill(index + 1, position, position + length);
          file.write([Buffer.alloc(length, index + 1)], position, (error) => assert.equal(error, undefined));
        } else {
          const expected = Buffer.from(model.subarray(position, position + length));
          const target = Buffer.alloc(length);
          file.read(target, position, () => assert.deepEqual(target, expected));
        }
      }
      await settle(file.close());
      assert.equal(contentNow(world, "/file"), model.toString("latin1"));
    }),
  );
});

test("simulated disk faults are injected by count, probability and path, and writes may be partial", async () => {
  const { simulation, world, settle } = oneHost();
  const control = simulation.files("host");
  await settle(world.files.makeDirectory("/bad"));
  const [good, bad] = [world.files.openNow("/good", "write"), world.files.openNow("/bad/file", "write")];
  control.failNext("write");
  assert.throws(() => good.writeNow([Buffer.from("x")], 0), { code: "EIO", operation: "write" });
  good.writeNow([Buffer.from("x")], 0);
  control.failNext("sync", { under: "/bad" });
  assert.equal(await settle(sync(good)), undefined);
  assert.equal((await settle(sync(bad)))?.code, "EIO");
  control.failNext("rename", { code: "EACCES" });
  await assert.rejects(settle(world.files.rename("/good", "/better")), { code: "EACCES" });
  const disk = control.fail({ under: "/bad", code: "EROFS" });
  await assert.rejects(settle(world.files.list("/bad")), { code: "EROFS" });
  assert.throws(() => bad.readNow(Buffer.alloc(1), 0), { code: "EROFS" });
  const failed = new Promise<string | undefined>((resolve) =>
    bad.read(Buffer.alloc(1), 0, (error) => resolve(error?.code)),
  );
  assert.equal(await settle(failed), "EROFS");
  good.sizeNow();
  assert.equal(disk.hits, 3);
  disk.remove();
  bad.sizeNow();
  const sometimes = control.fail({ operations: ["write"], probability: 0.5 });
  const written: number[] = [];
  for (let count = 0; count < 200; count++) {
    const error = await settle(write(bad, "0123456789", count * 10));
    if (error !== undefined) written.push(error.written);
  }
  assert.equal(sometimes.hits, written.length);
  assert.ok(written.length > 60 && written.length < 140);
  assert.ok(written.some((bytes) => bytes > 0 && bytes < 10));
});

test("a slow simulated disk delays asynchronous calls, but not synchronous ones", async () => {
  const { simulation, world, settle } = oneHost();
  simulation.files("host").conditions.slowProbability = 1;
  const file = world.files.openNow("/file", "write");
  file.writeNow([Buffer.from("x")], 0);
  assert.equal(simulation.nowMs, 0);
  await settle(sync(file));
  assert.ok(simulation.nowMs >= 5);
  assert.equal(simulation.faultCounts["file-slow"], 1);
});

test("a full simulated disk writes the bytes that fit, reports their number, and has space again after a deletion", async () => {
  const { simulation, world, settle } = oneHost();
  const control = simulation.files("host");
  control.capacityBytes = 3 * 4096;
  const [one, two] = [world.files.openNow("/one", "write"), world.files.openNow("/two", "write")];
  one.writeNow([Buffer.alloc(4097)], 0);
  assert.deepEqual(await settle(world.files.space("/")), { totalBytes: 12_288, usableBytes: 4096 });
  assert.throws(() => two.writeNow([Buffer.alloc(5000, 1)], 0), { code: "ENOSPC", written: 4096 });
  assert.equal(two.sizeNow(), 4096);
  one.writeNow([Buffer.alloc(4095)], 4097);
  assert.equal((await settle(write(two, "x", 4096)))?.code, "ENOSPC");
  await settle(world.files.remove("/one"));
  assert.equal(await settle(write(two, "x", 4096)), undefined);
  assert.equal(simulation.faultCounts["file-no-space"], 2);
  two.truncateNow(0);
  assert.equal((await settle(world.files.space("/"))).usableBytes, 12_288);
  control.capacityBytes = 1 << 20;
  two.writeNow([Buffer.alloc(4096)], 0);
  simulation.crash("host", { unsynced: "lost" });
  assert.equal((await settle(simulation.restart("host").files.space("/"))).usableBytes, 1 << 20);
});

test("a simulated file lock is exclusive until it is released or its process ends", async () => {
  const { simulation, world, settle } = oneHost();
  const lock = await settle(world.files.lock("/.lock"));
  assert.ok(lock !== undefined);
  assert.equal(await settle(world.files.lock("/.lock")), undefined);
  await lock.release();
  assert.ok((await settle(world.files.lock("/.lock"))) !== undefined);
  simulation.kill("host");
  const next = simulation.restart("host");
  await lock.release();
  assert.ok((await settle(next.files.lock("/.lock"))) !== undefined);
  await lock.release();
  assert.equal(await settle(next.files.lock("/.lock")), undefined);
});

test("after a simulated kill, a file has all completed writes and a random prefix of a pending write", async () => {
  const sizes = new Set<number>();
  for (let seed = 1; seed <= 30; seed++) {
    const { simulation, world } = oneHost(seed);
    const file = world.files.openNow("/file", "write");
    file.writeNow([Buffer.from("complete")], 0);
    file.write([Buffer.alloc(4, "x")], 8, () => assert.fail("a dead process hears nothing"));
    simulation.kill("host");
    const content = contentNow(simulation.restart("host"), "/file");
    assert.match(content, /^completex{0,4}$/);
    sizes.add(content.length);
  }
  assert.deepEqual([...sizes].sort(), [10, 11, 12, 8, 9]);
});

test("in a simulated crash, a directory sync preserves the name and a file sync the content, independently", async () => {
  const { simulation, world, settle } = oneHost();
  await settle(world.files.replace("/replaced", "whole"));
  const named = world.files.openNow("/named", "write");
  await settle(world.files.syncDirectory("/"));
  named.writeNow([Buffer.from("unsynced")], 0);
  const unnamed = world.files.openNow("/unnamed", "write");
  unnamed.writeNow([Buffer.from("synced")], 0);
  await settle(sync(unnamed));
  simulation.crash("host", { unsynced: "lost" });
  const after = simulation.restart("host");
  assert.deepEqual(await settle(after.files.list("/")), ["named", "replaced"]);
  assert.equal(contentNow(after, "/named"), "");
  assert.equal(contentNow(after, "/replaced"), "whole");
  assert.equal(simulation.faultCounts["crash-lost-write"], 1);
  assert.equal(simulation.faultCounts["crash-lost-name"], 1);
});

test("after a simulated crash, a rename between two directories is either complete or undone", async () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 40; seed++) {
    const { simulation, world, settle } = oneHost(seed);
    for (const path of ["/a", "/b"]) await settle(world.files.makeDirectory(path));
    await settle(world.files.replace("/a/file", "content"));
    await settle(world.files.syncDirectory("/"));
    await settle(world.files.rename("/a/file", "/b/file"));
    if (seed % 4 === 0) await settle(world.files.syncDirectory(seed % 8 === 0 ? "/a" : "/b"));
    simulation.crash("host");
    const { files } = simulation.restart("host");
    const [inA, inB] = [await settle(files.list("/a")), await settle(files.list("/b"))];
    assert.equal(inA.length + inB.length, 1);
    if (seed % 4 === 0) assert.deepEqual(inB, ["file"]);
    seen.add(inA.length === 1 ? "undone" : "kept");
  }
  assert.equal(seen.size, 2);
});

test("in a simulated crash, data of a failed sync may be lost even after a later successful sync", async () => {
  const contents = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const { simulation, world, settle } = oneHost(seed);
    const file = world.files.openNow("/file", "write");
    await settle(world.files.syncDirectory("/"));
    file.writeNow([Buffer.from("a")], 0);
    simulation.files("host").failNext("sync");
    assert.equal((await settle(sync(file)))?.code, "EIO");
    file.writeNow([Buffer.from("b")], 1);
    assert.equal(await settle(sync(file)), undefined);
    simulation.crash("host");
    contents.add(contentNow(simulation.restart("host"), "/file"));
  }
  assert.deepEqual([...contents].sort(), ["\0b", "ab"]);
});

test("data of a failed sync is readable after a kill, but only durable if it is written again", async () => {
  for (const isWrittenAgain of [false, true]) {
    const contents = new Set<string>();
    for (let seed = 1; seed <= 10; seed++) {
      const { simulation, world, settle } = oneHost(seed);
      const file = world.files.openNow("/file", "write");
      await settle(world.files.syncDirectory("/"));
      file.writeNow([Buffer.from("a")], 0);
      simulation.files("host").failNext("sync");
      await settle(sync(file));
      simulation.kill("host");
      const next = simulation.restart("host");
      assert.equal(contentNow(next, "/file"), "a");
      const reopened = next.files.openNow("/file", "write");
      if (isWrittenAgain) reopened.writeNow([Buffer.from("a")], 0);
      assert.equal(await settle(sync(reopened)), undefined);
      simulation.crash("host", { unsynced: "kept" });
      contents.add(contentNow(simulation.restart("host"), "/file"));
    }
    assert.deepEqual([...contents].sort(), isWrittenAgain ? ["a"] : ["\0", "a"]);
  }
});

/** All values that each byte of a file may have after a crash: the synced one, or that of any later change. */
class FileModel {
  current = Buffer.alloc(0);
  #synced = Buffer.alloc(0);
  #since: Buffer[] = [];
  #sizes: number[] = [];
  #truncated = false;

  write(bytes: Buffer, position: number): void {
    const size = Math.max(this.current.length, position + bytes.length);
    this.current = Buffer.concat([this.current, Buffer.alloc(size - this.current.length)]);
    bytes.copy(this.current, position);
    this.#since.push(Buffer.from(this.current));
    this.#sizes.push(size);
  }

  truncate(size: number): void {
    this.current = Buffer.concat([this.current, Buffer.alloc(Math.max(0, size - this.current.length))]).subarray(
      0,
      size,
    );
    this.#since.push(Buffer.from(this.current));
    this.#sizes.push(size);
    this.#truncated = true;
  }

  sync(): void {
    this.#synced = Buffer.from(this.current);
    this.#since = [];
    this.#sizes = [];
    this.#truncated = false;
  }

  checkAfterCrash(content: Buffer, outcome: "random" | "lost" | "kept"): void {
    if (outcome === "kept") assert.deepEqual(content, this.current);
    if (outcome === "lost" || this.#since.length === 0) assert.deepEqual(content, this.#synced);
    const sizes = [this.#synced.length, ...this.#sizes];
    assert.ok(content.length <= Math.max(...sizes));
    assert.ok(content.length >= Math.min(...sizes));
    for (const [at, byte] of content.entries()) {
      const possible = [this.#synced[at] ?? 0, ...this.#since.map((state) => state[at] ?? 0)];
      assert.ok(possible.includes(byte) || (byte === 0 && this.#truncated), `byte ${at} is ${byte}`);
    }
    this.current = Buffer.from(content);
    this.sync();
  }
}

test("in a simulated crash, synced content survives, and each unsynced byte is either old or new", async () => {
  const step = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({ kind: fc.constant("write"), at: fc.nat(9000), length: fc.integer({ min: 1, max: 5000 }) }),
    },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant("truncate"), at: fc.nat(9000), length: fc.constant(0) }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant("sync"), at: fc.nat(2), length: fc.constant(0) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant("crash"), at: fc.nat(5), length: fc.constant(0) }) },
  );
  await fc.assert(
    fc.property(fc.nat(), fc.array(step, { maxLength: 25, size: "max" }), async (seed, steps) => {
      const { simulation, settle } = oneHost(seed);
      const model = new FileModel();
      let file = simulation.world("host").files.openNow("/file", "write");
      await settle(simulation.world("host").files.syncDirectory("/"));
      for (const [index, { kind, at, length }] of steps.entries()) {
        if (kind === "write") {
          const bytes = Buffer.alloc(length, index + 1);
          file.writeNow([bytes], at);
          model.write(bytes, at);
        } else if (kind === "truncate") {
          file.truncateNow(at);
          model.truncate(at);
        } else if (kind === "sync") {
          assert.equal(await settle(sync(file)), undefined);
          model.sync();
        } else {
          const outcome = at === 0 ? "lost" : at === 1 ? "kept" : "random";
          simulation.crash("host", { unsynced: outcome });
          const world = simulation.restart("host");
          const content = await settle(world.files.readWhole("/file"));
          model.checkAfterCrash(content, outcome);
          file = world.files.openNow("/file", "write");
        }
        assert.equal(file.sizeNow(), model.current.length);
      }
    }),
    { numRuns: 150 },
  );
});

test("a simulated crash reverts a directory listing to some state at or after its last sync", async () => {
  const name = fc.constantFrom("a", "b", "c");
  const step = fc.record({
    kind: fc.constantFrom("replaceName", "remove", "create", "create", "syncDirectory"),
    name,
    to: name,
  });
  await fc.assert(
    fc.property(fc.nat(), fc.array(step, { maxLength: 15, size: "max" }), async (seed, steps) => {
      const { simulation, world, settle } = oneHost(seed);
      const { files } = world;
      await settle(files.makeDirectory("/d"));
      await settle(files.syncDirectory("/"));
      let possible: string[] = [""];
      for (const { kind, name, to } of steps) {
        if (kind === "create") await settle(files.open(`/d/${name}`, "write"));
        else if (kind === "remove") await settle(files.remove(`/d/${name}`)).catch(() => {});
        else if (kind === "replaceName") await settle(files.rename(`/d/${name}`, `/d/${to}`)).catch(() => {});
        else await settle(files.syncDirectory("/d"));
        const now = (await settle(files.list("/d"))).join();
        possible = kind === "syncDirectory" ? [now] : [...possible, now];
      }
      simulation.crash("host");
      const after = (await settle(simulation.restart("host").files.list("/d"))).join();
      assert.ok(possible.includes(after), `${after} is not one of ${possible.join(" | ")}`);
    }),
    { numRuns: 150 },
  );
});

test("simulated crashes produce every kind of loss of unsynced content", async () => {
  const forms = new Set<string>();
  for (let seed = 1; seed <= 60; seed++) {
    const { simulation, world, settle } = oneHost(seed);
    const file = world.files.openNow("/file", "write");
    await settle(world.files.syncDirectory("/"));
    file.writeNow([Buffer.from("aaaa")], 0);
    file.writeNow([Buffer.from("bbbb")], 4);
    simulation.crash("host");
    forms.add(contentNow(simulation.restart("host"), "/file").replaceAll("\0", "-"));
  }
  const has = (form: RegExp): boolean => [...forms].some((content) => form.test(content));
  for (const form of [/^$/, /^aaaa$/, /^aaaabbbb$/, /^a{1,3}$/, /^aaaab{1,3}$/, /^-{4}b/]) {
    assert.ok(has(form), `${form} is not in ${[...forms].join(" ")}`);
  }
});

test("synchronous calls on the simulated disk give the same results as asynchronous calls, including injected faults", async () => {
  const { simulation, world, settle } = oneHost();
  const { files } = world;
  await settle(files.makeDirectory("/d/b"));
  await settle(files.makeDirectory("/d/a"));
  await settle(files.replace("/d/file", "content", { quickly: true }));
  assert.deepEqual(await settle(files.listDirectories("/d")), ["a", "b"]);
  assert.deepEqual(files.listNow("/d"), ["a", "b", "file"]);
  assert.deepEqual(files.statusNow("/d/file"), await settle(files.status("/d/file")));
  assert.equal(files.statusNow("/d/none"), undefined);
  assert.equal(files.readWholeNow("/d/file").toString(), "content");
  const faults = simulation.files("host").fail({ operations: ["list", "status", "read"], under: "/d" });
  assert.throws(() => files.listNow("/d"), { code: "EIO", operation: "list" });
  assert.throws(() => files.statusNow("/d/file"), { code: "EIO", operation: "status" });
  assert.throws(() => files.readWholeNow("/d/file"), { code: "EIO", operation: "read" });
  faults.remove();
  const file = files.openNow("/d/file", "write");
  file.closeNow();
  file.closeNow();
  assert.throws(() => file.sizeNow(), /is closed/);
});

test("a simulated replace without a directory sync reverts to the old content in a power failure", async () => {
  for (const synced of [false, true]) {
    const { simulation, world, settle } = oneHost();
    await settle(world.files.makeDirectory("/d"));
    await settle(world.files.syncDirectory("/"));
    await settle(world.files.replace("/d/file", "old"));
    await settle(world.files.replace("/d/file", "new", { quickly: true, nameLater: true }));
    if (synced) await settle(world.files.syncDirectory("/d"));
    simulation.crash("host", { unsynced: "lost" });
    assert.equal(contentNow(simulation.restart("host"), "/d/file"), synced ? "new" : "old");
  }
});

test("a simulated bit flip is visible to every process and survives a crash", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { files } = simulation.world("host");
  const control = simulation.files("host");
  const file = files.openNow("/file", "create");
  await simulation.settle(files.syncDirectory("/"), { eventsMax: 100 });
  file.writeNow([Buffer.from("abc")], 0);
  control.flipBit("/file", 1);
  assert.equal(files.readWholeNow("/file").toString(), "acc");
  simulation.crash("host");
  assert.equal(control.content("/file")?.toString(), "acc");
  assert.equal(control.content("/other"), undefined);
  assert.deepEqual([control.list("/"), control.list("/other")], [["file"], []]);
});

test("with a simulated seek time, sequential access is fast and random access waits for the seek", async () => {
  const { simulation, world, settle } = oneHost();
  const control = simulation.files("host");
  control.conditions.latencyUs = { min: 100, max: 100 };
  const file = world.files.openNow("/file", "create");
  async function tookUs(act: () => Promise<unknown>): Promise<number> {
    const before = simulation.nowMs;
    await settle(act());
    return Math.round((simulation.nowMs - before) * 1000);
  }
  assert.equal(await tookUs(() => write(file, "far", 1_048_576)), 100);
  control.conditions.seek = { turnUs: 4000, usPerMegabyte: 2000 };
  assert.equal(await tookUs(() => write(file, "ab", 0)), 4100);
  assert.equal(await tookUs(() => write(file, "c", 2)), 100);
  assert.equal(await tookUs(() => sync(file)), 100);
  assert.equal(await tookUs(() => write(file, "d", 3 + 1_048_576)), 6100);
  const { from, to, leavesUs, arrivesUs } = control.headMovement;
  assert.deepEqual([from, to, arrivesUs - leavesUs], [3, 3 + 1_048_576, 6000]);
});
