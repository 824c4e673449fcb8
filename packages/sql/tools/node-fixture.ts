/**
 * For tests of services: a node whose streams groups start without delay, and a temporary directory. Both are
 * gone after the test file.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { startNode } from "samsa";
import { rowToJson } from "../src/common/values/json-text.ts";
import type { Session } from "../src/serving/service/engine.ts";
import type { SqlService } from "../src/serving/service/sql-service.ts";

export interface TestNodeFixture {
  readonly brokers: string;
  readonly kafka: Kafka;
  readonly directory: string;
}

export async function startTestNodeFixture(): Promise<TestNodeFixture> {
  const directory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
  const node = await startNode({
    properties: { "group.streams.heartbeat.interval.ms": "100", "group.streams.min.heartbeat.interval.ms": "100" },
  });
  const brokers = node.bootstrapServers;
  const kafka = new Kafka({ brokers });
  after(async () => {
    await kafka.close();
    await node.stop();
    await rm(directory, { recursive: true, force: true });
  });
  return { brokers, kafka, directory };
}

/** A session whose queries read from the beginning. */
export const fromBeginningSession: Session = {
  properties: new Map([["auto.offset.reset", "earliest"]]),
  variables: new Map(),
};

/** Returns each row as JSON, sorted. */
export async function querySortedJsonRows(service: SqlService, text: string): Promise<string[]> {
  const result = await service.query(text, fromBeginningSession, { signal: new AbortController().signal });
  assert(result.type === "rows");
  const types = result.columns.map(({ type }) => type);
  const rows: string[] = [];
  for await (const { columns } of result.rows) rows.push(rowToJson(columns, types));
  return rows.sort();
}

const waitMsMax = 60_000;
/** The node runs in the same process, so queries without a pause would slow it down. */
const pollIntervalMs = 10;

export async function waitUntil(isSo: () => Promise<boolean>): Promise<void> {
  const deadline = AbortSignal.timeout(waitMsMax);
  while (!(await isSo())) {
    assert(!deadline.aborted, `Timed out waiting for ${isSo}`);
    await setTimeout(pollIntervalMs);
  }
}
