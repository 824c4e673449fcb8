/**
 * `samsa reassign`: kafka-reassign-partitions.sh. Shows the planned changes, asks for a confirmation, moves the
 * replicas, and shows the progress.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Admin, TopicPartition } from "@samsa/client";
import type { ClusterLoad } from "@samsa/metadata/balancing";
import { countNodes, isBrokerNamed } from "@samsa/metadata/node-brokers";
import type { Command, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { joinRepeatedList } from "../calling/unused-options.ts";
import { defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunNotice, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { checkTargetBrokers } from "../reassignment/check-targets.ts";
import { setBrokerCordoned } from "../reassignment/cordon.ts";
import { describeBalancer, findBalancerMove } from "../reassignment/describe-load.ts";
import {
  listPendingLogDirMoves,
  loadReplicaDirectoryLookup,
  type ReplicaDirectory,
} from "../reassignment/directories.ts";
import { formatReassignmentJson, readReassignmentFile } from "../reassignment/kafka-json.ts";
import { keepPlacement } from "../reassignment/keep-placement.ts";
import {
  hasTargetAssignment,
  partitionReplicasOfTopic,
  resolveRequestedReassignment,
  type TargetAssignmentOptions,
} from "../reassignment/requested-changes.ts";
import { showReassignmentChanges } from "../reassignment/show-changes.ts";
import { formatPartitionName } from "../reassignment/sizes.ts";
import {
  type PartitionReplicasChange,
  removeThrottles,
  setLogDirMoveThrottles,
  setReplicationThrottles,
} from "../reassignment/throttle.ts";
import { watchReassignment } from "../reassignment/watch-reassignment.ts";
import { compareTopicPartitions } from "../terminal/by-partition.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface ReassignOptions extends ClusterOptions, TargetAssignmentOptions, DryRunOptions {
  readonly brokerList?: string;
  readonly throttle?: number;
  readonly replicaAlterLogDirsThrottle?: number;
  readonly preserveThrottles?: true;
  readonly additional?: true;
  readonly disallowReplicationFactorChange?: true;
  readonly force?: true;
  readonly yes?: true;
}

interface Run {
  readonly terminal: Terminal;
  readonly admin: Admin;
  readonly options: ReassignOptions;
}

const noReassignment = { partitions: [], directories: [] };
const nothingToDo = "Nothing to do: the replicas are already assigned like this.";
const throttlesStay = "samsa reassign verify removes the throttles when the reassignment is complete.";
const noneInProgress = "No reassignment is in progress.";
/** How long a broker may take to learn of a completed reassignment. */
const metadataDelayMsMax = 5000;

const path = (value: string): string => resolveFromCallerDirectory(value);
const collectIds = (value: string, previous: readonly number[] = []): number[] => [
  ...previous,
  parseWholeNumber(value),
];
const flagsOf = (options: readonly Option[]): string[] => options.map(({ long = "" }) => long);

const fileOption = (): Option =>
  option("--reassignment-json-file <file>", "a reassignment in the format of Kafka's tool", path);
const planOptions = (): Option[] => [
  option("--topics <names>", "the topics, such as orders,paid, or a pattern", joinRepeatedList),
  option("--topics-to-move-json-file <file>", "a file with the topics", path),
  option("--brokers <ids>", "the target brokers, such as 1,2,3", joinRepeatedList),
  option("--broker-list <ids>", "same as --brokers", joinRepeatedList),
  option("--replication-factor <number>", "the target number of replicas", parseWholeNumber),
  option("--internal", "with --replication-factor: include internal topics"),
  option("--balance", "the balancer's plan: replicas by rack and size, leaders by traffic"),
  option("--remove-broker <id>", "move all replicas away from a broker; may be repeated", collectIds),
  option("--disable-rack-aware", "ignore racks"),
];
const startOptions = (): Option[] => [
  option("--disallow-replication-factor-change", "fail if the number of replicas would change"),
  option("--throttle <bytes>", "the maximum rate of copying from and to each broker", parseWholeNumber),
  option(
    "--replica-alter-log-dirs-throttle <bytes>",
    "the maximum rate of moves between the log directories of a broker",
    parseWholeNumber,
  ),
  option("--additional", "start although other reassignments are in progress"),
  option("--force", "start although a target lacks free space or remote storage"),
];
const endOptions = (): Option[] => [fileOption(), option("--preserve-throttles", "keep the throttles"), dryRunOption()];

function withBrokerList(options: ReassignOptions): ReassignOptions {
  return options.brokerList === undefined ? options : { ...options, brokers: options.brokerList };
}

export function defineCommand(command: Command, terminal: Terminal): void {
  const onCluster =
    (work: (run: Run) => Promise<void>) =>
    (_: unknown, options: ReassignOptions): Promise<void> =>
      withAdmin(options, (admin) => work({ terminal, admin, options: withBrokerList(options) }));
  const unusedWith = { "--reassignment-json-file": flagsOf(planOptions()), "--broker-list": ["--brokers"] };
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<ReassignOptions>(command, {
    hasKafkaFlags: true,
    withoutAction: {
      options: [
        ...planOptions(),
        fileOption(),
        ...startOptions(),
        option("--yes", "start without confirmation"),
        dryRunOption(),
      ],
      example: "samsa reassign --balance --dry-run",
      changes: (options) => hasTargetAssignment(withBrokerList(options)),
      tolerates: ["--disable-rack-aware", "--internal"],
      unusedWith,
      run: onCluster((run) => {
        if (hasTargetAssignment(run.options)) return reassign(run);
        for (const each of [...planOptions(), ...startOptions()])
          if (each.attributeName() in run.options && run.options.topics === undefined)
            terminal.writeMessage(`Warning: ${each.long} has no effect without a change, such as --balance.`);
        return list(run);
      }),
    },
    actions: {
      list: {
        description: "show the reassignments in progress",
        example: "samsa reassign list",
        refuses: ["--topics"],
        run: onCluster(list),
      },
      generate: {
        description: "print the current and a proposed assignment, in the format of Kafka's tool",
        options: [...planOptions(), fileOption()],
        example: "samsa reassign generate --topics orders --brokers 1",
        unusedWith,
        run: onCluster(generate),
      },
      execute: {
        description: "start the reassignment in a file, without waiting for it",
        options: [fileOption(), ...startOptions(), dryRunOption()],
        example: "samsa reassign execute --reassignment-json-file plan.json",
        changes: true,
        // Scripts repeat the options with which they have generated the file.
        tolerates: [
          "--broker-list",
          "--topics-to-move-json-file",
          "--disable-rack-aware",
          "--internal",
          "--preserve-throttles",
        ],
        run: onCluster(execute),
      },
      verify: {
        description: "show whether a reassignment is complete, and then remove the throttles",
        options: endOptions(),
        example: "samsa reassign verify --reassignment-json-file plan.json",
        changes: true,
        tolerates: flagsOf([...planOptions(), ...startOptions()]),
        run: onCluster(verify),
      },
      cancel: {
        description: "cancel all reassignments, or those in a file",
        options: endOptions(),
        example: "samsa reassign cancel",
        changes: true,
        tolerates: [...flagsOf(startOptions()), "--disable-rack-aware", "--internal"],
        run: onCluster(cancel),
      },
    },
  });
}

async function list({ terminal, admin, options }: Run): Promise<void> {
  if (options.topics !== undefined)
    throw new StartError("Specify a change: --brokers, --replication-factor, --balance or --remove-broker.");
  const found = (await admin.partitions.reassignments()).toSorted(compareTopicPartitions);
  const balancer = await describeBalancer(admin);
  const ids = (brokers: readonly number[]) => (brokers.length === 0 ? "-" : brokers.join());
  printResult(terminal, options, found, () =>
    formatTable(found, {
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      REPLICAS: ({ replicas }) => ids(replicas),
      ADDING: ({ adding }) => ids(adding),
      REMOVING: ({ removing }) => ids(removing),
      BALANCER: (each) => findBalancerMove(balancer, each)?.reason ?? "-",
    }),
  );
  if (found.length === 0) terminal.writeMessage(noneInProgress);
}

/**
 * Like `--generate` of Kafka's tool: prints the current and the proposed assignment, both in the format of its files.
 */
async function generate({ terminal, admin, options }: Run): Promise<void> {
  const { before, changes } = await resolveRequestedReassignment(admin, {
    ...options,
    ...(hasTargetAssignment(options) ? {} : { balance: true }),
  });
  const changed = new Map(changes.map(({ after }) => [formatPartitionName(after), after]));
  const proposed = before.map((each) => changed.get(formatPartitionName(each)) ?? each);
  const texts = [
    formatReassignmentJson(before, await loadReplicaDirectoryLookup(admin)),
    formatReassignmentJson(proposed),
  ] as const;
  const value = { current: JSON.parse(texts[0]), proposed: JSON.parse(texts[1]) };
  printResult(
    terminal,
    options,
    value,
    () =>
      `Current partition replica assignment\n${texts[0]}\n\nProposed partition reassignment configuration\n${texts[1]}\n`,
  );
}

/** Starts the reassignment and leaves the rest to `verify`, as Kafka's tool does. */
async function execute(run: Run): Promise<void> {
  const { terminal, admin, options } = run;
  if (options.reassignmentJsonFile === undefined) throw new StartError("--execute requires --reassignment-json-file.");
  const { before, changes, load } = await resolveRequestedReassignment(admin, options);
  await refuseAnother(run);
  if (options.force !== true) checkTargetBrokers(load, changes);
  const directories = replicaDirectoriesOf(options);
  if (changes.length + directories.length === 0) return terminal.writeMessage(nothingToDo);
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      [...changes.map(({ after }) => after), ...directories],
      [
        ...changes.map(({ after }) => `move ${formatPartitionName(after)} to brokers ${after.replicas.join()}`),
        ...directories.map((each) => `move ${formatPartitionName(each)} on broker ${each.broker} to ${each.path}`),
      ],
    );
  if (options.json !== true)
    terminal.write(
      `Current partition replica assignment\n\n${formatReassignmentJson(before, await loadReplicaDirectoryLookup(admin))}\n\n` +
        "Save this to use as the --reassignment-json-file option during rollback\n",
    );
  const { begun } = changes.length === 0 ? { begun: [] } : await begin(run, changes);
  const moved = await moveBetweenDirectories(run, directories);
  const sentences = [
    ...(begun.length === 0
      ? []
      : [`Successfully started partition reassignments for ${begun.map(formatPartitionName).join()}\n`]),
    ...moved.map(
      (each) => `Successfully started moving ${formatPartitionName(each)} on broker ${each.broker} to ${each.path}\n`,
    ),
  ];
  printResult(terminal, options, [...begun, ...moved], () => sentences.join(""));
  if ((options.throttle ?? options.replicaAlterLogDirsThrottle) !== undefined) terminal.writeMessage(throttlesStay);
}

async function reassign(run: Run): Promise<void> {
  const { terminal, admin, options } = run;
  const { changes: requested, withoutLeader, load } = await resolveRequestedReassignment(admin, options);
  await refuseAnother(run);
  const directories = replicaDirectoriesOf(options);
  const changes = requested.filter(({ before }) => !withoutLeader.has(formatPartitionName(before)));
  for (const { before } of requested)
    if (withoutLeader.has(formatPartitionName(before)))
      terminal.writeError(
        `${formatPartitionName(before)} has no leader, so it cannot be copied from its replicas ${before.replicas.join()}.`,
      );
  if (options.force !== true) checkTargetBrokers(load, changes);
  if (requested.length + directories.length === 0) terminal.writeMessage(nothingToDo);
  if (options.json === true) terminal.write(`${formatReassignmentJson(changes.map(({ after }) => after))}\n`);
  else if (changes.length > 0) await showReassignmentChanges(terminal, admin, changes);
  if (changes.length + directories.length === 0) return;
  if (options.dryRun) return terminal.writeMessage(dryRunNotice);
  if (options.yes !== true && !(await promptForConfirmation(terminal, "Start this reassignment?")))
    return terminal.writeMessage("Nothing was changed; --yes starts without confirmation.");
  await protectFromBalancer(run, load);
  const { begun, withoutThrottle } = await begin(run, changes);
  await moveBetweenDirectories(run, directories);
  const names = new Set(begun.map(formatPartitionName));
  const inProgress = changes.filter(({ after }) => names.has(formatPartitionName(after)));
  const isShown = terminal.isOutputTty && options.json !== true;
  if (!(await watchReassignment(terminal, admin, { changes: inProgress, isShown })))
    return terminal.writeMessage(
      "The reassignment continues in the background: samsa reassign list shows it, verify removes the throttles, cancel stops it.",
    );
  if (options.throttle !== undefined) await removeThrottles(terminal, admin, withoutThrottle);
  // The command does not wait for moves between log directories.
  if (options.replicaAlterLogDirsThrottle !== undefined && directories.length > 0) terminal.writeMessage(throttlesStay);
  await finish(run, inProgress);
}

/** The balancer would fill an emptied broker again, and may undo a placement on chosen brokers. */
async function protectFromBalancer({ terminal, admin, options }: Run, { brokers }: ClusterLoad): Promise<void> {
  if (!(await describeBalancer(admin)).isEnabled) return;
  const isForAllTopics = (options.topics ?? options.topicsToMoveJsonFile) === undefined;
  const emptied = isForAllTopics ? (options.removeBroker ?? []) : [];
  for (const { id } of brokers.filter((each) => emptied.includes(each.id) && each.isOnline && !each.isCordoned)) {
    await setBrokerCordoned(admin, id, true);
    terminal.writeMessage(
      `Broker ${id} is cordoned, so that the balancer leaves it empty. To undo that: samsa configs alter broker ${id} --delete-config cordoned.log.dirs`,
    );
  }
  if (emptied.length === 0 && (options.brokers ?? options.removeBroker ?? options.reassignmentJsonFile) !== undefined)
    terminal.writeMessage(
      "The balancer may move these replicas again, unless samsa.balancer.placed.topics names their topics.",
    );
}

async function moveBetweenDirectories(
  { terminal, admin, options }: Run,
  directories: readonly ReplicaDirectory[],
): Promise<readonly ReplicaDirectory[]> {
  const { replicaAlterLogDirsThrottle: bytesPerSecond } = options;
  const brokers = directories.map(({ broker }) => broker);
  if (bytesPerSecond !== undefined) await setLogDirMoveThrottles(terminal, admin, brokers, bytesPerSecond);
  return successfulOutcomes(terminal, await admin.logDirs.move(directories));
}

function replicaDirectoriesOf({ reassignmentJsonFile: file }: ReassignOptions) {
  return file === undefined ? [] : readReassignmentFile(file).directories;
}

/**
 * Refuses to start while other reassignments are in progress, because a user who does not know of them would not expect
 * the combined result. The balancer's moves do not count: it gives way.
 */
async function refuseAnother({ admin, options }: Run): Promise<void> {
  if (options.additional === true) return;
  // In this order: the balancer stores a batch before it starts the moves.
  const inProgress = await admin.partitions.reassignments();
  const balancer = await describeBalancer(admin);
  const others = inProgress.filter((each) => findBalancerMove(balancer, each) === undefined).map(formatPartitionName);
  // The balancer may have finished a batch in between.
  if (
    others.length > 0 &&
    (await admin.partitions.reassignments()).some((each) => others.includes(formatPartitionName(each)))
  )
    throw new StartError(
      "Other reassignments are in progress (samsa reassign list); use --additional to start this one as well.",
    );
}

async function begin({ terminal, admin, options }: Run, changes: readonly PartitionReplicasChange[]) {
  const { throttle, disallowReplicationFactorChange } = options;
  // The balancer would add the replicas again, up to three. That is right if there are only too few brokers for them now.
  const staying = (await admin.cluster.describe()).brokers.filter(
    ({ id }) => !isBrokerNamed(id, options.removeBroker ?? []),
  );
  const isChosen = (replicas: number): boolean => replicas < Math.min(3, countNodes(staying));
  const reduced = changes.filter(
    ({ before, after }) => after.replicas.length < before.replicas.length && isChosen(after.replicas.length),
  );
  const reducedTopics = [...new Set(reduced.map(({ after }) => after.topic))].map((name) => ({ name }));
  if (reduced.length > 0 && disallowReplicationFactorChange !== true)
    await keepPlacement(terminal, admin, reducedTopics);
  const withoutThrottle =
    throttle === undefined ? [] : await setReplicationThrottles(terminal, admin, changes, throttle);
  let begun: readonly TopicPartition[] = [];
  try {
    const outcomes = await admin.partitions.reassign(
      changes.map(({ after }) => after),
      { allowReplicationFactorChange: disallowReplicationFactorChange !== true },
    );
    begun = successfulOutcomes(terminal, outcomes);
    return { begun, withoutThrottle };
  } finally {
    if (throttle !== undefined && begun.length === 0) await removeThrottles(terminal, admin, withoutThrottle);
  }
}

/**
 * Elects the preferred leaders at once, which the cluster itself would do only after minutes, and reports partitions
 * whose reassignment was cancelled.
 */
async function finish({ terminal, admin, options }: Run, changes: readonly PartitionReplicasChange[]): Promise<void> {
  const now = await replicasAfter(admin, changes);
  const done = changes.filter(({ after }) => now.get(formatPartitionName(after)) === after.replicas.join());
  for (const { after } of changes)
    if (now.get(formatPartitionName(after)) !== after.replicas.join())
      terminal.writeError(
        `${formatPartitionName(after)} was not reassigned: it is on ${now.get(formatPartitionName(after)) ?? "no broker"}, not on ${after.replicas.join()}.`,
      );
  if (done.length === 0) return;
  successfulOutcomes(terminal, await admin.partitions.electLeaders(done.map(({ after }) => after)));
  if (options.json !== true) terminal.write(`Reassigned ${counted(done.length, "partition")}.\n`);
}

/** Retries while the replicas are not the planned ones, because the metadata of the responding broker may lag. */
async function replicasAfter(admin: Admin, changes: readonly PartitionReplicasChange[]): Promise<Map<string, string>> {
  for (const deadlineMs = performance.now() + metadataDelayMsMax; ; await sleep(100)) {
    const topics = await admin.topics.list();
    const now = new Map(
      topics.flatMap(partitionReplicasOfTopic).map((each) => [formatPartitionName(each), each.replicas.join()]),
    );
    const isDone = changes.every(({ after }) => now.get(formatPartitionName(after)) === after.replicas.join());
    if (isDone || performance.now() > deadlineMs) return now;
  }
}

async function verify({ terminal, admin, options }: Run): Promise<void> {
  const topics = await admin.topics.list();
  const now = new Map(
    topics.flatMap(partitionReplicasOfTopic).map((each) => [formatPartitionName(each), each.replicas]),
  );
  const inProgress = (await admin.partitions.reassignments()).map(formatPartitionName);
  const file = options.reassignmentJsonFile;
  const { partitions: requested, directories } = file === undefined ? noReassignment : readReassignmentFile(file);
  const elsewhere = await listPendingLogDirMoves(admin, directories);
  inProgress.push(...elsewhere.filter(({ isMoving }) => isMoving).map(formatPartitionName));
  const rows = requested.map(({ topic, partition, replicas }) => {
    const present = now.get(formatPartitionName({ topic, partition })) ?? [];
    const isComplete = !elsewhere.some(
      (each) => formatPartitionName(each) === formatPartitionName({ topic, partition }),
    );
    const isDone = present.join() === replicas.join() && isComplete;
    const state = inProgress.includes(formatPartitionName({ topic, partition }))
      ? "under way"
      : isDone
        ? "done"
        : "elsewhere";
    return { topic, partition, replicas: present, wanted: replicas, state };
  });
  printResult(terminal, options, rows, () =>
    formatTable(rows, {
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      REPLICAS: ({ replicas }) => replicas.join() || "-",
      WANTED: (row) => row.wanted.join(),
      STATE: ({ state }) => state,
    }),
  );
  for (const replica of elsewhere.filter(({ isMoving }) => !isMoving))
    terminal.writeMessage(
      `${formatPartitionName(replica)} on broker ${replica.broker} is not being moved to ${replica.path}.`,
    );
  if (inProgress.length > 0)
    return terminal.writeMessage(`${counted(inProgress.length, "partition")} still being reassigned.`);
  if (requested.length === 0) terminal.writeMessage(noneInProgress);
  await clear({ terminal, admin, options });
}

async function cancel({ terminal, admin, options }: Run): Promise<void> {
  const { reassignmentJsonFile: file } = options;
  const named =
    file === undefined ? undefined : new Set(readReassignmentFile(file).partitions.map(formatPartitionName));
  const inProgress = await admin.partitions.reassignments();
  const chosen = inProgress.filter((each) => named?.has(formatPartitionName(each)) ?? true);
  if (chosen.length === 0) terminal.writeMessage(noneInProgress);
  if (options.dryRun)
    return printDryRun(
      terminal,
      options,
      chosen,
      chosen.map((each) => `cancel the reassignment of ${formatPartitionName(each)}`),
    );
  const outcomes = await admin.partitions.reassign(
    chosen.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
  );
  const cancelled = successfulOutcomes(terminal, outcomes);
  printResult(
    terminal,
    options,
    outcomes,
    () => `Cancelled the reassignment of ${counted(cancelled.length, "partition")}.\n`,
  );
  if (cancelled.length === inProgress.length) await clear({ terminal, admin, options });
}

async function clear({ terminal, admin, options }: Run): Promise<void> {
  if (options.preserveThrottles === true) return;
  if (options.dryRun) return terminal.writeMessage(dryRunNotice);
  if ((await removeThrottles(terminal, admin)) > 0) terminal.writeMessage("Removed the throttles.");
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}
