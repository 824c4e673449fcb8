/** The events of one producer, consumer or admin client. A listener that throws never affects its source. */
import { messageOf } from "@samsa/env";
import type { Logger, Untyped } from "../api/basics.ts";
import type { ConnectionEvents } from "../api/events.ts";
import { checkArgument } from "./arguments.ts";

type Listener = (event: Untyped) => unknown;
type EventKey<Events> = keyof Events & string;

export const connectionEventKeys = [
  "CONNECT",
  "DISCONNECT",
  "REQUEST",
  "REQUEST_TIMEOUT",
  "REQUEST_QUEUE_SIZE",
] as const;

let nextId = 0;

export class InstrumentationEmitter<Events extends ConnectionEvents = ConnectionEvents> {
  /** The names of the events by their keys, such as `consumer.group_join` for `GROUP_JOIN`. */
  readonly names: Readonly<Record<string, string>>;
  readonly #logger: Logger;
  /** The lists are replaced and never changed, so a listener may remove itself. */
  readonly #listeners = new Map<string | undefined, readonly { readonly listener: Listener }[]>();

  constructor(owner: string, keys: readonly EventKey<Events>[], logger: Logger) {
    const nameOf = (key: string) => `${owner}.${key.startsWith("REQUEST") ? "network." : ""}${key.toLowerCase()}`;
    this.names = Object.fromEntries(keys.map((key) => [key, nameOf(key)]));
    this.#logger = logger;
  }

  readonly on = (name: string, listener: Listener): (() => void) => {
    const names = Object.values(this.names);
    checkArgument(names.includes(name), `there is no event ${name}; expected one of ${names.join(", ")}`);
    const entry = { listener };
    const current = () => this.#listeners.get(name) ?? [];
    this.#listeners.set(name, [...current(), entry]);
    return () =>
      void this.#listeners.set(
        name,
        current().filter((each) => each !== entry),
      );
  };

  /** `payloadOf` is called only if the event has listeners. */
  emit<Key extends EventKey<Events>>(
    key: Key,
    payloadOf?: () => Events[Key] extends { payload: infer Payload } ? Payload : never,
  ): void {
    const type = this.names[key];
    const listeners = this.#listeners.get(type);
    if (listeners === undefined || listeners.length === 0) return;
    const event = { id: nextId++, type, timestamp: Date.now(), payload: payloadOf?.() };
    for (const { listener } of listeners) {
      (async () => listener(event))().catch((error: unknown) =>
        this.#logger.error(`An event listener has thrown: ${messageOf(error)}`, {
          eventName: type,
          stack: (error as Error)?.stack,
        }),
      );
    }
  }
}
