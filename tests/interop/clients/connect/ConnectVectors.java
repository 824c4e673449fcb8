// Runs cases through Kafka Connect's transforms and converters: one line of JSON in, one line of JSON out.
// Keys, values and headers are JsonConverter's {schema, payload}. See tests/interop/src/connect/vectors.
import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.*;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.connect.data.*;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.*;
import org.apache.kafka.connect.transforms.Transformation;

public class ConnectVectors {
  static final ObjectMapper json = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
      .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);
  static final JsonConverter envelopes = new JsonConverter();

  static class Refused extends Exception {}

  public static void main(String[] arguments) throws IOException {
    Locale.setDefault(Locale.US);
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    envelopes.configure(Map.of("replace.null.with.default", "false"), false);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    for (String line; (line = input.readLine()) != null; ) output.println(resultOf(json.readTree(line)));
    output.flush();
  }

  static JsonNode resultOf(JsonNode given) {
    try {
      return given.has("transform") ? transformed(given) : converted(given);
    } catch (Refused refused) {
      return TextNode.valueOf("refused");
    } catch (Exception error) {
      return TextNode.valueOf("error");
    }
  }

  static Map<String, Object> settingsOf(JsonNode given) {
    var settings = new HashMap<String, Object>();
    given.path("settings").properties().forEach(each -> settings.put(each.getKey(), each.getValue().asText()));
    return settings;
  }

  /** The result has only the parts of the record that have changed. */
  @SuppressWarnings("unchecked")
  static JsonNode transformed(JsonNode given) throws Exception {
    var type = Class.forName("org.apache.kafka.connect.transforms." + given.get("transform").asText());
    var transform = (Transformation<SinkRecord>) type.getConstructor().newInstance();
    try {
      transform.configure(settingsOf(given));
    } catch (RuntimeException error) {
      throw new Refused();
    }
    var key = read(given.get("key"));
    var value = read(given.get("value"));
    var record = new SinkRecord(given.path("topic").asText("orders"), 2, key.schema(), key.value(), value.schema(),
        value.value(), 5, given.path("timestamp").asLong(1709630130123L), null);
    record.headers().addString("trace", "a");
    var before = partsOf(record);
    var changed = transform.apply(record);
    if (changed == null) return TextNode.valueOf("dropped");
    var result = json.createObjectNode();
    partsOf(changed).forEach((name, text) -> {
      if (!text.equals(before.get(name))) result.putRawValue(name, new RawValue(text));
    });
    return result;
  }

  static Map<String, String> partsOf(SinkRecord record) {
    var headers = new StringJoiner(",", "[", "]");
    for (Header header : record.headers())
      headers.add("[" + TextNode.valueOf(header.key()) + "," + written(header.schema(), header.value()) + "]");
    return new TreeMap<>(Map.of(
        "topic", TextNode.valueOf(record.topic()).toString(),
        "key", written(record.keySchema(), record.key()),
        "value", written(record.valueSchema(), record.value()),
        "headers", headers.toString()));
  }

  /** Bytes are a string with one character for each byte. */
  static JsonNode converted(JsonNode given) throws Exception {
    var converter = (HeaderConverter) Class.forName("org.apache.kafka.connect." + given.get("converter").asText())
        .getConstructor().newInstance();
    var settings = settingsOf(given);
    settings.put("converter.type", "value");
    try {
      converter.configure(settings);
    } catch (RuntimeException error) {
      throw new Refused();
    }
    var result = json.createObjectNode();
    if (given.has("bytes")) {
      var data = converter.toConnectHeader("orders", "", given.get("bytes").asText().getBytes(StandardCharsets.ISO_8859_1));
      return result.putRawValue("value", new RawValue(written(data.schema(), data.value())));
    }
    var data = read(given.get("value"));
    var bytes = converter.fromConnectHeader("orders", "", data.schema(), data.value());
    return result.put("bytes", bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** An invalid case ends the program, so that it is not recorded as an error of the class under test. */
  static SchemaAndValue read(JsonNode envelope) {
    try {
      return envelope == null ? SchemaAndValue.NULL : envelopes.toConnectData("", json.writeValueAsBytes(envelope));
    } catch (Exception error) {
      throw new AssertionError(envelope.toString(), error);
    }
  }

  static String written(Schema schema, Object value) {
    return value == null ? "null" : new String(envelopes.fromConnectData("", schema, value), StandardCharsets.UTF_8);
  }
}
