/**
 * Several servers write to one log concurrently. In any interleaving, all have the same statements in the end, and each
 * writer learns the outcome of its own.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError } from "@samsa/client";
import { type Random, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { StatementLog, type StatementToLog } from "./statement-log.ts";
import type { StatementTopic } from "./statement-topic.ts";

/** Waits for a random number of event loop turns. */
type Pause = () => Promise<void>;

function randomOf(seed: number): Random {
  return createSimulation({ seed }).world("any").random;
}

const { clock } = createSimulation({ seed: 0 }).world("any");

/** A partition in memory. */
class ModelTopic {
  readonly values: string[] = [];
  readonly #pause: Pause;
  /** Called before a record is stored. */
  beforeSend: (value: string) => "stored" | "lost" | "response lost" = () => "stored";

  constructor(pause: Pause) {
    this.#pause = pause;
  }

  connect(): StatementTopic & { readonly deleted: () => void } {
    const { values } = this;
    const pause = this.#pause;
    let isNew = false;
    const ends = async () => new Map([[0, values.length]]);
    return {
      name: "statements",
      open: () => pause().then(ends),
      ends,
      async *read(signal) {
        for (let offset = 0; !signal.aborted; await pause()) {
          if (isNew) throw new KafkaError("OFFSET_OUT_OF_RANGE", "The topic was deleted.");
          const value = values[offset];
          if (value !== undefined)
            yield { partition: 0, records: [{ partition: 0, offset, key: null, value }], nextOffset: ++offset };
        }
      },
      send: async (value) => {
        await pause();
        const outcome = this.beforeSend(value);
        if (outcome !== "lost") values.push(value);
        await pause();
        if (outcome !== "stored") throw new Error("no response");
      },
      close: async () => {},
      deleted: () => {
        isNew = true;
      },
    };
  }
}

/** A catalogue of unique names. */
class Server {
  readonly names = new Map<string, string>();
  readonly topic: ReturnType<ModelTopic["connect"]>;
  readonly log: StatementLog<"made" | "there already">;

  constructor(topic: ModelTopic, random = randomOf(0)) {
    this.topic = topic.connect();
    const replay = ({ statement, properties }: StatementToLog): "made" | "there already" => {
      if (this.names.has(statement)) return "there already";
      this.names.set(statement, properties.by ?? "");
      return "made";
    };
    this.log = new StatementLog({ topic: this.topic, clock, logger: silentLogger, random, replay });
  }

  /** Returns false if the name already exists. */
  async make(name: string, by: string): Promise<boolean> {
    const done = await this.log.write(async () =>
      this.names.has(name) ? undefined : { statement: name, properties: { by } },
    );
    // The check ran against the state that the statement was applied to.
    if (done !== undefined) assert.equal(done.outcome, "made");
    return done !== undefined;
  }
}

function immediately(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

test("if several SQL servers create the same name concurrently, all servers agree on which statement succeeded", async () => {
  for (let seed = 0; seed < 30; seed++) {
    const random = randomOf(seed);
    const topic = new ModelTopic(async () => {
      for (let turns = random.integer(4); turns >= 0; turns--) await immediately();
    });
    topic.beforeSend = () => (random.integer(10) === 0 ? "response lost" : "stored");
    const servers = [0, 1, 2].map(() => new Server(topic, random));
    await Promise.all(servers.map(({ log }) => log.open()));
    const names = ["A", "B", "C"];
    const made = await Promise.all(
      servers.flatMap((server, index) =>
        names.map(async (name) => ((await server.make(name, `${index}`)) ? `${name} by ${index}` : "")),
      ),
    );
    for (const { log } of servers) await log.caughtUp(topic.values.length - 1);
    const [first, ...others] = servers.map((server) => Array.from(server.names, ([name, by]) => `${name} by ${by}`));
    for (const other of others) assert.deepEqual(other, first, `seed ${seed}`);
    assert.deepEqual(made.filter((each) => each !== "").sort(), first?.sort(), `seed ${seed}`);
    await Promise.all(servers.map(({ log }) => log.close()));
  }
});

test("a SQL statement that could not be stored fails, and the next statement is accepted", async () => {
  const topic = new ModelTopic(immediately);
  const server = new Server(topic);
  await server.log.open();
  topic.beforeSend = () => "lost";
  await assert.rejects(server.make("A", "me"), /could not be stored: no response/);
  topic.beforeSend = () => "stored";
  assert.equal(await server.make("A", "me"), true);
  await server.log.close();
});

test("a statement fails immediately if the statement topic was deleted", async () => {
  const topic = new ModelTopic(immediately);
  const server = new Server(topic);
  await server.log.open();
  topic.beforeSend = () => "lost";
  server.topic.ends = () => Promise.reject(new KafkaError("UNKNOWN_TOPIC_OR_PARTITION", "there is no topic"));
  await assert.rejects(server.make("A", "me"), /was deleted/);
  topic.beforeSend = () => assert.fail("nothing is sent any more");
  await assert.rejects(server.make("A", "me"), /was deleted/);
  await server.log.close();
});

test("closing the SQL statement log rejects waiting and new requests", async () => {
  const server = new Server(new ModelTopic(immediately));
  await server.log.open();
  const waiting = assert.rejects(server.log.caughtUp(5), /shutting down/);
  await server.log.close();
  await waiting;
  await assert.rejects(server.make("A", "me"), /shutting down/);
});

test("a SQL server rejects statements until it is restarted if its statement topic was deleted", async () => {
  const server = new Server(new ModelTopic(immediately));
  await server.log.open();
  await server.make("A", "me");
  server.topic.deleted();
  await assert.rejects(server.log.caughtUp(1), /deleted/);
  await assert.rejects(server.make("B", "me"), /until it is restarted/);
});

test("a SQL server that reads a statement of a newer release keeps replaying, and rejects new statements", async () => {
  const topic = new ModelTopic(immediately);
  const [server, other] = [new Server(topic), new Server(topic)];
  topic.values.push(JSON.stringify({ version: 1, after: -1, id: "w", statement: "A", properties: {} }));
  topic.values.push(JSON.stringify({ version: 99, after: 0, id: "x", somethingNew: true }), "no statement");
  topic.values.push(JSON.stringify({ version: 1, after: 0, id: "y", statement: "B", properties: {} }));
  topic.values.push(JSON.stringify({ version: 1, after: 1, id: "z", statement: "C", properties: {} }));
  await Promise.all([server.log.open(), other.log.open()]);
  assert.deepEqual([...server.names.keys()], ["A", "C"], "all releases agree on what counts");
  await assert.rejects(server.make("D", "me"), /newer release/);
  await Promise.all([server.log.close(), other.log.close()]);
});
