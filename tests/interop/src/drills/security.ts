/** The drills of docs/operate/security.md. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { eventuallyEquals } from "../connect/conditions.ts";
import { freePorts } from "../targets.ts";
import { drill } from "./drill.ts";
import { assertKeys, readKeys } from "./steady-producer.ts";

drill(
  "security",
  "a node serves its renewed certificate without a restart while a producer keeps running",
  async (drill) => {
    const [port = 0] = await freePorts(3);
    const brokers = `127.0.0.1:${port}`;
    const pem = (name: string) => readFileSync(join(drill.directory, "secure", `${name}.pem`), "utf8");
    const clientOptions = () => ({ tls: { ca: pem("ca"), cert: pem("admin"), key: pem("admin") } });
    const servedSerialNumber = async () => {
      const socket = connect({ host: "127.0.0.1", port, ...clientOptions().tls });
      await once(socket, "secureConnect");
      const { serialNumber } = socket.getPeerCertificate();
      socket.destroy();
      return serialNumber;
    };
    await drill.samsa([...drill.stated("samsa security init"), "--port", String(port)]);
    await drill.startNode(drill.stated("samsa start secure/server.properties"));
    const producer = await drill.startProducer(brokers, "orders", clientOptions());
    const before = await servedSerialNumber();
    await drill.samsa(drill.stated("samsa security certificate node"));
    await drill.samsa(drill.stated("samsa security certificate admin"));
    const renewed = new X509Certificate(pem("node")).serialNumber;
    await eventuallyEquals(async () => renewed !== before && (await servedSerialNumber()) === renewed, true);
    await producer.progress();
    const end = await producer.stop();
    assertKeys(await readKeys(brokers, "orders", clientOptions()), 0, end);
  },
);
