/** Reads the keys of a table for a verification. */
import { printUnquotedJson } from "@samsa/values";
import type { Redis } from "ioredis";
import type { ComparedTable, TargetRow, TargetTableRows } from "../../connector/rows/comparable.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import { formatRowKey, rowToDocument } from "../row-changes/document.ts";
import { documentContentOf, splitKeyText, unescapeKeyText } from "../row-names/compared-documents.ts";
import { type DocumentFields, forbiddenDocument } from "../row-names/row-writes.ts";
import { redisKeyPrefixOf, redisScanPatternOf } from "./key-owners.ts";
import { isRedisValueSinkRow, readRedisRow } from "./stored-rows.ts";

const scannedKeys = 1000;

const asHash = (fields: DocumentFields): DocumentFields =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, value === null ? null : printUnquotedJson(value)]),
  );

/** `keys` are `key.format` with everything but the key replaced. */
export function openComparedKeys(
  redis: Redis,
  { keys, isHash }: { readonly keys: string; readonly isHash: boolean },
  table: ComparedTable,
): TargetTableRows<RowChange> {
  const prefix = redisKeyPrefixOf(keys);
  const suffix = keys.slice(prefix.length).replace(/^\$\{key\}/, "");
  const storedRow = async (name: string): Promise<TargetRow[]> => {
    const document = await readRedisRow(redis, name, isHash);
    if (document === forbiddenDocument) throw new Error("The Redis user may not read the keys.");
    if (document === undefined) return [];
    const text = unescapeKeyText(name.slice(prefix.length, name.length - suffix.length), table);
    const mayBeForeign = !isRedisValueSinkRow(name, document, keys);
    return [{ name: text, content: documentContentOf(document, table), mayBeForeign }];
  };
  return {
    expected: (changes) =>
      changes.map(({ key = new Map(), row = new Map() }) => {
        const { fields } = rowToDocument(row);
        return { name: formatRowKey(key), content: documentContentOf(isHash ? asHash(fields) : fields, table) };
      }),
    async *stored() {
      for await (const names of redis.scanStream({ match: redisScanPatternOf(keys), count: scannedKeys }))
        yield (await Promise.all((names as string[]).map(storedRow))).flat();
    },
    // SCAN can return a key twice while Redis resizes its table.
    mayRepeatRows: true,
    keyOf: (name) => splitKeyText(name, table),
  };
}
