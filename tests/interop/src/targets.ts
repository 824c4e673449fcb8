/**
 * The broker under test: Samsa or Apache Kafka, with the same server.properties, so that a suite can test both, and
 * start one on the directory of the other.
 */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@samsa/env/free-ports";
import { kafkaDirectory, kafkaVersion, paths } from "./install.ts";
import { type Daemon, type RunResult, run, startDaemon } from "./processes.ts";

export { freePorts };

export type BrokerKind = "samsa" | "apache-kafka";

/** The broker that the suites test. `npm run interop -- all` runs them with both. */
export const brokerUnderTest: BrokerKind =
  process.env.SAMSA_INTEROP_BROKER === "apache-kafka" ? "apache-kafka" : "samsa";

const root = join(import.meta.dirname, "..", "..", "..");

function java(
  options: readonly string[],
  log: "server" | "tool",
  mainClass: string,
  args: readonly string[],
  version = kafkaVersion,
): [string, string[]] {
  const directory = kafkaDirectory(version);
  const log4j = `-Dlog4j2.configurationFile=${join(directory, `${log}-log4j2.xml`)}`;
  const classPath = [join(directory, "libs", "*"), paths.javaClients, join(paths.streamsTests, "*")].join(":");
  return ["java", [...options, log4j, "-cp", classPath, mainClass, ...args]];
}

/** For JVMs that run only for seconds. */
const shortLived = ["-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

/** The command that starts one of the programs in clients/java. */
export function javaClient(mainClass: string, args: readonly string[]): [string, string[]] {
  return java(shortLived, "tool", mainClass, args);
}

/** The command that starts Kafka's own Connect worker. */
export function kafkaConnectWorker(configFile: string): [string, string[]] {
  return connectProgram("org.apache.kafka.connect.cli.ConnectDistributed", configFile);
}

/** MirrorMaker 2 with the workers that it starts itself. */
export function kafkaMirrorMaker(configFile: string): [string, string[]] {
  return connectProgram("org.apache.kafka.connect.mirror.MirrorMaker", configFile);
}

function connectProgram(mainClass: string, configFile: string): [string, string[]] {
  const log4j = `-Dlog4j2.configurationFile=${join(kafkaDirectory(kafkaVersion), "server-log4j2.xml")}`;
  const classPath = [paths.connectLibs, paths.debeziumLibs].map((directory) => join(directory, "*")).join(":");
  return ["java", [...shortLived, log4j, "-cp", classPath, mainClass, configFile]];
}

/** The command that starts one of Kafka Streams' own system tests, whose result is in its log. */
export function streamsTest(mainClass: string, args: readonly string[]): [string, string[]] {
  return java(shortLived, "server", mainClass, args);
}

/** Runs one of Apache Kafka's command-line tools. */
export function kafkaTool(
  mainClass: string,
  args: readonly string[],
  options: Parameters<typeof run>[2] = {},
  version = kafkaVersion,
): Promise<RunResult> {
  const [command, all] = java(shortLived, "tool", mainClass, args, version);
  return run(command, all, options);
}

export interface ToolResult {
  /** The tool's stdout and stderr. */
  readonly text: string;
  readonly exitCode: number;
}

/** Runs a tool that may exit with code 1. */
export async function runKafkaTool(mainClass: string, args: readonly string[], input?: string): Promise<ToolResult> {
  const result = await kafkaTool(mainClass, args, { exitCodes: [0, 1], ...(input === undefined ? {} : { input }) });
  return { text: result.stdout.toString() + result.stderr, exitCode: result.exitCode };
}

/** The command that runs Samsa's command line with the current Node. `program` is that of a release. */
export function samsaCommand(args: readonly string[], program?: string): [string, string[]] {
  return [process.execPath, [program ?? join(root, "packages/samsa/src/main.ts"), ...args]];
}

export interface NodeSetup {
  readonly directory: string;
  readonly configFile: string;
  readonly logDirectory: string;
  readonly bootstrap: string;
  readonly controller: string;
  readonly clusterId: string;
  /** Only for Samsa. */
  readonly logLevel: "info" | "debug";
  /** Only for Samsa: the command of an installed release, instead of the sources. */
  readonly samsaProgram?: string | undefined;
  /** Only for Apache Kafka. */
  readonly kafkaVersion: string;
}

export interface SetupOptions {
  readonly properties?: Record<string, string>;
  /**
   * `static`: controller.quorum.voters (kraft.version 0). `standalone`: `format --standalone` (kraft.version 1).
   * `joining`: an observer of an existing quorum, which `properties` must name in controller.quorum.bootstrap.servers.
   */
  readonly quorum?: "static" | "standalone" | "joining";
  readonly formatBy?: BrokerKind;
  readonly clusterId?: string;
  /** The version of Apache Kafka; default `kafkaVersion`. */
  readonly kafkaVersion?: string;
  /** The `--release-version` for formatting. */
  readonly releaseVersion?: string;
  /** Additional options of `storage format`. */
  readonly formatArgs?: readonly string[];
  /** Only for Samsa; default `info`. */
  readonly logLevel?: NodeSetup["logLevel"];
  readonly samsaProgram?: NodeSetup["samsaProgram"];
}

/**
 * Writes a server.properties for one combined node on free ports in a fresh directory, and formats its log directory.
 */
export async function setUpNode(options: SetupOptions = {}): Promise<NodeSetup> {
  const [port, controllerPort] = await freePorts(2);
  const directory = mkdtempSync(join(tmpdir(), "samsa-interop-"));
  const quorum = options.quorum ?? "static";
  const logDirectory = join(directory, "data");
  mkdirSync(logDirectory);
  const properties: Record<string, string> = {
    "process.roles": "broker,controller",
    "node.id": "1",
    ...(quorum === "static"
      ? { "controller.quorum.voters": `1@127.0.0.1:${controllerPort}` }
      : { "controller.quorum.bootstrap.servers": `127.0.0.1:${controllerPort}` }),
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    "advertised.listeners": `PLAINTEXT://127.0.0.1:${port}${quorum !== "static" ? `,CONTROLLER://127.0.0.1:${controllerPort}` : ""}`,
    "controller.listener.names": "CONTROLLER",
    "log.dirs": logDirectory,
    "offsets.topic.replication.factor": "1",
    "transaction.state.log.replication.factor": "1",
    "transaction.state.log.min.isr": "1",
    "share.coordinator.state.topic.replication.factor": "1",
    "share.coordinator.state.topic.min.isr": "1",
    "group.initial.rebalance.delay.ms": "0",
    // The records' timestamps are years old, so that retention would delete them.
    "log.retention.ms": "-1",
    ...options.properties,
  };
  const configFile = join(directory, "server.properties");
  const text = Object.entries(properties)
    .map(([key, value]) => `${key}=${value}\n`)
    .join("");
  // Both kinds of brokers are formatted alike, so without the automatic minimum, and by default without the balancer.
  writeFileSync(configFile, `samsa.balancer.enable=false\nmin.insync.replicas=1\n${text}`);
  const { clusterId = "5L6g3nShT-eMCtK--X86sw" } = options;
  const formatArgs = [
    "format",
    "-t",
    clusterId,
    "-c",
    configFile,
    ...(quorum === "standalone" ? ["--standalone"] : []),
    ...(quorum === "joining" ? ["--no-initial-controllers"] : []),
    ...(options.releaseVersion === undefined ? [] : ["--release-version", options.releaseVersion]),
    ...(options.formatArgs ?? []),
  ];
  if ((options.formatBy ?? brokerUnderTest) === "samsa") {
    const [command, args] = samsaCommand(["storage", ...formatArgs], options.samsaProgram);
    await run(command, args);
  } else {
    await kafkaTool("kafka.tools.StorageTool", formatArgs, {}, options.kafkaVersion);
  }
  writeFileSync(configFile, text);
  return {
    directory,
    configFile,
    logDirectory,
    bootstrap: `127.0.0.1:${port}`,
    controller: `127.0.0.1:${controllerPort}`,
    clusterId,
    logLevel: options.logLevel ?? "info",
    samsaProgram: options.samsaProgram,
    kafkaVersion: options.kafkaVersion ?? kafkaVersion,
  };
}

export interface RunningBroker {
  readonly kind: BrokerKind;
  readonly daemon: Daemon;
  /** Stops the broker cleanly with SIGTERM. */
  stop(): Promise<void>;
  /** Kills the broker with SIGKILL. */
  kill(): Promise<void>;
}

const startedPattern = /Kafka Server started|Samsa is ready/;
/** For a JVM on a busy machine. */
const startMsMax = 240_000;

/** The command that starts a broker of either kind with this setup. */
export function brokerCommand(
  kind: BrokerKind,
  setup: NodeSetup,
  overrides: Record<string, string> = {},
): [string, string[]] {
  const overrideArgs = Object.entries(overrides).flatMap(([key, value]) => ["--override", `${key}=${value}`]);
  // The console is disabled, because tests run in parallel and its port is fixed.
  const ownArgs = ["--override", "samsa.console.port=-1", "--log-level", setup.logLevel];
  const start = ["start", setup.configFile, ...ownArgs, ...overrideArgs];
  if (kind === "samsa") return samsaCommand(start, setup.samsaProgram);
  // The optimizing compiler would take more CPU than the work of a test. The benchmarks have their own options.
  const options = ["-Xmx1G", "-Xms256M", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1"];
  return java(options, "server", "kafka.Kafka", [setup.configFile, ...overrideArgs], setup.kafkaVersion);
}

export async function startBroker(
  kind: BrokerKind,
  setup: NodeSetup,
  overrides: Record<string, string> = {},
): Promise<RunningBroker> {
  const [command, args] = brokerCommand(kind, setup, overrides);
  const daemon = startDaemon(command, args, { cwd: setup.directory });
  await daemon.printed(startedPattern, startMsMax).catch(async (error) => {
    await daemon.end("SIGKILL");
    throw error;
  });
  return {
    kind,
    daemon,
    async stop() {
      const code = await daemon.end("SIGTERM");
      // After a clean shutdown by SIGTERM the JVM exits with code 143.
      if (code !== 0 && !(kind === "apache-kafka" && (code === 143 || code === -1))) {
        throw new Error(`${kind} stopped with ${code}:\n${daemon.output().slice(-6000)}`);
      }
    },
    async kill() {
      await daemon.end("SIGKILL");
    },
  };
}

export function removeSetup(setup: NodeSetup): void {
  if (existsSync(setup.directory)) rmSync(setup.directory, { recursive: true, force: true });
}
