import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.metrics.Gauge;
import org.apache.flink.metrics.Metric;
import org.apache.flink.metrics.MetricConfig;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.reporter.MetricReporter;
import org.apache.flink.metrics.reporter.MetricReporterFactory;

/** Counts the records that a job's Kafka sources have emitted. An idle source commits its offsets ten seconds late. */
public class SourceProgress implements MetricReporterFactory, MetricReporter {
  private static final Map<Gauge<?>, String> partitionByOffset = new ConcurrentHashMap<>();

  /** If two sources read a partition, the slower one counts. */
  static long records() {
    var counts = new HashMap<String, Long>();
    partitionByOffset.forEach((offset, partition) -> counts.merge(partition, (Long) offset.getValue() + 1, Math::min));
    return counts.values().stream().reduce(0L, Long::sum);
  }

  static void reset() {
    partitionByOffset.clear();
  }

  public void notifyOfAddedMetric(Metric metric, String name, MetricGroup group) {
    if (!name.equals("currentOffset")) return;
    var variables = group.getAllVariables();
    partitionByOffset.put((Gauge<?>) metric, variables.get("<topic>") + "-" + variables.get("<partition>"));
  }

  /** The records of a source that has ended still count. */
  public void notifyOfRemovedMetric(Metric metric, String name, MetricGroup group) {}

  public MetricReporter createMetricReporter(Properties properties) {
    return this;
  }

  public void open(MetricConfig config) {}

  public void close() {}
}
