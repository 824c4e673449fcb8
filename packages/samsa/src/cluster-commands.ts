/** All commands that talk to a cluster: those of the package `commands`, and those that need code of this package. */
import { type ClusterCommand, clusterCommands } from "@samsa/commands";

export const allClusterCommands: Readonly<Record<string, ClusterCommand>> = {
  ...clusterCommands,
  console: {
    description: "serve a web console for the cluster",
    example: "samsa console --read-only",
    load: () => import("@samsa/servers/console-command"),
  },
  connect: {
    description: "manage connectors, which copy data into and out of Kafka",
    load: () => import("./commands/connect.ts"),
  },
  deploy: {
    description: "make a cluster run the tables, views and sinks of your project's samsa.sql",
    load: () => import("./commands/deploy.ts"),
  },
  gateway: {
    description: "run a gateway that connects clients in web pages to the cluster",
    example: "samsa gateway --max-connections 100",
    load: () => import("@samsa/servers/gateway-command"),
  },
  "remote-storage": {
    description: "show what is in remote storage, the upload lag, and the journal of a diskless node",
    load: () => import("./commands/remote-storage.ts"),
  },
  registry: {
    description: "run a Confluent-compatible schema registry",
    example: "samsa registry --port 8081",
    load: () => import("@samsa/servers/registry-command"),
  },
  psql: {
    description: "create and query tables and views in PostgreSQL's SQL, at a prompt",
    load: () => import("@samsa/commands/psql"),
  },
  sql: {
    description: "query streams and tables with SQL, at a prompt like ksqlDB's",
    load: () => import("./commands/sql.ts"),
  },
  tables: {
    description: "show the topics that are tables, for DuckDB, pandas and Spark",
    load: () => import("@samsa/commands/tables"),
  },
  quorum: {
    description: "show the controller quorum: leader, voters and replication progress",
    load: () => import("./commands/quorum.ts"),
  },
};
