/** Where the suite deploys to: a machine of `samsa setup` in a folder, or Apache Kafka with Samsa's worker and SQL server. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { outboxStatements } from "@samsa/client";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import type { PostgresServer } from "../connect/postgres-server.ts";
import { run, startDaemon } from "../processes.ts";
import { removeSetup, samsaCommand, setUpNode, startBroker } from "../targets.ts";

export interface Production extends AsyncDisposable {
  readonly root: string;
  /** Prepares the cluster and the database of this name. Resolves with the folder of app.env and deploy.env. */
  addApplication(name: string): Promise<string>;
}

async function startServer(stack: AsyncDisposableStack, args: readonly string[], ready: RegExp): Promise<void> {
  const daemon = startDaemon(...samsaCommand(args));
  stack.defer(async () => void (await daemon.end("SIGTERM")));
  await daemon.printed(ready, 120_000);
}

function createRoot(stack: AsyncDisposableStack): string {
  const root = mkdtempSync(join(tmpdir(), "samsa-machine-"));
  stack.defer(() => rmSync(root, { recursive: true }));
  return root;
}

export async function prepareMachine(postgres: PostgresServer): Promise<Production> {
  const stack = new AsyncDisposableStack();
  const root = createRoot(stack);
  const port = await firstPortOfCluster();
  const ports = ["sql", "connect", "console"].flatMap((name, at) => [
    "--override",
    `samsa.${name}.port=${port + 3 + at}`,
  ]);
  // The SQL server then uses HTTPS, as on a machine that others reach.
  ports.push("--override", "samsa.sql.host=0.0.0.0");
  let isRunning = false;
  return {
    root,
    async addApplication(name) {
      const options = ["--root", root, "--host", "127.0.0.1", "--port", String(port), ...ports];
      const database = postgres.url(name).replace("//postgres@", "//app@");
      await run(...samsaCommand(["setup", name, ...options, "--database", database]), { timeoutMs: 180_000 });
      const folder = join(root, "etc/samsa/applications", name);
      await using admin = { sql: postgres.connect(name), [Symbol.asyncDispose]: (): Promise<void> => admin.sql.end() };
      await admin.sql.unsafe(readFileSync(join(folder, "database.sql"), "utf8"));
      if (!isRunning)
        await startServer(
          stack,
          ["start", join(root, "etc/samsa/server.properties")],
          /(?=.*SQL server is ready)(?=.*worker is ready)/s,
        );
      isRunning = true;
      return folder;
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

export async function prepareApacheKafka(postgres: PostgresServer): Promise<Production> {
  const stack = new AsyncDisposableStack();
  const root = createRoot(stack);
  const setup = await setUpNode();
  stack.defer(() => removeSetup(setup));
  const broker = await startBroker("apache-kafka", setup);
  stack.defer(async () => void (await broker.stop()));
  const port = await firstPortOfCluster();
  const cluster = ["--bootstrap-server", setup.bootstrap];
  const [sql, worker] = [port, port + 1].map((each) => `http://127.0.0.1:${each}`);
  await startServer(stack, ["connect", "worker", ...cluster, "--port", String(port + 1)], /worker is ready/);
  const ofSql = ["--port", String(port), "--connect", `${worker}`, "--state-directory", join(root, "sql")];
  await startServer(stack, ["sql", "server", ...cluster, ...ofSql], /SQL server is ready/);
  const url = `samsa://${setup.bootstrap}?sql=${sql}&tls=false`;
  return {
    root,
    async addApplication(name) {
      const migration = postgres.connect(name, "app");
      await migration.unsafe(outboxStatements.join("")).finally(() => migration.end());
      const folder = mkdtempSync(join(root, name));
      writeFileSync(join(folder, "app.env"), `SAMSA_APP_URL="${url}"\n`);
      writeFileSync(
        join(folder, "deploy.env"),
        `SAMSA_DEPLOY_URL="${url}"\nSAMSA_DATABASE_URL=${postgres.url(name)}\n`,
      );
      return folder;
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}
