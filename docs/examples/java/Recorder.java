import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.*;
import java.math.BigDecimal;
import java.time.*;
import java.time.temporal.Temporal;
import java.util.*;
import java.util.concurrent.Callable;

/** Records the calls of a test as a history for Pinyon. All clients share one recorder. */
public final class Recorder {
    private final OutputStream file;
    private final long start = System.nanoTime();
    private long last;

    public Recorder(String path, String model) throws IOException { this(path, model, null); }

    /** Unless initial is null, it takes the place of the model's initial state. */
    public Recorder(String path, String model, Object initial) throws IOException {
        file = new FileOutputStream(path);
        // The Unix time of the start lets Pinyon merge this history with those of other programs.
        // Each sample is too small by the delay between its two readings, so the largest is the best.
        long origin = Long.MIN_VALUE;
        for (int i = 0; i < 100_000; i++) origin = Math.max(origin, unixNanos(Instant.now()) - System.nanoTime() + start);
        String fields = "\"model\":" + json(model) + (initial == null ? "" : ",\"initial\":" + json(initial));
        write("{\"pinyon\":\"history\",\"version\":1," + fields + ",\"time_origin\":" + origin + "}");
    }

    private static long unixNanos(Instant instant) { return Duration.between(Instant.EPOCH, instant).toNanos(); }

    private synchronized void write(String line) throws IOException {
        file.write((line + "\n").getBytes(ISO_8859_1)); // The line is ASCII.
    }

    /** Writes an event, and returns its time. Times are unique, so a call's time is also its id. */
    private synchronized long event(String kind, Long id, String fields) throws IOException {
        last = Math.max(last + 1, System.nanoTime() - start);
        write("{\"event\":\"%s\",\"id\":%s,\"time\":%s,%s}".formatted(kind, id == null ? last : id, last, fields));
        return last;
    }

    private String json(Object value) throws IOException {
        try {
            return encode(value);
        } catch (RuntimeException error) {
            // The test may take the error for a timeout. Pinyon refuses this line, so that it cannot pass by mistake.
            write(encode(Map.of("cannot record a value: " + error, true)));
            throw error;
        }
    }

    /** Writes a decimal exactly, an instant as Unix nanoseconds, and bytes as a string with one character for each. */
    private static String encode(Object value) {
        if (value == null || value instanceof Boolean) return String.valueOf(value);
        if (value instanceof Number) return new BigDecimal(value.toString()).toString(); // This refuses NaN.
        if (value instanceof Temporal time) return encode(unixNanos(Instant.from(time)));
        if (value instanceof Date date) return encode(date.toInstant());
        if (value instanceof byte[] bytes) return encode(new String(bytes, ISO_8859_1));
        if (value.getClass().getSimpleName().equals("BsonTimestamp")) // MongoDB's prints as Timestamp{value=7, ...}.
            return encode(Map.of("$timestamp", value.toString().split("[=,]")[1]));
        if (value instanceof Collection<?> items) return items.stream().map(Recorder::encode).toList().toString();
        if (value instanceof Map<?, ?> map) {
            var fields = new StringJoiner(",", "{", "}");
            map.forEach((key, item) -> {
                boolean isEncoded = key instanceof byte[] || key instanceof Instant || key instanceof Date;
                String name = isEncoded ? encode(key) : encode(String.valueOf(key));
                fields.add((name.startsWith("\"") ? name : encode(name)) + ":" + encode(item));
            });
            return fields.toString();
        }
        var text = new StringBuilder("\"");
        for (char c : ((String) value).toCharArray()) {
            // Only ASCII is written as it is, because getBytes would turn half of a surrogate pair into "?".
            text.append(c < ' ' || c > '~' || c == '"' || c == '\\' ? "\\u%04x".formatted((int) c) : c);
        }
        return text + "\"";
    }

    /** Performs an operation, and puts each hint into the map as soon as it is known. */
    public interface HintedAction<T> { T call(Map<String, Object> hints) throws Exception; }

    /** Throw this in a call that certainly had no effect. Its outcome is then "fail". */
    public static class NoEffect extends Exception { public NoEffect(Throwable cause) { super(cause); } }

    /** Makes one call at a time. */
    public final class Client {
        private final String name;
        private int errors; // After a pending operation, the client continues as a new process.

        public Client(String name) { this.name = name; }

        /** Records a call without hints. Pass null if the operation has no key or no input. */
        public <T> T call(String f, Object key, Object in, Callable<T> action) throws Exception {
            return hinted(f, key, in, hints -> action.call());
        }

        /** If the action throws anything but NoEffect, the operation is pending, and keeps its hints so far. */
        public <T> T hinted(String f, Object key, Object in, HintedAction<T> action) throws Exception {
            return attempt(null, f, key, in, action);
        }

        /** Is like hinted, for a store that recognizes retries. Attempts with the same request id are one operation. */
        public <T> T attempt(Object request, String f, Object key, Object in, HintedAction<T> action) throws Exception {
            String fields = "\"client\":" + json(name) + ",\"process\":" + json(name + "." + errors);
            fields += ",\"f\":" + json(f);
            if (request != null) fields += ",\"request\":" + json(request);
            if (key != null) fields += ",\"key\":" + json(key);
            if (in != null) fields += ",\"in\":" + json(in);
            long id = event("invoke", null, fields);
            var hints = Collections.synchronizedMap(new LinkedHashMap<String, Object>());
            try {
                T out = action.call(hints);
                complete(id, "\"outcome\":\"ok\",\"out\":" + json(out), hints);
                return out;
            } catch (Throwable error) {
                String outcome = error instanceof NoEffect ? "fail" : "info";
                if (outcome.equals("info")) errors++;
                complete(id, "\"outcome\":" + json(outcome) + ",\"error\":" + json(error.toString()), hints);
                throw error;
            }
        }

        private void complete(long id, String fields, Map<String, Object> hints) throws IOException {
            synchronized (hints) { // After a timeout, another thread may still be setting hints.
                hints.replaceAll((name, hint) -> hint instanceof BigDecimal exact ? exact.toPlainString() : hint);
                event("complete", id, fields + ",\"hints\":" + json(hints));
            }
        }
    }
}
