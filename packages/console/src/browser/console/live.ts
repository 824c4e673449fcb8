/** The page's WebSocket for live updates, and the hook that subscribes a view to a feed. */

import { useEffect, useState } from "react";
import type { ErrorDto } from "../../server/failure.ts";
import type { LiveFeeds } from "../../server/live/index.ts";
import { type FeedInput, type FeedState, fetchCurrentUser, RefusedError } from "./api.ts";
import { isPermissionError, overdueError, type Reading, readingOf, useIsOverdue } from "./reading.ts";
import { basePath } from "./root.ts";

interface Follower {
  readonly feed: string;
  readonly input: unknown;
  /** Whether it ends with the connection, because a second run would repeat its work. */
  readonly isOnce?: boolean;
  taken(state: unknown): void;
  failed(error: RefusedError): void;
}

export interface FeedSubscription {
  /** Ends the server's work. Its last states still arrive. */
  stop(): void;
  close(): void;
}

const reconnectMs = 1000;

const noResponse = "The console's server does not respond.";

/** Returns why the WebSocket fails: if the server accepts other requests, a proxy is blocking it. */
async function reasonForSilence(): Promise<string> {
  const user = await fetchCurrentUser().catch(() => undefined);
  if (user === undefined) return noResponse;
  if (user.signsIn && user.name === null) return "Your sign-in has ended.";
  return "The console's server responds, but a proxy does not forward WebSockets. It must forward the headers Host, Upgrade and Connection.";
}

class LiveConnection {
  readonly #followers = new Map<number, Follower>();
  #socket: WebSocket | undefined;
  #lastId = 0;

  follow(follower: Follower): FeedSubscription {
    const id = ++this.#lastId;
    this.#followers.set(id, follower);
    if (this.#socket === undefined) this.#connect();
    else this.#send({ id, feed: follower.feed, input: follower.input });
    return {
      stop: () => this.#send({ id, stop: true }),
      close: () => {
        this.#followers.delete(id);
        this.#send({ id });
      },
    };
  }

  #send(message: object): void {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(message));
  }

  #connect(): void {
    const socket = new WebSocket(`${location.protocol === "https:" ? "wss" : "ws"}://${location.host}${basePath}/live`);
    this.#socket = socket;
    let wasOpen = false;
    socket.onopen = () => {
      wasOpen = true;
      for (const [id, { feed, input }] of this.#followers) this.#send({ id, feed, input });
    };
    socket.onmessage = ({ data }) => this.#take(JSON.parse(data as string));
    socket.onclose = async () => {
      const reason = wasOpen ? noResponse : await reasonForSilence();
      for (const [id, { failed, isOnce }] of this.#followers) {
        failed(new RefusedError({ code: "NO_SERVER", message: isOnce ? reason : `${reason} Retrying …` }));
        if (isOnce) this.#followers.delete(id);
      }
      setTimeout(() => this.#reconnect(), reconnectMs);
    };
  }

  #reconnect(): void {
    // On the login page nothing is subscribed, so there is no need to reconnect.
    if (this.#followers.size > 0) this.#connect();
    else this.#socket = undefined;
  }

  #take({ id, state, error }: { id: number; state?: unknown; error?: ErrorDto }): void {
    const follower = this.#followers.get(id);
    if (follower === undefined) return;
    if (error !== undefined) {
      follower.failed(new RefusedError(error));
      return;
    }
    follower.taken(state);
    // Requests the next state only when this one has been drawn.
    requestAnimationFrame(() => this.#send({ id, taken: true }));
  }
}

const connection = new LiveConnection();

/**
 * Opens a feed for work that ends by itself or is stopped, and calls `taken` with every state. After a failure it is not
 * repeated.
 */
export function subscribeToJobFeed<Name extends keyof LiveFeeds>(
  name: Name,
  input: FeedInput<Name>,
  taken: (state: FeedState<Name>) => void,
  failed: (error: RefusedError) => void,
): FeedSubscription {
  return connection.follow({
    feed: name,
    input,
    isOnce: true,
    failed,
    taken: (state) => taken(state as FeedState<Name>),
  });
}

interface Followed<State> {
  readonly key: string | undefined;
  readonly data?: State | undefined;
  readonly readMs: number;
  readonly error: Error | null;
}

/** These send a state every second or so. The others are silent while nothing changes. */
const periodicFeeds: ReadonlySet<keyof LiveFeeds> = new Set(["topicLog", "groupProgress"]);

/**
 * Subscribes to the feed while the view is shown. With `undefined` as input there is no subscription. The feed starts
 * again after a failure, so a page notices that its brokers, its servers or its topic are back.
 */
export function useFeed<Name extends keyof LiveFeeds>(
  name: Name,
  input: FeedInput<Name> | undefined,
): Reading<FeedState<Name>> {
  const key = JSON.stringify(input);
  const none = { key, readMs: 0, error: null };
  const [last, setLast] = useState<Followed<FeedState<Name>>>(none);
  useEffect(() => {
    if (key === undefined) return;
    let retry: ReturnType<typeof setTimeout> | undefined;
    const follow = (): FeedSubscription =>
      connection.follow({
        feed: name,
        input: JSON.parse(key),
        taken: (data) => setLast({ key, data: data as FeedState<Name>, readMs: Date.now(), error: null }),
        failed(error) {
          setLast((before) => ({ ...(before.key === key ? before : { key, readMs: 0 }), error }));
          // The connection restores its feeds itself. The brokers log each refused request as a denial.
          if (error.code === "NO_SERVER" || isPermissionError(error)) return;
          subscription.close();
          retry = setTimeout(() => (subscription = follow()), reconnectMs);
        },
      });
    let subscription = follow();
    return () => {
      clearTimeout(retry);
      subscription.close();
    };
  }, [name, key]);
  const { data, readMs, error }: Followed<FeedState<Name>> = last.key === key ? last : none;
  const isOverdue = useIsOverdue(periodicFeeds.has(name) && key !== undefined ? `${key} ${readMs}` : undefined);
  return readingOf(data, readMs, error ?? (isOverdue ? overdueError : null));
}
