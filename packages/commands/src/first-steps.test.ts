/** `consume --tail`, `queues add`, and Kafka's scripts before their broker is up. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { callCommand } from "./testing/call-command.ts";
import { SimulatedCommands } from "./testing/simulated-commands.ts";

const settings = { "offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1" };
const options = { nodes: 1, settings };

test("consume --tail prints the newest records of all partitions in order, also behind transaction markers", () =>
  SimulatedCommands.run(options, async (cluster) => {
    const { kafka } = cluster;
    const tail = async (...args: string[]): Promise<string> => {
      const { code, output, stderr } = await cluster.samsa("consume", "orders", "--tail", ...args);
      assert.equal(code, 0, stderr);
      return output.replaceAll("\n", "");
    };
    await kafka.admin().topics.create([{ name: "orders", partitions: 3 }]);
    assert.equal(await tail(), "");
    const producer = kafka.producer({ transactionalId: "shop" });
    for (const [index, value] of [..."abcdefghijkl"].entries())
      await producer.transaction((transaction) => transaction.send("orders", { value, partition: index % 2 }));
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send("orders", { value: "x", partition: 0 });
      throw new Error("aborted");
    });
    await assert.rejects(aborted, /aborted/);
    await cluster.pause(100);
    assert.equal(await tail("3"), "jkl");
    assert.equal(await tail("3", "--isolation-level", "read_uncommitted"), "klx");
    assert.equal(await tail("2", "--partition", "1"), "jl");
    assert.deepEqual([await tail(), await tail("99"), await tail("0")], ["cdefghijkl", "abcdefghijkl", ""]);
    assert.match((await cluster.samsa("consume", "orders", "--tail", "--group", "billing")).stderr, /cannot be used/);
    await kafka.producer().send("orders", { value: "m", partition: 1, timestamp: 1 });
    assert.equal(await tail("3"), "klm", "one old timestamp does not hide its partition");
  }));

test("queues add adds its argument or its lines unchanged, and nothing after a mistake", () =>
  SimulatedCommands.run(options, async (cluster) => {
    const [brokers, world] = [cluster.bootstrapServers.join(), cluster.simulation.world("client")];
    const add = (input: string, ...args: string[]) =>
      callCommand({ brokers, world, input }, ["queues", "add", ...args]);
    assert.match((await add("", "mails", "9007199254740993")).output.toString(), /^[0-9a-f]{32}\n$/);
    assert.equal((await add('\ufeff{"to":"anna"}\r\n\r\n"ben"\r\n', "mails")).code, 0);
    await add("", "mails", "1", "--delay-ms", "60000");
    assert.match((await add("1\nhello\n", "mails")).stderr, /^Line 2 is not valid JSON.*No job was added/);
    assert.match((await add("", "mail", "1")).stderr, /did you mean mails\?/);
    assert.match((await add("", "mails.dead", "1")).stderr, /is a topic, not a queue/);
    assert.equal((await add("", "mail", "1", "--create")).code, 0);
    assert.deepEqual(await cluster.kafka.queue("mails").counts(), { pending: 3, delayed: 1, dead: 0 });
    const { output } = await cluster.samsa("consume", "mails", "--tail");
    assert.equal(output, '9007199254740993\n{"to":"anna"}\n"ben"\n');
  }));

test("a command waits for its broker only if it runs as one of Kafka's scripts", (t) =>
  SimulatedCommands.run(options, async (cluster) => {
    await cluster.stopAll();
    assert.match((await cluster.samsa("topics", "list")).stderr, /^connection refused/);
    process.env.SAMSA_OUTPUT = "kafka";
    t.after(() => delete process.env.SAMSA_OUTPUT);
    assert.match((await cluster.samsa("topics", "list", "--timeout", "2000")).stderr, /timed out .*connection refused/);
    const creating = cluster.samsa("topics", "--create", "--topic", "orders");
    await cluster.pause(2000);
    await cluster.start();
    assert.equal((await creating).output, "Created topic orders.\n");
  }));

test("a valid name is never a pattern, except in Kafka's scripts", (t) =>
  SimulatedCommands.run(options, async (cluster) => {
    await cluster.samsa("topics", "create", "orders-eu");
    assert.match((await cluster.samsa("topics", "delete", "orders.eu")).stderr, /Topic orders\.eu does not exist/);
    assert.equal((await cluster.samsa("topics", "delete", "orders.eu", "--if-exists")).output, "");
    assert.match((await cluster.samsa("consume", "--include", "orders.eu", "--until-end")).stderr, /No topic matches/);
    assert.equal((await cluster.samsa("topics", "list", "orders.*")).output, "orders-eu\n");
    process.env.SAMSA_OUTPUT = "kafka";
    t.after(() => delete process.env.SAMSA_OUTPUT);
    assert.equal((await cluster.samsa("topics", "--list", "--topic", "orders.eu")).output, "orders-eu\n");
  }));

test("a pattern deletes no topic with records", () =>
  SimulatedCommands.run(options, async (cluster) => {
    await cluster.samsa("topics", "create", "shop-empty", "shop-orders", "trial");
    await cluster.kafka.producer().send("shop-orders", { value: "lamp" });
    const { stderr } = await cluster.samsa("topics", "delete", "shop-.*");
    assert.match(stderr, /with records: shop-orders\. .*samsa topics delete shop-empty shop-orders/);
    assert.equal((await cluster.samsa("topics", "delete", "tri.*")).output, "Deleted topic trial.\n");
    await cluster.samsa("topics", "delete", "shop-.*", "shop-orders");
    assert.equal((await cluster.samsa("topics", "list", "--exclude-internal")).output, "");
  }));

test("samsa consume prints the existing committed records, and Kafka's script has Kafka's defaults", (t) =>
  SimulatedCommands.run(options, async (cluster) => {
    await cluster.samsa("topics", "create", "orders");
    await cluster.kafka.producer().send("orders", { value: "lamp" });
    const aborting = cluster.kafka.producer({ transactionalId: "shop" }).transaction(async (transaction) => {
      await transaction.send("orders", { value: "aborted" });
      throw new Error("no");
    });
    await assert.rejects(aborting, /no/);
    const consume = async (...flags: string[]) => (await cluster.samsa("consume", "orders", ...flags)).output;
    assert.equal(await consume("--until-end"), "lamp\n");
    assert.equal(await consume("--tail"), "lamp\n");
    assert.equal(await consume("--group", "new", "--max-messages", "1"), "lamp\n");
    process.env.SAMSA_OUTPUT = "kafka";
    t.after(() => delete process.env.SAMSA_OUTPUT);
    assert.equal(await consume("--until-end", "--from-beginning"), "lamp\naborted\n");
    assert.equal(await consume("--until-end", "--group", "other"), "");
  }));
