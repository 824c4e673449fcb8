/** `samsa health acknowledge`: ends problems that do not end by themselves. */
import { acknowledgeInSqlServices, readReplicationState } from "@samsa/health";
import {
  isProblemCode,
  mergeProblems,
  type Problem,
  type ProblemCode,
  type ProblemFilter,
  problemKey,
  problemKinds,
  problemOwnerKinds,
} from "@samsa/health/problems";
import { Argument, type Command, InvalidArgumentError } from "commander";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, openKafka } from "../cluster-command/connection.ts";
import { findServerInCluster, sidecarServerKinds } from "../servers/find-server.ts";
import { printResult } from "../terminal/output.ts";
import { escapeControlCharacters } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { NodeStopCheckOptions } from "./health-without.ts";
import { createProblemsClient } from "./problems-client.ts";
import { nodesWithServer } from "./server-workloads.ts";

const serverNames = { connector: "connect", query: "sql", table: "tables" } as const;

export function defineAcknowledge(health: Command, terminal: Terminal): void {
  // The options for the cluster and the output are those of `health`, before or after this word.
  const command = health
    .enablePositionalOptions(false)
    .command("acknowledge")
    .description("end the problems of a connector, query or table that you have dealt with")
    .addArgument(new Argument("<kind>", "connector, query or table").choices(problemOwnerKinds))
    .argument("<name>", "its name")
    .option("--code <code>", "only the problems with this code", parseProblemCode)
    .option("--subject <subject>", "only the problems of this table, topic or file");
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, {
    example: "samsa health acknowledge connector lines --code records-missed",
    changes: true,
    tolerates: ["--without", "--erase", "--wait"],
  });
  command.action(async (kind: keyof typeof serverNames, name: string, { code, subject }: ProblemFilter) => {
    const filter = { ...(code !== undefined && { code }), ...(subject !== undefined && { subject }) };
    const options = health.opts<NodeStopCheckOptions>();
    const serverKind = sidecarServerKinds[serverNames[kind]];
    await using kafka = await openKafka(options);
    // Each SQL server has its own problems. The others share theirs.
    const nodes = kind === "query" ? nodesWithServer(await readReplicationState(kafka), serverKind) : [];
    const outside = kind === "query" ? await acknowledgeInSqlServices(kafka, { ...filter, queryId: name }) : [];
    const ended: Problem[] = [...outside];
    // The nodes run only the default service.
    const isOutside =
      outside.length > 0 && (nodes.length === 0 || outside.every(({ service }) => service !== "default_"));
    const searches = nodes.length > 1 ? nodes.map((brokerId) => ({ brokerId })) : [{}];
    for (const node of isOutside ? [] : searches) {
      await using server = await findServerInCluster(kafka, { terminal, options, kind: serverKind, ...node });
      ended.push(...(await createProblemsClient(server.url, server.access).acknowledge(name, filter)));
    }
    const acknowledged = mergeProblems(ended);
    const lines = acknowledged.map((each) => `Acknowledged: ${escapeControlCharacters(problemKey(each).trim())}\n`);
    printResult(
      terminal,
      options,
      { acknowledged },
      () => lines.join("") || `The ${kind} ${name} has no such problem to acknowledge.\n`,
    );
  });
}

function parseProblemCode(code: string): ProblemCode {
  if (!isProblemCode(code))
    throw new InvalidArgumentError("Expected a code that samsa health prints, such as records-missed.");
  if (problemKinds[code].ends === "cause")
    throw new InvalidArgumentError("This problem ends only with its cause. samsa health --ignore leaves it out.");
  return code;
}
