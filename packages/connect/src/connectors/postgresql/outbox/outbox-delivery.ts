/**
 * Delivers the rows that `addToOutbox` writes, beside the changes of the tables. The replication stream only tells when
 * to look. The rows come from the table, so a lost slot loses none, and a snapshot repeats none.
 *
 * Invariants: a refused row is marked before the position passes it; only delivered rows are deleted; no error of the
 * outbox table stops the copy.
 *
 * A source with a temporary slot, as that of `samsa dev`, can share its database with production. So it neither removes
 * nor repeats a row, and delivers nothing while a permanent connector runs.
 */
import { outboxGrants, outboxTable } from "@samsa/client/internals";
import { createProblem, type Problem } from "@samsa/health/problems";
import { messageWithCauses } from "../../../connect-error.ts";
import type { SourceContext } from "../../../connector/index.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import type { OutboxMessage, OutboxPosition, OutboxScope, OutboxWriter } from "../../../connector/rows/outbox.ts";
import { problemReporterOf } from "../../../problems/problem-reporter.ts";
import type { PostgresAddress } from "../connections/address.ts";
import { PostgresSession, withoutTimeouts } from "../connections/session.ts";
import type { Queries } from "../connections/statements.ts";
import { type postgresSettingDefinitions, topicPrefixOf } from "../settings.ts";
import { OutboxRows, type RefusedRows, readOutboxAccess } from "./outbox-rows.ts";

/** The time between two queries for new rows while the database's log moves. It doubles while the log stands still. */
const pauseMsMin = 50;
const pauseMsMax = 5000;
/** A batch in turns reads the whole backlog, so such batches get at most this share of the time. */
const turnsShareMax = 0.25;
const removalIntervalMs = 60_000;
/** How often the refused rows are counted while there are some, since a user can delete them. */
const recountIntervalMs = 5000;

/** A position that a crash of the database takes back would repeat its row. A policy would hide rows without an error. */
const sessionSettings = { ...withoutTimeouts, lock_timeout: "30s", synchronous_commit: "on", row_security: "off" };

type Context = SourceContext<typeof postgresSettingDefinitions> & InternalSourceContext;

export interface OutboxDeliveryOptions {
  readonly address: PostgresAddress;
  /** The source's own session. The outbox opens another one if its table exists. */
  readonly database: Queries;
  /** It changes when a table is created or granted. */
  readonly catalogVersion: () => string | undefined;
  readonly tableTopics: OutboxScope["tableTopics"];
  /** Called if records may or may not be committed. The task must then start again. */
  readonly onFailure: (error: unknown) => void;
}

export class OutboxDelivery implements AsyncDisposable {
  readonly #context: Context;
  readonly #options: OutboxDeliveryOptions;
  readonly #writer: OutboxWriter;
  readonly #scope: OutboxScope;
  readonly #ended: Promise<void>;
  #isStopped = false;
  #session: PostgresSession | undefined;
  #lsn = 0n;
  #wake = (): void => {};
  /** Undefined while no row is refused. */
  #recountAtMs: number | undefined;
  /** Whether this source has a temporary slot, and last saw a permanent connector. */
  #isShared = false;
  #nextTurnsAtMs = 0;

  /** Returns undefined if the connector delivers no outbox. */
  static start(context: Context, options: OutboxDeliveryOptions): OutboxDelivery | undefined {
    const { config, outbox } = context;
    const isEnabled = config["outbox.enabled"] && config["snapshot.mode"] !== "initial_only";
    return isEnabled && outbox !== undefined ? new OutboxDelivery(context, options, outbox) : undefined;
  }

  private constructor(context: Context, options: OutboxDeliveryOptions, writer: OutboxWriter) {
    const { config, name } = context;
    this.#context = context;
    this.#options = options;
    this.#writer = writer;
    const { tableTopics } = options;
    this.#scope = { topicPrefix: topicPrefixOf(config, name), patterns: config["outbox.topics"], tableTopics };
    this.#ended = this.#run();
  }

  /** Takes how far the server has decoded its log. */
  notePosition(lsn: bigint): void {
    if (lsn === this.#lsn) return;
    this.#lsn = lsn;
    this.#wake();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    this.#wake();
    await this.#session?.[Symbol.asyncDispose]();
    await this.#ended;
  }

  async #run(): Promise<void> {
    const { database, address, catalogVersion } = this.#options;
    while (!this.#isStopped) {
      const version = catalogVersion();
      try {
        const access = await readOutboxAccess(database);
        if (access === "granted") await this.#follow();
        this.#report(access === "denied" ? [deniedProblem(address.user)] : []);
        // A role can also get the privileges by an attribute, which the version does not cover.
        if (access === "denied") await this.#pause(pauseMsMax);
        else while (!this.#isStopped && catalogVersion() === version) await this.#pause(1000);
      } catch (error) {
        const exists = !this.#isStopped && (await readOutboxAccess(database).catch(() => undefined)) === "granted";
        this.#report(exists ? [unusableProblem(messageWithCauses(error))] : []);
        await this.#pause(pauseMsMax);
      }
    }
  }

  async #follow(): Promise<void> {
    const { name, clock } = this.#context;
    await using session = await PostgresSession.open(this.#options.address, name, { clock, settings: sessionSettings });
    this.#session = session;
    if (this.#isStopped) return;
    const rows = new OutboxRows(session, name);
    if (this.#writer.position === undefined) await this.#commit(rows, [], await this.#firstPosition(rows));
    if (this.#isPermanent) {
      await rows.announcePermanentConnector();
      for (const refused of await rows.listRefused())
        if (this.#writer.permits(refused, this.#scope)) await rows.retry(refused);
    }
    await this.#reportRefused(rows);
    let [pauseMs, removeAtMs] = [pauseMsMin, this.#isPermanent ? 0 : Number.POSITIVE_INFINITY];
    while (!this.#isStopped) {
      const lsn = this.#lsn;
      const isLeftToOther = !this.#isPermanent && (await this.#leaveToPermanentConnector(rows));
      const hasDelivered = !isLeftToOther && (await this.#deliverBatch(rows));
      if (clock.monotonicMs() >= (this.#recountAtMs ?? Number.POSITIVE_INFINITY)) await this.#reportRefused(rows);
      if (clock.monotonicMs() >= removeAtMs) {
        const hasMore = await rows.removeDelivered(this.#position);
        removeAtMs = hasMore ? 0 : clock.monotonicMs() + removalIntervalMs;
      }
      if (hasDelivered || removeAtMs === 0) continue;
      await this.#pause(pauseMsMin);
      // The stream can have a commit before queries see its rows, so one look after the last movement is not enough.
      if (lsn === this.#lsn) await this.#pause(pauseMs, { endsWithMovement: true });
      pauseMs = lsn === this.#lsn ? Math.min(2 * pauseMs, pauseMsMax) : pauseMsMin;
    }
  }

  get #isPermanent(): boolean {
    return !this.#context.config["slot.temporary"];
  }

  get #position(): string {
    return this.#writer.position?.position ?? "0";
  }

  /**
   * A new connector continues where the others of its cluster are, and otherwise delivers the rows of the last
   * week. A node for development is new at each start, and must not run the jobs of a week again.
   */
  async #firstPosition(rows: OutboxRows): Promise<OutboxPosition> {
    const start = this.#isPermanent
      ? ((await rows.takeOver(this.#writer.otherPositions)) ?? (await rows.findLastOld()))
      : (await rows.probe()).last;
    return start ?? { position: "0", id: "" };
  }

  /** Passes the rows that a permanent connector has taken, and returns whether such a connector runs. */
  async #leaveToPermanentConnector(rows: OutboxRows): Promise<boolean> {
    const isShared = await rows.hasPermanentConnector();
    // The last rows of a connector that has just ended are its own too.
    if (!isShared && !this.#isShared) return false;
    const { last } = await rows.probe();
    if (last !== null && BigInt(last.position) > BigInt(this.#position)) await this.#commit(rows, [], last);
    if (isShared !== this.#isShared) this.#recountAtMs = 0;
    this.#isShared = isShared;
    return isShared;
  }

  async #deliverBatch(rows: OutboxRows): Promise<boolean> {
    const { hasNew, hasBacklog, last } = await rows.probe();
    const isBehind = last !== null && BigInt(last.position) > BigInt(this.#position);
    if (!isBehind && !hasNew) return false;
    if (!isBehind) await this.#assignPositions(rows, hasBacklog);
    const batch = await rows.read(this.#position);
    if (batch === undefined) return false;
    if (batch.removedUntil !== undefined) {
      const problems = problemReporterOf(this.#context);
      problems.raise(lostProblem(batch.removedUntil));
      await problems.flush();
    }
    await this.#commit(rows, batch.messages, batch.end);
    return true;
  }

  /** Behind a backlog, the queues and topics take turns, so that a mail does not wait for another queue's import. */
  async #assignPositions(rows: OutboxRows, hasBacklog: boolean): Promise<void> {
    const { clock } = this.#context;
    const startMs = clock.monotonicMs();
    if (!hasBacklog || startMs < this.#nextTurnsAtMs) return rows.assignPositions(this.#position, "oldest");
    await rows.assignPositions(this.#position, "in turns");
    this.#nextTurnsAtMs = startMs + (clock.monotonicMs() - startMs) / turnsShareMax;
  }

  async #commit(rows: OutboxRows, messages: readonly OutboxMessage[], end: OutboxPosition): Promise<void> {
    let isKeeping = false;
    try {
      await this.#writer.commit(messages, end, {
        scope: this.#scope,
        keep: async (refusals) => {
          isKeeping = true;
          await rows.refuse(refusals);
          isKeeping = false;
          this.#recountAtMs ??= 0;
        },
      });
    } catch (error) {
      if (!isKeeping) {
        this.#isStopped = true;
        this.#options.onFailure(error);
      }
      throw error;
    }
  }

  async #reportRefused(rows: OutboxRows): Promise<void> {
    const refused = await rows.listRefused();
    this.#report([...(this.#isShared ? [sharedProblem] : []), ...refused.map(refusedProblem)]);
    this.#recountAtMs = refused.length === 0 ? undefined : this.#context.clock.monotonicMs() + recountIntervalMs;
  }

  #report(problems: readonly Problem[]): void {
    if (!this.#isStopped) problemReporterOf(this.#context).setOutbox(problems);
  }

  async #pause(delayMs: number, { endsWithMovement = false } = {}): Promise<void> {
    if (this.#isStopped) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#context.clock.setTimer(delayMs, resolve);
    this.#wake = () => {
      if (endsWithMovement || this.#isStopped) resolve();
    };
    await promise;
    timer.cancel();
  }
}

const deniedProblem = (role: string): Problem =>
  createProblem(
    "outbox-not-read",
    outboxTable,
    `The role ${role} may not use the outbox. Run ${outboxGrants(role).join(" ")} If another connector delivers this outbox, set outbox.enabled=false.`,
  );

const unusableProblem = (reason: string): Problem =>
  createProblem("outbox-not-read", outboxTable, `The outbox cannot be used: ${reason}`);

const sharedProblem: Problem = createProblem(
  "outbox-not-read",
  outboxTable,
  "Another connector, such as that of production, delivers this outbox. Its jobs and events do not arrive here, because they would run twice. To receive them, use a database of your own.",
);

const lostProblem = (until: string): Problem =>
  createProblem(
    "outbox-rows-lost",
    outboxTable,
    `Events or jobs until ${until} were removed from ${outboxTable} before this connector had read them, because rows stay only for a week. Their topics and queues lack them.`,
  );

const refusedProblem = ({ kind, topic, count, id, reason }: RefusedRows): Problem =>
  createProblem(
    "outbox-rows-refused",
    outboxTable,
    `The ${kind === "job" ? "queue" : "topic"} ${JSON.stringify(topic)} lacks ${count === 1 ? `the row ${id}` : `${count} rows, from ${id} on,`} of ${outboxTable}. ${reason}`,
  );
