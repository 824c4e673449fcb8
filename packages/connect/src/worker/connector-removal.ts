/**
 * Cleans up in the other system before a connector is deleted.
 *
 * Invariant: a replication slot that nobody reads outlasts its connector only if the user has named it. It would keep the
 * database's log until the disk is full, and nothing would report that.
 */
import { type ConnectorConfiguration, readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import type { SourcePartition } from "../connector/index.ts";
import type { SlotSource } from "../connector/rows/slot-source.ts";
import type { ConfiguredConnector, TargetState } from "../storage/configurations.ts";
import { createConnectorContext, raceWithAbort } from "../tasks/task-context.ts";
import type { WorkerContext } from "./connector-setup.ts";

export interface RemovalRequest {
  readonly connector: ConfiguredConnector;
  readonly keptSlot: string | undefined;
  readonly setTarget: (target: TargetState) => Promise<void>;
  /** Resolves when no task of the stopped connector runs any more. */
  readonly ended: (type: "source" | "sink") => Promise<void>;
}

type CleanUp = (context: Parameters<SlotSource["dropSlot"]>[0]) => Promise<string[]>;

const cleanUpMsMax = 10_000;

/** Returns a sentence for all that stays. Rejects with ConnectError if the connector must not be deleted. */
export async function cleanUpForRemoval(setup: WorkerContext, request: RemovalRequest): Promise<string[]> {
  const { connector: stored, keptSlot, setTarget } = request;
  const configuration = await readConnectorConfiguration(stored.config, setup).catch((error: unknown) => {
    // A connector whose plug-in is gone must remain deletable.
    if (!(error instanceof ConnectError)) throw error;
    return undefined;
  });
  const source: Partial<SlotSource> = { ...(configuration?.connector as object) };
  const slot = configuration && source.slotOf?.(configuration.own);
  if (keptSlot !== undefined) {
    if (slot?.name !== keptSlot) throw new ConnectError(400, `${stored.name} has no replication slot ${keptSlot}.`);
    return [
      `The replication slot ${keptSlot} stays, and fills the database's disk while nothing reads it. ${slot.removalByHand}`,
    ];
  }
  const cleanUp = source.dropSlot ?? customCleanUpOf(configuration);
  if (configuration === undefined || cleanUp === undefined) return [];
  // A running task would create again what is removed.
  await setTarget("STOPPED");
  try {
    await request.ended(configuration.connector.type);
    return await runInTime(setup, stored.name, configuration, cleanUp);
  } catch (error) {
    const reason = configuration.hide(messageWithCauses(error)).replace(/\.$/, "");
    if (slot === undefined || slot.isTemporary)
      return [`The cleanup has failed: ${reason}. ${slot?.removalByHand ?? ""}`.trim()];
    await setTarget(stored.target);
    throw new ConnectError(
      400,
      `${stored.name} is not deleted, because its replication slot ${slot.name} could not be dropped: ${reason}. The slot would fill the database's disk. Fix the cause and try again, or accept that it stays: samsa connect remove ${stored.name} --keep-slot ${slot.name}\n${slot.removalByHand}`,
    );
  }
}

function customCleanUpOf(configuration: ConnectorConfiguration | undefined): CleanUp | undefined {
  const { connector } = configuration ?? {};
  if (connector?.remove === undefined) return undefined;
  return async (context) => {
    await connector.remove?.(context);
    return [];
  };
}

async function runInTime(
  setup: WorkerContext,
  name: string,
  configuration: ConnectorConfiguration,
  cleanUp: CleanUp,
): Promise<string[]> {
  const { storage, kafka, logger } = setup;
  const late = new AbortController();
  const timer = kafka.cluster.world.clock.setTimer(cleanUpMsMax, () => late.abort());
  const own = { configuration, connectorName: name, logger: logger.child(`connect.${name}`), signal: late.signal };
  const offsetOf = (partition: SourcePartition) => storage.offsets.get(name, partition);
  const noEnd = `it has not ended within ${cleanUpMsMax / 1000} s`;
  try {
    await raceWithAbort(late.signal, storage.ofSources.caughtUp(), noEnd);
    return await raceWithAbort(
      late.signal,
      cleanUp({ ...createConnectorContext({ ...setup, ...own }), offsetOf }),
      noEnd,
    );
  } finally {
    timer.cancel();
  }
}
