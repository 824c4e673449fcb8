/**
 * `samsa connect rewrite`: makes the target of a sink equal to its views, also if it has changes that the cluster has lost.
 *
 *     read the view's keys ─▶ stop the sink ─▶ reset its offsets ─▶ save the other rows ─▶ remove them ─▶ resume
 *
 * Invariants: a row is only removed on request, and saved first, because it can be another program's. The offsets are reset before a
 * row is removed, so the sink writes every row of the view again, however the rewrite ends. The sink then also repeats
 * the view's old deletions, so the offsets are only reset if no deletion loses other data.
 */
import { KafkaError } from "@samsa/client";
import { isProgressTopicOf } from "@samsa/client/internals";
import { type RewriteReport, removedRowsTopic, type ViewRewrite } from "@samsa/health/verification";
import {
  type ConnectorConfiguration,
  readConnectorConfiguration,
} from "../../configuration/connector-configuration.ts";
import { ConnectError, messageWithCauses } from "../../connect-error.ts";
import type { ComparableSink } from "../../connector/rows/comparable.ts";
import { type RemovableRow, RemovalRefused, requireOnlyWriter } from "../../connector/rows/removable-rows.ts";
import { listTopicPartitions } from "../../connector/topics/topic-records.ts";
import { readTopicFrom } from "../../rows/topic-keys.ts";
import type { ConfiguredConnector } from "../../storage/configurations.ts";
import { createConnectorContext, sleepOrThrow } from "../../tasks/task-context.ts";
import { MissingTopicCreator } from "../../tasks/topics.ts";
import { formatConfigurationErrors } from "../check-configuration.ts";
import type { OffsetEntry } from "../connector-offsets.ts";
import type { WorkerContext } from "../connector-setup.ts";
import { readsTopic, topicsOfTarget } from "./find-copies.ts";
import { ViewDecoder, ViewRows } from "./view-rows.ts";

export interface SinkControl {
  setTarget(name: string, target: "STOPPED" | "STARTED"): Promise<unknown>;
  /** Of a stopped sink. */
  changeOffsets(name: string, entries: readonly OffsetEntry[]): Promise<void>;
}

interface Rewrite {
  readonly report: { -readonly [Field in keyof RewriteReport]: RewriteReport[Field] };
  readonly stop: AbortController;
  readonly ended: Promise<unknown>;
}

interface RewrittenSink {
  readonly name: string;
  readonly sink: ConnectorConfiguration;
  readonly signal: AbortSignal;
  /** Otherwise the rows that a view lacks are only counted. */
  readonly removes: boolean;
}

/** More than the session of a member. */
const leaveMsMax = 60_000;
const retryMs = 500;
const savedRowBytesMax = 64 * 1024 * 1024;

export class Rewrites {
  readonly #setup: WorkerContext;
  readonly #control: SinkControl;
  /** The last one of each sink. */
  readonly #rewrites = new Map<string, Rewrite>();

  constructor(setup: WorkerContext, control: SinkControl) {
    this.#setup = setup;
    this.#control = control;
  }

  /** It replaces an earlier rewrite of the sink. Rejects with ConnectError. */
  async start(
    { name, config }: ConfiguredConnector,
    { removes }: Pick<RewrittenSink, "removes">,
  ): Promise<RewriteReport> {
    const sink = await readConnectorConfiguration(config, this.#setup);
    if (sink.connector.type !== "sink") throw new ConnectError(400, `${name} is not a sink.`);
    if (sink.errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(sink.errors));
    const earlier = this.#rewrites.get(name);
    earlier?.stop.abort();
    const id = Buffer.from(this.#setup.world.random.bytes(8)).toString("hex");
    const report: Rewrite["report"] = { id, is_done: false, views: [] };
    const stop = new AbortController();
    const run = async (): Promise<void> => {
      await earlier?.ended;
      for (const topic of await this.#viewsOf(sink))
        report.views = [...report.views, await this.#tryRewrite({ name, sink, signal: stop.signal, removes }, topic)];
    };
    const ended = run()
      .catch((error: unknown) => Object.assign(report, { error: sink.hide(messageWithCauses(error)) }))
      .finally(() => Object.assign(report, { is_done: true }));
    this.#rewrites.set(name, { report, stop, ended });
    return report;
  }

  /** Throws ConnectError. */
  poll(name: string, id: string): RewriteReport {
    const { report } = this.#rewrites.get(name) ?? {};
    if (report?.id === id) return report;
    throw new ConnectError(
      404,
      `The rewrite of ${name} has ended: another one has begun, or its worker has restarted.`,
    );
  }

  close(): void {
    for (const { stop } of this.#rewrites.values()) stop.abort();
  }

  async #viewsOf(sink: ConnectorConfiguration): Promise<string[]> {
    const names = (await this.#setup.kafka.admin().topics.list()).map(({ name }) => name);
    const isView = (topic: string): boolean => names.some((each) => isProgressTopicOf(each, topic));
    return names.filter(readsTopic(sink)).filter(isView).sort();
  }

  async #tryRewrite(rewritten: RewrittenSink, topic: string): Promise<ViewRewrite> {
    try {
      await this.#requireWholeReplay(rewritten.sink, topic);
      return await this.#rewrite(rewritten, topic);
    } catch (error) {
      if (!(error instanceof RemovalRefused)) throw error;
      return { topic, refusal: rewritten.sink.hide(error.message) };
    }
  }

  async #requireWholeReplay({ connector, framework }: ConnectorConfiguration, name: string): Promise<void> {
    if (!("openTarget" in connector)) throw new RemovalRefused("it does not keep the latest rows");
    if (framework["consumer.override.auto.offset.reset"].toLowerCase() !== "earliest")
      throw new RemovalRefused("it does not read its topics from their start");
    const keys = ["cleanup.policy"];
    const [found] = await this.#setup.kafka.admin().configs.describe([{ type: "topic", name }], { keys });
    if (found?.error !== undefined) throw found.error;
    if (found?.configs[0]?.value !== "compact")
      throw new RemovalRefused("the view's topic has a retention, so the target can have older rows that must stay");
  }

  async #rewrite({ name, sink, signal, removes }: RewrittenSink, topic: string): Promise<ViewRewrite> {
    const setup = this.#setup;
    const { kafka } = setup;
    const decoder = new ViewDecoder(sink, topic);
    const first = await firstItemOf(readTopicFrom(kafka, topic, [], signal));
    const view = { originalTopic: topic, topic: await decoder.routedTopic(first) };
    const context = createConnectorContext({ ...setup, configuration: sink, connectorName: name, signal });
    await using opened = await (sink.connector as unknown as ComparableSink).openTarget(context);
    const nameOf = (each: string): string => opened.nameOf({ topic: each, source: undefined });
    requireOnlyWriter(
      topicsOfTarget(setup, name).filter((each) => nameOf(each) === nameOf(view.topic)),
      view,
    );
    const target = await opened.openRemovable(view);
    const rows = new ViewRows({ kafka, topic, signal, target, changeOf: (each) => decoder.changeOf(each, view.topic) });
    // The sink runs during the long read.
    await rows.read();
    await this.#control.setTarget(name, "STOPPED");
    try {
      await rows.read();
      await rows.requireLossless();
      await this.#resetOffsets(name, topic, signal);
      await rows.read();
      if (!removes) return { topic, extra: (await rows.findStale(async () => {})).length };
      const stale = await this.#findAndSave(rows, { connector: name, target: nameOf(view.topic) });
      await rows.remove(stale);
      return { topic, removed: stale.length };
    } finally {
      await this.#control.setTarget(name, "STARTED");
    }
  }

  /** A task that was stopped while it joined its group can become a member afterwards. */
  async #resetOffsets(name: string, topic: string, signal: AbortSignal): Promise<void> {
    const { kafka, world } = this.#setup;
    const entries = (await listTopicPartitions(kafka, topic)).map(({ partition }) => ({
      partition: { kafka_topic: topic, kafka_partition: partition },
      offset: null,
    }));
    for (const endMs = world.clock.monotonicMs() + leaveMsMax; ; await sleepOrThrow(world.clock, retryMs, signal))
      try {
        return await this.#control.changeOffsets(name, entries);
      } catch (error) {
        const hasMember = KafkaError.is(error) && error.code === "GROUP_SUBSCRIBED_TO_TOPIC";
        if (!hasMember || world.clock.monotonicMs() > endMs) throw error;
      }
  }

  async #findAndSave(rows: ViewRows, origin: object): ReturnType<ViewRows["findStale"]> {
    const { kafka } = this.#setup;
    const configs = { "max.message.bytes": String(savedRowBytesMax) };
    const settings = { partitions: 1, replicationFactor: -1, configs, hasDeadLetters: true };
    const topics = new MissingTopicCreator(kafka, () => settings);
    await using producer = kafka.producer({ requestBytesMax: savedRowBytesMax });
    const save = ({ name, json }: RemovableRow): Promise<unknown> =>
      producer.send(removedRowsTopic, { key: JSON.stringify({ ...origin, row: name }), value: json });
    return await rows.findStale(async (found) => {
      if (found.length > 0) await topics.require(removedRowsTopic);
      await Promise.all(found.map(save));
    });
  }
}

async function firstItemOf<Item>(pages: AsyncIterable<readonly Item[]>): Promise<Item | undefined> {
  for await (const [first] of pages) if (first !== undefined) return first;
  return undefined;
}
