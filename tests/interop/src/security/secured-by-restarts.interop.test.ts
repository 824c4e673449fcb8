/**
 * A running cluster migrates from PLAINTEXT to SASL_SSL as in Apache Kafka's manual, restart by restart: second
 * listeners are added, then the nodes use them among themselves, then the old ones are removed. Clients write and read
 * all the time, and no record is lost.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import { longTimeoutSettings, RunningCluster } from "../cluster/running-cluster.ts";
import { CheckedPrograms } from "../our-client/checked-programs.ts";
import { type BrokerKind, freePorts } from "../targets.ts";
import { SecuredNodes } from "./secured-nodes.ts";

const partitions = 3;
const timeoutMs = 60_000;
const ids = [1, 2, 3];
const anonymous = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT";
const secured = "SECURED:SASL_SSL,SECURED_CONTROLLER:SASL_SSL";

for (const [name, kinds] of [
  ["three nodes of Samsa", []],
  ["two nodes of Samsa and one Apache Kafka", [[1, "apache-kafka"]]],
] as const satisfies readonly [string, readonly [number, BrokerKind][]][]) {
  test(`rolling restarts enable TLS, SASL and ACLs in ${name}`, async (context) => {
    const kindOf = new Map<number, BrokerKind>(kinds);
    const nodes = await SecuredNodes.create(ids);
    const cluster = await RunningCluster.start({
      nodes: ids.length,
      kind: "samsa",
      kinds: kindOf,
      properties: longTimeoutSettings,
    });
    const ports = await freePorts(2 * ids.length);
    const clientsAt = (id: number) => `127.0.0.1:${ports[id - 1]}`;
    const controllersAt = (id: number) => `127.0.0.1:${ports[ids.length + id - 1]}`;
    const brokers = ids.map(clientsAt).join();
    const times = { partitions, requestTimeoutMs: 5000, sessionTimeoutMs: 10_000 };
    const open: CheckedPrograms[] = [];
    const begin = async (options: ConstructorParameters<typeof CheckedPrograms>[0]) => {
      const programs = new CheckedPrograms(options);
      open.push(programs);
      await programs.goOn();
      return programs;
    };
    await using kafka = new Kafka({ brokers: cluster.bootstrap, timeoutMs, logger: silentLogger });
    await using byLogin = new Kafka({ brokers, timeoutMs, ...nodes.clientOptions(nodes.admin), logger: silentLogger });
    const restartAll = async (client: Kafka, change: Parameters<RunningCluster["configure"]>[1][]) => {
      for (const [at, id] of ids.entries()) {
        await cluster.stop(id);
        for (const each of open) await each.goOn();
        cluster.configure(id, change[at] ?? assert.fail());
        await cluster.start(id, kindOf.get(id) ?? "samsa");
        await cluster.whenInSync(client, ["before", "after", "__consumer_offsets"]);
        for (const each of open) await each.goOn();
      }
    };
    try {
      const { topics, users } = kafka.admin();
      await topics.create(["before", "after"].map((topic) => ({ name: topic, partitions, replicationFactor: 3 })));
      for (const user of [nodes.node, nodes.admin])
        for (const { error } of await users.alter([{ ...user, mechanism: "SCRAM-SHA-512" }])) assert.ifError(error);
      const before = await begin({ ...times, brokers: cluster.bootstrap, topic: "before" });

      const second = ids.map((id) => (settings: ReadonlyMap<string, string>) => ({
        ...nodes.settings(id, ["SECURED", "SECURED_CONTROLLER"]),
        "authorizer.class.name": "",
        "listener.security.protocol.map": `${anonymous},${secured}`,
        "inter.broker.listener.name": "PLAINTEXT",
        "controller.listener.names": "CONTROLLER,SECURED_CONTROLLER",
        listeners: `${settings.get("listeners")},SECURED://${clientsAt(id)},SECURED_CONTROLLER://${controllersAt(id)}`,
        "advertised.listeners": `${settings.get("advertised.listeners")},SECURED://${clientsAt(id)}`,
      }));
      await restartAll(kafka, second);
      context.diagnostic("all have second listeners");

      const security = nodes.clientOptions(nodes.admin);
      const after = await begin({ ...times, brokers, topic: "after", security });
      await restartAll(
        kafka,
        ids.map(() => () => ({
          "inter.broker.listener.name": "SECURED",
          "controller.listener.names": "SECURED_CONTROLLER,CONTROLLER",
          "controller.quorum.voters": ids.map((id) => `${id}@${controllersAt(id)}`).join(),
        })),
      );
      context.diagnostic("all use them among themselves");

      context.diagnostic(await before.endAndCompare(kafka));
      open.splice(open.indexOf(before), 1);
      await restartAll(
        byLogin,
        ids.map((id) => () => ({
          "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "listener.security.protocol.map": secured,
          "controller.listener.names": "SECURED_CONTROLLER",
          listeners: `SECURED://${clientsAt(id)},SECURED_CONTROLLER://${controllersAt(id)}`,
          "advertised.listeners": `SECURED://${clientsAt(id)}`,
        })),
      );
      context.diagnostic(await after.endAndCompare(byLogin));
    } finally {
      for (const each of open) await each.kill();
      await cluster.close();
      nodes.remove();
    }
  });
}
