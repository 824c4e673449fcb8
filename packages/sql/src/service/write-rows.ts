/** Executes INSERT, UPDATE and DELETE of the dialect `postgresql`: reads the rows that they depend on, and then writes. */
import type { Kafka } from "@samsa/client";
import { messageOf } from "@samsa/env";
import type { RecordToInsert } from "../queries/insert-values.ts";
import type { PlannedWrite } from "../queries/postgresql/plan-write.ts";
import { topicRows } from "../queries/pull/source-rows.ts";
import { type QueryMemory, withAccount } from "../queries/query-memory.ts";
import type { ProcessingLog } from "../records/graph-context.ts";
import { fetchWriterSchemas } from "../sources/writer-schemas.ts";
import type { RecordProducer } from "../users/user-producer.ts";
import type { Row } from "../values/sql-value.ts";
import { estimateBytes } from "../values/value-bytes.ts";

export interface WriteContext {
  readonly kafka: Kafka;
  readonly producer: RecordProducer;
  readonly memory: QueryMemory;
  /** The last write of this server to each topic, while it runs. */
  readonly writes: Map<string, Promise<unknown>>;
}

/** Records of one statement that are in flight at a time. */
const sendsMax = 1000;

/** Writes that read run one after the other, so that `n = n + 1` and the check of a key see those before them. */
export async function executeWrite(
  plan: PlannedWrite,
  context: WriteContext,
  log: ProcessingLog,
): Promise<readonly RecordToInsert[]> {
  const { source, reads } = plan;
  if (reads !== "all" && reads.length === 0) return write(plan, [], context);
  const { writes } = context;
  const run = async () => write(plan, await readRows(plan, context, log), context);
  const result = (writes.get(source.topic) ?? Promise.resolve()).then(run, run);
  writes.set(source.topic, result);
  try {
    return await result;
  } finally {
    if (writes.get(source.topic) === result) writes.delete(source.topic);
  }
}

async function readRows({ source, reads }: PlannedWrite, context: WriteContext, log: ProcessingLog): Promise<Row[]> {
  const memory = context.memory.openAccount();
  const keys = reads === "all" ? undefined : reads.map((values) => ({ values, condition: "" }));
  const options = { kafka: context.kafka, signal: new AbortController().signal, log, memory };
  const rows: Row[] = [];
  for await (const batch of withAccount(memory, topicRows({ type: "read", source }, options, keys)))
    for (const row of batch) {
      memory.add(estimateBytes(row));
      rows.push(row);
    }
  return rows;
}

async function write(
  { source, recordsFor }: PlannedWrite,
  rows: readonly Row[],
  { producer }: WriteContext,
): Promise<readonly RecordToInsert[]> {
  await fetchWriterSchemas(source);
  const records = recordsFor(rows);
  const send = ({ key, value, timestamp }: RecordToInsert) =>
    producer.send(source.topic, { key, value, ...(timestamp === undefined ? {} : { timestamp }) });
  for (let start = 0; start < records.length; start += sendsMax) {
    const results = await Promise.allSettled(records.slice(start, start + sendsMax).map(send));
    const failures = results.filter((result) => result.status === "rejected");
    if (failures[0] === undefined) continue;
    const [cause, count] = [failures[0].reason, start + results.length - failures.length];
    throw new Error(`${count} of ${records.length} rows were written: ${messageOf(cause)}`, { cause });
  }
  return records;
}
