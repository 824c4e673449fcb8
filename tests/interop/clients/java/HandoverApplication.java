import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.WindowStore;

/** An instance of the application that src/streams/handover-instance.ts is an instance of too: orders with the towns of their customers, totals, and carts with prices. */
public class HandoverApplication {
    private static Properties settings(String[] arguments) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("application.id", arguments[1]);
        settings.put("group.protocol", arguments[2]);
        settings.put("state.dir", arguments[3]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        // Each total is written, not the last one before a commit.
        settings.put("statestore.cache.max.bytes", "0");
        settings.put("commit.interval.ms", "200");
        settings.put("main.consumer.auto.offset.reset", "earliest");
        // A closed instance stays a member until its session ends; streams groups have their own setting.
        if (arguments[2].equals("classic")) settings.put("main.consumer.session.timeout.ms", "20000");
        return settings;
    }

    /** All of its topics have its name before theirs. */
    private static Topology topology(String name) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(name + "-orders");
        orders.join(builder.<String, String>table(name + "-towns"), (item, town) -> item + " to " + town).to(name + "-placed");
        orders.groupBy((customer, item) -> item, Grouped.as("by-item"))
            .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("items"))
            .toStream()
            .mapValues(String::valueOf)
            .to(name + "-item-totals");
        orders.groupByKey()
            .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(10), Duration.ofHours(1)))
            .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("windows"))
            .toStream((window, count) -> window.key() + " from " + window.window().start())
            .mapValues(String::valueOf)
            .to(name + "-window-totals");
        builder.<String, String>table(name + "-carts")
            .join(builder.<String, String>table(name + "-prices"), (String item) -> item, (item, price) -> item + " for " + price)
            .toStream()
            .to(name + "-priced");
        return builder.build();
    }

    public static void main(String[] arguments) {
        KafkaStreams streams = new KafkaStreams(topology(arguments[1]), settings(arguments));
        streams.setStateListener((state, before) -> {
            System.out.println("state " + state);
            // Whoever waits for its output sees that none will come.
            if (state == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
        });
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
