/**
 * Notices that a source's topic was deleted and created again, before a sample's offsets are compared with a view's.
 * The new topic can have the same offsets as the former topic, so the view would look current. The view's task learns
 * of the new topic only with its next fetch.
 */
import type { TopicInfo } from "@samsa/client";
import { BoundedMap } from "@samsa/env";
import type { TrackedQuery } from "./tracked-query.ts";

const topicsMax = 100_000;

export class SourceIds {
  readonly #queries: ReadonlySet<TrackedQuery>;
  /** By topic, the id that the views were last compared with. */
  readonly #ids = new BoundedMap<string, string>(topicsMax);
  #checking: Promise<unknown> = Promise.resolve();

  constructor(queries: ReadonlySet<TrackedQuery>) {
    this.#queries = queries;
  }

  /** Resolves when each view that has read a former topic is marked as possibly wrong. Never rejects. */
  readonly check = (topics: readonly TopicInfo[]): Promise<unknown> => {
    const changed = topics.filter(({ name, id }) => this.#ids.get(name) !== id);
    if (changed.length === 0) return this.#checking;
    for (const { name, id } of changed) this.#ids.set(name, id);
    const checks = Array.from(this.#queries, ({ watch }) => watch?.input.compareIds(changed));
    this.#checking = Promise.all([this.#checking, ...checks]).then(() => {});
    return this.#checking;
  };
}
