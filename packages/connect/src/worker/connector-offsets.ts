/** How far connectors are, and how to change it: positions of sources, and offsets of the groups of sinks. */

import type { Kafka, OffsetToCommit } from "@samsa/client";
import { readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { resolveSecrets } from "../configuration/secrets.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import { definitionNoteKind } from "../connector/rows/table-definition.ts";
import {
  inheritedPositionKind,
  isExclusionList,
  knownTablesKind,
  tablesBeforeResetKind,
} from "../connector/rows/table-lists.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import type { ConfiguredConnector, StringMap } from "../storage/configurations.ts";
import { asJsonObject, type JsonObject } from "../storage/json-objects.ts";
import { begunPartitionKind, deleteNotes, isProblemNote } from "../storage/notes.ts";
import type { WorkerStorage } from "../storage/storage.ts";
import { sinkGroupId, sinkInstanceIdPrefix } from "../tasks/sink-task.ts";
import { createConnectorContext, raceWithAbort } from "../tasks/task-context.ts";
import { formatConfigurationErrors } from "./check-configuration.ts";
import type { WorkerContext } from "./connector-setup.ts";
import { fetchSinkLag, type SinkLag } from "./sink-lag.ts";

const resetMsMax = 20_000;

export interface OffsetEntry {
  readonly partition: JsonObject;
  /** Null resets it. */
  readonly offset: JsonObject | null;
}

export class ConnectorOffsets {
  readonly #kafka: Kafka;
  readonly #storage: WorkerStorage;
  readonly #setup: WorkerContext;
  readonly #ended: (connector: string, type: "source" | "sink") => Promise<void>;

  /** `ended` resolves when no task of a stopped connector can write any more. */
  constructor(setup: WorkerContext, ended: (connector: string, type: "source" | "sink") => Promise<void>) {
    this.#ended = ended;
    this.#setup = setup;
    this.#kafka = setup.kafka;
    this.#storage = setup.storage;
  }

  async of({ name, config }: ConfiguredConnector, type: "source" | "sink"): Promise<readonly OffsetEntry[]> {
    if (type === "source") {
      await this.#storage.ofSources.caughtUp();
      return this.#storage.offsets
        .of(name)
        .filter(({ partition }) => partition.samsa !== tablesBeforeResetKind && partition.samsa !== definitionNoteKind)
        .filter(({ partition }) => !isExclusionList(partition.samsa));
    }
    const committed = await fetchGroupOffsets(this.#kafka, sinkGroupId(name, await this.#resolve(config)));
    return committed.map(({ topic, partition, offset }) => ({
      partition: { kafka_partition: partition, kafka_topic: topic },
      offset: { kafka_offset: offset },
    }));
  }

  /** For a new connector. A position of Debezium has no list of tables, and is not marked: its loss means a wrong setting. */
  async markInherited(name: string): Promise<void> {
    const { offsets, ofSources } = this.#storage;
    if (!offsets.of(name).some(({ partition }) => partition.samsa === knownTablesKind)) return;
    await ofSources.caughtUp();
    const positions = offsets.of(name).filter(({ partition }) => partition.samsa === undefined);
    if (positions.length === 0) return;
    await this.#storage.storeOffsets(
      positions.flatMap(({ partition, offset }) =>
        offsets.recordsForAllKeys(name, { ...partition, samsa: inheritedPositionKind }, offset),
      ),
    );
  }

  /** Rejects if the lag of the sink is unknown. */
  async behind({ name, config }: ConfiguredConnector): Promise<SinkLag> {
    const resolved = await this.subscriptionOf(config);
    return fetchSinkLag(this.#kafka, sinkGroupId(name, resolved), resolved, this.#storage.topicNames);
  }

  /** Returns the settings for a sink's group and topics, with their secrets resolved. */
  subscriptionOf(config: StringMap): Promise<StringMap> {
    return this.#resolve(config, ["topics", "topics.regex"]);
  }

  /** The connector must be stopped. `entries`: undefined resets everything. */
  async change(
    connector: ConfiguredConnector,
    type: "source" | "sink",
    entries: readonly OffsetEntry[] | undefined,
  ): Promise<void> {
    const { name, target, config } = connector;
    if (target !== "STOPPED")
      throw new ConnectError(
        400,
        `Connectors must be in the STOPPED state before their offsets can be modified. PUT /connectors/${name}/stop does that, and so does samsa connect stop.`,
      );
    await this.#ended(name, type);
    if (type === "source") {
      const stored = await this.of(connector, type);
      const { offsets } = this.#storage;
      const requested = entries ?? sourceResetEntries(stored);
      await this.#storage.storeOffsets(
        requested.flatMap(({ partition, offset }) => offsets.recordsForAllKeys(name, partition, offset ?? undefined)),
      );
      return;
    }
    const groupId = sinkGroupId(name, await this.#resolve(config));
    const { groups } = this.#kafka.admin();
    const requested = entries?.map(sinkOffset);
    await this.#removeTaskMembers(groupId, name);
    const reset =
      requested?.filter(({ offset }) => offset === undefined) ?? (await fetchGroupOffsets(this.#kafka, groupId));
    const moved = requested?.filter((entry): entry is OffsetToCommit => entry.offset !== undefined) ?? [];
    const outcomes = [
      ...(reset.length === 0 ? [] : await groups.deleteOffsets(groupId, reset)),
      ...(moved.length === 0 ? [] : await groups.alterOffsets(groupId, moved)),
    ];
    for (const { error } of outcomes) if (error !== undefined) throw error;
    // Otherwise the sink would report that these partitions have lost their offsets.
    const isNamed = ({ topic, partition }: JsonObject): boolean =>
      requested?.some((each) => each.topic === topic && each.partition === partition) ?? true;
    await deleteNotes(this.#setup, name, (note) => note.samsa === begunPartitionKind && isNamed(note));
    await this.#resetInTarget(connector, requested);
    if (entries === undefined) await deleteNotes(this.#setup, name, isProblemNote);
  }

  /** A task that was killed, or stopped while it joined, stays a static member until its session expires. */
  async #removeTaskMembers(groupId: string, name: string): Promise<void> {
    const { groups } = this.#kafka.admin();
    const [group] = await groups.describe([groupId]);
    if (group === undefined || group.error !== undefined) return;
    const own = group.members.filter(
      ({ instanceId }) => instanceId?.replace(/\d+$/, "") === sinkInstanceIdPrefix(name),
    );
    if (own.length > 0)
      await groups.removeMembers(
        groupId,
        own.map(({ memberId }) => ({ memberId })),
      );
  }

  /** Offsets that a sink has stored in its target would override those of the group. */
  async #resetInTarget(
    { name, config }: ConfiguredConnector,
    partitions: readonly Pick<OffsetToCommit, "topic" | "partition">[] | undefined,
  ): Promise<void> {
    const configuration = await readConnectorConfiguration(config, this.#setup);
    const { connector, errors, hide } = configuration;
    if (connector.type !== "sink" || connector.resetOffsets === undefined) return;
    if (errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(errors));
    const timeout = new AbortController();
    const timer = this.#kafka.cluster.world.clock.setTimer(resetMsMax, () => timeout.abort());
    const context = createConnectorContext({
      ...this.#setup,
      configuration,
      connectorName: name,
      signal: timeout.signal,
    });
    try {
      await raceWithAbort(timeout.signal, connector.resetOffsets(context, partitions), "The request has timed out.");
    } catch (error) {
      throw new ConnectError(
        500,
        `The offsets in the sink's target could not be changed: ${hide(messageWithCauses(error))}`,
      );
    } finally {
      timer.cancel();
    }
  }

  /** Returns a sink's group and the other settings, without references to config providers. */
  async #resolve(config: StringMap, others: readonly string[] = []): Promise<StringMap> {
    const needed = Object.entries(config).filter(([name]) => ["consumer.override.group.id", ...others].includes(name));
    const { texts, errors } = await resolveSecrets(Object.fromEntries(needed), this.#setup.secrets);
    if (errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(errors));
    return texts;
  }
}

function sourceResetEntries(stored: readonly OffsetEntry[]): OffsetEntry[] {
  const kept = stored
    .filter(({ partition }) => partition.samsa === knownTablesKind)
    .map(({ partition, offset }) => ({ partition: { ...partition, samsa: tablesBeforeResetKind }, offset }));
  return [...kept, ...stored.map(({ partition }) => ({ partition, offset: null }))];
}

/** `Number` would read null and an empty text as 0. */
const isWholeNumber = (value: unknown): boolean => /^\d+$/.test(String(value)) && Number.isSafeInteger(Number(value));

function sinkOffset({ partition, offset }: OffsetEntry): Omit<OffsetToCommit, "offset"> & { readonly offset?: number } {
  const { kafka_topic: topic, kafka_partition: number } = partition;
  const next = offset === null ? undefined : asJsonObject(offset).kafka_offset;
  if (typeof topic !== "string" || !isWholeNumber(number) || (offset !== null && !isWholeNumber(next)))
    throw new ConnectError(
      400,
      'The sink offset is invalid. Expected for example: {"partition": {"kafka_topic": "orders", "kafka_partition": 0}, "offset": {"kafka_offset": 5}}',
    );
  return { topic, partition: Number(number), ...(next === undefined ? {} : { offset: Number(next) }) };
}
