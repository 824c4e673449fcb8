/**
 * `samsa reassign`: kafka-reassign-partitions.sh. Shows the planned changes, asks for a confirmation, moves the
 * replicas, and shows the progress.
 */
import type { Admin, TopicPartition } from "@samsa/client";
import type { Command } from "commander";
import { callersPath } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { addActions, askedFor } from "../cluster-command/actions.ts";
import {
  addAnswerOptions,
  addClusterOptions,
  type ClusterOptions,
  wholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { watchCopying } from "../reassignment/copying.ts";
import { directoriesOfReplicas, notInPlace, type ReplicaPlace } from "../reassignment/directories.ts";
import { readReassignment, reassignmentJson } from "../reassignment/kafka-json.ts";
import { showChanges } from "../reassignment/show-changes.ts";
import { nameOf } from "../reassignment/sizes.ts";
import { type Change, removeThrottles, setMoveThrottles, setThrottles } from "../reassignment/throttle.ts";
import { isWanted, partitionsOf, type WantedOptions, wantedChanges } from "../reassignment/wanted.ts";
import { byPartition } from "../terminal/by-partition.ts";
import { confirmed } from "../terminal/confirm.ts";
import { print, succeeded } from "../terminal/output.ts";
import { table } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface ReassignOptions extends ClusterOptions, WantedOptions {
  readonly brokerList?: string;
  readonly throttle?: number;
  readonly replicaAlterLogDirsThrottle?: number;
  readonly preserveThrottles?: true;
  readonly additional?: true;
  readonly disallowReplicationFactorChange?: true;
  readonly yes?: true;
}

interface Run {
  readonly terminal: Terminal;
  readonly admin: Admin;
  readonly options: ReassignOptions;
}

const nothingWanted = { partitions: [], places: [] };
const nothingToDo = "Nothing to do: the replicas are already assigned like this.";
const throttlesStay = "samsa reassign verify removes the throttles when the reassignment is complete.";
const nothingUnderWay = "No reassignment is in progress.";
const actions = ["list", "verify", "cancel", "generate", "execute"] as const;

export function define(command: Command, terminal: Terminal): void {
  const path = (value: string) => callersPath(value);
  const ids = (value: string, previous: readonly number[] = []) => [...previous, wholeNumber(value)];
  addActions(command, actions, { asFlags: true });
  command
    .option("--topics <names>", "the topics, such as orders,paid, or a pattern")
    .option("--brokers <ids>", "the target brokers, such as 1,2,3")
    .option("--replication-factor <number>", "the target number of replicas", wholeNumber)
    .option("--internal", "with --replication-factor: include internal topics")
    .option("--balance", "balance replicas and leaders over brokers and racks, with as little copied as possible")
    .option("--remove-broker <id>", "move all replicas away from a broker; may be repeated", ids)
    .option("--reassignment-json-file <file>", "a reassignment in the format of Kafka's tool", path)
    .option("--topics-to-move-json-file <file>", "generate: a file with the topics", path)
    .option("--broker-list <ids>", "generate: same as --brokers")
    .option("--disable-rack-aware", "ignore racks")
    .option("--disallow-replication-factor-change", "fail if the number of replicas would change")
    .option("--throttle <bytes>", "the maximum rate of copying from and to each broker", wholeNumber)
    .option(
      "--replica-alter-log-dirs-throttle <bytes>",
      "the maximum rate of moves between the log directories of a broker",
      wholeNumber,
    )
    .option("--preserve-throttles", "verify, cancel: keep the throttles")
    .option("--additional", "start although other reassignments are in progress")
    .option("--yes", "start without confirmation");
  addClusterOptions(command);
  addAnswerOptions(command);
  command.action(async (words: readonly string[], given: ReassignOptions) => {
    const { action, names } = askedFor(command, actions, words);
    if (names.length > 0)
      throw new StartError(`Unexpected arguments: ${names.join(" ")}. Use --topics to select topics.`);
    const options = given.brokerList === undefined ? given : { ...given, brokers: given.brokerList };
    await withAdmin(options, async (admin) => {
      const run = { terminal, admin, options };
      if (action === "list" || (action === undefined && !isWanted(options))) await list(run);
      else if (action === "verify") await verify(run);
      else if (action === "cancel") await cancel(run);
      else if (action === "generate") await generate(run);
      else if (action === "execute") await execute(run);
      else await reassign(run);
    });
  });
}

async function list({ terminal, admin, options }: Run): Promise<void> {
  if (options.topics !== undefined)
    throw new StartError("Specify a change: --brokers, --replication-factor, --balance or --remove-broker.");
  const found = (await admin.partitions.reassignments()).toSorted(byPartition);
  const ids = (brokers: readonly number[]) => (brokers.length === 0 ? "-" : brokers.join());
  print(terminal, options, found, () =>
    table(found, {
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      REPLICAS: ({ replicas }) => ids(replicas),
      ADDING: ({ adding }) => ids(adding),
      REMOVING: ({ removing }) => ids(removing),
    }),
  );
  if (found.length === 0) terminal.writeMessage(nothingUnderWay);
}

/**
 * Like `--generate` of Kafka's tool: prints the current and the proposed assignment, both in the format of its files.
 */
async function generate({ terminal, admin, options }: Run): Promise<void> {
  const { before, changes } = await wantedChanges(admin, {
    ...options,
    ...(isWanted(options) ? {} : { balance: true }),
  });
  const changed = new Map(changes.map(({ after }) => [nameOf(after), after]));
  const proposed = before.map((each) => changed.get(nameOf(each)) ?? each);
  const texts = [reassignmentJson(before, await directoriesOfReplicas(admin)), reassignmentJson(proposed)] as const;
  const value = { current: JSON.parse(texts[0]), proposed: JSON.parse(texts[1]) };
  print(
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
  const { before, changes } = await wantedChanges(admin, options);
  await refuseAnother(run);
  const places = placesOf(options);
  if (changes.length + places.length === 0) return terminal.writeMessage(nothingToDo);
  if (options.json !== true)
    terminal.write(
      `Current partition replica assignment\n\n${reassignmentJson(before, await directoriesOfReplicas(admin))}\n\n` +
        "Save this to use as the --reassignment-json-file option during rollback\n",
    );
  const { begun } = changes.length === 0 ? { begun: [] } : await begin(run, changes);
  const moved = await movePlaces(run, places);
  const sentences = [
    ...(begun.length === 0 ? [] : [`Successfully started partition reassignments for ${begun.map(nameOf).join()}\n`]),
    ...moved.map((each) => `Successfully started moving ${nameOf(each)} on broker ${each.broker} to ${each.path}\n`),
  ];
  print(terminal, options, [...begun, ...moved], () => sentences.join(""));
  if ((options.throttle ?? options.replicaAlterLogDirsThrottle) !== undefined) terminal.writeMessage(throttlesStay);
}

async function reassign(run: Run): Promise<void> {
  const { terminal, admin, options } = run;
  const { changes: wanted, withoutLeader } = await wantedChanges(admin, options);
  await refuseAnother(run);
  const places = placesOf(options);
  const changes = wanted.filter(({ before }) => !withoutLeader.has(nameOf(before)));
  for (const { before } of wanted)
    if (withoutLeader.has(nameOf(before)))
      terminal.writeError(`${nameOf(before)} has no leader, so it cannot be copied from ${before.replicas.join()}.`);
  if (wanted.length + places.length === 0) terminal.writeMessage(nothingToDo);
  if (options.json === true) terminal.write(`${reassignmentJson(changes.map(({ after }) => after))}\n`);
  else if (changes.length > 0) await showChanges(terminal, admin, changes);
  if (changes.length + places.length === 0) return;
  if (options.yes !== true && !(await confirmed(terminal, "Start this reassignment?")))
    return terminal.writeMessage("Nothing was changed; --yes starts without confirmation.");
  const { begun, withoutThrottle } = await begin(run, changes);
  await movePlaces(run, places);
  const names = new Set(begun.map(nameOf));
  const underWay = changes.filter(({ after }) => names.has(nameOf(after)));
  const isShown = terminal.isForEyes && options.json !== true;
  if (!(await watchCopying(terminal, admin, { changes: underWay, isShown })))
    return terminal.writeMessage(
      "The reassignment continues in the background: samsa reassign list shows it, verify removes the throttles, cancel stops it.",
    );
  if (options.throttle !== undefined) await removeThrottles(terminal, admin, withoutThrottle);
  // The command does not wait for moves between log directories.
  if (options.replicaAlterLogDirsThrottle !== undefined && places.length > 0) terminal.writeMessage(throttlesStay);
  await finish(run, underWay);
}

async function movePlaces(
  { terminal, admin, options }: Run,
  places: readonly ReplicaPlace[],
): Promise<readonly ReplicaPlace[]> {
  const { replicaAlterLogDirsThrottle: bytesPerSecond } = options;
  const brokers = places.map(({ broker }) => broker);
  if (bytesPerSecond !== undefined) await setMoveThrottles(terminal, admin, brokers, bytesPerSecond);
  return succeeded(terminal, await admin.logDirs.move(places));
}

function placesOf({ reassignmentJsonFile: file }: ReassignOptions) {
  return file === undefined ? [] : readReassignment(file).places;
}

/**
 * Refuses to start while other reassignments are in progress, because a user who does not know of them would not expect
 * the combined result.
 */
async function refuseAnother({ admin, options }: Run): Promise<void> {
  if (options.additional !== true && (await admin.partitions.reassignments()).length > 0)
    throw new StartError(
      "Other reassignments are in progress (samsa reassign list); use --additional to start this one as well.",
    );
}

async function begin({ terminal, admin, options }: Run, changes: readonly Change[]) {
  const { throttle, disallowReplicationFactorChange } = options;
  const withoutThrottle = throttle === undefined ? [] : await setThrottles(terminal, admin, changes, throttle);
  let begun: readonly TopicPartition[] = [];
  try {
    const outcomes = await admin.partitions.reassign(
      changes.map(({ after }) => after),
      { allowReplicationFactorChange: disallowReplicationFactorChange !== true },
    );
    begun = succeeded(terminal, outcomes);
    return { begun, withoutThrottle };
  } finally {
    if (throttle !== undefined && begun.length === 0) await removeThrottles(terminal, admin, withoutThrottle);
  }
}

/**
 * Elects the preferred leaders at once, which the cluster itself would do only after minutes, and reports partitions
 * whose reassignment was cancelled.
 */
async function finish({ terminal, admin, options }: Run, changes: readonly Change[]): Promise<void> {
  const topics = await admin.topics.list();
  const now = new Map(topics.flatMap(partitionsOf).map((each) => [nameOf(each), each.replicas.join()]));
  const done = changes.filter(({ after }) => now.get(nameOf(after)) === after.replicas.join());
  for (const { after } of changes)
    if (now.get(nameOf(after)) !== after.replicas.join())
      terminal.writeError(
        `${nameOf(after)} is on ${now.get(nameOf(after)) ?? "no broker"}, not on ${after.replicas.join()}.`,
      );
  if (done.length === 0) return;
  succeeded(terminal, await admin.partitions.electLeaders(done.map(({ after }) => after)));
  if (options.json !== true) terminal.write(`Reassigned ${counted(done.length, "partition")}.\n`);
}

async function verify({ terminal, admin, options }: Run): Promise<void> {
  const topics = await admin.topics.list();
  const now = new Map(topics.flatMap(partitionsOf).map((each) => [nameOf(each), each.replicas]));
  const underWay = (await admin.partitions.reassignments()).map(nameOf);
  const file = options.reassignmentJsonFile;
  const { partitions: wanted, places } = file === undefined ? nothingWanted : readReassignment(file);
  const elsewhere = await notInPlace(admin, places);
  underWay.push(...elsewhere.filter(({ isMoving }) => isMoving).map(nameOf));
  const rows = wanted.map(({ topic, partition, replicas }) => {
    const present = now.get(nameOf({ topic, partition })) ?? [];
    const isInPlace = !elsewhere.some((each) => nameOf(each) === nameOf({ topic, partition }));
    const isDone = present.join() === replicas.join() && isInPlace;
    const state = underWay.includes(nameOf({ topic, partition })) ? "under way" : isDone ? "done" : "elsewhere";
    return { topic, partition, replicas: present, wanted: replicas, state };
  });
  print(terminal, options, rows, () =>
    table(rows, {
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      REPLICAS: ({ replicas }) => replicas.join() || "-",
      WANTED: (row) => row.wanted.join(),
      STATE: ({ state }) => state,
    }),
  );
  for (const place of elsewhere.filter(({ isMoving }) => !isMoving))
    terminal.writeMessage(`${nameOf(place)} on broker ${place.broker} is not being moved to ${place.path}.`);
  if (underWay.length > 0)
    return terminal.writeMessage(`${counted(underWay.length, "partition")} still being reassigned.`);
  if (wanted.length === 0) terminal.writeMessage(nothingUnderWay);
  await clear({ terminal, admin, options });
}

async function cancel({ terminal, admin, options }: Run): Promise<void> {
  const { reassignmentJsonFile: file } = options;
  const named = file === undefined ? undefined : new Set(readReassignment(file).partitions.map(nameOf));
  const underWay = await admin.partitions.reassignments();
  const chosen = underWay.filter((each) => named?.has(nameOf(each)) ?? true);
  if (chosen.length === 0) terminal.writeMessage(nothingUnderWay);
  const outcomes = await admin.partitions.reassign(
    chosen.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
  );
  const cancelled = succeeded(terminal, outcomes);
  print(
    terminal,
    options,
    outcomes,
    () => `Cancelled the reassignment of ${counted(cancelled.length, "partition")}.\n`,
  );
  if (cancelled.length === underWay.length) await clear({ terminal, admin, options });
}

async function clear({ terminal, admin, options }: Run): Promise<void> {
  if (options.preserveThrottles === true) return;
  if ((await removeThrottles(terminal, admin)) > 0) terminal.writeMessage("Removed the throttles.");
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}
