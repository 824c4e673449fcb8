/** Brokers and two SQL servers that pass requests to each other, with connections as a driver has them. */

import assert from "node:assert/strict";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { type Clock, messageOf, silentLogger, sleep } from "@samsa/env";
import { isOneSeed } from "@samsa/env/seeds";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import {
  endSession,
  failTransaction,
  openSqlService,
  type QueryForwarder,
  type SqlService,
  sqlStateOf,
  violationOf,
} from "@samsa/sql";
import { createMemoryStorage } from "@samsa/streams/internals";
import { singleSeedLogger } from "../chosen-seeds.ts";

export const sqlHosts = ["one", "two"] as const;

/** `code` is the SQLSTATE, or `lost` if the server has not responded. */
export class SqlFailure extends Error {
  readonly code: string;
  readonly constraint: string | undefined;

  constructor(code: string, message: string, constraint?: string) {
    super(`${code}: ${message}`);
    this.code = code;
    this.constraint = constraint;
  }
}

/** Resolves to the rows, with `|` between their values. `data` is that of COPY FROM. */
export type SqlConnection = ((text: string, data?: string) => Promise<string[]>) & { close(): void; isOpen(): boolean };

interface Process {
  readonly service: SqlService;
  readonly clock: Clock;
  readonly killed: PromiseWithResolvers<void>;
}

const responseTimeoutMs = 40_000;
/** As between real servers. */
const silenceMsMax = 3000;

const socketError = (code: string): Error => Object.assign(new Error(code), { code });

/** New topics get a replica on each node, as after `samsa start`. */
export class ReplicatingCluster extends SimulatedCluster {
  protected override configOf(id: number) {
    const config = super.configOf(id);
    const replicas = this.ids.length;
    return {
      ...config,
      topics: { ...config.topics, defaultReplicationFactor: replicas, defaultReplicationFactorMax: replicas },
    };
  }
}

export class WritingServers {
  readonly simulation: Simulation;
  readonly cluster: SimulatedCluster;
  readonly clock: Clock;
  /** Whether requests between the SQL servers get lost. */
  isCut = false;
  /** Plants a bug in the requests between them. */
  rewriteRequest = (body: string): string => body;
  readonly #processes = new Map<string, Process>();

  constructor(seed: number, nodes = 1, settings: Readonly<Record<string, string>> = {}) {
    this.simulation = createSimulation({ seed });
    this.clock = this.simulation.world("director").clock;
    this.cluster = new ReplicatingCluster(this.simulation, {
      nodes,
      settings: {
        "offsets.topic.num.partitions": "1",
        "transaction.state.log.num.partitions": "3",
        "min.insync.replicas": String(Math.min(nodes, 2)),
        "offsets.topic.replication.factor": String(nodes),
        "transaction.state.log.replication.factor": String(nodes),
        "transaction.state.log.min.isr": String(Math.min(nodes, 2)),
        ...settings,
      },
    });
  }

  play(work: (servers: WritingServers) => Promise<void>): Promise<void> {
    const playing = async (): Promise<void> => {
      await this.cluster.start();
      for (const host of sqlHosts) await this.start(host);
      await work(this);
    };
    return this.simulation.settle(playing(), { eventsMax: 20_000_000 });
  }

  client(): Kafka {
    const world = this.simulation.world("director");
    return new Kafka({ brokers: this.cluster.bootstrapServers, world, logger: silentLogger });
  }

  /** A `program` reaches no other server, like `openSql`. */
  async start(host: string, kind: "server" | "program" = "server"): Promise<void> {
    const world = this.simulation.world(host);
    const options = {
      brokers: this.cluster.bootstrapServers,
      world,
      stateDirectory: "/state",
      logger: isOneSeed ? singleSeedLogger : silentLogger,
      ...(kind === "server" && { viewEndpoint: `${host}:1`, forwardQuery: this.#forwarder(world.clock) }),
    };
    const service = await openSqlService(options, () => createMemoryStorage());
    this.#processes.set(host, { service, clock: world.clock, killed: Promise.withResolvers() });
  }

  kill(host: string): void {
    this.#processes.get(host)?.killed.resolve();
    this.#processes.delete(host);
    this.simulation.kill(host);
    this.simulation.restart(host);
  }

  isRunning(host: string): boolean {
    return this.#processes.has(host);
  }

  hasViewTask(host: string): boolean {
    return [...(this.#processes.get(host)?.service.runningQueries.values() ?? [])].some(
      ({ view }) => view?.task !== undefined,
    );
  }

  /** Without a topic, any table counts. */
  hasTableTask(host: string, topic?: string): boolean {
    const copies = [...(this.#processes.get(host)?.service.tableCopies.values() ?? [])];
    return copies.some(({ view, target }) => view?.task && (topic ?? target.topic) === target.topic);
  }

  connect(host: string, onNotice: (text: string) => void = () => {}): SqlConnection {
    const { service, clock, killed } = this.#processes.get(host) ?? assert.fail(`${host} does not run`);
    const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
    const execute = async (text: string, data = ""): Promise<string[]> => {
      // The timers of a frozen or killed process do not fire.
      await sleep(clock, 1);
      try {
        const rows: string[] = [];
        const options = { signal: new AbortController().signal, input: ReadableStream.from([Buffer.from(data)]) };
        for await (const batch of (await service.prepare(text, session)).run([], { ...options, onNotice }))
          rows.push(...batch.map((row) => row.join("|")));
        return rows;
      } catch (error) {
        failTransaction(session);
        throw new SqlFailure(sqlStateOf(error), messageOf(error), violationOf(error)?.constraint);
      }
    };
    const run = (text: string, data?: string): Promise<string[]> =>
      new Deadline(this.clock, responseTimeoutMs)
        .within(
          Promise.race([execute(text, data), killed.promise.then(() => Promise.reject(new Error("killed")))]),
          "no response",
        )
        .catch((error: unknown) => {
          throw error instanceof SqlFailure ? error : new SqlFailure("lost", text);
        });
    return Object.assign(run, {
      close: () => void clock.setTimer(1, () => void endSession(session)),
      isOpen: () => this.#processes.get(host)?.service === service,
    });
  }

  /** Runs a text as one request, as `openSql` and the REST API do. Returns its warnings. */
  async execute(host: string, text: string): Promise<string[]> {
    const { service, clock, killed } = this.#processes.get(host) ?? assert.fail(`${host} does not run`);
    const session = { properties: new Map([["samsa.sql.dialect", "postgresql"]]), variables: new Map() };
    const entities = await Promise.race([sleep(clock, 1).then(() => service.execute(text, session)), killed.promise]);
    return (entities ?? []).flatMap(({ warnings }) => warnings.map(({ message }) => message));
  }

  /** Like `db.insert` for each row at once. Returns their SQLSTATEs. */
  async insert(host: string, table: string, rows: readonly Record<string, unknown>[]): Promise<string[]> {
    const { service, clock } = this.#processes.get(host) ?? assert.fail(`${host} does not run`);
    await sleep(clock, 1);
    const inserter = await service.inserter(table);
    return Promise.all(rows.map((row) => inserter.insert(row).then(() => "ok", sqlStateOf)));
  }

  /** Like `db.apply`. Returns the names of what it has changed. */
  async apply(host: string, text: string): Promise<string[]> {
    const { service, clock } = this.#processes.get(host) ?? assert.fail(`${host} does not run`);
    const request = { dryRun: false, drop: true, signal: new AbortController().signal };
    await sleep(clock, 1);
    const changed: string[] = [];
    for await (const event of service.apply(text, { properties: new Map(), variables: new Map() }, request))
      if ("change" in event) changed.push(event.change.name);
    return changed;
  }

  /** Creates tables, and waits until both servers know them. */
  async define(...statements: readonly string[]): Promise<void> {
    for (const text of statements) await this.connect("one")(text);
    await sleep(this.clock, 500);
  }

  #forwarder(ownClock: Clock): QueryForwarder {
    const travel = async (clock: Clock): Promise<void> => {
      await (this.isCut ? new Promise(() => {}) : sleep(clock, 1));
    };
    const open = async (endpoint: string, body: string, signal: AbortSignal) => {
      const target = this.#processes.get(endpoint.replace(":1", ""));
      if (target === undefined) throw socketError("ECONNREFUSED");
      await travel(target.clock);
      const { sql, properties } = JSON.parse(this.rewriteRequest(body));
      const session = { properties: new Map<string, string>(Object.entries(properties)), variables: new Map() };
      return target.service.query(sql, session, { signal });
    };
    return async function* ({ endpoint, body, signal }) {
      const timely = <Result>(work: Promise<Result>): Promise<Result> => {
        const expiry = Promise.withResolvers<never>();
        const timer = ownClock.setTimer(silenceMsMax, () => expiry.reject(socketError("ETIMEDOUT")));
        return Promise.race([work, expiry.promise]).finally(() => timer.cancel());
      };
      const result = await timely(open(endpoint, body, signal));
      assert(result.type === "rows");
      const rows = result.rows[Symbol.asyncIterator]();
      try {
        for (let row = await timely(rows.next()); !row.done; row = await timely(rows.next())) {
          await timely(travel(ownClock));
          yield JSON.stringify(row.value.columns);
        }
      } finally {
        rows.return?.().catch(() => {});
      }
    };
  }
}
