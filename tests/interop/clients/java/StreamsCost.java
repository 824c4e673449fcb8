import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/**
 * What a record costs a Kafka Streams application: StreamsCost count-json BOOTSTRAP FROM TO RECORDS DIRECTORY. The first quarter warms it up. Prints the CPU time
 * of the process for the rest as {"cpuSeconds": …}.
 */
public class StreamsCost {
    private static final int WARM_SHARE = 4;

    public static void main(String[] arguments) throws Exception {
        String from = arguments[2];
        String to = arguments[3];
        long records = Long.parseLong(arguments[4]);
        Properties settings = new Properties();
        settings.put("application.id", "java-" + to);
        settings.put("bootstrap.servers", arguments[1]);
        settings.put("state.dir", arguments[5]);
        settings.put("auto.offset.reset", "earliest");
        // Every update is written, as in the other one.
        settings.put("statestore.cache.max.bytes", "0");
        settings.put("commit.interval.ms", "100");
        AtomicLong seen = new AtomicLong();
        long[] cpu = new long[2];
        CountDownLatch done = new CountDownLatch(1);
        StreamsBuilder builder = new StreamsBuilder();
        // The number of updates is that of the records. They are seen after the count, which reads its own topic.
        countOrders(builder, from).peek((key, value) -> {
            long now = seen.incrementAndGet();
            if (now == records / WARM_SHARE) cpu[0] = cpuNanos();
            if (now != records) return;
            cpu[1] = cpuNanos();
            done.countDown();
        }).to(to, Produced.with(Serdes.String(), json(Total.class)));
        try (KafkaStreams application = new KafkaStreams(builder.build(), settings)) {
            application.start();
            done.await();
            System.out.println("{\"cpuSeconds\": " + (cpu[1] - cpu[0]) / 1e9 + "}");
        }
    }

    /** What COUNT(*) … GROUP BY city is, written by hand. */
    private static KStream<String, Total> countOrders(StreamsBuilder builder, String from) {
        return builder.stream(from, Consumed.with(Serdes.String(), json(Order.class)))
            .groupBy((key, order) -> order.CITY, Grouped.with(Serdes.String(), json(Order.class)))
            .count(Materialized.as("counts"))
            .toStream()
            .mapValues(count -> {
                Total total = new Total();
                total.N = count;
                return total;
            });
    }

    public static class Order {
        public String CITY;
        public long CENTS;
        public String STATUS;
        public String NOTE;
    }

    public static class Total {
        public long N;
    }

    private static <T> Serde<T> json(Class<T> type) {
        ObjectMapper mapper = new ObjectMapper();
        return Serdes.serdeFrom(
            (topic, value) -> {
                try {
                    return value == null ? null : mapper.writeValueAsBytes(value);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            },
            (topic, bytes) -> {
                try {
                    return bytes == null ? null : mapper.readValue(bytes, type);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
    }

    /** Leaves out the JIT compiler, which may still be busy after the warm-up. */
    private static long cpuNanos() {
        long process = ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
        return process - ManagementFactory.getCompilationMXBean().getTotalCompilationTime() * 1_000_000;
    }
}
