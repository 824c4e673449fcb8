/** Keeps the topics of the target cluster like those of the source: partitions and settings. */
import { type Kafka, KafkaError } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { messageWithCauses } from "../../connect-error.ts";
import type { PartitionOffset } from "../../connector/index.ts";
import { createTopic, nonZeroTopicId } from "./internal-topics.ts";
import type { ReplicationPolicy } from "./replication-policy.ts";
import { createNameFilter, type TopicMirrorSettings } from "./settings.ts";
import { hasCompressedBatches } from "./source-cluster.ts";

const timestampSetting = "message.timestamp.type";
const sizeSetting = "max.message.bytes";
/**
 * The state of a restore or a standby would close the copy for good, and a strict key index would refuse new partitions.
 * Apache Kafka refuses them all.
 */
const stateSettings = /^samsa\.(?:restore\.unfinished$|retention\.resume\.timestamp$|standby\.|key\.index$)/;
/** More than the header of a batch and the fields of its only record. */
const batchOverheadBytes = 100;
/** Whether the source's value of a setting keeps records that the target's value deletes. */
const retentionSettings: Readonly<Record<string, (source: string, target: string) => boolean>> = {
  "retention.ms": isHigherLimit,
  "retention.bytes": isHigherLimit,
  "cleanup.policy": (source, target) => (target.match(/\w+/g) ?? []).some((policy) => !source.includes(policy)),
};
const sizeStepBytes = 1024 * 1024;
/** Brokers apply a setting shortly after the controller has confirmed it. */
const settingDelayMs = 1000;

export interface TargetTopicReadiness {
  /** The topics that have all their partitions in the target. */
  readonly ready: readonly SourceTopic[];
  /** Why the others are not copied. */
  readonly problems: readonly string[];
}

export interface SourceTopic {
  readonly name: string;
  /** Undefined if the broker is too old to have topic ids. */
  readonly id: string | undefined;
  readonly partitions: number;
}

export interface MirrorTargetTopicsOptions {
  readonly source: Kafka;
  readonly target: Kafka;
  readonly config: TopicMirrorSettings;
  readonly policy: ReplicationPolicy;
  /** Whether a copy keeps its records and their timestamps whatever the brokers' defaults are. MirrorMaker 2 does not. */
  readonly inheritsRetention: boolean;
  readonly logger: Logger;
  readonly sleep: (delayMs: number) => Promise<void>;
}

interface SettingsToCopy {
  readonly set: Readonly<Record<string, string>>;
  /** These have the default value in the source. */
  readonly remove: readonly string[];
  /** The source's defaults for retention. They are copied if the target would keep less. */
  readonly inherited: ReadonlyMap<string, string>;
}

function isHigherLimit(source: string, target: string): boolean {
  return Number(target) >= 0 && (Number(source) < 0 || Number(source) > Number(target));
}

export class MirrorTargetTopics {
  readonly #options: MirrorTargetTopicsOptions;
  readonly #isCopied: (setting: string) => boolean;
  /** By the names in the target. */
  readonly #allowedBytes = new Map<string, number>();
  /** By the names in the target. */
  readonly #settingProblems = new Map<string, string>();
  /** The copies whose own setting replaces the timestamps of records. */
  readonly #restamping = new Set<string>();
  /** The copies that have `retention.bytes` and no compression of their own, with what is known of their sources. */
  readonly #sizeLimited = new Map<string, "unchecked" | "checked" | "compressed">();
  /** The copies that were ready at the last `require`. */
  #ready: ReadonlySet<string> = new Set();
  #ids = new Map<string, string | undefined>();

  constructor(options: MirrorTargetTopicsOptions) {
    this.#options = options;
    this.#isCopied = createNameFilter([".*"], options.config["config.properties.exclude"]);
  }

  /** The copies that may delete records which the source keeps, or change their timestamps. */
  get settingProblems(): readonly string[] {
    const restamped = [...this.#restamping]
      .filter((name) => this.#ready.has(name))
      .map(
        (name) =>
          `${name} has ${timestampSetting}=LogAppendTime, so copied records lose their timestamps. Remove that setting from the copy, and keep it in config.properties.exclude.`,
      );
    const larger = [...this.#sizeLimited]
      .filter(([name, state]) => state === "compressed" && this.#ready.has(name))
      .map(
        ([name]) =>
          `${name} has retention.bytes and is compressed only in the source, so the copy may delete records that the source keeps. Set producer.override.compression.type.`,
      );
    return [...this.#settingProblems.values(), ...restamped, ...larger];
  }

  /** Takes one sample of the source's topic after each `copySettings`, if the size of its copy is limited. */
  async checkCompression(from: PartitionOffset): Promise<void> {
    const name = this.#options.policy.remoteTopic(from.topic);
    if (this.#sizeLimited.get(name) !== "unchecked") return;
    this.#sizeLimited.set(name, "checked");
    await this.sampleCompression(from);
  }

  async sampleCompression(from: PartitionOffset): Promise<void> {
    const { source, policy } = this.#options;
    const name = policy.remoteTopic(from.topic);
    if (!this.#sizeLimited.has(name) || this.#sizeLimited.get(name) === "compressed") return;
    if (await hasCompressedBatches(source, from).catch(() => false)) this.#sizeLimited.set(name, "compressed");
  }

  #noteSizeLimit(name: string, settings: ReadonlyMap<string, string | null>): void {
    const isLimited =
      Number(settings.get("retention.bytes")) >= 0 &&
      settings.get("cleanup.policy")?.includes("delete") &&
      settings.get("compression.type") === "producer";
    if (!isLimited) this.#sizeLimited.delete(name);
    else if (this.#sizeLimited.get(name) !== "compressed") this.#sizeLimited.set(name, "unchecked");
  }

  /** Returns the id that a topic of the target had at the last `require`. */
  idOf(name: string): string | undefined {
    return this.#ids.get(name);
  }

  async require(topics: readonly SourceTopic[]): Promise<TargetTopicReadiness> {
    const { policy, config, inheritsRetention } = this.#options;
    const found = await this.#list();
    const ready: SourceTopic[] = [];
    const problems: string[] = [];
    for (const topic of topics) {
      const name = policy.remoteTopic(topic.name);
      try {
        const partitions = found.get(name);
        if (partitions === undefined) await this.#create(topic, name);
        else if (partitions < topic.partitions) await this.#enlarge(name, topic.partitions);
        ready.push(topic);
      } catch (error) {
        problems.push(`${topic.name} is not copied, because ${name} cannot be created: ${messageWithCauses(error)}`);
      }
    }
    const copied = new Set(ready.map(({ name }) => policy.remoteTopic(name)));
    for (const name of this.#settingProblems.keys()) if (!copied.has(name)) this.#settingProblems.delete(name);
    const created = ready.filter(({ name }) => !found.has(policy.remoteTopic(name)));
    if (created.length > 0) await this.#list();
    // Another task may just have created a topic that is new to this one.
    const isNew = ({ name }: SourceTopic): boolean => !this.#ready.has(policy.remoteTopic(name));
    const unchecked = new Set([...created, ...(config["sync.topic.configs.enabled"] ? ready.filter(isNew) : [])]);
    if (unchecked.size > 0 && inheritsRetention) await this.copySettings([...unchecked]);
    this.#ready = copied;
    return { ready, problems };
  }

  /** Returns the number of partitions by topic. */
  async #list(): Promise<ReadonlyMap<string, number>> {
    const topics = await this.#options.target.admin().topics.list();
    this.#ids = new Map(topics.map(({ name, id }) => [name, nonZeroTopicId(id)]));
    this.#allowedBytes.clear();
    return new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
  }

  async copySettings(topics: readonly SourceTopic[]): Promise<void> {
    const { target, policy, logger, inheritsRetention, sleep } = this.#options;
    const settings = await this.#settingsOf(topics);
    const { configs } = target.admin();
    const names = topics.map(({ name }) => ({ type: "topic", name: policy.remoteTopic(name) }) as const);
    const present = await configs.describe(names);
    const changes = topics.flatMap(({ name: topic }, index) => {
      const requested = settings.get(topic);
      const there = present[index];
      if (requested === undefined || there === undefined || there.error !== undefined) return [];
      const own = new Map(
        there.configs.filter(({ source }) => source === "DYNAMIC_TOPIC_CONFIG").map(({ name, value }) => [name, value]),
      );
      // The size limit is never lowered, because records that are still to be copied may need it.
      const set = Object.entries(requested.set).filter(([name, value]) =>
        name === sizeSetting ? Number(value) > Number(own.get(name) ?? 0) : own.get(name) !== value,
      );
      for (const { name, value } of there.configs) {
        const inherited = requested.inherited.get(name);
        if (inherited !== undefined && value !== null && retentionSettings[name]?.(inherited, value))
          set.push([name, inherited]);
      }
      const values = there.configs.map(({ name, value }): [string, string | null] => [name, value]);
      if (inheritsRetention) this.#noteSizeLimit(there.name, new Map([...values, ...set]));
      const isRestamped =
        inheritsRetention &&
        there.configs.some((each) => each.name === timestampSetting && each.value === "LogAppendTime");
      if (isRestamped && own.has(timestampSetting)) this.#restamping.add(there.name);
      else this.#restamping.delete(there.name);
      if (isRestamped && !own.has(timestampSetting) && !(timestampSetting in requested.set))
        set.push([timestampSetting, "CreateTime"]);
      const isKept = (name: string): boolean =>
        name === sizeSetting || (inheritsRetention && name === timestampSetting && !isRestamped);
      const remove = requested.remove.filter(
        (name) => own.has(name) && !isKept(name) && !requested.inherited.has(name),
      );
      if (set.length === 0 && remove.length === 0) return [];
      return [{ type: "topic", name: policy.remoteTopic(topic), set: Object.fromEntries(set), remove } as const];
    });
    const solved = new Set(Array.from(settings.keys(), (topic) => policy.remoteTopic(topic)));
    for (const { name, error } of present)
      if (error !== undefined && error.code !== "UNKNOWN_TOPIC_OR_PARTITION" && solved.delete(name))
        this.#reportSettings(name, error);
    for (const [index, { name, error }] of (await configs.alter(changes)).entries()) {
      if (error === undefined) continue;
      logger.warn(`The settings of ${name} cannot be changed: ${error.message}`);
      // One setting that the target lacks fails the whole change.
      const set = Object.entries(changes[index]?.set ?? {}).filter(
        ([setting]) => setting in retentionSettings || setting === timestampSetting,
      );
      if (set.length === 0) continue;
      const [retention] = await configs.alter([{ type: "topic", name, set: Object.fromEntries(set) }]);
      if (retention?.error === undefined) continue;
      this.#reportSettings(name, retention.error);
      solved.delete(name);
    }
    for (const name of solved) this.#settingProblems.delete(name);
    if (changes.some(({ set }) => timestampSetting in set)) await sleep(settingDelayMs);
  }

  #reportSettings(name: string, { message }: Error): void {
    if (!this.#options.config["sync.topic.configs.enabled"]) return;
    this.#settingProblems.set(
      name,
      `The settings of ${name} are not copied, so the copy may delete records that the source keeps, or change their timestamps: ${message}\nGrant DESCRIBE_CONFIGS in the source and ALTER_CONFIGS in the target, or set sync.topic.configs.enabled=false.`,
    );
  }

  /**
   * Raises the topic's `max.message.bytes` if a record of this size would exceed it. The source may have accepted the
   * record compressed, by a default of its brokers, or by a setting that is not copied yet.
   */
  async allowRecordsOf(name: string, recordBytes: number): Promise<void> {
    const { target, config, logger, sleep } = this.#options;
    const bytes = recordBytes + batchOverheadBytes;
    if (recordBytes === 0 || bytes <= (this.#allowedBytes.get(name) ?? 0)) return;
    if (!config["sync.topic.configs.enabled"] || !this.#isCopied(sizeSetting)) return;
    const { configs } = target.admin();
    const [found] = await configs.describe([{ type: "topic", name }]);
    const limit = Number(found?.configs?.find((each) => each.name === sizeSetting)?.value ?? Number.POSITIVE_INFINITY);
    const raised = Math.ceil(bytes / sizeStepBytes) * sizeStepBytes;
    this.#allowedBytes.set(name, bytes <= limit ? limit : raised);
    if (bytes <= limit) return;
    const [altered] = await configs.alter([{ type: "topic", name, set: { [sizeSetting]: String(raised) } }]);
    // The record is refused then, which the status shows.
    if (altered?.error !== undefined)
      logger.warn(`${sizeSetting} of ${name} could not be raised: ${altered.error.message}`);
    else logger.info(`${sizeSetting} of ${name} is raised to ${raised} for a record of ${recordBytes} bytes`);
    await sleep(settingDelayMs);
  }

  async #create(topic: SourceTopic, name: string): Promise<void> {
    const { target, logger, config } = this.#options;
    const settings = await this.#settingsOf([topic]);
    const replicationFactor = config["replication.factor"];
    const { set = {} } = settings.get(topic.name) ?? {};
    const created = { name, partitions: topic.partitions, replicationFactor, configs: set };
    await createTopic(target, logger, created).catch(async (error: unknown) => {
      // Such as remote storage, which the target may not have.
      if (!KafkaError.is(error) || error.code !== "INVALID_CONFIG") throw error;
      await createTopic(target, logger, { ...created, configs: await this.#validAmong(name, set) });
    });
    logger.info(`The topic ${name} is created with ${topic.partitions} partitions`);
  }

  /** Without the others, such as its retention, the topic would lose records that the source keeps. */
  async #validAmong(name: string, settings: SettingsToCopy["set"]): Promise<SettingsToCopy["set"]> {
    const { target, logger } = this.#options;
    let valid: SettingsToCopy["set"] = {};
    for (const [setting, value] of Object.entries(settings)) {
      const configs = { ...valid, [setting]: value };
      const [tried] = await target.admin().topics.tryCreate([{ name, configs }], { validateOnly: true });
      if (tried?.error?.code !== "INVALID_CONFIG") valid = configs;
      else logger.warn(`${name} is created without ${setting}: ${tried.error.message}`);
    }
    return valid;
  }

  async #enlarge(name: string, partitions: number): Promise<void> {
    const [enlarged] = await this.#options.target
      .admin()
      .topics.addPartitions([{ name, partitions }], { waitForQuota: "within-timeout" });
    // Another task may have been faster.
    if (enlarged?.error !== undefined && enlarged.error.code !== "INVALID_PARTITIONS") throw enlarged.error;
    this.#options.logger.info(`The topic ${name} has ${partitions} partitions now`);
  }

  async #settingsOf(topics: readonly SourceTopic[]): Promise<ReadonlyMap<string, SettingsToCopy>> {
    const { source, config, policy, logger, inheritsRetention } = this.#options;
    const usesDefaults = config["use.defaults.from"].toLowerCase() === "source";
    const described = await source.admin().configs.describe(topics.map(({ name }) => ({ type: "topic", name })));
    const settings = new Map<string, SettingsToCopy>();
    for (const { name: topic, ...found } of described) {
      if (found.error !== undefined) {
        logger.warn(`The settings of ${topic} cannot be read: ${found.error.message}`);
        if (found.error.code !== "UNKNOWN_TOPIC_OR_PARTITION")
          this.#reportSettings(policy.remoteTopic(topic), found.error);
        continue;
      }
      const copied = found.configs.filter(({ name, isReadOnly, isSensitive }) => {
        return !isReadOnly && !isSensitive && !stateSettings.test(name) && this.#isCopied(name);
      });
      const own = copied.filter(
        ({ source: from }) => from === "DYNAMIC_TOPIC_CONFIG" || (usesDefaults && from !== "STATIC_BROKER_CONFIG"),
      );
      const defaults = copied.filter((each) => !own.includes(each));
      const inherited = defaults.filter(({ name }) => inheritsRetention && Object.hasOwn(retentionSettings, name));
      settings.set(topic, {
        set: Object.fromEntries(own.flatMap(({ name, value }) => (value === null ? [] : [[name, value]]))),
        remove: defaults.map(({ name }) => name),
        inherited: new Map(inherited.flatMap(({ name, value }) => (value === null ? [] : [[name, value]]))),
      });
    }
    return settings;
  }
}
