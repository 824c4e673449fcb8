/** The options of `run`. */

import { type CompressionName, type DeletedRecords, type Kafka, KafkaError, type KafkaOptions } from "@samsa/client";
import { temporaryNodeFolders } from "@samsa/client/internals";
import type { OnBadRecord } from "./bad-records.ts";
import type { WholeTaskOpener } from "./whole/whole-task.ts";

/** The options of `run`. Those of `new Kafka` are included. */
export interface RunOptions extends KafkaOptions {
  /** The id of the group: all instances with the same id share the work. It is also the prefix of internal topics. */
  readonly applicationId: string;
  /**
   * `exactly-once` (the default): the results of a record, its state changes and its offset are committed together or
   * not at all. `at-least-once` needs no transactions, and readers get results before their commit. But a crash or a
   * long pause then makes counts and totals wrong, so it suits only applications without stores.
   */
  readonly guarantee?: "at-least-once" | "exactly-once";
  /**
   * The directory for the stores; `./samsa-streams` by default, with a subdirectory for each application. Instances on
   * the same machine need different directories. With a temporary node of `startNode` in the same process, the default
   * is a directory that is removed with the node.
   */
  readonly stateDirectory?: string;
  /**
   * The `host:port` of your own server that serves queries for the rows of this instance. Other instances get it from
   * `locate`.
   */
  readonly endpoint?: string;
  /**
   * What to do with a record that cannot be read or processed. By default the application stops, but a decider only
   * refuses such a command.
   */
  readonly onBadRecord?: OnBadRecord;
  /** How often progress is committed, in milliseconds; 100 by default. After a longer pause, a record is committed at once. */
  readonly commitIntervalMs?: number;
  /**
   * The maximum duration of a transaction; by default 10 seconds, or twice `commitIntervalMs` if that is longer. The
   * calls of asynchronous steps do not count. If an instance crashes, readers of its results may have to wait this long.
   */
  readonly transactionTimeoutMs?: number;
  /**
   * How long tasks may take to finish their current records when they move to another instance; five minutes by
   * default.
   */
  readonly rebalanceTimeoutMs?: number;
  /**
   * Generated names of stores contain a number that changes when steps are added before them. With `refuse` (the
   * default) the application does not start if such a store could lose its rows or get those of another; the error states
   * which names to set. With `reset` these stores start empty.
   */
  readonly movedStores?: "refuse" | "reset";
  /** How long `run` waits for the topics that the application reads; 30 seconds by default. */
  readonly startTimeoutMs?: number;
  /** Aborts the start: `run` closes what it has opened, and rejects. It has no effect once `run` has resolved. */
  readonly signal?: AbortSignal;
}

/** The options of `run` with the program's client instead of `brokers`. */
export interface RunWithClientOptions extends Omit<RunOptions, "brokers"> {
  /**
   * The application connects with the options of this client, and `kafka.close()` closes it: after the consumers and
   * workers, and before the queues and producers.
   */
  readonly kafka: Kafka;
}

export interface InternalRunOptions extends RunOptions {
  /** Called when an input continues at another offset, because its next one no longer exists. */
  readonly onDeleted?: (records: DeletedRecords) => void;
  /** Called for each partition that is read from its first record, because the topic was deleted and created again. */
  readonly onRecreated?: (topic: string) => void;
  /** Called when compaction has removed records of an input before they were read. */
  readonly onCompacted?: ((input: { readonly topic: string }) => void) | undefined;
  /** Called before a task reads another topic than the one that `from` refers to, also after later restarts. */
  readonly onFromObsolete?: (topic: string) => void;
  /** The ids of the topics that `from` refers to, by name. */
  readonly topicIds?: ReadonlyMap<string, string> | undefined;
  /** Replaces `commitIntervalMs` while more records are waiting. Larger commits merge more updates. */
  readonly backlogCommitIntervalMs?: number | undefined;
  /** The codec for a topic that an exactly-once application writes. The default is none. */
  readonly compressionOf?: ((topic: string) => CompressionName | undefined) | undefined;
  /** How long a fetch waits for records. */
  readonly fetchWaitMsMax?: number | undefined;
  /** The offsets in `from` have existed, so the task does not wait for one beyond the end. */
  readonly isFromInPast?: boolean;
  /** Replaces the stored process id. The last run must have left its group. */
  readonly needsNewProcessId?: boolean;
  /**
   * Makes the task with the stores a `WholeTask`. The other tasks then read nothing.
   * @internal
   */
  readonly openWholeTask?: WholeTaskOpener | undefined;
  /**
   * Requests a short session, sends more heartbeats, and aborts the transactions of former members. No step may then
   * block the event loop for more than a few seconds.
   * @internal
   */
  readonly hasQuickFailover?: boolean | undefined;
  /**
   * The records of repartition topics are changes of state, so none is skipped if its topic refuses it.
   * @internal
   */
  readonly repartitionsState?: boolean | undefined;
  /** False: the caller checks the permission for transactions, lost offsets and which store has which rows. */
  readonly checksStart?: boolean;
  /** False: results are sent before their commit, even if a step could wait for a call. */
  readonly holdsResults?: boolean;
  /** False: the first record after a pause also waits for a whole `commitIntervalMs`. */
  readonly commitsAfterPause?: boolean;
}

export const defaultStateDirectory = "samsa-streams";

const defaults = {
  guarantee: "exactly-once",
  onBadRecord: "stop",
  commitIntervalMs: 100,
  transactionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 300_000,
  movedStores: "refuse",
  startTimeoutMs: 30_000,
  checksStart: true,
  holdsResults: true,
  commitsAfterPause: true,
} as const;

export type RunSettings = InternalRunOptions &
  Required<Pick<InternalRunOptions, keyof typeof defaults | "stateDirectory">> & {
    readonly movedStores: "refuse" | "reset";
    /** True unless the application has set `onBadRecord`. */
    readonly refusesBadCommands: boolean;
  };

/** Kafka allows these characters in topic names, and the id becomes part of some. */
const applicationIdPattern = /^[a-zA-Z0-9._-]+$/;

/** The valid values of each option that is an enumeration. */
const words = {
  guarantee: ["at-least-once", "exactly-once"],
  movedStores: ["refuse", "reset"],
  onBadRecord: ["stop", "skip"],
} as const;

export function resolveRunSettings(options: RunOptions): RunSettings {
  // An option that is set to undefined, such as one from a missing environment variable, counts as not set.
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  const { movedStores, ...others } = { ...defaults, ...(Object.fromEntries(given) as unknown as RunOptions) };
  const settings: RunSettings = {
    ...others,
    stateDirectory: options.stateDirectory ?? stateDirectoryFor(options),
    transactionTimeoutMs:
      options.transactionTimeoutMs ?? Math.max(defaults.transactionTimeoutMs, Math.ceil(2 * others.commitIntervalMs)),
    movedStores,
    refusesBadCommands: options.onBadRecord === undefined,
  };
  const { applicationId, commitIntervalMs, transactionTimeoutMs, guarantee } = settings;
  if (!applicationIdPattern.test(applicationId))
    throw new KafkaError(
      "BAD_OPTION",
      `applicationId: ${JSON.stringify(applicationId)} is not valid in a topic name; use letters, digits, ".", "_" and "-"`,
    );
  if (!(commitIntervalMs > 0)) throw new KafkaError("BAD_OPTION", "commitIntervalMs must be more than 0");
  if (guarantee === "exactly-once" && !(transactionTimeoutMs > commitIntervalMs))
    throw new KafkaError(
      "BAD_OPTION",
      `transactionTimeoutMs must be more than commitIntervalMs (${commitIntervalMs}), because each commit ends a transaction`,
    );
  for (const [name, known] of Object.entries(words)) checkWord(name, settings[name as keyof typeof words], known);
  if (options.endpoint !== undefined) parseEndpoint(options.endpoint);
  return settings;
}

/** Tests that each have their own node must not share their state with each other, or with the developer's own run. */
function stateDirectoryFor({ brokers }: KafkaOptions): string {
  const folder = temporaryNodeFolders.get(String(brokers));
  return folder === undefined ? defaultStateDirectory : `${folder}/${defaultStateDirectory}`;
}

/** Checks at run time, because a typing error in plain JavaScript would otherwise silently select another guarantee. */
function checkWord(name: string, value: unknown, known: readonly string[]): void {
  if (typeof value === "string" && !known.includes(value))
    throw new KafkaError("BAD_OPTION", `${name}: ${JSON.stringify(value)} is not one of ${known.join(", ")}`);
}

/** Throws KafkaError BAD_OPTION. */
export function parseEndpoint(text: string): { readonly host: string; readonly port: number } {
  const { host, port } = /^(?<host>.+):(?<port>\d{1,5})$/.exec(text.trim())?.groups ?? {};
  if (host === undefined || port === undefined || Number(port) > 65_535)
    throw new KafkaError("BAD_OPTION", `endpoint: ${JSON.stringify(text)} is not in the form host:port`);
  return { host, port: Number(port) };
}
