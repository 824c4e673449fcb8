/**
 * Prepares the directories of a cluster on this machine: one for each node, formatted once, with the node's settings
 * beside its data.
 */
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import type { World } from "@samsa/env";
import { makeLogDirectory } from "@samsa/log";
import type { MetadataRecord } from "@samsa/metadata";
import { isPortFree } from "@samsa/servers/free-ports";
import { resolveServerProperties } from "../settings/read-server-properties.ts";
import { writeProperties } from "../settings/write-properties.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { scramUserRecordForLogin } from "../storage/scram-users.ts";
import {
  brokerPort,
  controllerPort,
  type LocalCluster,
  type LocalClusterRequest,
  loopbackAddress,
  newUuid,
  readLocalClusterFile,
  resolveLocalCluster,
  writeLocalClusterFile,
} from "./cluster-file.ts";
import type { SharedNodeSettings } from "./common-settings.ts";
import { localClusterNodeSettings } from "./node-settings.ts";

export interface OpenedLocalCluster {
  readonly cluster: LocalCluster;
  readonly nodes: readonly { readonly id: number; readonly configFile: string }[];
  /** The ids of new nodes in a cluster that already existed. */
  readonly added: readonly number[];
}

export async function openLocalCluster(
  world: World,
  path: string,
  request: LocalClusterRequest & {
    readonly overrides: readonly (readonly [key: string, value: string])[];
    readonly common: SharedNodeSettings;
  },
): Promise<OpenedLocalCluster> {
  const directory = resolve(path);
  const found = await readLocalClusterFile(world, directory);
  if (found === undefined) await refuseSingleNode(world, directory);
  const { common } = request;
  const cluster = resolveLocalCluster(found, { ...request, fallbackPort: common.port }, () => newUuid(world));
  const voters = cluster.voters.map((voter) => {
    return { ...voter, endpoints: voter.endpoints.map((each) => ({ ...each, name: common.controllerListener })) };
  });
  const users = scramUsersOf(common, world);
  if (found === undefined) await refuseUsedPorts(cluster);
  await makeLogDirectory(world.files, directory);
  await writeLocalClusterFile(world, directory, cluster);
  const nodes: { id: number; configFile: string }[] = [];
  for (let id = 1; id <= cluster.brokers; id++) {
    const data = `${directory}/node-${id}`;
    const settings = localClusterNodeSettings(cluster, id, data, common);
    // An invalid override is reported once here, and not by each node.
    const { config } = await resolveServerProperties(new Map([...settings, ...request.overrides]));
    const isFirst = cluster.voters.some((voter) => voter.nodeId === id);
    await formatStorage(
      world,
      {
        config,
        clusterId: cluster.clusterId,
        voters: isFirst ? voters : undefined,
        ignoreFormatted: true,
        features: new Map(),
        users,
      },
      (line) => world.logger.debug(line),
    );
    const configFile = `${data}/server.properties`;
    await writeProperties(
      configFile,
      "Overwritten by each samsa start --brokers; use --override to change settings of all nodes.",
      settings,
    );
    nodes.push({ id, configFile });
  }
  const before = found?.brokers ?? cluster.brokers;
  return { cluster, nodes, added: nodes.map(({ id }) => id).filter((id) => id > before) };
}

/** Checked now, because the ports cannot be changed later: the controllers know each other by them. */
async function refuseUsedPorts({ brokers, port, voters }: LocalCluster): Promise<void> {
  const ports = Array.from({ length: brokers }, (_, index) => brokerPort(port, index + 1));
  for (const each of [...ports, ...voters.map(({ nodeId }) => controllerPort(port, nodeId))])
    if (!(await isPortFree(loopbackAddress, each)))
      throw new StartError(`Port ${each} is in use (another Kafka or Samsa?). Choose another with --port NUMBER.`);
}

/** Refuses a directory that `samsa start` has used for a single node. */
async function refuseSingleNode(world: World, directory: string): Promise<void> {
  if ((await world.files.status(`${directory}/meta.properties`)) === undefined) return;
  throw new StartError(
    `${directory} belongs to a single node. Start that node with samsa start and add another one: ` +
      "samsa start --join 127.0.0.1:9092 --override log.dirs=DIRECTORY. Or create a new cluster with --override log.dirs=DIRECTORY.",
  );
}

/** Brokers that log in to each other with SCRAM need their user from the first start. */
function scramUsersOf({ logins }: SharedNodeSettings, { random }: World): MetadataRecord[] {
  const login = logins?.atBrokers;
  if (login === undefined || login.mechanism === "PLAIN" || !("username" in login)) return [];
  return [scramUserRecordForLogin(login, random)];
}
