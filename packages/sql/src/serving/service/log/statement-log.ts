/**
 * The statements of a service, in a log that all its servers replay. There is no leader, but optimistic concurrency: a
 * server checks a statement against its own state, and writes it with the offset up to which it has replayed the log.
 * If another statement came first, all servers ignore this one, and its server checks and writes it again.
 */

import { KafkaError } from "@samsa/client";
import { Deadline, type ReplayedRecord, ReplayedTopic } from "@samsa/client/internals";
import { type Clock, type Logger, messageOf, type Random } from "@samsa/env";
import type { LoggedFacts } from "../../../engine/catalogue/catalogue-statement.ts";
import type { ViewTransition } from "../../../engine/catalogue/view-versions.ts";
import {
  defaultSqlSemanticsVersion,
  isKnownVersion,
  type SqlSemanticsVersion,
} from "../../../language/settings/statement-version.ts";
import type { StatementAuthor } from "../../../language/sources/source.ts";
import type { AlterTable } from "../../../language/statements/postgresql/alter-table.ts";
import type { StatementTopic } from "./statement-topic.ts";

/** The fields that all versions share: all releases must agree on which statements count. */
interface Envelope {
  readonly version: number;
  /** The offset of the last valid statement that the server had replayed; -1 if none. */
  readonly after: number;
  /** Lets a server recognize its own statements. */
  readonly id: string;
}

export interface StatementToLog extends LoggedFacts {
  readonly version?: SqlSemanticsVersion;
  /** As SQL. */
  readonly statement: string;
  /** The properties of the session. */
  readonly properties: Readonly<Record<string, string>>;
  /** For a new query that only reads new rows: the end offsets of each topic, by partition. */
  readonly starts?: Readonly<Record<string, readonly number[]>>;
  /** For a new query: the id of each topic that it reads. */
  readonly topicIds?: Readonly<Record<string, string>>;
  /** The user-defined overloads of built-in functions that the statement calls, such as `SQRT(INTEGER)`. */
  readonly overloads?: readonly string[];
  /** For a new view: that of its plan. */
  readonly fingerprint?: string | undefined;
  /** For a new view that calls a corrected function. A view without this flag keeps the uncorrected results. */
  readonly hasCorrections?: true;
  /** Its constraints and indexes get PostgreSQL's default names. See `foldsDefaultNames` for one without this flag. */
  readonly spellsDefaultNames?: true;
  /** The tables and views of a statement without this flag cut far times, and keep their earlier texts. */
  readonly hasExactValues?: true;
  /** For a stream or table with the columns of a database's table: its connector. */
  readonly connector?: string | undefined;
  /** For a table in a schema other than `public`. Its name begins with that. */
  readonly schema?: string | undefined;
  readonly keyRemoval?: AlterTable["keyRemoval"];
  /** Written by a server, not by a user. The statement is only a comment then. */
  readonly transition?: ViewTransition;
  /** The authenticated user. */
  readonly author?: StatementAuthor;
}

export interface LoggedStatement extends StatementToLog {
  readonly version: SqlSemanticsVersion;
}

type Command = Envelope & LoggedStatement;

export interface StatementLogOptions<Outcome> {
  readonly topic: StatementTopic;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: Random;
  /** Called for each valid statement in order; `number` is its offset. */
  readonly replay: (statement: LoggedStatement, number: number) => Outcome;
}

export interface ReplayedStatement<Outcome> {
  readonly number: number;
  readonly outcome: Outcome;
}

const overtakenCheckMs = 1000;

export class StatementLog<Outcome> {
  readonly #options: StatementLogOptions<Outcome>;
  /**
   * Resolves with the outcome of a statement that this server has written; undefined if another statement came first.
   */
  readonly #own = new Map<string, PromiseWithResolvers<ReplayedStatement<Outcome> | undefined>>();
  readonly #replayed: ReplayedTopic;
  /** The offset of the last valid statement. */
  #last = -1;
  /** Why this server rejects new statements. */
  #error: Error | undefined;

  constructor(options: StatementLogOptions<Outcome>) {
    this.#options = options;
    this.#replayed = new ReplayedTopic({
      source: options.topic,
      clock: options.clock,
      logger: options.logger,
      replay: (record) => this.#take(record),
      // Queries that run cannot be undone, so the log is not replayed again.
      onFailure: { stop: (error) => this.#fail(error) },
      errorFor: (reason) =>
        reason === "closed"
          ? shuttingDown()
          : new Error("Too many requests are waiting for statements that this server has not executed yet."),
    });
  }

  get last(): number {
    return this.#last;
  }

  /** Resolves when all existing statements are replayed. */
  open(): Promise<void> {
    return this.#replayed.open();
  }

  /** Resolves when the log is replayed up to that offset. Rejects if that is no longer possible. */
  caughtUp(number: number): Promise<void> {
    return this.#replayed.reached(number + 1);
  }

  /** Resolves when all statements from before the call are replayed, or if the log has failed: queries outlive it. */
  async catchUp(deadline: Deadline): Promise<void> {
    try {
      await this.#replayed.caughtUp(deadline);
    } catch (error) {
      if (this.#error === undefined && !(KafkaError.is(error) && error.code === "UNKNOWN_TOPIC_OR_PARTITION"))
        throw error;
    }
  }

  /**
   * Resolves with the outcome of the statement; undefined if `check` returned none. `check` validates it against the
   * current state, and rejects if it is invalid. It is called again whenever another statement came first.
   */
  async write(check: () => Promise<StatementToLog | undefined>): Promise<ReplayedStatement<Outcome> | undefined> {
    for (;;) {
      if (this.#error !== undefined) throw this.#error;
      const after = this.#last;
      const statement = await check().catch((error: unknown) => this.#requireOvertaken(after, error));
      if (statement === "overtaken") continue;
      if (statement === undefined) return undefined;
      const id = this.#options.random.bytes(16).toString("hex");
      const replayed = await this.#append({ version: defaultSqlSemanticsVersion, after, id, ...statement });
      if (replayed !== undefined) return replayed;
    }
  }

  async close(): Promise<void> {
    this.#replayed.close();
    this.#end(shuttingDown());
    await this.#options.topic.close();
  }

  /** A check also looks at the cluster, where it can find the topics of a statement that is not replayed here yet. */
  async #requireOvertaken(after: number, error: unknown): Promise<"overtaken"> {
    if (!KafkaError.is(error)) await this.catchUp(new Deadline(this.#options.clock, overtakenCheckMs)).catch(() => {});
    if (this.#last === after) throw error;
    return "overtaken";
  }

  /** Returns undefined if another statement came first. */
  async #append(command: Command): Promise<ReplayedStatement<Outcome> | undefined> {
    const own = Promise.withResolvers<ReplayedStatement<Outcome> | undefined>();
    own.promise.catch(() => {});
    this.#own.set(command.id, own);
    try {
      await this.#options.topic
        .send(JSON.stringify(command))
        .catch((error: unknown) => this.#findWritten(command, error));
      return await own.promise;
    } finally {
      this.#own.delete(command.id);
    }
  }

  /** After a failed send, the statement may still be in the log. Rejects if it is not. */
  async #findWritten({ id }: Command, error: unknown): Promise<void> {
    const reason = messageOf(error);
    try {
      await this.#replayed.caughtUp();
    } catch (problem) {
      if (!KafkaError.is(problem) || problem.code !== "UNKNOWN_TOPIC_OR_PARTITION")
        throw new Error(
          `It is unknown whether the statement was stored, because the cluster does not respond: ${reason}`,
        );
      this.#error = new Error(
        "The statement topic was deleted. This server accepts no new statements until it is restarted.",
      );
      throw this.#error;
    }
    if (this.#own.has(id)) throw new Error(`The statement could not be stored: ${reason}`);
  }

  #fail(error: unknown): Error {
    const cause = messageOf(error);
    const reason = new Error(`This server accepts no new statements until it is restarted: ${cause}`);
    this.#options.logger.error(`${reason.message} Running queries continue.`);
    this.#end(reason);
    return reason;
  }

  /** Rejects new statements, and those whose outcome is not known yet. */
  #end(reason: Error): void {
    this.#error = reason;
    for (const { reject } of this.#own.values()) reject(reason);
  }

  #commandOf(value: string, offset: number): Envelope | undefined {
    try {
      const command = JSON.parse(value) as Partial<Envelope> | null;
      const { version, after, id } = command ?? {};
      if ([typeof version, typeof after, typeof id].join() === "number,number,string") return command as Envelope;
    } catch {
      // Logged below, like every other invalid record.
    }
    this.#options.logger.error(
      `Ignored the record at offset ${offset} of the statement topic, which is not a statement`,
    );
    return undefined;
  }

  #take({ value, offset: number }: ReplayedRecord): void {
    const command = this.#commandOf(value ?? "", number);
    if (command === undefined) return;
    const own = this.#own.get(command.id);
    this.#own.delete(command.id);
    if (command.after < this.#last) {
      own?.resolve(undefined);
      return;
    }
    this.#last = number;
    if (isReadable(command)) {
      const outcome = this.#options.replay(command, number);
      own?.resolve({ number, outcome });
    } else {
      // Later statements may depend on one that this server cannot read, so it accepts no new ones.
      const message = `Statement ${number} was written by a newer release. Update this server, or use another one.`;
      this.#options.logger.error(message);
      this.#error ??= new Error(message);
    }
  }
}

function shuttingDown(): Error {
  return new Error("The server is shutting down.");
}

function isReadable(command: Envelope): command is Command {
  return isKnownVersion(command.version);
}
