// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** The connector `redis`: one key for each row, which holds it as JSON or as a hash. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { printJson, printUnquotedJson } from "@samsa/values";
import type { Redis } from "ioredis";
import { messageWithCauses } from "../../connect-error.ts";
import { type ConnectorContext, RecordRefused, type SinkContext } from "../../connector/index.ts";
import type { RowChange } from "../../connector/rows/row-change.ts";
import type { MarkingSink } from "../../connector/rows/target-mark.ts";
import { requireWellFormedText } from "../../connector/values/well-formed-text.ts";
import { rowSink } from "../../rows/row-sink.ts";
import { keptRowsProblem, type RowWriter, type SinkRows } from "../../rows/row-writer.ts";
import { rowSinkSettings } from "../row-changes/row-settings.ts";
import { canTableNamesCollide, mergeTablesSetting, tableNameCollision } from "../row-names/collisions.ts";
import {
  type ChangeWithRowName,
  changesWithRowNames,
  planRowWrites,
  type RowDocumentWrite,
} from "../row-names/row-writes.ts";
import { expandTableNameFormat } from "../row-names/table-names.ts";
import { refuseStackOverflow } from "../serialize-or-refuse.ts";
import { silenceMsMax } from "../silent-connection.ts";
import { trustedCertificatesSetting } from "../trusted-certificates.ts";
import { openComparedKeys } from "./compared-keys.ts";
import { KeyPrefixOwners, keyOwnersRedisKey, redisKeyPrefixOf, redisScanPatternOf } from "./key-owners.ts";
import { batchCountsRedisKey, createRedisMarks } from "./redis-marks.ts";
import { hasRedisErrorCode, type RedisCommand, unlessForbidden, unwrapRedisReplies } from "./redis-replies.ts";
import { openRemovableKeys } from "./removable-keys.ts";
import { filterRedisKeysWithRows, readRedisRow } from "./stored-rows.ts";

const definitions = {
  url: {
    type: "password",
    importance: "high",
    doc: "The server, as redis://user:password@host:port/database; rediss:// with TLS.",
  },
  "ssl.truststore.certificates": trustedCertificatesSetting,
  "key.format": {
    type: "string",
    default: "${table}:${key}",
    doc: "The key of a row, with ${topic}, ${schema}, ${table} and ${key}.",
    check: (format: string) =>
      !format.includes("${key}") && /\$\{(?!(?:topic|schema|table)\})/.test(format)
        ? "Columns cannot be named, so all rows would get the same key. Use ${key}."
        : undefined,
  },
  "tables.merge": mergeTablesSetting,
  "value.type": {
    type: "string",
    default: "json",
    values: ["json", "hash"],
    doc: "Whether a row is stored as JSON text or as a hash with a field for each column.",
  },
  "hash.replace": {
    type: "boolean",
    default: false,
    doc: "Whether a record replaces the whole hash. Otherwise the fields that it omits keep their values.",
  },
  ...rowSinkSettings,
} as const;

type Context = SinkContext<typeof definitions>;

/** Their values are read together, and can be large. */
const scannedKeys = 200;
const responseMsMax = 10_000;

export const redisSink = rowSink(
  { needsKeys: true, formatSetting: "key.format" },
  {
    config: definitions,
    doc: "Keeps rows in Redis, a key for each.",
    async openTarget(context) {
      const { "key.format": format, "value.type": type } = context.config;
      const redis = await connect(context);
      return {
        nameOf: (table) => expandTableNameFormat(format, table),
        open: (table) => openComparedKeys(redis, { sink: context.name, format, isHash: type === "hash" }, table),
        openRemovable: (view) => openRemovableKeys(redis, { format, isHash: type === "hash" }, view),
        [Symbol.asyncDispose]: async () => redis.disconnect(),
      };
    },
    async open(context, rows): Promise<MarkingSink> {
      const redis = await connect(context);
      const writer = new RedisWriter(redis, context, rows);
      const marks = createRedisMarks(redis, context.logger);
      return {
        targetMarks: {
          ...marks,
          advance(target, name, batches) {
            const advancing = marks.advance(target, name, batches);
            return batches === 0 ? advancing : reportIfUnresponsive(redis, context, advancing);
          },
        },
        write(records) {
          marks.written.add("database");
          return reportIfUnresponsive(redis, context, rows.write(records, writer).catch(refuseStackOverflow));
        },
        close: () => redis.disconnect(),
      };
    },
  },
);

/** The sink waits for minutes, because the commands of an abandoned connection could be executed after later ones. */
function reportIfUnresponsive<Result>(redis: Redis, context: Context, writing: Promise<Result>): Promise<Result> {
  let { bytesRead } = redis.stream;
  const check = (): void => {
    if (redis.commandQueue.length > 0 && redis.stream.bytesRead === bytesRead)
      context.retrying(`Redis does not respond. The sink waits for it, and reconnects after ${silenceMsMax / 1000} s.`);
    bytesRead = redis.stream.bytesRead;
    timer = context.clock.setTimer(responseMsMax, check);
  };
  let timer = context.clock.setTimer(responseMsMax, check);
  return writing.finally(() => timer.cancel());
}

async function connect({ config, logger, signal }: ConnectorContext<typeof definitions>): Promise<Redis> {
  // The package is CommonJS, whose names are only found behind `default` once it is bundled.
  const { Redis } = (await import("ioredis")).default;
  const ca = config["ssl.truststore.certificates"];
  const redis = new Redis(config.url, {
    // A command fails at once while the server is away, and the worker writes the batch again.
    maxRetriesPerRequest: 0,
    socketTimeout: silenceMsMax,
    lazyConnect: true,
    enableOfflineQueue: false,
    ...(ca === undefined ? {} : { tls: { ca } }),
  });
  let reason: Error | undefined;
  redis.on("error", (error) => {
    reason = error;
    if (!signal.aborted) logger.debug("Redis cannot be reached", { problem: error.message });
  });
  try {
    await redis.connect();
    // If the database of the URL does not exist, ioredis continues with database 0.
    if (redis.options.db) await redis.select(redis.options.db);
    return redis;
  } catch (error) {
    redis.disconnect();
    // The error of the call itself says no more than "Connection is closed."
    throw new Error(`Redis cannot be reached: ${messageWithCauses(reason ?? error)}`);
  }
}

class RedisWriter implements RowWriter {
  readonly #rows: SinkRows;
  readonly #redis: Redis;
  readonly #context: Context;
  readonly #isHash: boolean;
  readonly #replacesHashes: boolean;
  readonly #owners = new KeyPrefixOwners((commands) => this.#run(commands));
  /** A cluster refuses transactions with the keys of several hash slots, even if one node has all of them. */
  #hasSeveralSlots = false;

  constructor(redis: Redis, context: Context, rows: SinkRows) {
    this.#rows = rows;
    this.#redis = redis;
    this.#context = context;
    this.#isHash = context.config["value.type"] === "hash";
    this.#replacesHashes = this.#isHash && context.config["hash.replace"];
  }

  async writeRows(changes: readonly RowChange[]): Promise<void> {
    for (const change of new Map(changes.map((each) => [tableOf(each), each])).values()) await this.#claim(change);
    await this.#writeRows(changes.flatMap((change) => named(change, this.#context.config["key.format"])));
  }

  async #writeRows(changes: readonly ChangeWithRowName[]): Promise<void> {
    try {
      while (!(await this.#tryWrite(changes))) this.#context.signal.throwIfAborted();
    } catch (error) {
      if (this.#hasSeveralSlots || !hasRedisErrorCode(error, ["CROSSSLOT"])) throw error;
      this.#hasSeveralSlots = true;
      await this.#writeRows(changes);
    }
  }

  /** Returns false if another task has written a key that two rows can have. */
  async #tryWrite(changes: readonly ChangeWithRowName[]): Promise<boolean> {
    const contested = changes.flatMap(({ name, escapedName }) => (escapedName === undefined ? [] : [name]));
    const isWatched = contested.length > 0 && (await this.#watch(contested));
    const writes = await planRowWrites(changes, {
      isPlaceholder: this.#rows.isPlaceholder,
      report: this.#rows.report,
      keepsFields: this.#isHash && !this.#replacesHashes,
      read: (names) => Promise.all(names.map((name) => readRedisRow(this.#redis, name, this.#isHash))),
    });
    const commands = writes.map((write) => commandsOf(write, this.#isHash, this.#replacesHashes));
    // A replaced hash is deleted first, which neither a reader nor a retry may see.
    if (!isWatched && !this.#replacesHashes) {
      await this.#run(commands.flat());
      return true;
    }
    const transactions = this.#hasSeveralSlots ? commands : [commands.flat()];
    return (await Promise.all(transactions.map((each) => this.#runTransaction(each)))).every(Boolean);
  }

  /** Returns false if the keys cannot be watched, and reports that. */
  async #watch(keys: string[]): Promise<boolean> {
    if (!this.#hasSeveralSlots && (await unlessForbidden(this.#redis.watch(keys))) !== undefined) return true;
    const risk = "so two tasks can replace each other's rows whose keys have the same text";
    this.#rows.report(
      this.#hasSeveralSlots
        ? createProblem(
            "risky-setting",
            "",
            `Redis Cluster cannot watch keys of several hash slots, ${risk}. That is harmless with a single task.`,
          )
        : createProblem("risky-setting", "", `The Redis user may not use WATCH, ${risk}. Give it +@transaction.`),
    );
    return false;
  }

  /** Returns false if a watched key has changed. */
  async #runTransaction(commands: readonly RedisCommand[]): Promise<boolean> {
    const replies = await this.#redis.multi(commands.map((command) => [...command])).exec();
    if (replies !== null) unwrapRedisReplies(commands, replies);
    return replies !== null;
  }

  async truncate(change: RowChange): Promise<string | undefined> {
    await this.#claim(change);
    const keys = expandTableNameFormat(this.#context.config["key.format"], change);
    const problem = await this.#findProblem(keys, change);
    if (problem === undefined && (await unlessForbidden(this.#deleteRows(keys, change).then(() => true)))) return;
    return problem ?? "the user may not scan, read or delete them";
  }

  keptRowsProblem(change: RowChange, reason: string): Problem {
    const keys = redisScanPatternOf(expandTableNameFormat(this.#context.config["key.format"], change));
    const outcome = `Redis keeps its earlier rows, because ${reason}. Of the keys ${keys}, delete those whose rows no longer exist.`;
    return keptRowsProblem(change.topic, change.topic, outcome);
  }

  async #deleteRows(keys: string, change: RowChange): Promise<void> {
    let kept: string | undefined;
    for await (const found of this.#redis.scanStream({ match: redisScanPatternOf(keys), count: scannedKeys })) {
      this.#context.signal.throwIfAborted();
      const names = (found as string[]).filter((key) => key !== keyOwnersRedisKey && key !== batchCountsRedisKey);
      const own = new Set(await filterRedisKeysWithRows(this.#redis, names, keys));
      kept ??= names.find((name) => !own.has(name));
      await this.#run(Array.from(own, (key) => ["del", key]));
    }
    if (kept === undefined) return;
    this.#rows.report(
      createProblem(
        "rows-not-deleted",
        change.topic,
        `The table of ${change.topic} was truncated or is read again. Redis keeps keys such as ${kept.slice(0, 200)}, whose values are not rows with that key. Delete them unless they belong to another program.`,
      ),
    );
  }

  /** Returns why the keys that match may include others than the earlier rows of the topic. */
  async #findProblem(keys: string, change: RowChange): Promise<string | undefined> {
    const { config, kafka } = this.#context;
    const { originalTopic: own } = change.record;
    if (!/[^\w]$/.test(redisKeyPrefixOf(keys)))
      return "key.format has no prefix that ends with a separator, such as a colon";
    // The first release did not store the topics of its keys.
    const isAlike = (topic: string): boolean =>
      topic !== own && expandTableNameFormat(config["key.format"], { ...change, topic, source: undefined }) === keys;
    const other =
      (await this.#owners.overlapping(keys, own)) ?? [...kafka.cluster.metadata.topics.keys()].find(isAlike);
    return other && `the topic ${other} may have such keys, too`;
  }

  async #claim(change: RowChange): Promise<void> {
    const { "key.format": format, "tables.merge": isMerged } = this.#context.config;
    const keys = expandTableNameFormat(format, change);
    const topic = change.record.originalTopic;
    const owner = await this.#owners.claim(keys, topic, !canTableNamesCollide(format, isMerged));
    if (owner !== undefined)
      throw tableNameCollision(`the keys ${redisScanPatternOf(keys)}`, [owner, topic], "key.format");
  }

  async #run(commands: readonly RedisCommand[]): Promise<unknown[]> {
    if (commands.length === 0) return [];
    return unwrapRedisReplies(commands, await this.#redis.pipeline(commands.map((command) => [...command])).exec());
  }
}

const tableOf = ({ topic, source, record }: RowChange): string =>
  `${record.originalTopic} ${topic} ${source?.schema} ${source?.table}`;

function named(change: RowChange, format: string): ChangeWithRowName[] {
  const { key, record } = change;
  if (key === undefined) throw new RecordRefused(record, "the record has no key, and each row needs one");
  return changesWithRowNames(change, key, (text) => expandTableNameFormat(format, change, text));
}

/** In a hash, columns that are null have no field. */
function commandsOf(
  { change, name, document }: RowDocumentWrite,
  isHash: boolean,
  replacesHash: boolean,
): RedisCommand[] {
  if (document === undefined) return [["del", name]];
  if (!isHash) return [["set", name, printJson(document)]];
  const entries = Object.entries(document);
  const missing = entries.filter(([, value]) => value === null).map(([column]) => column);
  const texts = entries
    .filter(([, value]) => value !== null)
    .flatMap(([column, value]) => [column, printUnquotedJson(value)])
    .map((text) => requireWellFormedText(change.record, text));
  const commands: RedisCommand[] = [];
  if (replacesHash) commands.push(["del", name]);
  else if (missing.length > 0) commands.push(["hdel", name, ...missing]);
  if (texts.length > 0) commands.push(["hset", name, ...texts]);
  return commands;
}
