import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.ValueJoiner;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.WindowedSerdes;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.test.TestRecord;

/**
 * Reads queries as data, one a line, each with the records of its sources, builds the graph that the SQL means by hand, and adds what Kafka Streams' own
 * test driver writes. What a query means as SQL stands in src/testing/recorded-queries.ts. All keys and values are whole numbers.
 */
public class RecordQueries {
    private static final ObjectMapper json = new ObjectMapper();
    private static final Serde<Long> longs = Serdes.Long();
    /** SQL without GRACE PERIOD means what windows without grace once did in Kafka Streams. */
    private static final long oldGraceMs = 86_400_000;

    public static void main(String[] arguments) throws Exception {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            ObjectNode recorded = (ObjectNode) json.readTree(line);
            recorded.set("output", outputOf(recorded.get("query"), recorded.get("input")));
            System.out.println(json.writeValueAsString(recorded));
        }
    }

    private static ArrayNode outputOf(JsonNode query, JsonNode input) {
        StreamsBuilder builder = new StreamsBuilder();
        Deserializer<?> keys = build(builder, query);
        Properties settings = new Properties();
        // Each update is written, not the last one before a commit. Final totals need a cache: without one 4.3.1 loses some when time jumps.
        int cacheBytes = query.path("isFinal").asBoolean() ? 10_000_000 : 0;
        settings.putAll(Map.of("application.id", "app", "default.dsl.store", "in_memory", "statestore.cache.max.bytes", cacheBytes));
        // Without it final totals wait for the driver's clock, which stands still.
        settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
        try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(settings), settings, Instant.EPOCH)) {
            TestInputTopic<Long, Long> left = driver.createInputTopic("a", new LongSerializer(), new LongSerializer());
            TestInputTopic<Long, Long> right = query.has("join") ? driver.createInputTopic("b", new LongSerializer(), new LongSerializer()) : null;
            for (JsonNode record : input) {
                Long value = record.get(2).isNull() ? null : record.get(2).asLong();
                (record.get(0).asText().equals("a") ? left : right).pipeInput(record.get(1).asLong(), value, record.get(3).asLong());
            }
            ArrayNode output = json.createArrayNode();
            for (TestRecord<?, Long> record : driver.createOutputTopic("out", keys, new LongDeserializer()).readRecordsToList()) {
                ArrayNode row = output.addArray();
                if (record.key() instanceof Windowed<?> windowed) row.add((Long) windowed.key()).add(windowed.window().start()).add(windowed.window().end());
                else row.add((Long) record.key());
                row.add(record.value()).add(record.timestamp());
            }
            return output;
        }
    }

    /** Says how the keys of the result are read. */
    private static Deserializer<?> build(StreamsBuilder builder, JsonNode query) {
        Consumed<Long, Long> consumed = Consumed.with(longs, longs);
        if (query.has("window")) return buildWindow(builder.stream("a", consumed), query);
        if (query.has("groupTable")) {
            builder.table("a", consumed, Materialized.with(longs, longs))
                    .groupBy((key, value) -> KeyValue.pair(value % 3, value), Grouped.with(longs, longs))
                    .aggregate(() -> 0L, (key, value, sum) -> sum + value, (key, value, sum) -> sum - value, Materialized.with(longs, longs))
                    .toStream().to("out", Produced.with(longs, longs));
            return longs.deserializer();
        }
        boolean isLeftStream = query.get("sources").asText().startsWith("stream");
        boolean isRightStream = query.get("sources").asText().endsWith("stream");
        KStream<Long, Long> result = isRightStream ? joinStreams(builder.stream("a", consumed), builder.stream("b", consumed), query)
                : isLeftStream ? joinTable(builder.stream("a", consumed), builder.table("b", consumed, Materialized.with(longs, longs)), query)
                : joinTables(builder.table("a", consumed, Materialized.with(longs, longs)), builder.table("b", consumed, Materialized.with(longs, longs)), query).toStream();
        result.to("out", Produced.with(longs, longs));
        return longs.deserializer();
    }

    private static Deserializer<?> buildWindow(KStream<Long, Long> stream, JsonNode query) {
        JsonNode window = query.get("window");
        boolean isFinal = query.get("isFinal").asBoolean();
        EmitStrategy emit = isFinal ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
        KGroupedStream<Long, Long> grouped = query.get("isByKey").asBoolean() ? stream.groupByKey(Grouped.with(longs, longs))
                : stream.groupBy((key, value) -> value % 3, Grouped.with(longs, longs));
        long sizeMs = window.get(window.has("gapMs") ? "gapMs" : "sizeMs").asLong();
        Duration grace = Duration.ofMillis(window.has("graceMs") ? window.get("graceMs").asLong() : isFinal ? 0 : oldGraceMs - sizeMs);
        if (window.has("gapMs")) {
            Serde<Windowed<Long>> keys = WindowedSerdes.sessionWindowedSerdeFrom(Long.class);
            grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(sizeMs), grace)).emitStrategy(emit)
                    .aggregate(() -> 0L, (key, value, sum) -> sum + value, (key, one, other) -> one + other, Materialized.with(longs, longs))
                    .toStream().to("out", Produced.with(keys, longs));
            return keys.deserializer();
        }
        Serde<Windowed<Long>> keys = WindowedSerdes.timeWindowedSerdeFrom(Long.class, sizeMs);
        grouped.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(sizeMs), grace).advanceBy(Duration.ofMillis(window.get("advanceMs").asLong())))
                .emitStrategy(emit)
                .aggregate(() -> 0L, (key, value, sum) -> sum + value, Materialized.with(longs, longs))
                .toStream().to("out", Produced.with(keys, longs));
        return keys.deserializer();
    }

    private static long both(Long left, Long right) {
        return (left == null ? -1 : left) * 1000 + (right == null ? -1 : right);
    }

    private static final ValueJoiner<Long, Long, Long> joiner = RecordQueries::both;
    private static final ValueJoiner<Long, Long, Long> swapped = (right, left) -> both(left, right);

    @SuppressWarnings("deprecation")
    private static KStream<Long, Long> joinStreams(KStream<Long, Long> left, KStream<Long, Long> right, JsonNode query) {
        String kind = query.get("join").asText();
        boolean isRight = kind.equals("RIGHT");
        Duration before = Duration.ofMillis(query.get(isRight ? "afterMs" : "beforeMs").asLong());
        Duration after = Duration.ofMillis(query.get(isRight ? "beforeMs" : "afterMs").asLong());
        JoinWindows windows = (query.has("graceMs")
                ? JoinWindows.ofTimeDifferenceAndGrace(before, Duration.ofMillis(query.get("graceMs").asLong()))
                : JoinWindows.of(before)).after(after);
        StreamJoined<Long, Long, Long> joined = StreamJoined.with(longs, longs, longs);
        return switch (kind) {
            case "INNER" -> left.join(right, joiner, windows, joined);
            case "LEFT" -> left.leftJoin(right, joiner, windows, joined);
            case "RIGHT" -> right.leftJoin(left, swapped, windows, joined);
            default -> left.outerJoin(right, joiner, windows, joined);
        };
    }

    private static KStream<Long, Long> joinTable(KStream<Long, Long> left, KTable<Long, Long> right, JsonNode query) {
        Joined<Long, Long, Long> joined = Joined.with(longs, longs, longs);
        return query.get("join").asText().equals("LEFT") ? left.leftJoin(right, joiner, joined) : left.join(right, joiner, joined);
    }

    private static KTable<Long, Long> joinTables(KTable<Long, Long> left, KTable<Long, Long> right, JsonNode query) {
        String kind = query.get("join").asText();
        Materialized<Long, Long, KeyValueStore<Bytes, byte[]>> stored = Materialized.with(longs, longs);
        if (query.get("isForeign").asBoolean())
            return kind.equals("LEFT") ? left.leftJoin(right, value -> value, joiner, stored) : left.join(right, value -> value, joiner, stored);
        return switch (kind) {
            case "INNER" -> left.join(right, joiner, stored);
            case "LEFT" -> left.leftJoin(right, joiner, stored);
            case "RIGHT" -> right.leftJoin(left, swapped, stored);
            default -> left.outerJoin(right, joiner, stored);
        };
    }
}
