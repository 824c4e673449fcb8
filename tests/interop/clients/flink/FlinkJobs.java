import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.TableException;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/**
 * A Flink cluster in one process, which runs one SQL job at a time. Each line of the input is a request in JSON, and
 * gets the line "response ID JSON". A failure ends the process.
 */
public class FlinkJobs {
  public record Job(
      Map<String, String> settings, List<String> sources, String select, List<String> key, Map<String, String> sink) {}

  public record Request(int id, String action, Job job, long records) {}

  private static final int POLL_MS = 20;
  private static MiniCluster cluster;
  private static JobID running;

  public static void main(String[] arguments) {
    try {
      startCluster();
      var json = new ObjectMapper();
      var lines = new BufferedReader(new InputStreamReader(System.in));
      for (var line = lines.readLine(); line != null; line = lines.readLine()) {
        var request = json.readValue(line, Request.class);
        System.out.println("response " + request.id() + " " + json.writeValueAsString(respond(request)));
      }
      System.exit(0);
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  private static void startCluster() throws Exception {
    var settings = new Configuration();
    for (var name : List.of("rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host", "taskmanager.host"))
      settings.setString(name, "127.0.0.1");
    settings.setString("metrics.reporter.progress.factory.class", "SourceProgress");
    cluster = new MiniCluster(new MiniClusterConfiguration.Builder().setConfiguration(settings).withRandomPorts().build());
    cluster.start();
  }

  private static Object respond(Request request) throws Exception {
    return switch (request.action()) {
      case "submit" -> submit(request.job());
      case "checkpoint" -> checkpointAfter(request.records());
      case "finish" -> finish();
      case "checkpointBytes" -> cluster.getArchivedExecutionGraph(running).get()
          .getCheckpointStatsSnapshot().getSummaryStats().getCheckpointedSize().getSum();
      default -> throw new IllegalArgumentException(request.action());
    };
  }

  /** Returns the planner's reason if it does not support the query, and otherwise null. */
  private static String submit(Job job) throws Exception {
    SourceProgress.reset();
    try {
      running = cluster.submitJob(plan(job)).get().getJobID();
      return null;
    } catch (TableException refusal) {
      return refusal.getMessage();
    }
  }

  private static JobGraph plan(Job job) {
    var settings = Configuration.fromMap(job.settings());
    var streams = StreamExecutionEnvironment.getExecutionEnvironment(settings);
    var tables = StreamTableEnvironment.create(streams, EnvironmentSettings.newInstance().withConfiguration(settings).build());
    job.sources().forEach(tables::executeSql);
    var result = tables.sqlQuery(job.select());
    var schema = Schema.newBuilder();
    for (var column : result.getResolvedSchema().getColumns()) {
      var type = column.getDataType().getLogicalType().copy(!job.key().contains(column.getName()));
      schema.column(column.getName(), type.asSerializableString());
    }
    if (!job.key().isEmpty()) schema.primaryKey(job.key());
    var sink = TableDescriptor.forConnector(job.key().isEmpty() ? "kafka" : "upsert-kafka").schema(schema.build());
    job.sink().forEach(sink::option);
    tables.createStatementSet().addInsert(sink.build(), result).attachAsDataStream();
    return streams.getStreamGraph().getJobGraph();
  }

  /** The checkpoint's barrier follows the records through all operators. */
  private static Object checkpointAfter(long records) throws Exception {
    for (; !cluster.getJobStatus(running).get().isTerminalState(); Thread.sleep(POLL_MS)) {
      try {
        if (SourceProgress.records() >= records) return cluster.triggerCheckpoint(running).get();
      } catch (ExecutionException declined) {
        // Flink declines checkpoints while a task is starting or ending.
        System.err.println(declined.getMessage());
      }
    }
    finish();
    throw new IllegalStateException("the job ended before its checkpoint");
  }

  /** Waits for the end of the job, and throws its failure. */
  private static Object finish() throws Exception {
    cluster.requestJobResult(running).get().toJobExecutionResult(FlinkJobs.class.getClassLoader());
    return null;
  }
}
