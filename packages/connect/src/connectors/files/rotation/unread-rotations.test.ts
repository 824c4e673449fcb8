/** Which rotated files the file source reports, and which it does not. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { Folder } from "../../../testing/source-folder.ts";

const offsetWithoutId = { position: 4, tail: "2c8b08da5ce60398" };

async function idle(folder: Folder): Promise<void> {
  await folder.poll();
  folder.fallBehind();
  await folder.pause();
}

test("the file source reports a rotated log that is compressed during a stop only if it has unread lines", async () => {
  for (const next of ["", "next\n"])
    for (const late of ["", "late\n"]) {
      await using folder = new Folder("app.log");
      folder.write("app.log", `${randomBytes(400_000).toString("hex")}\n`);
      await folder.poll();
      folder.rename("app.log", "app.log.1");
      folder.write("app.log", next);
      await folder.poll();
      await folder.stop();
      folder.write("app.log.1", late);
      folder.compress("app.log.1");
      await idle(folder);
      assert.match(folder.problem, late === "" ? /^$/ : /app\.log\.1\.gz/);
    }
});

test("the file source reports the lines that logrotate's compress hides during a stop or a backlog, and no others", async () => {
  for (let bits = 0; bits < 64; bits++) {
    const [isStopped, isDelayed, isTwice, hasFirst, hasLate, hasEarlier] = [1, 2, 4, 8, 16, 32].map(
      (bit) => bits & bit,
    );
    await using folder = new Folder("app.log");
    let lines = 0;
    const log = (): void => folder.write("app.log", `${lines++}\n`);
    const rotate = (): void => {
      folder.compress("app.log.1");
      for (const age of [2, 1]) folder.rename(`app.log.${age}.gz`, `app.log.${age + 1}.gz`);
      folder.rename("app.log", "app.log.1");
      folder.write("app.log", "");
      if (!isDelayed) folder.compress("app.log.1");
    };
    if (hasEarlier) log();
    await folder.poll();
    rotate();
    if (hasFirst) log();
    await idle(folder);
    if (isStopped) await folder.stop();
    if (hasLate) log();
    for (const _ of isTwice ? [1, 2] : [1]) {
      rotate();
      log();
    }
    await idle(folder);
    assert.equal(folder.problem !== "", folder.values.length < lines, `${bits}: ${folder.values} ${folder.problem}`);
  }
});

test("the file source continues after a damaged compressed rotation", async () => {
  const whole = gzipSync(randomBytes(600_000));
  for (const bytes of [
    whole.subarray(0, 2),
    whole.subarray(0, -9),
    whole.subarray(1),
    Buffer.concat([whole, Buffer.alloc(600_000)]),
  ]) {
    await using folder = new Folder("app.log");
    await folder.poll();
    folder.write("app.log.1.gz", bytes);
    folder.write("app.log", "one\n");
    await folder.poll();
    assert.deepEqual(folder.values, ["one"]);
  }
});

test("the file source does not report another program's app-2.log when app.log is rotated", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "first\n");
  await folder.poll();
  for (const day of [1, 2, 3]) {
    folder.write("app-2.log", "other\n");
    await idle(folder);
    folder.write("app-2.log", "other\n");
    folder.rename("app.log", `app.log-2026010${day}`);
    folder.write("app.log", `${day}\n`);
    await folder.poll();
    await folder.stop();
  }
  assert.deepEqual([folder.values, folder.problem], [["first", "1", "2", "3"], ""]);
});

test("the file source reports nothing in a drop folder whose files are uploaded, unpacked and archived", async () => {
  await using folder = new Folder("*.csv", { tasks: 2 });
  for (const name of ["a.csv", "gone.csv"]) folder.offsets.set(name, offsetWithoutId);
  await folder.poll();
  folder.write("b.csv.gz", gzipSync("id,n\nb,1\n"));
  await idle(folder);
  folder.write("b.csv", "id,n\nb,1\n");
  fs.rmSync(folder.pathOf("b.csv.gz"));
  folder.write("a.csv.12345", "id,n\na,1\n");
  await folder.pause();
  folder.rename("a.csv.12345", "a.csv");
  await folder.poll();
  await folder.stop();
  folder.compress("a.csv", { keepsTime: false });
  await idle(folder);
  assert.deepEqual([folder.values.length, folder.problem], [2, ""]);
});

test("the file source reads several rotations in order if its pattern matches their names", async () => {
  for (const [setting, ...names] of [
    ["*.log", "app.2.log", "app.1.log", "app.log"],
    ["app.log*", "app.log.2", "app.log.1", "app.log"],
    ["*.log", "app.9.log", "app.10.log"],
    ["app-*", "app-01.log", "app-01.log.1", "app-01.log.2", "app-02.log", "app-02.log.1"],
  ] as const) {
    await using folder = new Folder(setting);
    for (const name of names) folder.write(name, `${name}\n`);
    await folder.poll();
    assert.deepEqual(folder.values, names);
  }
});

test("the file source does not report another program's worker2.log if it is rotated with worker.log", async () => {
  await using folder = new Folder("worker.log");
  const names = ["worker.log", "worker2.log"];
  for (const name of names) folder.write(name, `old ${name}\n`);
  await folder.poll();
  for (const name of names) {
    folder.rename(name, `${name}.1`);
    folder.write(name, `new ${name}\n`);
  }
  await idle(folder);
  assert.deepEqual([folder.values, folder.problem], [["old worker.log", "new worker.log"], ""]);
});

for (const [renamed, added] of [
  ["done-orders.txt", "b\n"],
  ["other.txt", ""],
] as const)
  test(`the file source reports lines that it reads again in ${renamed} if their offset has no file id`, async () => {
    await using folder = new Folder("*.txt");
    folder.write("orders.txt", "a\n");
    await folder.poll();
    await folder.stop();
    const { position, tail } = folder.offsets.get("orders.txt") ?? {};
    folder.offsets.set("orders.txt", { position, tail });
    folder.write("orders.txt", added);
    folder.write("new.txt", "c\n");
    folder.rename("orders.txt", renamed);
    await folder.pause();
    assert.match(folder.problem, new RegExp(`${renamed}.* read twice`));
    assert.doesNotMatch(folder.problem, /new\.txt/);
  });
