/** Opens sockets with the program's `ssl` options, or with its `socketFactory`. */
import net from "node:net";
import tls from "node:tls";
import type { SocketFactory } from "@samsa/env";
import type { ISocketFactory, ISocketFactoryArgs, KafkaConfig } from "../api/configuration.ts";

const keepAliveMs = 60_000;

function openSocket({ host, port, ssl, onConnect }: ISocketFactoryArgs): net.Socket {
  // A server selects its certificate by the name (SNI). IP addresses are not allowed there.
  const name = net.isIP(host) === 0 ? { servername: host } : {};
  const socket = ssl ? tls.connect({ host, port, ...name, ...ssl }, onConnect) : net.connect({ host, port }, onConnect);
  return socket.setKeepAlive(true, keepAliveMs).setNoDelay(true);
}

export function adaptSocketFactory({ ssl, socketFactory }: KafkaConfig, timeoutMs: number): SocketFactory {
  const create: ISocketFactory = socketFactory ?? openSocket;
  return ({ host, port, onConnect }) => {
    let isConnected = false;
    const connected = (): void => {
      isConnected = true;
      onConnect();
    };
    const socket = create({ host, port, ssl: ssl as tls.ConnectionOptions, onConnect: connected });
    const fail = () => socket.destroy(Object.assign(new Error("the socket timed out"), { code: "ETIMEDOUT" }));
    // After a blocked event loop, timers run before the events of sockets.
    setTimeout(() => setImmediate(() => isConnected || fail()), timeoutMs).unref();
    return socket.on("timeout", fail);
  };
}
