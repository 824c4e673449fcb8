/** `samsa produce`: kafka-console-producer.sh. Each input line becomes a record; properties add a key and headers. */

import type { ProducerOptions } from "@samsa/client";
import { type Command, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { argumentOrOption, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withKafka,
} from "../cluster-command/connection.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { readLines, stripBom } from "../terminal/lines.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { createTerminalWarningLogger } from "../terminal/warnings.ts";
import { ClientSettings, createChoiceParser, parseSetting, type SettingParser } from "./client-settings.ts";
import { ClusterSchemaRegistry, type RegistryFlagValue, takeTopicFromRegistryOption } from "./cluster-registry.ts";
import { createLineWarner } from "./line-warnings.ts";
import { isValueWithoutSchema, warnIfTopicHasSchema } from "./missing-schema.ts";
import { readNewestValues } from "./newest-values.ts";
import {
  createLineParser,
  parseUnlessBlank,
  readerPropertyKeys,
  withKey,
  withSchemaEncoding,
} from "./produce-lines.ts";
import { loadSchemaEncoders, registryOptionsFromProperties, splitOffRegistryProperties } from "./registry-values.ts";

interface ProduceOptions extends ClusterOptions {
  readonly topic?: string;
  readonly key?: string;
  readonly readerProperty?: readonly string[];
  readonly property?: readonly string[];
  readonly readerConfig?: string;
  readonly registry?: RegistryFlagValue;
  readonly commandProperty?: readonly string[];
  readonly producerProperty?: readonly string[];
  readonly compressionCodec?: string | true;
  readonly requestRequiredAcks?: string;
  readonly batchSize?: number;
  readonly maxMemoryBytes?: number;
  readonly timeout?: number;
  readonly requestTimeoutMs?: number;
  readonly lineReader?: string;
  readonly sync?: true;
}

const producerSettingKeys = [
  "acks",
  "batch.size",
  "buffer.memory",
  "client.id",
  "client.rack",
  "compression.type",
  "linger.ms",
  "max.request.size",
  "partitioner.rack.aware",
];
/** After each this many lines, reading waits for an acknowledgement, which bounds the records in flight. */
const linesAtOnce = 10_000;
const withoutEffect = [
  "--max-block-ms <ms>",
  "--max-partition-memory-bytes <bytes>",
  "--message-send-max-retries <number>",
  "--metadata-expiry-ms <ms>",
  "--retry-backoff-ms <ms>",
  "--socket-buffer-size <bytes>",
];

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("[topic]", "the topic to write to")
    .option("--topic <name>", "same as the argument")
    .option("--key <key>", "the key of all records; parse.key=true takes a key from each line instead")
    .option(
      "--reader-property <key=value>",
      `the input format: ${readerPropertyKeys.join(", ")}; may be repeated`,
      collectRepeatedOption,
    )
    .addOption(
      new Option("--property <key=value>", "same as --reader-property").argParser(collectRepeatedOption).hideHelp(),
    )
    .option("--reader-config <file>", "a file with reader properties", (path) => resolveFromCallerDirectory(path))
    .option(
      "--registry [url]",
      "lines are JSON, and are encoded with the topic's newest schemas in the cluster's registry, or in this one",
    )
    .option("--no-registry", "send the lines as they are, without a warning if the topic has a schema or other values")
    .option("--compression-codec [codec]", "none, gzip (the default of this option), snappy, lz4 or zstd")
    .option(
      "--request-required-acks <acks>",
      "-1 or all: all in-sync replicas; 1: only the leader; 0: no acknowledgement",
    )
    .option("--batch-size <bytes>", "the maximum batch size", parseWholeNumber)
    .option("--max-memory-bytes <bytes>", "the maximum size of unsent records", parseWholeNumber)
    .option("--timeout <ms>", "how long a batch waits for more records", parseWholeNumber)
    .option("--request-timeout-ms <ms>", "the timeout of requests", parseWholeNumber)
    .option("--sync", "wait for the acknowledgement of each record before sending the next")
    .option(
      "--command-property <key=value>",
      `producer settings: ${producerSettingKeys.join(", ")}`,
      collectRepeatedOption,
    )
    .addOption(new Option("--producer-property <key=value>").argParser(collectRepeatedOption).hideHelp())
    .addOption(new Option("--line-reader <class>").hideHelp());
  for (const flags of withoutEffect) command.addOption(new Option(flags).argParser(parseWholeNumber).hideHelp());
  addClusterOptions(command, "--producer.config");
  const unused = withoutEffect.map((flags) => flags.replace(/ .*/, ""));
  setUsage(command, { example: "samsa produce orders < orders.txt", changes: true, unused, tolerates: unused });
  command.action(async (name: string | undefined, options: ProduceOptions) => {
    if (options.lineReader !== undefined)
      throw new StartError("--line-reader is not supported: Java classes cannot be loaded.");
    const { registry, topic: named } = takeTopicFromRegistryOption(
      options.registry,
      argumentOrOption(name, "--topic", options.topic),
    );
    const topic = requireArgument(named, "samsa produce TOPIC");
    // This command's --timeout is the linger time.
    const { timeout: _, requestTimeoutMs, ...cluster } = options;
    const logger = createTerminalWarningLogger(terminal);
    const pairs = [...(options.commandProperty ?? []), ...(options.producerProperty ?? [])];
    const given = await ClientSettings.read(pairs, options.commandConfig, producerSettingKeys, logger);
    // A missing topic is created if the brokers have auto.create.topics.enable, as with Kafka's producer.
    const others = {
      allowAutoTopicCreation: true,
      logger,
      ...given.connectionOptions,
      ...(requestTimeoutMs === undefined ? {} : { requestTimeoutMs }),
    };
    await withKafka(
      cluster,
      async (kafka) => {
        const settings = producerOptions(options, given);
        const ofReader = [...(options.readerProperty ?? []), ...(options.property ?? [])];
        const ofOption = typeof registry !== "string" ? [] : [`schema.registry.url=${registry}`];
        const [ofRegistry, properties] = splitOffRegistryProperties(
          propertiesFromPairsAndFile([...ofOption, ...ofReader], options.readerConfig),
        );
        const ofLines = createLineParser(properties);
        const parseLine = options.key === undefined ? ofLines : withKey(ofLines, options.key, properties);
        await using ofCluster = new ClusterSchemaRegistry(kafka, cluster, terminal);
        const address =
          (await registryOptionsFromProperties(ofRegistry)) ?? (registry === true ? await ofCluster.find() : undefined);
        const writers = address && (await loadSchemaEncoders(address, topic, logger));
        const parse = writers === undefined ? parseLine : withSchemaEncoding(parseLine, writers);
        await using producer = kafka.producer(settings);
        let checksSchema = writers === undefined && registry !== false;
        const checkSchema = (): Promise<void> => {
          checksSchema = false;
          return warnIfTopicHasSchema(kafka, topic, { options: cluster, terminal });
        };
        const warnOfLine = createLineWarner(terminal, checksSchema ? await readNewestValues(kafka, topic) : []);
        // A user who types can still stop after the warning.
        if (checksSchema && terminal.isTyped) await checkSchema();
        if (terminal.isTyped) terminal.writeMessage("Each line is sent as a record; Ctrl-D ends the input.");
        let checking: Promise<void> | undefined;
        let count = 0;
        for await (const line of readLines(terminal.isTyped ? terminal.input : stripBom(terminal.input))) {
          const record = parseUnlessBlank(parse, line, ++count);
          if (record === undefined) continue;
          warnOfLine(line, count, record.value);
          if (checksSchema && isValueWithoutSchema(record)) checking = checkSchema();
          const delivery = producer.send(topic, record);
          if (options.sync === true || terminal.isTyped || count % linesAtOnce === 0) await delivery;
        }
        await Promise.all([producer.flush(), checking]);
      },
      others,
    );
  });
}

/** Options override settings. The sizes in a file are ignored, because they are tuned for another program. */
function producerOptions(
  options: ProduceOptions,
  settings: ClientSettings,
): ProducerOptions<Buffer | null, Buffer | null> {
  const { compressionCodec: codec, requestRequiredAcks: acks } = options;
  const all = {
    compression:
      codec === undefined
        ? settings.fromPairsOrFile("compression.type", compressionParser)
        : parseSetting("--compression-codec ", codec === true ? "gzip" : codec, compressionParser),
    acks:
      acks === undefined
        ? settings.fromPairsOrFile("acks", acksParser)
        : parseSetting("--request-required-acks ", acks, acksParser),
    lingerMs: options.timeout ?? settings.fromPairs("linger.ms", numberParser),
    batchBytes: options.batchSize ?? settings.fromPairs("batch.size", numberParser),
    bufferBytes: options.maxMemoryBytes ?? settings.fromPairs("buffer.memory", numberParser),
    requestBytesMax: settings.fromPairs("max.request.size", numberParser),
    rack: settings.ofPairs.get("client.rack") || undefined,
    rackAware: settings.fromPairs("partitioner.rack.aware", createChoiceParser(["true", "false"])) === "true",
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

const compressionParser = createChoiceParser(["none", "gzip", "snappy", "lz4", "zstd"]);

const acksParser: SettingParser<number> = {
  expected: "all, -1, 0 or 1",
  parse: (text) => (/^(all|-1)$/i.test(text) ? -1 : /^[01]$/.test(text) ? Number(text) : undefined),
};

const numberParser: SettingParser<number> = {
  expected: "a number",
  parse: (text) => (Number.isNaN(Number(text)) ? undefined : Number(text)),
};
