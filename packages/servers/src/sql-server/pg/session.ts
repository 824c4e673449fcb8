/**
 * The engine's session of a connection: its settings, and the implicit transaction of a batch. A batch is the text of a
 * simple query, or the messages up to a Sync.
 */
import {
  changeSetting,
  durationSettingMs,
  endSession,
  failTransaction,
  type PreparedStatement,
  postgresqlSettingOf,
  type Session,
  type SqlEngine,
  type SqlType,
  transactionStatusOf,
} from "@samsa/sql";
import { dialectSetting, isDialectSetting } from "@samsa/sql/settings";
import type { Channel } from "./channel.ts";
import { responseTypes } from "./message-writer.ts";
import { PgError } from "./pg-error.ts";
import type { Statement } from "./statement.ts";

export type PgEngine = Required<Pick<SqlEngine, "prepare">>;

export type RestOfBatch = "nothing" | "reads" | "any statements";

/** The client gets these at its start, and those that can change after each change. */
const fixedSettings = [
  "client_encoding",
  "DateStyle",
  "in_hot_standby",
  "integer_datetimes",
  "IntervalStyle",
  "is_superuser",
  "server_encoding",
  "server_version",
  "standard_conforming_strings",
];
const changingSettings = new Map(
  ["application_name", "default_transaction_read_only", "TimeZone"].map((name) => [name.toLowerCase(), name]),
);
const transactionVerbs = ["BEGIN", "START", "COMMIT", "END", "ROLLBACK", "ABORT"];

export class PgSession {
  readonly #engine: PgEngine;
  readonly #channel: Channel;
  readonly #defaults = new Map<string, string>();
  readonly #session: Session;
  readonly #reported = new Map<string, string | undefined>();
  #isInImplicitTransaction = false;

  constructor(engine: PgEngine, channel: Channel, cursors: NonNullable<Session["cursors"]>) {
    this.#engine = engine;
    this.#channel = channel;
    const properties = new Map([[dialectSetting, "postgresql"]]);
    this.#session = { properties, variables: new Map(), defaults: this.#defaults, cursors };
  }

  get status(): "I" | "T" | "E" {
    return transactionStatusOf(this.#session);
  }

  get properties(): ReadonlyMap<string, string> {
    return this.#session.properties;
  }

  /** Undefined if the setting has no limit. */
  startTimer(setting: string, expire: () => void): NodeJS.Timeout | undefined {
    const ms = this.properties.has(setting) ? durationSettingMs(this.properties, setting) : 0;
    return ms > 0 ? setTimeout(expire, ms) : undefined;
  }

  /** Throws if a setting is refused. RESET returns to these values. */
  start(parameters: ReadonlyMap<string, string>, processId: number): void {
    this.#session.processId = processId;
    for (const [name, value] of parameters) {
      if (name === "replication" || isDialectSetting(name))
        throw new PgError("feature_not_supported", `This port does not support the parameter ${name}.`);
      if (name !== "user" && name !== "database") changeSetting(name, value, { session: this.#session });
    }
    for (const [name, value] of this.properties) this.#defaults.set(name, value);
    for (const name of [...fixedSettings, ...changingSettings.values()]) this.#report(name);
  }

  reportChangedSettings(): void {
    for (const [key, name] of changingSettings)
      if (this.#reported.get(key) !== this.properties.get(key)) this.#report(name);
  }

  prepare(text: string, types: readonly (SqlType | undefined)[] = []): Promise<PreparedStatement> {
    return this.#engine.prepare(text, this.#session, types);
  }

  /** `rest` is what follows the statement in its batch. */
  beforeStatement({ verb, prepared }: Statement, rest: RestOfBatch): Promise<void> | undefined {
    // The client's own statement takes the transaction over.
    if (transactionVerbs.includes(verb)) this.#isInImplicitTransaction = false;
    this.#session.hasOnlyReadsLeft = this.#isInImplicitTransaction && rest !== "any statements";
    return prepared.needsTransaction && rest !== "nothing" && this.status === "I" ? this.#control("BEGIN") : undefined;
  }

  endBatch(): Promise<void> | undefined {
    return this.#isInImplicitTransaction ? this.#control("COMMIT") : undefined;
  }

  async fail(): Promise<void> {
    failTransaction(this.#session);
    if (this.#isInImplicitTransaction) await this.#control("ROLLBACK");
  }

  end(): void {
    void endSession(this.#session);
  }

  #report(name: string): void {
    const key = name.toLowerCase();
    const value = postgresqlSettingOf(this.properties, key) ?? "";
    this.#reported.set(key, this.properties.get(key));
    this.#channel.output.begin(responseTypes.parameterStatus).string(name).string(value).end();
  }

  async #control(command: "BEGIN" | "COMMIT" | "ROLLBACK"): Promise<void> {
    this.#isInImplicitTransaction = command === "BEGIN";
    this.#session.hasOnlyReadsLeft = false;
    // The session's default level can be one that only reads.
    const text = command === "BEGIN" ? "BEGIN ISOLATION LEVEL READ COMMITTED" : command;
    await (await this.prepare(text)).run([], { signal: this.#channel.closed }).next();
  }
}
