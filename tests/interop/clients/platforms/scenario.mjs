/**
 * One pass over Samsa's everyday uses, for any runtime. It runs in a project that has `samsa`, and `@samsa/kafkajs` as
 * `kafkajs`, and prints "passed STEP" for each step.
 *
 *   RUNTIME scenario.mjs STEP…
 *
 * SAMSA_EXECUTABLE replaces the installed command. WITHOUT_LMDB leaves out state on disk. CLUSTER_PORT is the first
 * port of the cluster.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import zlib from "node:zlib";

const builtIns = () =>
  [Promise, Map, Object, Error, JSON, Symbol, zlib].map((each) => Object.getOwnPropertyNames(each));
const builtInsBefore = builtIns();
const { startNode } = await import("samsa");
const { Kafka } = await import("samsa/client");

const hasLmdb = process.env.WITHOUT_LMDB === undefined;
const isWindows = process.platform === "win32";
const fewPartitions = { "offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "2" };
const newFolder = () => fs.mkdtempSync(resolve("dätä folder-"));
/** @type {(() => unknown)[]} */
const cleanups = [];

/** Repeats the check until it does not throw. @param {() => unknown} check */
async function eventually(check) {
  for (const endMs = Date.now() + 90_000; ; await pause(200)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}

/** @param {import("samsa").StartNodeOptions} options */
async function start(options = {}) {
  const node = await startNode({ ...options, properties: { ...fewPartitions, ...options.properties } });
  cleanups.push(() => node.stop());
  return { node, kafka: connect(node.clientOptions) };
}

/** @param {import("samsa/client").KafkaOptions} options */
function connect(options) {
  const kafka = new Kafka(options);
  cleanups.push(() => kafka.close());
  return kafka;
}

/** @param {Kafka} kafka @param {string} topics */
async function read(kafka, topics, options = {}) {
  const values = [];
  for await (const { value } of kafka.consumer({ topics, from: "earliest", until: "end", ...options }))
    values.push(String(value));
  return values;
}

/** @param {Kafka} kafka @param {string} name */
async function create(kafka, name, configs = {}) {
  const [{ error }] = await kafka.admin().topics.create([{ name, partitions: 1, configs }]);
  if (error) throw error;
}

/** @param {string} url @param {object} [body] */
async function http(url, body) {
  const headers = { "content-type": "application/json", ...(url.includes("/api/") && { origin: new URL(url).origin }) };
  const post = body && { method: "POST", headers, body: JSON.stringify(body) };
  const response = await fetch(url, { signal: AbortSignal.timeout(90_000), ...post });
  const text = await response.text();
  assert(response.ok, `${response.status} ${text}`);
  return text;
}

/** Small and large batches of each codec, a transaction and a group. @param {Kafka} kafka */
async function roundTrip(kafka) {
  await kafka.producer({ transactionalId: "trip" }).transaction((each) => each.send("trip", { value: "first" }));
  const sent = ["first"];
  for (const compression of ["none", "gzip", "snappy", "lz4", "zstd"]) {
    const producer = kafka.producer({ compression });
    const values = Array.from({ length: 200 }, (_, n) => `${compression} ${n} `.repeat(n % 20 === 0 ? 40_000 : 50));
    await Promise.all(values.map((value) => producer.send("trip", { key: "k", value })));
    sent.push(...values);
  }
  assert((await read(kafka, "trip", { group: "trip" })).join() === sent.join(), "other records were read");
}

/** @param {string[]} args */
function spawnSamsa(args, cwd = newFolder()) {
  const { SAMSA_EXECUTABLE: executable } = process.env;
  const installed = [
    process.execPath,
    ...(process.versions.deno ? ["run", "-A"] : []),
    resolve("node_modules/samsa/bin/samsa.js"),
  ];
  const [program, ...before] = executable === undefined ? installed : [executable];
  const stdio = ["ignore", "pipe", "pipe", ...(isWindows ? ["ipc"] : [])];
  const child = spawn(program, [...before, ...args], { cwd, stdio });
  process.once("exit", () => child.kill());
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  const ended = Promise.all([once(child, "exit"), once(child.stdout, "end")]);
  const result = async () => {
    assert.equal((await ended)[0][0], 0, output);
    return output;
  };
  return {
    result,
    /** @param {RegExp} pattern */
    async printed(pattern) {
      await eventually(() => assert(child.exitCode !== null || pattern.test(output), output));
      return (pattern.exec(output) ?? assert.fail(output))[1];
    },
    stop() {
      if (isWindows) child.disconnect();
      else child.kill("SIGTERM");
      return result();
    },
  };
}

/** @param {Record<string, string | number>} settings */
const overrides = (settings) =>
  Object.entries({ ...fewPartitions, ...settings }).flatMap(([key, value]) => ["--override", `${key}=${value}`]);

const ownConnector = `export default { type: "sink", config: {}, write() {} };`;

/** @type {Record<string, (url: string, kafka: Kafka, files: string) => Promise<void>>} */
const servers = {
  async console(url) {
    assert.match(await http(url), /<!doctype/i);
    assert.match(await http(`${url}/api/listTopics`, {}), /"trip"/);
    assert.match(await http(`${url}/metrics`), /# TYPE/);
  },
  async registry(url) {
    const schema =
      '{"type":"record","name":"A","doc":"€","fields":[{"name":"n","type":"long","default":9007199254740993}]}';
    await http(`${url}/subjects/a-value/versions`, { schema });
    assert.equal(JSON.parse(await http(`${url}/subjects/a-value/versions/1`)).schema, schema);
  },
  async connect(url, _, files) {
    const row = '{"name":"€","id":12345678901234567890}';
    fs.writeFileSync(join(files, "in.jsonl"), `${row}\r\n`);
    await http(`${url}/connectors`, {
      name: "in",
      config: { "connector.class": "file-source", file: "in*.jsonl", topic: "rows" },
    });
    await http(`${url}/connectors`, {
      name: "out",
      config: { "connector.class": "file-sink", file: join(files, "out.jsonl"), topics: "rows" },
    });
    await eventually(() => assert.equal(fs.readFileSync(join(files, "out.jsonl"), "utf8"), `${row}\n`));
    assert.match(await http(`${url}/connector-plugins`), /own-file.*own-package/);
  },
  async sql(url) {
    await http(`${url}/ksql`, {
      ksql: `CREATE STREAM o (id VARCHAR KEY, city VARCHAR, cents BIGINT) WITH (KAFKA_TOPIC='o', VALUE_FORMAT='JSON', PARTITIONS=1);
      ${hasLmdb ? "CREATE TABLE t AS SELECT city, SUM(cents) AS cents FROM o GROUP BY city" : "CREATE STREAM t AS SELECT * FROM o"};
      INSERT INTO o VALUES ('1', 'Oslo', 512);`,
    });
    await eventually(async () =>
      assert.match(await http(`${url}/query`, { ksql: "SELECT * FROM t WHERE city='Oslo';" }), /"Oslo",512/),
    );
  },
  async tables(url, kafka) {
    await create(kafka, "orders", { "samsa.table.name": "orders" });
    await kafka.producer().send("orders", { value: '{"cents":5}' });
    await eventually(async () =>
      assert.match(await http(`${url}/v1/namespaces/kafka/tables/orders`), /"file:\/\/\/[^\\"]+".*"total-records":"1"/),
    );
  },
  async web(url) {
    const topics = await connect({ brokers: url, timeoutMs: 60_000 }).admin().topics.list();
    assert(topics.some(({ name }) => name === "trip"));
  },
};

const steps = {
  async client() {
    const { kafka } = await start();
    await roundTrip(kafka);
  },
  tls: async () => roundTrip((await start({ tls: true, users: { shop: "secret" } })).kafka),
  async kafkajs() {
    const { node } = await start({ topics: { orders: 2 } });
    const kafka = new (await import("kafkajs")).default.Kafka({ brokers: [node.bootstrapServers], logLevel: 1 });
    const [producer, consumer] = [kafka.producer({ idempotent: true }), kafka.consumer({ groupId: "billing" })];
    cleanups.push(() => Promise.all([producer.disconnect(), consumer.disconnect()]));
    await Promise.all([producer.connect(), consumer.connect()]);
    const fault = node.inject({ api: "PRODUCE", disconnect: "after", times: 1 });
    for (const compression of [0, 1])
      await producer.send({ topic: "orders", compression, messages: Array(500).fill({ value: "x".repeat(1000) }) });
    await consumer.subscribe({ topic: "orders", fromBeginning: true });
    let count = 0;
    await consumer.run({ eachMessage: async () => void count++ });
    await eventually(() => assert.deepEqual([count, fault.count], [1000, 1]));
  },
  async log() {
    const directory = newFolder();
    const properties = {
      "log.initial.task.delay.ms": "0",
      "log.retention.check.interval.ms": "300",
      "log.cleaner.backoff.ms": "300",
    };
    const { node, kafka } = await start({ directory, properties });
    await create(kafka, "short", { "segment.ms": "100", "retention.ms": "500", "file.delete.delay.ms": "100" });
    await create(kafka, "latest", {
      "segment.ms": "100",
      "cleanup.policy": "compact",
      "min.cleanable.dirty.ratio": "0.01",
    });
    const producer = kafka.producer({ compression: "lz4" });
    for (let n = 0; n < 10; n++)
      for (const topic of ["short", "latest", "gone"])
        await producer.send(topic, { key: "k", value: `${n}`, timestamp: Date.now() - (10 - n) * 1000 });
    await eventually(async () => assert.deepEqual(await read(kafka, "short"), []));
    await eventually(async () => assert((await read(kafka, "latest")).length <= 2));
    await kafka.admin().topics.delete(["gone"]);
    await create(kafka, "gone");
    await kafka.producer().send("gone", { value: "new" });
    await assert.rejects(start({ directory }), /is locked|in use/);
    await kafka.close();
    await node.stop();
    // Like a virus scanner, which has a file open when the node replaces it.
    const scanned = fs.openSync(join(directory, "recovery-point-offset-checkpoint"), "r");
    setTimeout(() => fs.closeSync(scanned), 3000);
    await (await start({ directory })).node.stop();
    assert(fs.existsSync(join(directory, ".kafka_cleanshutdown")));
    const again = await start({ directory });
    assert.deepEqual(await read(again.kafka, "gone"), ["new"]);
    assert.equal((await read(again.kafka, "latest")).at(-1), "9");
  },
  async names() {
    const { node, kafka } = await start({ topics: { orders: 1 } });
    const results = await kafka.admin().topics.create(["ORDERS", "pair", "Pair"].map((name) => ({ name })));
    const others = results
      .map(({ error }) => error && /topic: (\w+)\..*ignores case/.exec(error.message)[1])
      .filter(Boolean);
    assert.deepEqual(others, fs.existsSync(join(node.directory, "META.properties")) ? ["orders", "pair"] : []);
    for (const topic of ["orders", "pair", "con", "dot."])
      assert.equal((await kafka.producer().send(topic, { value: "a" })).offset, 0);
  },
  async streams() {
    const { Builder, run, text } = await import("samsa/streams");
    const { node, kafka } = await start({ topics: { words: 1 } });
    const builder = new Builder({ key: text, value: text });
    const counts = builder
      .stream("words")
      .groupByKey()
      .count({ store: "n", ...(!hasLmdb && { kind: "memory" }) });
    const stateDirectory = newFolder();
    for (const round of [1, 2]) {
      const application = await run(builder, { applicationId: "a", brokers: node.bootstrapServers, stateDirectory });
      await application.running();
      await kafka.producer().send("words", { key: "a", value: "a" });
      await eventually(async () => assert.equal(await application.read(counts.view).get("a"), round));
      await application.close();
    }
  },
  async threads() {
    // Worker threads only start in a busy process, and other tests may take most of the CPU.
    const { cpuUsage } = process;
    process.cpuUsage = () => ({ user: performance.now() * 1000, system: 0 });
    cleanups.push(() => Object.assign(process, { cpuUsage }));
    const { node, kafka } = await start({ metricsPort: 0, topics: { load: 4 } });
    const value = randomBytes(100_000).toString("hex").repeat(2);
    const batches = async () =>
      Number(/^samsa_io_threads_batches_total\S* (\d+)/m.exec(await http(node.metricsAddress))[1]);
    // With two cores, lz4 stays on the event loop.
    const codecs = ["snappy", "zstd", ...(availableParallelism() > 2 ? ["lz4"] : [])];
    for (const compression of codecs) {
      const [producer, before] = [kafka.producer({ compression }), await batches()];
      await eventually(async () => {
        await Promise.all(Array.from({ length: 60 }, () => producer.send("load", { value })));
        assert((await batches()) > before, `no thread has checked a batch with ${compression}`);
      });
    }
  },
  sidecar: async () => servers.registry((await start({ registry: true })).node.registryAddress),
  async command() {
    const [cwd, files, connectors] = [newFolder(), newFolder(), newFolder()];
    fs.writeFileSync(join(connectors, "own-file.mjs"), ownConnector);
    fs.mkdirSync(join(cwd, "node_modules/own-package"), { recursive: true });
    fs.writeFileSync(join(cwd, "node_modules/own-package/package.json"), '{"type":"module","exports":"./a.js"}');
    fs.writeFileSync(join(cwd, "node_modules/own-package/a.js"), ownConnector);
    const settings = overrides({
      listeners: "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
      "group.initial.rebalance.delay.ms": 0,
      "samsa.connect.files": files,
      "samsa.connect.connectors": `${connectors},own-package`,
      ...Object.fromEntries(Object.keys(servers).map((name) => [`samsa.${name}.port`, 0])),
    });
    const node = spawnSamsa(["start", "--all", ...settings], cwd);
    const brokers = await node.printed(/Samsa is ready.*PLAINTEXT=([\d.:]+)/);
    const kafka = connect({ brokers });
    await roundTrip(kafka);
    for (const [name, check] of Object.entries(servers))
      await check(await node.printed(new RegExp(`Samsa is ready.* ${name}=(\\S+)`)), kafka, files);
    assert.match(
      await spawnSamsa(["sql", "--execute", "SHOW STREAMS;", "--bootstrap-server", brokers]).result(),
      /JSON/,
    );
    await assert.rejects(start({ directory: join(cwd, "data") }), /is locked|in use/);
    await kafka.close();
    const output = await node.stop();
    assert.match(output, /Node 1 stopped/);
    assert.doesNotMatch(output, /Warning:|worker thread failed|is not a function|unrecognized flag|illegal value/);
    const segment = join(cwd, "data", "orders-0", "00000000000000000000.log");
    assert.match(await spawnSamsa(["dump-log", "--print-data-log", "--files", segment]).result(), /"cents":5/);
    await spawnSamsa(["dump-log", "--verify", join("data", "orders-0")], cwd).result();
  },
  async cluster() {
    const port = process.env.CLUSTER_PORT ?? "19092";
    const settings = overrides({ "samsa.console.port": -1, "samsa.tables.port": -1 });
    const nodes = spawnSamsa(["start", "--brokers", "3", "--port", port, ...settings]);
    await nodes.printed(/(Samsa is ready.*){3}/s);
    const kafka = connect({ brokers: `127.0.0.1:${port}` });
    assert.equal((await kafka.producer().send("orders", { value: "a" })).offset, 0);
    await kafka.close();
    assert.equal((await nodes.stop()).match(/\|.*Node \d stopped/g)?.length, 3);
  },
};

process.setMaxListeners(0);
for (const name of process.argv.slice(2)) {
  await steps[name]();
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  assert.deepEqual(builtIns(), builtInsBefore);
  console.log(`passed ${name}`);
}
process.exit();
