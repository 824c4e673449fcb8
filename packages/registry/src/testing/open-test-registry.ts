/** Opens a registry on a topic in memory. It is the primary unless `election` returns another one. */
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { PrimaryElection } from "../service/primary-election.ts";
import { RegistryService } from "../service/registry.ts";
import { RegistryLog } from "../storage/registry-log.ts";
import type { FakeSchemasTopic } from "./fake-schemas-topic.ts";

export const singleNodeElection: PrimaryElection = {
  primary: "self",
  elected: async () => {},
  leave: async () => {},
};

export async function openTestRegistry(
  topic: FakeSchemasTopic,
  election = singleNodeElection,
): Promise<RegistryService> {
  const { clock } = createSimulation({ seed: 1 }).world("registry");
  const log = new RegistryLog({ topic: topic.connect(), clock, logger: silentLogger });
  await log.open();
  const registry = new RegistryService({ log, elect: () => election, logger: silentLogger, close: async () => {} });
  registry.join({ scheme: "http", host: "localhost", port: 8081 });
  return registry;
}
