/**
 * A single node with default settings on a real ext4, whose power is cut. Before that the kernel writes only some of the
 * logs, as it does by their age. The clients outlive the node. It needs root and loop devices.
 */
import assert from "node:assert/strict";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, silentLogger, text } from "@samsa/client";
import { Builder, run as runApplication } from "@samsa/streams";
import { run } from "../processes.ts";
import { removeSetup, setUpNode, startBroker } from "../targets.ts";

/** The logs that reach the disk in each round. */
const writtenLogs = [
  ["__consumer_offsets", "__share_group_state"],
  ["debits", "__transaction_state", "totals"],
  ["orders"],
];
const patience = { timeout: 120_000, interval: 250 };

test("a single node on ext4 loses only records with acks=1 in a power failure, and skips no new ones", async (context) => {
  await using cleanUp = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "samsa-power-"));
  cleanUp.defer(() => rmSync(folder, { recursive: true }));
  const setup = await setUpNode({ formatBy: "samsa" });
  cleanUp.defer(() => removeSetup(setup));
  const [image, disk] = [join(folder, "disk.img"), setup.logDirectory];
  await run("mkfs.ext4", ["-q", "-d", disk, image, "1G"]);
  await run("mount", ["-o", "loop", image, disk]);
  cleanUp.defer(async () => void (await run("umount", [disk])));
  rmSync(join(disk, "lost+found"), { recursive: true });
  let node = await startBroker("samsa", setup);
  cleanUp.defer(() => node.kill());

  const options = { brokers: setup.bootstrap, logger: silentLogger };
  const kafka = cleanUp.use(new Kafka(options));
  await kafka.admin().topics.create(["orders", "clicks", "debits", "credits", "totals"].map((name) => ({ name })));
  const builder = new Builder({ key: text, value: text });
  builder.stream("orders").groupByKey().count({ store: "counts" }).toStream().mapValues(String).to("totals");
  const stateDirectory = join(folder, "state");
  cleanUp.use(await runApplication(builder, { ...options, applicationId: "shop", stateDirectory }));
  const [plain, transfers, mails] = [
    kafka.producer({ acks: 1 }),
    kafka.producer({ transactionalId: "bank" }),
    kafka.queue<string>("mails"),
  ];
  const [sent, finished, clicked] = [[] as string[], new Set<string>(), new Set<string>()];
  void mails.work(({ value }) => finished.add(value));

  const read = async (topic: string, group?: string): Promise<string[]> => {
    const reading = { from: "earliest", until: "end", isolation: "read_committed", value: text } as const;
    const values: string[] = [];
    for await (const { value } of kafka.consumer({ ...reading, topics: topic, ...(group && { group }) }))
      values.push(value);
    return values;
  };
  const sendSome = async (): Promise<void> => {
    for (let count = 0; count < 20; count++) {
      const value = `${sent.length}`;
      for (const topic of ["orders", "clicks"]) await plain.send(topic, { key: "all", value });
      await mails.add(value, { delayMs: count % 2 === 0 ? 0 : 3000 });
      await transfers.transaction((transaction) =>
        Promise.all(["debits", "credits"].map((topic) => transaction.send(topic, { value }))),
      );
      sent.push(value);
    }
    for (const value of await read("clicks", "analytics")) clicked.add(value);
  };

  await sendSome();
  await run("sync", ["-f", disk]);
  for (const topics of writtenLogs) {
    await sendSome();
    await run(
      "sync",
      topics.flatMap((topic) => globSync(`${disk}/${topic}-*/*.log`)),
    );
    // Nothing more is written after this, not even the journal.
    await run("xfs_io", ["-x", "-c", "shutdown", disk]);
    await node.kill();
    await run("umount", [disk]);
    await run("mount", ["-o", "loop", image, disk]);
    // The kernel is the same one, so the marker would still prove a mere kill.
    rmSync(join(disk, ".samsa_running"), { force: true });
    node = await startBroker("samsa", setup);
    await sendSome();
  }

  assert((await read("clicks")).length < sent.length, "no record with acks=1 was lost, so the test shows nothing");
  assert.deepEqual([await read("debits"), await read("credits")], [sent, sent]);
  assert.deepEqual([...clicked], sent);
  await context.waitFor(() => assert.equal(finished.size, sent.length), patience);
  const orders = await read("orders");
  await context.waitFor(async () => assert.equal((await read("totals")).at(-1), `${orders.length}`), patience);
});
