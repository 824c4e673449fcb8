/** The `bootstrap.servers` in the file of `--command-config`. As in Kafka's tools, `--bootstrap-server` overrides it. */
import { existsSync } from "node:fs";
import { type Kafka, KafkaError } from "@samsa/client";
import { silentLogger, splitCommaList } from "@samsa/env";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { isChange } from "../calling/usage.ts";
import { bootstrapServersOf } from "../properties/librdkafka-keys.ts";
import { resolveConfigProviders } from "../properties/provided-values.ts";
import { resultOrKafkaError } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { readClientFile } from "./client-properties.ts";
import { type ClusterOptions, defaultBrokers, withKafka } from "./connection.ts";

const clusterIdTimeoutMs = 5000;

/** Makes the file's address the default. Rejects with `StartError` if the variable may name another cluster. */
export async function checkConfiguredAddress(called: Command, terminal: Terminal): Promise<void> {
  const options = called.optsWithGlobals<Partial<ClusterOptions>>();
  const { commandConfig: file, bootstrapServer: used = defaultBrokers } = options;
  const source = called.getOptionValueSourceWithGlobals("bootstrapServer");
  if (file === undefined || source === "cli" || namesItsServer(called)) return;
  const path = resolveFromCallerDirectory(file);
  // The connection reports a missing file, unless the action needs none.
  if (!existsSync(path)) return;
  const configured = await resolveConfigProviders(readClientFile(path), bootstrapServersOf);
  if (configured === "") return;
  if (source !== "env") {
    for (const each of [called, called.parent]) each?.setOptionValueWithSource("bootstrapServer", configured, "config");
    return;
  }
  if (normalized(configured).some((address) => normalized(used).includes(address))) return;
  const difference = `${file} has bootstrap.servers=${configured}, but SAMSA_BOOTSTRAP_SERVER is ${used}`;
  // Whoever names the file for this call means its cluster, whatever the shell has exported.
  const isFileNamed = called.getOptionValueSourceWithGlobals("commandConfig") === "cli";
  const [ofFile, ofVariable] =
    isFileNamed || isChange(called)
      ? await Promise.all([configured, used].map((bootstrapServer) => identityAt({ ...options, bootstrapServer })))
      : [];
  const refusal = (reason: string) =>
    new StartError(`${difference}, ${reason}. Choose one with --bootstrap-server.\nNothing was changed.`);
  if (ofFile && ofVariable) {
    if (areDifferent(ofFile, ofVariable)) throw refusal("which is another cluster");
  } else if (isFileNamed) throw refusal("and not both respond");
  else terminal.writeMessage(`Warning: ${difference}. The command uses the variable.`);
}

/** With the address of its HTTP server, a command uses no broker. */
function namesItsServer(called: Command): boolean {
  const { url, registry } = called.optsWithGlobals();
  if (["sql", "psql"].includes(called.name())) return called.args.length > 0;
  return ([called.name(), called.parent?.name()].includes("schemas") ? registry : url) !== undefined;
}

function normalized(addresses: string): string[] {
  return splitCommaList(addresses.toLowerCase()).map((address) =>
    address.replace(/^\w+:\/\//, "").replace(/^(127\.0\.0\.1|\[::1\]):/, "localhost:"),
  );
}

interface ClusterIdentity {
  readonly clusterId: string;
  readonly topicIds: ReadonlyMap<string, string>;
}

/** Containers share the default cluster id of their image, so two ids for one topic's name count too. */
function areDifferent(left: ClusterIdentity, right: ClusterIdentity): boolean {
  if (left.clusterId !== right.clusterId) return true;
  return [...left.topicIds].some(([name, id]) => (right.topicIds.get(name) ?? id) !== id);
}

async function readIdentity(kafka: Kafka): Promise<ClusterIdentity | undefined> {
  const admin = kafka.admin();
  const [{ clusterId }, topics] = await Promise.all([admin.cluster.describe(), admin.topics.list()]);
  return clusterId ? { clusterId, topicIds: new Map(topics.map(({ name, id }) => [name, id])) } : undefined;
}

async function identityAt(options: ClusterOptions): Promise<ClusterIdentity | undefined> {
  const identity = await resultOrKafkaError(
    withKafka({ ...options, timeout: clusterIdTimeoutMs }, readIdentity, { logger: silentLogger }),
  );
  return KafkaError.is(identity) ? undefined : identity;
}
