/** Files that are rotated, replaced and written slowly. `SAMSA_SEEDS=500` runs that many seeds, `SAMSA_SEED=7` one. */

import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { Folder } from "../../../testing/source-folder.ts";
import { isAssignedToTask, splitIntoTasks } from "../../task-split.ts";
import { isGlobPattern } from "../file-glob.ts";

for (const seed of seedsOf(8))
  test(`every line of a rotated log is read once and in order, with stops and kills (SAMSA_SEED=${seed})`, async () => {
    const { random } = createSimulation({ seed }).world("rotations");
    const setting = ["app.log", "app.log*", "*.log"][random.integer(3)] ?? "";
    await using folder = new Folder(setting, { tasks: isGlobPattern(setting) ? 1 + random.integer(3) : 1 });
    const isCopied = random.integer(3) === 0;
    const written: string[] = [];
    const write = (): void => {
      written.push(`line ${written.length} ${"x".repeat(70)}`);
      folder.write("app.log", `${written.at(-1)}\n`);
    };
    const sometimes = async (): Promise<void> => {
      const choice = random.integer(6);
      if (choice === 0) await folder.stop();
      else if (choice === 1) await folder.poll({ batchesMax: random.integer(4) });
      else if (choice === 2) await folder.poll();
    };
    write();
    await folder.poll();
    for (let rotations = 0; rotations < 6; rotations++) {
      for (let lines = random.integer(4); lines > 0; lines--) write();
      // A file that is truncated before any of it is read leaves no trace.
      if (isCopied) await folder.poll();
      write();
      await sometimes();
      for (let number = rotations; number > 0; number--) {
        folder.rename(`app.log.${number}`, `app.log.${number + 1}`);
        await sometimes();
      }
      if (isCopied) folder.write("app.log.1", folder.read("app.log"));
      else folder.rename("app.log", "app.log.1");
      await sometimes();
      folder.write("app.log", "", "w");
      await sometimes();
      write();
    }
    await folder.pause();
    const numbers = (lines: readonly unknown[]): string => lines.join().replaceAll(/line | x{70}/g, "");
    assert.equal(numbers(folder.values), numbers(written));
    assert.equal(folder.problem, "");
  });

test("a running file source finishes a deleted file and reads lines appended to a rotated file", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\n");
  await folder.poll();
  folder.write("app.log", "two\n");
  folder.replace("app.log", "three\n");
  await folder.poll();
  folder.rename("app.log", "app.log.1");
  await folder.poll();
  folder.write("app.log.1", "four\nfive");
  await folder.pause();
  assert.deepEqual(folder.values, ["one", "two", "three", "four", "five"]);
});

test("the file source rereads a replaced file with different content, but resumes in one that only has more lines", async () => {
  const last = "x".repeat(70);
  for (const isStopped of [false, true]) {
    for (const isInPlace of [false, true]) {
      await using folder = new Folder("prices.txt");
      for (const content of [`12\n${last}\n`, `99\n${last}\n`, `99\n${last}\nmore\n`]) {
        if (isInPlace) folder.write("prices.txt", content, "w");
        else folder.replace("prices.txt", content);
        await folder.poll();
        if (isStopped) await folder.stop();
      }
      assert.deepEqual(folder.values, ["12", last, "99", last, "more"]);
    }
  }
});

test("the file source resumes at its offset after an editor saves the file with a backup", async () => {
  await using folder = new Folder("notes.txt");
  folder.write("notes.txt", "one\n");
  await folder.poll();
  folder.rename("notes.txt", "notes.txt~");
  folder.write("notes.txt", "one\ntwo\n");
  await folder.poll();
  assert.deepEqual(folder.values, ["one", "two"]);
});

test("the file source resumes from legacy offsets without a file id or checksum, even after rotation", async () => {
  // The first is Kafka's; the second is that of the last release.
  for (const offset of [{ position: 4 }, { position: 4, tail: "2c8b08da5ce60398" }]) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "one\ntwo\n");
    folder.offsets.set("app.log", offset);
    if ("tail" in offset) folder.rename("app.log", "app.log.1");
    folder.write("app.log", "three\n");
    await folder.poll();
    assert.deepEqual(folder.values, ["two", "three"]);
  }
});

test("the file source reports a file that was rotated and compressed while it was stopped", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\n");
  await folder.poll();
  await folder.stop();
  folder.write("app.log.1.gz", gzipSync("one\ntwo\n"));
  folder.replace("app.log", "three\n");
  await folder.poll();
  assert.match(folder.problem, /app\.log\.1\.gz before its lines after byte 4/);
});

test("the file source reports unread files if the log was rotated twice and compressed while the source was stopped", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\n");
  await folder.poll();
  await folder.stop();
  folder.write("app.log.2.gz", gzipSync("one\n"));
  folder.write("app.log.1.gz", gzipSync("three\n"));
  folder.replace("app.log", "four\n");
  await folder.poll();
  assert.match(folder.problem, /app\.log\.1\.gz/);
});

test("the file source reports a file that is lost during a stop if it had unread bytes", async () => {
  const cases: readonly (readonly [change: (folder: Folder) => void, expected: RegExp])[] = [
    [(folder) => fs.rmSync(folder.pathOf("app.log")), /deleted or moved before its lines after byte 4/],
    [(folder) => folder.replace("app.log", "other\n"), /replaced or truncated before its lines after byte 4/],
    [(folder) => folder.write("app.log", "", "w"), /replaced or truncated before its lines after byte 4/],
  ];
  for (const [change, expected] of cases) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "one\ntw");
    await folder.poll();
    await folder.stop();
    folder.write("app.log", "two\n");
    change(folder);
    for (const _ of [1, 2]) {
      await folder.poll();
      assert.match(folder.problem, expected);
      await folder.stop();
    }
  }
});

test("the file source reports no data loss if a fully read file is deleted", async () => {
  await using folder = new Folder("*.txt");
  for (const name of ["a.txt", "b.txt"]) folder.write(name, "one\n");
  await folder.poll();
  fs.rmSync(folder.pathOf("a.txt"));
  await folder.pause();
  await folder.stop();
  await folder.poll();
  assert.equal(folder.problem, "");
});

test("stopping the file source before it finishes a replaced file is reported as data loss", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\n");
  await folder.poll();
  folder.write("app.log", "2\n3\n4\n5\n");
  folder.replace("app.log", "new\n");
  await folder.poll({ batchesMax: 1 });
  await folder.poll();
  assert.match(folder.problem, /stopped while it read the rest/);
});

test("after a restart, the file source follows two rotations to names such as app-1.log", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\n");
  await folder.poll();
  await folder.stop();
  for (const [index, line] of ["two\n", "three\n"].entries()) {
    folder.write("app.log", line);
    folder.rename("app.log", `app-${index + 1}.log`);
  }
  folder.write("app.log", "four\n");
  await folder.poll();
  assert.deepEqual([folder.values, folder.problem], [["one", "two", "three", "four"], ""]);
});

test("the file source reports duplicate lines if a renamed file moves to another task", async () => {
  await using folder = new Folder("*.txt", { tasks: 2 });
  const [first = {}] = splitIntoTasks(2);
  const other = ["b.txt", "c.txt", "d.txt", "e.txt"].find(
    (name) => isAssignedToTask(name, first) !== isAssignedToTask("a.txt", first),
  );
  folder.write("a.txt", "one\n");
  await folder.poll();
  folder.rename("a.txt", other ?? assert.fail());
  await folder.poll();
  assert.match(folder.problem, /first 4 bytes are read twice/);
});

test("the file source rereads a large file that is overwritten by a longer file with the same last bytes", async () => {
  const large = `${"x".repeat(2_200_000)}\n`.repeat(2);
  await using folder = new Folder("prices.txt");
  for (const content of [`12\n${large}`, `99\n${large}more\n`]) {
    folder.write("prices.txt", content, "w");
    await folder.pause();
  }
  assert(folder.values.includes("99"));
});

test("the file source reads an unterminated last line after five minutes without a change", async () => {
  await using folder = new Folder("old.log");
  folder.write("old.log", "one\ntwo");
  await folder.poll();
  await folder.poll({ afterMs: 300_000 });
  assert.deepEqual(folder.values, ["one", "two"]);
});

test("the file source keeps a line as one record if the writer pauses in the middle of the line", async () => {
  const cases = [
    ["app.log", "", "price=12", "99.50\n", "price=1299.50"],
    ["out.txt", "\n", "price=12", "99.50\n", "price=1299.50"],
    ["out.jsonl", "\n", '{"price":12', "99}\n", { price: 1299 }],
    ["out.csv", "a,b\n", "1", "2,3\n", { a: "12", b: "3" }],
  ] as const;
  for (const [name, first, begun, rest, expected] of cases) {
    await using folder = new Folder(name);
    folder.write(name, first);
    await folder.poll();
    folder.write(name, begun);
    await folder.pause();
    assert.match(folder.problem, /waits for it/);
    folder.write(name, rest);
    await folder.poll();
    assert.deepEqual([folder.values.filter((value) => value !== ""), folder.problem], [[expected], ""]);
  }
});

test("the file source reports text that is appended to an unterminated line that it has already read", async () => {
  await using folder = new Folder("app.log", { lastLine: "read" });
  for (const text of ["one", "\ntw", "o\n"]) {
    assert.equal(folder.problem, "");
    folder.write("app.log", text);
    await folder.pause();
  }
  assert.deepEqual(folder.values, ["one", "tw", "o"]);
  assert.match(folder.problem, /split into two records at byte 6/);
});

for (const suffix of ["", ".gz"])
  test(`a running file source finishes its open file if it has missed rotations to app.log.1${suffix} and its own file is deleted`, async () => {
    await using folder = new Folder("app.log");
    const rotate = (line: string): void => {
      folder.write("app.log", line);
      folder.rename(`app.log.1${suffix}`, `app.log.2${suffix}`);
      if (suffix === "") folder.rename("app.log", "app.log.1");
      else folder.replace("app.log.1.gz", gzipSync(folder.read("app.log")));
      folder.replace("app.log", "");
    };
    folder.write("app.log", "a\n");
    await folder.poll();
    for (const line of ["b\n", "c\n", "d\n"]) {
      rotate(line);
      await folder.poll();
    }
    assert.equal(folder.problem, "");
    for (const line of ["e\n", "f\n", "g\n"]) rotate(line);
    await folder.pause();
    assert.deepEqual(folder.values, ["a", "b", "c", "d", "e"]);
  });

for (const rotated of ["old/app.log.1", "app.log.1.gz"])
  test(`a running file source finishes its open file if its log becomes ${rotated} while it is behind`, async () => {
    await using folder = new Folder("app.log");
    fs.mkdirSync(folder.pathOf("old"));
    const rotate = (line: string): void => {
      folder.write("app.log", line);
      if (rotated.endsWith(".gz")) folder.replace(rotated, gzipSync(folder.read("app.log")));
      else folder.rename("app.log", rotated);
      folder.replace("app.log", "");
    };
    folder.write("app.log", "a\n");
    await folder.poll();
    rotate("b\n");
    await folder.poll();
    assert.equal(folder.problem, "");
    folder.fallBehind();
    for (const line of ["c\n", "d\n"]) rotate(line);
    await folder.pause();
    assert.deepEqual(folder.values, ["a", "b", "c"]);
  });

test("a running file source reads the newest file if a file of any name is replaced while it is behind", async () => {
  await using folder = new Folder("events");
  folder.write("events", "a\n");
  await folder.poll();
  folder.fallBehind();
  for (const line of ["b\n", "c\n"]) folder.replace("events", line);
  await folder.pause();
  assert.deepEqual(folder.values, ["a", "c"]);
});

test("a file source with more logs than it keeps open reads the successor of a closed log that leaves its folder", async () => {
  await using folder = new Folder("*.log");
  fs.mkdirSync(folder.pathOf("old"));
  for (let index = 0; index <= 100; index++) folder.write(`${index}.log`, `${index}\n`);
  await folder.poll();
  folder.write("0.log", "last\n");
  folder.rename("0.log", "old/0.log");
  folder.write("0.log", "new\n");
  await folder.pause();
  assert.deepEqual(folder.values.slice(101), ["new"]);
});

test("the file source reads the reachable rows of a rotated CSV file of which it had only read the header", async () => {
  for (const rotation of ["delete", "rename", "copytruncate"]) {
    for (const isStopped of [false, true]) {
      await using folder = new Folder("audit.csv");
      folder.write("audit.csv", "id,user\n");
      await folder.poll();
      if (isStopped) await folder.stop();
      folder.write("audit.csv", "1,ann\n");
      if (rotation === "delete") fs.rmSync(folder.pathOf("audit.csv"));
      else if (rotation === "rename") folder.rename("audit.csv", "audit.csv.old");
      else folder.write("audit.csv.1", folder.read("audit.csv"));
      folder.write("audit.csv", "id,user\n2,bob\n", "w");
      await folder.pause();
      const isReadable = rotation === "rename" || (rotation === "delete" && !isStopped);
      const rows = [...(isReadable ? [{ id: "1", user: "ann" }] : []), { id: "2", user: "bob" }];
      assert.deepEqual(folder.values, rows, `${rotation}, ${isStopped}`);
    }
  }
});

test("the file source reports a stop while it waits for the unterminated last line of a replaced file", async () => {
  for (const waits of [false, true]) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "one\n");
    await folder.poll();
    folder.write("app.log", "two");
    folder.replace("app.log", "three\n");
    await (waits ? folder.pause() : folder.poll());
    await folder.stop();
    await folder.poll();
    assert.equal(folder.values.includes("two"), waits);
    assert.match(folder.problem, waits ? /^$/ : /stopped while it read the rest/);
  }
});

test("the file source reports duplicate lines if it has read a copy long before the original is truncated", async () => {
  await using folder = new Folder("app.log*");
  folder.write("app.log", "one\n");
  await folder.poll();
  folder.write("app.log.1", folder.read("app.log"));
  folder.fallBehind();
  await folder.poll();
  folder.write("app.log", "", "w");
  await folder.poll();
  assert.deepEqual(folder.values, ["one", "one"]);
  assert.match(folder.problem, /app\.log\.1.*first 4 bytes are read twice/);
});

test("a running file source reports unread lines of a file that is replaced by one with the same first line", async () => {
  for (const next of ["two\n", "one\ntwo\n"]) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "banner\n");
    await folder.poll();
    folder.write("app.log", "one\n");
    folder.replace("app.log", `banner\n${next}`);
    await folder.pause();
    assert.match(folder.problem, folder.values.includes("one") ? /^$/ : /before its lines after byte 7 were read/);
  }
});

test("after copytruncate, the file source does not continue in an older CSV file that has the same header", async () => {
  await using folder = new Folder("audit.csv");
  folder.write("audit.csv-20260101", "id,user\n0,old\n");
  folder.write("audit.csv", "id,user\n");
  await folder.poll();
  folder.write("audit.csv-20260102", "id,user\n1,ann\n");
  folder.write("audit.csv", "", "w");
  await folder.pause();
  assert.deepEqual([folder.values, folder.problem], [[{ id: "1", user: "ann" }], ""]);
});

test("the file source reads a rotated file that it finds by its pattern in the format of the original", async () => {
  await using folder = new Folder("audit.csv*");
  folder.write("audit.csv.1", "id,user\n1,ann\n");
  await folder.poll();
  assert.deepEqual(folder.values, [{ id: "1", user: "ann" }]);
});

test("the file source reads the lines that an idle log gets after it has left its folder, until its writer reopens it", async () => {
  for (const isCreated of [false, true]) {
    await using folder = new Folder("*.log");
    fs.mkdirSync(folder.pathOf("old"));
    folder.write("app.log", "one\n");
    await folder.poll();
    await folder.poll({ afterMs: 7_200_000 });
    folder.rename("app.log", "old/app.log.1");
    if (isCreated) folder.write("app.log", "");
    await folder.pause();
    folder.write("old/app.log.1", "two\n");
    folder.write("app.log", "three\n");
    await folder.pause();
    assert.deepEqual([folder.values, folder.problem], [["one", "two", "three"], ""]);
  }
});

test("the file source reports no data loss if a cleanup deletes idle files that it does not keep open", async () => {
  await using folder = new Folder("*.txt");
  for (let index = 0; index < 102; index++) folder.write(`${index}.txt`, `${index}\n`);
  await folder.poll();
  await folder.poll({ afterMs: 7_200_000 });
  fs.rmSync(folder.pathOf("0.txt"));
  await folder.poll();
  assert.equal(folder.problem, "");
});

test("the file source does not reread a log that is copied and then deleted, as with logrotate's renamecopy", async () => {
  for (let choices = 0; choices < 16; choices++) {
    await using folder = new Folder(choices & 8 ? "app.log" : "app.log*");
    folder.write("app.log", "one\n");
    await folder.poll();
    folder.write("app.log", "two\n");
    folder.rename("app.log", "app.log.tmp");
    if (choices & 1) folder.write("app.log", "");
    if (choices & 2) await folder.poll();
    folder.write("app.log.1", folder.read("app.log.tmp"));
    if (choices & 4) await folder.poll();
    fs.rmSync(folder.pathOf("app.log.tmp"));
    await folder.poll();
    folder.write("app.log", "three\n");
    await folder.pause();
    assert.deepEqual([folder.values, folder.problem], [["one", "two", "three"], ""], `${choices}`);
  }
});

test("the file source reports the lines that a log gets between its copy and its replacement", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\n");
  await folder.poll();
  folder.write("app.log.1", folder.read("app.log"));
  folder.write("app.log", "two\n");
  folder.replace("app.log", "three\n");
  await folder.pause();
  assert.match(folder.problem, /before its lines after byte 4 were read/);
});

test("the file source reports duplicate lines if a file and a link to it belong to different tasks", async () => {
  await using folder = new Folder("*.txt", { tasks: 2 });
  folder.write("a.txt", "one\n");
  for (const name of ["b.txt", "c.txt", "d.txt", "e.txt"]) fs.symlinkSync("a.txt", folder.pathOf(name));
  await folder.poll();
  assert.deepEqual(folder.values, ["one", "one"]);
  assert.match(folder.problem, /are the same file/);
});

test("the file source waits for a last line that ends within a character, and reports it if the file is deleted", async () => {
  await using folder = new Folder("*.txt");
  const line = Buffer.from("café");
  for (const name of ["a.txt", "b.txt"]) folder.write(name, line.subarray(0, -1));
  await folder.pause();
  assert.deepEqual(folder.values, []);
  assert.match(folder.problem, /a\.txt ends within a character/);
  folder.write("a.txt", Buffer.from([...line.subarray(-1), 0x0a]));
  fs.rmSync(folder.pathOf("b.txt"));
  await folder.pause();
  await folder.poll({ afterMs: 300_000 });
  assert.deepEqual(folder.values, ["café"]);
  assert.match(folder.problem, /b\.txt ends within a character/);
});

test("the file source reads each line once from a file that gets its size first and its content later", async () => {
  await using folder = new Folder("*.txt");
  folder.write("a.txt", "one\ntw".padEnd(14, "\0"));
  await folder.pause();
  await folder.poll({ afterMs: 300_000 });
  assert.match(folder.problem, /has no line break yet/);
  folder.write("a.txt", "one\ntwo\nthree\n", "w");
  await folder.pause();
  assert.deepEqual(folder.values, ["one", "two", "three"]);
  assert.equal(folder.problem, "");
});

for (const [what, hasSuccessor] of [
  ["is closed", false],
  ["has a successor", true],
] as const)
  test(`the file source does not reread a file that leaves its pattern, ${what}, and returns under another name`, async () => {
    await using folder = new Folder("*.txt");
    folder.write("a.txt", "one\n");
    await folder.poll();
    folder.rename("a.txt", "elsewhere");
    if (hasSuccessor) folder.write("a.txt", "");
    await (hasSuccessor ? folder.poll() : folder.pause());
    folder.rename("elsewhere", "b.txt");
    folder.write("b.txt", "two\n");
    await folder.pause();
    await folder.stop();
    await folder.poll();
    assert.deepEqual(folder.values, ["one", "two"]);
    assert.equal(folder.problem, "");
  });

test("the file source does not reread a closed file that returns to its pattern and replaces another file", async () => {
  await using folder = new Folder("*.txt");
  for (const name of ["a.txt", "b.txt"]) folder.write(name, `${name}\n`);
  await folder.poll();
  folder.rename("a.txt", "elsewhere");
  await folder.pause();
  folder.rename("elsewhere", "b.txt");
  folder.write("b.txt", "more\n");
  await folder.pause();
  await folder.stop();
  await folder.poll();
  assert.deepEqual([folder.values, folder.problem], [["a.txt", "b.txt", "more"], ""]);
});

test("the file source reads no empty line if the writer pauses between a carriage return and its line feed", async () => {
  for (const encoding of ["utf8", "utf16le"] as const) {
    await using folder = new Folder("app.log");
    for (const text of ["one\r", "\ntwo\r", "\r", "\n\r\nthree\r\n"]) {
      folder.write("app.log", Buffer.from(text, encoding));
      await folder.pause();
      await folder.stop();
    }
    assert.deepEqual([folder.values, folder.problem], [["one", "two", "", "", "three"], ""]);
  }
});

test("the file source reports a JSON number that is continued after it was read, but not an appended object", async () => {
  for (const [first, rest, expected] of [
    ["12", "99\n", /split into two records/],
    ["{}", "{}\n", /^$/],
  ] as const) {
    await using folder = new Folder("values.jsonl");
    for (const text of [first, rest]) {
      folder.write("values.jsonl", text);
      await folder.pause();
    }
    assert.match(folder.problem, expected);
  }
});

test("the file source reads an unfinished first record once if a longer copy replaces its file", async () => {
  for (const [name, begun, next, expected] of [
    ["app.log", "price=12", "price=1299\n", ["price=1299"]],
    ["app.csv", "id,price\n1,12", "id,price\n1,1299\n", [{ id: "1", price: "1299" }]],
    ["app.log", "one", "two\n", ["two", "one"]],
  ] as const) {
    await using folder = new Folder(name);
    folder.write(name, begun);
    await folder.poll();
    folder.replace(name, next);
    await folder.pause();
    assert.deepEqual([folder.values, folder.problem], [expected, ""]);
  }
});

test("the file source waits in a preallocated file whose zeros exceed the limit of a record", async () => {
  await using folder = new Folder("app.log");
  folder.write("app.log", "one\ntw");
  fs.truncateSync(folder.pathOf("app.log"), 32 * 1024 * 1024);
  await folder.pause();
  assert.match(folder.problem, /has no line break yet/);
  folder.write("app.log", "one\ntwo\n", "r+");
  await folder.pause();
  assert.deepEqual(folder.values, ["one", "two"]);
});

test("the file source keeps a line whole that a buffered writer finishes just after its idle log is rotated", async () => {
  for (const rotated of ["app.log.1", "elsewhere"]) {
    await using folder = new Folder("app.log", { lastLine: "wait" });
    folder.write("app.log", "one\nprice=12");
    await folder.pause();
    folder.rename("app.log", rotated);
    await folder.poll();
    folder.write(rotated, "99\n");
    await folder.pause();
    assert.deepEqual(folder.values, ["one", "price=1299"]);
    assert.doesNotMatch(folder.problem, /split/);
  }
});

test("the file source reports duplicate lines if a file is created again and found half written", async () => {
  for (const [rest, expected] of [
    ["two\nthree\n", /export\.txt was created again .* first 8 bytes are read twice/],
    ["other\n", /^$/],
  ] as const) {
    await using folder = new Folder("export.txt");
    folder.write("export.txt", "one\ntwo\n");
    await folder.poll();
    fs.rmSync(folder.pathOf("export.txt"));
    for (const text of ["one\n", rest]) {
      folder.write("export.txt", text);
      await folder.poll();
    }
    assert.match(folder.problem, expected);
  }
});

const onLinux = { skip: process.platform !== "linux" };

test("the file source reads writes to a deleted file until it has closed the file", onLinux, async () => {
  await using folder = new Folder("*.log");
  folder.write("app.log", "");
  await using writer = await fs.promises.open(folder.pathOf("app.log"), "a");
  await folder.poll();
  fs.rmSync(folder.pathOf("app.log"));
  for (const _ of [1, 2]) {
    await folder.pause();
    await writer.write("one\n");
    for (const _ of [1, 2]) await folder.pause();

    await folder.poll({ afterMs: 300_000 });
    await folder.pause();
  }
  assert.deepEqual(folder.values, ["one"]);
});

test("the file source reads a log that is created and rotated between two polls if its pattern matches rotations", async () => {
  for (const isStopped of [false, true])
    for (const hadFile of [false, true]) {
      await using folder = new Folder("app.log*");
      folder.write("app.log.9", "older than the connector\n");
      folder.write(hadFile ? "app.log" : "other.log", "one\n");
      await folder.poll();
      fs.rmSync(folder.pathOf("app.log"), { force: true });
      for (const _ of [1, 2, 3]) await folder.poll({ afterMs: 300_000 });
      // A source without offsets starts like a new one.
      if (isStopped && folder.offsets.size > 0) await folder.stop();
      folder.write("app.log", "two\n");
      folder.rename("app.log", "app.log.1");
      folder.write("app.log", "three\n");
      await folder.pause();
      assert.deepEqual([folder.values.includes("two"), folder.problem], [true, ""]);
    }
});

test("the file source reads each line once after copytruncate to names such as app.1.log", async () => {
  for (const setting of ["app.log", "*.log"]) {
    for (const state of ["running", "stopped", "polling before the truncation"]) {
      await using folder = new Folder(setting);
      folder.write("app.log", "0\n");
      await folder.poll();
      for (const line of [1, 3, 5]) {
        if (state === "stopped") await folder.stop();
        folder.write("app.log", `${line}\n`);
        for (const age of [2, 1]) folder.rename(`app.${age}.log`, `app.${age + 1}.log`);
        folder.write("app.1.log", folder.read("app.log"));
        if (state.startsWith("polling")) await folder.poll();
        folder.write("app.log", `${line + 1}\n`, "w");
        await folder.poll();
      }
      assert.deepEqual([folder.values.join(""), folder.problem], ["0123456", ""], `${setting}, ${state}`);
    }
  }
});

test("the file source does not continue a truncated log in an older app-1.log with the same banner", async () => {
  await using folder = new Folder("app.log");
  folder.write("app-1.log", "banner\nother\n");
  folder.write("app.log", "banner\n");
  await folder.poll();
  folder.write("app.log", "", "w");
  await folder.pause();
  assert.deepEqual(folder.values, ["banner"]);
});

test("the file source does not read another program's app-2.log after copytruncate to app.1.log or a dated name", async () => {
  for (const copy of ["app.1.log", "app-20260131.log"]) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "first\n");
    await folder.poll();
    folder.write(copy, folder.read("app.log"));
    folder.write("app.log", "next\n", "w");
    folder.write("app-2.log", "other\n");
    await folder.pause();
    assert.deepEqual(folder.values, ["first", "next"]);
  }
});

test("the file source reads all files that are rotated during a stop, with any format of number or date", async () => {
  for (const suffixes of [
    ["-9", "-10"],
    [".2", ".1"],
    ["-2026-01-31", "-2026-01-31.1"],
    ["-01-31-2026-9", "-02-01-2026-1"],
    ["-19012026", "-20012026"],
    ["-205959", "-210000"],
  ]) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "first\n");
    await folder.poll();
    await folder.stop();
    for (const suffix of suffixes) {
      folder.rename("app.log", `app${suffix}.log`);
      folder.write("app.log", `${suffix}\n`);
    }
    await folder.pause();
    assert.deepEqual([folder.values, folder.problem], [["first", ...suffixes], ""]);
  }
});

test("the file source reports doubled lines if it finds an unread log and its copy before the truncation", async () => {
  for (const stops of [false, true]) {
    await using folder = new Folder("app.log");
    folder.write("app.log", "first\n");
    await folder.poll();
    folder.write("app.log.1", folder.read("app.log"));
    folder.write("app.log", "", "w");
    await folder.poll();
    folder.write("app.log", "second\n");
    folder.rename("app.log.1", "app.log.2");
    folder.write("app.log.1", folder.read("app.log"));
    await folder.poll();
    if (stops) await folder.stop();
    folder.write("app.log", "", "w");
    await folder.pause();
    assert.deepEqual(folder.values, ["first", "second", "second"]);
    assert.match(folder.problem, /first 7 bytes are read twice/);
  }
});

test("the file source continues with the current log after its predecessor is compressed", async () => {
  for (const missed of ["app.log.1", "app.log.1.gz", undefined]) {
    for (const seesCompression of [true, false]) {
      await using folder = new Folder("app.log");
      folder.write("app.log", "one\n");
      await folder.poll();
      folder.rename("app.log", "app.log.1");
      await folder.poll();
      folder.write("app.log.2.gz", gzipSync("one\n"));
      fs.rmSync(folder.pathOf("app.log.1"));
      if (seesCompression) await folder.poll();
      folder.fallBehind();
      if (missed !== undefined) folder.write(missed, "two\n");
      folder.write("app.log", "three\n");
      await folder.poll();
      assert.deepEqual(folder.values, ["one", "three"]);
      if (missed === undefined) assert.equal(folder.problem, "");
    }
  }
});
