/**
 * Removes the records that have a column which was excluded later. The source writes all rows again, and the topic is
 * then compacted at once. Unlike a deletion of records, that keeps the tombstones for readers that are behind.
 *
 * Invariants for callers: `begin` precedes the table's first record without the column; its batches follow the position
 * that lists the snapshot.
 */
import { createProblem } from "@samsa/health/problems";
import type { SettingDefinitions, SourceBatch, SourceContext } from "../../../connector/index.ts";
import { withdrawnColumnsKind } from "../../../connector/rows/table-lists.ts";
import { fetchTopicEnd, type TopicEnd } from "../../../connector/topics/topic-records.ts";
import { problemReporterOf } from "../../../problems/problem-reporter.ts";
import { readTopicFrom } from "../../../rows/topic-keys.ts";
import type { TopicRoutingContext } from "../earlier-rows.ts";
import { SnapshottedTables } from "../known-tables.ts";

type Context = Omit<TopicRoutingContext, "config"> &
  Pick<SourceContext<SettingDefinitions>, "offsetOf" | "clock" | "signal" | "logger">;

interface AffectedTopic extends TopicEnd {
  /** Its own values of `promptCompaction`. Undefined if it is not compacted for this, or no longer. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
}

interface Withdrawal {
  readonly columns: readonly string[];
  readonly topics: readonly AffectedTopic[];
  /** When all rows were written again. */
  readonly sinceMs?: number;
}

const promptCompaction = { "min.compaction.lag.ms": "0", "max.compaction.lag.ms": "5000" };
/** Records that nothing has replaced stay, and the topic must not be compacted without a pause for ever. */
const compactionMsMax = 3_600_000;
const checkMs = { min: 2000, max: 60_000 };

export class WithdrawnColumns {
  readonly #context: Context;
  readonly #stored: SnapshottedTables<Withdrawal>;
  readonly #tables: Map<string, Withdrawal>;
  readonly #checkedMs = new Map<string, number>();

  constructor(context: Context, prefix: string) {
    this.#context = context;
    this.#stored = new SnapshottedTables(context, prefix, withdrawnColumnsKind);
    this.#tables = new Map(this.#stored.tables);
  }

  /** Returns false if the table has no records. `isRewritten`: whether the caller takes a snapshot otherwise. */
  async begin(table: string, topic: string, columns: readonly string[], isRewritten: boolean): Promise<boolean> {
    if (columns.length === 0) return false;
    const { kafka, routesOf, logger } = this.#context;
    const earlier = this.#tables.get(table);
    const topics: AffectedTopic[] = [];
    for (const name of new Set([topic, ...(routesOf?.(topic) ?? [])])) {
      const end = await fetchTopicEnd(kafka, name);
      if (!end?.offsets.some((offset) => offset > 0)) continue;
      const saved = earlier?.topics.find(({ id, topic }) => id === end.id && topic === name)?.settings;
      topics.push({ ...end, settings: saved ?? (isRewritten ? await this.#ownSettingsIfCompacted(name) : undefined) });
    }
    if (topics.length === 0) return false;
    logger.info("Earlier records have columns that are now excluded", { table, columns: columns.join() });
    this.#tables.set(table, { columns: [...new Set([...(earlier?.columns ?? []), ...columns])], topics });
    return true;
  }

  /** Call it every few seconds. `isUnfinished`: whether the table's snapshot is still due. */
  async advance(isUnfinished: (table: string) => boolean): Promise<void> {
    const { clock, logger, signal } = this.#context;
    for (const [table, withdrawal] of this.#tables) {
      if (isUnfinished(table)) {
        this.#report(table, withdrawal);
        continue;
      }
      const nowMs = clock.nowMs();
      const { sinceMs = nowMs } = withdrawal;
      const pauseMs = Math.min(Math.max((nowMs - sinceMs) / 10, checkMs.min), checkMs.max);
      if (nowMs - (this.#checkedMs.get(table) ?? 0) < pauseMs) continue;
      this.#checkedMs.set(table, nowMs);
      this.#tables.set(table, { ...withdrawal, sinceMs });
      // The user may lack a permission, which must not stop the source.
      await this.#check(table, { ...withdrawal, sinceMs }, nowMs - sinceMs > compactionMsMax).catch((error) => {
        signal.throwIfAborted();
        logger.warn("The records with excluded columns cannot be removed", { table, error });
        this.#report(table, withdrawal);
      });
    }
  }

  /** Returns none if nothing has changed. */
  store(): SourceBatch[] {
    return this.#tables.size === 0 && this.#stored.tables === undefined
      ? []
      : this.#stored.store(new Map(this.#tables));
  }

  async #check(table: string, withdrawal: Withdrawal, isOverdue: boolean): Promise<void> {
    const topics: AffectedTopic[] = [];
    for (const each of withdrawal.topics) {
      if ((await fetchTopicEnd(this.#context.kafka, each.topic))?.id !== each.id) continue;
      const hasValues = await this.#hasEarlierValues(each);
      const isCompacting = hasValues && !isOverdue;
      if (each.settings) await this.#configure(each.topic, isCompacting ? promptCompaction : each.settings);
      if (hasValues) topics.push(isCompacting ? each : { ...each, settings: undefined });
    }
    if (topics.length > 0) {
      this.#tables.set(table, { ...withdrawal, topics });
      return this.#report(table, { ...withdrawal, topics });
    }
    this.#tables.delete(table);
    problemReporterOf(this.#context).end("column-in-topic", table);
  }

  async #hasEarlierValues({ topic, offsets }: TopicEnd): Promise<boolean> {
    const { kafka, signal } = this.#context;
    const ends = offsets.map((offset, partition) => ({ topic, partition, offset }));
    for await (const batch of readTopicFrom(kafka, topic, [], signal, ends))
      if (batch.some(({ value }) => value !== null)) return true;
    return false;
  }

  async #ownSettingsIfCompacted(name: string): Promise<Record<string, string> | undefined> {
    const keys = ["cleanup.policy", ...Object.keys(promptCompaction)];
    const [found] = await this.#context.kafka.admin().configs.describe([{ type: "topic", name }], { keys });
    const configs = found?.configs ?? [];
    if (!configs.some(({ value }) => value?.includes("compact"))) return undefined;
    const own = configs.filter(({ name, source }) => name in promptCompaction && /topic/i.test(source));
    return Object.fromEntries(own.map(({ name, value }) => [name, value ?? ""]));
  }

  async #configure(name: string, set: Readonly<Record<string, string>>): Promise<void> {
    const remove = Object.keys(promptCompaction).filter((key) => !(key in set));
    const [altered] = await this.#context.kafka.admin().configs.alter([{ type: "topic", name, set, remove }]);
    if (altered?.error !== undefined) throw altered.error;
  }

  #report(table: string, { columns, topics }: Withdrawal): void {
    for (const { topic, offsets, settings } of topics) {
      const ends = offsets.map((offset, partition) => `${topic}:${partition}:${offset}`).join(" ");
      const outlook = settings
        ? "The source writes the rows again, and has the topic compacted."
        : `Nothing removes them soon. If no reader needs them, run samsa delete-records ${ends}`;
      const detail = `Earlier records of the topic ${topic} still have ${columns.join(", ")}. ${outlook}`;
      problemReporterOf(this.#context).raise(createProblem("column-in-topic", table, detail));
    }
  }
}
