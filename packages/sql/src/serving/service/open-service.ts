/** Builds and starts one SQL server. Servers with the same `serviceId` form a *service*, and share one catalogue. */

import { Kafka, type KafkaOptions } from "@samsa/client";
import { loggerFromOptions, topicSizeLimits } from "@samsa/client/internals";
import { createRealWorld, type FileLock, type FileSystem, scaledBudget } from "@samsa/env";
import { sqlQueryPrefix, sqlStatusTopic } from "@samsa/health/problems";
import { dialectNameUnlessAuto } from "../../common/dialects.ts";
import { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import type { QueryEnvironment } from "../../engine/running/running-query.ts";
import { StatusTopic } from "../../engine/status/status-topic.ts";
import { createFunctionRegistry } from "../../language/expressions/calls/registry.ts";
import { RemoteRegistry } from "../../storage/formats/registry/schema-registry.ts";
import { blockCache, blockCacheBytesMax } from "../../storage/stores/lsm/block-cache.ts";
import { QueryMemory } from "../reads/query-memory.ts";
import { TableWriter } from "../writes/table-writer.ts";
import type { SqlOptions } from "./options.ts";
import { SqlServiceState } from "./service-state.ts";
import { SqlService } from "./sql-service.ts";
import { ExpiringTables } from "./topics/expiring-tables.ts";

/** The options that only a server process passes, and a program with `openSql` does not. */
interface ServerOnlyOptions extends Pick<QueryEnvironment, "viewEndpoint"> {
  /** The setting `samsa.sql.await.import`. */
  readonly awaitsImport?: boolean;
}

/** Resolves when all statements of the service are replayed, and its queries are starting. */
export async function openSqlService(
  { viewEndpoint, awaitsImport, ...options }: SqlOptions & ServerOnlyOptions,
  openStorage?: QueryEnvironment["openStorage"],
): Promise<SqlService> {
  const { serviceId = "default_", stateDirectory = "samsa-sql", functions: userDefined = [], ...others } = options;
  const { forwardQuery, sendToConnect, ...rest } = others;
  const { endpoint, readRules, dialect, queryBytesMax, now, registry: registryOptions, ...given } = rest;
  const logger = loggerFromOptions(given);
  const world = given.world ?? createRealWorld({ logger });
  // Otherwise a deleted topic would be created again with default settings, even that of the statements.
  const kafkaOptions: KafkaOptions = { allowAutoTopicCreation: false, ...given, world, logger };
  const kafka = new Kafka({ clientId: `samsa-sql-${serviceId}`, ...kafkaOptions });
  const nowMs = (): number => Math.floor(now?.() ?? world.clock.nowMs());
  const functions = createFunctionRegistry(world, userDefined, nowMs);
  blockCache.bytesMax = scaledBudget(world, blockCacheBytesMax);
  let directory: LockedStateDirectory | undefined;
  try {
    const { clusterId } = await kafka.admin().cluster.describe();
    directory = await lockStateDirectory(world.files, stateDirectory, serviceId);
    const registry = new RemoteRegistry(registryOptions, { world, logger });
    const prefix = sqlQueryPrefix(serviceId);
    const statusTopic = new StatusTopic(kafka, sqlStatusTopic(serviceId), logger);
    const state = new SqlServiceState({
      registry,
      functions,
      topic: `_samsa-sql-${serviceId}-statements`,
      environment: {
        kafka: kafkaOptions,
        admin: kafka,
        world,
        logger,
        stateDirectory: directory.path,
        openStorage,
        prefix,
        statusTopic,
        epochs: new ServiceEpochs(kafka, prefix, logger, nowMs),
        endpoint,
        viewEndpoint: endpoint ?? viewEndpoint,
        readRules,
      },
    });
    await state.open();
    const producer = kafka.limitedProducer<Uint8Array | null, Uint8Array | null>({}, topicSizeLimits);
    return new SqlService({
      kafka,
      producer,
      writer: new TableWriter({
        kafka,
        logger,
        prefix,
        statusTopic,
        epochs: state.epochs,
        acknowledged: state.commits,
        endpoint: endpoint ?? viewEndpoint,
        lastStatement: () => state.lastStatement,
        caughtUp: (number) => state.caughtUp(number),
        catchUp: (deadline) => state.replacements.catchUp(deadline),
      }),
      expiringTables: new ExpiringTables(kafka),
      memory: new QueryMemory(queryBytesMax),
      world,
      logger,
      functions,
      state,
      stateLock: directory.lock,
      serviceId,
      clusterId: clusterId ?? "",
      forwardQuery,
      sendToConnect,
      defaultDialect: dialectNameUnlessAuto(dialect),
      firstImport: { state: awaitsImport ? "awaited" : "not awaited" },
    });
  } catch (error) {
    await directory?.lock?.release();
    await kafka.close().catch(() => {});
    throw error;
  }
}

const serversMax = 1000;

interface LockedStateDirectory {
  readonly path: string;
  /** Undefined if the directory is not writable. A server without persistent queries needs no disk. */
  readonly lock: FileLock | undefined;
}

/**
 * Gives each server of a service its own state directory, also if several start in one folder. It locks the directory,
 * or else the first free one of `server-2`, `server-3` … within it.
 */
async function lockStateDirectory(
  files: FileSystem,
  directory: string,
  serviceId: string,
): Promise<LockedStateDirectory> {
  for (let number = 1; number <= serversMax; number++) {
    const path = number === 1 ? directory : `${directory}/server-${number}`;
    try {
      await files.makeDirectory(path);
      const lock = await files.lock(`${path}/${encodeURIComponent(serviceId)}.lock`);
      if (lock !== undefined) return { path, lock };
    } catch {
      // A query that needs the directory reports the cause.
      return { path, lock: undefined };
    }
  }
  throw new Error(`${serversMax} servers use ${directory}. Give this one another stateDirectory.`);
}
