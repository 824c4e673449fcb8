/** The drills of docs/operate/standby.md. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { freePorts } from "../targets.ts";
import { type Drill, drill, startCluster } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

/** With TLS, SCRAM and ACLs. `samsa` logs in as the administrator. */
async function startSecureCluster(drill: Drill, name: string) {
  const [port, , users] = await freePorts(3);
  await drill.samsa(["security", "init", name, "--port", String(port)]);
  await drill.startNode(["start", `${name}/server.properties`]);
  const asAdmin = ["--bootstrap-server", `127.0.0.1:${port}`, "--command-config", `${name}/client.properties`];
  const samsa = (args: string, input = "") => drill.samsa([...args.split(" "), ...asAdmin], { input });
  const loginOf = (user: string, password: string): string => {
    const file = join(drill.directory, name, `${user}.properties`);
    const lines = [
      "security.protocol=SASL_SSL",
      "sasl.mechanism=SCRAM-SHA-256",
      `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${password}";`,
      "ssl.truststore.type=PEM",
      `ssl.truststore.location=${join(drill.directory, name, "ca.pem")}`,
    ];
    writeFileSync(file, lines.join("\n"));
    return file;
  };
  return { users: `127.0.0.1:${users}`, asAdmin, samsa, loginOf };
}

drill("standby", "a topic moves with its consumer while another topic keeps following", async (drill) => {
  const [old, next] = [await startCluster(drill, "old"), await startCluster(drill, "new")];
  const addresses = { "old:9092": old.brokers };
  const [orders, payments] = [
    await drill.startProducer(old.brokers, "orders"),
    await drill.startProducer(old.brokers, "payments"),
  ];
  const follower = drill.spawn([
    ...drill.stated("samsa standby follow --from old:9092", addresses),
    "--bootstrap-server",
    next.brokers,
  ]);
  await follower.printed(/Complete as of .* Topics: 2/);
  const consume = [
    "consume",
    "orders",
    "--group",
    "billing",
    "--from-beginning",
    "--property",
    "print.key=true",
    "--max-messages",
  ];
  await eventuallyEquals(() => orders.acknowledgedCount > 5, true);
  await old.samsa([...consume, "5"]);
  const promote = drill.stated("samsa standby promote --from old:9092 --topics orders", addresses);
  assert.match(await next.samsa(promote, { exitCodes: [1] }), /Stop the producers/);
  const count = await orders.stop();
  assert.match(await next.samsa(promote), /Promoted: orders.\nNothing is lost/);
  assertKeys(await readKeys(next.brokers, "orders"), 0, count);
  assert.match(await next.samsa([...consume, "1"]), /^5\tan order/);
  await (await drill.startProducer(next.brokers, "orders")).stop();
  const paid = await payments.stop();
  await eventuallyEquals(async () => (await readKeys(next.brokers, "payments")).length, paid);
  assert.match(await next.samsa(["standby"]), /orders +promoted.*\npayments +following/);
});

drill(
  "standby",
  "a promoted topic returns through the mirror, with each record once and with its group",
  async (drill) => {
    const [old, next] = [await startCluster(drill, "old"), await startCluster(drill, "new")];
    const stated = (command: string) =>
      drill.stated(command, { "old:9092": old.brokers }).map((word) => word.replace("new:9092", next.brokers));
    const consume = ["consume", "orders", "--from-beginning"];
    await old.samsa(["produce", "orders"], { input: "before\n" });
    await next.samsa(stated("samsa standby promote --from old:9092 --topics orders"));
    await next.samsa(["produce", "orders"], { input: "after\n" });
    await next.samsa([...consume, "--group", "billing", "--max-messages", "1"]);
    await drill.samsa(stated("samsa topics delete orders --bootstrap-server old:9092"));
    const [port] = await freePorts(1);
    const worker = drill.spawn([...stated("samsa connect worker --bootstrap-server old:9092"), "--port", String(port)]);
    await worker.printed(/worker is ready/);
    const url = ["--url", `http://127.0.0.1:${port}`];
    await drill.samsa([
      ...stated("samsa connect add back mirror source.cluster.bootstrap.servers=new:9092 topics=orders"),
      ...url,
    ]);
    // The group's first offset can be 0, if the mirror has not copied its record yet.
    await using kafka = new Kafka({ brokers: old.brokers });
    await eventuallyEquals(async () => ((await kafka.admin().groups.offsets("billing"))[0]?.offset ?? 0) > 0, true);
    await drill.samsa([...stated("samsa connect remove back"), ...url]);
    assert.match(await old.samsa([...consume, "--until-end"]), /^before\nafter\n(?!before|after)/);
    assert.match(await old.samsa([...consume, "--group", "billing", "--max-messages", "1"]), /^after/);
  },
);

drill(
  "standby",
  "after the loss of the source, a forced promotion has every record up to the time that it states",
  async (drill) => {
    const [old, next] = [await startCluster(drill, "old"), await startCluster(drill, "new")];
    const producer = await drill.startProducer(old.brokers, "orders");
    const [before, beforeMs] = [producer.acknowledgedCount, Date.now()];
    const follower = drill.spawn(["standby", "follow", "--from", old.brokers, "--bootstrap-server", next.brokers]);
    await follower.printed(/Complete as of/);
    assert.match(await next.samsa(drill.stated("samsa standby")), /orders +following/);
    await producer.stop();
    await old.node.end("SIGKILL");
    const result = JSON.parse(await next.samsa([...drill.stated("samsa standby promote --force"), "--json"]));
    assert(result.completeTimestamp >= beforeMs && result.completeTimestamp < Date.now());
    const keys = await readKeys(next.brokers, "orders");
    assertKeys(keys, 0, Math.max(before, keys.length));
    await (await drill.startProducer(next.brokers, "orders")).stop();
    assert.equal(await follower.end("SIGINT"), 0);
  },
);

drill(
  "standby",
  "a source with TLS and logins is followed as far as it permits, and then with its users and ACLs",
  async (drill) => {
    const [old, next] = [await startSecureCluster(drill, "old"), await startSecureCluster(drill, "new")];
    await old.samsa("produce orders", "an order\n");
    for (const user of ["shop", "follower"]) await old.samsa(`users add ${user}`, "secret\n");
    const shopAcl = "--allow User:shop --operation READ --topic orders";
    await old.samsa(`acls add ${shopAcl}`);
    await old.samsa("acls add --allow User:follower --operation READ --operation DESCRIBE_CONFIGS --topic orders");
    const from = ["--from", old.users, "--from-config", old.loginOf("follower", "secret")];
    const follower = drill.spawn(["standby", "follow", ...from, ...next.asAdmin]);
    await follower.printed(/Complete as of .* Topics: 1/);
    await follower.printed(/ACLs are skipped/);
    await old.samsa("acls add --allow User:follower --operation ALL --cluster");
    await eventuallyEquals(async () => /User:shop/.test(await next.samsa("acls")), true);
    await old.samsa("users add shop", "changed\n");
    const login = ["--bootstrap-server", next.users, "--command-config", next.loginOf("shop", "changed")];
    const consume = ["consume", "orders", "--partition", "0", "--offset", "0", "--max-messages", "1", ...login];
    await eventuallyEquals(async () => /^an order/.test(await drill.samsa(consume, { exitCodes: [0, 1] })), true);
    await old.samsa(`acls remove ${shopAcl} --force`);
    await eventuallyEquals(async () => /User:shop/.test(await next.samsa("acls")), false);
    assert.equal(follower.output().match(/ACLs are skipped/g)?.length, 1, follower.output());
  },
);
