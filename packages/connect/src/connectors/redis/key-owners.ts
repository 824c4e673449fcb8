// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
/** Which topics write the keys of each table. All tasks and connectors store that in one hash. */
import { hasRedisErrorCode, type RedisCommand } from "./redis-replies.ts";

export const keyOwnersRedisKey = "samsa:topics";
/** Ends the field of a table's second topic. */
const second = " (second topic)";

type Run = (commands: readonly RedisCommand[]) => Promise<unknown[]>;

/** `keys` are `key.format` with everything but ${key} replaced. */
export class KeyPrefixOwners {
  readonly #run: Run;
  readonly #claimed = new Set<string>();

  constructor(run: Run) {
    this.#run = run;
  }

  /** Returns the topic that owns these keys, if this topic may not write them for that reason. */
  async claim(keys: string, topic: string, mayShare: boolean): Promise<string | undefined> {
    const claim = `${topic} ${keys}`;
    if (this.#claimed.has(claim)) return undefined;
    const [, owner = topic] = await this.#runIfPermitted([
      ["hsetnx", keyOwnersRedisKey, keys, topic],
      ["hget", keyOwnersRedisKey, keys],
    ]);
    if (owner !== topic && !mayShare) return String(owner);
    if (owner !== topic) await this.#run([["hsetnx", keyOwnersRedisKey, keys + second, topic]]);
    this.#claimed.add(claim);
    return undefined;
  }

  /** Returns another topic whose keys can begin like these. */
  async overlapping(keys: string, topic: string): Promise<string | undefined> {
    const [owners = {}] = await this.#runIfPermitted([["hgetall", keyOwnersRedisKey]]);
    const prefix = redisKeyPrefixOf(keys);
    const overlaps = (other: string): boolean => other.startsWith(prefix) || prefix.startsWith(other);
    const all = Object.entries(owners as Readonly<Record<string, string>>);
    return all.find(([each, owner]) => owner !== topic && overlaps(redisKeyPrefixOf(each)))?.[1];
  }

  /** Returns no replies if the user may only use the keys of its tables, or if another node of a cluster has the hash. */
  #runIfPermitted(commands: readonly RedisCommand[]): Promise<unknown[]> {
    return this.#run(commands).catch((error) => {
      if (hasRedisErrorCode(error, ["NOPERM", "MOVED", "ASK"])) return [];
      throw error;
    });
  }
}

export const redisKeyPrefixOf = (keys: string): string => keys.split("${key}")[0] ?? "";

/** Returns the pattern for SCAN. */
export const redisScanPatternOf = (keys: string): string =>
  keys
    .split("${key}")
    .map((text) => text.replaceAll(/[\\*?[\]]/g, "\\$&"))
    .join("*");
