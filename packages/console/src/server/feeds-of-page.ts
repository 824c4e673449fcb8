/**
 * The WebSocket of a page, which all its feeds share, because browsers limit the connections to a host. A state is sent
 * when the page has acknowledged the previous one, so a slow page gets the newest state, and nothing accumulates.
 *
 * Page → server: `{ id, feed, input }` opens a feed, `{ id, taken: true }` acknowledges a state, `{ id, stop: true }`
 * ends its work, and `{ id }` closes it.
 * Server → page: `{ id, state }` or `{ id, error }`, which ends the feed.
 */
import type { Clock } from "@samsa/env";
import type { Static, TSchema } from "typebox";
import { Value } from "typebox/value";
import type { WebSocket } from "ws";
import type { ConsoleContext } from "./context.ts";
import { toErrorDto } from "./failure.ts";
import type { UntypedLiveFeed } from "./operation.ts";

/** More than any page uses. */
const feedsMax = 50;
/** A page that does not read its messages is disconnected at this limit. */
const unsentBytesMax = 64 * 1024 * 1024;
/**
 * The interval of pings. A browser that has disappeared, such as on a sleeping machine, is noticed within twice this
 * time.
 */
const signOfLifeMs = 30_000;

interface Message {
  readonly id: number;
  readonly feed?: string;
  readonly input?: unknown;
  readonly taken?: true;
  readonly stop?: true;
}

interface OpenFeed {
  taken(): void;
  /** Ends its work. Its last states are still sent. */
  stop(): void;
  close(): void;
}

export function serveFeeds(
  socket: WebSocket,
  context: ConsoleContext,
  feeds: Readonly<Record<string, UntypedLiveFeed>>,
): void {
  const open = new Map<number, OpenFeed>();
  const send = (message: object): void => {
    if (socket.bufferedAmount > unsentBytesMax) socket.terminate();
    else socket.send(JSON.stringify(message));
  };
  closeWhenSilent(socket, context.clock);
  socket.on("message", (data) => {
    const { id, feed: name, input, taken, stop } = messageOf(String(data));
    if (taken) return open.get(id)?.taken();
    if (stop) return open.get(id)?.stop();
    open.get(id)?.close();
    open.delete(id);
    if (name === undefined) return;
    const feed = Object.hasOwn(feeds, name) ? feeds[name] : undefined;
    if (feed === undefined || !Value.Check(feed.input, input) || open.size >= feedsMax) {
      send({
        id,
        error: {
          code: "INVALID_REQUEST",
          message: `The feed ${name} cannot be opened: the request is invalid or not allowed.`,
        },
      });
      return;
    }
    if (feed.access === "write" && context.isReadOnly) {
      send({ id, error: { code: "READ_ONLY", message: "This console is read-only." } });
      return;
    }
    const following = follow(feed, input as Static<TSchema>, context, (response) => send({ id, ...response }));
    open.set(id, following);
  });
  socket.on("close", () => {
    for (const each of open.values()) each.close();
  });
}

function closeWhenSilent(socket: WebSocket, clock: Clock): void {
  let isAlive = true;
  const look = (): void => {
    if (!isAlive) {
      socket.terminate();
      return;
    }
    isAlive = false;
    socket.ping();
    timer = clock.setTimer(signOfLifeMs, look, { background: true });
  };
  let timer = clock.setTimer(signOfLifeMs, look, { background: true });
  socket.on("pong", () => {
    isAlive = true;
  });
  socket.on("close", () => timer.cancel());
}

function messageOf(text: string): Message {
  try {
    const message = JSON.parse(text) as Message;
    return typeof message === "object" && message !== null ? message : { id: -1 };
  } catch {
    return { id: -1 };
  }
}

function follow(
  feed: UntypedLiveFeed,
  input: unknown,
  context: ConsoleContext,
  send: (response: object) => void,
): OpenFeed {
  const ending = new AbortController();
  let isClosed = false;
  let isTaken = true;
  let waiting: { readonly state: unknown } | undefined;
  const sendWaiting = (): void => {
    if (!isTaken || waiting === undefined || isClosed) return;
    isTaken = false;
    const { state } = waiting;
    waiting = undefined;
    send({ state });
  };
  const push = (state: unknown): void => {
    const joined = waiting !== undefined && feed.join !== undefined ? feed.join(waiting.state, state) : state;
    waiting = { state: joined };
    sendWaiting();
  };
  feed.run(context, input as never, push, ending.signal).catch((error: unknown) => {
    if (!isClosed) send({ error: toErrorDto(error) });
  });
  return {
    taken() {
      isTaken = true;
      sendWaiting();
    },
    stop: () => ending.abort(),
    close() {
      isClosed = true;
      ending.abort();
    },
  };
}
