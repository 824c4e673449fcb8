/**
 * Ports for programs that are started later, or killed and started again.
 *
 * A port that the system has chosen could go to another suite while nobody listens on it. So the ports are below the
 * system's range, in blocks, and a process owns a block as long as it listens on its first port.
 */
import { createServer, type Server } from "node:net";

const blocks = { firstPort: 20_000, ports: 50, count: 240 };
const unused: number[] = [];

/** Never returns a port twice. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = unused.shift();
    if (port === undefined) await takeBlock();
    else if (await isFree(port)) ports.push(port);
  }
  return ports;
}

async function takeBlock(): Promise<void> {
  const start = Math.floor(Math.random() * blocks.count);
  for (let tried = 0; tried < blocks.count; tried++) {
    const first = blocks.firstPort + ((start + tried) % blocks.count) * blocks.ports;
    const owner = await listenOn(first);
    if (owner === undefined) continue;
    owner.unref();
    for (let port = first + 1; port < first + blocks.ports; port++) unused.push(port);
    return;
  }
  throw new Error("all blocks of ports are taken");
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  await server?.[Symbol.asyncDispose]();
  return server !== undefined;
}

function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}
