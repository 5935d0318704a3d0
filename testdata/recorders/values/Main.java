import java.math.BigDecimal;
import java.time.*;
import java.util.*;

/** Records values that JSON lacks, for TestValuesAndTimesOfTheRecorders. */
public final class Main {
    public static void main(String[] args) throws Exception {
        var client = new Recorder("history.jsonl", "kv").new Client("c");
        var instant = OffsetDateTime.parse("2023-11-14T23:13:20.123+01:00");
        var bytes = Map.of(new byte[] {'k'}, new byte[] {'a', -1});
        var decimal = new BigDecimal("0.10000000000000000001");
        client.attempt("r", "get", null, null, hints -> List.of(decimal, instant, bytes));
        client.call("get", null, null, () -> Map.of(DayOfWeek.MONDAY, 1, new UUID(0, 0), 2, 'c', 3));

        int files = 0;
        for (Object value : List.of(Double.NaN, LocalDateTime.now(), new Object())) {
            try {
                new Recorder("bad" + files + ".jsonl", "kv").new Client("c").call("get", null, null, () -> value);
                throw new AssertionError(value + " was recorded");
            } catch (RuntimeException expected) {
                files++;
            }
        }
    }
}
