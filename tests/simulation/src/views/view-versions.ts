/** Replaces views at random, and knows the query behind each of their steps. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { ViewProgress } from "@samsa/client/internals";
import type { Random } from "@samsa/env";
import type { SqlServers } from "./sql-servers.ts";

export interface VersionedStep extends ViewProgress {
  /** Undefined for the first version. */
  readonly writer: string | undefined;
}

/** They keep the key and the types. The last one can add a source. */
const filters = ["true", "a > 1", "b < 3 OR b IS NULL", "c IS NOT NULL", "EXISTS (SELECT 1 FROM u WHERE u.a = q.a)"];

const inline = (views: Iterable<readonly [string, string]>, name: string): string =>
  `WITH ${Array.from(views, ([each, text]) => `${each} AS (${text})`)} SELECT * FROM ${name}`;

export class ViewVersions {
  readonly newest: Map<string, string>;
  readonly #first: ReadonlyMap<string, string>;
  readonly #byQueryId = new Map<string | undefined, string | undefined>();

  constructor(first: Record<string, string>) {
    this.#first = new Map(Object.entries(first));
    this.newest = new Map(this.#first);
  }

  /** The replacement continues beside further writes, faults and replacements. */
  async replace(servers: SqlServers, host: string, name: string, random: Random): Promise<void> {
    const text = `SELECT * FROM (${this.#first.get(name)}) q WHERE ${filters[random.integer(filters.length)]}`;
    const isSame = text === this.newest.get(name);
    await servers.begin(
      host,
      isSame ? `REFRESH MATERIALIZED VIEW ${name};` : `CREATE OR REPLACE MATERIALIZED VIEW ${name} AS ${text};`,
    );
    this.newest.set(name, text);
    for (const [id, { target }] of servers.on(host).runningQueries)
      if (!this.#byQueryId.has(id)) this.#byQueryId.set(id, this.newest.get(target.topic));
  }

  newestQueryOf(name: string): string {
    return inline(this.newest, name);
  }

  /** It has each inner view in the version that the step has read. */
  queryAt(name: string, step: VersionedStep, all: ReadonlyMap<string, readonly VersionedStep[]>): string {
    const views = new Map(this.#first);
    const isPart = (part: VersionedStep, field: "sources" | "views"): boolean =>
      [...part[field]].every(([topic, ends]) => isDeepStrictEqual(ends, step[field].get(topic)));
    for (const view of [name, ...step.views.keys()]) {
      const isRead = (each: VersionedStep): boolean =>
        isDeepStrictEqual(each.ends, step.views.get(view)) && isPart(each, "sources") && isPart(each, "views");
      const { writer } = view === name ? step : (all.get(view)?.find(isRead) ?? assert.fail(`no step of ${view} fits`));
      views.set(view, this.#byQueryId.get(writer) ?? (views.get(view) as string));
    }
    return inline(views, name);
  }
}
