import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Instant;

/** Records positions in the types of drivers, for TestPositionsOfTheRecorders. */
public final class Main {
    /** Stands for the class of MongoDB's driver. */
    record BsonTimestamp(long seconds, int inc) {
        @Override
        public String toString() {
            return "Timestamp{value=" + (seconds << 32 | inc) + ", seconds=" + (int) seconds + ", inc=" + inc + "}";
        }
    }

    static void write(String name, String hint, Object... positions) throws Exception {
        var client = new Recorder(name + ".jsonl", "kv").new Client("c");
        int value = 0;
        for (Object position : positions) {
            client.hinted("put", "x", value++, hints -> hints.put(hint, position));
        }
    }

    static Timestamp instant(int nanos) {
        return Timestamp.from(Instant.ofEpochSecond(1700000000, nanos));
    }

    public static void main(String[] args) throws Exception {
        write("history", "cluster_time", new BsonTimestamp(1L << 31, 1), new BsonTimestamp(1700000000, 2), null);
        write("epoch", "commit_ts", new BigDecimal("1700000000.900000"), new BigDecimal("1700000000.123456"));
        write("instant", "commit_ts", instant(1002), instant(1001));
    }
}
