/** The network of a web page, which can only open WebSockets. */
import type { ConnectDestination, Connection, ConnectionOwner, Listener, Network } from "../network.ts";
import { WebSocketConnection } from "../real/web-socket.ts";
import { browserClock } from "./clock.ts";

interface EventSource<Event extends string> {
  addEventListener(type: Event, listener: () => void): void;
  removeEventListener(type: Event, listener: () => void): void;
}

/** The part of a page's global object that is used here. Workers have no document. */
interface PageGlobal extends EventSource<"online"> {
  readonly document?: EventSource<"visibilitychange"> & { readonly visibilityState: string };
}

const tickMs = 2000;
const sleepMsMin = 10_000;

export class BrowserNetwork implements Network {
  #connections = 0;

  connect(address: ConnectDestination, owner: ConnectionOwner): Connection {
    const { url } = address;
    if (url === undefined)
      throw Object.assign(
        new Error(
          "web pages cannot open TCP connections; use the URL of a gateway, such as wss://shop.example.org/kafka",
        ),
        { code: "ERR_NO_TCP" },
      );
    return new WebSocketConnection(++this.#connections, { ...address, url }, { clock: browserClock, owner });
  }

  watch(listener: () => void): () => void {
    const page = globalThis as unknown as PageGlobal;
    const check = (): void => {
      lookedMs = Date.now();
      if (page.document?.visibilityState !== "hidden") listener();
    };
    page.document?.addEventListener("visibilitychange", check);
    page.addEventListener("online", listener);
    // No event signals that a device has slept, but then the time has jumped. In hidden pages it jumps all the time.
    let lookedMs = Date.now();
    let timer: ReturnType<typeof setTimeout>;
    const tick = (): void => {
      if (Date.now() - lookedMs > sleepMsMin) check();
      lookedMs = Date.now();
      timer = setTimeout(tick, tickMs);
    };
    tick();
    return () => {
      clearTimeout(timer);
      page.document?.removeEventListener("visibilitychange", check);
      page.removeEventListener("online", listener);
    };
  }

  async listen(): Promise<Listener> {
    throw new Error("web pages cannot accept connections");
  }

  async addressOf(host: string): Promise<string> {
    return host;
  }
}
