/**
 * The commands that need only a connection to a cluster. Each has its own file, with its options, which is loaded when
 * the command is called, so that it does not delay the start of a node.
 */
import type { Command } from "commander";
import { checkUnusedOptions } from "./calling/unused-options.ts";
import { setUsage } from "./calling/usage.ts";
import type { Terminal } from "./terminal/terminal.ts";

export interface ClusterCommand {
  readonly description: string;
  /** For a command that does not call `setUsage` itself. */
  readonly example?: string;
  readonly load: () => Promise<{ readonly defineCommand: (command: Command, terminal: Terminal) => void }>;
}

export const clusterCommands: Readonly<Record<string, ClusterCommand>> = {
  status: {
    description: "show the brokers and their servers, with addresses and states",
    load: () => import("./servers/status.ts"),
  },
  health: {
    description: "show what is wrong with the cluster and what to do; check whether a node may stop",
    load: () => import("./health/health.ts"),
  },
  topics: {
    description: "list, describe, create, alter and delete topics",
    load: () => import("./topics/topics.ts"),
  },
  produce: { description: "produce records from lines of standard input", load: () => import("./records/produce.ts") },
  consume: { description: "print the records of a topic", load: () => import("./records/consume.ts") },
  groups: {
    description: "show the lag of consumer groups; describe and delete groups, reset offsets",
    load: () => import("./groups/groups.ts"),
  },
  "share-groups": {
    description: "show the lag of share groups; describe and delete groups, reset offsets",
    load: () => import("./groups/share-groups.ts"),
  },
  queues: {
    description: "show, add, cancel and retry the jobs of queues; pause or empty a queue",
    load: () => import("./groups/queues.ts"),
  },
  streams: {
    description: "describe streams applications, look up keys in their stores, and rebuild them",
    load: () => import("./streams/streams.ts"),
  },
  wait: {
    description: "wait until a view or a sink has everything that was committed before",
    load: () => import("./sql/wait.ts"),
  },
  "dead-letters": {
    description: "list dead letters with their errors; send them back to their topic, or discard them",
    load: () => import("./dead-letters/dead-letters.ts"),
  },
  configs: {
    description: "describe and alter the configuration of topics, brokers and groups",
    load: () => import("./cluster/configs.ts"),
  },
  acls: {
    description: "list, add and remove ACLs, and explain which one decides",
    load: () => import("./access/acls.ts"),
  },
  users: {
    description: "list, add and remove SCRAM users",
    load: () => import("./access/users.ts"),
  },
  tokens: {
    description: "describe, create, renew and expire delegation tokens",
    load: () => import("./access/tokens.ts"),
  },
  schemas: {
    description: "list, show, register, check and delete schemas in a registry, and set the compatibility level",
    load: () => import("./schemas/schemas.ts"),
  },
  offsets: { description: "show the start and end offsets of partitions", load: () => import("./topics/offsets.ts") },
  "remote-storage": {
    description: "show what is in remote storage, and the upload lag",
    load: () => import("./topics/remote-storage.ts"),
  },
  backup: {
    description: "copy what is new in the cluster to a folder or to S3",
    load: () => import("./backup/backup.ts"),
  },
  restore: {
    description: "restore a backup or some of its topics; list and check backups",
    load: () => import("./backup/restore.ts"),
  },
  standby: {
    description: "follow another cluster with the same offsets, show how far it is behind, and take over",
    load: () => import("./standby/standby.ts"),
  },
  apply: {
    description: "make topics, ACLs and quotas match a YAML file, or export them",
    load: () => import("./apply/apply.ts"),
  },
  "delete-records": {
    description: "delete the oldest records of partitions",
    load: () => import("./topics/delete-records.ts"),
  },
  transactions: {
    description: "list and describe transactions; find and abort hanging ones",
    load: () => import("./cluster/transactions.ts"),
  },
  reassign: {
    description: "reassign replicas: move, balance, or change their number",
    load: () => import("./topics/reassign.ts"),
  },
  "elect-leaders": {
    description: "elect the preferred leaders of partitions",
    load: () => import("./topics/elect-leaders.ts"),
  },
  "log-dirs": { description: "show the disk usage of log directories", load: () => import("./topics/log-dirs.ts") },
  cluster: { description: "show the cluster id and the brokers", load: () => import("./cluster/cluster.ts") },
  "api-versions": {
    description: "show the supported API versions of the brokers",
    load: () => import("./cluster/api-versions.ts"),
  },
  features: {
    description: "describe, upgrade and downgrade the cluster's features",
    load: () => import("./cluster/features.ts"),
  },
};

/** Options are only added to commands that are called or whose help is shown. */
export async function addClusterCommands(
  program: Command,
  terminal: Terminal,
  isCalled: (name: string) => boolean,
  commands: Readonly<Record<string, ClusterCommand>> = clusterCommands,
): Promise<void> {
  for (const [name, { description, example, load }] of Object.entries(commands)) {
    const command = program.command(name).description(description);
    if (!isCalled(name)) continue;
    (await load()).defineCommand(command, terminal);
    if (example !== undefined) setUsage(command, { example });
    checkUnusedOptions(command, (line) => terminal.writeMessage(line));
    const { checkConfiguredAddress } = await import("./cluster-command/configured-address.ts");
    command.hook("preAction", (_, called) => checkConfiguredAddress(called, terminal));
  }
}
