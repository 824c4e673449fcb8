/**
 * Members of consumer groups, one process each, in every client. Each is given BOOTSTRAP GROUP TOPIC BALANCE SESSION_MS
 * INSTANCE, where BALANCE is `range` or `cooperative-sticky` of the classic protocol, `consumer` (KIP-848), or
 * `default`: what the client does by itself. It reads what is committed, commits what it took, leaves on SIGTERM, and
 * prints, a line each:
 *   owns PARTITION...              whenever that changes
 *   took PARTITION OFFSET VALUE    before it commits
 */
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { javaClient } from "../targets.ts";

/** Long enough for a busy machine, and short enough to wait for. */
const sessionMs = 3_000;
/** The session timeout of static members, which must be able to restart within it. */
export const staticSessionMs = 30_000;

/**
 * With these settings a killed member is noticed after `sessionMs` in both protocols, and the first member joins
 * immediately.
 */
export const fastGroupSettings = {
  "group.min.session.timeout.ms": "1000",
  "group.consumer.min.session.timeout.ms": "1000",
  "group.consumer.session.timeout.ms": String(sessionMs),
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": String(sessionMs / 6),
  "offsets.topic.num.partitions": "3",
};

export type AssignmentStrategy = "range" | "cooperative-sticky" | "consumer" | "default";
type Command = readonly [command: string, args: readonly string[]];

const clientsDirectory = join(import.meta.dirname, "..", "..", "clients");

/** kcat has its own output format, which is parsed here. */
function kcatCommand(args: readonly string[]): Command {
  const [bootstrap = "", group = "", topic = "", balance, session] = args;
  const settings = {
    "partition.assignment.strategy": balance,
    "session.timeout.ms": session,
    "heartbeat.interval.ms": Number(session) / 6,
    "auto.offset.reset": "earliest",
    "auto.commit.interval.ms": 100,
    "fetch.wait.max.ms": 100,
  };
  const options = Object.entries(settings).flatMap(([key, value]) => ["-X", `${key}=${value}`]);
  return ["kcat", ["-b", bootstrap, "-G", group, ...options, "-u", "-f", "took %p %o %s\n", topic]];
}

export const memberClients = {
  kcat: kcatCommand,
  librdkafka: (args) => [paths.python, [join(clientsDirectory, "member.py"), ...args]],
  Samsa: (args) => [process.execPath, [join(import.meta.dirname, "samsa-member.ts"), ...args]],
  Java: (args) => javaClient("Member", args),
  "franz-go": (args) => [paths.franz, ["member", ...args]],
  kafkajs: (args) => [process.execPath, [join(import.meta.dirname, "npm-member.ts"), "kafkajs", ...args]],
  "@platformatic/kafka": (args) => [
    process.execPath,
    [join(import.meta.dirname, "npm-member.ts"), "platformatic", ...args],
  ],
} satisfies Record<string, (args: readonly string[]) => Command>;
export type MemberClient = keyof typeof memberClients;

/** The line with which kcat reports an assignment: `% Group g rebalanced (memberid m): assigned: t [0], t [1]`. */
const kcatAssignment = /^% Group .* rebalanced .*: (assigned|revoked): (.*)$/;

function ownedBy(line: string): number[] | undefined {
  if (/^owns\b/.test(line)) return line.split(" ").slice(1).filter(Boolean).map(Number);
  const [, change, partitions = ""] = kcatAssignment.exec(line) ?? [];
  if (change === undefined) return undefined;
  return change === "revoked" ? [] : [...partitions.matchAll(/\[(\d+)\]/g)].map(([, partition]) => Number(partition));
}

export interface ConsumedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
}

export class Member {
  readonly #daemon: Daemon;
  /** All assignments of the member; the last one is current. */
  readonly assignments: number[][] = [[]];
  readonly taken: ConsumedRecord[] = [];
  #isEnding = false;

  constructor(daemon: Daemon, onOutput: () => void) {
    this.#daemon = daemon;
    const { stdout, stderr } = daemon.process;
    assert(stdout !== null && stderr !== null);
    for (const input of [stdout, stderr]) {
      createInterface({ input }).on("line", (line) => {
        this.#read(line);
        onOutput();
      });
    }
    daemon.process.on("close", onOutput);
  }

  get owned(): readonly number[] {
    return this.assignments.at(-1) ?? [];
  }

  get isRunning(): boolean {
    return this.#daemon.process.exitCode === null && this.#daemon.process.signalCode === null;
  }

  /** Whether the member ended without being stopped. */
  get hasGivenUp(): boolean {
    return !this.isRunning && !this.#isEnding;
  }

  /** Stops the member cleanly, so that it leaves the group. */
  async leave(): Promise<void> {
    this.#isEnding = true;
    await this.#daemon.end("SIGTERM", 20_000);
  }

  async kill(): Promise<void> {
    this.#isEnding = true;
    await this.#daemon.end("SIGKILL");
  }

  /** The member's last output without its records, to explain a failure. */
  toString(): string {
    return this.#daemon
      .output()
      .replaceAll(/^took .*\n/gm, "")
      .slice(-3000);
  }

  #read(line: string): void {
    const owned = ownedBy(line);
    if (owned !== undefined) this.assignments.push(owned);
    const [, partition, offset, value = ""] = /^took (\d+) (\d+) (.*)$/.exec(line) ?? [];
    if (partition !== undefined) this.taken.push({ partition: Number(partition), offset: Number(offset), value });
  }
}

/** The members of one group that reads one topic, and the records that they consumed. */
export class MemberGroup {
  readonly name: string;
  readonly #bootstrap: string;
  readonly #topic: string;
  readonly #members: Member[] = [];
  readonly #events = new EventEmitter();

  constructor(bootstrap: string, topic: string, name = `group-of-${topic}`) {
    this.name = name;
    this.#bootstrap = bootstrap;
    this.#topic = topic;
    this.#events.setMaxListeners(100);
  }

  start(client: MemberClient, balance: AssignmentStrategy, instance = ""): Member {
    const session = String(instance === "" ? sessionMs : staticSessionMs);
    const given = [this.#bootstrap, this.name, this.#topic, balance, session, instance];
    const [command, args] = memberClients[client](given);
    const member = new Member(startDaemon(command, args), () => void this.#events.emit("output"));
    this.#members.push(member);
    return member;
  }

  /** Calls the listener after each line of output from a member. */
  onOutput(listener: () => void): void {
    this.#events.on("output", listener);
  }

  /** Whether any member consumed the record. */
  hasTaken(partition: number, offset: number): boolean {
    return this.#members.some((member) =>
      member.taken.some((record) => record.partition === partition && record.offset === offset),
    );
  }

  /** Checks the condition after each line of output until it holds. */
  async until(what: string, holds: () => boolean, timeoutMs = 90_000): Promise<void> {
    const signal = AbortSignal.timeout(timeoutMs);
    while (!holds()) {
      if (this.#members.some((member) => member.hasGivenUp)) throw new Error(`${what}: a member has ended\n${this}`);
      await once(this.#events, "output", { signal }).catch(() => {
        throw new Error(`${what}: not within ${timeoutMs} ms\n${this}`);
      });
    }
  }

  toString(): string {
    const owned = this.#members.map((member) => `${member.isRunning ? "runs" : "ended"}, owns ${member.owned}`);
    return `${owned.join("\n")}\n${this.#members.join("\n──\n")}`;
  }

  async end(): Promise<void> {
    for (const member of this.#members) await member.kill();
  }
}
