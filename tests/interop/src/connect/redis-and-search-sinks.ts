/** A Redis and an OpenSearch of the test, to which topics are copied. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseExactJson } from "@samsa/values";
import { Redis } from "ioredis";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { freePorts } from "../targets.ts";

interface Row {
  readonly id: number;
  readonly changes: number;
}

const startMsMax = 240_000;
const hitsMax = 10_000;
const textOf = ({ id, changes }: Row): string => `${id} ${changes}`;

export class RedisAndSearchSinks {
  readonly redisUrl: string;
  readonly searchUrl: string;
  readonly #redis: Redis;
  readonly #daemons: readonly Daemon[];
  readonly #directory: string;

  private constructor(ports: readonly number[], daemons: readonly Daemon[], directory: string) {
    this.redisUrl = `redis://127.0.0.1:${ports[0]}`;
    this.searchUrl = `http://127.0.0.1:${ports[1]}`;
    this.#redis = new Redis(this.redisUrl);
    this.#daemons = daemons;
    this.#directory = directory;
  }

  static async start(): Promise<RedisAndSearchSinks> {
    const ports = await freePorts(3);
    const directory = mkdtempSync(join(tmpdir(), "samsa-copies-"));
    mkdirSync(join(directory, "config"));
    writeFileSync(join(directory, "config", "opensearch.yml"), `path.repo: ${join(directory, "snapshots")}`);
    const [redisPort = "", ...searchPorts] = ports.map(String);
    const redis = startDaemon("redis-server", ["--port", redisPort, "--save", "", "--bind", "127.0.0.1"]);
    const libraries = join(paths.search, "libs");
    const java = ["-Xmx512m", "-cp", `${join(libraries, "*")}:${libraries}`, "SearchNode"];
    const search = startDaemon("java", [...java, directory, ...searchPorts]);
    await redis.printed(/Ready to accept connections/);
    await search.printed(/search node started/, startMsMax);
    return new RedisAndSearchSinks(ports, [redis, search], directory);
  }

  async rowsInRedis(table: string): Promise<string[]> {
    return (await this.documentsInRedis<Row>(table)).map(textOf).sort();
  }

  async rowsInSearch(table: string): Promise<string[]> {
    return (await this.documentsInSearch<Row>(table)).map(textOf).sort();
  }

  async keysInRedis(table: string): Promise<string[]> {
    return (await this.#redis.keys(`${table}:*`)).sort();
  }

  /** Returns the URL of a new user with these ACL rules. */
  async addRedisUser(name: string, ...rules: string[]): Promise<string> {
    await this.#redis.call("ACL", "SETUSER", name, "on", ">secret", ...rules);
    return this.redisUrl.replace("//", `//${name}:secret@`);
  }

  hashInRedis(key: string): Promise<Record<string, string>> {
    return this.#redis.hgetall(key);
  }

  async documentsInRedis<Document>(table: string): Promise<Document[]> {
    const keys = await this.keysInRedis(table);
    const texts = keys.length === 0 ? [] : await this.#redis.mget(keys);
    return texts.map((text) => parseExactJson(text ?? "{}") as Document);
  }

  /** Returns none until the index has the field `sortedBy`. */
  async documentsInSearch<Document>(table: string, sortedBy = "id"): Promise<Document[]> {
    const rows: Document[] = [];
    await fetch(`${this.searchUrl}/${table}/_refresh`, { method: "POST" });
    for (let after: unknown[] | undefined; ;) {
      const response = await fetch(`${this.searchUrl}/${table}/_search`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ size: hitsMax, sort: [{ [sortedBy]: "asc" }], ...(after && { search_after: after }) }),
      });
      const { hits = { hits: [] } } = parseExactJson(await response.text()) as {
        readonly hits?: { readonly hits: readonly { readonly _source: Document; readonly sort: unknown[] }[] };
      };
      rows.push(...hits.hits.map(({ _source }) => _source));
      after = hits.hits.at(-1)?.sort;
      if (hits.hits.length < hitsMax) return rows;
    }
  }

  async close(): Promise<void> {
    this.#redis.disconnect();
    await Promise.all(this.#daemons.map((daemon) => daemon.end("SIGKILL")));
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
