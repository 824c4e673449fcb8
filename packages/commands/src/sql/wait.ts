/** `samsa wait`: returns when a view, a stored table or a sink has everything that was committed before the call. */
import type { Kafka } from "@samsa/client";
import { Deadline, SourceBoundaries, waitForSink } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import {
  findServerAtAddress,
  findServerInCluster,
  ServerNotFoundError,
  sidecarServerKinds,
} from "../servers/find-server.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import { printResult } from "../terminal/output.ts";
import { escapeControlCharacters } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface WaitOptions extends ClusterOptions {
  readonly timeout: number;
  readonly url?: string;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("<name>", "a view, a stored table, or a sink connector")
    .option("--url <address>", "the address of the SQL server; by default that of the cluster");
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, { example: "samsa wait shop --timeout 60000" });
  command.action(async (name: string, options: WaitOptions) => {
    const search = { kind: sidecarServerKinds.sql, options, terminal, urlOption: "--url" };
    const waitAt = async (finding: ReturnType<typeof findServerAtAddress>): Promise<readonly string[]> => {
      await using server = await finding;
      return await new SqlRestClient(server.url, server.access).wait(name, options.timeout);
    };
    const warnings =
      options.url !== undefined
        ? await waitAt(findServerAtAddress(options.url, search))
        : await withKafka(options, (kafka) =>
            waitAt(findServerInCluster(kafka, search)).catch((error: unknown) => {
              if (!(error instanceof ServerNotFoundError)) throw error;
              return waitWithoutSql(kafka, name, options.timeout, error);
            }),
          );
    const text =
      warnings.length === 0
        ? `${name} is up to date.`
        : [`${name} has all that has arrived, but may not be up to date.`, ...warnings]
            .map(escapeControlCharacters)
            .join("\n");
    printResult(terminal, options, { name, ...(warnings.length > 0 && { warnings }) }, () => `${text}\n`);
  });
}

/** Only a SQL server knows what its queries read and write. */
async function waitWithoutSql(
  kafka: Kafka,
  name: string,
  timeoutMs: number,
  missing: ServerNotFoundError,
): Promise<readonly string[]> {
  const deadline = new Deadline(kafka.cluster.world.clock, timeoutMs);
  const groups = (await kafka.admin().groups.list({ onMissing() {} })).map(({ groupId }) => groupId);
  const hasQueries = groups.some((id) => id.startsWith("_samsa-sql-"));
  const refusal = new StartError(`${name} may depend on a query, so the wait needs its SQL server. ${missing.message}`);
  if (hasQueries && !groups.includes(`connect-${name}`) && !groups.includes(name)) throw refusal;
  const boundaries = new SourceBoundaries(kafka, { logger: silentLogger, changed() {} });
  const warnings = new Set<string>();
  const ofSink = await waitForSink(kafka, name, deadline, async (topics) => {
    const ofDatabases = await boundaries.fresh(topics, deadline);
    if (hasQueries && ofDatabases.size < topics.length) throw refusal;
    for (const { reason } of boundaries.requireRead(boundaries.withoutRemoved(topics))) warnings.add(reason);
  }).finally(() => boundaries.close());
  return [...warnings, ...ofSink];
}
