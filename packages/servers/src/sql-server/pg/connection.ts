/**
 * Handles the messages of a client that has logged in, one at a time. After an error in an extended query, those up to
 * the next Sync are skipped.
 */

import type { StatementChangeListener } from "@samsa/sql";
import { splitStatements, timeZoneOf, typeOfOid } from "@samsa/sql/wire-formats";
import type { Channel } from "./channel.ts";
import { type CursorContext, prepareCursorStatement } from "./cursors.ts";
import { type MessageReader, requestTypes } from "./message-reader.ts";
import { responseTypes } from "./message-writer.ts";
import { NamedObjects } from "./named-objects.ts";
import { prepareOwnStatement } from "./own-statements.ts";
import { PgError } from "./pg-error.ts";
import type { PlanCache } from "./plan-cache.ts";
import { Portal } from "./portal.ts";
import { type StatementSource, writeError, writeRowDescription } from "./responses.ts";
import { type PgEngine, PgSession, type RestOfBatch } from "./session.ts";
import { Statement } from "./statement.ts";

const knownTypes = new Set<string>(Object.values(requestTypes));
const allRows = Number.POSITIVE_INFINITY;
/** After this many messages of a pipeline, other connections and the views get their turn. */
const messagesPerTurnMax = 256;
/** They also get it after this time, between two messages or statements. */
const turnMsMax = 20;
const plainRead = /^(?:select|show)\b/i;

const isHeld = ({ lifetime }: Portal): boolean => lifetime !== "transaction";
const outlastsTransactions = ({ lifetime }: Portal): boolean => lifetime === "session";

export class Connection {
  readonly #channel: Channel;
  readonly #session: PgSession;
  readonly #plans: PlanCache;
  readonly #onChange: StatementChangeListener;
  readonly #statements: NamedObjects<Statement>;
  readonly #portals: NamedObjects<Portal>;
  readonly #cursors: CursorContext;
  #running: Portal | undefined;
  #turnStartMs = 0;
  /** For the position of an error. */
  #source: StatementSource | undefined;

  constructor(channel: Channel, engine: PgEngine, plans: PlanCache, onChange: StatementChangeListener) {
    const { limits, memory, closed } = channel;
    this.#channel = channel;
    this.#session = new PgSession(engine, channel, () =>
      [...this.#portals.entries()].flatMap(([name, { declaration }]) => (declaration ? { name, ...declaration } : [])),
    );
    this.#plans = plans;
    this.#onChange = onChange;
    this.#statements = new NamedObjects("prepared statement", limits.statementsMax, memory);
    this.#portals = new NamedObjects("portal", limits.portalsMax, memory);
    const held = { bytes: 0, bytesMax: limits.heldCursorBytesMax };
    this.#cursors = { session: this.#session, portals: this.#portals, held };
    closed.addEventListener("abort", () => this.#running?.abort(closed.reason));
  }

  /** Resolves when the client has said that it leaves. Rejects with any other reason for the end. */
  async serve(parameters: ReadonlyMap<string, string>, key: { processId: number; secret: number }): Promise<void> {
    const { output } = this.#channel;
    try {
      output.begin(responseTypes.authentication).int32(0).end();
      this.#session.start(parameters, key.processId);
      output.begin(responseTypes.backendKeyData).int32(key.processId).int32(key.secret).end();
      this.#ready();
      await this.#handleAll();
    } finally {
      this.#portals.clear();
      this.#statements.clear();
      this.#plans.clear();
      this.#session.end();
    }
  }

  /** Drivers compare the message with PostgreSQL's. */
  cancel(cause: "user request" | "statement timeout"): void {
    this.#running?.abort(new PgError("query_canceled", `canceling statement due to ${cause}`));
  }

  async #handleAll(): Promise<void> {
    const channel = this.#channel;
    const { messageBytesMax } = channel.limits;
    let isSkipping = false;
    for (let count = 1; ; count++) {
      if (channel.isFull || count % messagesPerTurnMax === 0) await this.#endTurn();
      let message = channel.poll(messageBytesMax);
      if (message === undefined) [message, count, this.#turnStartMs] = [await this.#receive(), 0, performance.now()];
      // The response to a Sync belongs in the packet of the statement before it.
      else if (message.type !== requestTypes.sync && this.#isTurnOver) await this.#endTurn();
      const { type } = message;
      if (type === requestTypes.terminate) return;
      if (!knownTypes.has(type))
        throw new PgError("protocol_violation", `The message type ${JSON.stringify(type)} is not supported.`);
      if (isSkipping && type !== requestTypes.sync) continue;
      const isLast = type === requestTypes.sync || type === requestTypes.query;
      try {
        const pending = this.#handle(message);
        if (pending !== undefined) await pending;
        isSkipping = false;
      } catch (error) {
        writeError(channel.output, "ERROR", error, this.#source);
        await this.#session.fail();
        // ROLLBACK TO a savepoint can still save the transaction of a held cursor.
        this.#portals.clear(this.#session.status === "I" ? outlastsTransactions : isHeld);
        isSkipping = !isLast;
      }
      this.#source = undefined;
      if (isLast) this.#ready();
    }
  }

  get #isTurnOver(): boolean {
    return performance.now() - this.#turnStartMs > turnMsMax;
  }

  async #endTurn(): Promise<void> {
    await this.#channel.drain();
    this.#turnStartMs = performance.now();
  }

  async #split(text: string): Promise<readonly { start: number; end: number }[]> {
    for (const steps = splitStatements(text); ;) {
      const step = steps.next();
      if (step.done) return step.value;
      if (this.#isTurnOver) await this.#endTurn();
    }
  }

  #receive(): Promise<MessageReader> {
    const next = this.#channel.receive(this.#channel.limits.messageBytesMax);
    if (this.#session.status === "I") return next;
    const setting = "idle_in_transaction_session_timeout";
    const timer = this.#session.startTimer(setting, () =>
      this.#channel.close(new PgError(setting, `The transaction was idle for longer than ${setting}.`)),
    );
    return next.finally(() => clearTimeout(timer));
  }

  /** A Flush needs nothing, since the channel sends all responses before it waits. The data of a failed COPY is ignored. */
  #handle(message: MessageReader): Promise<void> | void {
    switch (message.type) {
      case requestTypes.query:
        return this.#query(message);
      case requestTypes.parse:
        return this.#parse(message);
      case requestTypes.bind:
        return this.#bind(message);
      case requestTypes.describe:
        return this.#describe(message);
      case requestTypes.execute:
        return this.#execute(message);
      case requestTypes.close:
        return this.#close(message);
      case requestTypes.sync:
        return this.#session.endBatch();
    }
  }

  async #query(message: MessageReader): Promise<void> {
    const { output } = this.#channel;
    const text = message.string();
    message.end();
    this.#statements.delete("");
    this.#source = { text, start: 0 };
    const ranges = await this.#split(text);
    if (ranges.length === 0) output.begin(responseTypes.emptyQuery).end();
    const lastChange = ranges.findLastIndex(({ start, end }) => !plainRead.test(text.slice(start, end)));
    for (const [index, range] of ranges.entries()) {
      if (this.#isTurnOver) await this.#endTurn();
      const statement = await this.#prepare(text, range, []);
      if (this.#isTurnOver) await this.#endTurn();
      if (statement.parameterOids.length > 0)
        throw new PgError("undefined_parameter", "The statement has parameters, but no values.");
      const portal = new Portal(statement, [], [], 0);
      this.#portals.add("", portal);
      if (statement.fields !== undefined) writeRowDescription(output, statement.fields, []);
      const rest = index < lastChange ? "any statements" : range === ranges.at(-1) ? "nothing" : "reads";
      await this.#run(portal, allRows, rest);
    }
    await this.#session.endBatch();
  }

  async #parse(message: MessageReader): Promise<void> {
    const [name, text, oids] = [message.string(), message.string(), message.list(() => message.int32())];
    message.end();
    if (name === "") this.#statements.delete(name);
    const key = `${oids} ${text}`;
    const statement = this.#plans.take(key) ?? (await this.#prepareOne(text, oids));
    this.#plans.put(key, statement);
    this.#statements.add(name, statement);
    this.#channel.output.begin(responseTypes.parseComplete).end();
  }

  async #prepareOne(text: string, oids: readonly number[]): Promise<Statement> {
    this.#source = { text, start: 0 };
    const [range = { start: 0, end: 0 }, second] = await this.#split(text);
    if (second !== undefined) throw new PgError("syntax_error", "A prepared statement can have only one command.");
    return this.#prepare(text, range, oids);
  }

  async #prepare(
    whole: string,
    { start, end }: { start: number; end: number },
    oids: readonly number[],
  ): Promise<Statement> {
    const text = whole.slice(start, end);
    this.#source = { text: whole, start };
    const types = oids.map(typeOfOid);
    const prepared =
      prepareOwnStatement(text, this.#statements, this.#portals) ??
      (await (prepareCursorStatement(text, types, this.#cursors) ?? this.#session.prepare(text, types)));
    return new Statement(prepared, this.#source, oids);
  }

  #bind(message: MessageReader): Promise<void> | void {
    const name = message.string();
    const statement = this.#statements.get(message.string());
    const parameterCodes = message.list(() => message.uint16());
    const encoded = message.list(() => message.value());
    const resultCodes = message.list(() => message.uint16());
    message.end();
    const { properties } = this.#session;
    const zone = properties.has("timezone") ? timeZoneOf(properties) : statement.prepared.databaseZone;
    const values = statement.decodeParameters(encoded, parameterCodes, zone);
    const open = (): void => {
      this.#portals.add(name, new Portal(statement, values, resultCodes, message.sizeBytes));
      this.#channel.output.begin(responseTypes.bindComplete).end();
    };
    // postgres.js prepares an outdated statement again only if its Bind fails.
    const revalidating = statement.prepared.revalidate?.(values);
    return revalidating === undefined ? open() : revalidating.then(open);
  }

  #describe(message: MessageReader): void {
    const { output } = this.#channel;
    const { isPortal, name } = readTarget(message);
    if (isPortal) {
      const { statement, formatCodes } = this.#portals.get(name);
      writeRowDescription(output, statement.fields, formatCodes);
    } else {
      const { parameterOids, fields } = this.#statements.get(name);
      output.begin(responseTypes.parameterDescription).int16(parameterOids.length);
      for (const oid of parameterOids) output.int32(oid);
      output.end();
      writeRowDescription(output, fields, []);
    }
  }

  #execute(message: MessageReader): Promise<void> {
    const [portal, rowsMax] = [this.#portals.get(message.string()), message.int32()];
    message.end();
    const rest = this.#channel.nextType === requestTypes.sync ? "nothing" : "any statements";
    return this.#run(portal, rowsMax > 0 ? rowsMax : allRows, rest);
  }

  #close(message: MessageReader): void {
    const { isPortal, name } = readTarget(message);
    (isPortal ? this.#portals : this.#statements).delete(name);
    this.#channel.output.begin(responseTypes.closeComplete).end();
  }

  async #run(portal: Portal, rowsMax: number, rest: RestOfBatch): Promise<void> {
    const { output, closed } = this.#channel;
    closed.throwIfAborted();
    const timer = this.#session.startTimer("statement_timeout", () => this.cancel("statement timeout"));
    this.#source = portal.statement.source;
    this.#running = portal;
    try {
      const beginning = this.#session.beforeStatement(portal.statement, rest);
      if (beginning !== undefined) await beginning;
      const tag = await portal.execute(this.#channel, rowsMax, this.#onChange);
      if (tag === "DISCARD ALL") this.#statements.clear();
      if (tag === "DISCARD ALL" || tag === "COMMIT" || tag === "ROLLBACK") this.#settleHeldCursors(tag);
      if (tag === undefined) output.begin(responseTypes.portalSuspended).end();
      else if (tag === "") output.begin(responseTypes.emptyQuery).end();
      else output.begin(responseTypes.commandComplete).string(tag).end();
    } finally {
      clearTimeout(timer);
      this.#running = undefined;
    }
  }

  #settleHeldCursors(tag: "DISCARD ALL" | "COMMIT" | "ROLLBACK"): void {
    // ROLLBACK TO a savepoint has the same tag.
    if (this.#session.status !== "I") return;
    for (const [name, portal] of this.#portals.entries()) {
      if (tag === "COMMIT" && isHeld(portal)) portal.lifetime = "session";
      else if (tag === "DISCARD ALL" ? isHeld(portal) : portal.lifetime === "until rollback")
        this.#portals.delete(name);
    }
  }

  #ready(): void {
    const { status } = this.#session;
    // Portals end with their transaction.
    if (status === "I") this.#portals.clear(outlastsTransactions);
    this.#session.reportChangedSettings();
    this.#channel.output.begin(responseTypes.readyForQuery).letter(status).end();
  }
}

function readTarget(message: MessageReader): { readonly isPortal: boolean; readonly name: string } {
  const [kind, name] = [message.letter(), message.string()];
  message.end();
  if (kind !== "S" && kind !== "P") throw new PgError("protocol_violation", "Expected a statement or a portal.");
  return { isPortal: kind === "P", name };
}
