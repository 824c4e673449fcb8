/** The broker and the engines, which live through all runs, and the topics of a run. */
import { Kafka, type RecordToSend } from "@samsa/client";
import { freePorts, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { Broker } from "../brokers.ts";
import { type Engine, type Run, topicOf } from "./engine.ts";
import { Flink } from "./flink.ts";
import { type InputRecord, partitionCount } from "./input.ts";
import { SqlServer } from "./sql-server.ts";

const recordsInFlightMax = 10_000;

export class Testbed {
  readonly broker: Broker;
  readonly kafka: Kafka;
  readonly #metricsPort: number;
  readonly #events: number;
  #samsa: Engine | undefined;
  #flink: Engine | undefined;

  static async start(events: number): Promise<Testbed> {
    const [port = 0] = await freePorts(1);
    // The files of a deleted topic go at once, and not during a later measurement.
    const properties = { "samsa.metrics.port": `${port}`, "log.segment.delete.delay.ms": "0" };
    const broker = new Broker("samsa", await setUpNode({ formatBy: "samsa", properties }));
    await broker.ready();
    return new Testbed(broker, port, events);
  }

  private constructor(broker: Broker, metricsPort: number, events: number) {
    this.broker = broker;
    this.kafka = new Kafka({ brokers: broker.setup.bootstrap });
    this.#metricsPort = metricsPort;
    this.#events = events;
  }

  /** Calls `work` when the query has committed its warm-up, and removes the query and its topics afterwards. */
  async withWarmQuery<Result>(run: Run, work: (engine: Engine) => Promise<Result>): Promise<Result> {
    const engine = await this.#engineOf(run);
    const { topics } = this.kafka.admin();
    const names = run.input.sources.map((source) => topicOf(run, source));
    await topics.create(names.map((name) => ({ name, partitions: partitionCount })));
    await using producer = this.kafka.producer();
    await sendAll(producer, run, run.input.warmUp);
    await engine.start(run);
    const result = await work(engine);
    await engine.remove(run);
    await topics.delete(names);
    return result;
  }

  /** The bytes that clients have produced so far, by topic. */
  async producedBytes(): Promise<Map<string, number>> {
    const response = await fetch(`http://127.0.0.1:${this.#metricsPort}/metrics`, { headers: { connection: "close" } });
    const lines = (await response.text()).matchAll(
      /^kafka_server_brokertopicmetrics_bytesin_total\{.*topic="(.+?)".*\} (\S+)/gm,
    );
    return new Map([...lines].map(([, topic = "", bytes]) => [topic, Number(bytes)]));
  }

  async close(): Promise<void> {
    for (const engine of [this.#samsa, this.#flink]) await engine?.daemon.end("SIGKILL");
    await this.kafka.close();
    await this.broker.kill();
    removeSetup(this.broker.setup);
  }

  async #engineOf({ engine }: Run): Promise<Engine> {
    const { bootstrap } = this.broker.setup;
    if (engine === "samsa") {
      this.#samsa ??= await SqlServer.start(bootstrap, this.kafka.admin());
      return this.#samsa;
    }
    this.#flink ??= new Flink(bootstrap, this.kafka.admin(), this.#events);
    return this.#flink;
  }
}

export async function sendAll(
  sender: { send(topic: string, record: RecordToSend<string, Buffer>): Promise<unknown> },
  run: Run,
  records: readonly InputRecord[],
): Promise<void> {
  const topics = new Map(run.input.sources.map((source) => [source, topicOf(run, source)]));
  for (let at = 0; at < records.length; at += recordsInFlightMax) {
    const some = records.slice(at, at + recordsInFlightMax);
    await Promise.all(some.map(({ source, record }) => sender.send(topics.get(source) ?? "", record)));
  }
}
