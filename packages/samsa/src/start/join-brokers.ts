/** `samsa start --join --brokers`: prepares several brokers on this machine for a running cluster. */
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { readProperties } from "@samsa/commands/properties";
import type { World } from "@samsa/env";
import { type JoinRequest, joinCluster } from "./join-cluster.ts";

const brokersMax = 100;
const listenerPort = /:(\d+)(?=\s*(,|$))/g;

/**
 * Returns the configuration file of each broker by its id. Each has a subdirectory in every directory of the request.
 * Only the first one can be a voter, because the votes of one machine would fail together.
 */
export async function joinBrokersToCluster(
  world: World,
  request: JoinRequest,
  count: number,
): Promise<Map<number, string>> {
  if (count < 1 || count > brokersMax) throw new StartError(`--brokers ${count}: expected 1 to ${brokersMax}`);
  const [first = ""] = request.directories.map((directory) => resolve(directory));
  if ((await world.files.status(`${first}/meta.properties`)) !== undefined)
    throw new StartError(`${first} belongs to a single node. Choose another directory: --override log.dirs=DIRECTORY`);
  if ((await world.files.status(`${first}/broker-${count + 1}/server.properties`)) !== undefined)
    throw new StartError(
      `More than ${count} brokers have joined from ${first}, and all of them may have data. Increase --brokers to start them all.`,
    );
  const files = new Map<number, string>();
  const usedPorts: number[] = [];
  for (let index = 0; index < count; index++) {
    const file = await joinCluster(world, {
      ...request,
      directories: request.directories.map((directory) => `${directory}/broker-${index + 1}`),
      isController: request.isController && index === 0,
      port: index === 0 ? request.port : undefined,
      overrides: overridesWithShiftedPorts(request.overrides, index, count),
      siblings: { ids: [...files.keys()], ports: usedPorts },
    });
    const settings = readProperties(file);
    files.set(Number(settings.get("node.id")), file);
    usedPorts.push(...portsOf(settings.get("listeners") ?? ""));
  }
  return files;
}

function portsOf(listeners: string): number[] {
  return Array.from(listeners.matchAll(listenerPort), ([, port]) => Number(port));
}

/** Raises the ports of overridden listeners for each broker, by the smallest step at which none is used twice. */
export function overridesWithShiftedPorts(
  overrides: JoinRequest["overrides"],
  index: number,
  count: number,
): JoinRequest["overrides"] {
  const ports = overrides.flatMap(([key, value]) => (key.endsWith("listeners") ? portsOf(value) : []));
  const collides = (step: number) =>
    ports.some((a) => ports.some((b) => a < b && (b - a) % step === 0 && b - a < step * count));
  let step = 1;
  while (collides(step)) step++;
  const raised = (listeners: string) => listeners.replace(listenerPort, (_, port) => `:${Number(port) + index * step}`);
  return overrides
    .filter(([key]) => key !== "log.dirs")
    .map(([key, value]) => [key, key.endsWith("listeners") ? raised(value) : value]);
}
