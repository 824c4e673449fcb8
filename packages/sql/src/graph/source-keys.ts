/**
 * Normalizes the keys of a topic to the bytes that Samsa writes. Other programs may write the same key differently, for
 * example as `"caf\u00e9"` or `1.50`, while groups, joins and stores compare keys by their bytes.
 */
import { bytes, type ValueType } from "@samsa/streams";
import { bufferOf } from "@samsa/values";
import { hasSchema } from "../formats/format-of.ts";
import { columnsOf, type Source } from "../sources/source.ts";
import type { Key, KeyLayout } from "./flow.ts";
import type { ProcessingLog } from "./graph-context.ts";
import { keyReader, keyWriter } from "./key-writer.ts";
import { keyBytes, undecodedBytes } from "./row-reader.ts";

/**
 * Whether SQL cannot reproduce the bytes of the keys, and so their partitions: they depend on a schema id, or on a
 * connector. Such keys are converted to JSON when they are read.
 */
export function hasIrreproducibleKeys(source: Source): boolean {
  return source.envelope !== undefined || (hasSchema(source.keyFormat.name) && columnsOf(source, "key").length > 0);
}

/** The keys of the source's rows inside a query. */
export function keyLayoutOf(source: Source): KeyLayout {
  return {
    format: hasIrreproducibleKeys(source) ? { name: "JSON" } : source.keyFormat,
    columns: columnsOf(source, "key"),
  };
}

export function sourceKeys(source: Source, log: ProcessingLog): ValueType<Key> {
  const { keyFormat: format, window } = source;
  const columns = columnsOf(source, "key");
  if (columns.length === 0 || format.name === "KAFKA") return keyBytes(window);
  if (hasIrreproducibleKeys(source)) return keyBytes(window, undecodedBytes(format));
  const read = keyReader({ format, columns });
  const write = keyWriter({ format, columns });
  const misfits = new Set<string>();
  const readChecked = keyReader(
    { format, columns },
    {
      report: (misfit) => void misfits.add(misfit),
      check: { part: source.kind === "TABLE" ? "primaryKey" : "key" },
    },
  );
  return keyBytes(window, {
    encode: bytes.encode,
    decode(key) {
      try {
        const normalized = write(read(key)) ?? key;
        if (bufferOf(key).equals(normalized)) return normalized;
        misfits.clear();
        readChecked(key);
        for (const reason of misfits) log({ doing: `reading a record of ${source.topic}`, reason });
        return normalized;
      } catch {
        // The row is unreadable too, and its reader reports the reason.
        return key;
      }
    },
  });
}
