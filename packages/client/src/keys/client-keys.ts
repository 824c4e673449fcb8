/** Everything that a client has for keys: an object for each topic, and the open responses. Web pages load it late. */
import type { CallOptions } from "../cluster/deadline.ts";
import type { RecordEncoding } from "../values/type-headers.ts";
import { EventStreams } from "./event-streams.ts";
import { type KeysContext, TopicKeys } from "./topic-keys.ts";
import { TypedKeys } from "./typed-keys.ts";

export class ClientKeys {
  readonly eventStreams: EventStreams;
  readonly #context: KeysContext;
  readonly #topics = new Map<string, TopicKeys>();

  constructor(context: KeysContext) {
    this.#context = context;
    this.eventStreams = new EventStreams(context.kafka.cluster.world, context.logger);
  }

  topic(name: string): TopicKeys {
    const keys = this.#topics.get(name) ?? new TopicKeys(this.#context, name);
    this.#topics.set(name, keys);
    return keys;
  }

  typed<Key, Value>(name: string, types: RecordEncoding<unknown, unknown>): TypedKeys<Key, Value> {
    return new TypedKeys(this.topic(name), this.eventStreams, types);
  }

  async close(options: CallOptions = {}): Promise<void> {
    // The responses end first, so that their pages reconnect and do not take the end of a follower for the last event.
    this.eventStreams.close();
    await Promise.all(Array.from(this.#topics.values(), (keys) => keys.close(options)));
  }
}
