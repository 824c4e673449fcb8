/**
 * Normalizes the keys of a topic to the bytes that Samsa writes. Other programs may write the same key differently, for
 * example as `"caf\u00e9"` or `1.50`, while groups, joins and stores compare keys by their bytes.
 */
import { bytes, type ValueType } from "@samsa/streams";
import { toBufferView } from "@samsa/values";
import { formatHasSchema } from "../formats/create-format.ts";
import { columnsWithRole, type DataSource } from "../sources/source.ts";
import type { KeyFormatAndColumns, SerializedKey } from "./flow.ts";
import type { ProcessingLog } from "./graph-context.ts";
import { createKeyReader, createKeyWriter } from "./key-writer.ts";
import { rawBytesValueType, serializedKeyType } from "./row-reader.ts";

/**
 * Whether SQL cannot reproduce the bytes of the keys, and so their partitions: they depend on a schema id, or on a
 * connector. Such keys are converted to JSON when they are read.
 */
export function hasIrreproducibleKeyBytes(source: DataSource): boolean {
  return (
    source.envelope !== undefined ||
    (formatHasSchema(source.keyFormat.name) && columnsWithRole(source, "key").length > 0)
  );
}

/** The keys of the source's rows inside a query. */
export function sourceKeyFormatAndColumns(source: DataSource): KeyFormatAndColumns {
  return {
    format: hasIrreproducibleKeyBytes(source) ? { name: "JSON" } : source.keyFormat,
    columns: columnsWithRole(source, "key"),
  };
}

export function sourceKeyValueType(source: DataSource, log: ProcessingLog): ValueType<SerializedKey> {
  const { keyFormat: format, window } = source;
  const columns = columnsWithRole(source, "key");
  if (columns.length === 0 || format.name === "KAFKA") return serializedKeyType(window);
  if (hasIrreproducibleKeyBytes(source)) return serializedKeyType(window, rawBytesValueType(format));
  const read = createKeyReader({ format, columns });
  const write = createKeyWriter({ format, columns });
  const losses = new Set<string>();
  const readChecked = createKeyReader(
    { format, columns },
    {
      report: (loss) => void losses.add(loss),
      check: { part: source.kind === "TABLE" ? "primaryKey" : "key" },
    },
  );
  return serializedKeyType(window, {
    encode: bytes.encode,
    decode(key) {
      try {
        const normalized = write(read(key)) ?? key;
        if (toBufferView(key).equals(normalized)) return normalized;
        losses.clear();
        readChecked(key);
        for (const reason of losses) log({ doing: `reading a record of ${source.topic}`, reason });
        return normalized;
      } catch {
        // The row is unreadable too, and its reader reports the reason.
        return key;
      }
    },
  });
}
