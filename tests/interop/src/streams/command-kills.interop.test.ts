/**
 * An event-sourced application is killed repeatedly. Senders retry until they get a response: each command must lead to
 * one event.
 */
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { int64, Kafka, KafkaError, text } from "@samsa/client";
import { CommandSender } from "@samsa/streams";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { RestartedProgram } from "../our-client/restarted-program.ts";
import { brokerUnderTest } from "../targets.ts";

const kills = 5;
const commandsPerLife = 300;
const commandCount = (kills + 1) * commandsPerLife;
const senderCount = 20;
const accountCount = 10;
const responseTimeoutMs = 3000;

let directory: string;
let cluster: RunningCluster;
let kafka: Kafka;
let program: RestartedProgram;
let lives = 0;

before(async () => {
  directory = mkdtempSync(join(tmpdir(), "samsa-command-kills-"));
  cluster = await RunningCluster.start({
    nodes: 1,
    properties: {
      "group.streams.min.session.timeout.ms": "1000",
      "group.streams.session.timeout.ms": "1500",
      "group.streams.min.heartbeat.interval.ms": "100",
      "group.streams.heartbeat.interval.ms": "100",
      "group.streams.initial.rebalance.delay.ms": "0",
    },
  });
  kafka = new Kafka({ brokers: cluster.bootstrap });
  const file = join(import.meta.dirname, "deciding-instance.ts");
  program = new RestartedProgram(
    file,
    () => [cluster.bootstrap, directory],
    () => lives++,
  );
  await program.until("it runs", () => lives === 1);
});

after(async () => {
  await program?.kill();
  await kafka?.close();
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

test(`each event sourcing command is applied once despite ${kills} kills (${brokerUnderTest})`, async (context) => {
  const sender = new CommandSender(kafka, { name: "accounts", types: { id: text, command: int64, event: int64 } });
  const responses = new EventEmitter();
  let completed = 0;
  let sent = 0;
  const send = async (command: number): Promise<void> => {
    const options = { commandId: String(command), timeoutMs: responseTimeoutMs };
    for (;;) {
      sent++;
      try {
        assert.deepEqual(await sender.send(`account ${command % accountCount}`, command, options), [command]);
        completed++;
        responses.emit("response");
        return;
      } catch (error) {
        if (!KafkaError.is(error) || error.code !== "TIMED_OUT") throw error;
      }
    }
  };
  let next = 0;
  const sending = Promise.all(
    Array.from({ length: senderCount }, async () => {
      while (next < commandCount) await send(next++);
    }),
  );
  const waitForCompleted = async (count: number): Promise<void> => {
    while (completed < count) await Promise.race([once(responses, "response"), sending]);
  };
  for (let kill = 1; kill <= kills; kill++) {
    await program.during(waitForCompleted(kill * commandsPerLife));
    await program.restart();
  }
  await program.during(sending);
  context.diagnostic(`${commandCount} commands were sent ${sent} times`);
  // Whether a timeout repeats a command depends on the machine's speed, so one of each life is repeated here.
  await program.during(Promise.all(Array.from({ length: kills + 1 }, (_, life) => send(life * commandsPerLife))));
  // One last command for each account. When its event has been read, all earlier ones have been too.
  const last = Array.from({ length: accountCount }, (_, account) => commandCount + account);
  await program.during(Promise.all(last.map(send)));
  const events: number[] = [];
  await using consumer = kafka.consumer({ topics: "accounts-events", from: "earliest", value: int64 });
  for await (const { value } of consumer) {
    events.push(value);
    if (last.every((command) => events.includes(command))) break;
  }
  const expected = Array.from({ length: commandCount + accountCount }, (_, command) => command);
  assert.deepEqual(
    events.toSorted((one, other) => one - other),
    expected,
  );
});
