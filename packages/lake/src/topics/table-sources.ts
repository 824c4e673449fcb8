/**
 * Finds the tables whose database source has stopped. Their lag is 0, because their topics get no more records either.
 *
 * A source tells its state in its progress topic, which is deleted with it. So a table keeps its source's name in a
 * property, until another producer continues the topic.
 */
import type { Kafka } from "@samsa/client";
import {
  type Completeness,
  Deadline,
  fetchCompleteness,
  isUnread,
  SourceBoundaries,
  shareCalls,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { absentSourceProblem, createProblem, type Problem, silentSourceProblem } from "@samsa/health/problems";
import type { TableWriter } from "./table-writer.ts";

/** Empty if no source writes the topic any more. */
const connectorProperty = "samsa.source.connector";
/** An outage must not delay the state of a table. */
const waitMsMax = 1000;
/** Three heartbeats of a source. */
const currentMsMax = 15_000;

const connectorOf = ({ versions }: TableWriter): string | undefined =>
  versions.last?.metadata.properties[connectorProperty] || undefined;

export class TableSources {
  readonly #kafka: Kafka;
  readonly #boundaries: SourceBoundaries;
  readonly #fetch: () => Promise<Completeness>;
  #steps: Completeness["steps"] | undefined;
  /** The end offsets of a table's topic when its source was found to be gone. */
  readonly #lastEnds = new WeakMap<TableWriter, string>();

  /** `topics` returns those of all tables, which share their requests. */
  constructor(kafka: Kafka, logger: Logger, topics: () => readonly string[]) {
    this.#kafka = kafka;
    this.#boundaries = new SourceBoundaries(kafka, { logger, changed() {} });
    this.#fetch = shareCalls(async () => {
      const found = await fetchCompleteness(kafka, this.#boundaries, topics());
      this.#steps = found.steps;
      return found;
    });
  }

  /** Never rejects. The last known state stays if the brokers do not respond. */
  async refresh(): Promise<void> {
    await new Deadline(this.#kafka.cluster.world.clock, waitMsMax).wait(this.#fetch().catch(() => {}));
  }

  /** Call it after `refresh`. The topic of a view has the problems of the view's sources. */
  problemsOf(topic: string, writer: TableWriter): Problem[] {
    if (this.#steps === undefined) return [];
    const step = this.#steps.get(topic);
    if (step === undefined) return this.#problemOf(topic, connectorOf(writer));
    return [...step.sources.keys()].flatMap((source) => this.#problemOf(source, step.connectors?.get(source)));
  }

  #problemOf(topic: string, knownConnector: string | undefined): Problem[] {
    const boundaries = this.#boundaries;
    const absent = boundaries.absentConnectorOf(topic, knownConnector);
    if (absent !== undefined) return [absentSourceProblem(absent)];
    const silent = boundaries.silentConnectorsOf([topic]);
    if (silent.length > 0) return silent.map(silentSourceProblem);
    const { connector, completeMs = 0 } = boundaries.progressOf(topic) ?? {};
    if (connector === undefined) return [];
    const fault = boundaries.faultOf(topic);
    if (fault !== undefined && isUnread(fault)) return [createProblem("source-silent", connector, fault.reason)];
    // A source has no such time during its first snapshot.
    if (completeMs === 0 || this.#kafka.cluster.world.clock.nowMs() - completeMs < currentMsMax) return [];
    const reason = `The connector ${connector} is behind its database, or the database does not respond.`;
    return [createProblem("source-silent", connector, reason)];
  }

  /** Keeps the name of the table's source up to date. Rejects like `TableWriter.setProperties`. */
  async remember(topic: string, writer: TableWriter): Promise<void> {
    await this.#fetch();
    const known = connectorOf(writer);
    let current = this.#boundaries.progressOf(topic)?.connector ?? known;
    if (this.#boundaries.absentConnectorOf(topic, known) === undefined) this.#lastEnds.delete(writer);
    else {
      const ends = [...(await writer.progress(writer.versions.last)).ends].join(" ");
      if (this.#lastEnds.getOrInsert(writer, ends) !== ends) current = undefined;
    }
    if (current !== known) await writer.setProperties(() => ({ [connectorProperty]: current ?? "" }));
  }

  close(): void {
    this.#boundaries.close();
  }
}
