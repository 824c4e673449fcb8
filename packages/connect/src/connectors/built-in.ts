/** The connectors that come with Samsa. Each is loaded when it is first used. */
import type { ConnectorPlugin } from "../configuration/plugins.ts";

const javaFiles = "org.apache.kafka.connect.file.";
const javaMirror = "org.apache.kafka.connect.mirror.";

/** `version`: that of Samsa. */
export function builtInConnectors(version: string): readonly ConnectorPlugin[] {
  const plugins: readonly ConnectorPlugin[] = [
    {
      name: "postgresql",
      type: "source",
      version,
      replaces: ["io.debezium.connector.postgresql.PostgresConnector"],
      load: async () => (await import("./postgresql/postgresql-source.ts")).postgresqlSource(version),
    },
    {
      name: "mariadb",
      type: "source",
      version,
      replaces: ["io.debezium.connector.mariadb.MariaDbConnector"],
      load: async () => (await import("./mysql/mysql-source.ts")).createBinlogSource("mariadb", version),
    },
    {
      name: "mysql",
      type: "source",
      version,
      replaces: ["io.debezium.connector.mysql.MySqlConnector"],
      load: async () => (await import("./mysql/mysql-source.ts")).createBinlogSource("mysql", version),
    },
    {
      name: "mongodb",
      type: "source",
      version,
      replaces: ["io.debezium.connector.mongodb.MongoDbConnector"],
      load: async () => (await import("./mongodb/source/mongodb-source.ts")).mongodbSource(version),
    },
    {
      name: "mongodb-sink",
      type: "sink",
      version,
      replaces: [],
      load: async () => (await import("./mongodb/sink/mongodb-sink.ts")).mongodbSink,
    },
    {
      name: "postgresql-sink",
      type: "sink",
      version,
      replaces: ["io.confluent.connect.jdbc.JdbcSinkConnector", "io.debezium.connector.jdbc.JdbcSinkConnector"],
      load: async () => (await import("./postgresql-sink/postgresql-sink.ts")).postgresqlSink,
    },
    {
      name: "redis",
      type: "sink",
      version,
      replaces: [],
      load: async () => (await import("./redis/redis-sink.ts")).redisSink,
    },
    {
      name: "opensearch",
      type: "sink",
      version,
      replaces: ["io.confluent.connect.elasticsearch.ElasticsearchSinkConnector"],
      load: async () => (await import("./opensearch/opensearch-sink.ts")).opensearchSink,
    },
    {
      name: "s3",
      type: "sink",
      version,
      replaces: ["io.confluent.connect.s3.S3SinkConnector"],
      load: async () => (await import("./s3/s3-sink.ts")).s3Sink,
    },
    {
      name: "http",
      type: "sink",
      version,
      replaces: [],
      load: async () => (await import("./http/http-sink.ts")).httpSink,
    },
    {
      name: "webhook",
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./http/webhook-source.ts")).webhookSource,
    },
    {
      name: "file-source",
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./files/file-source.ts")).fileSource,
    },
    {
      name: "file-sink",
      type: "sink",
      version,
      replaces: [],
      load: async () => (await import("./files/file-sink.ts")).fileSink,
    },
    {
      name: "mirror",
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./mirror/mirror-connectors.ts")).mirrorConnector,
    },
    {
      name: `${javaMirror}MirrorSourceConnector`,
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./mirror/mirror-connectors.ts")).mirrorSourceConnector,
    },
    {
      name: `${javaMirror}MirrorCheckpointConnector`,
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./mirror/mirror-connectors.ts")).mirrorCheckpointConnector,
    },
    {
      name: `${javaMirror}MirrorHeartbeatConnector`,
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./mirror/mirror-connectors.ts")).mirrorHeartbeatConnector,
    },
    {
      name: `${javaFiles}FileStreamSourceConnector`,
      type: "source",
      version,
      replaces: [],
      load: async () => (await import("./files/file-source.ts")).fileStreamSource,
    },
    {
      name: `${javaFiles}FileStreamSinkConnector`,
      type: "sink",
      version,
      replaces: [],
      load: async () => (await import("./files/file-sink.ts")).fileStreamSink,
    },
  ];
  return plugins.map((plugin) => ({ ...plugin, isBuiltIn: true }));
}
