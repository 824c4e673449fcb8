/** Locks and loads a node's log directories, and stops the node if a directory fails that it cannot do without. */
import assert from "node:assert";
import { type LogDirectory, LogStore, lockDirectory, ProducerBudget, readMetaProperties } from "@samsa/log";
import { isRemoteStorageEnabled } from "@samsa/metadata/configuration";
import { emptyMetadataImage, type MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import { clientStateLimitBytes } from "../../client-state/client-state-limit.ts";
import { NodeStartError } from "../../configuration/node-start-error.ts";
import type { TopicLogConfigs } from "../../configuration/topic-log-configs.ts";
import { publishCorruptBatchEvent } from "../../connections/diagnostics-channels.ts";
import type { BrokerLifecycle } from "../joining/broker-lifecycle.ts";
import type { NodeStartupContext } from "./node-startup.ts";

/**
 * The logs of a node, which may take long to load after an unclean shutdown. The node's part in the quorum does not
 * wait for them.
 *
 * Invariant: they are closed after everything that is opened later, since their locks protect the whole node.
 */
export class LogStoreLoader {
  readonly loaded: Promise<LogStore>;
  readonly producerBudget: ProducerBudget;
  /** Called when a write of a partition failed because its disk is full. */
  foundNoRoom: (partition: string, isOnlyForProducers?: boolean) => void = () => {};
  /** The loading cannot continue before the metadata shows which topics are tiered. */
  isWaitingForMetadata = false;
  readonly #opening: NodeStartupContext;
  readonly #locked = Promise.withResolvers<readonly LogDirectory[]>();
  readonly #metadata = Promise.withResolvers<MetadataImage>();
  #current: LogStore | undefined;

  constructor(
    startup: NodeStartupContext,
    logConfigs: TopicLogConfigs,
    lifecycle: { readonly current: BrokerLifecycle | undefined },
  ) {
    this.#opening = startup;
    this.producerBudget = new ProducerBudget(
      startup.world.clock,
      clientStateLimitBytes("producers", startup.options.config),
    );
    this.loaded = this.#load(logConfigs, lifecycle);
    this.#locked.promise.catch(() => {});
    this.loaded.catch((error: unknown) => this.#locked.reject(error));
    startup.closeWith(async () => {
      this.#metadata.resolve(emptyMetadataImage);
      // An aborted start waits too, so that nothing is read or written afterwards.
      await this.loaded.catch(() => {});
      await this.#current?.close({ brokerEpoch: lifecycle.current?.brokerEpoch ?? -1 });
    });
  }

  /** Requires that the logs are loaded. */
  get store(): LogStore {
    assert(this.#current !== undefined, "the logs are loaded");
    return this.#current;
  }

  /** Empty until the logs are loaded. */
  get damagedLogs(): LogStore["damagedLogs"] {
    return this.#current?.damagedLogs ?? [];
  }

  get disks(): LogStore["disks"] {
    return this.#current?.disks ?? [];
  }

  get diskLatencies(): LogStore["diskLatencies"] {
    return this.#current?.diskLatencies ?? [];
  }

  /** The metadata has arrived, for which directories with tiered topics wait. */
  metadataChanged(image: MetadataImage): void {
    this.#metadata.resolve(image);
  }

  /** Undefined if the metadata has a directory of its own. */
  async directoryWithMetadata(): Promise<LogDirectory | undefined> {
    return (await this.#locked.promise).find(({ path }) => path === this.#opening.options.config.metadataLogDirectory);
  }

  /** Returns the id of the metadata directory. Locks the directory if it is not one of the log directories. */
  async metadataDirectoryId(): Promise<string> {
    const { world, options } = this.#opening;
    const { metadataLogDirectory: path } = options.config;
    const known = await this.directoryWithMetadata();
    if (known !== undefined) return known.id;
    const lock = await lockDirectory(world, path);
    this.#opening.closeWith(() => lock.release());
    const id = (await readMetaProperties(world, path))?.directoryId;
    if (id === undefined) throw new NodeStartError(`meta.properties in ${path} has no directory.id`);
    return id;
  }

  async #load(
    logConfigs: TopicLogConfigs,
    lifecycle: { readonly current: BrokerLifecycle | undefined },
  ): Promise<LogStore> {
    const startup = this.#opening;
    const { world, options } = startup;
    const { config, pool, clusterId } = options;
    const store = await LogStore.open(world, {
      directories: [...config.logDirectories],
      areFormatted: true,
      mayBeOffline: (path) => path !== config.metadataLogDirectory,
      isGivenUp: () => startup.isGivenUp,
      locked: (directories) => this.#locked.resolve(directories),
      nodeId: config.nodeId,
      clusterId,
      tieredTopics: async () => {
        this.isWaitingForMetadata = true;
        const { configurations } = await this.#metadata.promise;
        this.isWaitingForMetadata = false;
        return (topic) => isRemoteStorageEnabled(configurations.properties(configResourceType.topic, topic));
      },
      hasRemoteStorage: config.remoteStorage !== undefined,
      configFor: (topic) => logConfigs.for(topic, emptyMetadataImage),
      pool,
      producerBudget: this.producerBudget,
      limits: {
        ...config.logs,
        diskReserveBytes: config.diskReserveBytes,
        unsyncedBytesMax: config.unsyncedBytesMax,
        replayBytesMax: config.replayBytesMax,
        isSyncEnabled: config.isSyncEnabled ?? true,
        cleaner: logConfigs.cleaner(emptyMetadataImage),
      },
      directoryFailed: ({ path }, error) => {
        world.logger.error(`Log directory ${path} failed and is offline`, { error });
        if (this.#current !== undefined) stopWithoutDirectories(startup, this.#current);
        lifecycle.current?.directoriesChanged();
      },
      foundNoRoom: (partition, isOnlyForProducers) => this.foundNoRoom(partition, isOnlyForProducers),
      damageFound: publishCorruptBatchEvent,
    });
    this.#current = store;
    stopWithoutDirectories(startup, store);
    return store;
  }
}

/** A node survives the failure of a log directory, unless it is the metadata's or the last one. */
function stopWithoutDirectories({ world, options }: NodeStartupContext, { directories }: LogStore): void {
  const { config, onFault } = options;
  const failed = directories.filter(({ state }) => state === "offline");
  const ofMetadata = failed.find(({ path }) => path === config.metadataLogDirectory);
  const last = failed.length === directories.length ? failed.at(-1) : undefined;
  const failure = (ofMetadata ?? last)?.failure;
  if (failure === undefined) return;
  const paths = (ofMetadata === undefined ? failed : [ofMetadata]).map(({ path }) => path).join(", ");
  world.logger.error(`The node shuts down because it requires the failed log directories: ${paths}`);
  onFault(failure);
}
