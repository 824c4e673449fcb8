/** The file source on a symbolic link that a logger points at its current file. */
import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { Folder } from "../../../testing/source-folder.ts";

function beginFile(folder: Folder, link: string, target: string): void {
  folder.write(target, `${target}\n`);
  fs.rmSync(folder.pathOf(link), { force: true });
  fs.symlinkSync(target, folder.pathOf(link));
}

test("the file source reports only the file in between if a link changes twice", async () => {
  for (const event of ["none", "stop", "compression"]) {
    await using folder = new Folder("current.log");
    folder.write("app.0.log", "old\n");
    for (const target of ["app.1.log", "app.2.log"]) {
      beginFile(folder, "current.log", target);
      await folder.poll();
    }
    assert.equal(folder.problem, "");
    if (event === "stop") await folder.stop();
    folder.write("other.3.log", "other\n");
    for (const target of ["app.3.log", "app.4.log"]) beginFile(folder, "current.log", target);
    if (event === "compression")
      for (const name of ["app.2.log", "app.3.log"]) folder.compress(name, { keepsTime: false });
    await folder.pause();
    assert.deepEqual(folder.values, ["app.1.log", "app.2.log", "app.4.log"]);
    assert.deepEqual(folder.problem.match(/\w+\.\d\.log/g), ["app.3.log"]);
  }
});

test("the file source reads each line once if a link's targets are named like its rotations", async () => {
  for (const form of ["app-2026010#.log", "app.log.#"]) {
    for (const isBrieflyMissing of [false, true]) {
      await using folder = new Folder("app.log");
      const lines: string[] = [];
      for (let batchesMax = 0; batchesMax < 6; batchesMax++) {
        const target = form.replace("#", String(batchesMax));
        folder.write(target, `${batchesMax}\n`);
        fs.rmSync(folder.pathOf("app.log"), { force: true });
        if (isBrieflyMissing && batchesMax > 0) await folder.poll();
        beginFile(folder, "app.log", target);
        lines.push(String(batchesMax), target);
        await folder.poll({ batchesMax });
        await folder.pause();
      }
      assert.deepEqual(folder.values, lines);
      assert.equal(folder.problem, "");
    }
  }
});

test("the file source reads files in order if its pattern also matches a link to the newest one", async () => {
  await using folder = new Folder("*.log");
  const targets = ["server.1.log", "server.2.log"];
  for (const target of targets) beginFile(folder, "current.log", target);
  await folder.pause();
  assert.deepEqual(folder.values, targets);
});

test("the file source reports a rotation in the folder of a new link's target, unless it is older than the connector", async () => {
  await using folder = new Folder("*.log");
  fs.mkdirSync(folder.pathOf("pod"));
  folder.write("pod/0.log.20260101", "old\n");
  await folder.poll();
  folder.write("pod/0.log.20260102", "unread\n");
  folder.compress("pod/0.log.20260102");
  folder.write("pod/1.log", "other\n");
  beginFile(folder, "web.log", "pod/0.log");
  await folder.pause();
  folder.rename("pod/0.log", "pod/0.log.20260103");
  await folder.poll();
  folder.write("pod/0.log", "next\n");
  await folder.pause();
  assert.deepEqual(folder.values, ["pod/0.log", "next"]);
  assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/0.log.20260102.gz"]);
});

for (const isStopped of [false, true])
  test(`the file source reports the second rotation of a link's target ${isStopped ? "in a stop that began without a target" : "between two polls"}`, async () => {
    await using folder = new Folder("*.log");
    fs.mkdirSync(folder.pathOf("pod"));
    beginFile(folder, "web.log", "pod/0.log");
    await folder.pause();
    folder.write("pod/0.log", "rest\n");
    folder.rename("pod/0.log", "pod/0.log.1");
    if (isStopped) {
      await folder.pause();
      await folder.stop();
      folder.compress("pod/0.log.1", { keepsTime: false });
    }
    folder.write("pod/0.log.2", "unread\n");
    folder.write("pod/0.log", "next\n");
    await folder.pause();
    assert.deepEqual(folder.values, ["pod/0.log", "rest", "next"]);
    assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/0.log.2"]);
  });

for (const target of ["pod/0.txt", "pod/syslog"])
  test(`the file source reports the second rotation of a link's target ${target}, which is not named like a log`, async () => {
    await using folder = new Folder("web.txt");
    fs.mkdirSync(folder.pathOf("pod"));
    beginFile(folder, "web.txt", target);
    await folder.pause();
    folder.rename(target, `${target}.1`);
    folder.write(`${target}.2`, "unread\n");
    folder.write(target, "next\n");
    await folder.pause();
    assert.deepEqual(folder.problem.match(/pod\/\S+/g), [`${target}.2`]);
  });

for (const isStopped of [false, true]) {
  const when = isStopped ? "with restarts" : "while it runs";

  test(`the file source reports only the unread ones of a link's compressed rotations ${when}`, async () => {
    await using folder = new Folder("*.log");
    fs.mkdirSync(folder.pathOf("pod"));
    beginFile(folder, "web.log", "pod/0.log");
    await folder.pause();
    // The kubelet compresses the previous rotation first.
    for (let day = 1; day < 8; day++) {
      folder.compress(`pod/0.log.2026010${day - 1}`, { keepsTime: false });
      folder.rename("pod/0.log", `pod/0.log.2026010${day}`);
      folder.write("pod/0.log", `${day}\n`);
      if (day === 3 || day === 4) continue;
      await folder.pause();
      if (isStopped) await folder.stop();
      await folder.poll();
    }
    assert.deepEqual(folder.values, ["pod/0.log", "1", "2", "5", "6", "7"]);
    assert.deepEqual(folder.problem.match(/pod\/\S+/g)?.sort(), ["pod/0.log.20260104.gz", "pod/0.log.20260105"]);
  });

  test(`the file source reports the copy of a link's target that was empty at the last poll ${when}`, async () => {
    await using folder = new Folder("web.log");
    fs.mkdirSync(folder.pathOf("pod"));
    folder.write("pod/0.log", "");
    fs.symlinkSync("pod/0.log", folder.pathOf("web.log"));
    await folder.pause();
    if (isStopped) await folder.stop();
    for (const name of ["pod/0.log", "pod/0.log.1"]) folder.write(name, "unread\n");
    folder.write("pod/0.log", "", "w");
    await folder.pause();
    assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/0.log.1"]);
  });
}

test("the file source reports only the file in between if a link into another folder changes twice", async () => {
  await using folder = new Folder("current.log");
  fs.mkdirSync(folder.pathOf("pod"));
  for (const number of [1, 2, 3, 4]) {
    beginFile(folder, "current.log", `pod/app.${number}.log`);
    if (number !== 3) await folder.pause();
  }
  assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/app.3.log"]);
});

test("the file source reports an unread rotation of a link's target that keeps its extension", async () => {
  await using folder = new Folder("web.log");
  fs.mkdirSync(folder.pathOf("pod"));
  beginFile(folder, "web.log", "pod/app.log");
  await folder.pause();
  folder.rename("pod/app.log", "pod/app-1.log");
  for (const name of ["pod/app-2.log", "pod/app.log"]) folder.write(name, `${name}\n`);
  await folder.pause();
  assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/app-2.log"]);
});

test("the file source reports the unread copy of a link's target that was truncated", async () => {
  await using folder = new Folder("web.log");
  fs.mkdirSync(folder.pathOf("pod"));
  beginFile(folder, "web.log", "pod/0.log");
  await folder.pause();
  folder.write("pod/0.log", "unread\n");
  folder.write("pod/0.log.1", folder.read("pod/0.log"));
  folder.write("pod/0.log", "", "w");
  await folder.pause();
  assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/0.log.1"]);
});

test("the file source does not report other numbered logs that are rotated with a link's target", async () => {
  await using folder = new Folder("web.log");
  fs.mkdirSync(folder.pathOf("pod"));
  beginFile(folder, "web.log", "pod/worker-2.log");
  await folder.pause();
  for (const name of ["pod/worker-1.log", "pod/worker-2.log"]) {
    folder.write(name, `last of ${name}\n`);
    folder.rename(name, `${name}.1`);
    folder.write(name, `first of ${name}\n`);
  }
  await folder.pause();
  assert.equal(folder.problem, "");
});

test("the file source reports only the skipped target with its link's number if several links change", async () => {
  await using folder = new Folder("web1.log");
  fs.mkdirSync(folder.pathOf("pod"));
  for (const day of [1, 2, 3]) {
    for (const name of ["web10", "web2", "web1"]) beginFile(folder, `${name}.log`, `pod/${name}-2026010${day}.log`);
    if (day !== 2) await folder.pause();
  }
  assert.deepEqual(folder.problem.match(/pod\/\S+/g), ["pod/web1-20260102.log"]);
});

for (const names of [
  ["app-1.log", "current.log"],
  ["current.log", "app-1.log"],
])
  test(`the file source reads new lines once if ${names.join(" and ")} are one file with two offsets without ids`, async () => {
    await using folder = new Folder("*.log");
    beginFile(folder, "current.log", "app-1.log");
    for (const name of names) folder.offsets.set(name, { position: folder.read(name).length });
    for (const line of ["a\n", "b\n"]) {
      await folder.stop();
      folder.write("app-1.log", line);
      await folder.pause();
    }
    beginFile(folder, "current.log", "app-2.log");
    await folder.pause();
    assert.deepEqual([folder.values, folder.problem], [["a", "b", "app-2.log"], ""]);
  });
