/** `samsa connect copy`: creates a source with `profile=copy` and its sinks, and waits for the snapshot. */
import { setTimeout as sleep } from "node:timers/promises";
import { formatCount } from "@samsa/health";
import { type OwnedProblem, type ProblemCode, problemsPath } from "@samsa/health/problems";
import { type Command, Option } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  type ConnectorConfig,
  type ConnectRestClient,
  connectorPath,
  type WorkerOpener,
  WorkerResponseError,
} from "./connect-service.ts";
import { mostSevereConnectorState } from "./connector-state.ts";
import { formatConnectorTable } from "./connector-table.ts";
import { type PlannedConnector, planCopy, withStoredSettings } from "./copy-plan.ts";
import { connectorsNamed, waitForSnapshot } from "./snapshot-wait.ts";
import { validateConnector } from "./validate-connector.ts";

interface CopyOptions {
  readonly to?: readonly string[];
  readonly wait: boolean;
  readonly compression?: string;
}

const pollIntervalMs = 1000;
const sinkStartPollsMax = 10;
/** With these problems a connector runs, but its copy lacks rows. */
const codesOfLostRows: readonly ProblemCode[] = ["rows-refused", "table-failed"];

export function defineCopyCommand(command: Command, terminal: Terminal, open: WorkerOpener): void {
  command
    .description("copy a database to topics and from there to other systems, and keep the copies equal")
    .argument("<name>", "the name of the source, and the prefix of its topics")
    .argument("<database>", "its URL, with postgres://, mysql://, mariadb:// or mongodb://")
    .argument("[settings...]", "of the source, as key=value")
    .option(
      "--to <target>",
      "tables, or the URL of PostgreSQL, Redis, MongoDB or OpenSearch, optionally as NAME=URL; can be repeated",
      (target: string, earlier: readonly string[] = []) => [...earlier, target],
    )
    .addOption(
      new Option("--compression <codec>", "compress the records; all consumers of the topics need the codec").choices([
        "none",
        "gzip",
        "snappy",
        "lz4",
        "zstd",
      ]),
    )
    .option("--no-wait", "do not wait for the snapshot")
    .action(async (name: string, url: string, pairs: string[], own: CopyOptions, called: Command) => {
      const { to = [], wait, compression } = own;
      const given = Object.fromEntries(propertiesFromPairsAndFile(pairs));
      await using worker = await open(called, terminal);
      const { options, service } = worker;
      const stored = await storedConfigOf(service, name);
      // A later sink needs the topics that the source has.
      const prefix = stored?.["topic.prefix"];
      const plan = planCopy({
        name,
        url,
        targets: to,
        settings: {
          ...(prefix && { "topic.prefix": prefix }),
          ...(compression && { "producer.override.compression.type": compression }),
          ...given,
        },
      });
      const all = await Promise.all(
        [plan.source, ...plan.sinks].map(async (each) =>
          withStoredSettings(each, each === plan.source ? stored : await storedConfigOf(service, each.name)),
        ),
      );
      const errors = (await Promise.all(all.map((each) => errorsOf(service, each)))).flat();
      if (errors.length > 0) throw new StartError(`Nothing was changed, because:\n${errors.join("\n")}`);
      for (const each of all) await service.request("PUT", `${connectorPath(each.name)}/config`, each.config);
      const names = all.map((each) => each.name);
      const tables = wait ? await waitForSnapshot(service, name, terminal) : undefined;
      if (tables !== undefined) await subscribeSinks(service, names.slice(1));
      const connectors = await connectorsNamed(service, names);
      const problems = await service.request<readonly OwnedProblem[]>("GET", problemsPath);
      const lacksRows = problems.some(
        ({ owner, code }) => names.includes(owner.name) && codesOfLostRows.includes(code),
      );
      const done =
        tables === undefined || lacksRows
          ? ""
          : `The topics have the rows of ${formatCount(tables.length, "table", "en")}. To compare the copies: ${commandLinePrefix()} connect verify ${name}\n`;
      printResult(terminal, options, connectors, () => formatConnectorTable(connectors, Date.now()) + done);
      const hasFailed = connectors.some((each) => mostSevereConnectorState(each) === "FAILED");
      if (hasFailed || lacksRows || (wait && tables === undefined)) process.exitCode = 1;
    });
}

function storedConfigOf(service: ConnectRestClient, name: string): Promise<ConnectorConfig | undefined> {
  return service.request<ConnectorConfig>("GET", `${connectorPath(name)}/config`).catch((error: unknown) => {
    if (error instanceof WorkerResponseError && error.status === 404) return undefined;
    throw error;
  });
}

async function errorsOf(service: ConnectRestClient, planned: PlannedConnector): Promise<string[]> {
  const errors = await validateConnector(service, planned);
  return errors.map(({ setting, message }) => `${planned.name}, ${setting}: ${message}`);
}

/** A sink would find the new topics only at its next refresh of the metadata. */
async function subscribeSinks(service: ConnectRestClient, names: readonly string[]): Promise<void> {
  for (const name of names) await service.request("POST", `${connectorPath(name)}/restart?includeTasks=true`);
  for (let poll = 0; poll < sinkStartPollsMax && names.length > 0; poll++) {
    await sleep(pollIntervalMs);
    if ((await connectorsNamed(service, names)).every((each) => mostSevereConnectorState(each) === "RUNNING")) return;
  }
}
