/** Checks a request for the snapshot of one table at the source, and stores it for the connector's task. */
import { readConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import { createTopicRouting } from "../rows/source-keys.ts";
import type { ConfiguredConnector } from "../storage/configurations.ts";
import { type RequestedSnapshot, snapshotRequestRecords } from "../tasks/snapshot-requests.ts";
import { createConnectorContext, raceWithAbort } from "../tasks/task-context.ts";
import { formatConfigurationErrors, validationTimeoutMs } from "./check-configuration.ts";
import type { WorkerContext } from "./connector-setup.ts";

/** Returns a warning if the snapshot will not do all that is requested. Rejects with ConnectError. */
export async function requestSnapshot(
  setup: WorkerContext,
  { name, config }: ConfiguredConnector,
  { isByUser = false, ...request }: RequestedSnapshot,
): Promise<string | undefined> {
  const configuration = await readConnectorConfiguration(config, setup);
  const { connector, errors, hide } = configuration;
  if (connector.type !== "source" || connector.checkSnapshotRequest === undefined)
    throw new ConnectError(
      400,
      `${name} is a ${config["connector.class"]} connector, which does not support snapshot requests.`,
    );
  if (errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(errors));
  const { clock, random } = setup.kafka.cluster.world;
  const timeout = new AbortController();
  const timer = clock.setTimer(validationTimeoutMs, () => timeout.abort());
  const context = createConnectorContext({ ...setup, configuration, connectorName: name, signal: timeout.signal });
  const routing = createTopicRouting(setup.storage.offsets, configuration);
  const checked = connector.checkSnapshotRequest({ ...context, ...routing }, request);
  const { problem, warning } = await raceWithAbort(timeout.signal, checked, "The request has timed out.")
    .catch((error: unknown) => {
      throw new ConnectError(500, `The table could not be checked: ${hide(messageWithCauses(error))}`);
    })
    .finally(() => timer.cancel());
  if (problem !== undefined) throw new ConnectError(400, hide(problem));
  const id = Buffer.from(random.bytes(8)).toString("hex");
  await setup.storage.storeOffsets(snapshotRequestRecords(setup.storage.offsets, name, { ...request, isByUser, id }));
  return warning && hide(warning);
}
