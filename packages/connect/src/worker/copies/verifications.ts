/** The verifications of a worker, one for each source. Clients poll them, because they can take hours. */
import type { Timer } from "@samsa/env";
import type {
  CopyResult,
  SourceOutbox,
  SourceRepairs,
  SourceSnapshots,
  TableCopies,
  VerificationReport,
} from "@samsa/health/verification";
import { readConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import { ConnectError, messageWithCauses } from "../../connect-error.ts";
import type { ComparableSource, DatabaseTables, OffsetReader } from "../../connector/rows/comparable.ts";
import type { ConfiguredConnector } from "../../storage/configurations.ts";
import { outboxConnectorName } from "../../storage/notes.ts";
import { createConnectorContext } from "../../tasks/task-context.ts";
import { formatConfigurationErrors } from "../check-configuration.ts";
import type { WorkerContext } from "../connector-setup.ts";
import { withOffsets } from "../describe-tables.ts";
import { listCopyNames, tableFailureOf } from "./find-copies.ts";
import { type VerificationOptions, verifyTable } from "./verification.ts";

/** A verification ends, and its result is dropped, if nobody asks for it for so long. A hidden page polls once a minute. */
const unpolledMsMax = 90_000;
/** During a snapshot, the list of tables is used again for so long. */
const listingMsMax = 60_000;

type Listing = Pick<DatabaseTables, "tables" | "unfinished" | "unseen"> & { readonly expiresMs: number };

export interface VerificationRequest {
  readonly repairs: boolean;
  /** Empty for all. */
  readonly tables: readonly string[];
  /** Rejects if the user may not read the topics. */
  authorize(topics: readonly string[]): Promise<void>;
}

interface Running {
  readonly report: { -readonly [Field in keyof VerificationReport]: VerificationReport[Field] };
  readonly topics: readonly string[];
  readonly stop: AbortController;
  timer?: Timer;
}

export class Verifications {
  readonly #setup: WorkerContext;
  readonly #running = new Map<string, Running>();
  readonly #listings = new WeakMap<ConfiguredConnector["config"], Listing>();

  constructor(setup: WorkerContext) {
    this.#setup = setup;
  }

  /** It replaces an earlier verification of the source. Rejects with ConnectError. */
  async start(connector: ConfiguredConnector, request: VerificationRequest): Promise<VerificationReport> {
    const { name } = connector;
    const stop = new AbortController();
    await using stack = new AsyncDisposableStack();
    const { source, database } = await this.#open(connector, stop.signal);
    stack.use(database);
    const unknown = request.tables.find((table) => !database.tables.some((each) => each.name === table));
    if (unknown !== undefined) throw new ConnectError(400, `${name} does not read the table ${unknown.slice(0, 200)}.`);
    const tables = database.tables.filter((each) => request.tables.length === 0 || request.tables.includes(each.name));
    const topics = tables.map(({ topic }) => topic);
    await request.authorize(topics);
    this.#end(name);
    const id = Buffer.from(this.#setup.world.random.bytes(8)).toString("hex");
    const report: Running["report"] = { id, is_done: false, activity: "starting", rows: 0, results: [] };
    this.#running.set(name, { report, topics, stop });
    const { repairs } = request;
    const startedMs = this.#setup.world.clock.monotonicMs();
    const options = {
      setup: this.#setup,
      name,
      source,
      database,
      topics,
      startedMs,
      repairs,
      signal: stop.signal,
      progress: report,
    };
    const owned = stack.move();
    const run = async (): Promise<void> => {
      await using _ = owned;
      const results: CopyResult[] = [];
      for (const table of tables) results.push(...(await verifyTable(options, table)));
      report.results = results;
    };
    void run()
      .catch((error: unknown) => Object.assign(report, { error: source.hide(messageWithCauses(error)) }))
      .finally(() => Object.assign(report, { is_done: true }));
    return this.poll(name, id).report;
  }

  /** Throws ConnectError. */
  poll(name: string, id: string): Pick<Running, "report" | "topics"> {
    const running = this.#running.get(name);
    if (running?.report.id !== id)
      throw new ConnectError(
        404,
        `The verification of ${name} has ended: another one has begun, or its source has moved.`,
      );
    running.timer?.cancel();
    running.timer = this.#setup.world.clock.setTimer(unpolledMsMax, () => this.#end(name));
    return running;
  }

  /** Rejects with ConnectError. */
  async snapshotsOf(connector: ConfiguredConnector): Promise<SourceSnapshots> {
    const { tables, ...state } = await this.#list(connector);
    return { tables: tables.map(({ name }) => name), ...state };
  }

  /** Rejects with ConnectError. */
  async copiesOf(connector: ConfiguredConnector): Promise<TableCopies[]> {
    const { tables, unfinished, unseen } = await this.#list(connector);
    const copies = await listCopyNames(
      this.#setup,
      tables.map(({ topic }) => topic),
    );
    return tables.map(({ name, topic }, at) => ({
      table: name,
      topic,
      is_snapshot_done: !unfinished.includes(name) && !unseen?.includes(name),
      copies: (copies[at] ?? []).map((copy) => ({
        name: copy,
        has_failed: [connector.name, copy].some((each) => tableFailureOf(this.#setup, each, name)),
      })),
    }));
  }

  /** Rejects with ConnectError. */
  async repairsOf(connector: ConfiguredConnector): Promise<SourceRepairs> {
    const { name } = connector;
    const { storage } = this.#setup;
    const readOffsets = async (): Promise<string> => {
      await storage.ofSources.caughtUp();
      return JSON.stringify(storage.offsets.of(name));
    };
    const opened = await this.#open(connector, new AbortController().signal);
    await using database = opened.database;
    if (database.findRepairs === undefined)
      throw new ConnectError(
        400,
        `Only a PostgreSQL source can be repaired. To begin ${name} again, stop it, reset its offsets and resume it.`,
      );
    const before = await readOffsets();
    const repairs = await database
      .findRepairs((partition) => storage.offsets.get(name, partition))
      .catch((error) => {
        throw new ConnectError(
          500,
          `The database could not be checked: ${opened.source.hide(messageWithCauses(error))}`,
        );
      });
    // A source that still commits has not lost its position.
    return (await readOffsets()) === before ? repairs : { ...repairs, lost_position: undefined };
  }

  /** Rejects with ConnectError. */
  async outboxOf(connector: ConfiguredConnector): Promise<SourceOutbox> {
    const { storage } = this.#setup;
    const opened = await this.#open(connector, new AbortController().signal);
    await using database = opened.database;
    await storage.ofSources.caughtUp();
    const stored = storage.offsets
      .of(outboxConnectorName)
      .find(({ partition }) => partition.connector === connector.name);
    const waitingMs = await database.readOutboxWaitingMs?.(String(stored?.offset.position ?? 0)).catch((error) => {
      throw new ConnectError(500, `The outbox could not be read: ${opened.source.hide(messageWithCauses(error))}`);
    });
    return { waiting_ms: waitingMs ?? null };
  }

  close(): void {
    for (const name of this.#running.keys()) this.#end(name);
  }

  async #list(connector: ConfiguredConnector): Promise<Pick<Listing, "tables"> & Omit<SourceSnapshots, "tables">> {
    const { storage, world } = this.#setup;
    const offsetOf: OffsetReader = (partition) => storage.offsets.get(connector.name, partition);
    const stateOf = (listing: Listing) => {
      const unseen = listing.unseen?.(offsetOf) ?? [];
      return { tables: listing.tables, unfinished: listing.unfinished(offsetOf), ...(unseen.length > 0 && { unseen }) };
    };
    const last = this.#listings.get(connector.config);
    if (last && world.clock.monotonicMs() < last.expiresMs && stateOf(last).unfinished.length > 0) return stateOf(last);
    await using database = (await this.#open(connector, new AbortController().signal)).database;
    const listing = { ...database, expiresMs: world.clock.monotonicMs() + listingMsMax };
    this.#listings.set(connector.config, listing);
    return stateOf(listing);
  }

  async #open(
    { name, config }: ConfiguredConnector,
    signal: AbortSignal,
  ): Promise<Pick<VerificationOptions, "source" | "database">> {
    const source = await readConnectorConfiguration(config, this.#setup);
    if (!("openTables" in source.connector))
      throw new ConnectError(
        400,
        `${name} is a ${config["connector.class"]} connector, not the source of a database.`,
        "no-database-source",
      );
    if (source.errors.length > 0) throw new ConnectError(400, formatConfigurationErrors(source.errors));
    const context = await withOffsets(
      createConnectorContext({ ...this.#setup, configuration: source, connectorName: name, signal }),
      this.#setup,
    );
    const database: DatabaseTables = await (source.connector as ComparableSource).openTables(context).catch((error) => {
      throw new ConnectError(500, `The tables could not be listed: ${source.hide(messageWithCauses(error))}`);
    });
    return { source, database };
  }

  #end(name: string): void {
    const { stop, timer } = this.#running.get(name) ?? {};
    stop?.abort();
    timer?.cancel();
    this.#running.delete(name);
  }
}
