import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.util.regex.Pattern;

/** A model program for a stock of items. The state is the number of items. */
public class Model {
    /**
     * Returns the JSON text of a field, or null if the request lacks it. That is enough for numbers and plain words.
     * If your states or inputs are lists, objects or free text, use a JSON library such as Jackson.
     */
    static String field(String request, String name) {
        var match = Pattern.compile("\"" + name + "\":([^,}]*)").matcher(request);
        return match.find() ? match.group(1).strip() : null;
    }

    static String answer(String request) {
        if (field(request, "call").equals("\"describe\"")) {
            return """
                {"name":"stock","initial":0,"keys":"separate","reads":["count",{"f":"take","out":false}],\
                "applies":true,"accepts_edited_states":true}""";
        }
        long items = Long.parseLong(field(request, "state"));
        long after = items;
        Object result = null;
        switch (field(request, "f")) {
            case "\"add\"" -> after = Math.addExact(items, Long.parseLong(field(request, "in")));
            case "\"take\"" -> {
                long amount = Long.parseLong(field(request, "in"));
                result = amount <= items;
                if (amount <= items) after = Math.subtractExact(items, amount);
            }
            case "\"count\"" -> result = items;
            default -> {
                return "{\"error\":\"unknown operation\"}";
            }
        }
        return "{\"state\":" + after + ",\"out\":" + result + "}";
    }

    public static void main(String[] args) {
        var replies = new PrintStream(System.out, false, UTF_8); // The default encoding depends on the locale.
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(request -> {
            replies.println(answer(request));
            replies.flush();
        });
    }
}
