/**
 * Every client logs in to a broker with a signed OAuth token, and reports at once if a token has a wrong signature or
 * has expired. Samsa logs a line for each failed login, without the token.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { inspect } from "node:util";
import { Kafka as Samsa } from "@samsa/client";
import kafkajs from "kafkajs";
import { paths } from "../install.ts";
import { type RunResult, run } from "../processes.ts";
import {
  brokerUnderTest,
  kafkaTool,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";
import {
  startTokenProvider,
  type TokenKind,
  type TokenProvider,
  tokenListeners,
  tokenLoginSettings,
} from "./token-provider.ts";

/** How long a refused login may take; most of it is the start of a JVM or Python. */
const atOnceMs = 30_000;

let provider: TokenProvider;
let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  provider = await startTokenProvider();
  setup = await setUpNode({ properties: tokenListeners(provider) });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  provider?.close();
  if (setup !== undefined) removeSetup(setup);
});

async function succeeds(running: Promise<RunResult>): Promise<void> {
  const { stdout, stderr, exitCode } = await running;
  if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
}

const orRefused = { exitCodes: [0, 1] };

/** Arguments for programs that request their tokens themselves. */
function listArguments(kind: TokenKind): string[] {
  const settings = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "OAUTHBEARER",
    ...tokenLoginSettings(provider, kind),
  };
  const file = join(setup.directory, `${kind}.properties`);
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(file, lines.join(""));
  return ["--bootstrap-server", setup.bootstrap, "--command-config", file];
}

interface TokenClient {
  readonly name: string;
  readonly refusal: RegExp;
  /** Rejects with the client's output if it is refused. */
  listTopics(kind: TokenKind): Promise<void>;
}

const clients: readonly TokenClient[] = [
  {
    name: "Java's client",
    refusal: /SaslAuthenticationException: .*invalid_token/,
    listTopics: (kind) =>
      succeeds(kafkaTool("org.apache.kafka.tools.TopicCommand", [...listArguments(kind), "--list"], orRefused)),
  },
  {
    name: "samsa topics",
    refusal: /invalid_token/,
    listTopics(kind) {
      const [command, args] = samsaCommand(["topics", ...listArguments(kind)]);
      return succeeds(run(command, args, orRefused));
    },
  },
  {
    name: "librdkafka",
    refusal: /SASL authentication error: .*invalid_token/,
    listTopics(kind) {
      const script = join(import.meta.dirname, "..", "..", "clients", "login.py");
      const args = [script, setup.bootstrap, "OAUTHBEARER", kind, provider.token(kind)];
      return succeeds(run(paths.python, args, orRefused));
    },
  },
  {
    name: "franz-go",
    // Apache Kafka reports the error in a response that franz-go cannot parse.
    refusal: brokerUnderTest === "samsa" ? /invalid_token/ : /unexpected data in oauth response/,
    listTopics: (kind) => succeeds(run(paths.franz, ["login", setup.bootstrap, provider.token(kind)], orRefused)),
  },
  {
    name: "kafkajs",
    refusal: /KafkaJS/,
    async listTopics(kind) {
      const kafka = new kafkajs.Kafka({
        clientId: "interop",
        brokers: [setup.bootstrap],
        logLevel: kafkajs.logLevel.NOTHING,
        retry: { retries: 1 },
        sasl: { mechanism: "oauthbearer", oauthBearerProvider: async () => ({ value: provider.token(kind) }) },
      });
      const admin = kafka.admin();
      try {
        await admin.connect();
        await admin.listTopics();
      } finally {
        await admin.disconnect();
      }
    },
  },
  {
    name: "Samsa's client",
    refusal: /invalid_token/,
    async listTopics(kind) {
      const sasl = { mechanism: "OAUTHBEARER", token: () => provider.token(kind) } as const;
      await using kafka = new Samsa({ brokers: setup.bootstrap, sasl });
      await kafka.admin().topics.list();
    },
  },
];

for (const client of clients) {
  describe(client.name, () => {
    test(`${client.name} authenticates with a valid OAUTHBEARER token`, () => client.listTopics("shop"));
    for (const kind of ["stranger", "late"] as const)
      test(`${client.name} gets an authentication error for an invalid token: ${kind}`, async () => {
        const startedMs = performance.now();
        await assert.rejects(client.listTopics(kind), (error) => {
          // Some clients report it as the cause of another error.
          assert.match(inspect(error, { depth: 10 }), client.refusal);
          return true;
        });
        assert(performance.now() - startedMs < atOnceMs);
      });
  });
}

test("Samsa logs each rejected token, without the token itself", { skip: brokerUnderTest !== "samsa" }, () => {
  const output = broker.daemon.output();
  const refusals = output.split("\n").filter((line) => /Login from .* failed/.test(line));
  assert(refusals.length >= clients.length, output);
  assert(
    refusals.every((line) => /has an invalid signature|has expired/.test(line)),
    refusals.join("\n"),
  );
  assert(!output.includes(provider.token("shop").slice(0, 20)), "a token is in the log");
});
