/** Connect workers of both kinds, on the same topics. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type Daemon, startDaemon } from "../processes.ts";
import {
  brokerUnderTest,
  freePorts,
  kafkaConnectWorker,
  type NodeSetup,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";

export interface ConnectWorker {
  readonly url: string;
  readonly daemon: Daemon;
  /** Returns the parsed body. Throws if the worker refuses. */
  call(method: string, path: string, body?: object): Promise<unknown>;
}

function workerAt(port: number, daemon: Daemon): ConnectWorker {
  const url = `http://127.0.0.1:${port}`;
  return {
    url,
    daemon,
    async call(method, path, body) {
      const headers = { "content-type": "application/json" };
      const sent = body === undefined ? {} : { headers, body: JSON.stringify(body) };
      const response = await fetch(url + path, { method, ...sent });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
      return text === "" ? undefined : JSON.parse(text);
    },
  };
}

/** A broker, a folder that connectors may use, and workers that end together with the test. */
export interface ConnectFixture {
  readonly folder: string;
  readonly bootstrap: string;
  startSamsa(): Promise<ConnectWorker>;
  /** Workers share their connectors if they have the same group. */
  startKafka(group?: string): Promise<ConnectWorker>;
}

export async function openConnectFixture(context: TestContext): Promise<ConnectFixture> {
  const setup = await setUpNode();
  const broker = await startBroker(brokerUnderTest, setup);
  const folder = join(setup.directory, "files");
  mkdirSync(folder);
  const workers: ConnectWorker[] = [];
  context.after(async () => {
    for (const { daemon } of workers) await daemon.end("SIGKILL");
    await broker.stop();
    removeSetup(setup);
  });
  const kept = async (starting: Promise<ConnectWorker>): Promise<ConnectWorker> => {
    const worker = await starting;
    workers.push(worker);
    return worker;
  };
  return {
    folder,
    bootstrap: setup.bootstrap,
    startSamsa: () => kept(startSamsaWorker(setup, ["--files", folder])),
    startKafka: (group) => kept(startKafkaWorker(setup, group)),
  };
}

export async function startSamsaWorker(setup: NodeSetup, options: readonly string[] = []): Promise<ConnectWorker> {
  const [port = 0] = await freePorts(1);
  const where = ["--bootstrap-server", setup.bootstrap, "--port", String(port)];
  return startWorkerAt(port, samsaCommand(["connect", "worker", ...where, ...options]));
}

/** `command` starts a worker of Samsa at the port. */
export function startWorkerAt(port: number, command: [string, string[]]): Promise<ConnectWorker> {
  return start(port, command, /Connect worker is ready/);
}

async function startKafkaWorker(setup: NodeSetup, group = "connect"): Promise<ConnectWorker> {
  const [port = 0] = await freePorts(1);
  const command = kafkaConnectWorker(kafkaWorkerFile(setup, port, group));
  return start(port, command, /Finished starting connectors and tasks/);
}

async function start(port: number, command: [string, string[]], ready: RegExp): Promise<ConnectWorker> {
  const daemon = startDaemon(...command);
  await daemon.printed(ready, startMsMax);
  const worker = workerAt(port, daemon);
  const isUp = (): Promise<boolean> =>
    worker.call("GET", "/connectors").then(
      () => true,
      () => false,
    );
  // Kafka's worker responds with 404 for a moment.
  while (!(await isUp())) await sleep(50);
  return worker;
}

/** A JVM on a machine that has much else to do. */
const startMsMax = 240_000;

export const textConverter = "org.apache.kafka.connect.storage.StringConverter";

function kafkaWorkerFile(setup: NodeSetup, port: number, group: string): string {
  const file = join(setup.directory, `${group}.properties`);
  const properties = {
    "bootstrap.servers": setup.bootstrap,
    "group.id": `${group}-cluster`,
    listeners: `http://127.0.0.1:${port}`,
    "key.converter": textConverter,
    "value.converter": textConverter,
    "offset.flush.interval.ms": 500,
    "plugin.discovery": "service_load",
    ...Object.fromEntries(
      Object.entries({ config: "configs", offset: "offsets", status: "status" }).flatMap(([kind, name]) => [
        [`${kind}.storage.topic`, `${group}-${name}`],
        [`${kind}.storage.replication.factor`, 1],
      ]),
    ),
  };
  writeFileSync(
    file,
    Object.entries(properties)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
  return file;
}
