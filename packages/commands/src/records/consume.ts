/**
 * `samsa consume`: kafka-console-consumer.sh. Prints records as they arrive, until the requested number, the end, a timeout or
 * Ctrl-C.
 */

import type { ConsumedRecord, Consumer, ConsumerOptions, Kafka, OffsetToCommit } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { type Command, InvalidArgumentError, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { argumentOrOption } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withKafka,
} from "../cluster-command/connection.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { compileAnchoredPattern, listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { createTerminalWarningLogger } from "../terminal/warnings.ts";
import { ClientSettings } from "./client-settings.ts";
import { ClusterSchemaRegistry, type RegistryFlagValue, takeTopicFromRegistryOption } from "./cluster-registry.ts";
import {
  createJsonRecordFormatter,
  createRecordFormatter,
  formatterPropertyKeys,
  type PrintedRecord,
  type RecordFormatter,
} from "./consume-format.ts";
import { KeyConsumer, type KeySelection } from "./consume-key.ts";
import {
  type ConsumerSettingOptions,
  consumerSettingKeys,
  isolationLevels,
  resolveConsumerSettings,
} from "./consume-settings.ts";
import { readTail } from "./consume-tail.ts";
import {
  encodeKey,
  numberTypeForDeserializerClass,
  parseKeyOption,
  type ValueTypeName,
  valueTypeForDeserializerClass,
  valueTypeNames,
} from "./consume-values.ts";
import { ConsumedWindows } from "./consume-windows.ts";
import {
  type DecodedValue,
  registryOptionsFromProperties,
  registryValueType,
  splitOffRegistryProperties,
} from "./registry-values.ts";

interface ConsumeOptions extends ClusterOptions, ConsumerSettingOptions {
  readonly topic?: string;
  readonly offset?: string;
  readonly maxMessages?: number;
  readonly tail?: number;
  readonly timeoutMs?: number;
  readonly formatterProperty?: readonly string[];
  readonly property?: readonly string[];
  readonly formatterConfig?: string;
  readonly formatter?: string;
  readonly key?: readonly string[];
  readonly value?: ValueTypeName;
  readonly registry?: RegistryFlagValue;
  readonly keyDeserializer?: string;
  readonly valueDeserializer?: string;
  readonly commandProperty?: readonly string[];
  readonly consumerProperty?: readonly string[];
}

type Options = ConsumerOptions<DecodedValue, DecodedValue>;

const withoutEffect = ["--skip-message-on-error", "--enable-systest-events"];

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("[topic]", "the topic to read")
    .option("--topic <name>", "same as the argument")
    .option("--include <pattern>", "all topics whose whole name matches a pattern")
    .option("--partition <number>", "only this partition", parseWholeNumber)
    .option("--offset <offset>", "the start offset: earliest, latest or a number; requires --partition")
    .option("--from-beginning", "start at the earliest record, which is the default with --group or --until-end")
    .addOption(
      new Option("--tail [count]", "print the last records of the topic, and exit")
        .preset("10")
        .argParser(parseTailCount)
        .conflicts(["include", "offset", "fromBeginning", "group", "maxMessages"]),
    )
    .option("--json", "print each record as a line of JSON")
    .addOption(
      new Option(
        "--value <type>",
        "the type of values; by default text, or numbers if the bytes look like one",
      ).choices(valueTypeNames),
    )
    .option(
      "--key <key>",
      "only the records with this key. A type as for --value prints all keys instead; give both for a key that is no text or is named like a type, as in --key int64 --key 5",
      collectRepeatedOption,
    )
    .option("--registry [url]", "decode keys and values by their schemas in the cluster's registry, or in this one")
    .option("--no-registry", "do not decode by schemas, which is the default unless the output is a terminal")
    .option("--group <name>", "join this consumer group, which commits offsets")
    .option("--max-messages <number>", "exit after this number of records", parseWholeNumber)
    .option("--until-end", "exit after the last record that exists now")
    .option("--timeout-ms <ms>", "exit when no record has arrived for this long", parseWholeNumber)
    .addOption(
      new Option(
        "--isolation-level <level>",
        "read_uncommitted also prints the records of open and aborted transactions",
      ).choices(isolationLevels),
    )
    .option(
      "--formatter-property <key=value>",
      `the output format: ${formatterPropertyKeys.join(", ")}; may be repeated`,
      collectRepeatedOption,
    )
    .addOption(new Option("--property <key=value>").argParser(collectRepeatedOption).hideHelp())
    .option("--formatter-config <file>", "a file with formatter properties", (path) => resolveFromCallerDirectory(path))
    .option(
      "--command-property <key=value>",
      `consumer settings: ${consumerSettingKeys.join(", ")}`,
      collectRepeatedOption,
    )
    .addOption(new Option("--consumer-property <key=value>").argParser(collectRepeatedOption).hideHelp());
  for (const flags of [
    "--formatter <class>",
    "--key-deserializer <class>",
    "--value-deserializer <class>",
    ...withoutEffect,
  ])
    command.addOption(new Option(flags).hideHelp());
  addClusterOptions(command, "--consumer.config");
  setUsage(command, {
    example: "samsa consume orders --from-beginning --until-end",
    changes: ({ group }) => group !== undefined,
    unused: withoutEffect,
    tolerates: [...withoutEffect, "--key-deserializer", "--value-deserializer"],
    unusedWith: { "--key": ["--key-deserializer"], "--value": ["--value-deserializer"] },
  });
  command.action(async (name: string | undefined, options: ConsumeOptions) => {
    refuseFormatter(options);
    const { registry, topic } = takeTopicFromRegistryOption(
      options.registry,
      argumentOrOption(name, "--topic", options.topic),
      options.include,
    );
    const { value, valueDeserializer } = options;
    const { type: key, text: keyText } = parseKeyOption(options.key ?? []);
    const keyDeserializer = options.key === undefined ? options.keyDeserializer : undefined;
    const [ofRegistry, properties] = splitOffRegistryProperties(
      propertiesFromPairsAndFile(
        [
          ...(key === undefined ? [] : ["print.key=true"]),
          ...(typeof registry !== "string" ? [] : [`schema.registry.url=${registry}`]),
          ...(options.formatterProperty ?? []),
          ...(options.property ?? []),
        ],
        options.formatterConfig,
      ),
    );
    // A number can begin like the id of a schema, so its type has precedence.
    const typeOf = (deserializer: string | undefined, property: string) =>
      deserializer === undefined
        ? numberTypeForDeserializerClass(properties.get(property) ?? "")
        : valueTypeForDeserializerClass(deserializer);
    const types = {
      isOutputTty: terminal.isOutputTty,
      keyType: key ?? typeOf(keyDeserializer, "key.deserializer"),
      valueType: value ?? typeOf(valueDeserializer, "value.deserializer"),
      // A program that reads the text gets the stored bytes.
      windows:
        options.json === true || (terminal.isOutputTty && !terminal.isForKafkaScripts)
          ? new ConsumedWindows()
          : undefined,
    };
    const logger = createTerminalWarningLogger(terminal);
    const selection = keyText === undefined ? undefined : { key: encodeKey(keyText, types.keyType), logger };
    const format =
      options.json === true ? createJsonRecordFormatter(types, properties) : createRecordFormatter(properties, types);
    const pairs = [...(options.commandProperty ?? []), ...(options.consumerProperty ?? [])];
    const given = await ClientSettings.read(pairs, options.commandConfig, consumerSettingKeys, logger);
    await withKafka(
      options,
      async (kafka) => {
        await using ofCluster = new ClusterSchemaRegistry(kafka, options, terminal);
        const address =
          (await registryOptionsFromProperties(ofRegistry)) ?? (registry === true ? await ofCluster.find() : undefined);
        const isJson = options.json === true;
        const requested = address && (await registryValueType(address, logger, isJson));
        // A program that reads the output gets the stored bytes, whichever schemas exist.
        const isAutomatic = registry !== false && terminal.isOutputTty && !terminal.isForKafkaScripts;
        const type = requested ?? (isAutomatic ? ofCluster.values(isJson) : undefined);
        const isHinted = requested === undefined && registry !== false && types.valueType === undefined;
        const read = {
          ...(type === undefined || types.keyType !== undefined ? {} : { key: type }),
          ...(type === undefined || types.valueType !== undefined ? {} : { value: type }),
        };
        const settings = { ...(await consumerOptions(kafka, topic, options, given, logger)), ...read };
        if (selection !== undefined && settings.group !== undefined)
          throw new StartError("--key cannot select a key in a group, which would skip the records of all other keys.");
        if (options.tail === undefined)
          return await printRecords(terminal, kafka, settings, {
            ...options,
            format,
            isHinted,
            selection,
            windows: types.windows,
          });
        if (settings.group !== undefined) throw new StartError("--tail and group.id cannot be combined.");
        const formatPrepared = async (record: PrintedRecord): Promise<string | Buffer> => {
          await types.windows?.prepare(kafka, record);
          return format(record);
        };
        const open = selection && ((own: Options) => new KeyConsumer(kafka, own, selection));
        const texts = await readTail(kafka, settings, options.tail, formatPrepared, open);
        for (const each of texts) terminal.write(each);
        terminal.writeMessage(`Processed a total of ${texts.length} messages`);
      },
      { logger, ...given.connectionOptions },
    );
  });
}

function parseTailCount(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a number of records, as in samsa consume orders --tail 5.");
}

function refuseFormatter({ formatter }: ConsumeOptions): void {
  if (formatter !== undefined && !/^io\.confluent\..*MessageFormatter$|\.DefaultMessageFormatter$/.test(formatter))
    throw new StartError(
      `${formatter} cannot be loaded because it is a Java class: --json prints everything in a record.`,
    );
}

async function consumerOptions(
  kafka: Kafka,
  name: string | undefined,
  options: ConsumeOptions,
  settings: ClientSettings,
  logger: Logger,
): Promise<Options> {
  const common: Options = {
    ...resolveConsumerSettings(options, settings, logger),
    ...(options.untilEnd === true ? { until: "end" } : {}),
  };
  const { partition, offset, include } = options;
  if ((name === undefined) === (include === undefined))
    throw new StartError("Missing topic. Usage: samsa consume TOPIC, or --include PATTERN.");
  if (include !== undefined) {
    if ((partition ?? offset) !== undefined)
      logger.warn("--partition and --offset are not used with --include: all partitions are read.");
    const pattern = compileAnchoredPattern(include);
    if (options.untilEnd === true && !(await kafka.admin().topics.list()).some(({ name }) => pattern.test(name)))
      throw new StartError(`No topic matches ${include}.`);
    return { ...common, topics: pattern };
  }
  const topics = await listTopicsIncluding(kafka.admin(), [name ?? ""], "READ");
  const [topic = "", another] = selectRequestedTopics(topics, [name ?? ""]).map((each) => each.name);
  if (another !== undefined) logger.warn(`Only ${topic} is read. --include PATTERN reads several topics.`);
  if (partition === undefined) {
    if (offset !== undefined) throw new StartError("--offset requires --partition.");
    return { ...common, topics: topic };
  }
  if (common.group !== undefined) throw new StartError("--partition and --group cannot be combined.");
  const existing = topics.find((each) => each.name === topic)?.partitions.length ?? 0;
  if (partition >= existing)
    throw new StartError(`Topic ${topic} has no partition ${partition}: its partitions are 0 to ${existing - 1}.`);
  if (offset === undefined || offset === "earliest" || offset === "latest")
    return { ...common, ...(offset === undefined ? {} : { from: offset }), partitions: [{ topic, partition }] };
  if (!/^\d+$/.test(offset)) throw new StartError(`--offset ${offset}: expected earliest, latest or a number`);
  return { ...common, partitions: [{ topic, partition, offset: Number(offset) }] };
}

/** Node fires timers with a longer delay immediately. */
const timerMsMax = 2 ** 31 - 1;

/** Returns when enough records have been printed, or when the consumer is closed. */
async function printRecords(
  terminal: Terminal,
  kafka: Kafka,
  settings: Options,
  {
    format,
    isHinted,
    selection,
    windows,
    maxMessages,
    timeoutMs,
  }: ConsumeOptions & {
    readonly format: RecordFormatter;
    readonly isHinted: boolean;
    readonly selection: KeySelection | undefined;
    readonly windows: ConsumedWindows | undefined;
  },
): Promise<void> {
  const consumer =
    selection === undefined
      ? kafka.consumer<DecodedValue, DecodedValue>({ onBadRecord: "stop", ...settings })
      : new KeyConsumer(kafka, settings, selection);
  const member = consumer instanceof KeyConsumer ? undefined : consumer;
  const end = () => void consumer.close();
  const ignoreNoMore = terminal.onInterrupt(end);
  // A member of a group must commit and leave, or its successor waits for its session and repeats its records.
  const { group } = settings;
  const restoreTerminate = group === undefined ? undefined : terminal.onTerminate?.(end);
  let hasOutputFailed = false;
  const restoreOutput =
    group === undefined
      ? undefined
      : terminal.onOutputError?.(() => {
          hasOutputFailed = true;
        });
  const firstOffsets = new Map<string, number>();
  let isOver = false;
  let drain: Promise<unknown> | undefined;
  const endInTime = () => {
    if (drain !== undefined) return;
    isOver = true;
    end();
  };
  const timer = timeoutMs === undefined ? undefined : setTimeout(endInTime, Math.min(timeoutMs, timerMsMax));
  if (consumer instanceof KeyConsumer) consumer.onProgress = () => timer?.refresh();
  let count = 0;
  // In a pipe, nobody looks at the bytes.
  let isHintUseful = terminal.isOutputTty && isHinted;
  try {
    if (maxMessages === 0) return;
    for await (const record of consumer) {
      const name = `${record.topic}-${record.partition}`;
      if (!firstOffsets.has(name)) firstOffsets.set(name, record.offset);
      const preparing = windows?.prepare(kafka, record);
      if (preparing !== undefined) await preparing;
      terminal.write(format(record));
      if (isHintUseful && namesSchema(record.value)) {
        isHintUseful = false;
        terminal.writeMessage("These values seem to have a schema. --registry URL decodes them.");
      }
      // Records that wait in memory for a slow reader must not be committed.
      drain = terminal.waitForDrain?.();
      if (drain !== undefined) await drain;
      drain = undefined;
      if (hasOutputFailed && group !== undefined && member !== undefined) {
        await seekToCommitted(member, await kafka.admin().groups.offsets(group), firstOffsets);
        break;
      }
      timer?.refresh();
      if (++count === maxMessages) {
        // Commits the last record explicitly, because the loop ends before it counts as processed.
        if (settings.autoCommit === true) await member?.commit(record as ConsumedRecord<DecodedValue, DecodedValue>);
        break;
      }
    }
  } finally {
    clearTimeout(timer);
    ignoreNoMore();
    restoreOutput?.();
    await consumer.close().finally(restoreTerminate);
    if (isOver) await printUnreadable(terminal, kafka, settings);
    terminal.writeMessage(`Processed a total of ${count} messages`);
  }
}

/** The records in a closed pipe were never read, so the commit on leaving must not include them. */
async function seekToCommitted(
  consumer: Consumer<DecodedValue, DecodedValue>,
  committed: readonly OffsetToCommit[],
  firstOffsets: ReadonlyMap<string, number>,
): Promise<void> {
  for (const { topic, partition } of consumer.assignment) {
    const first = firstOffsets.get(`${topic}-${partition}`);
    const last = committed.find((each) => each.topic === topic && each.partition === partition);
    if (first !== undefined) await consumer.seek({ topic, partition, offset: Math.max(first, last?.offset ?? 0) });
  }
}

/** Whether the value begins like one of Confluent's clients. Numbers of 4 and 8 bytes may begin like that, too. */
function namesSchema(value: DecodedValue): boolean {
  if (!Buffer.isBuffer(value) || value.length < 6 || value.length === 8 || value[0] !== 0) return false;
  const id = value.readUInt32BE(1);
  return id > 0 && id < 2 ** 24;
}

/**
 * With a timeout, the user assumes that all records have been printed, so partitions that could not be read are
 * reported.
 */
async function printUnreadable(terminal: Terminal, kafka: Kafka, { topics, partitions }: Options): Promise<void> {
  const names = typeof topics === "string" ? [topics] : (partitions ?? []).map(({ topic }) => topic);
  if (topics instanceof RegExp)
    for (const { name } of await kafka.admin().topics.list()) if (topics.test(name)) names.push(name);
  for (const { name, partitions: all = [] } of await kafka.admin().topics.describe(names))
    for (const { partition, leader } of all)
      if (leader < 0 && (partitions?.some((each) => each.partition === partition) ?? true))
        terminal.writeError(`${name}-${partition} has no leader, so its records are missing from the output.`);
}
