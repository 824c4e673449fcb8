/**
 * Normalizes the keys of a topic to the bytes that Samsa writes. Other programs may write the same key differently, for
 * example as `"caf\u00e9"` or `1.50`, while groups, joins and stores compare keys by their bytes.
 *
 * The bytes of keys with a schema, and of a connector's keys, cannot be reproduced. They become JSON when they are
 * read, and are repartitioned before a join or a store.
 */

import { toBufferView } from "@samsa/values";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { formatHasSchema } from "../../storage/formats/create-format.ts";
import type { KeyFormatAndColumns, SerializedKey } from "./flow.ts";
import { createKeyReader, createKeyWriter } from "./key-writer.ts";
import { createKeyQuoter } from "./plain-keys.ts";
import { declaredKeyType, keyWithoutWindow, memoizeByTypesHeader, type RecordHeader } from "./row-reader.ts";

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

/** `report` gets what the key loses. An invalid key stays as it is, because the reader of its row reports the reason. */
export type KeyNormalizer = (
  key: SerializedKey,
  headers: readonly RecordHeader[],
  report: (loss: string) => void,
) => SerializedKey;

/** Undefined if equal keys have equal bytes, or if they are converted with their rows. */
export function createKeyNormalizer(source: DataSource): KeyNormalizer | undefined {
  const { keyFormat: format } = source;
  const columns = columnsWithRole(source, "key");
  if (columns.length === 0 || format.name === "KAFKA" || hasIrreproducibleKeyBytes(source)) return undefined;
  const write = createKeyWriter({ format, columns });
  const quoted = createKeyQuoter(source);
  const losses = new Set<string>();
  const check = { part: source.kind === "TABLE" ? "primaryKey" : "key" } as const;
  const readersFor = memoizeByTypesHeader(source, (types) => {
    const written = declaredKeyType(source, types);
    return {
      read: createKeyReader({ format, columns }, { written }),
      readChecked: createKeyReader({ format, columns }, { written, check, report: (loss) => void losses.add(loss) }),
    };
  });
  return (key, headers, report) => {
    try {
      const { read, readChecked } = readersFor(headers);
      const given = keyWithoutWindow(key);
      const json = quoted?.(toBufferView(given)) ?? given;
      const normalized = write(read(json));
      if (normalized === null || toBufferView(given).equals(normalized)) return key;
      losses.clear();
      readChecked(json);
      for (const loss of losses) report(loss);
      return "startMs" in key ? { ...key, key: normalized } : normalized;
    } catch {
      return key;
    }
  };
}
