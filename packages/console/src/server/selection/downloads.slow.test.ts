/** Downloads of records from the console's server. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Clock } from "@samsa/env";
import type { FastifyInstance } from "fastify";
import type { SchemaReader } from "../context.ts";
import { createConsoleServer } from "../server.ts";
import { type ConsoleTestNode, startConsoleTestNode } from "../testing/console-node.ts";
import type { ExportInput } from "./export-download.ts";

let running: ConsoleTestNode;
let server: FastifyInstance;

before(async () => {
  running = await startConsoleTestNode({
    topics: { things: 2, cells: 1, matches: 2, typed: 1 },
    properties: { "message.max.bytes": "20000000", "replica.fetch.max.bytes": "20000000" },
  });
  server = await createConsoleServer({ context: running.context, pagesDirectory: import.meta.dirname });
});

after(async () => {
  await server?.close();
  await running?.[Symbol.asyncDispose]();
});

const get = (url: string) => server.inject({ method: "GET", url, headers: { host: "localhost" } });
const exported = (input: ExportInput) => get(`/export?${new URLSearchParams({ input: JSON.stringify(input) })}`);
const call = async (operation: string, input: object) => {
  const url = `/api/${operation}`;
  const headers = { host: "localhost", origin: "http://localhost" };
  return (await server.inject({ method: "POST", url, headers, payload: input })).json();
};

test("a 10 MB record is shown truncated, and can be downloaded in full", async () => {
  const value = Buffer.alloc(10_000_000, "<script>alert(1)</script>");
  const record = { topic: "things", partition: 1, key: "", value: value.toString("base64") };
  const headers = [
    { name: "a", value: null },
    { name: "a", value: "AAH/" },
  ];
  const { result: location } = await call("produceRecord", { ...record, headers });
  assert.deepEqual(location, { partition: 1, offset: 0 });
  const { result: shown } = await call("readRecord", { topic: "things", ...location });
  assert.deepEqual([shown.value.size, Buffer.from(shown.value.base64, "base64").length], [10_000_000, 2048]);
  assert.deepEqual(shown.key, { base64: "", size: 0 });
  const whole = await get("/record/things/1/0/value");
  assert(whole.rawPayload.equals(value));
  assert.equal(whole.headers["content-type"], "application/octet-stream");
  assert.equal(whole.headers["content-disposition"], 'attachment; filename="things-1-0-value"');
  assert.deepEqual((await get("/record/things/1/0/header/1")).rawPayload, Buffer.of(0, 1, 255));
  assert.equal((await get("/record/things/1/0/key")).rawPayload.length, 0);
  for (const nothing of ["1/0/header/0", "1/0/header/2", "1/1/value", "1/0/other", "x/0/value", "1/1e3/value"])
    assert.equal((await get(`/record/things/${nothing}`)).statusCode, 404, nothing);
  assert.equal((await call("readRecord", { topic: "things", partition: 0, offset: 0 })).result, null);
});

test("the console refuses to produce invalid base64, or to produce to a missing topic", async () => {
  const nowhere = await call("produceRecord", { topic: "missing", key: null, value: null, headers: [] });
  assert.equal(nowhere.error.code, "UNKNOWN_TOPIC_OR_PARTITION");
  const { error } = await call("produceRecord", { topic: "things", key: null, value: "a b", headers: [] });
  assert.equal(error.code, "BAD_VALUE");
});

test("an export distinguishes null, empty, text and binary values, and escapes spreadsheet formulas", async () => {
  const producer = running.context.kafka.producer();
  const send = (key: Buffer | string | null, value: Buffer | string | null, timestamp: number) =>
    producer.send("cells", { key, value, timestamp });
  await send(null, "", 1);
  await send("=1+1", '{"id":9007199254740993,"a":"b"}', 2);
  await send("'", Buffer.of(0, 0, 0, 0, 0, 0, 0, 42), 3);
  await send("line\nbreak", Buffer.of(0xfb, 0xff), 4);
  const from = [{ partition: 0, offset: 0 }];
  const csv = (await exported({ topic: "cells", format: "csv", from })).payload.split("\r\n");
  assert.deepEqual(csv, [
    "partition,offset,timestamp,timestampType,key,keyEncoding,value,valueEncoding,headers,keyBase64,valueBase64",
    '0,0,1,"create","","null","","text","[]","",""',
    '0,1,2,"create","\'=1+1","text","{""id"":9007199254740993,""a"":""b""}","text","[]","",""',
    '0,2,3,"create","\'\'","text","AAAAAAAAACo=","base64","[]","",""',
    '0,3,4,"create","line\nbreak","text","\'+/8=","base64","[]","",""',
    "",
  ]);
  const until = [{ partition: 0, offset: 3 }];
  const lines = (await exported({ topic: "cells", format: "jsonl", from, until })).payload.trim().split("\n");
  const keys = lines
    .map((line) => JSON.parse(line))
    .map(({ key, value, valueEncoding }) => [key, value, valueEncoding]);
  assert.deepEqual(keys[0], [null, "", "text"]);
  assert.deepEqual(keys[1], ["=1+1", '{"id":9007199254740993,"a":"b"}', "text"]);
  assert.equal(keys.length, 3);
});

test("the console's export responds with a descriptive error for an invalid URL or a missing topic", async () => {
  assert.equal((await get("/export?input=x")).statusCode, 400);
  const missing = await exported({ topic: "missing", format: "csv", from: [{ partition: 0, offset: 0 }] });
  assert.equal(missing.statusCode, 422);
});

test("a record export contains all search matches, or only the newest N, in order from the oldest", async () => {
  const producer = running.context.kafka.producer();
  for (let index = 0; index < 50; index++)
    producer.send("matches", {
      value: JSON.stringify({ index, total: index * 10 }),
      partition: index % 2,
      timestamp: index,
    });
  await producer.flush();
  const from = [0, 1].map((partition) => ({ partition, offset: 0 }));
  const indexesOf = async (query: object) => {
    const { payload } = await exported({ topic: "matches", format: "jsonl", from, ...query });
    return payload.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(JSON.parse(line).value).index]));
  };
  assert.deepEqual(await indexesOf({ filter: "total > 470" }), [48, 49]);
  assert.deepEqual(await indexesOf({ text: '"index": 4', newest: 3 }), [47, 48, 49]);
  assert.deepEqual(await indexesOf({ newest: 2 }), [48, 49]);
  assert.equal((await exported({ topic: "matches", format: "csv", from, filter: "total >" })).statusCode, 422);
});

test("an export of records with schemas keeps their bytes, and needs the registry only for a search", async (context) => {
  const producer = running.context.kafka.producer();
  const withSchema = (byte: number) => Buffer.of(0, 0, 0, 0, 1, 0x81, 0x81, byte);
  for (const byte of [1, 2]) await producer.send("typed", { key: withSchema(9), value: withSchema(byte) });
  const real = running.context.clock;
  const clock: Clock = {
    nowMs: () => real.nowMs(),
    defer: (callback) => real.defer(callback),
    monotonicMs: () => real.monotonicMs(),
    setTimer: (delayMs, ...rest) => real.setTimer(delayMs / 100, ...rest),
  };
  const exportWithRegistry = async (
    responseMs: number | undefined,
    query: object,
    changes: Partial<SchemaReader> = {},
  ) => {
    let isLoaded = false;
    const schemas: SchemaReader = {
      prepare: () =>
        isLoaded
          ? undefined
          : new Promise<void>((resolve) => responseMs !== undefined && clock.setTimer(responseMs, resolve)).then(() => {
              isLoaded = true;
            }),
      read: (bytes) => (isLoaded ? { text: `{"total":${bytes.at(-1)}}`, schema: "schema 1" } : undefined),
      write: () => assert.fail(),
      ...changes,
    };
    const own = await createConsoleServer({
      context: { ...running.context, clock, schemas },
      pagesDirectory: import.meta.dirname,
    });
    context.after(() => own.close());
    const input = JSON.stringify({ topic: "typed", format: "jsonl", from: [{ partition: 0, offset: 0 }], ...query });
    return own.inject({ url: `/export?${new URLSearchParams({ input })}`, headers: { host: "localhost" } });
  };

  await context.test(
    "an export includes the raw bytes of each key and value that it decodes with a schema",
    async () => {
      const { key, keyBase64, valueBase64 } = (await exportWithRegistry(0, { limit: 1 })).json();
      assert.equal(key, '{"total":9}');
      assert.equal(Buffer.from(keyBase64, "base64").readBigInt64BE(), 25_264_393n);
      assert.deepEqual(Buffer.from(valueBase64, "base64"), withSchema(1));
    },
  );

  await context.test("an export contains the matches of a search even if the schema registry is slow", async () => {
    assert.match((await exportWithRegistry(3000, { filter: "total > 1" })).payload, /^{"partition":0,"offset":1,.*\n$/);
  });

  await context.test("an export fails if its search needs a schema registry that does not respond", async () => {
    for (const query of [{ filter: "total > 1" }, { text: "total", newest: 1 }]) {
      const { statusCode, payload } = await exportWithRegistry(undefined, query);
      assert.notEqual(statusCode, 200);
      assert.match(payload, /schema registry does not respond/);
    }
  });

  await context.test(
    "if the schema registry refuses requests, an export with a search fails and an export without a search succeeds",
    async () => {
      const refusing = { prepare: () => Promise.reject(new Error("Unauthorized")) };
      const { statusCode, payload } = await exportWithRegistry(0, { filter: "total > 1" }, refusing);
      assert.notEqual(statusCode, 200);
      assert.match(payload, /cannot be searched: Unauthorized/);
      assert.equal((await exportWithRegistry(0, { limit: 1 }, refusing)).json().valueEncoding, "base64");
    },
  );

  await context.test(
    "an export without a search has base64 values if the schema registry does not respond",
    async () => {
      for (const query of [{ limit: 1 }, { newest: 1 }])
        assert.equal((await exportWithRegistry(undefined, query)).json().valueEncoding, "base64");
    },
  );
});

test("producing a value as JSON in the console removes the old __value_schema_id header", async (context) => {
  const schemas: SchemaReader = {
    prepare: () => undefined,
    read: () => undefined,
    write: async (_, json, original) => Buffer.from(`${json} was ${original}`),
  };
  const own = await createConsoleServer({
    context: { ...running.context, schemas },
    pagesDirectory: import.meta.dirname,
  });
  context.after(() => own.close());
  const headers = ["__key_schema_id", "__value_schema_id"].map((name) => ({ name, value: null }));
  const response = await own.inject({
    ...{ method: "POST", url: "/api/produceRecord", headers: { host: "localhost", origin: "http://localhost" } },
    payload: { topic: "typed", key: "", value: { json: "2", original: btoa("1") }, headers },
  } as const);
  const from = [{ partition: 0, offset: response.json().result.offset }];
  const saved = (await exported({ topic: "typed", format: "jsonl", from })).json();
  assert.deepEqual(
    [saved.value, saved.headers],
    ["2 was 1", [{ name: "__key_schema_id", value: null, encoding: "null" }]],
  );
});
