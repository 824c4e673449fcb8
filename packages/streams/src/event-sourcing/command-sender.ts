/**
 * Sends commands and receives their responses. It needs a client, but not the application: any service can send.
 *
 * Responses arrive through a topic. Each sender reads one of its partitions, and sends a key with each command that leads
 * the response there.
 */

import { type Consumer, type Kafka, KafkaError, type Producer, type ValueType } from "@samsa/client";
import {
  checkCall,
  Deadline,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
  murmur2PartitionForKey,
} from "@samsa/client/internals";
import { functions } from "../generated/calls.ts";
import { type CommandResponse, decodeCommandResponse } from "./command-response.ts";
import { commandIdHeader, type DeciderTypes, replyToHeader } from "./decide-commands.ts";
import { deciderTopicNames } from "./topics.ts";

/** What is needed to send commands. A program that does not run the application must provide it itself. */
export interface CommandTarget<Id, Command, Event> {
  readonly name: string;
  readonly types: Pick<DeciderTypes<Id, Command, Event, never>, "id" | "command" | "event">;
}

/** The decider has refused the command. Nothing has changed. */
export class CommandRefused extends Error {
  override readonly name = "CommandRefused";
}

export interface SendOptions {
  /**
   * Your own id for the command. If you send a command again after a failure, with the same id, it is executed only
   * once.
   */
  readonly commandId?: string;
  /** How long to wait for the response; 30 seconds by default. After a timeout the command may still be executed. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

const timeoutMsByDefault = 30_000;
const idBytes = 16;

const responseType: ValueType<CommandResponse> = {
  encode() {
    throw new Error("a CommandSender cannot encode responses");
  },
  decode: decodeCommandResponse,
};

export class CommandSender<Id, Command, Event> {
  readonly #kafka: Kafka;
  readonly #target: CommandTarget<Id, Command, Event>;
  readonly #producer: Producer<Id, Command>;
  /** The callers that wait for a response, by the id of their command. */
  readonly #waiting = new Map<string, PromiseWithResolvers<CommandResponse>>();
  /** Resolves with the key that leads responses to this sender. */
  #listening: Promise<string> | undefined;

  constructor(kafka: Kafka, target: CommandTarget<Id, Command, Event>) {
    checkCall(functions["new CommandSender"], [kafka, target]);
    this.#kafka = kafka;
    this.#target = target;
    this.#producer = kafka.producer({ key: target.types.id, value: target.types.command });
  }

  /**
   * Returns the events that result from the command. Rejects with CommandRefused if the decider refuses it, and with
   * KafkaError if there is no response.
   */
  async send(id: Id, command: Command, options: SendOptions = {}): Promise<readonly Event[]> {
    const { timeoutMs = timeoutMsByDefault, signal, commandId = this.#newId() } = options;
    if (this.#waiting.has(commandId))
      throw new KafkaError(
        "BAD_OPTION",
        `the command ${commandId} is already in progress: await it, or use another commandId`,
      );
    const deadline = new Deadline(this.#kafka.cluster.world.clock, timeoutMs, signal);
    deadline.check();
    const response = Promise.withResolvers<CommandResponse>();
    this.#waiting.set(commandId, response);
    try {
      const responding = Promise.all([response.promise, this.#sent(id, command, commandId)]);
      const [reply] = await deadline.within(
        responding,
        `${this.#target.name} did not respond to the command ${commandId}`,
      );
      if ("refusal" in reply) throw new CommandRefused(reply.refusal);
      return reply.events.map((event) => this.#target.types.event.decode(event));
    } finally {
      this.#waiting.delete(commandId);
    }
  }

  async #sent(id: Id, command: Command, commandId: string): Promise<void> {
    this.#listening ??= this.#listen();
    const headers = { [commandIdHeader]: commandId, [replyToHeader]: await this.#listening };
    await this.#producer.send(deciderTopicNames(this.#target.name).commands, { key: id, value: command, headers });
  }

  async #listen(): Promise<string> {
    try {
      const { cluster } = this.#kafka;
      const deadline = new Deadline(cluster.world.clock, timeoutMsByDefault);
      const topic = deciderTopicNames(this.#target.name).responses;
      const found = (await cluster.allTopics(deadline)).topics.get(topic);
      if (found === undefined)
        throw new KafkaError(
          "UNKNOWN_TOPIC_OR_PARTITION",
          `no application processes the commands, because the topic ${topic} does not exist`,
        );
      const key = this.#newId();
      const partition = murmur2PartitionForKey(Buffer.from(key), found.partitions.length);
      const how = { isReadCommitted: true, deadline };
      const partitions = await listOffsetsForTimestamp(
        cluster,
        [{ topic, partition }],
        listOffsetsTimestamps.latest,
        how,
      );
      void this.#receiveResponses(this.#kafka.consumer({ partitions, value: responseType, onBadRecord: "skip" }));
      return key;
    } catch (error) {
      this.#listening = undefined;
      throw error;
    }
  }

  /** Receives responses until the client is closed. */
  async #receiveResponses(responses: Consumer<Buffer | null, CommandResponse>): Promise<void> {
    let failure: unknown = new KafkaError("CLOSED", "the client is closed");
    try {
      for await (const { headers, value } of responses)
        this.#waiting.get(String(headers[commandIdHeader]))?.resolve(value);
    } catch (error) {
      failure = error;
    }
    this.#listening = undefined;
    for (const { reject } of this.#waiting.values()) reject(failure);
    // The consumer has no group, so nothing is lost if closing it fails.
    await responses.close().catch(() => {});
  }

  #newId(): string {
    return this.#kafka.cluster.world.random.bytes(idBytes).toString("hex");
  }
}
