/**
 * Only listed responses, events and statements count as success. `SAMSA_SEEDS=500` runs that many seeds, `SAMSA_SEED=7`
 * a single one.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { type BinlogEvent, BinlogEventDecoder, bodyAt, codeAt } from "./mysql/binlog/binlog-events.ts";
import { CommittedTransactionReader } from "./mysql/binlog/committed-transactions.ts";
import { parseBinlogStatement } from "./mysql/binlog/statements.ts";
import { type BinlogPosition, initialBinlogPosition } from "./mysql/position.ts";
import { parseBulkResults } from "./opensearch/bulk-items.ts";
import { unwrapRedisReplies } from "./redis/redis-replies.ts";

const seeds = seedsOf(20);

type Pick = <Item>(items: readonly Item[]) => Item;

function seeded(title: string, rounds: number, check: (pick: Pick) => void | Promise<void>): void {
  test(title, async () => {
    for (const seed of seeds) {
      let count = 0;
      const pick: Pick = (items) =>
        items[createHash("md5").update(`${seed} ${count++}`).digest().readUInt32BE() % items.length] as never;
      try {
        for (let round = 0; round < rounds; round++) await check(pick);
      } catch (cause) {
        throw new Error(`SAMSA_SEED=${seed} fails`, { cause });
      }
    }
  });
}

seeded("the OpenSearch sink retries a bulk item that is neither a known success nor a bad document", 200, (pick) => {
  const action = pick(["index", "delete"] as const);
  const status = pick([200, 201, 202, 302, 400, 401, 403, 404, 409, 429, 503, undefined]);
  const type = pick([undefined, "index_not_found", "cluster_block", "mapper_parsing", "version_conflict_engine"]);
  const item = { status, result: "not_found", error: type && { type: `${type}_exception`, reason: "x" } };
  const listed: Readonly<Record<string, string>> = {
    ...{ "200 undefined": "written", "201 undefined": "written", "409 version_conflict_engine": "outdated" },
    ...(action === "index" ? { "400 mapper_parsing": "refused" } : { "404 undefined": "written" }),
  };
  const expected = listed[`${status} ${type}`];
  const results = () =>
    parseBulkResults([{ action, index: "i", id: "1", version: 1, document: "{}" }], { items: [{ [action]: item }] });
  if (expected === undefined) assert.throws(results);
  else assert.equal(results()[0]?.type, expected);
});

seeded("the Redis sink treats any reply other than the command's success reply as an error", 100, (pick) => {
  const name = pick(["set", "del", "hset"] as const);
  const reply = pick(["OK", "QUEUED", null, 1, -1, []]);
  const error = pick([null, new Error("READONLY")]);
  const count = pick([0, 1, 2]);
  const check = () => unwrapRedisReplies([[name, "key"]], Array(count).fill([error, reply]));
  if (count === 1 && error === null && reply === (name === "set" ? "OK" : 1)) check();
  else assert.throws(check);
});

seeded(
  "the binlog parser never classifies a row-changing statement as harmless, and marks other event types as unknown",
  50,
  (pick) => {
    const [sql, type] = pick([
      ["insert ignore into `t` values (1)", "write"],
      ["UPDATE other.a JOIN t SET x = 1", "write"],
      ["CREATE TABLE t AS SELECT 1", "write"],
      ["ANALYZE DELETE FROM t", "write"],
      ["ALTER TABLE t DROP PARTITION p", "alter"],
      ["CREATE OR REPLACE SCHEMA shop", "dropDatabase"],
      ["CREATE OR REPLACE VIEW v AS SELECT 1", "harmless"],
      ["SELECT f()", "unknown"],
      ["MERGE INTO t", "unknown"],
    ] as const);
    const prefix = pick(["", "/* CREATE USER */ ", "-- x\n", "/*!40000 ", "SET STATEMENT a=1 FOR "]);
    const statement = parseBinlogStatement(prefix + sql, "shop", "mariadb");
    assert.equal(statement.type, type, prefix + sql);
    const code = pick([0, 1, 6, 20, 26, 33, 39, 40, 172, 255]);
    const packet = Buffer.alloc(bodyAt).fill(code, codeAt, codeAt + 1);
    assert.equal(new BinlogEventDecoder(new Map(), "mariadb").decode(packet, { size: 0 } as never).type, "unknown");
  },
);

seeded(
  "the binlog source reads only committed rows, with any memory limit and restarts between transactions",
  5,
  async (pick) => {
    const log: BinlogEvent[] = [];
    const add = (event: object): number => log.push({ ...event, end: log.length + 5, timestampMs: 0 } as BinlogEvent);
    const run = (sql: string): number =>
      add({ type: "statement", statement: parseBinlogStatement(sql, "", "mariadb") });
    const committed: number[] = [];
    const prepared: { readonly xid: string; readonly rows: readonly number[] }[] = [];
    for (let number = 1; number < 20; number++) {
      const end = pick(["COMMIT", "ROLLBACK", "prepare", "XA COMMIT", "XA ROLLBACK"]);
      const earlier = end.startsWith("XA") ? prepared.shift() : undefined;
      if (end.startsWith("XA") && earlier === undefined) continue;
      const xid = earlier?.xid ?? (end === "prepare" ? `x${number}` : undefined);
      add({ type: "begin", gtid: `0-1-${number}`, isStandalone: earlier !== undefined, xid });
      const rows = [...(earlier?.rows ?? [])];
      for (let count = earlier ? 0 : pick([1, 4]); count > 0; count--) {
        run("SAVEPOINT `s`");
        rows.push(add({ type: "rows" }) + 4);
        if (pick([true, false]) && run("ROLLBACK TO `S`")) rows.pop();
      }
      if (end !== "prepare") run(end);
      else if (add({ type: end })) prepared.push({ xid: xid ?? "", rows });
      if (end.endsWith("COMMIT")) committed.push(...rows);
    }
    const open = ({ pos }: BinlogPosition) => {
      let at = pos - 4;
      return {
        hasWaiting: false,
        stop() {},
        next: async () => ({ event: log[at++] ?? assert.fail("ended"), bytes: 1 }),
      };
    };
    const start = initialBinlogPosition({ file: "binlog.000001", pos: 4, gtids: "" });
    let reader = new CommittedTransactionReader(open, start, pick([3, 1000]));
    const read: number[] = [];
    while (reader.position.pos < log.length + 4) {
      for await (const { event, isUndone } of (await reader.next())?.events ?? [])
        if (event.type === "rows" && !isUndone) read.push(event.end);
      // Without the list, prepared transactions are searched, as after a snapshot.
      const position = { ...start, ...reader.position, ...pick([{}, { prepared: [] }]) };
      if (pick([true, false])) reader = new CommittedTransactionReader(open, position, pick([3, 1000]));
    }
    assert.deepEqual(read, committed);
  },
);
