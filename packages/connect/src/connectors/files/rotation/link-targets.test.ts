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

test("the file source reads the current target if a link changes twice", async () => {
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

test("the file source reads no rotated files in the folder of a new link's target", async () => {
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
});

for (const isStopped of [false, true])
  test(`the file source reads the rest and the new file after two rotations of a link's target ${isStopped ? "in a stop that began without a target" : "between two polls"}`, async () => {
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
  });

for (const isStopped of [false, true]) {
  const when = isStopped ? "with restarts" : "while it runs";

  test(`the file source follows a link whose rotations are compressed ${when}`, async () => {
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
  });
}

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
