/** Files as users and spreadsheets save them, read and written. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { completed, createRealWorld, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { readSettings } from "../../configuration/read-settings.ts";
import type {
  OpenSink,
  PartitionOffset,
  SinkRecord,
  SourceContext,
  SourceOffset,
  TaskSettings,
} from "../../connector/index.ts";
import { withProblemDetails } from "../../testing/problem-details.ts";
import { announceAppend, offsetsAfterAppends } from "./announced-appends.ts";
import { fileSink } from "./file-sink.ts";
import { fileSource, fileStreamSource } from "./file-source.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-files-"));
after(() => rmSync(folder, { recursive: true }));
const world = createRealWorld({ logger: silentLogger });

function contextOf(config: typeof fileSource.config, texts: Readonly<Record<string, string>>) {
  const all = { topic: "rows", ...texts, file: join(folder, texts.file ?? "") };
  const { values, errors } = readSettings(config, { written: all, texts: all });
  assert.deepEqual(errors, []);
  const { files, clock, logger } = world;
  const allowedAddress = (port: number) => ({ host: "127.0.0.1", port });
  return {
    name: "files",
    config: values,
    files,
    clock,
    logger,
    // Connectors for files do not use it.
    kafka: new Kafka({ brokers: "127.0.0.1:9", logger, world }),
    allowedPath: async (path: string) => path,
    allowedAddress,
    openObjectStore: () => Promise.reject(new Error("there is none")),
  };
}

interface Read {
  readonly values: unknown[];
  readonly keys: unknown[];
  readonly refused: string[];
  readonly problems: string[];
  readonly offset: SourceOffset | undefined;
}

/** Reads until nothing more comes. `offset`: that of the last file. */
async function read(
  texts: Readonly<Record<string, string>>,
  offset?: SourceOffset,
  task: TaskSettings = {},
  connector = fileSource,
): Promise<Read> {
  const stopping = new AbortController();
  const found: Read = { values: [], keys: [], refused: [], problems: [], offset };
  let pauses = 0;
  let nowMs = 0;
  const context = {
    ...contextOf(connector.config, texts),
    // Each look at the clock is some seconds after the last one, so that an unfinished last line counts.
    clock: { ...world.clock, monotonicMs: () => (nowMs += 10_000) },
    signal: stopping.signal,
    task,
    offset,
    offsetOf: () => offset,
    onCommitted: () => {},
    report() {},
    ...withProblemDetails((detail) => found.problems.push(detail)),
    async sleep() {
      if (++pauses > 2) stopping.abort();
    },
  } satisfies SourceContext<typeof fileSource.config>;
  assert.ok(fileSource.type === "source");
  let last = offset;
  for await (const batch of connector.read(context)) {
    last = batch.offset;
    for (const { key, value, refused } of batch.records) {
      if (refused !== undefined) found.refused.push(refused);
      else {
        found.values.push(value.value);
        if (key !== undefined) found.keys.push(key.value);
      }
    }
  }
  return { ...found, offset: last };
}

function save(file: string, content: string | Buffer): void {
  writeFileSync(join(folder, file), content);
}

const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le");
const orders = [
  { id: "1", name: 'a "big" lamp, red', price: "12.30" },
  { id: "2", name: "two\nlines", price: "8" },
];
const rows = '1,"a ""big"" lamp, red",12.30\n2,"two\nlines",8\n';
const spreadsheets: Readonly<Record<string, string | Buffer>> = {
  "as it should be": `id,name,price\n${rows}`,
  "with a byte-order mark and Windows' line ends": `\uFEFFid,name,price\r\n${rows.replaceAll(/(?<!two)\n/g, "\r\n")}`,
  "with quotes around every cell": '"id","name","price"\n"1","a ""big"" lamp, red","12.30"\n"2","two\nlines","8"\n',
  "in UTF-16 with tabs": utf16('id\tname\tprice\n1\t"a ""big"" lamp, red"\t12.30\n2\t"two\nlines"\t8\n'),
  "with semicolons, as Excel declares them": 'sep=;\nid;name;price\n1;"a ""big"" lamp, red";12.30\n2;"two\nlines";8',
  "with a title and blank rows": `Orders of May,,\n,,\nid , name,price\n${rows}\n,,\n`,
  "with empty columns at the end": `id,name,price,,\n${rows.replaceAll(/(12.30|8)\n/g, "$1,,\n")}`,
};

for (const [what, content] of Object.entries(spreadsheets))
  test(`the file source reads a CSV file ${what}`, async () => {
    save("orders.csv", content);
    const { values, refused, keys } = await read({ file: "orders.csv", key: "id" });
    assert.deepEqual([values, refused, keys], [orders, [], ["1", "2"]]);
  });

test("the file source rejects unparsable rows and lines individually, with the reason", async () => {
  save("bad.csv", 'id,name\n1,"a" b\n2,c\n3,d,e\n4,f\n');
  const table = await read({ file: "bad.csv" });
  assert.deepEqual(table.values, [
    { id: "2", name: "c" },
    { id: "4", name: "f" },
  ]);
  assert.match(table.refused.join(), /text after a closing quote.*1,"a" b,A row has 3 cells.*3,d,e/s);
  save("bad.jsonl", '{"id":1}\n{id:2}\n\n{"id":9007199254740993}');
  const lines = await read({ file: "bad.jsonl" });
  assert.deepEqual(lines.values, [{ id: 1 }, { id: 9007199254740993n }]);
  assert.match(lines.refused.join(), /The line is not JSON: .*jq -c/);
});

test("a file in a legacy encoding is rejected with the line number, unless the encoding is configured", async () => {
  save("old.csv", Buffer.from("id,city\n1,Köln\n", "latin1"));
  await assert.rejects(read({ file: "old.csv" }), /not in utf-8: see line 2 .*encoding=windows-1252/);
  assert.deepEqual((await read({ file: "old.csv", encoding: "Windows-1252" })).values, [{ id: "1", city: "Köln" }]);
});

test("the file source reports a file whose byte-order mark contradicts the configured encoding", async () => {
  save("marked.csv", "\uFEFFid,name\n1,Zoë\n");
  assert.match((await read({ file: "marked.csv", encoding: "windows-1252" })).problems.join(), /mark of utf-8/);
  assert.deepEqual((await read({ file: "marked.csv", encoding: "UTF-8" })).problems, []);
});

test("the file source refuses a file in UTF-32, whose byte-order mark begins like that of UTF-16", async () => {
  save("utf-32.txt", utf16("\0a\0\n\0"));
  await assert.rejects(read({ file: "utf-32.txt" }), /not in utf-8/);
});

test("a restarted file source reads appended lines, and reads a rewritten file from the start", async () => {
  save("log.txt", "one\ntwo\n");
  const first = await read({ file: "log.txt" });
  appendFileSync(join(folder, "log.txt"), "three\n");
  const second = await read({ file: "log.txt" }, first.offset);
  assert.deepEqual([first.values, second.values], [["one", "two"], ["three"]]);
  save("log.txt", "another\nfile, which is longer\n");
  assert.deepEqual((await read({ file: "log.txt" }, second.offset)).values, ["another", "file, which is longer"]);
});

async function openSink(
  texts: Readonly<Record<string, string>>,
  files = world.files,
  reportProblem = (_: string) => {},
): Promise<OpenSink> {
  assert.ok(fileSink.type === "sink" && fileSink.open !== undefined);
  const { signal } = new AbortController();
  return fileSink.open({
    ...contextOf(fileSink.config, texts),
    files,
    signal,
    sleep: async () => {},
    commitOffsets: async () => {},
    retrying: () => {},
    reportProblem,
    ...withProblemDetails(reportProblem),
  });
}

function recordOf(value: unknown): SinkRecord {
  return {
    topic: "rows",
    originalTopic: "rows",
    topicId: "",
    partition: 0,
    offset: 0,
    timestampMs: 0,
    key: { value: null },
    value: { value },
    headers: [],
  };
}

test("the file sink appends to a CSV file in its existing layout and escapes formulas", async () => {
  save("out.csv", "name;id\nold;0");
  const sink = await openSink({ file: "out.csv" });
  await sink.write([recordOf({ id: -1, name: "=1+1" }), recordOf({ id: 2, name: "a;b" })]);
  await assert.rejects(async () => sink.write([recordOf({ id: 3, colour: "red" })]), /has the field colour/);
  await sink.close?.();
  assert.equal(readFileSync(join(folder, "out.csv"), "utf8"), `name;id\nold;0\n'=1+1;-1\n"a;b";2\n`);
});

test("the file sink continues behind an announced append only if the file has it", async () => {
  const { signal } = new AbortController();
  let committed: readonly PartitionOffset[] = [];
  let isKilled = false;
  async function open(): Promise<OpenSink> {
    const context = {
      ...contextOf(fileSink.config, { file: "announced.txt" }),
      signal,
      isOnlyTask: true,
      committedOffsets: async () => committed.map((each) => ({ metadata: "", ...each })),
      async commitOffsets(offsets: readonly PartitionOffset[]) {
        committed = offsets;
        if (isKilled) throw new Error("killed");
      },
    };
    assert.ok(fileSink.open !== undefined);
    return fileSink.open(context as never);
  }
  const restart = async () => (await (await open()).offsets?.([]))?.map(({ offset }) => offset);
  const write = async (...offsets: number[]) =>
    (await open()).write(offsets.map((offset) => ({ ...recordOf("same"), offset })));
  await write(0, 1);
  assert.deepEqual(await restart(), [2]);
  isKilled = true;
  await assert.rejects(write(2), /killed/);
  isKilled = false;
  assert.deepEqual(await restart(), [2]);
  // Another partition has an equal line.
  appendFileSync(join(folder, "announced.txt"), "same\n");
  assert.deepEqual(await restart(), []);
  await write(2);
  save("announced.txt", "another file\nafter a rotation\n");
  assert.deepEqual(await restart(), [2]);
});

test("the file sink stores an append that it finds after a failed sync", async () => {
  for (let seed = 1; seed <= 5; seed++) {
    const simulation = createSimulation({ seed });
    const { files } = simulation.world("worker");
    let committed: readonly PartitionOffset[] = [];
    const context = {
      files,
      committedOffsets: async () => committed.map((each) => ({ metadata: "", ...each })),
      async commitOffsets(offsets: readonly PartitionOffset[]) {
        committed = offsets;
      },
    };
    const play = async (): Promise<void> => {
      const [file, line] = [files.openNow("/lines", "append"), Buffer.from("line\n")];
      await files.syncDirectory("/");
      await announceAppend(context as never, file, [{ ...recordOf("line"), offset: 0 }], line);
      file.writeNow([line], 0);
      simulation.files("worker").failNext("sync");
      await assert.rejects(completed((done) => file.sync(done)));
      assert.equal((await offsetsAfterAppends(context as never, "/lines"))[0]?.offset, 1);
    };
    await simulation.settle(play(), { eventsMax: 1000 });
    simulation.crash("worker", { unsynced: "lost" });
    assert.equal(String(simulation.files("worker").content("/lines")), "line\n");
  }
});

test("the file sink keeps the lines that another worker appends during its write", async () => {
  const openNow: typeof world.files.openNow = (path, mode) => {
    const file = world.files.openNow(path, mode);
    const writeNow = file.writeNow.bind(file);
    file.writeNow = (parts, position) => {
      appendFileSync(path, "other\n");
      writeNow(parts, position);
    };
    return file;
  };
  const sink = await openSink({ file: "shared.txt" }, { ...world.files, openNow });
  await sink.write([recordOf("own")]);
  assert.equal(readFileSync(join(folder, "shared.txt"), "utf8"), "other\nown\n");
});

test("the file sink reports a second CSV header, and follows the first, if another worker begins the file at once", async () => {
  const openNow: typeof world.files.openNow = (path, mode) => {
    const file = world.files.openNow(path, mode);
    const writeNow = file.writeNow.bind(file);
    file.writeNow = (parts, position) => {
      if (position === 0) appendFileSync(path, "id,name\n1,a\n");
      writeNow(parts, position);
    };
    return file;
  };
  const problems: string[] = [];
  const sink = await openSink({ file: "begun.csv" }, { ...world.files, openNow }, (text) => void problems.push(text));
  await sink.write([recordOf({ name: "b", id: 2 })]);
  await sink.write([recordOf({ name: "c", id: 3 })]);
  assert.equal(readFileSync(join(folder, "begun.csv"), "utf8"), "id,name\n1,a\nname,id\nb,2\n3,c\n");
  assert.match(problems.join(), /second header/);
});

test("files are distributed among the file source's tasks, and an unreadable file does not block other files", async () => {
  mkdirSync(join(folder, "inbox/other.csv"), { recursive: true });
  for (let number = 0; number < 9; number++) save(`inbox/part-${number}.csv`, `id\n${number}\n`);
  save("inbox/part-old.csv", Buffer.from("id\nR\xE9gion\n", "latin1"));
  save("inbox/notes.txt", "no row\n");
  const file = "inbox/part-*.csv";
  const { config } = contextOf(fileSource.config, { file });
  assert.ok(fileSource.type === "source");
  const tasks = (await fileSource.tasks?.({ config } as never, 3)) ?? [];
  assert.equal(tasks.length, 3);
  const reads = await Promise.all(tasks.map((task) => read({ file }, undefined, task)));
  const ids = reads.flatMap(({ values }) => values.map((value) => Number((value as { readonly id: string }).id)));
  assert.deepEqual(ids.toSorted(), [0, 1, 2, 3, 4, 5, 6, 7, 8]);
  // The hash of the path decides, and the folder has a random name.
  assert(reads.filter(({ values }) => values.length > 0).length > 1, "several tasks have files");
  assert.match(reads.flatMap(({ refused }) => refused).join(), /^[^,]*part-old\.csv is not in utf-8.*$/);
  assert.equal((await fileSource.tasks?.({ config: { ...config, file: "one.csv" } } as never, 3))?.length, 1);
});

test("the file sink starts a new file with a header after rotation, deletion or truncation", async () => {
  for (const [file, expected] of [
    ["rotated.csv", "id\n2\n"],
    ["rotated.jsonl", '{"id":2}\n'],
  ] as const) {
    const path = join(folder, file);
    const sink = await openSink({ file });
    for (const change of [() => renameSync(path, `${path}.1`), () => rmSync(path), () => save(file, "")]) {
      await sink.write([recordOf({ id: 1 })]);
      change();
      await sink.write([recordOf({ id: 2 })]);
      assert.equal(readFileSync(path, "utf8"), expected);
    }
  }
});

test("a file source with several files rejects only the lines with invalid bytes", async () => {
  const parts = ["é\n", Buffer.from([0x61, 0xff, 0xc3, 0x0a]), "two 😀\n"];
  save("invalid-8.txt", Buffer.concat(parts.map((part) => Buffer.from(part))));
  save("invalid-16.txt", utf16("é\na\uD800\ntwo 😀\n"));
  for (const [file, more] of [
    ["invalid-8*", Buffer.from("three\n")],
    ["invalid-16*", Buffer.from("three\n", "utf16le")],
  ] as const) {
    const { values, refused, offset } = await read({ file });
    assert.deepEqual([values, refused.length], [["é", "two 😀"], 1]);
    appendFileSync(join(folder, file.replace("*", ".txt")), more);
    assert.deepEqual((await read({ file }, offset)).values, ["three"]);
  }
});

test("FileStreamSource emits a line only after its line break is written", async () => {
  save("buffered.log", "first\nprice=12");
  assert.deepEqual((await read({ file: "buffered.log" }, undefined, {}, fileStreamSource)).values, ["first"]);
});

test("the file source reports a pattern that matches no file", async () => {
  assert.match((await read({ file: "missing/*.csv" })).problems.join(), /No file matches .*missing/);
});

test("the first row of a single-column CSV file from pandas is read as the header", async () => {
  save("pandas.csv", ",price\n0,12.3\n");
  assert.deepEqual((await read({ file: "pandas.csv" })).values, [{ column_1: "0", price: "12.3" }]);
});

test("the CSV file sink reads back its own formula-escaped header and appends rows without a second header", async () => {
  for (const time of [1, 2]) {
    const sink = await openSink({ file: "escaped.csv" });
    await sink.write([recordOf({ "@timestamp": time })]);
    await sink.close?.();
  }
  assert.equal(readFileSync(join(folder, "escaped.csv"), "utf8"), "'@timestamp\n1\n2\n");
});

test("a delimiter in a cell of a single-column CSV file does not turn that row into the header", async () => {
  save("single.csv", "name\nAda\na;b\nBob\n");
  assert.deepEqual((await read({ file: "single.csv" })).values, [{ name: "Ada" }, { name: "a;b" }, { name: "Bob" }]);
  save("single.csv", "name\nAda\nSmith, John\nBob\n");
  const { values, refused } = await read({ file: "single.csv" });
  assert.deepEqual([values, refused.length], [[{ name: "Ada" }, { name: "Bob" }], 1]);
});

test("the CSV file source reports rows that it skips above the header, unless they are clearly a title", async () => {
  for (const content of ["price\n1,5\n2,5\n", "id,\n1,a\n2,b\n"]) {
    save("unclear.csv", content);
    assert.match((await read({ file: "unclear.csv" })).problems.join(), /unclear.csv .* as a title/);
  }
  save("titled.csv", "Orders,,\nid,name,price\n1,a,2\n");
  assert.deepEqual((await read({ file: "titled.csv" })).problems, []);
});

test("a restarted CSV file sink appends correctly to a single-column file whose cells contain delimiters", async () => {
  for (const name of ["a;b", "c;d"]) await (await openSink({ file: "names.csv" })).write([recordOf({ name })]);
  assert.deepEqual((await read({ file: "names.csv" })).values, [{ name: "a;b" }, { name: "c;d" }]);
});

test("the CSV file sink quotes the empty cell of a single column, because readers skip blank lines", async () => {
  await (await openSink({ file: "nulls.csv" })).write([1, null, ""].map((id) => recordOf({ id })));
  assert.equal(readFileSync(join(folder, "nulls.csv"), "utf8"), 'id\n1\n""\n""\n');
});

test("cells keep their surrounding spaces from the CSV file sink to the file source", async () => {
  const row = { a: " x", b: "y " };
  await (await openSink({ file: "spaces.csv" })).write([recordOf(row)]);
  assert.deepEqual((await read({ file: "spaces.csv" })).values, [row]);
});

test("the CSV file sink refuses a chosen column that the file lacks, and a file that is not in UTF-8", async () => {
  save("narrow.csv", "id,name\n");
  const narrow = await openSink({ file: "narrow.csv", columns: "id,price" });
  await assert.rejects(async () => narrow.write([recordOf({ id: 1, price: 2 })]), /has the field price/);
  save("wide.csv", utf16("id,name\n"));
  const wide = await openSink({ file: "wide.csv" });
  await assert.rejects(async () => wide.write([recordOf({ id: 1 })]), /utf-16le/);
  save("wide.csv", Buffer.from("id,name\n1,Köln\n", "latin1"));
  await assert.rejects(async () => wide.write([recordOf({ id: 1 })]), /see line 2 .*choose another file/);
});

test("a value that is nested too deeply is a bad record of the file sink", async () => {
  const record = recordOf({ lists: JSON.parse("[".repeat(150) + "]".repeat(150)) });
  for (const file of ["deep.json", "deep.csv", "deep.txt"]) {
    const sink = await openSink({ file });
    await assert.rejects(async () => sink.write([record]), { name: "RecordRefused", message: /levels deep/ });
  }
});

test("a restarted file source keeps using a CSV file's header, even if appended rows look like another layout", async () => {
  save("growing.csv", "name\nAda\na;b\nBob\n");
  const { offset } = await read({ file: "growing.csv" });
  appendFileSync(join(folder, "growing.csv"), "c;d\n");
  assert.deepEqual((await read({ file: "growing.csv" }, offset)).values, [{ name: "c;d" }]);
});

test("the file sink syncs its file and the folder of a new file before a write resolves", async (context) => {
  const sink = await openSink({ file: "synced.txt" });
  const file = world.files.openNow(join(folder, "synced.txt"), "read");
  file.closeNow();
  const syncs = [
    context.mock.method(Object.getPrototypeOf(file), "sync"),
    context.mock.method(world.files, "syncDirectory"),
  ];
  for (const id of [1, 2]) await sink.write([recordOf({ id })]);
  assert.deepEqual(
    syncs.map(({ mock }) => mock.callCount()),
    [2, 1],
  );
});

test("the CSV file sink writes a header although its first record has no fields", async () => {
  const sink = await openSink({ file: "late.csv" });
  for (const row of [{}, { id: "1", name: "Ann" }]) await sink.write([recordOf(row)]);
  assert.deepEqual((await read({ file: "late.csv" })).values, [{ id: "1", name: "Ann" }]);
});

test("the file source reports a CSV file in whose first rows it finds no header", async () => {
  save("blank.csv", `${",\n".repeat(10)}id,name\n1,Ann\n`);
  assert.match((await read({ file: "blank.csv" })).problems.join(), /blank\.csv has no header/);
});

test("the CSV file sink closes and reports a quoted cell that a power loss has cut off", async () => {
  const cases = [
    ['1,"a,', "a,"],
    ['1,"a\n', "a\n"],
    ['1,"a ""b""', 'a "b"'],
    ['1,"', ""],
    ['1,"a,"', undefined],
    ['1, "a\n"\n', undefined],
    ['1,5" nail\n', undefined],
  ] as const;
  for (const [end, cut] of cases) {
    save("torn.csv", `id,note\n${end}`);
    const problems: string[] = [];
    const sink = await openSink({ file: "torn.csv" }, world.files, (text) => void problems.push(text));
    await sink.write([recordOf({ id: "2", note: "b,c" })]);
    const { values, refused } = await read({ file: "torn.csv" });
    assert.deepEqual([values.slice(1), refused], [[{ id: "2", note: "b,c" }], []], end);
    assert.equal(problems.length, cut === undefined ? 0 : 1, end);
    if (cut !== undefined) assert.deepEqual(values[0], { id: "1", note: cut });
  }
});

test("the file source detects UTF-16 without a byte-order mark, whichever script it begins with", async () => {
  for (const text of ["Имя", "Я тут\nдва\n", "Łódź\r\nb\r\n", "Köln\nb\n", "\nΩμέγα\n", "नाम\nराम\n", "你好,a\nb\n"]) {
    for (const bytes of [Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()]) {
      save("unmarked.txt", bytes);
      assert.deepEqual((await read({ file: "unmarked.txt" })).values, text.trimEnd().split(/\r?\n/));
    }
  }
});

test("the file source does not take UTF-8 with control characters or zeros for UTF-16", async () => {
  for (const text of [
    "1\x01a\x01\n2\x01b\x01\n",
    "abcd\n\0efgh\n",
    "INFO\tstarted\n\0next\n",
    "a\tbc\n\0\0\0\0d\n",
    "\0\0\0\n",
  ]) {
    save("controls.txt", text);
    assert.deepEqual((await read({ file: "controls.txt" })).values, text.trimEnd().split("\n"));
  }
});

const withPipes = { skip: process.platform === "win32" };

test(
  "the file source skips a named pipe that its pattern matches, and refuses one as its file",
  withPipes,
  async () => {
    execFileSync("mkfifo", [join(folder, "piped-1.log")]);
    save("piped-2.log", "one\n");
    assert.deepEqual((await read({ file: "piped-*.log" })).values, ["one"]);
    await assert.rejects(read({ file: "piped-1.log" }), /is a pipe, socket or device/);
  },
);

test("the CSV file sink reports a header that would be read as other columns", async () => {
  for (const [index, name] of ["", "sep=x", "=a", " a;b"].entries()) {
    const problems: string[] = [];
    const sink = await openSink({ file: `header-${index}.csv` }, world.files, (text) => void problems.push(text));
    await sink.write([recordOf({ [name]: "a" })]);
    assert.equal(problems.length, index < 2 ? 1 : 0, name);
  }
});

test("a row that title.rows.regex matches is not the header, whatever its cells and delimiter", async () => {
  const comments = "# a comment\n".repeat(12);
  for (const above of [
    "Account,4711\nAccount,March\n",
    "# Written on March 4, 2024\n",
    "Account,,Amounts\n",
    "Account;a;b;c\n",
    "Account,North,March\n",
    comments,
  ]) {
    save("export.csv", `${above}id,item,price\n1,book,5\n`);
    const { values } = await read({ file: "export.csv", "title.rows.regex": "^(Account|#)" });
    assert.deepEqual(values, [{ id: "1", item: "book", price: "5" }], above);
  }
});

test("a row of column groups above the header is reported, unless title.rows.regex matches it", async () => {
  save("groups.csv", "Details,,Values\nid,item,price\n1,book,5\n");
  assert.match((await read({ file: "groups.csv" })).problems.join(), /two header rows.*title\.rows\.regex/);
  assert.deepEqual((await read({ file: "groups.csv", "title.rows.regex": "^Details," })).problems, []);
  save("unnamed.csv", "id,,price\n1,book,5\n2,pen,2\n");
  assert.deepEqual((await read({ file: "unnamed.csv" })).problems, []);
});

test("a header stays the header if skip.rows.regex matches it", async () => {
  for (const [regex, text, row] of [
    ["^item,", "item,note\nbook,new\nitem,note\n", { item: "book", note: "new" }],
    ["^name,", "name,team\nAnn,sales\n", { name: "Ann", team: "sales" }],
    ["Total", "region,2024,Total\nNorth,1,1\nTotal,1,1\n", { region: "North", 2024: "1", Total: "1" }],
  ] as const) {
    save("joined.csv", text);
    assert.deepEqual((await read({ file: "joined.csv", "skip.rows.regex": regex })).values, [row]);
  }
});

test("title.rows.regex skips no row of data, also in a file without a header or after a restart", async () => {
  const config = { file: "titled.csv", "title.rows.regex": "^Account," };
  save("titled.csv", "Account,4711\nkind,name\nAccount,a\n");
  const { values, offset } = await read(config);
  assert.deepEqual(values, [{ kind: "Account", name: "a" }]);
  assert.equal((await read({ ...config, header: "false" })).values.length, 2);
  appendFileSync(join(folder, "titled.csv"), "Account,b\n");
  assert.deepEqual((await read(config, offset)).values, [{ kind: "Account", name: "b" }]);
  save("titled.csv", "\nAccount,4711\n1,,\n2,b,c\n");
  assert.equal((await read({ ...config, header: "false" })).values.length, 2);
});

test("skip.rows.regex leaves out the rows of units and totals, which are records without it", async () => {
  for (const end of ["\n", "\r\n", "\r"]) {
    save("weights.csv", ["item,weight", ",kg", "a,2", '"b\nTotal,",3', "Total,5"].join(end));
    assert.equal((await read({ file: "weights.csv" })).values.length, 4);
    assert.deepEqual((await read({ file: "weights.csv", "skip.rows.regex": "^(,kg|Total,)" })).values, [
      { item: "a", weight: "2" },
      { item: "b\nTotal,", weight: "3" },
    ]);
  }
  save("remarks.jsonl", '\uFEFF# export\n{"a":1}\n');
  const { values, refused } = await read({ file: "remarks.jsonl", "skip.rows.regex": "^#.*t$" });
  assert.deepEqual([values, refused], [[{ a: 1 }], []]);
});
