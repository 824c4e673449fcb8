/** The keys of a view in Redis, by the rules of a truncate record. */
import { printJson } from "@samsa/values";
import type { Redis } from "ioredis";
import {
  type RemovableRows,
  RemovalRefused,
  type RemovalSubject,
  requireOnlyWriter,
} from "../../connector/rows/removable-rows.ts";
import { certainRowNameOf, forbiddenDocument, unreadableDocument } from "../row-names/row-writes.ts";
import { expandTableNameFormat } from "../row-names/table-names.ts";
import { KeyPrefixOwners, keyOwnersRedisKey, redisKeyPrefixOf, redisScanPatternOf } from "./key-owners.ts";
import { batchCountsRedisKey } from "./redis-marks.ts";
import { type RedisCommand, unwrapRedisReplies } from "./redis-replies.ts";
import { isRedisValueSinkRow, readRedisRows } from "./stored-rows.ts";

const scannedKeys = 1000;

/** Rejects with RemovalRefused. */
export async function openRemovableKeys(
  redis: Redis,
  { format, isHash }: { readonly format: string; readonly isHash: boolean },
  view: RemovalSubject,
): Promise<RemovableRows> {
  const run = async (commands: readonly RedisCommand[]): Promise<unknown[]> =>
    unwrapRedisReplies(commands, await redis.pipeline(commands.map((command) => [...command])).exec());
  const keys = expandTableNameFormat(format, { topic: view.topic, source: undefined });
  if (!/\W$/.test(redisKeyPrefixOf(keys)))
    throw new RemovalRefused("key.format has no prefix that ends with a separator, such as a colon");
  requireOnlyWriter([await new KeyPrefixOwners(run).overlapping(keys, view.originalTopic)], view);
  return {
    namesOf: (changes) =>
      changes.map((change) => certainRowNameOf(change, (text) => expandTableNameFormat(format, change, text))),
    async *stored() {
      for await (const found of redis.scanStream({ match: redisScanPatternOf(keys), count: scannedKeys })) {
        const names = (found as string[]).filter((key) => key !== keyOwnersRedisKey && key !== batchCountsRedisKey);
        const documents = await readRedisRows(redis, names, isHash);
        if (documents.includes(forbiddenDocument)) throw new RemovalRefused("the Redis user may not read the keys");
        yield names.flatMap((name, at) => {
          const document = documents[at];
          if (document === undefined || document === unreadableDocument) return [];
          return { name, json: printJson(document), mayBeForeign: !isRedisValueSinkRow(name, document, keys) };
        });
      }
    },
    remove: async (rows) => void (await run(rows.map(({ name }) => ["del", name]))),
  };
}
