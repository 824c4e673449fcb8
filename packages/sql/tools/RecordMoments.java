import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;

/**
 * Writes 10,000 moments in many patterns, for time-pattern.test.ts to compare with:
 *
 *     java packages/sql/tools/RecordMoments.java > packages/sql/src/common/values/time-patterns/testdata/moments.txt
 *
 * A line with tabs begins a section: pattern, zone, and to how many milliseconds its moments are rounded. Each line behind
 * it is the text of a moment. The next moment is always stepMs later. Where the text, read again, is another moment, the
 * difference follows behind a tab. Nothing is read where the moments are rounded to 0: they are not, and the pattern does
 * not have all of them.
 */
public class RecordMoments {
  static final long firstMs = -2_208_988_800_000L;
  static final long stepMs = 789_012_347L;
  static final int sectionLength = 200;

  static final String[][] sections = {
    {"yyyy-MM-dd HH:mm:ss.SSS", "UTC", "1"},
    {"yyyy-MM-dd'T'HH:mm:ssX", "UTC", "1000"},
    {"yyyyMMddHHmmssSSS", "Europe/London", "1"},
    {"dd MMM yyyy HH:mm", "Asia/Kolkata", "60000"},
    {"EEE, d MMMM yyyy HH:mm:ss Z", "America/New_York", "1000"},
    {"M/d/yy h:mm a", "America/Los_Angeles", "0"},
    {"yyyy-MM-dd hh:mm:ss.SSS a XXX", "Australia/Lord_Howe", "1"},
    {"uuuu-DDD'T'HH:mm:ss.SSSSSSSSSxxx", "Asia/Kathmandu", "1"},
    {"yyyy-MM-dd HH:mm:ss VV", "Europe/Berlin", "1000"},
    {"yyyy-MM-dd HH:mm z", "America/Los_Angeles", "60000"},
    {"HH:mm zzzz", "America/Chicago", "0"},
    {"HH:mm zzz", "Europe/London", "0"},
    {"HH:mm zzz", "Europe/Paris", "0"},
    {"HH:mm zzz", "UTC", "0"},
    {"EEEE EEEEE e ee c", "UTC", "0"},
    {"YYYY 'W'ww e", "America/Los_Angeles", "0"},
    {"w W YY", "UTC", "0"},
    {"G GGGGG y", "UTC", "0"},
    {"Q QQ QQQ q", "UTC", "0"},
    {"M L MMMMM LLL", "UTC", "0"},
    {"D F g", "UTC", "0"},
    {"h K k H a", "UTC", "0"},
    {"B", "UTC", "0"},
    {"BBBBB H", "UTC", "0"},
    {"A n N", "UTC", "0"},
    {"s S SS SSSSS", "UTC", "0"},
    {"X XX XXXX", "America/St_Johns", "0"},
    {"x xx xxxx", "Africa/Monrovia", "0"},
    {"O", "Asia/Kolkata", "0"},
    {"Z ZZZZZ", "Pacific/Apia", "0"},
    {"yyyy-MM-dd HH:mm:ss O", "Asia/Tehran", "1000"},
    {"y-M-d H:m:s", "America/Sao_Paulo", "1000"},
    {"yyyy[-MM[-dd['T'HH[:mm[:ss[.SSS]]]]]]", "UTC", "1"},
    {"hh 'o''clock' a, dd.MM.yyyy", "UTC", "3600000"},
    {"yyyy-MM-dd kk:mm:ss.SSS", "Africa/Cairo", "1"},
    {"yyMMdd KK:mm a", "UTC", "0"},
    {"dd.MM.uuuu A", "Asia/Tokyo", "1"},
    {"u-MM-dd N", "Pacific/Auckland", "1"},
    {"MMM d, yyyy h:mm:ss a", "Europe/Istanbul", "1000"},
    {"yyyyMMdd'T'HHmmssSSSX", "America/Caracas", "1"},
    {"HH:mm:ss.SSSSSS yyyy/MM/dd", "Europe/Dublin", "1"},
    {"d/M/yyyy H:mm", "Atlantic/Azores", "60000"},
    {"yyyy-MM-dd'T'HH:mm:ss.SSSxx", "America/Havana", "1"},
    {"EEEE dd MMMM yyyy HH.mm.ss", "Europe/Moscow", "1000"},
    {"''yyyy''MM''dd'' HH", "UTC", "3600000"},
    {"yyyy-MM-dd", "Asia/Tokyo", "0"},
    {"HH:mm:ss", "Asia/Tokyo", "0"},
    {"dd/MMM/yyyy:HH:mm:ss Z", "America/Denver", "1000"},
    {"yyyy-MM-dd HH:mm:ss,SSS", "Africa/Casablanca", "1"},
    {"yyyy.MM.dd G 'at' HH:mm:ss XXXXX", "Europe/Amsterdam", "1000"},
  };

  public static void main(String[] arguments) {
    var out = new StringBuilder();
    long ms = firstMs;
    for (var section : sections) {
      var zone = ZoneId.of(section[1]);
      long unitMs = Long.parseLong(section[2]);
      var formatter = new DateTimeFormatterBuilder().parseCaseInsensitive().appendPattern(section[0]);
      if (!section[0].contains("A") && !section[0].contains("N")) {
        formatter.parseDefaulting(ChronoField.MINUTE_OF_HOUR, 0);
      }
      var pattern = formatter.toFormatter(Locale.US);
      out.append(String.join("\t", section)).append('\n');
      for (int count = 0; count < sectionLength; count++, ms += stepMs) {
        long moment = unitMs == 0 ? ms : Math.floorDiv(ms, unitMs) * unitMs;
        var text = pattern.format(Instant.ofEpochMilli(moment).atZone(zone));
        out.append(text);
        long difference = unitMs == 0 ? 0 : read(pattern, text, zone) - moment;
        if (difference != 0) out.append('\t').append(difference);
        out.append('\n');
      }
    }
    System.out.print(out);
  }

  static long read(DateTimeFormatter pattern, String text, ZoneId zone) {
    var read = pattern.parseBest(text, ZonedDateTime::from, LocalDateTime::from);
    var moment = read instanceof ZonedDateTime zoned ? zoned : ((LocalDateTime) read).atZone(zone);
    return moment.toInstant().toEpochMilli();
  }
}
