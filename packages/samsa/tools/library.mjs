import { join } from "node:path";
import { fileURLToPath } from "node:url";

const packages = fileURLToPath(new URL("../../", import.meta.url));

/** The entry points of the library: the name in dist/, which package.json exports, and the source file. */
export const library = {
  index: join(packages, "samsa/src/index.ts"),
  client: join(packages, "client/src/index.ts"),
  streams: join(packages, "streams/src/index.ts"),
  sql: join(packages, "sql/src/serving/program/index.ts"),
  live: join(packages, "sql/src/live-client/index.ts"),
  react: join(packages, "sql/src/live-client/react.ts"),
  connect: join(packages, "connect/src/public.ts"),
  opentelemetry: join(packages, "client/src/diagnostics/opentelemetry.ts"),
  registry: join(packages, "registry/src/index.ts"),
};
