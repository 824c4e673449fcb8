import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;

/**
 * Runs jobs with default settings: StreamsAuctions BOOTSTRAP DIRECTORY PROGRAM,OUTPUT,RECORDS... Each prints the CPU time
 * of the process from its first record until it has closed, so with all that it had cached.
 */
public class StreamsAuctions {
    public record Bid(long auction, long bidder, long price, String channel, String url, String ts, String extra) {}

    public record Auction(long id, String item, long reserve, long seller, long category, String ts, String expires, String extra) {}

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Serde<String> TEXT = Serdes.String();
    private static final long MICROS_PER_TICK = 10_000;
    private static final Duration SIZE = Duration.ofSeconds(10);

    private final StreamsBuilder builder = new StreamsBuilder();
    private final CountDownLatch done = new CountDownLatch(1);
    private final long records;
    private long seen;
    private long startMicros;

    private StreamsAuctions(long records) {
        this.records = records;
    }

    public static void main(String[] arguments) throws Exception {
        for (int number = 2; number < arguments.length; number++) {
            String[] job = arguments[number].split(",");
            String id = job[1];
            Properties settings = new Properties();
            settings.put("application.id", id);
            settings.put("bootstrap.servers", arguments[0]);
            settings.put("state.dir", arguments[1]);
            StreamsAuctions run = new StreamsAuctions(Long.parseLong(job[2]));
            run.results(job[0]).to(id, Produced.with(TEXT, TEXT));
            try (KafkaStreams application = new KafkaStreams(run.builder.build(), settings)) {
                application.start();
                run.done.await();
            }
            System.out.println("cpu-us " + (cpuMicros() - run.startMicros));
        }
    }

    private KStream<String, String> results(String program) {
        KStream<String, Bid> bids = read("bid", Bid.class);
        return switch (program) {
            case "count" -> bids.groupByKey().count().toStream().mapValues(count -> count.toString());
            case "hopping" -> bids.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(SIZE).advanceBy(Duration.ofSeconds(2)))
                .count()
                .toStream()
                .map((key, count) -> KeyValue.pair(key.key() + "@" + key.window().start(), count.toString()));
            case "join" -> bids.join(
                read("auction", Auction.class),
                (bid, auction) -> bid.price() + " " + auction.seller(),
                JoinWindows.ofTimeDifferenceWithNoGrace(SIZE),
                StreamJoined.with(TEXT, json(Bid.class), json(Auction.class)));
            default -> throw new IllegalArgumentException(program);
        };
    }

    private <T> KStream<String, T> read(String topic, Class<T> type) {
        return builder.stream(topic, Consumed.with(TEXT, json(type))).peek((key, value) -> {
            if (++seen == 1) startMicros = cpuMicros();
            if (seen == records) done.countDown();
        });
    }

    private static <T> Serde<T> json(Class<T> type) {
        return Serdes.serdeFrom(
            (topic, value) -> {
                try {
                    return MAPPER.writeValueAsBytes(value);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            },
            (topic, bytes) -> {
                try {
                    return MAPPER.readValue(bytes, type);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
    }

    /** Leaves out the JIT compiler, which is still busy after a short warm-up. */
    private static long cpuMicros() {
        long micros = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1000;
        for (File thread : new File("/proc/self/task").listFiles()) {
            try {
                String status = Files.readString(thread.toPath().resolve("stat"));
                if (!status.contains("CompilerThre")) continue;
                String[] fields = status.substring(status.lastIndexOf(')') + 2).split(" ");
                micros -= (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
            } catch (IOException ended) {
                // Only other threads end.
            }
        }
        return micros;
    }
}
