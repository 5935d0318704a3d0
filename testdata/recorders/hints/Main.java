import java.math.BigInteger;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

/** Sets a hint after its call has timed out. TestHintsOfTheRecorders has the operations that must result. */
public class Main {
    static Map<String, Object> earlier;

    public static void main(String[] args) throws Exception {
        var client = new Recorder("history.jsonl", "kv").new Client("c");
        try {
            client.hinted("timed-out", null, null, hints -> {
                earlier = hints;
                hints.put("index", 2);
                throw new TimeoutException();
            });
        } catch (TimeoutException expected) {}
        try {
            client.call("refused", null, null, () -> { throw new Recorder.NoEffect(new java.net.ConnectException()); });
        } catch (Recorder.NoEffect expected) {}
        client.hinted("next", null, null, hints -> {
            earlier.put("late", 3);
            hints.put("index", BigInteger.TWO.pow(53).add(BigInteger.ONE));
            return null;
        });
        client.hinted("text", null, null, hints -> hints.put("id", "e\u0301\ud83d\ude00"));

        // Half of a surrogate pair must not become another string. Pinyon refuses it, so it has a file of its own.
        new Recorder("half.jsonl", "kv").new Client("c").call("get", "x", null, () -> "\ud83d");
        if (Files.readString(Path.of("half.jsonl")).contains("?")) throw new AssertionError("recorded as ?");
    }
}
