/** Well-known Java connectors whose configurations do not run here, and what to use instead. */

const replacements: readonly (readonly [RegExp, string])[] = [
  [/JdbcSource/, "postgresql, mysql or mariadb, which read the database's log"],
  [/Mongo(?:Db)?(?:Atlas)?Sink/, "mongodb-sink"],
  [/Mongo(?:Db)?(?:Atlas)?Source/, "mongodb"],
  [/Opensearch.*Sink|Elastic.*Sink/i, "opensearch"],
  [/Redis.*Sink/, "redis"],
  [/(?:Http|Rest)Sink/, "http"],
  [/ReplicatorSource/, "mirror"],
  [/SpoolDir|FilePulse/, "file-source"],
  [/S3Sink/, "s3"],
  [/IcebergSink/, "tables: samsa topics create NAME --table"],
];

const withoutReplacement =
  /^io\.debezium\.connector\.(?:oracle|sqlserver|db2|informix|vitess|cassandra|spanner)\.|Datagen|Voluble|Snowflake|BigQuery|Gcs|Azure|Neo4j|InfluxDB|Mqtt|RabbitMQ|ActiveMQ|IbmMq|Jms|Solace|Splunk|Hdfs|Salesforce|Kinesis|(?:Http|Rest|S3)Source/i;

/** Returns a sentence with a space before it, or undefined if the class is unknown. */
export function formatReplacementHint(javaClass: string): string | undefined {
  const [, replacement] = replacements.find(([pattern]) => pattern.test(javaClass)) ?? [];
  if (replacement !== undefined) return ` Its replacement has other settings: ${replacement}.`;
  return withoutReplacement.test(javaClass) ? " Samsa has no replacement for it." : undefined;
}
