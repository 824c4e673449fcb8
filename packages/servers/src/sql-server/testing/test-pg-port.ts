/** A node and an engine in this process, on which tests open PostgreSQL ports. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger } from "@samsa/env";
import { openSqlService } from "@samsa/sql";
import { startNode } from "samsa";
import { PgServer, type PgServerOptions } from "../pg/server.ts";

interface TestPgPorts {
  readonly engine: PgServerOptions["engine"];
  open(options?: Partial<PgServerOptions>): Promise<{ readonly server: PgServer; readonly port: number }>;
  close(): Promise<void>;
}

export async function startPgPorts(options: { readonly queryBytesMax?: number } = {}): Promise<TestPgPorts> {
  const stack = new AsyncDisposableStack();
  const node = stack.use(await startNode());
  const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-sql-"));
  stack.defer(() => rm(stateDirectory, { recursive: true, force: true }));
  const engine = stack.use(
    await openSqlService({ ...node.clientOptions, ...options, stateDirectory, logger: silentLogger }),
  );
  return {
    engine,
    async open(options) {
      const server = new PgServer({ engine, ...options });
      stack.defer(() => server.close());
      return { server, ...(await server.listen({ host: "127.0.0.1", port: 0 })) };
    },
    close: () => stack.disposeAsync(),
  };
}
