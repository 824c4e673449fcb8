/** Batches with three kinds of records, which compress differently. Each run has the same keys and values. */
import { constants, zstdCompressSync } from "node:zlib";
import { SeededPrng } from "@samsa/env/simulated";
import {
  buildRecordBatch,
  compression,
  type RecordToWrite,
  recordBatch,
  recordBatchHeaderBytes,
} from "@samsa/protocol/records";
import { Orders } from "./orders.ts";

const codecs = {
  none: compression.NONE,
  lz4: compression.LZ4,
  snappy: compression.SNAPPY,
  zstd: compression.ZSTD,
  gzip: compression.GZIP,
};
export type CodecName = keyof typeof codecs;
export const codecNames = Object.keys(codecs) as readonly CodecName[];

export const recordKinds = ["orders", "logs", "encrypted"] as const;
export type RecordKind = (typeof recordKinds)[number];

/** With fewer different records, the processor would learn their branches. */
const recordsMin = 5000;
const recordsByKind = new Map<RecordKind, RecordToWrite[]>();

export function prepareBatches(kind: RecordKind, codec: CodecName, batchRecords: number): Buffer[] {
  const length = Math.ceil(recordsMin / batchRecords);
  const known = recordsByKind.get(kind) ?? [];
  const records = known.length >= length * batchRecords ? known : createRecords(kind, length * batchRecords);
  recordsByKind.set(kind, records);
  return Array.from({ length }, (_, index) =>
    buildBatch(records.slice(index * batchRecords, (index + 1) * batchRecords), codec),
  );
}

function createRecords(kind: RecordKind, length: number): RecordToWrite[] {
  if (kind === "orders") return new Orders().records(length);
  const random = new SeededPrng(1);
  return Array.from({ length }, (_, index) => ({
    timestamp: Date.now(),
    key: Buffer.from(`web-${random.integer(40)}`),
    value: kind === "logs" ? Buffer.from(logLine(random, index)) : random.bytes(200),
  }));
}

/** About 650 bytes, most of which repeat. */
function logLine(random: SeededPrng, index: number): string {
  const anyOf = <Value>(...values: Value[]): Value => values[random.integer(values.length)]!;
  const system = anyOf("Windows NT 10.0; Win64; x64", "Macintosh; Intel Mac OS X 10_15_7", "X11; Linux x86_64");
  return JSON.stringify({
    "@timestamp": new Date(1_800_000_000_000 + 3 * index).toISOString(),
    level: anyOf("INFO", "INFO", "INFO", "WARN"),
    logger: "com.example.shop.http.AccessLogFilter",
    message: "The request has been completed",
    service: { name: "storefront", version: "4.12.1", environment: "production", region: "eu-central-1" },
    kubernetes: { namespace: "shop", pod: `storefront-7d9f8b6c54-${random.integer(40)}` },
    traceId: random.bytes(16).toString("hex"),
    http: {
      method: anyOf("GET", "GET", "POST"),
      path: `/api/v2/${anyOf("products", "carts", "orders", "customers")}/${random.integer(1e5)}`,
      status: anyOf(200, 200, 200, 201, 404),
      durationMs: random.integer(400),
      clientAddress: `10.4.${random.integer(256)}.${random.integer(256)}`,
      userAgent: `Mozilla/5.0 (${system}) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36`,
      referrer: "https://shop.example.com/",
    },
  });
}

/** zstd frames have no content size, as from Java's producer. */
function buildBatch(records: RecordToWrite[], codec: CodecName): Buffer {
  if (codec !== "zstd") return buildRecordBatch({ records, compression: codecs[codec] });
  const plain = buildRecordBatch({ records });
  const params = { [constants.ZSTD_c_contentSizeFlag]: 0 };
  const frame = zstdCompressSync(plain.subarray(recordBatchHeaderBytes), { params });
  const batch = Buffer.concat([plain.subarray(0, recordBatchHeaderBytes), frame]);
  recordBatch.setSizeInBytes(batch, 0, batch.length);
  recordBatch.setCompression(batch, 0, compression.ZSTD);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  return batch;
}
