/** One run of `samsa connect verify`: compares each table of a source with each of its copies, and repairs them on request. */
import type { ConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import { messageWithCauses } from "../../connect-error.ts";
import type { Schema } from "../../connector/index.ts";
import type {
  DatabaseTable,
  DatabaseTables,
  OffsetReader,
  RecordBytes,
  TableRows,
} from "../../connector/rows/comparable.ts";
import { fetchStableEnds, readTopicFrom, type TopicPosition } from "../../rows/topic-keys.ts";
import { noteKeys } from "../../storage/notes.ts";
import { sleepOrThrow } from "../../tasks/task-context.ts";
import type { WorkerContext } from "../connector-setup.ts";
import { requestSnapshot } from "../request-snapshot.ts";
import { compareTable, type TableAndCopy, type TableComparison, withoutChangedRows } from "./compare-table.ts";
import { type Copy, findCopies, type SkippedCopy } from "./find-copies.ts";
import { createRecordEncoder, type RecordEncoder, tombstoneOf } from "./record-bytes.ts";
import type { CopyResult } from "./verification-report.ts";

const pollMs = 100;
/** A source or copy that is behind may stand still for so long. A table commits once a minute. */
const standstillMsMax = 90_000;
const repairRoundsMax = 100;

export interface VerificationOptions {
  readonly setup: WorkerContext;
  readonly name: string;
  readonly source: ConnectorConfiguration;
  readonly database: DatabaseTables;
  readonly repairs: boolean;
  readonly signal: AbortSignal;
  readonly progress: { activity: string; rows: number };
}

type Outcome = Omit<CopyResult, "table" | "topic" | "copy">;

export async function verifyTable(options: VerificationOptions, table: DatabaseTable): Promise<CopyResult[]> {
  const { setup, source, signal } = options;
  const resultOf = (copy: string, outcome: Outcome): CopyResult => ({
    table: table.name,
    topic: table.topic,
    copy,
    ...outcome,
  });
  if (source.framework.transforms.length > 0)
    return [resultOf("", { state: "skipped", reason: "The source transforms the rows." })];
  const verifyCopy = async (copy: Copy | SkippedCopy): Promise<CopyResult> => {
    if ("reason" in copy) return resultOf(copy.name, { state: "skipped", reason: copy.reason });
    const outcome = await new CopyVerification(options, table, copy).run().catch((error: unknown): Outcome => {
      signal.throwIfAborted();
      return { state: "failed", reason: source.hide(copy.hide(messageWithCauses(error))) };
    });
    return resultOf(copy.name, outcome);
  };
  const copies = await findCopies(setup, table.topic, signal);
  const results: CopyResult[] = [];
  for (const copy of copies) results.push(await verifyCopy(copy));
  // A key that is extra in one copy can be that of a right row in another, such as 7.0 and 7.00.
  const deletedAt = results.findLastIndex(({ differences }) => differences?.some(({ kind }) => kind === "extra"));
  for (const [at, copy] of copies.entries()) {
    if (!options.repairs || at >= deletedAt || results[at]?.state === "failed") continue;
    const again = await verifyCopy(copy);
    if (again.state !== "equal") results[at] = again;
  }
  return results.length > 0 ? results : [resultOf("", { state: "skipped", reason: "No sink or table has its topic." })];
}

class CopyVerification {
  readonly #options: VerificationOptions;
  readonly #table: DatabaseTable;
  readonly #copy: Copy;
  readonly #encode: RecordEncoder;
  readonly #offsetOf: OffsetReader;

  constructor(options: VerificationOptions, table: DatabaseTable, copy: Copy) {
    this.#options = options;
    this.#table = table;
    this.#copy = copy;
    this.#encode = createRecordEncoder(options.source, table.topic);
    this.#offsetOf = (partition) => options.setup.storage.offsets.get(options.name, partition);
  }

  async run(): Promise<Outcome> {
    const { setup, repairs, signal } = this.#options;
    const { topic } = this.#table;
    await this.#waitForSnapshot();
    await this.#waitForCopy();
    const rows = await this.#table.open();
    const key = rows.keySchema?.fields?.map(({ field }) => field) ?? [];
    const opened = await this.#copy.open({ topic, source: rows.source, key, columns: key }, await this.#firstOf(rows));
    if (typeof opened === "string") return { state: "skipped", reason: opened };
    await using copy = opened;
    const sides: TableAndCopy = {
      copy: copy.rows,
      readSource: () => this.#read(rows),
      readTopic: (from) => readTopicFrom(setup.kafka, topic, from, signal),
      waitForCopy: () => this.#waitForCopy(),
      waitForSource: () => this.#waitForSource(),
    };
    const outcomeOf = (state: Outcome["state"], { rows, differences, isComplete, changing }: TableComparison) => ({
      ...{ state, rows, changing, has_more: !isComplete },
      differences: differences
        .toSorted((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }))
        .map(({ kind, name }) => ({ kind, key: sides.copy.keyOf(name) })),
    });
    const first = await compareTable(sides);
    if (first.differences.length === 0) return outcomeOf("equal", first);
    if (!repairs) return outcomeOf("different", first);
    const last = await this.#repair(sides, rows.keySchema, first);
    if (last.differences.length === 0) return outcomeOf("repaired", first);
    const reason = "The repair has not removed these differences. Change the rows in the copy.";
    return { ...outcomeOf("different", last), reason };
  }

  /** Returns the comparison after the last repair. */
  async #repair(sides: TableAndCopy, keySchema: Schema | undefined, first: TableComparison): Promise<TableComparison> {
    const namesOf = ({ differences }: TableComparison): string =>
      String(differences.map(({ kind, name }) => kind + name).sort());
    const { connector } = this.#options.source;
    let last = first;
    if (keySchema === undefined || (!first.isComplete && "checkSnapshotRequest" in connector)) {
      await this.#takeSnapshot(keySchema === undefined);
      last = await compareTable(sides);
    }
    for (let round = 0; keySchema && last.differences.length > 0 && round < repairRoundsMax; round++) {
      await this.#send(sides, keySchema, last);
      const before = namesOf(last);
      last = await compareTable(sides);
      if (namesOf(last) === before) break;
    }
    return last;
  }

  /** The source's task writes the rows between two of its transactions, except those that have changed by then. */
  async #send(sides: TableAndCopy, keySchema: Schema, { differences, position }: TableComparison): Promise<void> {
    const { setup, name: connector, progress } = this.#options;
    const { topic } = this.#table;
    progress.activity = `repairing ${this.#table.name} in ${this.#copy.name}`;
    const repairs: { readonly name: string; readonly record: RecordBytes }[] = [];
    for (const { name, record: row } of differences) {
      const record = row ?? (await this.#deletionOf(sides, keySchema, name).catch(() => undefined));
      if (record !== undefined) repairs.push({ name, record });
    }
    const write = setup.sourceWriters.get(connector);
    if (write === undefined) throw new Error(`The source ${connector} no longer runs on this worker.`);
    await write(async (send) => {
      const current = await withoutChangedRows(sides, repairs, position);
      await send(
        current.map(({ record: { key, value, headerList } }) => ({
          topic,
          record: { key, value, headers: headerList },
        })),
      );
    });
  }

  /** Returns undefined unless the key that is made from the row's name leads to that name again. */
  async #deletionOf({ copy }: TableAndCopy, keySchema: Schema, name: string): Promise<RecordBytes | undefined> {
    const records = await this.#encode([tombstoneOf(keySchema, copy.keyOf(name))]);
    return (await copy.expected(records))[0]?.name === name ? records[0] : undefined;
  }

  async #takeSnapshot(truncate: boolean): Promise<void> {
    const { setup, name } = this.#options;
    const connector = setup.storage.configurations.get(name);
    if (connector === undefined) throw new Error(`The source ${name} was removed.`);
    await requestSnapshot(setup, connector, { table: this.#table.name, truncate });
    await setup.storage.ofSources.caughtUp();
    await this.#waitForSnapshot();
  }

  async #firstOf(rows: TableRows): Promise<RecordBytes | undefined> {
    for await (const records of rows.read())
      if (records.length > 0) return (await this.#encode(records.slice(0, 1)))[0];
    return undefined;
  }

  async *#read(rows: TableRows): AsyncGenerator<readonly RecordBytes[]> {
    const { progress, signal } = this.#options;
    for await (const records of rows.read()) {
      signal.throwIfAborted();
      progress.rows += records.length;
      yield await this.#encode(records);
    }
  }

  #waitForSnapshot(): Promise<void> {
    const { name } = this.#table;
    const idOf = (partition: Parameters<OffsetReader>[0]): unknown => this.#offsetOf(partition)?.id;
    const isRequested = (): boolean => idOf(noteKeys.snapshotRequest(name)) !== idOf(noteKeys.snapshotCompletion(name));
    return this.#waitForOffsets(
      `the snapshot of ${name}`,
      () => !isRequested() && !this.#options.database.unfinished(this.#offsetOf).includes(name),
    );
  }

  async #waitForSource(): Promise<TopicPosition> {
    const { setup, name, database, signal } = this.#options;
    const readsChanges = this.#options.source.own["snapshot.mode"] !== "initial_only";
    const hasPassed = readsChanges ? await database.mark() : () => true;
    await this.#waitForOffsets(`the source ${name}`, () => hasPassed(this.#offsetOf));
    await this.#waitForSnapshot();
    return fetchStableEnds(setup.kafka, this.#table.topic, signal);
  }

  /** A snapshot has progress without new offsets, but each of its transactions writes to the topic of the offsets. */
  #waitForOffsets(subject: string, isReached: () => boolean): Promise<void> {
    const { setup, name, signal } = this.#options;
    return this.#wait(subject, async () => {
      if (isReached()) return undefined;
      if (!setup.sourceWriters.has(name)) return "failed";
      const offsets = setup.storage.offsets.of(name).map(({ offset }) => offset);
      return JSON.stringify([offsets, await fetchStableEnds(setup.kafka, setup.storage.ofSources.topic, signal)]);
    });
  }

  async #waitForCopy(): Promise<TopicPosition> {
    const { setup, signal } = this.#options;
    const ends = await fetchStableEnds(setup.kafka, this.#table.topic, signal);
    await this.#wait(`the copy ${this.#copy.name}`, async () => {
      const offsets = await this.#copy.offsets();
      const isReached = ends.every(({ partition, offset }) => (offsets.get(partition) ?? 0) >= offset);
      return isReached ? undefined : String([...offsets]);
    });
    return ends;
  }

  /** `stateOf` returns undefined at the goal, and otherwise a text that changes with progress. */
  async #wait(subject: string, stateOf: () => Promise<string | undefined>): Promise<void> {
    const { setup, progress, signal } = this.#options;
    const { clock } = setup.kafka.cluster.world;
    let [last, sinceMs] = ["", clock.monotonicMs()];
    for (let state = await stateOf(); state !== undefined; state = await stateOf()) {
      progress.activity = `waiting for ${subject}`;
      if (state !== last) [last, sinceMs] = [state, clock.monotonicMs()];
      if (clock.monotonicMs() - sinceMs > standstillMsMax)
        throw new Error(
          `There was no progress of ${subject} for ${standstillMsMax / 1000} seconds. See samsa connect.`,
        );
      await sleepOrThrow(clock, pollMs, signal);
    }
    progress.activity = `comparing ${this.#table.name} with ${this.#copy.name}`;
  }
}
