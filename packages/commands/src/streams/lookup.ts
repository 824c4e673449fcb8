/** `samsa streams lookup`: the committed rows of a store. */
import type { Kafka, ValueType } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { lookUpStore, type StoreRow } from "@samsa/streams/admin";
import { printJson } from "@samsa/values";
import { ClusterSchemaRegistry } from "../records/cluster-registry.ts";
import { type DecodedValue, SchemaDecodedValue } from "../records/registry-values.ts";
import { printResult } from "../terminal/output.ts";
import { createProgressPrinter } from "../terminal/progress.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { formatTimestamp, formatWindow } from "../terminal/time.ts";
import type { StreamsOptions } from "./options.ts";

export interface LookupOptions extends StreamsOptions {
  readonly max?: number;
}

type ShownRow = Omit<StoreRow, "valueBytes">;

export const defaultRowsMax = 100;

export async function lookUpKey(
  terminal: Terminal,
  kafka: Kafka,
  [applicationId = "", store = "", key]: readonly string[],
  options: LookupOptions,
): Promise<void> {
  const progress = createProgressPrinter(terminal);
  const onProgress = (read: number, total: number): void => progress(`Read ${read} of ${total} changes.`);
  const lookup = { applicationId, store, key, rowsMax: options.max ?? defaultRowsMax, onProgress };
  const found = await lookUpStore(kafka, lookup, new Deadline(kafka.cluster.world.clock, options.timeout));
  await using registry = new ClusterSchemaRegistry(kafka, options, terminal);
  const type = registry.values(false);
  const rows: ShownRow[] = [];
  for (const row of found.rows) rows.push(await withSchema(row, type));
  const table = formatTable(rows, {
    KEY: (row) => row.key,
    ...(rows.some(({ startMs }) => startMs !== undefined) && { WINDOW: formatWindow }),
    TIMESTAMP: ({ timestamp }) => formatTimestamp(timestamp),
    PARTITION: ({ partition }) => partition,
    VALUE: ({ value }) => value ?? "deleted",
  });
  const nothing = `The store ${store} has no ${key === undefined ? "rows" : `row for ${key}`}.\n`;
  printResult(terminal, options, { ...found, rows }, () => table || nothing);
  if (!found.isComplete) terminal.writeMessage("The store may have more rows. --max shows more, up to 16 MiB.");
}

async function withSchema({ valueBytes, ...row }: StoreRow, type: ValueType<DecodedValue>): Promise<ShownRow> {
  if (valueBytes === null) return row;
  await type.prepare?.(valueBytes);
  const decoded = type.decode(valueBytes);
  return decoded instanceof SchemaDecodedValue ? { ...row, value: printJson(decoded.value) } : row;
}
