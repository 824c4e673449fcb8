/**
 * `samsa quorum`: kafka-metadata-quorum.sh. Shows the leader, the voters and the observers of the controller quorum,
 * and their lag.
 */
import { type Admin, KafkaError } from "@samsa/client";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { formatQuorumReplication, formatQuorumStatus } from "../kafka-output/cluster.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp, readableDuration } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { addController, type QuorumChangeOptions, removeController, type VoterConfigReader } from "./quorum-change.ts";
import { quorumLeaderClockMs } from "./voter-removal.ts";

export type { VoterConfigReader } from "./quorum-change.ts";

import { defineActions, option } from "../cluster-command/actions.ts";
import { dryRunOption } from "../cluster-command/dry-run.ts";

interface QuorumOptions extends ClusterOptions, QuorumChangeOptions {
  readonly status?: true;
  readonly replication?: true;
  readonly humanReadable?: true;
}

type Quorum = Awaited<ReturnType<Admin["cluster"]["quorum"]>>;

/** A running voter fetches twice a second. */
const silentMsMax = 5000;

export function defineCommand(command: Command, terminal: Terminal, voterOf: VoterConfigReader): void {
  const describing = {
    options: [
      option("--status", "the leader and the voters (default)"),
      option("--replication", "the replication progress of each controller and broker"),
      option("--human-readable", "with --replication: durations instead of timestamps"),
    ],
    unusedWith: { "--replication": ["--status"] },
    unusedWithout: { "--replication": ["--human-readable"] },
    run: (_: unknown, options: QuorumOptions) => withAdmin(options, (admin) => show(terminal, admin, options)),
  };
  const change = { changes: true, tolerates: ["--status", "--replication", "--human-readable"] };
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<QuorumOptions>(command, {
    withoutAction: { ...describing, example: "samsa quorum" },
    actions: {
      describe: {
        ...describing,
        description: "show the leader, the voters and the observers",
        example: "samsa quorum describe --replication",
      },
      "add-controller": {
        ...change,
        description: "make a running controller a voter; run it on the controller's machine",
        arguments: { "[file]": "the controller's server.properties; by default the file of --command-config" },
        options: [dryRunOption()],
        example: "samsa quorum add-controller server.properties --dry-run",
        run: ([path], options) =>
          withAdmin(options, (admin) =>
            addController(terminal, admin, { file: path && resolveFromCallerDirectory(path), voterOf }, options),
          ),
      },
      "remove-controller": {
        ...change,
        description: "remove the vote of a controller",
        arguments: { "[id]": "the controller id" },
        options: [
          option("-i, --controller-id <id>", "same as the argument", parseWholeNumber),
          option("-d, --controller-directory-id <id>", "the directory id, if the controller id is ambiguous"),
          option("--force", "although no majority of the other voters is running"),
          dryRunOption(),
        ],
        example: "samsa quorum remove-controller 3 --dry-run",
        run: ([id], options) => withAdmin(options, (admin) => removeController(terminal, admin, id, options)),
      },
    },
  });
}

async function show(terminal: Terminal, admin: Admin, options: QuorumOptions): Promise<void> {
  const quorum = await describeQuorum(admin);
  const clusterId = terminal.isForKafkaScripts ? (await admin.cluster.describe()).clusterId : "";
  const isReplication = options.replication === true;
  printResult(
    terminal,
    options,
    quorum,
    () => (isReplication ? replication(quorum, options) : status(quorum)),
    () => (isReplication ? formatQuorumReplication(quorum) : formatQuorumStatus(clusterId, quorum, Date.now())),
  );
}

/** Brokers respond without a quorum, so their response distinguishes a missing quorum from an unreachable cluster. */
async function describeQuorum(admin: Admin): Promise<Quorum> {
  try {
    return await admin.cluster.quorum();
  } catch (error) {
    if (!KafkaError.is(error) || !error.code.endsWith("TIMED_OUT")) throw error;
    await admin.cluster.describe();
    throw new StartError(
      "There is no active controller: a broker responds, but no majority of the voters is running or reachable. Start the stopped controllers; samsa health names them.",
    );
  }
}

function status(quorum: Quorum): string {
  const { leaderId, leaderEpoch, highWatermark, voters, observers } = quorum;
  const isSilent = ({ lastFetchTimestamp }: Quorum["voters"][number]) =>
    quorumLeaderClockMs(quorum) - lastFetchTimestamp > silentMsMax;
  const leader = voters.find(({ id }) => id === leaderId);
  const followers = [...voters, ...observers].filter(({ id }) => id !== leaderId);
  const lag = Math.max(
    0,
    ...followers.map(({ logEndOffset }) => (leader?.logEndOffset ?? logEndOffset) - logEndOffset),
  );
  const ids = (replicas: Quorum["voters"]) =>
    replicas.length === 0
      ? "none"
      : replicas.map((each) => `${each.id}${isSilent(each) ? " (not fetching)" : ""}`).join(", ");
  const lines = { LeaderId: leaderId, LeaderEpoch: leaderEpoch, HighWatermark: highWatermark, MaxFollowerLag: lag };
  const width = "MaxFollowerLag:".length;
  return Object.entries({ ...lines, Voters: ids(voters), Observers: ids(observers) })
    .map(([name, value]) => `${`${name}:`.padEnd(width)}  ${value}\n`)
    .join("");
}

function replication({ leaderId, voters, observers }: Quorum, { humanReadable }: QuorumOptions): string {
  const end = voters.find(({ id }) => id === leaderId)?.logEndOffset ?? 0;
  const rows = [
    ...voters.map((voter) => ({ ...voter, status: voter.id === leaderId ? "Leader" : "Follower" })),
    ...observers.map((observer) => ({ ...observer, status: "Observer" })),
  ];
  const time = (timestamp: number) => {
    if (timestamp < 0) return "-";
    return humanReadable === true
      ? `${readableDuration(Math.max(0, Date.now() - timestamp))} ago`
      : formatTimestamp(timestamp);
  };
  return formatTable(rows, {
    NODE: ({ id }) => id,
    DIRECTORY: ({ directoryId }) => directoryId,
    "LOG-END-OFFSET": ({ logEndOffset }) => logEndOffset,
    LAG: ({ logEndOffset }) => end - logEndOffset,
    "LAST-FETCH": ({ lastFetchTimestamp }) => time(lastFetchTimestamp),
    "LAST-CAUGHT-UP": ({ lastCaughtUpTimestamp }) => time(lastCaughtUpTimestamp),
    STATUS: ({ status: role }) => role,
  });
}
